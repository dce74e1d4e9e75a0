---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: packagesources.kubepkg.dev
spec:
  group: kubepkg.dev
  names:
    categories:
    - kubepkg
    kind: PackageSource
    plural: packagesources
    shortNames:
    - pks
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.version
      name: Version
      type: string
    - jsonPath: .spec.build
      name: Build
      type: integer
    - jsonPath: ".metadata.labels.kubepkg\\.dev/repository"
      name: Repository
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1
    schema:
      openAPIV3Schema:
        description: One version of a package. Its name is the name of the package.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            description: Where the charts come from and how they are installed.
            properties:
              build:
                description: Numbers the packagings of one version. A higher build is newer.
                format: int32
                maximum: 2147483647
                minimum: 0
                type: integer
              conflicts:
                description: Packages and capabilities that cannot be installed with it.
                items:
                  type: string
                type: array
              crds:
                description: The names of the CRDs that it owns.
                items:
                  type: string
                type: array
              images:
                description: The container images that the package runs, pinned by digest.
                items:
                  type: string
                type: array
              permissions:
                description: What it may do in the cluster. Shown in plans, not enforced.
                properties:
                  clusterWide:
                    description: Whether the rules apply in every namespace.
                    type: boolean
                  rules:
                    description: RBAC rules.
                    items:
                      properties:
                        apiGroups:
                          description: The API groups of the resources.
                          items:
                            type: string
                          type: array
                        nonResourceURLs:
                          description: The URL paths that the rule covers.
                          items:
                            type: string
                          type: array
                        resourceNames:
                          description: Limits the rule to objects with these names.
                          items:
                            type: string
                          type: array
                        resources:
                          description: The resources that the rule covers.
                          items:
                            type: string
                          type: array
                        verbs:
                          description: The allowed verbs.
                          items:
                            type: string
                          type: array
                      type: object
                    type: array
                type: object
              provides:
                description: The capabilities that the package offers.
                items:
                  type: string
                type: array
              rollback:
                description: What the author knows about rollbacks.
                properties:
                  safe:
                    description: Whether going back from this version loses no data.
                    type: boolean
                type: object
              sourceRef:
                description: The package tree that holds the components with a path.
                properties:
                  kind:
                    description: The kind of source. The operator installs only from an OCIArtifact.
                    enum:
                    - OCIArtifact
                    - GitRepository
                    - OCIRepository
                    type: string
                  name:
                    description: The name of a GitRepository or OCIRepository.
                    type: string
                  namespace:
                    description: The namespace of a GitRepository or OCIRepository.
                    type: string
                  path:
                    description: The folder in the tree that other paths are relative to.
                    type: string
                  url:
                    description: The oci:// reference of an OCIArtifact, preferably with a digest.
                    type: string
                required:
                - kind
                type: object
                x-kubernetes-validations:
                - message: an OCIArtifact needs url
                  rule: "self.kind != 'OCIArtifact' || has(self.url)"
                - message: a GitRepository or OCIRepository needs name and namespace
                  rule: "self.kind == 'OCIArtifact' || has(self.name) && has(self.__namespace__)"
              variants:
                description: The ways to install the package.
                items:
                  properties:
                    components:
                      description: The Helm releases of the variant.
                      items:
                        properties:
                          chart:
                            description: A published chart.
                            properties:
                              digest:
                                description: The digest of the chart archive. Any other archive is refused.
                                pattern: "^sha256:[a-f0-9]{64}$"
                                type: string
                              name:
                                description: The name of the chart.
                                minLength: 1
                                type: string
                              repository:
                                description: The URL of a Helm repository or OCI registry path.
                                pattern: ^(https?|oci)://
                                type: string
                              version:
                                description: The exact version of the chart.
                                minLength: 1
                                type: string
                            required:
                            - repository
                            - name
                            - version
                            type: object
                          install:
                            description: How the chart is installed.
                            properties:
                              dependsOn:
                                description: Components that must be ready first.
                                items:
                                  type: string
                                type: array
                              healthCheckExprs:
                                description: "CEL checks for the release's objects of a kind."
                                items:
                                  properties:
                                    apiVersion:
                                      description: The API version of the objects. Only its group is compared.
                                      minLength: 1
                                      type: string
                                    current:
                                      description: True if an object is ready. Evaluated last.
                                      minLength: 1
                                      type: string
                                    failed:
                                      description: True if an object has failed. Evaluated second.
                                      type: string
                                    inProgress:
                                      description: True while an object is changing. Evaluated first.
                                      type: string
                                    kind:
                                      description: The kind of the objects.
                                      minLength: 1
                                      type: string
                                  required:
                                  - apiVersion
                                  - kind
                                  - current
                                  type: object
                                type: array
                              namespace:
                                description: The namespace of the Helm release.
                                type: string
                              phase:
                                description: Makes the component a hook that runs before a change of version.
                                enum:
                                - PreUpgrade
                                type: string
                              privileged:
                                description: Whether the namespace must admit privileged pods.
                                type: boolean
                              readyWhen:
                                description: Conditions that must hold before the component is ready.
                                items:
                                  properties:
                                    apiVersion:
                                      description: The API version of the object.
                                      minLength: 1
                                      type: string
                                    condition:
                                      description: The type of the condition.
                                      minLength: 1
                                      type: string
                                    kind:
                                      description: The kind of the object.
                                      minLength: 1
                                      type: string
                                    name:
                                      description: The name of the object.
                                      minLength: 1
                                      type: string
                                    namespace:
                                      description: The namespace of the object. Defaults to that of the release.
                                      type: string
                                    status:
                                      description: "The status to wait for. Defaults to \"True\"."
                                      type: string
                                  required:
                                  - apiVersion
                                  - kind
                                  - name
                                  - condition
                                  type: object
                                type: array
                              releaseName:
                                description: The name of the Helm release. Defaults to that of the component.
                                type: string
                              upgradeCRDs:
                                description: "What an upgrade does with the chart's crds folder."
                                enum:
                                - Skip
                                - Create
                                - CreateReplace
                                type: string
                              waitStrategy:
                                description: With legacy, the conditions of custom resources are ignored.
                                enum:
                                - poller
                                - legacy
                                type: string
                            type: object
                          libraries:
                            description: The libraries of the variant that the chart uses.
                            items:
                              type: string
                            type: array
                          name:
                            description: The name of the component.
                            minLength: 1
                            type: string
                          path:
                            description: The folder of a chart in the package tree.
                            minLength: 1
                            type: string
                          valuesFiles:
                            description: "Files in the chart's folder that are merged to replace values.yaml."
                            items:
                              type: string
                            type: array
                        required:
                        - name
                        type: object
                        x-kubernetes-validations:
                        - message: set exactly one of path and chart
                          rule: has(self.path) != has(self.chart)
                        - message: libraries and valuesFiles work only with path
                          rule: "!has(self.chart) || !has(self.libraries) && !has(self.valuesFiles)"
                      type: array
                    dependsOn:
                      description: Packages that are required in any version.
                      items:
                        type: string
                      type: array
                    libraries:
                      description: Library charts in the package tree.
                      items:
                        properties:
                          name:
                            description: The name that components use. Defaults to the last element of the path.
                            type: string
                          path:
                            description: The folder of the library chart.
                            minLength: 1
                            type: string
                        required:
                        - path
                        type: object
                      type: array
                    name:
                      description: "The name of the variant. \"default\" is used unless another is asked for."
                      minLength: 1
                      type: string
                    requires:
                      description: Required packages and capabilities.
                      items:
                        properties:
                          capability:
                            description: A capability that a package provides, or api:<group>/<version>.
                            minLength: 1
                            type: string
                          optional:
                            description: Wait for it only if it is present.
                            type: boolean
                          package:
                            description: The name of a package.
                            minLength: 1
                            type: string
                          values:
                            additionalProperties:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            description: Helm values for the package, by component name.
                            type: object
                          variant:
                            description: The variant that the package must run.
                            type: string
                          version:
                            description: A constraint on the version of the package.
                            type: string
                        type: object
                        x-kubernetes-validations:
                        - message: set exactly one of package and capability
                          rule: has(self.__package__) != has(self.capability)
                      type: array
                  required:
                  - name
                  type: object
                type: array
              version:
                description: The exact semantic version.
                type: string
            type: object
          status:
            description: The observed state.
            properties:
              conditions:
                description: "The latest observations of the object's state."
                items:
                  properties:
                    lastTransitionTime:
                      description: When the status last changed.
                      format: date-time
                      type: string
                    message:
                      description: The cause in a sentence.
                      type: string
                    observedGeneration:
                      description: The generation of the object that this condition describes.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: The cause in one word.
                      type: string
                    status:
                      description: Whether the condition holds.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: Ready, Reconciling or Stalled.
                      type: string
                  required:
                  - type
                  - status
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
            type: object
        type: object
        x-kubernetes-validations:
        - message: a package name has at most 63 characters
          rule: size(self.metadata.name) <= 63
    served: true
    storage: true
    subresources:
      status: {}
  - additionalPrinterColumns:
    - jsonPath: .spec.version
      name: Version
      type: string
    - jsonPath: .spec.build
      name: Build
      type: integer
    - jsonPath: ".metadata.labels.kubepkg\\.dev/repository"
      name: Repository
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    deprecated: true
    name: v1beta1
    schema:
      openAPIV3Schema:
        description: One version of a package. Its name is the name of the package.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            description: Where the charts come from and how they are installed.
            properties:
              build:
                description: Numbers the packagings of one version. A higher build is newer.
                format: int32
                maximum: 2147483647
                minimum: 0
                type: integer
              conflicts:
                description: Packages and capabilities that cannot be installed with it.
                items:
                  type: string
                type: array
              crds:
                description: The names of the CRDs that it owns.
                items:
                  type: string
                type: array
              images:
                description: The container images that the package runs, pinned by digest.
                items:
                  type: string
                type: array
              permissions:
                description: What it may do in the cluster. Shown in plans, not enforced.
                properties:
                  clusterWide:
                    description: Whether the rules apply in every namespace.
                    type: boolean
                  rules:
                    description: RBAC rules.
                    items:
                      properties:
                        apiGroups:
                          description: The API groups of the resources.
                          items:
                            type: string
                          type: array
                        nonResourceURLs:
                          description: The URL paths that the rule covers.
                          items:
                            type: string
                          type: array
                        resourceNames:
                          description: Limits the rule to objects with these names.
                          items:
                            type: string
                          type: array
                        resources:
                          description: The resources that the rule covers.
                          items:
                            type: string
                          type: array
                        verbs:
                          description: The allowed verbs.
                          items:
                            type: string
                          type: array
                      type: object
                    type: array
                type: object
              provides:
                description: The capabilities that the package offers.
                items:
                  type: string
                type: array
              rollback:
                description: What the author knows about rollbacks.
                properties:
                  safe:
                    description: Whether going back from this version loses no data.
                    type: boolean
                type: object
              sourceRef:
                description: The package tree that holds the components with a path.
                properties:
                  kind:
                    description: The kind of source. The operator installs only from an OCIArtifact.
                    enum:
                    - OCIArtifact
                    - GitRepository
                    - OCIRepository
                    type: string
                  name:
                    description: The name of a GitRepository or OCIRepository.
                    type: string
                  namespace:
                    description: The namespace of a GitRepository or OCIRepository.
                    type: string
                  path:
                    description: The folder in the tree that other paths are relative to.
                    type: string
                  url:
                    description: The oci:// reference of an OCIArtifact, preferably with a digest.
                    type: string
                required:
                - kind
                type: object
                x-kubernetes-validations:
                - message: an OCIArtifact needs url
                  rule: "self.kind != 'OCIArtifact' || has(self.url)"
                - message: a GitRepository or OCIRepository needs name and namespace
                  rule: "self.kind == 'OCIArtifact' || has(self.name) && has(self.__namespace__)"
              variants:
                description: The ways to install the package.
                items:
                  properties:
                    components:
                      description: The Helm releases of the variant.
                      items:
                        properties:
                          chart:
                            description: A published chart.
                            properties:
                              digest:
                                description: The digest of the chart archive. Any other archive is refused.
                                pattern: "^sha256:[a-f0-9]{64}$"
                                type: string
                              name:
                                description: The name of the chart.
                                minLength: 1
                                type: string
                              repository:
                                description: The URL of a Helm repository or OCI registry path.
                                pattern: ^(https?|oci)://
                                type: string
                              version:
                                description: The exact version of the chart.
                                minLength: 1
                                type: string
                            required:
                            - repository
                            - name
                            - version
                            type: object
                          install:
                            description: How the chart is installed.
                            properties:
                              dependsOn:
                                description: Components that must be ready first.
                                items:
                                  type: string
                                type: array
                              healthCheckExprs:
                                description: "CEL checks for the release's objects of a kind."
                                items:
                                  properties:
                                    apiVersion:
                                      description: The API version of the objects. Only its group is compared.
                                      minLength: 1
                                      type: string
                                    current:
                                      description: True if an object is ready. Evaluated last.
                                      minLength: 1
                                      type: string
                                    failed:
                                      description: True if an object has failed. Evaluated second.
                                      type: string
                                    inProgress:
                                      description: True while an object is changing. Evaluated first.
                                      type: string
                                    kind:
                                      description: The kind of the objects.
                                      minLength: 1
                                      type: string
                                  required:
                                  - apiVersion
                                  - kind
                                  - current
                                  type: object
                                type: array
                              namespace:
                                description: The namespace of the Helm release.
                                type: string
                              phase:
                                description: Makes the component a hook that runs before a change of version.
                                enum:
                                - PreUpgrade
                                type: string
                              privileged:
                                description: Whether the namespace must admit privileged pods.
                                type: boolean
                              readyWhen:
                                description: Conditions that must hold before the component is ready.
                                items:
                                  properties:
                                    apiVersion:
                                      description: The API version of the object.
                                      minLength: 1
                                      type: string
                                    condition:
                                      description: The type of the condition.
                                      minLength: 1
                                      type: string
                                    kind:
                                      description: The kind of the object.
                                      minLength: 1
                                      type: string
                                    name:
                                      description: The name of the object.
                                      minLength: 1
                                      type: string
                                    namespace:
                                      description: The namespace of the object. Defaults to that of the release.
                                      type: string
                                    status:
                                      description: "The status to wait for. Defaults to \"True\"."
                                      type: string
                                  required:
                                  - apiVersion
                                  - kind
                                  - name
                                  - condition
                                  type: object
                                type: array
                              releaseName:
                                description: The name of the Helm release. Defaults to that of the component.
                                type: string
                              upgradeCRDs:
                                description: "What an upgrade does with the chart's crds folder."
                                enum:
                                - Skip
                                - Create
                                - CreateReplace
                                type: string
                              waitStrategy:
                                description: With legacy, the conditions of custom resources are ignored.
                                enum:
                                - poller
                                - legacy
                                type: string
                            type: object
                          libraries:
                            description: The libraries of the variant that the chart uses.
                            items:
                              type: string
                            type: array
                          name:
                            description: The name of the component.
                            minLength: 1
                            type: string
                          path:
                            description: The folder of a chart in the package tree.
                            minLength: 1
                            type: string
                          valuesFiles:
                            description: "Files in the chart's folder that are merged to replace values.yaml."
                            items:
                              type: string
                            type: array
                        required:
                        - name
                        type: object
                        x-kubernetes-validations:
                        - message: set exactly one of path and chart
                          rule: has(self.path) != has(self.chart)
                        - message: libraries and valuesFiles work only with path
                          rule: "!has(self.chart) || !has(self.libraries) && !has(self.valuesFiles)"
                      type: array
                    dependsOn:
                      description: Packages that are required in any version.
                      items:
                        type: string
                      type: array
                    libraries:
                      description: Library charts in the package tree.
                      items:
                        properties:
                          name:
                            description: The name that components use. Defaults to the last element of the path.
                            type: string
                          path:
                            description: The folder of the library chart.
                            minLength: 1
                            type: string
                        required:
                        - path
                        type: object
                      type: array
                    name:
                      description: "The name of the variant. \"default\" is used unless another is asked for."
                      minLength: 1
                      type: string
                    requires:
                      description: Required packages and capabilities.
                      items:
                        properties:
                          capability:
                            description: A capability that a package provides, or api:<group>/<version>.
                            minLength: 1
                            type: string
                          optional:
                            description: Wait for it only if it is present.
                            type: boolean
                          package:
                            description: The name of a package.
                            minLength: 1
                            type: string
                          values:
                            additionalProperties:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            description: Helm values for the package, by component name.
                            type: object
                          variant:
                            description: The variant that the package must run.
                            type: string
                          version:
                            description: A constraint on the version of the package.
                            type: string
                        type: object
                        x-kubernetes-validations:
                        - message: set exactly one of package and capability
                          rule: has(self.__package__) != has(self.capability)
                      type: array
                  required:
                  - name
                  type: object
                type: array
              version:
                description: The exact semantic version.
                type: string
            type: object
          status:
            description: The observed state.
            properties:
              conditions:
                description: "The latest observations of the object's state."
                items:
                  properties:
                    lastTransitionTime:
                      description: When the status last changed.
                      format: date-time
                      type: string
                    message:
                      description: The cause in a sentence.
                      type: string
                    observedGeneration:
                      description: The generation of the object that this condition describes.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: The cause in one word.
                      type: string
                    status:
                      description: Whether the condition holds.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: Ready, Reconciling or Stalled.
                      type: string
                  required:
                  - type
                  - status
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
            type: object
        type: object
        x-kubernetes-validations:
        - message: a package name has at most 63 characters
          rule: size(self.metadata.name) <= 63
    served: true
    storage: false
    subresources:
      status: {}
  - additionalPrinterColumns:
    - jsonPath: .spec.version
      name: Version
      type: string
    - jsonPath: .spec.build
      name: Build
      type: integer
    - jsonPath: ".metadata.labels.kubepkg\\.dev/repository"
      name: Repository
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    deprecated: true
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: One version of a package. Its name is the name of the package.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            description: Where the charts come from and how they are installed.
            properties:
              build:
                description: Numbers the packagings of one version. A higher build is newer.
                format: int32
                maximum: 2147483647
                minimum: 0
                type: integer
              conflicts:
                description: Packages and capabilities that cannot be installed with it.
                items:
                  type: string
                type: array
              crds:
                description: The names of the CRDs that it owns.
                items:
                  type: string
                type: array
              images:
                description: The container images that the package runs, pinned by digest.
                items:
                  type: string
                type: array
              permissions:
                description: What it may do in the cluster. Shown in plans, not enforced.
                properties:
                  clusterWide:
                    description: Whether the rules apply in every namespace.
                    type: boolean
                  rules:
                    description: RBAC rules.
                    items:
                      properties:
                        apiGroups:
                          description: The API groups of the resources.
                          items:
                            type: string
                          type: array
                        nonResourceURLs:
                          description: The URL paths that the rule covers.
                          items:
                            type: string
                          type: array
                        resourceNames:
                          description: Limits the rule to objects with these names.
                          items:
                            type: string
                          type: array
                        resources:
                          description: The resources that the rule covers.
                          items:
                            type: string
                          type: array
                        verbs:
                          description: The allowed verbs.
                          items:
                            type: string
                          type: array
                      type: object
                    type: array
                type: object
              provides:
                description: The capabilities that the package offers.
                items:
                  type: string
                type: array
              rollback:
                description: What the author knows about rollbacks.
                properties:
                  safe:
                    description: Whether going back from this version loses no data.
                    type: boolean
                type: object
              sourceRef:
                description: The package tree that holds the components with a path.
                properties:
                  kind:
                    description: The kind of source. The operator installs only from an OCIArtifact.
                    enum:
                    - OCIArtifact
                    - GitRepository
                    - OCIRepository
                    type: string
                  name:
                    description: The name of a GitRepository or OCIRepository.
                    type: string
                  namespace:
                    description: The namespace of a GitRepository or OCIRepository.
                    type: string
                  path:
                    description: The folder in the tree that other paths are relative to.
                    type: string
                  url:
                    description: The oci:// reference of an OCIArtifact, preferably with a digest.
                    type: string
                required:
                - kind
                type: object
                x-kubernetes-validations:
                - message: an OCIArtifact needs url
                  rule: "self.kind != 'OCIArtifact' || has(self.url)"
                - message: a GitRepository or OCIRepository needs name and namespace
                  rule: "self.kind == 'OCIArtifact' || has(self.name) && has(self.__namespace__)"
              variants:
                description: The ways to install the package.
                items:
                  properties:
                    components:
                      description: The Helm releases of the variant.
                      items:
                        properties:
                          chart:
                            description: A published chart.
                            properties:
                              digest:
                                description: The digest of the chart archive. Any other archive is refused.
                                pattern: "^sha256:[a-f0-9]{64}$"
                                type: string
                              name:
                                description: The name of the chart.
                                minLength: 1
                                type: string
                              repository:
                                description: The URL of a Helm repository or OCI registry path.
                                pattern: ^(https?|oci)://
                                type: string
                              version:
                                description: The exact version of the chart.
                                minLength: 1
                                type: string
                            required:
                            - repository
                            - name
                            - version
                            type: object
                          install:
                            description: How the chart is installed.
                            properties:
                              dependsOn:
                                description: Components that must be ready first.
                                items:
                                  type: string
                                type: array
                              healthCheckExprs:
                                description: "CEL checks for the release's objects of a kind."
                                items:
                                  properties:
                                    apiVersion:
                                      description: The API version of the objects. Only its group is compared.
                                      minLength: 1
                                      type: string
                                    current:
                                      description: True if an object is ready. Evaluated last.
                                      minLength: 1
                                      type: string
                                    failed:
                                      description: True if an object has failed. Evaluated second.
                                      type: string
                                    inProgress:
                                      description: True while an object is changing. Evaluated first.
                                      type: string
                                    kind:
                                      description: The kind of the objects.
                                      minLength: 1
                                      type: string
                                  required:
                                  - apiVersion
                                  - kind
                                  - current
                                  type: object
                                type: array
                              namespace:
                                description: The namespace of the Helm release.
                                type: string
                              phase:
                                description: Makes the component a hook that runs before a change of version.
                                enum:
                                - PreUpgrade
                                type: string
                              privileged:
                                description: Whether the namespace must admit privileged pods.
                                type: boolean
                              readyWhen:
                                description: Conditions that must hold before the component is ready.
                                items:
                                  properties:
                                    apiVersion:
                                      description: The API version of the object.
                                      minLength: 1
                                      type: string
                                    condition:
                                      description: The type of the condition.
                                      minLength: 1
                                      type: string
                                    kind:
                                      description: The kind of the object.
                                      minLength: 1
                                      type: string
                                    name:
                                      description: The name of the object.
                                      minLength: 1
                                      type: string
                                    namespace:
                                      description: The namespace of the object. Defaults to that of the release.
                                      type: string
                                    status:
                                      description: "The status to wait for. Defaults to \"True\"."
                                      type: string
                                  required:
                                  - apiVersion
                                  - kind
                                  - name
                                  - condition
                                  type: object
                                type: array
                              releaseName:
                                description: The name of the Helm release. Defaults to that of the component.
                                type: string
                              upgradeCRDs:
                                description: "What an upgrade does with the chart's crds folder."
                                enum:
                                - Skip
                                - Create
                                - CreateReplace
                                type: string
                              waitStrategy:
                                description: With legacy, the conditions of custom resources are ignored.
                                enum:
                                - poller
                                - legacy
                                type: string
                            type: object
                          libraries:
                            description: The libraries of the variant that the chart uses.
                            items:
                              type: string
                            type: array
                          name:
                            description: The name of the component.
                            minLength: 1
                            type: string
                          path:
                            description: The folder of a chart in the package tree.
                            minLength: 1
                            type: string
                          valuesFiles:
                            description: "Files in the chart's folder that are merged to replace values.yaml."
                            items:
                              type: string
                            type: array
                        required:
                        - name
                        type: object
                        x-kubernetes-validations:
                        - message: set exactly one of path and chart
                          rule: has(self.path) != has(self.chart)
                        - message: libraries and valuesFiles work only with path
                          rule: "!has(self.chart) || !has(self.libraries) && !has(self.valuesFiles)"
                      type: array
                    dependsOn:
                      description: Packages that are required in any version.
                      items:
                        type: string
                      type: array
                    libraries:
                      description: Library charts in the package tree.
                      items:
                        properties:
                          name:
                            description: The name that components use. Defaults to the last element of the path.
                            type: string
                          path:
                            description: The folder of the library chart.
                            minLength: 1
                            type: string
                        required:
                        - path
                        type: object
                      type: array
                    name:
                      description: "The name of the variant. \"default\" is used unless another is asked for."
                      minLength: 1
                      type: string
                    requires:
                      description: Required packages and capabilities.
                      items:
                        properties:
                          capability:
                            description: A capability that a package provides, or api:<group>/<version>.
                            minLength: 1
                            type: string
                          optional:
                            description: Wait for it only if it is present.
                            type: boolean
                          package:
                            description: The name of a package.
                            minLength: 1
                            type: string
                          values:
                            additionalProperties:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            description: Helm values for the package, by component name.
                            type: object
                          variant:
                            description: The variant that the package must run.
                            type: string
                          version:
                            description: A constraint on the version of the package.
                            type: string
                        type: object
                        x-kubernetes-validations:
                        - message: set exactly one of package and capability
                          rule: has(self.__package__) != has(self.capability)
                      type: array
                  required:
                  - name
                  type: object
                type: array
              version:
                description: The exact semantic version.
                type: string
            type: object
          status:
            description: The observed state.
            properties:
              conditions:
                description: "The latest observations of the object's state."
                items:
                  properties:
                    lastTransitionTime:
                      description: When the status last changed.
                      format: date-time
                      type: string
                    message:
                      description: The cause in a sentence.
                      type: string
                    observedGeneration:
                      description: The generation of the object that this condition describes.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: The cause in one word.
                      type: string
                    status:
                      description: Whether the condition holds.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: Ready, Reconciling or Stalled.
                      type: string
                  required:
                  - type
                  - status
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
            type: object
        type: object
        x-kubernetes-validations:
        - message: a package name has at most 63 characters
          rule: size(self.metadata.name) <= 63
    served: true
    storage: false
    subresources:
      status: {}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: packages.kubepkg.dev
