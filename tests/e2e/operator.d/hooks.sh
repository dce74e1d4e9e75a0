# shellcheck shell=bash
# Components with `phase: PreUpgrade`.

hook_runs_first() {
    local hook
    hook="migrated-hook: {values: {$(waiting_job migrated)}}"
    put_hooked migrated 1
    put_package migrated "components: {$hook}"
    await_ready migrated
    put_hooked migrated 2
    eventually test -e gates/migrated.started
    runs migrated-hook 2 '.kubepkg == {fromVersion: "1.0.0", toVersion: "2.0.0"}'
    runs migrated 1
    touch gates/migrated.open
    await_ready migrated 2
    runs migrated 2
    put_package migrated "components: {$hook, migrated: {values: {greeting: changed}}}"
    await_ready migrated 3
    not_installed migrated-hook
    equal "$(helm_runs migrated-hook)" 'install migrated-hook, uninstall migrated-hook'
}
start_check 'a hook runs only for a new version, before the other components, and is removed' hook_runs_first

failing_hook_stops_the_upgrade() {
    put_hooked halted 1
    put_package halted "components: {halted-hook: {values: {gates: $WORK/gates, job: test -e /gates/halted.fixed}}}"
    await_ready halted
    put_hooked halted 2
    await_object "/apis/$group/v1/packages/halted" '.status | .lastFailure.component == "halted-hook" and .retry.nextAttempt'
    equal "$(helm_runs halted)" 'install halted'
    touch gates/halted.fixed
    annotate halted retry=1
    await_reason halted ReconciliationSucceeded '' '.version == "2.0.0"'
}
start_check 'a failing hook stops the upgrade before anything changes, and runs afresh on retry' failing_hook_stops_the_upgrade
