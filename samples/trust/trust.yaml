# Who is trusted for which repository: for `--trust samples/trust/trust.yaml`.
# Keys are PEM texts or the names of files beside this one. The keys here are only examples.
apiVersion: kubepkg.dev/v1
kind: Trust
entries:
  # A repository with a root of trust: its keys can change without a change to this file.
  - id: main
    url: https://packages.example.com/index.yaml
    root:
      keys: [ann.pub, bob.pub]
      threshold: 2
    # Charts, trees and images of its packages come from here and from nowhere else.
    locations:
      - packages.example.com/charts
      - registry.example.com/library
    # An image that lacks one of these gets a warning.
    platforms: [linux/amd64, linux/arm64]
    # Versions without enough approvals (`trust sign --approve`) from these keys are left out.
    approvals:
      keys: [ann.pub, bob.pub]
      threshold: 1
    # A bundle with its packages must itself be signed by one of these (`bundle sign`).
    # bundleSigners:
    #   keys: [bob.pub]
    #   threshold: 1
  # A repository with plain keys: any one of them is enough.
  - url: https://team.example.com/index.yaml
    keys: [release.pub]