spec:
  group: kubepkg.dev
  names:
    categories:
    - kubepkg
    kind: Package
    plural: packages
    shortNames:
    - pkg
    - pkgs
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.variant
      name: Variant
      type: string
    - jsonPath: .status.version
      name: Version
      type: string
    - jsonPath: .status.currentRevision
      name: Revision
      type: integer
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].status"
      name: Ready
      type: string
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].reason"
      name: Reason
      priority: 1
      type: string
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].message"
      name: Status
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1
    schema:
      openAPIV3Schema:
        description: A package that should be installed. Its name is the name of the package.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            default: {}
            description: The desired state.
            properties:
              components:
                additionalProperties:
                  properties:
                    enabled:
                      description: Set to false to leave the component out.
                      type: boolean
                    namespace:
                      description: Overrides the namespace of the Helm release.
                      type: string
                    releaseName:
                      description: Overrides the name of the Helm release.
                      type: string
                    values:
                      description: Helm values. They override all others.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    valuesFrom:
                      description: Helm values in other objects. Later entries override earlier ones.
                      items:
                        properties:
                          key:
                            default: values.yaml
                            description: The key that holds the YAML document.
                            type: string
                          kind:
                            description: The kind of the object.
                            enum:
                            - Secret
                            - ConfigMap
                            type: string
                          name:
                            description: The name of the object.
                            minLength: 1
                            type: string
                          namespace:
                            description: The namespace of the object.
                            minLength: 1
                            type: string
                          optional:
                            description: Whether the object or key may be missing.
                            type: boolean
                        required:
                        - kind
                        - namespace
                        - name
                        type: object
                      type: array
                  type: object
                description: Settings by component name.
                type: object
              crdPolicy:
                default: Retain
                description: "What happens to the package's CRDs, and all their objects, when it is deleted."
                enum:
                - Retain
                - Delete
                type: string
              downgrade:
                default: Deny
                description: Whether a lower version may replace the running one.
                enum:
                - Deny
                - Allow
                type: string
              ignoreDependencies:
                description: Required packages and capabilities that are not checked.
                items:
                  type: string
                type: array
              repository:
                description: The only repository to take the package from.
                type: string
              revisionHistoryLimit:
                default: 10
                description: How many revisions are kept.
                format: int32
                maximum: 2147483647
                minimum: 1
                type: integer
              suspend:
                default: false
                description: Leave the package as it is and hold back changes.
                type: boolean
              upgrade:
                default: {}
                description: How changes are applied.
                properties:
                  atomic:
                    default: true
                    description: Roll back a failed upgrade if its version declares that safe.
                    type: boolean
                  timeout:
                    default: 10m
                    description: How long each component may take to become ready.
                    maxLength: 32
                    pattern: "^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$"
                    type: string
                    x-kubernetes-validations:
                    - message: must be a positive duration, such as 90s or 1h30m
                      rule: "duration(self) > duration('0s')"
                type: object
              variant:
                description: "The variant to install. If unset, the one that requiring packages ask for, or \"default\"."
                type: string
              version:
                description: "A constraint that the version must satisfy, such as \"~1.16\"."
                type: string
            type: object
          status:
            default:
              observedGeneration: 0
            description: The observed state.
            properties:
              conditions:
                description: "The latest observations of the object's state."
                items:
                  properties:
                    lastTransitionTime:
                      description: When the status last changed.
                      format: date-time
                      type: string
                    message:
                      description: The cause in a sentence.
                      type: string
                    observedGeneration:
                      description: The generation of the object that this condition describes.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: The cause in one word.
                      type: string
                    status:
                      description: Whether the condition holds.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: Ready, Reconciling or Stalled.
                      type: string
                  required:
                  - type
                  - status
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              currentRevision:
                description: The latest revision that was applied successfully.
                format: int64
                minimum: 0
                type: integer
              dependencies:
                additionalProperties:
                  properties:
                    ready:
                      description: Whether the requirement is satisfied.
                      type: boolean
                  type: object
                description: The required packages and capabilities.
                type: object
              history:
                description: The latest revisions, newest first.
                items:
                  properties:
                    phase:
                      description: How far the revision got.
                      enum:
                      - Pending
                      - Applying
                      - Applied
                      - Failed
                      - RolledBack
                      - Superseded
                      type: string
                    revision:
                      description: The number of the revision.
                      format: int64
                      minimum: 0
                      type: integer
                    version:
                      description: The version of the package.
                      type: string
                  type: object
                type: array
              lastFailure:
                description: The stage that failed last, until the package is ready again.
                properties:
                  component:
                    description: The name of the component.
                    type: string
                  revision:
                    description: The number of the revision.
                    format: int64
                    minimum: 0
                    type: integer
                  stage:
                    description: One step in applying a component.
                    properties:
                      durationMillis:
                        description: How long it took, in milliseconds.
                        format: int64
                        minimum: 0
                        type: integer
                      exitCode:
                        description: The exit code of Helm, if it ran.
                        format: int32
                        maximum: 2147483647
                        minimum: -2147483648
                        type: integer
                      interruptions:
                        description: How often it had to start again.
                        format: int32
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      message:
                        description: Why it failed, or what it waits for.
                        type: string
                      name:
                        description: Which step it is.
                        enum:
                        - Fetch
                        - Apply
                        - Ready
                        - Uninstall
                        type: string
                      outcome:
                        description: How it ended.
                        enum:
                        - Running
                        - Succeeded
                        - Failed
                        type: string
                      output:
                        description: "The end of Helm's output."
                        type: string
                      startedAt:
                        description: When it started.
                        format: date-time
                        type: string
                    type: object
                type: object
              observedGeneration:
                description: The generation that this status describes.
                format: int64
                minimum: 0
                type: integer
              passedValues:
                additionalProperties:
                  type: string
                description: The digest of the values that each requiring package passes to this one.
                type: object
              retry:
                description: Set while a failed revision is being retried.
                properties:
                  attempts:
                    description: How many attempts have failed.
                    format: int32
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                  nextAttempt:
                    description: When the next attempt is due.
                    format: date-time
                    type: string
                type: object
              variant:
                description: The variant of the current revision.
                type: string
              version:
                description: The version of the current revision.
                type: string
            type: object
        type: object
        x-kubernetes-validations:
        - message: a package name has at most 63 characters
          rule: size(self.metadata.name) <= 63
    served: true
    storage: true
    subresources:
      status: {}
  - additionalPrinterColumns:
    - jsonPath: .status.variant
      name: Variant
      type: string
    - jsonPath: .status.version
      name: Version
      type: string
    - jsonPath: .status.currentRevision
      name: Revision
      type: integer
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].status"
      name: Ready
      type: string
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].reason"
      name: Reason
      priority: 1
      type: string
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].message"
      name: Status
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    deprecated: true
    name: v1beta1
    schema:
      openAPIV3Schema:
        description: A package that should be installed. Its name is the name of the package.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            default: {}
            description: The desired state.
            properties:
              components:
                additionalProperties:
                  properties:
                    enabled:
                      description: Set to false to leave the component out.
                      type: boolean
                    namespace:
                      description: Overrides the namespace of the Helm release.
                      type: string
                    releaseName:
                      description: Overrides the name of the Helm release.
                      type: string
                    values:
                      description: Helm values. They override all others.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    valuesFrom:
                      description: Helm values in other objects. Later entries override earlier ones.
                      items:
                        properties:
                          key:
                            default: values.yaml
                            description: The key that holds the YAML document.
                            type: string
                          kind:
                            description: The kind of the object.
                            enum:
                            - Secret
                            - ConfigMap
                            type: string
                          name:
                            description: The name of the object.
                            minLength: 1
                            type: string
                          namespace:
                            description: The namespace of the object.
                            minLength: 1
                            type: string
                          optional:
                            description: Whether the object or key may be missing.
                            type: boolean
                        required:
                        - kind
                        - namespace
                        - name
                        type: object
                      type: array
                  type: object
                description: Settings by component name.
                type: object
              crdPolicy:
                default: Retain
                description: "What happens to the package's CRDs, and all their objects, when it is deleted."
                enum:
                - Retain
                - Delete
                type: string
              downgrade:
                default: Deny
                description: Whether a lower version may replace the running one.
                enum:
                - Deny
                - Allow
                type: string
              ignoreDependencies:
                description: Required packages and capabilities that are not checked.
                items:
                  type: string
                type: array
              repository:
                description: The only repository to take the package from.
                type: string
              revisionHistoryLimit:
                default: 10
                description: How many revisions are kept.
                format: int32
                maximum: 2147483647
                minimum: 1
                type: integer
              suspend:
                default: false
                description: Leave the package as it is and hold back changes.
                type: boolean
              upgrade:
                default: {}
                description: How changes are applied.
                properties:
                  atomic:
                    default: true
                    description: Roll back a failed upgrade if its version declares that safe.
                    type: boolean
                  timeout:
                    default: 10m
                    description: How long each component may take to become ready.
                    maxLength: 32
                    pattern: "^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$"
                    type: string
                    x-kubernetes-validations:
                    - message: must be a positive duration, such as 90s or 1h30m
                      rule: "duration(self) > duration('0s')"
                type: object
              variant:
                description: "The variant to install. If unset, the one that requiring packages ask for, or \"default\"."
                type: string
              version:
                description: "A constraint that the version must satisfy, such as \"~1.16\"."
                type: string
            type: object
          status:
            default:
              observedGeneration: 0
            description: The observed state.
            properties:
              conditions:
                description: "The latest observations of the object's state."
                items:
                  properties:
                    lastTransitionTime:
                      description: When the status last changed.
                      format: date-time
                      type: string
                    message:
                      description: The cause in a sentence.
                      type: string
                    observedGeneration:
                      description: The generation of the object that this condition describes.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: The cause in one word.
                      type: string
                    status:
                      description: Whether the condition holds.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: Ready, Reconciling or Stalled.
                      type: string
                  required:
                  - type
                  - status
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              currentRevision:
                description: The latest revision that was applied successfully.
                format: int64
                minimum: 0
                type: integer
              dependencies:
                additionalProperties:
                  properties:
                    ready:
                      description: Whether the requirement is satisfied.
                      type: boolean
                  type: object
                description: The required packages and capabilities.
                type: object
              history:
                description: The latest revisions, newest first.
                items:
                  properties:
                    phase:
                      description: How far the revision got.
                      enum:
                      - Pending
                      - Applying
                      - Applied
                      - Failed
                      - RolledBack
                      - Superseded
                      type: string
                    revision:
                      description: The number of the revision.
                      format: int64
                      minimum: 0
                      type: integer
                    version:
                      description: The version of the package.
                      type: string
                  type: object
                type: array
              lastFailure:
                description: The stage that failed last, until the package is ready again.
                properties:
                  component:
                    description: The name of the component.
                    type: string
                  revision:
                    description: The number of the revision.
                    format: int64
                    minimum: 0
                    type: integer
                  stage:
                    description: One step in applying a component.
                    properties:
                      durationMillis:
                        description: How long it took, in milliseconds.
                        format: int64
                        minimum: 0
                        type: integer
                      exitCode:
                        description: The exit code of Helm, if it ran.
                        format: int32
                        maximum: 2147483647
                        minimum: -2147483648
                        type: integer
                      interruptions:
                        description: How often it had to start again.
                        format: int32
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      message:
                        description: Why it failed, or what it waits for.
                        type: string
                      name:
                        description: Which step it is.
                        enum:
                        - Fetch
                        - Apply
                        - Ready
                        - Uninstall
                        type: string
                      outcome:
                        description: How it ended.
                        enum:
                        - Running
                        - Succeeded
                        - Failed
                        type: string
                      output:
                        description: "The end of Helm's output."
                        type: string
                      startedAt:
                        description: When it started.
                        format: date-time
                        type: string
                    type: object
                type: object
              observedGeneration:
                description: The generation that this status describes.
                format: int64
                minimum: 0
                type: integer
              passedValues:
                additionalProperties:
                  type: string
                description: The digest of the values that each requiring package passes to this one.
                type: object
              retry:
                description: Set while a failed revision is being retried.
                properties:
                  attempts:
                    description: How many attempts have failed.
                    format: int32
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                  nextAttempt:
                    description: When the next attempt is due.
                    format: date-time
                    type: string
                type: object
              variant:
                description: The variant of the current revision.
                type: string
              version:
                description: The version of the current revision.
                type: string
            type: object
        type: object
        x-kubernetes-validations:
        - message: a package name has at most 63 characters
          rule: size(self.metadata.name) <= 63
    served: true
    storage: false
    subresources:
      status: {}
  - additionalPrinterColumns:
    - jsonPath: .status.variant
      name: Variant
      type: string
    - jsonPath: .status.version
      name: Version
      type: string
    - jsonPath: .status.currentRevision
      name: Revision
      type: integer
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].status"
      name: Ready
      type: string
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].reason"
      name: Reason
      priority: 1
      type: string
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].message"
      name: Status
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    deprecated: true
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: A package that should be installed. Its name is the name of the package.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            default: {}
            description: The desired state.
            properties:
              components:
                additionalProperties:
                  properties:
                    enabled:
                      description: Set to false to leave the component out.
                      type: boolean
                    namespace:
                      description: Overrides the namespace of the Helm release.
                      type: string
                    releaseName:
                      description: Overrides the name of the Helm release.
                      type: string
                    values:
                      description: Helm values. They override all others.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    valuesFrom:
                      description: Helm values in other objects. Later entries override earlier ones.
                      items:
                        properties:
                          key:
                            default: values.yaml
                            description: The key that holds the YAML document.
                            type: string
                          kind:
                            description: The kind of the object.
                            enum:
                            - Secret
                            - ConfigMap
                            type: string
                          name:
                            description: The name of the object.
                            minLength: 1
                            type: string
                          namespace:
                            description: The namespace of the object.
                            minLength: 1
                            type: string
                          optional:
                            description: Whether the object or key may be missing.
                            type: boolean
                        required:
                        - kind
                        - namespace
                        - name
                        type: object
                      type: array
                  type: object
                description: Settings by component name.
                type: object
              crdPolicy:
                default: Retain
                description: "What happens to the package's CRDs, and all their objects, when it is deleted."
                enum:
                - Retain
                - Delete
                type: string
              downgrade:
                default: Deny
                description: Whether a lower version may replace the running one.
                enum:
                - Deny
                - Allow
                type: string
              ignoreDependencies:
                description: Required packages and capabilities that are not checked.
                items:
                  type: string
                type: array
              repository:
                description: The only repository to take the package from.
                type: string
              revisionHistoryLimit:
                default: 10
                description: How many revisions are kept.
                format: int32
                maximum: 2147483647
                minimum: 1
                type: integer
              suspend:
                default: false
                description: Leave the package as it is and hold back changes.
                type: boolean
              upgrade:
                default: {}
                description: How changes are applied.
                properties:
                  atomic:
                    default: true
                    description: Roll back a failed upgrade if its version declares that safe.
                    type: boolean
                  timeout:
                    default: 10m
                    description: How long each component may take to become ready.
                    maxLength: 32
                    pattern: "^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$"
                    type: string
                    x-kubernetes-validations:
                    - message: must be a positive duration, such as 90s or 1h30m
                      rule: "duration(self) > duration('0s')"
                type: object
              variant:
                description: "The variant to install. If unset, the one that requiring packages ask for, or \"default\"."
                type: string
              version:
                description: "A constraint that the version must satisfy, such as \"~1.16\"."
                type: string
            type: object
          status:
            default:
              observedGeneration: 0
            description: The observed state.
            properties:
              conditions:
                description: "The latest observations of the object's state."
                items:
                  properties:
                    lastTransitionTime:
                      description: When the status last changed.
                      format: date-time
                      type: string
                    message:
                      description: The cause in a sentence.
                      type: string
                    observedGeneration:
                      description: The generation of the object that this condition describes.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: The cause in one word.
                      type: string
                    status:
                      description: Whether the condition holds.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: Ready, Reconciling or Stalled.
                      type: string
                  required:
                  - type
                  - status
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              currentRevision:
                description: The latest revision that was applied successfully.
                format: int64
                minimum: 0
                type: integer
              dependencies:
                additionalProperties:
                  properties:
                    ready:
                      description: Whether the requirement is satisfied.
                      type: boolean
                  type: object
                description: The required packages and capabilities.
                type: object
              history:
                description: The latest revisions, newest first.
                items:
                  properties:
                    phase:
                      description: How far the revision got.
                      enum:
                      - Pending
                      - Applying
                      - Applied
                      - Failed
                      - RolledBack
                      - Superseded
                      type: string
                    revision:
                      description: The number of the revision.
                      format: int64
                      minimum: 0
                      type: integer
                    version:
                      description: The version of the package.
                      type: string
                  type: object
                type: array
              lastFailure:
                description: The stage that failed last, until the package is ready again.
                properties:
                  component:
                    description: The name of the component.
                    type: string
                  revision:
                    description: The number of the revision.
                    format: int64
                    minimum: 0
                    type: integer
                  stage:
                    description: One step in applying a component.
                    properties:
                      durationMillis:
                        description: How long it took, in milliseconds.
                        format: int64
                        minimum: 0
                        type: integer
                      exitCode:
                        description: The exit code of Helm, if it ran.
                        format: int32
                        maximum: 2147483647
                        minimum: -2147483648
                        type: integer
                      interruptions:
                        description: How often it had to start again.
                        format: int32
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      message:
                        description: Why it failed, or what it waits for.
                        type: string
                      name:
                        description: Which step it is.
                        enum:
                        - Fetch
                        - Apply
                        - Ready
                        - Uninstall
                        type: string
                      outcome:
                        description: How it ended.
                        enum:
                        - Running
                        - Succeeded
                        - Failed
                        type: string
                      output:
                        description: "The end of Helm's output."
                        type: string
                      startedAt:
                        description: When it started.
                        format: date-time
                        type: string
                    type: object
                type: object
              observedGeneration:
                description: The generation that this status describes.
                format: int64
                minimum: 0
                type: integer
              passedValues:
                additionalProperties:
                  type: string
                description: The digest of the values that each requiring package passes to this one.
                type: object
              retry:
                description: Set while a failed revision is being retried.
                properties:
                  attempts:
                    description: How many attempts have failed.
                    format: int32
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                  nextAttempt:
                    description: When the next attempt is due.
                    format: date-time
                    type: string
                type: object
              variant:
                description: The variant of the current revision.
                type: string
              version:
                description: The version of the current revision.
                type: string
            type: object
        type: object
        x-kubernetes-validations:
        - message: a package name has at most 63 characters
          rule: size(self.metadata.name) <= 63
    served: true
    storage: false
    subresources:
      status: {}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: packagerevisions.kubepkg.dev
