shortNames: [pkg, pkgs]
columns:
  - {name: Variant, type: string, jsonPath: '.status.variant'}
  - {name: Version, type: string, jsonPath: '.status.version'}
  - {name: Revision, type: integer, jsonPath: '.status.currentRevision'}
  - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
  - {name: Reason, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].reason', priority: 1}
  - {name: Status, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].message'}
schema:
  description: A package that should be installed. Its name is the name of the package.
  type: object
  x-kubernetes-validations:
    - rule: size(self.metadata.name) <= 63
      message: a package name has at most 63 characters
  properties:
    spec:
      description: The desired state.
      type: object
      default: {}
      properties:
        variant:
          description: The variant to install. If unset, the one that requiring packages ask for, or "default".
          type: string
        version:
          description: A constraint that the version must satisfy, such as "~1.16".
          type: string
        repository:
          description: The only repository to take the package from.
          type: string
        ignoreDependencies:
          description: Required packages and capabilities that are not checked.
          type: array
          items: {type: string}
        components:
          description: Settings by component name.
          type: object
          additionalProperties:
            type: object
            properties:
              enabled:
                description: Set to false to leave the component out.
                type: boolean
              values:
                description: Helm values. They override all others.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              valuesFrom:
                description: Helm values in other objects. Later entries override earlier ones.
                type: array
                items:
                  type: object
                  required: [kind, namespace, name]
                  properties:
                    kind:
                      description: The kind of the object.
                      type: string
                      enum: [Secret, ConfigMap]
                    namespace:
                      description: The namespace of the object.
                      type: string
                      minLength: 1
                    name:
                      description: The name of the object.
                      type: string
                      minLength: 1
                    key:
                      description: The key that holds the YAML document.
                      type: string
                      default: values.yaml
                    optional:
                      description: Whether the object or key may be missing.
                      type: boolean
              releaseName:
                description: Overrides the name of the Helm release.
                type: string
              namespace:
                description: Overrides the namespace of the Helm release.
                type: string
        upgrade:
          description: How changes are applied.
          type: object
          default: {}
          properties:
            atomic:
              description: Roll back a failed upgrade if its version declares that safe.
              type: boolean
              default: true
            timeout:
              description: How long each component may take to become ready.
              $ref: duration
              default: 10m
        revisionHistoryLimit:
          description: How many revisions are kept.
          type: integer
          default: 10
          format: int32
          minimum: 1
        crdPolicy:
          description: What happens to the package's CRDs, and all their objects, when it is deleted.
          type: string
          default: Retain
          enum: [Retain, Delete]
        suspend:
          description: Leave the package as it is and hold back changes.
          type: boolean
          default: false
        downgrade:
          description: Whether a lower version may replace the running one.
          type: string
          default: Deny
          enum: [Deny, Allow]
    status:
      description: The observed state.
      type: object
      # Without this, kstatus takes a Package that the operator has not seen for ready.
      default: {observedGeneration: 0}
      properties:
        observedGeneration:
          description: The generation that this status describes.
          type: integer
          format: int64
          minimum: 0
        conditions:
          $ref: conditions
        dependencies:
          description: The required packages and capabilities.
          type: object
          additionalProperties:
            type: object
            properties:
              ready:
                description: Whether the requirement is satisfied.
                type: boolean
        passedValues:
          description: The digest of the values that each requiring package passes to this one.
          type: object
          additionalProperties: {type: string}
        version:
          description: The version of the current revision.
          type: string
        variant:
          description: The variant of the current revision.
          type: string
        currentRevision:
          description: The latest revision that was applied successfully.
          type: integer
          format: int64
          minimum: 0
        history:
          description: The latest revisions, newest first.
          type: array
          items:
            type: object
            properties:
              revision:
                description: The number of the revision.
                type: integer
                format: int64
                minimum: 0
              version:
                description: The version of the package.
                type: string
              phase:
                $ref: phase
        retry:
          description: Set while a failed revision is being retried.
          type: object
          properties:
            attempts:
              description: How many attempts have failed.
              type: integer
              format: int32
              minimum: 0
            nextAttempt:
              description: When the next attempt is due.
              type: string
              format: date-time
        lastFailure:
          description: The stage that failed last, until the package is ready again.
          type: object
          properties:
            revision:
              description: The number of the revision.
              type: integer
              format: int64
              minimum: 0
            component:
              description: The name of the component.
              type: string
            stage:
              $ref: stage
