# shellcheck shell=bash
# When a component counts as ready.

# agrees_with_helm NAME ready|failed|waiting CHART-MAJOR VALUES-MEMBERS [FAILURE-PATTERN]
# RELEASE in the values stands for the name of the release.
agrees_with_helm() {
    local name=$1 verdict=$2 timeout=${patience}s helm_verdict=ready
    [ "$verdict" != waiting ] || timeout=3s
    put_app "$name" "$3"
    put_values "$name" "${4//RELEASE/$name}"
    if ! helm install "$name-by-hand" "www/charts/app-$3.0.0.tgz" -n apps --wait --wait-for-jobs --timeout "$timeout" \
        -f - <<<"{${4//RELEASE/$name-by-hand}}" 2>&1 | tee "log/helm-$name"; then
        helm_verdict=error
        if grep 'context deadline exceeded' "log/helm-$name"; then helm_verdict=waiting; fi
        if grep 'status: Failed' "log/helm-$name"; then helm_verdict=failed; fi
    fi
    equal "$helm_verdict" "$verdict"
    case $verdict in
    ready) await_ready "$name" ;;
    failed) await_reason "$name" UpgradeFailed "$5" '.lastFailure.stage.name == "Ready"' ;;
    waiting) await_reason "$name" Progressing "$name-object" && remove "$name" ;;
    esac
}
widget='apiVersion: signals.example.com/v1, kind: Widget, metadata: {name: RELEASE-object}'
start_check 'as in helm --wait, a Deployment past its progress deadline has failed' agrees_with_helm stuck failed 3 \
    'server: true' ProgressDeadlineExceeded
start_check 'as in helm --wait, a Job that exits 1 has failed' agrees_with_helm bad-job failed 1 'job: exit 1' 'exit code 1'
start_check 'as in helm --wait, a custom resource without status is ready' agrees_with_helm plain ready 1 "objects: [{$widget}]"
start_check 'as in helm --wait, one with Ready=False is not' agrees_with_helm unready waiting 1 \
    "objects: [{$widget, status: {conditions: [{type: Ready, status: \"False\"}]}}]"
start_check 'as in helm --wait, an unbound volume claim is not ready' agrees_with_helm unbound waiting 1 \
    'objects: [{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: RELEASE-object}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}]'

missing_image_is_named() {
    put_app imageless 1
    put_values imageless 'server: true, image: "registry.example.com/forgotten:1"'
    await_reason imageless Progressing '(ErrImagePull|ImagePullBackOff).*forgotten'
    remove imageless
}
start_check 'a package that waits for an image names it' missing_image_is_named

components_wait_for_each_other() {
    put_source ordered 1 "$(component ordered-web 1 'dependsOn: [ordered-db]'), $(component ordered-db 1 "$(ready_when database)")"
    put_package ordered
    await_reason ordered Progressing database
    has_condition ordered Reconciling
    not_installed ordered-web
    signal database True
    await_ready ordered
    remove ordered
    equal "$(helm_runs 'ordered-.*')" 'install ordered-db, install ordered-web, uninstall ordered-web, uninstall ordered-db'
}
start_check 'readyWhen holds back the next component; removal goes in reverse' components_wait_for_each_other

waiting_times_out() {
    put_source late 1 "$(component late 1 "$(ready_when never-there)")"
    put_package late 'upgrade: {timeout: 30s}'
    await_reason late UpgradeFailed never-there
}
start_check 'a condition that is not met in time fails the revision' waiting_times_out

health_expressions_decide() {
    local object=${widget/RELEASE/health}
    put_source health 1 "$(component health 1 "healthCheckExprs: [{apiVersion: signals.example.com/v1, kind: Widget,
        current: \"status.phase == 'Up'\", failed: \"status.phase == 'Lost'\"}]")"
    put_values health "objects: [{$object}]"
    await_reason health Progressing health-object
    put "$signals/health-object" signals.example.com/v1 Widget 'status: {phase: Lost}'
    await_reason health UpgradeFailed health-object
    put "$signals/health-object" signals.example.com/v1 Widget 'status: {phase: Up}'
    annotate health retry=1
    await_ready health 2
}
start_check 'health expressions wait, fail and pass; the retry annotation retries at once' health_expressions_decide