spec:
  group: kubepkg.dev
  names:
    categories:
    - kubepkg
    kind: PackageRevision
    plural: packagerevisions
    shortNames:
    - pkgrev
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.package
      name: Package
      type: string
    - jsonPath: .spec.revision
      name: Revision
      type: integer
    - jsonPath: .spec.version
      name: Version
      type: string
    - jsonPath: .status.phase
      name: Phase
      type: string
    - jsonPath: .status.message
      name: Message
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1
    schema:
      openAPIV3Schema:
        description: One attempt to bring a package into a state. Only the operator writes it.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            description: What the revision applies.
            properties:
              adopted:
                description: Releases that were taken over, as namespace/name. A rollback keeps them.
                items:
                  type: string
                type: array
              attempt:
                description: Counts the attempts at that state, from 1.
                format: int32
                maximum: 2147483647
                minimum: 0
                type: integer
              components:
                description: The components in dependency order.
                items:
                  properties:
                    chartDigest:
                      description: The pinned digest of the chart archive or package tree.
                      type: string
                    dependsOn:
                      description: The components that come before it.
                      items:
                        type: string
                      type: array
                    name:
                      description: The name of the component.
                      type: string
                    namespace:
                      description: The namespace of the Helm release.
                      type: string
                    releaseName:
                      description: The name of the Helm release.
                      type: string
                    valuesDigest:
                      description: A keyed digest of the values.
                      type: string
                  required:
                  - name
                  - releaseName
                  - namespace
                  type: object
                type: array
              desiredDigest:
                description: Identifies the desired state that caused this revision.
                type: string
              hooks:
                description: The pre-upgrade hooks that run first.
                items:
                  properties:
                    chartDigest:
                      description: The pinned digest of the chart archive or package tree.
                      type: string
                    dependsOn:
                      description: The components that come before it.
                      items:
                        type: string
                      type: array
                    name:
                      description: The name of the component.
                      type: string
                    namespace:
                      description: The namespace of the Helm release.
                      type: string
                    releaseName:
                      description: The name of the Helm release.
                      type: string
                    valuesDigest:
                      description: A keyed digest of the values.
                      type: string
                  required:
                  - name
                  - releaseName
                  - namespace
                  type: object
                type: array
              inheritedVariant:
                description: The variant that requiring packages last asked for. It stays when they go.
                type: string
              package:
                description: The name of the package.
                minLength: 1
                type: string
              packageGeneration:
                description: The generation of the Package when this revision was created.
                format: int64
                type: integer
              previousRevision:
                description: The revision that was current when this one was created.
                format: int64
                minimum: 0
                type: integer
              removes:
                description: Releases of earlier revisions that this one uninstalls.
                items:
                  properties:
                    chartDigest:
                      description: The pinned digest of the chart archive or package tree.
                      type: string
                    dependsOn:
                      description: The components that come before it.
                      items:
                        type: string
                      type: array
                    name:
                      description: The name of the component.
                      type: string
                    namespace:
                      description: The namespace of the Helm release.
                      type: string
                    releaseName:
                      description: The name of the Helm release.
                      type: string
                    valuesDigest:
                      description: A keyed digest of the values.
                      type: string
                  required:
                  - name
                  - releaseName
                  - namespace
                  type: object
                type: array
              requested:
                description: Whether someone asked for this rollback.
                type: boolean
              restoredFrom:
                description: For a rollback, the revision that it restores.
                format: int64
                minimum: 0
                type: integer
              revision:
                description: The number of the revision, from 1.
                format: int64
                minimum: 0
                type: integer
              rollbackSafe:
                description: Whether going back from this version loses no data.
                type: boolean
              source:
                description: "The PackageSource's spec, without images, permissions and other variants."
                type: object
                x-kubernetes-preserve-unknown-fields: true
              variant:
                description: The variant of the package.
                type: string
              version:
                description: The version of the package.
                type: string
            required:
            - package
            - revision
            type: object
            x-kubernetes-validations:
            - message: spec is immutable
              rule: self == oldSelf
          status:
            description: The progress of the revision.
            properties:
              components:
                description: The progress of each release.
                items:
                  properties:
                    archiveDigest:
                      description: The digest of the chart archive that the cluster keeps for it.
                      type: string
                    backendRevision:
                      description: The revision of the Helm release.
                      format: int32
                      maximum: 2147483647
                      minimum: 0
                      type: integer
                    name:
                      description: The name of the component.
                      type: string
                    release:
                      description: The Helm release, as namespace/name.
                      type: string
                    stages:
                      description: The stages that have started.
                      items:
                        description: One step in applying a component.
                        properties:
                          durationMillis:
                            description: How long it took, in milliseconds.
                            format: int64
                            minimum: 0
                            type: integer
                          exitCode:
                            description: The exit code of Helm, if it ran.
                            format: int32
                            maximum: 2147483647
                            minimum: -2147483648
                            type: integer
                          interruptions:
                            description: How often it had to start again.
                            format: int32
                            maximum: 2147483647
                            minimum: 0
                            type: integer
                          message:
                            description: Why it failed, or what it waits for.
                            type: string
                          name:
                            description: Which step it is.
                            enum:
                            - Fetch
                            - Apply
                            - Ready
                            - Uninstall
                            type: string
                          outcome:
                            description: How it ended.
                            enum:
                            - Running
                            - Succeeded
                            - Failed
                            type: string
                          output:
                            description: "The end of Helm's output."
                            type: string
                          startedAt:
                            description: When it started.
                            format: date-time
                            type: string
                        type: object
                      type: array
                  type: object
                type: array
              finishedAt:
                description: When it succeeded, failed or was abandoned.
                format: date-time
                type: string
              message:
                description: Why it failed, waits or was abandoned.
                type: string
              phase:
                description: How far the revision got.
                enum:
                - Pending
                - Applying
                - Applied
                - Failed
                - RolledBack
                - Superseded
                type: string
              reason:
                description: Set if it was cancelled or its charts cannot be prepared.
                type: string
              succeeded:
                description: Whether it was ever Applied. Only such a revision can be restored.
                type: boolean
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
  - additionalPrinterColumns:
    - jsonPath: .spec.package
      name: Package
      type: string
    - jsonPath: .spec.revision
      name: Revision
      type: integer
    - jsonPath: .spec.version
      name: Version
      type: string
    - jsonPath: .status.phase
      name: Phase
      type: string
    - jsonPath: .status.message
      name: Message
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    deprecated: true
    name: v1beta1
    schema:
      openAPIV3Schema:
        description: One attempt to bring a package into a state. Only the operator writes it.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            description: What the revision applies.
            properties:
              adopted:
                description: Releases that were taken over, as namespace/name. A rollback keeps them.
                items:
                  type: string
                type: array
              attempt:
                description: Counts the attempts at that state, from 1.
                format: int32
                maximum: 2147483647
                minimum: 0
                type: integer
              components:
                description: The components in dependency order.
                items:
                  properties:
                    chartDigest:
                      description: The pinned digest of the chart archive or package tree.
                      type: string
                    dependsOn:
                      description: The components that come before it.
                      items:
                        type: string
                      type: array
                    name:
                      description: The name of the component.
                      type: string
                    namespace:
                      description: The namespace of the Helm release.
                      type: string
                    releaseName:
                      description: The name of the Helm release.
                      type: string
                    valuesDigest:
                      description: A keyed digest of the values.
                      type: string
                  required:
                  - name
                  - releaseName
                  - namespace
                  type: object
                type: array
              desiredDigest:
                description: Identifies the desired state that caused this revision.
                type: string
              hooks:
                description: The pre-upgrade hooks that run first.
                items:
                  properties:
                    chartDigest:
                      description: The pinned digest of the chart archive or package tree.
                      type: string
                    dependsOn:
                      description: The components that come before it.
                      items:
                        type: string
                      type: array
                    name:
                      description: The name of the component.
                      type: string
                    namespace:
                      description: The namespace of the Helm release.
                      type: string
                    releaseName:
                      description: The name of the Helm release.
                      type: string
                    valuesDigest:
                      description: A keyed digest of the values.
                      type: string
                  required:
                  - name
                  - releaseName
                  - namespace
                  type: object
                type: array
              inheritedVariant:
                description: The variant that requiring packages last asked for. It stays when they go.
                type: string
              package:
                description: The name of the package.
                minLength: 1
                type: string
              packageGeneration:
                description: The generation of the Package when this revision was created.
                format: int64
                type: integer
              previousRevision:
                description: The revision that was current when this one was created.
                format: int64
                minimum: 0
                type: integer
              removes:
                description: Releases of earlier revisions that this one uninstalls.
                items:
                  properties:
                    chartDigest:
                      description: The pinned digest of the chart archive or package tree.
                      type: string
                    dependsOn:
                      description: The components that come before it.
                      items:
                        type: string
                      type: array
                    name:
                      description: The name of the component.
                      type: string
                    namespace:
                      description: The namespace of the Helm release.
                      type: string
                    releaseName:
                      description: The name of the Helm release.
                      type: string
                    valuesDigest:
                      description: A keyed digest of the values.
                      type: string
                  required:
                  - name
                  - releaseName
                  - namespace
                  type: object
                type: array
              requested:
                description: Whether someone asked for this rollback.
                type: boolean
              restoredFrom:
                description: For a rollback, the revision that it restores.
                format: int64
                minimum: 0
                type: integer
              revision:
                description: The number of the revision, from 1.
                format: int64
                minimum: 0
                type: integer
              rollbackSafe:
                description: Whether going back from this version loses no data.
                type: boolean
              source:
                description: "The PackageSource's spec, without images, permissions and other variants."
                type: object
                x-kubernetes-preserve-unknown-fields: true
              variant:
                description: The variant of the package.
                type: string
              version:
                description: The version of the package.
                type: string
            required:
            - package
            - revision
            type: object
            x-kubernetes-validations:
            - message: spec is immutable
              rule: self == oldSelf
          status:
            description: The progress of the revision.
            properties:
              components:
                description: The progress of each release.
                items:
                  properties:
                    archiveDigest:
                      description: The digest of the chart archive that the cluster keeps for it.
                      type: string
                    backendRevision:
                      description: The revision of the Helm release.
                      format: int32
                      maximum: 2147483647
                      minimum: 0
                      type: integer
                    name:
                      description: The name of the component.
                      type: string
                    release:
                      description: The Helm release, as namespace/name.
                      type: string
                    stages:
                      description: The stages that have started.
                      items:
                        description: One step in applying a component.
                        properties:
                          durationMillis:
                            description: How long it took, in milliseconds.
                            format: int64
                            minimum: 0
                            type: integer
                          exitCode:
                            description: The exit code of Helm, if it ran.
                            format: int32
                            maximum: 2147483647
                            minimum: -2147483648
                            type: integer
                          interruptions:
                            description: How often it had to start again.
                            format: int32
                            maximum: 2147483647
                            minimum: 0
                            type: integer
                          message:
                            description: Why it failed, or what it waits for.
                            type: string
                          name:
                            description: Which step it is.
                            enum:
                            - Fetch
                            - Apply
                            - Ready
                            - Uninstall
                            type: string
                          outcome:
                            description: How it ended.
                            enum:
                            - Running
                            - Succeeded
                            - Failed
                            type: string
                          output:
                            description: "The end of Helm's output."
                            type: string
                          startedAt:
                            description: When it started.
                            format: date-time
                            type: string
                        type: object
                      type: array
                  type: object
                type: array
              finishedAt:
                description: When it succeeded, failed or was abandoned.
                format: date-time
                type: string
              message:
                description: Why it failed, waits or was abandoned.
                type: string
              phase:
                description: How far the revision got.
                enum:
                - Pending
                - Applying
                - Applied
                - Failed
                - RolledBack
                - Superseded
                type: string
              reason:
                description: Set if it was cancelled or its charts cannot be prepared.
                type: string
              succeeded:
                description: Whether it was ever Applied. Only such a revision can be restored.
                type: boolean
            type: object
        required:
        - spec
        type: object
    served: true
    storage: false
    subresources:
      status: {}
  - additionalPrinterColumns:
    - jsonPath: .spec.package
      name: Package
      type: string
    - jsonPath: .spec.revision
      name: Revision
      type: integer
    - jsonPath: .spec.version
      name: Version
      type: string
    - jsonPath: .status.phase
      name: Phase
      type: string
    - jsonPath: .status.message
      name: Message
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    deprecated: true
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: One attempt to bring a package into a state. Only the operator writes it.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            description: What the revision applies.
            properties:
              adopted:
                description: Releases that were taken over, as namespace/name. A rollback keeps them.
                items:
                  type: string
                type: array
              attempt:
                description: Counts the attempts at that state, from 1.
                format: int32
                maximum: 2147483647
                minimum: 0
                type: integer
              components:
                description: The components in dependency order.
                items:
                  properties:
                    chartDigest:
                      description: The pinned digest of the chart archive or package tree.
                      type: string
                    dependsOn:
                      description: The components that come before it.
                      items:
                        type: string
                      type: array
                    name:
                      description: The name of the component.
                      type: string
                    namespace:
                      description: The namespace of the Helm release.
                      type: string
                    releaseName:
                      description: The name of the Helm release.
                      type: string
                    valuesDigest:
                      description: A keyed digest of the values.
                      type: string
                  required:
                  - name
                  - releaseName
                  - namespace
                  type: object
                type: array
              desiredDigest:
                description: Identifies the desired state that caused this revision.
                type: string
              hooks:
                description: The pre-upgrade hooks that run first.
                items:
                  properties:
                    chartDigest:
                      description: The pinned digest of the chart archive or package tree.
                      type: string
                    dependsOn:
                      description: The components that come before it.
                      items:
                        type: string
                      type: array
                    name:
                      description: The name of the component.
                      type: string
                    namespace:
                      description: The namespace of the Helm release.
                      type: string
                    releaseName:
                      description: The name of the Helm release.
                      type: string
                    valuesDigest:
                      description: A keyed digest of the values.
                      type: string
                  required:
                  - name
                  - releaseName
                  - namespace
                  type: object
                type: array
              inheritedVariant:
                description: The variant that requiring packages last asked for. It stays when they go.
                type: string
              package:
                description: The name of the package.
                minLength: 1
                type: string
              packageGeneration:
                description: The generation of the Package when this revision was created.
                format: int64
                type: integer
              previousRevision:
                description: The revision that was current when this one was created.
                format: int64
                minimum: 0
                type: integer
              removes:
                description: Releases of earlier revisions that this one uninstalls.
                items:
                  properties:
                    chartDigest:
                      description: The pinned digest of the chart archive or package tree.
                      type: string
                    dependsOn:
                      description: The components that come before it.
                      items:
                        type: string
                      type: array
                    name:
                      description: The name of the component.
                      type: string
                    namespace:
                      description: The namespace of the Helm release.
                      type: string
                    releaseName:
                      description: The name of the Helm release.
                      type: string
                    valuesDigest:
                      description: A keyed digest of the values.
                      type: string
                  required:
                  - name
                  - releaseName
                  - namespace
                  type: object
                type: array
              requested:
                description: Whether someone asked for this rollback.
                type: boolean
              restoredFrom:
                description: For a rollback, the revision that it restores.
                format: int64
                minimum: 0
                type: integer
              revision:
                description: The number of the revision, from 1.
                format: int64
                minimum: 0
                type: integer
              rollbackSafe:
                description: Whether going back from this version loses no data.
                type: boolean
              source:
                description: "The PackageSource's spec, without images, permissions and other variants."
                type: object
                x-kubernetes-preserve-unknown-fields: true
              variant:
                description: The variant of the package.
                type: string
              version:
                description: The version of the package.
                type: string
            required:
            - package
            - revision
            type: object
            x-kubernetes-validations:
            - message: spec is immutable
              rule: self == oldSelf
          status:
            description: The progress of the revision.
            properties:
              components:
                description: The progress of each release.
                items:
                  properties:
                    archiveDigest:
                      description: The digest of the chart archive that the cluster keeps for it.
                      type: string
                    backendRevision:
                      description: The revision of the Helm release.
                      format: int32
                      maximum: 2147483647
                      minimum: 0
                      type: integer
                    name:
                      description: The name of the component.
                      type: string
                    release:
                      description: The Helm release, as namespace/name.
                      type: string
                    stages:
                      description: The stages that have started.
                      items:
                        description: One step in applying a component.
                        properties:
                          durationMillis:
                            description: How long it took, in milliseconds.
                            format: int64
                            minimum: 0
                            type: integer
                          exitCode:
                            description: The exit code of Helm, if it ran.
                            format: int32
                            maximum: 2147483647
                            minimum: -2147483648
                            type: integer
                          interruptions:
                            description: How often it had to start again.
                            format: int32
                            maximum: 2147483647
                            minimum: 0
                            type: integer
                          message:
                            description: Why it failed, or what it waits for.
                            type: string
                          name:
                            description: Which step it is.
                            enum:
                            - Fetch
                            - Apply
                            - Ready
                            - Uninstall
                            type: string
                          outcome:
                            description: How it ended.
                            enum:
                            - Running
                            - Succeeded
                            - Failed
                            type: string
                          output:
                            description: "The end of Helm's output."
                            type: string
                          startedAt:
                            description: When it started.
                            format: date-time
                            type: string
                        type: object
                      type: array
                  type: object
                type: array
              finishedAt:
                description: When it succeeded, failed or was abandoned.
                format: date-time
                type: string
              message:
                description: Why it failed, waits or was abandoned.
                type: string
              phase:
                description: How far the revision got.
                enum:
                - Pending
                - Applying
                - Applied
                - Failed
                - RolledBack
                - Superseded
                type: string
              reason:
                description: Set if it was cancelled or its charts cannot be prepared.
                type: string
              succeeded:
                description: Whether it was ever Applied. Only such a revision can be restored.
                type: boolean
            type: object
        required:
        - spec
        type: object
    served: true
    storage: false
    subresources:
      status: {}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: repositories.kubepkg.dev
