# shellcheck shell=bash
# A mirror that lacks a chart, is down or is damaged, and an API server that restarts.

missing_chart_is_reported() {
    put_app left-behind 9
    put_package left-behind
    await_reason left-behind ArtifactUnavailable "$mirror"
    remove left-behind
}

upgrade_before_the_outage() {
    put_app veteran 1 "$safe"
    put_package veteran
    await_ready veteran
    put_app veteran 2 "$safe"
    await_ready veteran 2
}

rollback_needs_no_mirror() {
    annotate veteran rollback-to=1
    await_reason veteran RolledBack
    runs veteran 1
}

install_waits_for_the_mirror() {
    put_app patient 8
    put_package patient
    await_reason patient ArtifactUnavailable "$mirror"
    has_condition patient Reconciling
}

# A file server stands in for the mirror, and answers with another chart.
wrong_bytes_are_refused() {
    local blobs=wrong/v2/${web/:/_}/charts/app/blobs
    mkdir -p "$blobs"
    cp www/charts/app-9.0.0.tgz "$blobs/${app_digest[8]}"
    files wrong "${mirror#*:}" "$WORK/wrong"
    trap 'crash wrong' EXIT
    await_reason patient ArtifactUnavailable "${app_digest[9]:0:19}"
    not_installed patient
}

start_check 'a chart that the bundle lacks is ArtifactUnavailable' missing_chart_is_reported
start_check 'a package is upgraded while the mirror is up' upgrade_before_the_outage
await_checks
crash mirror
crash operator_main
rm -rf cache/main
operator_start main
check 'it rolls back with the mirror down and the cache lost' traced rollback_needs_no_mirror
check 'a new package waits for the mirror' traced install_waits_for_the_mirror
check 'it refuses a chart that does not match its pin' traced wrong_bytes_are_refused
serve_store store
check 'it installs by itself when the mirror is back' traced await_ready patient

start_work() {
    put_source survivor 1 "$(component survivor 1 "$(ready_when restarted)")"
    put_package survivor
    hold cut-off before
    put_app cut-off 1
    put_package cut-off
    put_app midway 1
    put_values midway "hook: pre-install, $(waiting_job midway)"
    await_held cut-off
    eventually test -e gates/midway.started
    await_reason survivor Progressing restarted
}

work_continues() {
    touch gates/midway.open
    eventually signal restarted True
    eventually put_app newcomer 1
    eventually put_package newcomer
    local name
    for name in survivor cut-off midway newcomer; do
        await_ready "$name"
        has_history "$name" '1 Applied'
    done
}

must 'three packages stop before, in and after their Helm run' traced start_work
crash apiserver
cut_off_helm=$(cat gates/cut-off.pid)
let_go cut-off
eventually has_exited "$cut_off_helm"
api_server_start
check 'they finish, and a new one installs, after the API server was killed and restarted' traced work_continues
