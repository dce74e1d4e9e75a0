# shellcheck shell=bash
# Values from Secrets, and other settings of components.

values_follow_a_secret() {
    put_app private 1
    put_package private 'components: {private: {values: {greeting: own}, valuesFrom: [
        {kind: Secret, namespace: apps, name: private-values}, {kind: ConfigMap, namespace: apps, name: absent, optional: true}]}}'
    await_reason private InvalidConfiguration private-values
    put_secret private-values "password: $password, greeting: overridden"
    await_ready private
    runs private 1 ".password == \"$password\" and .greeting == \"own\""

    # The API server repeats the invalid name, so Helm prints the password.
    put_secret private-values "${refused/Not_A_Name/$password}"
    await_reason private UpgradeFailed invalid
    # So may a controller, in the status of an object.
    put_secret private-values "objects: [{apiVersion: signals.example.com/v1, kind: Widget, metadata: {name: private},
        status: {conditions: [{type: Stalled, status: \"True\", message: $password}]}}]"
    await_reason private UpgradeFailed '' '.lastFailure.stage.name == "Ready"'
    put_secret private-values 'greeting: overridden'
    await_ready private 4
    runs private 1 '.password == null'
}
start_check 'values follow a Secret, and a removed value is gone' values_follow_a_secret

components_can_be_changed() {
    put_source tuned 1 "$(component tuned 1), $(component tuned-off 1), $(component tuned-agent 1 'privileged: true')"
    put_package tuned 'components: {tuned: {releaseName: renamed}, tuned-off: {enabled: false}, tuned-agent: {namespace: agents}}'
    await_ready tuned
    runs renamed 1
    not_installed tuned-off
    expect /api/v1/namespaces/agents '.metadata.labels["pod-security.kubernetes.io/enforce"] == "privileged"'
}
start_check 'components can be renamed, moved and turned off; a privileged one labels its namespace' components_can_be_changed
