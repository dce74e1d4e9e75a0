# shellcheck shell=bash
# What must hold after any choice of parts. It always runs last.

requests_elsewhere() { grep -c '^request' log/tripwire || true; }

only_the_mirror_was_asked() {
    cat log/tripwire
    equal "$(requests_elsewhere)" 0
    # The tripwire does notice both ways out.
    fails curl -s "http://$web/charts/index.yaml"
    fails getent hosts registry.example.com
    grep '^request: port' log/tripwire
    grep '^request: DNS' log/tripwire
}
check 'no request went to an upstream server or to DNS' only_the_mirror_was_asked

# Every service account token starts with eyJhbGci.
no_secret_leaked() {
    api /api/v1/events >events.json
    kubectl get "packages.$group,packagerevisions.$group" -o json >objects.json
    fails grep -e "$password" -e eyJhbGci log/operator_* log/executor_* helm/arguments events.json objects.json
}
check "no password or token is in logs, events, statuses or Helm's arguments" no_secret_leaked

# leaders.sh keeps a second process alive on purpose, and shows that it is locked out.
check 'no two Helm processes ran on one release' fails grep -vx fenced helm/overlaps
check 'nothing panicked' fails grep panicked log/operator_* log/executor_*

[ "$failed" = 0 ] || tail -n 20 log/operator_* log/executor_*