spec:
  group: kubepkg.dev
  names:
    categories:
    - kubepkg
    kind: Repository
    plural: repositories
    shortNames:
    - pkgrepo
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.url
      name: URL
      type: string
    - jsonPath: .spec.priority
      name: Priority
      type: integer
    - jsonPath: .status.packages
      name: Packages
      type: integer
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].status"
      name: Ready
      type: string
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].message"
      name: Status
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1
    schema:
      openAPIV3Schema:
        description: A package repository. The operator does not read repositories yet.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            description: Where the index is and who must have signed it.
            properties:
              allowUnsigned:
                description: Accept an index without a signature.
                type: boolean
              interval:
                default: 10m
                description: How often the index is fetched.
                maxLength: 32
                pattern: "^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$"
                type: string
                x-kubernetes-validations:
                - message: must be a positive duration, such as 90s or 1h30m
                  rule: "duration(self) > duration('0s')"
              priority:
                default: 0
                description: The repository with the highest priority that has a package shadows the others.
                format: int32
                maximum: 2147483647
                minimum: -2147483648
                type: integer
              publicKeys:
                description: PEM keys that may sign the index.
                items:
                  type: string
                type: array
              trust:
                description: A root of trust, instead of publicKeys.
                properties:
                  rootKeys:
                    description: The PEM keys of the first root.
                    items:
                      type: string
                    minItems: 1
                    type: array
                  rootThreshold:
                    default: 1
                    description: How many of them must have signed it.
                    format: int32
                    maximum: 2147483647
                    minimum: 1
                    type: integer
                required:
                - rootKeys
                type: object
                x-kubernetes-validations:
                - message: rootThreshold exceeds the number of rootKeys
                  rule: self.rootThreshold <= size(self.rootKeys)
              url:
                description: The URL of the index.
                minLength: 1
                type: string
            required:
            - url
            type: object
            x-kubernetes-validations:
            - message: set either publicKeys or trust, not both
              rule: "!has(self.trust) || !has(self.publicKeys) || size(self.publicKeys) == 0"
          status:
            description: The accepted index.
            properties:
              conditions:
                description: "The latest observations of the object's state."
                items:
                  properties:
                    lastTransitionTime:
                      description: When the status last changed.
                      format: date-time
                      type: string
                    message:
                      description: The cause in a sentence.
                      type: string
                    observedGeneration:
                      description: The generation of the object that this condition describes.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: The cause in one word.
                      type: string
                    status:
                      description: Whether the condition holds.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: Ready, Reconciling or Stalled.
                      type: string
                  required:
                  - type
                  - status
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              indexDigest:
                description: The digest of the index.
                type: string
              indexGenerated:
                description: When the index was built.
                format: date-time
                type: string
              lastFetched:
                description: When the index was fetched.
                format: date-time
                type: string
              packages:
                description: The number of packages in the index.
                format: int32
                maximum: 2147483647
                minimum: 0
                type: integer
              rootDigest:
                description: The digest of the accepted root.
                type: string
              rootVersion:
                description: The version of the accepted root.
                format: int64
                minimum: 0
                type: integer
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
  - additionalPrinterColumns:
    - jsonPath: .spec.url
      name: URL
      type: string
    - jsonPath: .spec.priority
      name: Priority
      type: integer
    - jsonPath: .status.packages
      name: Packages
      type: integer
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].status"
      name: Ready
      type: string
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].message"
      name: Status
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    deprecated: true
    name: v1beta1
    schema:
      openAPIV3Schema:
        description: A package repository. The operator does not read repositories yet.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            description: Where the index is and who must have signed it.
            properties:
              allowUnsigned:
                description: Accept an index without a signature.
                type: boolean
              interval:
                default: 10m
                description: How often the index is fetched.
                maxLength: 32
                pattern: "^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$"
                type: string
                x-kubernetes-validations:
                - message: must be a positive duration, such as 90s or 1h30m
                  rule: "duration(self) > duration('0s')"
              priority:
                default: 0
                description: The repository with the highest priority that has a package shadows the others.
                format: int32
                maximum: 2147483647
                minimum: -2147483648
                type: integer
              publicKeys:
                description: PEM keys that may sign the index.
                items:
                  type: string
                type: array
              trust:
                description: A root of trust, instead of publicKeys.
                properties:
                  rootKeys:
                    description: The PEM keys of the first root.
                    items:
                      type: string
                    minItems: 1
                    type: array
                  rootThreshold:
                    default: 1
                    description: How many of them must have signed it.
                    format: int32
                    maximum: 2147483647
                    minimum: 1
                    type: integer
                required:
                - rootKeys
                type: object
                x-kubernetes-validations:
                - message: rootThreshold exceeds the number of rootKeys
                  rule: self.rootThreshold <= size(self.rootKeys)
              url:
                description: The URL of the index.
                minLength: 1
                type: string
            required:
            - url
            type: object
            x-kubernetes-validations:
            - message: set either publicKeys or trust, not both
              rule: "!has(self.trust) || !has(self.publicKeys) || size(self.publicKeys) == 0"
          status:
            description: The accepted index.
            properties:
              conditions:
                description: "The latest observations of the object's state."
                items:
                  properties:
                    lastTransitionTime:
                      description: When the status last changed.
                      format: date-time
                      type: string
                    message:
                      description: The cause in a sentence.
                      type: string
                    observedGeneration:
                      description: The generation of the object that this condition describes.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: The cause in one word.
                      type: string
                    status:
                      description: Whether the condition holds.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: Ready, Reconciling or Stalled.
                      type: string
                  required:
                  - type
                  - status
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              indexDigest:
                description: The digest of the index.
                type: string
              indexGenerated:
                description: When the index was built.
                format: date-time
                type: string
              lastFetched:
                description: When the index was fetched.
                format: date-time
                type: string
              packages:
                description: The number of packages in the index.
                format: int32
                maximum: 2147483647
                minimum: 0
                type: integer
              rootDigest:
                description: The digest of the accepted root.
                type: string
              rootVersion:
                description: The version of the accepted root.
                format: int64
                minimum: 0
                type: integer
            type: object
        required:
        - spec
        type: object
    served: true
    storage: false
    subresources:
      status: {}
  - additionalPrinterColumns:
    - jsonPath: .spec.url
      name: URL
      type: string
    - jsonPath: .spec.priority
      name: Priority
      type: integer
    - jsonPath: .status.packages
      name: Packages
      type: integer
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].status"
      name: Ready
      type: string
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].message"
      name: Status
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    deprecated: true
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: A package repository. The operator does not read repositories yet.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            description: Where the index is and who must have signed it.
            properties:
              allowUnsigned:
                description: Accept an index without a signature.
                type: boolean
              interval:
                default: 10m
                description: How often the index is fetched.
                maxLength: 32
                pattern: "^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$"
                type: string
                x-kubernetes-validations:
                - message: must be a positive duration, such as 90s or 1h30m
                  rule: "duration(self) > duration('0s')"
              priority:
                default: 0
                description: The repository with the highest priority that has a package shadows the others.
                format: int32
                maximum: 2147483647
                minimum: -2147483648
                type: integer
              publicKeys:
                description: PEM keys that may sign the index.
                items:
                  type: string
                type: array
              trust:
                description: A root of trust, instead of publicKeys.
                properties:
                  rootKeys:
                    description: The PEM keys of the first root.
                    items:
                      type: string
                    minItems: 1
                    type: array
                  rootThreshold:
                    default: 1
                    description: How many of them must have signed it.
                    format: int32
                    maximum: 2147483647
                    minimum: 1
                    type: integer
                required:
                - rootKeys
                type: object
                x-kubernetes-validations:
                - message: rootThreshold exceeds the number of rootKeys
                  rule: self.rootThreshold <= size(self.rootKeys)
              url:
                description: The URL of the index.
                minLength: 1
                type: string
            required:
            - url
            type: object
            x-kubernetes-validations:
            - message: set either publicKeys or trust, not both
              rule: "!has(self.trust) || !has(self.publicKeys) || size(self.publicKeys) == 0"
          status:
            description: The accepted index.
            properties:
              conditions:
                description: "The latest observations of the object's state."
                items:
                  properties:
                    lastTransitionTime:
                      description: When the status last changed.
                      format: date-time
                      type: string
                    message:
                      description: The cause in a sentence.
                      type: string
                    observedGeneration:
                      description: The generation of the object that this condition describes.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: The cause in one word.
                      type: string
                    status:
                      description: Whether the condition holds.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: Ready, Reconciling or Stalled.
                      type: string
                  required:
                  - type
                  - status
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              indexDigest:
                description: The digest of the index.
                type: string
              indexGenerated:
                description: When the index was built.
                format: date-time
                type: string
              lastFetched:
                description: When the index was fetched.
                format: date-time
                type: string
              packages:
                description: The number of packages in the index.
                format: int32
                maximum: 2147483647
                minimum: 0
                type: integer
              rootDigest:
                description: The digest of the accepted root.
                type: string
              rootVersion:
                description: The version of the accepted root.
                format: int64
                minimum: 0
                type: integer
            type: object
        required:
        - spec
        type: object
    served: true
    storage: false
    subresources:
      status: {}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: operatorconfigs.kubepkg.dev
