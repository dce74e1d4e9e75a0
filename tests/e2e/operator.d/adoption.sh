# shellcheck shell=bash
# Releases that somebody installed with Helm.

release_is_adopted() {
    pods() { api '/api/v1/namespaces/apps/pods?labelSelector=app=legacy' | jq -er '.items[].metadata.uid'; }
    local before
    helm install legacy www/charts/app-1.0.0.tgz -n apps --set server=true --server-side=false --wait
    before=$(pods)
    put_app legacy 1
    put_values legacy 'server: true'
    await_reason legacy ReleaseNotOwned kubepkg.dev/adopt
    remove legacy
    has_records legacy '. == ["deployed"]'

    put_values legacy 'server: true'
    await_reason legacy ReleaseNotOwned
    annotate legacy adopt=true
    await_reason legacy ReconciliationSucceeded
    equal "$(pods)" "$before"
    await_object "/apis/$group/v1/packages/legacy" '.metadata.annotations["kubepkg.dev/adopt"] == null'
    remove legacy
    not_installed legacy
}
start_check "somebody's release is left alone until it is adopted, which keeps its pod" release_is_adopted
