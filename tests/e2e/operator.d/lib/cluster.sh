# shellcheck shell=bash
# The cluster, and operators that run beside it as processes.

. "$repo/tests/k8s/control-plane.sh"
. "$repo/tests/k8s/node.sh"
. "$e2e/operator.d/lib/site.sh"

export HOME=$WORK/home
# A proxy would hide requests from the tripwire.
unset {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY

group=kubepkg.dev
system=kubepkg-system
helm_program=$WORK/helm/gated-helm
# No retry happens by itself, and no lease runs out, unless a check sets other values.
backoff=1h backoff_max=1h lease=10m

cluster_start() {
    mkdir -p "$HOME" helm/locks
    mkdir -m 777 gates
    site_start
    cp "$e2e/operator.d/lib/gated-helm" helm/
    ln -s "$(command -v helm)" helm/real
    touch helm/runs helm/overlaps
    control_plane_start
    controllers_start
    kubelet_start "$WORK/certs.d"
    kubectl create namespace apps >/dev/null
}

operator_install() {
    kubepkg crds --api-group "$group" >"$system.crds"
    kubectl apply -f "$system.crds"
    sed "s/kubepkg-system/$system/; s/kubepkg-operator/${system%-system}-operator/; s/kubepkg\.dev/$group/" \
        "$repo/samples/operator/rbac.yaml" | kubectl apply -f -
    eventually kubectl wait --for condition=Established -f "$system.crds"
    kubeconfig_for "$(kubectl -n "$system" create token kubepkg --duration 24h)" >"$system.kubeconfig"
}

# own_installation NAME: moves the calling check to an API group and namespace of its own.
own_installation() {
    group=$1.example.com system=$1-system
    operator_install
}

# keep_log NAME: a restart must not hide the earlier log from the audit.
keep_log() { [ ! -e "log/$1" ] || cat "log/$1" >>"log/$1.earlier"; }

# executor_start NAME: starts the daemon executor_NAME.
executor_start() {
    mkdir -p "/run/$1"
    keep_log "executor_$1"
    daemon "executor_$1" "$KUBEPKG" -v operator executor --socket "/run/$1/socket" --helm "$helm_program"
    started "executor_$1" test -S "/run/$1/socket"
}

# operator_start NAME [FLAG…]: starts the daemon operator_NAME, by default with executor NAME.
operator_start() {
    local name=$1
    shift
    [ $# -gt 0 ] || set -- --socket "/run/$name/socket" --mirror "http://$mirror"
    keep_log "operator_$name"
    daemon "operator_$name" "$KUBEPKG" -v operator run --kubeconfig "$system.kubeconfig" --api-group "$group" \
        --namespace "$system" --cache-dir "$WORK/cache/$name" --lease-duration "$lease" \
        --retry-backoff "$backoff" --retry-backoff-max "$backoff_max" "$@"
}

has_exited() { ! grep -s '^State:\s*[^Z[:space:]]' "/proc/$1/status"; }

# hold RELEASE before|after: the next Helm run that changes the release stops at that point.
hold() { touch "gates/$1.$2"; }
await_held() { eventually test -e "gates/$1.held"; }
let_go() { rm "gates/$1.held"; }

# helm_runs PATTERN: the changes to matching releases so far, as "install a, upgrade a".
helm_runs() { awk -v pattern="^($1)\$" '$2 ~ pattern { printf "%s%s %s", n++ ? ", " : "", $1, $2 }' helm/runs; }
