# shellcheck shell=bash
# Two operators, each with its own executor, as in two pods.

frozen_leader_is_fenced() {
    own_installation leaders
    lease=30s
    executor_start first
    operator_start first
    put_app fenced 1
    put_package fenced
    await_ready fenced
    executor_start second
    operator_start second

    hold fenced before
    put_values fenced 'greeting: stale'
    await_held fenced
    kill -STOP "$pid_operator_first"
    equal "$(helm_runs fenced)" 'install fenced, upgrade fenced'

    # Let the old leader's Helm run at the worst moment: when the new leader is starting its own.
    local stale_helm
    stale_helm=$(cat gates/fenced.pid)
    kill -STOP "$stale_helm"
    hold fenced before
    put_values fenced 'greeting: current'
    eventually test ! -e gates/fenced.before
    local current_helm
    current_helm=$(cat gates/fenced.pid)
    kill -STOP "$current_helm"
    let_go fenced
    hold fenced after
    kill -CONT "$stale_helm"
    await_held fenced
    grep -iE 'unauthorized|provide credentials' gates/fenced.stderr
    has_records fenced '. == ["deployed"]'
    let_go fenced

    kill -CONT "$current_helm" "$pid_operator_first"
    eventually has_exited "$pid_operator_first"
    await_ready fenced 3
    runs fenced 1 '.greeting == "current"'
    stop operator_second
}
start_check "a second operator replaces a frozen leader, whose Helm is locked out by then" frozen_leader_is_fenced
