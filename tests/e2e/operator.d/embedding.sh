# shellcheck shell=bash
# An operator with a platform's settings, a short backoff, and an executor that it starts itself.

platform_settings_apply() {
    put_app embedded 1
    put_package embedded 'components: {embedded: {namespace: labelled, values: {greeting: own}}}'
    await_reason embedded InvalidConfiguration platform-values
    put_secret platform-values 'domain: example.org, greeting: platform'
    await_ready embedded
    expect /api/v1/namespaces/labelled '.metadata.labels.tier == "system"'
    expect /api/v1/namespaces/labelled/configmaps/embedded '.data.values | fromjson | .domain == "example.org" and .greeting == "own"'

    put_app opted-out 1
    kubectl annotate "packagesources.$group" opted-out kubepkg.dev/skip-platform-values=true
    put_package opted-out
    await_ready opted-out
    runs opted-out 1 '.domain == null'
}

retries_back_off() {
    put_app retried 1
    put_values retried 'objects: [{apiVersion: v1, kind: ConfigMap, metadata: {name: x, namespace: created-later}}]' 'revisionHistoryLimit: 100'
    await_reason retried UpgradeFailed created-later '.retry.attempts >= 2 and .retry.nextAttempt'
    kubectl create namespace created-later
    await_reason retried ReconciliationSucceeded '' '.retry == null'
    expect "/apis/$group/v1/packagerevisions?labelSelector=kubepkg.dev/package=retried" '
        def seconds: .[:19] + "Z" | fromdate;
        def wait(n): (.[n].metadata.creationTimestamp | seconds) - (.[n - 1].status.finishedAt | seconds);
        .items | sort_by(.spec.revision) | wait(1) >= 2 and wait(2) >= 4'
}

embedded_operator() {
    own_installation embedded
    put "/apis/$group/v1/operatorconfigs/default" "$group/v1" OperatorConfig "spec: {mirror: \"http://$mirror\"}"
    backoff=2s backoff_max=4s
    operator_start embedded --values-secret apps/platform-values --namespace-label tier=system
    platform_settings_apply
    retries_back_off
    kill "$pid_operator_embedded"
    wait "$pid_operator_embedded"
}
start_check 'own API group, OperatorConfig, platform values, namespace labels, retries with backoff' embedded_operator
