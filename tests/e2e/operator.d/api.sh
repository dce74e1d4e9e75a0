# shellcheck shell=bash
# The rules in the CRDs, as the API server applies them.

start_check 'the API server accepts the good and refuses the bad object of each rule' "$repo/tests/k8s/crd-rules"

old_versions_are_served() {
    local version
    for version in v1alpha1 v1beta1; do
        put "/apis/$group/$version/packagesources/$version" "$group/$version" PackageSource 'spec: {version: 1.0.0, variants: [{name: default}]}'
        put "/apis/$group/$version/packages/$version" "$group/$version" Package 'spec: {}'
        await_ready "$version"
    done
}
start_check 'packages written as v1alpha1 and v1beta1 become ready' old_versions_are_served