spec:
  group: kubepkg.dev
  names:
    categories:
    - kubepkg
    kind: OperatorConfig
    plural: operatorconfigs
    shortNames:
    - pkgconfig
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.mirror
      name: Mirror
      type: string
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].status"
      name: Ready
      type: string
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].message"
      name: Status
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1
    schema:
      openAPIV3Schema:
        description: How the operator reaches the mirror. Changes need no restart.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            description: "Settings on top of the operator's flags."
            properties:
              caBundle:
                description: Additional CA certificates, as PEM.
                type: string
              mirror:
                description: The registry that all charts are fetched from. Replaces --mirror.
                pattern: ^(https?|oci)://
                type: string
              plainHTTP:
                description: Hosts, as host or host:port, that are reached without TLS.
                items:
                  type: string
                type: array
              registrySecrets:
                description: "Secrets of type kubernetes.io/dockerconfigjson in the operator's namespace."
                items:
                  type: string
                type: array
            type: object
          status:
            description: Whether the settings are usable.
            properties:
              conditions:
                description: "The latest observations of the object's state."
                items:
                  properties:
                    lastTransitionTime:
                      description: When the status last changed.
                      format: date-time
                      type: string
                    message:
                      description: The cause in a sentence.
                      type: string
                    observedGeneration:
                      description: The generation of the object that this condition describes.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: The cause in one word.
                      type: string
                    status:
                      description: Whether the condition holds.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: Ready, Reconciling or Stalled.
                      type: string
                  required:
                  - type
                  - status
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
            type: object
        type: object
        x-kubernetes-validations:
        - message: the OperatorConfig must be named default
          rule: "self.metadata.name == 'default'"
    served: true
    storage: true
    subresources:
      status: {}
  - additionalPrinterColumns:
    - jsonPath: .spec.mirror
      name: Mirror
      type: string
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].status"
      name: Ready
      type: string
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].message"
      name: Status
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    deprecated: true
    name: v1beta1
    schema:
      openAPIV3Schema:
        description: How the operator reaches the mirror. Changes need no restart.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            description: "Settings on top of the operator's flags."
            properties:
              caBundle:
                description: Additional CA certificates, as PEM.
                type: string
              mirror:
                description: The registry that all charts are fetched from. Replaces --mirror.
                pattern: ^(https?|oci)://
                type: string
              plainHTTP:
                description: Hosts, as host or host:port, that are reached without TLS.
                items:
                  type: string
                type: array
              registrySecrets:
                description: "Secrets of type kubernetes.io/dockerconfigjson in the operator's namespace."
                items:
                  type: string
                type: array
            type: object
          status:
            description: Whether the settings are usable.
            properties:
              conditions:
                description: "The latest observations of the object's state."
                items:
                  properties:
                    lastTransitionTime:
                      description: When the status last changed.
                      format: date-time
                      type: string
                    message:
                      description: The cause in a sentence.
                      type: string
                    observedGeneration:
                      description: The generation of the object that this condition describes.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: The cause in one word.
                      type: string
                    status:
                      description: Whether the condition holds.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: Ready, Reconciling or Stalled.
                      type: string
                  required:
                  - type
                  - status
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
            type: object
        type: object
        x-kubernetes-validations:
        - message: the OperatorConfig must be named default
          rule: "self.metadata.name == 'default'"
    served: true
    storage: false
    subresources:
      status: {}
  - additionalPrinterColumns:
    - jsonPath: .spec.mirror
      name: Mirror
      type: string
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].status"
      name: Ready
      type: string
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].message"
      name: Status
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    deprecated: true
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: How the operator reaches the mirror. Changes need no restart.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            description: "Settings on top of the operator's flags."
            properties:
              caBundle:
                description: Additional CA certificates, as PEM.
                type: string
              mirror:
                description: The registry that all charts are fetched from. Replaces --mirror.
                pattern: ^(https?|oci)://
                type: string
              plainHTTP:
                description: Hosts, as host or host:port, that are reached without TLS.
                items:
                  type: string
                type: array
              registrySecrets:
                description: "Secrets of type kubernetes.io/dockerconfigjson in the operator's namespace."
                items:
                  type: string
                type: array
            type: object
          status:
            description: Whether the settings are usable.
            properties:
              conditions:
                description: "The latest observations of the object's state."
                items:
                  properties:
                    lastTransitionTime:
                      description: When the status last changed.
                      format: date-time
                      type: string
                    message:
                      description: The cause in a sentence.
                      type: string
                    observedGeneration:
                      description: The generation of the object that this condition describes.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: The cause in one word.
                      type: string
                    status:
                      description: Whether the condition holds.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: Ready, Reconciling or Stalled.
                      type: string
                  required:
                  - type
                  - status
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
            type: object
        type: object
        x-kubernetes-validations:
        - message: the OperatorConfig must be named default
          rule: "self.metadata.name == 'default'"
    served: true
    storage: false
    subresources:
      status: {}
