# shellcheck shell=bash
# What blocks a package, and that it proceeds by itself afterwards. Most have no components.

mistakes_are_named() {
    put_package typo 'variant: large'
    await_reason typo PackageSourceNotFound
    has_condition typo Stalled
    put_source typo 1 ''
    await_reason typo VariantNotFound large
    put_package typo 'version: "~2"'
    await_reason typo VersionMismatch '~2'
    put_package typo 'version: newest'
    await_reason typo InvalidConfiguration newest
    put_source typo 1 "$(component hen 1 'dependsOn: [egg]'), $(component egg 1 'dependsOn: [hen]')"
    put_package typo
    await_reason typo InvalidConfiguration egg
    put_source typo 1 ''
    await_ready typo
}
start_check 'a missing source or variant, a wrong version and a cycle each give their reason' mistakes_are_named

versions_and_capabilities() {
    put_app client 1 '' 'requires: [{package: server, version: ">=2"}, {capability: storage}, {capability: "api:apps/v1"}]'
    put_package client
    put_source server 1 ''
    put_package server
    await_reason client RequirementsNotMet '1.0.0'
    put_source server 2 ''
    await_reason client RequirementsNotMet storage '.dependencies.server.ready'
    not_installed client
    put_source disks 1 '' 'provides: [storage]'
    put_package disks
    await_ready client
    remove server
    await_reason client RequirementsNotMet server
    runs client 1
    put_package client 'ignoreDependencies: [server]'
    await_ready client
}
start_check 'versions and capabilities are required; losing one leaves the release alone' versions_and_capabilities

api_from_elsewhere() {
    put_source api-user 1 '' '' 'requires: [{capability: "api:outside.example.com/v1"}]'
    put_package api-user
    await_reason api-user RequirementsNotMet outside.example.com
    helm install outside www/charts/app-1.0.0.tgz -n apps --set crdGroup=outside.example.com
    await_ready api-user
}
start_check 'an API installed without kubepkg meets a requirement' api_from_elsewhere

optional_requirements_only_order() {
    put_package extra
    await_reason extra PackageSourceNotFound
    put_source modest 1 '' '' 'requires: [{package: extra, optional: true}, {package: absent, optional: true}]'
    put_package modest
    await_reason modest RequirementsNotMet extra
    put_source extra 1 ''
    await_ready modest
}
start_check 'an optional requirement is waited for only if it is present' optional_requirements_only_order

conflicts_hold_both_ways() {
    put_source cat 1 '' 'conflicts: [barking]'
    put_source dog 1 '' 'provides: [barking]'
    put_package cat
    await_ready cat
    put_package dog
    await_reason dog Conflict cat
    remove cat
    await_ready dog
    put_package cat
    await_reason cat Conflict dog
    has_condition dog Ready
}
start_check 'a conflict blocks the later package, in either direction' conflicts_hold_both_ways

meta_packages_shape_members() {
    put "/apis/$group/v1/packagesources/member" "$group/v1" PackageSource \
        "spec: {version: 1.0.0, variants: [{name: default}, {name: large, components: [$(component member 1)]}]}"
    put_source distro 1 '' '' 'requires: [{package: member, variant: large, values: {member: {size: 3, greeting: distro}}}]'
    put_package distro
    await_reason distro RequirementsNotMet member
    put_values member 'greeting: own'
    await_ready distro
    runs member 1 '.size == 3 and .greeting == "own"'
    put_source rival 1 '' '' 'requires: [{package: member, values: {member: {size: 5}}}]'
    put_package rival
    await_reason member ConflictingRequirements size
    remove rival
    await_ready member
    remove distro
    await_ready member 2
    runs member 1 '.size == null'
}
start_check "a meta package sets a member's variant and values; two that disagree conflict" meta_packages_shape_members
