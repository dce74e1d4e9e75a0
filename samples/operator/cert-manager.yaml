# What cert-manager 1.21.2 consists of. See docs/packages.md.
apiVersion: kubepkg.dev/v1
kind: PackageSource
metadata:
  name: cert-manager
spec:
  version: 1.21.2
  provides: ["api:cert-manager.io/v1"]
  crds:
    - certificaterequests.cert-manager.io
    - certificates.cert-manager.io
    - challenges.acme.cert-manager.io
    - clusterissuers.cert-manager.io
    - issuers.cert-manager.io
    - orders.acme.cert-manager.io
  variants:
    - name: default
      components:
        - name: cert-manager
          chart:
            repository: oci://quay.io/jetstack/charts
            name: cert-manager
            version: v1.21.2
            # The digest of the archive in tests/charts. Use the one in your repository's index.
            digest: sha256:ed85dcf596e84ce0aaba445e253fc50f2061168ca7d7fda779fff671c847e352
          install:
            namespace: cert-manager
---
# The request to install it. See docs/operator-reference.md.
apiVersion: kubepkg.dev/v1
kind: Package
metadata:
  name: cert-manager
spec:
  version: "~1.21"
  components:
    cert-manager:
      values:
        crds:
          enabled: true
