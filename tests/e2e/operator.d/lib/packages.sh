# shellcheck shell=bash
# Writes and observes packages made of the chart in ../app. MEMBERS are the inside of a YAML flow
# mapping, such as 'suspend: true, version: "~1"'. All releases go into the namespace `apps`.

safe='rollback: {safe: true}'
# Values with which Helm fails, because the API server refuses an object.
refused='objects: [{apiVersion: v1, kind: ConfigMap, metadata: {name: Not_A_Name}}]'
# audit.sh looks for this wherever it must not appear.
password=correct_horse_battery_staple

# put PATH API-VERSION KIND LINE: server-side apply of the object with this top-level YAML line.
put() {
    local answer
    answer=$(api "$1?fieldManager=test&force=true&fieldValidation=Strict" -X PATCH \
        -H 'Content-Type: application/apply-patch+yaml' \
        --data-binary "$(printf 'apiVersion: %s\nkind: %s\nmetadata: {name: %s}\n%s\n' "$2" "$3" "${1##*/}" "$4")") || {
        echo "$answer"
        return 1
    }
}

# component NAME CHART-MAJOR [INSTALL-MEMBERS]
component() {
    printf '{name: %s, chart: {repository: "http://%s/charts", name: app, version: %s.0.0, digest: "%s"}, install: {namespace: apps, %s}}' \
        "$1" "$web" "$2" "${app_digest[$2]}" "${3:-}"
}

# put_source NAME MAJOR COMPONENTS [SPEC-MEMBERS [VARIANT-MEMBERS]]
put_source() {
    put "/apis/$group/v1/packagesources/$1" "$group/v1" PackageSource \
        "spec: {version: $2.0.0, variants: [{name: default, components: [$3], ${5:-}}], ${4:-}}"
}

# put_app NAME MAJOR [SPEC-MEMBERS [VARIANT-MEMBERS]]: a source with one component of the same name.
put_app() { put_source "$1" "$2" "$(component "$1" "$2")" "${@:3}"; }

# put_hooked NAME MAJOR: the same with the PreUpgrade hook NAME-hook.
put_hooked() { put_source "$1" "$2" "$(component "$1" "$2"), $(component "$1-hook" "$2" 'phase: PreUpgrade')" "$safe"; }

# put_package NAME [SPEC-MEMBERS]
put_package() { put "/apis/$group/v1/packages/$1" "$group/v1" Package "spec: {${2:-}}"; }

# put_values NAME VALUES-MEMBERS [SPEC-MEMBERS]: a Package with values for the component NAME.
put_values() { put_package "$1" "components: {$1: {values: {$2}}}, ${3:-}"; }

# put_secret NAME VALUES-MEMBERS
put_secret() { put "/api/v1/namespaces/apps/secrets/$1" v1 Secret "stringData: {values.yaml: '{$2}'}"; }

# annotate PACKAGE KEY=VALUE
annotate() { kubectl annotate --overwrite "packages.$group" "$1" "kubepkg.dev/$2"; }

delete_package() { api "/apis/$group/v1/packages/$1" -X DELETE -o /dev/null; }
remove() { delete_package "$1" && eventually absent "/apis/$group/v1/packages/$1"; }
absent() { equal "$(api "$1" -o /dev/null -w '%{http_code}' 2>/dev/null || true)" 404; }

# equal ACTUAL EXPECTED
equal() {
    [ "$1" = "$2" ] || {
        printf 'expected: %s\n     got: %s\n' "$2" "$1"
        return 1
    }
}

# expect PATH JQ-CONDITION: holds for that object now.
expect() {
    api "$1" | jq -en "input | if $2 then true else del(.metadata.managedFields) | halt_error end" >/dev/null
}

# await_object PATH JQ-CONDITION: waits until the condition holds. The API server may end or refuse
# a watch at any time.
await_object() {
    eventually watch_until "$@" || {
        api "$1" | jq -c .status
        return 1
    }
}

watch_until() {
    local events
    exec {events}< <(exec 2>/dev/null && api "${1%/*}?watch&fieldSelector=metadata.name=${1##*/}" --no-buffer)
    # Outside an array, the `try` of jq 1.6 would also catch the early exit of `first`.
    [ "$(jq -n "first(inputs.object | select([try ($2)][0])) | true" <&"$events")" = true ] || return 1
    pkill --parent $! || true
}

# await_reason PACKAGE REASON [MESSAGE-PATTERN [STATUS-CONDITION]]
await_reason() {
    await_object "/apis/$group/v1/packages/$1" ".metadata.generation as \$generation | .status | (${4:-true}) and
        any(.conditions[]?; .type == \"Ready\" and .observedGeneration == \$generation and .reason == \"$2\" and (.message | test(\"${3:-}\")))"
}

# await_ready PACKAGE [REVISION]
await_ready() { await_reason "$1" ReconciliationSucceeded '' ".currentRevision == ${2:-1}"; }

# has_condition PACKAGE TYPE
has_condition() { expect "/apis/$group/v1/packages/$1" "any(.status.conditions[]; .type == \"$2\" and .status == \"True\")"; }

# has_history PACKAGE '1 Superseded, 2 Failed, 3 Applied from 1'
has_history() {
    equal "$(api "/apis/$group/v1/packagerevisions?labelSelector=kubepkg.dev/package=$1" | jq -r '.items | sort_by(.spec.revision) |
        map("\(.spec.revision) \(.status.phase)" + (.spec.restoredFrom | if . then " from \(.)" else "" end)) | join(", ")')" "$2"
}

# describes PACKAGE PATTERN…: `kubectl describe` shows all of these.
describes() {
    local text pattern
    text=$(kubectl describe "packages.$group" "$1")
    for pattern in "${@:2}"; do
        grep -E -- "$pattern" <<<"$text" || {
            printf '%s\nnot shown: %s\n' "$text" "$pattern"
            return 1
        }
    done
}

# runs RELEASE CHART-MAJOR [VALUES-CONDITION]: what the release has put into the cluster.
runs() { expect "/api/v1/namespaces/apps/configmaps/$1" ".data | .version == \"$2.0.0\" and (.values | fromjson | ${3:-true})"; }

# has_records RELEASE JQ-CONDITION: holds for the states of Helm's records, oldest first.
has_records() {
    api "/api/v1/namespaces/apps/secrets?labelSelector=owner=helm,name=$1" |
        jq -en "[input.items[].metadata.labels] | sort_by(.version | tonumber) | map(.status) | debug | $2"
}

not_installed() { absent "/api/v1/namespaces/apps/configmaps/$1" && has_records "$1" '. == []'; }

# serves RELEASE CHART-MAJOR: the release has one pod, and it answers with that version.
serves() {
    local address
    address=$(api "/api/v1/namespaces/apps/pods?labelSelector=app=$1" | jq -r '.items[].status.podIP') &&
        equal "$(curl -fsS --max-time 5 "http://$address:8080/version")" "$2.0.0"
}

# waiting_job NAME: values for a Job that appends to gates/NAME.started and waits for gates/NAME.open.
waiting_job() { echo "gates: $WORK/gates, job: \"echo run >>/gates/$1.started; until [ -e /gates/$1.open ]; do sleep 0.3; done\""; }

# Signals are objects whose condition a check sets, as another controller would.
signals=/apis/signals.example.com/v1/widgets
signals_install() {
    helm template signals "$e2e/operator.d/app" --set crdGroup=signals.example.com -s templates/crd.yaml | kubectl apply -f -
    eventually api "$signals"
}
ready_when() { echo "readyWhen: [{apiVersion: signals.example.com/v1, kind: Widget, name: $1, condition: Available}]"; }
# signal NAME True|False
signal() { put "$signals/$1" signals.example.com/v1 Widget "status: {conditions: [{type: Available, status: \"$2\"}]}"; }
