# Part of samples/quickstart, which packs the images below, fetches the chart, and pins them by
# digest when it builds its index. In a real recipe every image has its digest already:
#
#   images:
#     - registry.example.com/kubepkg/mirror:0.1.0@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
apiVersion: kubepkg.dev/v1
kind: PackageSource
metadata:
  name: kubepkg-mirror
  annotations:
    kubepkg.dev/description: The mirror of a disconnected site, in the cluster it serves
spec:
  version: 0.1.0
  build: 1
  provides:
    - mirror
  rollback:
    safe: true
  variants:
    - name: default
      components:
        - name: mirror
          # No digest: whoever builds the index fetches the chart and pins it.
          chart:
            repository: https://packages.example.com/charts
            name: kubepkg-mirror
            version: 0.1.0
          install:
            namespace: kubepkg-mirror
  images:
    - registry.example.com/kubepkg/mirror:0.1.0
    # No chart names the pause image, but every pod needs it. The quickstart packs a stand-in.
    - registry.k8s.io/pause:3.6     # containerd 1.6
    - registry.k8s.io/pause:3.8     # 1.7
    - registry.k8s.io/pause:3.10    # 2.0, 2.1
    - registry.k8s.io/pause:3.10.1  # 2.2
    - registry.k8s.io/pause:3.10.2  # 2.3, 2.4
