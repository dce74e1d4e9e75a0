# shellcheck shell=bash
# A node for the cluster of control-plane.sh: the kubelet, containerd and runc. The script reaches
# pods by their addresses. There is no DNS and no kube-proxy, so Services lead nowhere.

# shellcheck source=../e2e/node.sh
. "$e2e/node.sh"

node_cgroup=kubepkg-node-${WORK##*.}
pause_image=registry.k8s.io/pause:3.10

# kubelet_start CERTS.D: the node pulls every image, $pause_image included, as that folder says.
kubelet_start() {
    need kubelet containerd runc jq /usr/lib/cni/bridge
    mkdir -p "$node/cni"
    containerd_config "$1" >"$node/containerd.toml"
    kubelet_config >"$node/kubelet.yaml"
    cat >"$node/cni/pods.conflist" <<JSON
{"cniVersion": "0.4.0", "name": "pods", "plugins": [{"type": "bridge", "bridge": "pods",
  "ipam": {"type": "host-local", "dataDir": "/run/cni-ipam", "subnet": "10.244.0.0/22"}}]}
JSON
    ip link add pods address 02:00:00:00:00:01 type bridge
    ip addr add 10.244.0.1/22 dev pods
    ip link set pods up

    local namespaces=(--mount --pid)
    [ -e /sys/fs/cgroup/cgroup.controllers ] || namespaces+=(--cgroup)
    daemon node unshare "${namespaces[@]}" --fork --kill-child --mount-proc \
        "$repo/tests/k8s/node-init" "$node" "$node_cgroup"
    started node node_is_ready
}

node_is_ready() {
    api /api/v1/nodes/localhost | jq -en 'input.status.conditions | any(.type == "Ready" and .status == "True")'
}

# Called when the script ends. Cgroups are the one thing that would outlive the sandbox.
node_stop() {
    [ -n "${pid_node:-}" ] || return 0
    kill -KILL "$pid_node"
    wait "$pid_node" 2>/dev/null || true
    eventually find /sys/fs/cgroup -depth -type d -path "*/$node_cgroup*" -delete
}

# Without restrict_oom_score_adj, no pod starts on a machine that lacks CAP_SYS_RESOURCE.
containerd_config() {
    local snapshotter=native
    if overlay_works; then snapshotter=overlayfs; fi
    cat <<TOML
version = 2
root = "$node/root"
[grpc]
  address = "$node_socket"
[plugins."io.containerd.internal.v1.opt"]
  path = "$node/opt"
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "$pause_image"
  disable_apparmor = true
  restrict_oom_score_adj = true
  [plugins."io.containerd.grpc.v1.cri".containerd]
    snapshotter = "$snapshotter"
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "/usr/lib/cni"
    conf_dir = "$node/cni"
  [plugins."io.containerd.grpc.v1.cri".registry]
    config_path = "$1"
TOML
}

kubelet_config() {
    cat <<YAML
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
containerRuntimeEndpoint: unix://$node_socket
cgroupDriver: cgroupfs
cgroupRoot: /$node_cgroup
failCgroupV1: false
failSwapOn: false
oomScoreAdj: 0
makeIPTablesUtilChains: false
resolvConf: ""
maxPods: 250
volumePluginDir: $node/plugins
evictionHard: {memory.available: 50Mi}
imageGCHighThresholdPercent: 100
serializeImagePulls: false
registryPullQPS: 0
YAML
}
