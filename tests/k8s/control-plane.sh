# shellcheck shell=bash
# A Kubernetes control plane. Source this after `sandbox` of tests/e2e/lib.sh, which makes fixed
# ports safe and ends every process with the script.

k8s=$WORK/k8s
api_url=https://127.0.0.1:6443
api_ca=$k8s/certs/apiserver.crt
export KUBECONFIG=$k8s/admin.kubeconfig KUBECACHEDIR=$k8s/kubectl-cache

# Seconds until a wait fails. Only failures take this long, so it allows for a very busy machine.
patience=${KPTEST_PATIENCE:-300}

# eventually COMMAND…: repeats the command until it succeeds.
# `set -e` is off inside the command: join its steps with &&.
eventually() {
    local deadline=$((SECONDS + patience)) output
    until output=$("$@" 2>&1); do
        if [ $SECONDS -ge $deadline ]; then
            printf 'timed out waiting for: %s\n%s\n' "$*" "$output" >&2
            return 1
        fi
        sleep 0.4
    done
}

# api PATH [CURL-FLAG…]: one request as the administrator, at a fraction of kubectl's CPU time.
api() {
    curl -sS --fail-with-body --max-time 60 --cacert "$api_ca" -H 'Authorization: Bearer admin-token' \
        "$api_url$1" "${@:2}"
}

# kubeconfig_for TOKEN: prints a kubeconfig.
kubeconfig_for() {
    cat <<YAML
apiVersion: v1
kind: Config
current-context: test
clusters: [{name: test, cluster: {server: "$api_url", certificate-authority: "$api_ca"}}]
users: [{name: test, user: {token: "$1"}}]
contexts: [{name: test, context: {cluster: test, user: test}}]
YAML
}

# started NAME COMMAND…: waits until the command succeeds, or shows the log of that daemon.
started() {
    eventually "${@:2}" || {
        tail -n 20 "$WORK/log/$1" >&2
        return 1
    }
}

# Starts etcd and the API server.
control_plane_start() {
    need etcd kube-apiserver kubectl openssl curl
    mkdir -p "$k8s"
    openssl ecparam -name prime256v1 -genkey -noout -out "$k8s/accounts.key"
    echo 'admin-token,admin,admin,system:masters' >"$k8s/tokens.csv"
    (umask 077 && kubeconfig_for admin-token >"$KUBECONFIG")
    daemon etcd etcd --data-dir "$k8s/etcd" --unsafe-no-fsync
    api_server_start
}

# Also starts it again after it was stopped. Watch lists are off because they need etcd 3.4.31.
# GOGC trades memory for CPU time.
api_server_start() {
    daemon apiserver env GOGC=300 kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir "$k8s/certs" \
        --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --endpoint-reconciler-type none \
        --token-auth-file "$k8s/tokens.csv" --authorization-mode RBAC --allow-privileged \
        --service-cluster-ip-range 10.0.0.0/22 --feature-gates WatchList=false \
        --service-account-issuer https://kubernetes.default.svc \
        --service-account-key-file "$k8s/accounts.key" --service-account-signing-key-file "$k8s/accounts.key"
    started apiserver api /readyz
}

# Starts the controller manager and the scheduler. A slow machine must not count as a lost node.
controllers_start() {
    need kube-controller-manager kube-scheduler
    local flags=(--kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 --kube-api-qps 200 --kube-api-burst 400)
    daemon controllers kube-controller-manager "${flags[@]}" --node-monitor-grace-period 1h \
        --root-ca-file "$api_ca" --service-account-private-key-file "$k8s/accounts.key"
    daemon scheduler kube-scheduler "${flags[@]}"
    started controllers api /api/v1/namespaces/default/serviceaccounts/default
}
