# The packages in the bundle. lib/site.sh puts digests in place of the capitals and archive names.
apiVersion: kubepkg.dev/v1
kind: PackageSource
metadata: {name: platform}
spec:
  version: 1.0.0
  variants:
    - name: default
      requires:
        - {package: cert-manager, version: "~1.21"}
        - {package: traefik, version: "^41"}
        - {package: monitoring, values: {alertmanager: {persistence: {enabled: false}}}}
---
apiVersion: kubepkg.dev/v1
kind: PackageSource
metadata: {name: cert-manager}
spec:
  version: 1.21.2
  provides: ["api:cert-manager.io/v1"]
  crds: [certificates.cert-manager.io, issuers.cert-manager.io]
  variants:
    - name: default
      components:
        - name: cert-manager
          chart: {repository: "oci://quay.io/jetstack/charts", name: cert-manager, version: v1.21.2, digest: cert-manager-v1.21.2.tgz}
          install: {namespace: cert-manager}
  images:
    - quay.io/jetstack/cert-manager-cainjector:v1.21.2@STAND_IN
    - quay.io/jetstack/cert-manager-controller:v1.21.2@STAND_IN
    - quay.io/jetstack/cert-manager-startupapicheck:v1.21.2@STAND_IN
    - quay.io/jetstack/cert-manager-webhook:v1.21.2@STAND_IN
---
apiVersion: kubepkg.dev/v1
kind: PackageSource
metadata: {name: traefik}
spec:
  version: 41.3.0
  crds: [middlewares.traefik.io]
  variants:
    - name: default
      requires:
        - {package: cert-manager, version: ">=1.20"}
        - {capability: "api:cert-manager.io/v1"}
      components:
        - name: traefik
          chart: {repository: "oci://ghcr.io/traefik/helm", name: traefik, version: 41.3.0, digest: traefik-41.3.0.tgz}
          install: {namespace: traefik}
  images:
    - docker.io/library/traefik:v3.7.11@STAND_IN
---
apiVersion: kubepkg.dev/v1
kind: PackageSource
metadata: {name: monitoring}
spec:
  version: 1.0.0
  variants:
    - name: default
      components:
        - name: alertmanager
          chart: {repository: "http://127.0.0.1:8080/charts", name: alertmanager, version: 1.42.0, digest: alertmanager-1.42.0.tgz}
          install: {namespace: monitoring, dependsOn: [kube-state-metrics]}
        - name: kube-state-metrics
          chart: {repository: "http://127.0.0.1:8080/charts", name: kube-state-metrics, version: 8.4.0, digest: kube-state-metrics-8.4.0.tgz}
          install: {namespace: monitoring}
  images:
    - quay.io/prometheus/alertmanager:v0.34.0@STAND_IN
    - registry.k8s.io/kube-state-metrics/kube-state-metrics:v2.20.0@STAND_IN
---
apiVersion: kubepkg.dev/v1
kind: PackageSource
metadata: {name: tree, labels: {chart: tree}}
spec:
  version: 1.0.0
  sourceRef: {kind: OCIArtifact, url: "oci://TREE"}
  variants:
    - name: default
      components:
        - {name: tree, path: app, valuesFiles: [values.yaml, values-site.yaml], install: {namespace: apps}}
  images:
    - registry.example.com/stand-in:1@STAND_IN
---
# Never installed. It carries the chart in app/, for which the checks write their own PackageSources.
# Versions 4 to 8 are each for one check that needs a chart that the operator has not seen yet.
# Version 9 is published but left out of the bundle.
apiVersion: kubepkg.dev/v1
kind: PackageSource
metadata: {name: app-versions}
spec:
  version: 1.0.0
  variants:
    - name: default
      components:
        - {name: v1, chart: {repository: "http://127.0.0.1:8080/charts", name: app, version: 1.0.0}}
        - {name: v2, chart: {repository: "http://127.0.0.1:8080/charts", name: app, version: 2.0.0}}
        - {name: v3, chart: {repository: "http://127.0.0.1:8080/charts", name: app, version: 3.0.0}}
        - {name: v4, chart: {repository: "http://127.0.0.1:8080/charts", name: app, version: 4.0.0}}
        - {name: v5, chart: {repository: "http://127.0.0.1:8080/charts", name: app, version: 5.0.0}}
        - {name: v6, chart: {repository: "http://127.0.0.1:8080/charts", name: app, version: 6.0.0}}
        - {name: v7, chart: {repository: "http://127.0.0.1:8080/charts", name: app, version: 7.0.0}}
        - {name: v8, chart: {repository: "http://127.0.0.1:8080/charts", name: app, version: 8.0.0}}
  images:
    - registry.example.com/stand-in:1@STAND_IN
    - registry.k8s.io/pause:3.10@STAND_IN
