# shellcheck shell=bash
# Upgrades, good and broken, and rollbacks.

broken_upgrade_rolls_back() {
    shop() { put_source shop "$1" "$(component shop-db "$1"), $(component shop "$1" 'dependsOn: [shop-db]')" "$safe"; }
    shop 1
    put_values shop 'server: true'
    await_ready shop
    eventually serves shop 1
    shop 2
    await_ready shop 2
    eventually serves shop 2

    shop 3
    await_reason shop UpgradeRolledBack '' '.version == "2.0.0" and .currentRevision == 4 and .retry.attempts == 1'
    eventually has_history shop '1 Superseded, 2 Superseded, 3 Failed, 4 Applied from 2'
    runs shop-db 2
    eventually serves shop 2
    helm_runs 'shop|shop-db' | grep -E 'upgrade shop-db, upgrade shop, [a-z]+ shop, [a-z]+ shop-db$'
    eventually describes shop 'Deployment.*shop' 'Warning +UpgradeRolledBack' 'Next Attempt'
}
start_check 'an upgrade replaces the pod; a broken one rolls all components back in reverse' broken_upgrade_rolls_back

# The version that failed decides: version 1 being safe does not help.
unsafe_upgrade_stays() {
    put_app unsafe 1 "$safe"
    put_values unsafe 'server: true'
    await_ready unsafe
    put_app unsafe 3
    await_reason unsafe UpgradeFailed safe
    runs unsafe 3
    equal "$(helm_runs unsafe)" 'install unsafe, upgrade unsafe'
    put_source unsafe 4 "$(component unsafe 2)"
    await_ready unsafe 3
    eventually serves unsafe 2
}
start_check 'a broken upgrade that is not rollback-safe stays until a newer version fixes it' unsafe_upgrade_stays

helm_failure_is_explained() {
    put_app manual 1 "$safe"
    put_package manual
    await_ready manual
    put_values manual "$refused" 'upgrade: {atomic: false}'
    await_reason manual UpgradeFailed atomic
    equal "$(helm_runs manual)" 'install manual, upgrade manual'
    eventually describes manual 'Not_A_Name.* is invalid' 'Output:' 'Exit Code: +1' 'Duration Millis: +[1-9]' 'Warning +UpgradeFailed'
}
start_check "atomic: false does not roll back; describe shows Helm's output, exit code and duration" helm_failure_is_explained

rollback_on_request() {
    put_app undo 1 "$safe"
    put_package undo
    await_ready undo
    put_source undo 2 "$(component undo 2), $(component undo-added 2)" "$safe"
    await_ready undo 2
    annotate undo rollback-to=1
    await_reason undo RolledBack '' '.version == "1.0.0" and .retry == null'
    has_condition undo Ready
    runs undo 1
    not_installed undo-added
    eventually has_history undo '1 Superseded, 2 RolledBack, 3 Applied from 1'
    annotate undo rollback-to=77
    eventually describes undo 'Warning +RollbackFailed.*77'
    annotate undo retry=1
    await_ready undo 4
    runs undo 2
}
start_check 'a requested rollback holds until the next change; an unknown revision is reported' rollback_on_request

rollback_fails() {
    local object='apiVersion: v1, kind: ConfigMap, metadata: {name: frozen-data}'
    put_app frozen 1 "$safe"
    put_values frozen "objects: [{$object, data: {a: old}}]"
    await_ready frozen
    put_values frozen "objects: [{$object, data: {a: new}, immutable: true}]"
    await_ready frozen 2
    annotate frozen rollback-to=1
    await_reason frozen RollbackFailed immutable '.retry.nextAttempt == null'
}
start_check 'a rollback that the cluster refuses is RollbackFailed' rollback_fails

downgrade_needs_consent() {
    put_source older 2 "$(component older 2), $(component older-dropped 2)"
    put_package older
    await_ready older
    put_app older 1
    await_reason older DowngradeDenied
    runs older 2
    put_package older 'downgrade: Allow'
    await_ready older 2
    runs older 1
    not_installed older-dropped
}
start_check 'a downgrade needs consent; a dropped component is uninstalled' downgrade_needs_consent
