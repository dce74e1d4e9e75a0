shortNames: [pks]
columns:
  - {name: Version, type: string, jsonPath: '.spec.version'}
  - {name: Build, type: integer, jsonPath: '.spec.build'}
  - {name: Repository, type: string, jsonPath: '.metadata.labels.kubepkg\.dev/repository'}
schema:
  description: One version of a package. Its name is the name of the package.
  type: object
  x-kubernetes-validations:
    - rule: size(self.metadata.name) <= 63
      message: a package name has at most 63 characters
  properties:
    spec:
      description: Where the charts come from and how they are installed.
      type: object
      # No defaults below this line: they would change the digest of a signed spec.
      properties:
        version:
          description: The exact semantic version.
          type: string
        build:
          description: Numbers the packagings of one version. A higher build is newer.
          type: integer
          format: int32
          minimum: 0
        sourceRef:
          description: The package tree that holds the components with a path.
          type: object
          required: [kind]
          x-kubernetes-validations:
            - rule: self.kind != 'OCIArtifact' || has(self.url)
              message: an OCIArtifact needs url
            - rule: self.kind == 'OCIArtifact' || has(self.name) && has(self.__namespace__)
              message: a GitRepository or OCIRepository needs name and namespace
          properties:
            kind:
              description: The kind of source. The operator installs only from an OCIArtifact.
              type: string
              enum: [OCIArtifact, GitRepository, OCIRepository]
            name:
              description: The name of a GitRepository or OCIRepository.
              type: string
            namespace:
              description: The namespace of a GitRepository or OCIRepository.
              type: string
            url:
              description: The oci:// reference of an OCIArtifact, preferably with a digest.
              type: string
            path:
              description: The folder in the tree that other paths are relative to.
              type: string
        provides:
          description: The capabilities that the package offers.
          type: array
          items: {type: string}
        conflicts:
          description: Packages and capabilities that cannot be installed with it.
          type: array
          items: {type: string}
        crds:
          description: The names of the CRDs that it owns.
          type: array
          items: {type: string}
        permissions:
          description: What it may do in the cluster. Shown in plans, not enforced.
          type: object
          properties:
            clusterWide:
              description: Whether the rules apply in every namespace.
              type: boolean
            rules:
              description: RBAC rules.
              type: array
              items:
                type: object
                properties:
                  verbs:
                    description: The allowed verbs.
                    type: array
                    items: {type: string}
                  apiGroups:
                    description: The API groups of the resources.
                    type: array
                    items: {type: string}
                  resources:
                    description: The resources that the rule covers.
                    type: array
                    items: {type: string}
                  resourceNames:
                    description: Limits the rule to objects with these names.
                    type: array
                    items: {type: string}
                  nonResourceURLs:
                    description: The URL paths that the rule covers.
                    type: array
                    items: {type: string}
        rollback:
          description: What the author knows about rollbacks.
          type: object
          properties:
            safe:
              description: Whether going back from this version loses no data.
              type: boolean
        variants:
          description: The ways to install the package.
          type: array
          items:
            type: object
            required: [name]
            properties:
              name:
                description: The name of the variant. "default" is used unless another is asked for.
                type: string
                minLength: 1
              dependsOn:
                description: Packages that are required in any version.
                type: array
                items: {type: string}
              requires:
                description: Required packages and capabilities.
                type: array
                items:
                  type: object
                  x-kubernetes-validations:
                    - rule: has(self.__package__) != has(self.capability)
                      message: set exactly one of package and capability
                  properties:
                    package:
                      description: The name of a package.
                      type: string
                      minLength: 1
                    capability:
                      description: A capability that a package provides, or api:<group>/<version>.
                      type: string
                      minLength: 1
                    version:
                      description: A constraint on the version of the package.
                      type: string
                    optional:
                      description: Wait for it only if it is present.
                      type: boolean
                    variant:
                      description: The variant that the package must run.
                      type: string
                    values:
                      description: Helm values for the package, by component name.
                      type: object
                      additionalProperties: {type: object, x-kubernetes-preserve-unknown-fields: true}
              libraries:
                description: Library charts in the package tree.
                type: array
                items:
                  type: object
                  required: [path]
                  properties:
                    name:
                      description: The name that components use. Defaults to the last element of the path.
                      type: string
                    path:
                      description: The folder of the library chart.
                      type: string
                      minLength: 1
              components:
                description: The Helm releases of the variant.
                type: array
                items:
                  type: object
                  required: [name]
                  x-kubernetes-validations:
                    - rule: has(self.path) != has(self.chart)
                      message: set exactly one of path and chart
                    - rule: "!has(self.chart) || !has(self.libraries) && !has(self.valuesFiles)"
                      message: libraries and valuesFiles work only with path
                  properties:
                    name:
                      description: The name of the component.
                      type: string
                      minLength: 1
                    path:
                      description: The folder of a chart in the package tree.
                      type: string
                      minLength: 1
                    chart:
                      description: A published chart.
                      type: object
                      required: [repository, name, version]
                      properties:
                        repository:
                          description: The URL of a Helm repository or OCI registry path.
                          type: string
                          pattern: '^(https?|oci)://'
                        name:
                          description: The name of the chart.
                          type: string
                          minLength: 1
                        version:
                          description: The exact version of the chart.
                          type: string
                          minLength: 1
                        digest:
                          description: The digest of the chart archive. Any other archive is refused.
                          type: string
                          pattern: '^sha256:[a-f0-9]{64}$'
                    libraries:
                      description: The libraries of the variant that the chart uses.
                      type: array
                      items: {type: string}
                    valuesFiles:
                      description: Files in the chart's folder that are merged to replace values.yaml.
                      type: array
                      items: {type: string}
                    install:
                      description: How the chart is installed.
                      type: object
                      properties:
                        releaseName:
                          description: The name of the Helm release. Defaults to that of the component.
                          type: string
                        namespace:
                          description: The namespace of the Helm release.
                          type: string
                        privileged:
                          description: Whether the namespace must admit privileged pods.
                          type: boolean
                        dependsOn:
                          description: Components that must be ready first.
                          type: array
                          items: {type: string}
                        upgradeCRDs:
                          description: What an upgrade does with the chart's crds folder.
                          type: string
                          enum: [Skip, Create, CreateReplace]
                        waitStrategy:
                          description: With legacy, the conditions of custom resources are ignored.
                          type: string
                          enum: [poller, legacy]
                        phase:
                          description: Makes the component a hook that runs before a change of version.
                          type: string
                          enum: [PreUpgrade]
                        healthCheckExprs:
                          description: CEL checks for the release's objects of a kind.
                          type: array
                          items:
                            type: object
                            required: [apiVersion, kind, current]
                            properties:
                              apiVersion:
                                description: The API version of the objects. Only its group is compared.
                                type: string
                                minLength: 1
                              kind:
                                description: The kind of the objects.
                                type: string
                                minLength: 1
                              inProgress:
                                description: True while an object is changing. Evaluated first.
                                type: string
                              failed:
                                description: True if an object has failed. Evaluated second.
                                type: string
                              current:
                                description: True if an object is ready. Evaluated last.
                                type: string
                                minLength: 1
                        readyWhen:
                          description: Conditions that must hold before the component is ready.
                          type: array
                          items:
                            type: object
                            required: [apiVersion, kind, name, condition]
                            properties:
                              apiVersion:
                                description: The API version of the object.
                                type: string
                                minLength: 1
                              kind:
                                description: The kind of the object.
                                type: string
                                minLength: 1
                              name:
                                description: The name of the object.
                                type: string
                                minLength: 1
                              namespace:
                                description: The namespace of the object. Defaults to that of the release.
                                type: string
                              condition:
                                description: The type of the condition.
                                type: string
                                minLength: 1
                              status:
                                description: The status to wait for. Defaults to "True".
                                type: string
        images:
          description: The container images that the package runs, pinned by digest.
          type: array
          items: {type: string}
    status:
      description: The observed state.
      type: object
      properties:
        conditions:
          $ref: conditions
