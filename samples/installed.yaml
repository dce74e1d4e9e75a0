# What a cluster holds, for `kubepkg plan web --installed samples/installed.yaml`.
apiVersion: kubepkg.dev/v1
kind: Installed
apis: [apps/v1]
packages:
  - name: cert-manager
    version: 1.21.0
    repository: https://packages.example.com/index.yaml
    provides: [certificates]
    crds: [certificates.cert-manager.io]
  - name: ingress
    version: 2.3.1
    build: 1
    requires:
      - {package: cert-manager, version: ~1.21}
---
# A local PackageSource takes precedence over repositories.
apiVersion: kubepkg.dev/v1
kind: PackageSource
metadata:
  name: web
spec:
  version: 1.0.0
  variants:
    - name: default
