# shellcheck shell=bash
# Suspending, cancelling, the history limit, and packages side by side.

suspend_holds_changes() {
    put_app paused 1
    put_package paused
    await_ready paused
    put_values paused 'greeting: later' 'suspend: true'
    await_reason paused Suspended
    has_history paused '1 Applied'
    put_values paused 'greeting: later'
    await_ready paused 2
}
start_check 'suspend holds a change back' suspend_holds_changes

cancel_stops_helm() {
    put_app endless 1
    put_values endless "hook: pre-install, $(waiting_job endless)"
    eventually test -e gates/endless.started
    put_app bystander 1
    put_package bystander
    await_ready bystander

    annotate endless cancel=1
    await_reason endless Cancelled
    eventually has_exited "$(cat gates/endless.pid)"
    eventually absent /apis/batch/v1/namespaces/apps/jobs/endless
    put_package endless
    await_ready endless 2
}
start_check 'a hanging Helm blocks no other package; cancel stops it and its hook' cancel_stops_helm

history_is_limited() {
    local revision
    put_app brief 1
    put_package brief 'revisionHistoryLimit: 2'
    await_ready brief
    for revision in 2 3; do
        put_values brief "try: $revision, $refused" 'revisionHistoryLimit: 2'
        await_reason brief UpgradeFailed '' ".lastFailure.revision == $revision"
    done
    eventually has_history brief '1 Applied, 3 Failed'
}
start_check 'the history limit prunes revisions, but never the last good one' history_is_limited

removal_leaves_nothing() {
    local stored='any(.items[].metadata.ownerReferences[]?; .name == "tree-1")' kind
    kubectl apply -f packages/all.yaml --selector chart=tree
    put_package tree
    await_ready tree
    runs tree 1 '.greeting == "from the tree"'
    expect "/api/v1/namespaces/$system/configmaps" "$stored"
    kubectl delete "packagesources.$group" tree
    remove tree
    not_installed tree
    has_history tree ''
    for kind in configmaps secrets; do eventually expect "/api/v1/namespaces/$system/$kind" "$stored | not"; done
}
start_check 'a chart from a package tree installs; removal needs no source and leaves nothing' removal_leaves_nothing
