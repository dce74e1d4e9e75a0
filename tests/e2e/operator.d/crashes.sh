# shellcheck shell=bash
# kill -9 at every stage. Each round stops one package at each stage, kills a process, and expects
# the same revisions and releases as the round in which nothing is killed.

# stop_at_every_stage ROUND UNSEEN-CHART-MAJOR
stop_at_every_stage() {
    local round=$1 stage
    for stage in applied rollback; do
        put_app "$round-$stage" 1 "$safe"
        put_package "$round-$stage"
    done
    put_app "$round-removal" 1
    put_values "$round-removal" "hook: pre-delete, $(waiting_job "$round-removal")"
    put_hooked "$round-migrating" 1
    put_package "$round-migrating" "components: {$round-migrating-hook: {values: {$(waiting_job "$round-migrating")}}}"
    put_app "$round-applying" 1
    put_values "$round-applying" "hook: pre-install, $(waiting_job "$round-applying")"
    put_source "$round-waiting" 1 "$(component "$round-waiting" 1 "$(ready_when "$round-signal")")"
    put_package "$round-waiting"
    hold "$round-starting" before
    put_app "$round-starting" 1
    put_package "$round-starting"
    for stage in applied rollback removal migrating; do await_ready "$round-$stage"; done

    hold "$round-applied" after
    put_app "$round-applied" 2
    put_hooked "$round-migrating" 2
    delete_package "$round-removal"
    # Hold the failing upgrade first, to catch the run that follows it.
    hold "$round-rollback" after
    put_values "$round-rollback" "$refused"
    await_held "$round-rollback"
    hold "$round-rollback" before
    let_go "$round-rollback"

    for stage in starting applied rollback; do await_held "$round-$stage"; done
    for stage in applying removal migrating; do eventually test -e "gates/$round-$stage.started"; done
    has_records "$round-applying" '. == ["pending-install"]'
    await_reason "$round-waiting" Progressing "$round-signal"
    await_reason "$round-migrating" Progressing Job
    await_reason "$round-removal" Uninstalling

    kill -STOP "$pid_mirror"
    put_app "$round-fetching" "$2"
    put_package "$round-fetching"
    eventually mirror_has_unread_request
}

mirror_has_unread_request() { ss -Htn state established "sport = :${mirror#*:}" | grep '^[1-9]'; }

# converges ROUND UNSEEN-CHART-MAJOR
converges() {
    local round=$1 stage
    kill -CONT "$pid_mirror"
    rm "gates/$round"-*.held
    touch "gates/$round"-{applying,removal,migrating}.open
    signal "$round-signal" True

    for stage in fetching starting applying waiting; do
        await_ready "$round-$stage"
        has_history "$round-$stage" '1 Applied'
        has_records "$round-$stage" 'last == "deployed" and all(startswith("pending") | not)'
    done
    runs "$round-fetching" "$2"
    runs "$round-applying" 1
    expect "/apis/batch/v1/namespaces/apps/jobs/$round-applying" '.status.succeeded == 1'

    await_ready "$round-applied" 2
    eventually has_history "$round-applied" '1 Superseded, 2 Applied'
    has_records "$round-applied" '. == ["superseded", "deployed"]'

    await_ready "$round-migrating" 2
    equal "$(cat "gates/$round-migrating.started")" run

    await_reason "$round-rollback" UpgradeRolledBack
    eventually has_history "$round-rollback" '1 Superseded, 2 Failed, 3 Applied from 1'
    runs "$round-rollback" 1 '.objects == []'

    eventually absent "/apis/$group/v1/packages/$round-removal"
    not_installed "$round-removal"
}

kill_nothing() { :; }
kill_operator() { crash operator_main && operator_start main; }
kill_executor() { crash executor_main && executor_start main; }
kill_helm() { cat gates/helm-{starting,applying,applied,rollback,removal}.pid | xargs kill -KILL; }

await_checks
unseen=4
for victim in nothing operator executor helm; do
    must 'eight packages stop at eight stages' traced stop_at_every_stage "$victim" "$unseen"
    "kill_$victim"
    check "they all converge after kill -9 of: $victim" traced converges "$victim" "$unseen"
    unseen=$((unseen + 1))
done
