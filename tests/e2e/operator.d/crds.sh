# shellcheck shell=bash
# CRD ownership. A deleted CRD takes all its objects with it, so each check keeps an object.

crd_of() { echo "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/widgets.$1.example.com"; }

# put_owner PACKAGE GROUP [PACKAGE-MEMBERS]
put_owner() {
    put_app "$1" 1 "crds: [widgets.$2.example.com]"
    put_values "$1" "crdGroup: $2.example.com" "${3:-}"
}

put_widget() { put "/apis/$1.example.com/v1/widgets/precious" "$1.example.com/v1" Widget 'spec: {}'; }

# kept_for GROUP OWNER: the CRD has this owner, or none for '', and still has its object.
kept_for() {
    expect "$(crd_of "$1")" ".metadata | .deletionTimestamp == null and (.annotations[\"kubepkg.dev/owned-by\"] // \"\") == \"$2\""
    api "/apis/$1.example.com/v1/widgets/precious" -o /dev/null
}

crd_is_handed_over() {
    put_owner gateway routes
    await_ready gateway
    eventually put_widget routes
    put_owner gateway-api routes
    await_reason gateway-api CRDOwnershipConflict gateway
    kept_for routes gateway
    put_app gateway 2 '' 'requires: [{package: gateway-api}]'
    await_ready gateway-api
    await_ready gateway 2
    kept_for routes gateway-api
    expect "$(crd_of routes)" '.metadata.annotations["meta.helm.sh/release-name"] == "gateway-api"'
}
start_check 'a CRD has one owner, and moves to a package that the owner newly requires' crd_is_handed_over

crd_outlives_its_package() {
    put_owner founder estate
    await_ready founder
    eventually put_widget estate
    remove founder
    not_installed founder
    kept_for estate ''
    put_owner heir estate
    await_ready heir
    kept_for estate heir
    put_app heir 2
    await_ready heir 2
    kept_for estate ''
}
start_check 'a CRD and its objects survive removal, a new owner, and a version that drops it' crd_outlives_its_package

crd_is_deleted_on_request() {
    put_owner thorough scrap 'crdPolicy: Delete'
    await_ready thorough
    eventually put_widget scrap
    remove thorough
    eventually absent "$(crd_of scrap)"
}
start_check 'crdPolicy: Delete deletes it' crd_is_deleted_on_request
