# shellcheck shell=bash
# Real charts: cert-manager, traefik, kube-state-metrics and alertmanager under one meta package.

issuers=/apis/apiextensions.k8s.io/v1/customresourcedefinitions/issuers.cert-manager.io

platform_comes_up() {
    kubectl apply -f packages/all.yaml --selector 'chart!=tree'
    put_package platform
    put_package traefik
    await_reason traefik RequirementsNotMet cert-manager
    await_reason platform RequirementsNotMet
    put_package monitoring
    kubectl apply -f "$repo/samples/operator/cert-manager.yaml"
    await_ready cert-manager
    await_ready monitoring
    await_ready traefik
    await_ready platform

    local pods='.items | map(select(.status.containerStatuses[0].ready)) | length'
    expect /api/v1/namespaces/cert-manager/pods "$pods == 3"
    expect /api/v1/namespaces/monitoring/pods "$pods == 2"
    eventually expect /api/v1/namespaces/traefik/pods "$pods == 1"
    helm status cert-manager -n cert-manager -o json | jq -e 'any(.hooks[]; .kind == "Job" and .last_run.phase == "Succeeded")'
    equal "$(helm_runs 'alertmanager|kube-state-metrics')" 'install kube-state-metrics, install alertmanager'
    kubectl get "packages.$group" traefik | grep -E '^traefik +default +41.3.0 +1 +True'
}

cert_manager_rolls_back() {
    local uid
    uid=$(api "$issuers" | jq -e .metadata.uid)
    put_values cert-manager "replicaCount: 2, crds: {enabled: false}, extraObjects: [\"kind: ConfigMap\\napiVersion: v1\\nmetadata: {name: Not_A_Name}\"]"
    await_reason cert-manager UpgradeFailed Not_A_Name
    annotate cert-manager rollback-to=1
    await_reason cert-manager RolledBack
    expect /apis/apps/v1/namespaces/cert-manager/deployments/cert-manager '.spec.replicas == 1'
    expect "$issuers" ".metadata.uid == $uid"
}

# cert-manager has its CRDs in templates, where Helm would delete them; traefik has them in crds/.
platform_is_removed() {
    local middleware=/apis/traefik.io/v1alpha1/namespaces/apps/middlewares/kept name
    put "$middleware" traefik.io/v1alpha1 Middleware 'spec: {compress: {}}'
    for name in monitoring traefik cert-manager platform; do remove "$name"; done
    for name in monitoring traefik cert-manager; do
        eventually expect "/apis/apps/v1/namespaces/$name/deployments" '.items == []'
    done
    expect "$middleware" '.metadata.deletionTimestamp == null'
    expect "$issuers" '.metadata.deletionTimestamp == null'
}

platform() {
    platform_comes_up
    cert_manager_rolls_back
    platform_is_removed
}
start_check 'four real charts come up in order; a broken upgrade, a rollback and removal keep their CRDs' platform
