shortNames: [pkgrev]
columns:
  - {name: Package, type: string, jsonPath: '.spec.package'}
  - {name: Revision, type: integer, jsonPath: '.spec.revision'}
  - {name: Version, type: string, jsonPath: '.spec.version'}
  - {name: Phase, type: string, jsonPath: '.status.phase'}
  - {name: Message, type: string, jsonPath: '.status.message', priority: 1}
schema:
  description: One attempt to bring a package into a state. Only the operator writes it.
  type: object
  required: [spec]
  properties:
    spec:
      description: What the revision applies.
      type: object
      required: [package, revision]
      x-kubernetes-validations:
        - rule: self == oldSelf
          message: spec is immutable
      properties:
        package:
          description: The name of the package.
          type: string
          minLength: 1
        revision:
          description: The number of the revision, from 1.
          type: integer
          format: int64
          minimum: 0
        version:
          description: The version of the package.
          type: string
        variant:
          description: The variant of the package.
          type: string
        inheritedVariant:
          description: The variant that requiring packages last asked for. It stays when they go.
          type: string
        adopted:
          description: Releases that were taken over, as namespace/name. A rollback keeps them.
          type: array
          items: {type: string}
        rollbackSafe:
          description: Whether going back from this version loses no data.
          type: boolean
        desiredDigest:
          description: Identifies the desired state that caused this revision.
          type: string
        packageGeneration:
          description: The generation of the Package when this revision was created.
          type: integer
          format: int64
        attempt:
          description: Counts the attempts at that state, from 1.
          type: integer
          format: int32
          minimum: 0
        previousRevision:
          description: The revision that was current when this one was created.
          type: integer
          format: int64
          minimum: 0
        restoredFrom:
          description: For a rollback, the revision that it restores.
          type: integer
          format: int64
          minimum: 0
        requested:
          description: Whether someone asked for this rollback.
          type: boolean
        hooks:
          description: The pre-upgrade hooks that run first.
          type: array
          items: {$ref: release}
        components:
          description: The components in dependency order.
          type: array
          items: {$ref: release}
        removes:
          description: Releases of earlier revisions that this one uninstalls.
          type: array
          items: {$ref: release}
        source:
          description: The PackageSource's spec, without images, permissions and other variants.
          type: object
          x-kubernetes-preserve-unknown-fields: true
    status:
      description: The progress of the revision.
      type: object
      properties:
        phase:
          $ref: phase
        reason:
          description: Set if it was cancelled or its charts cannot be prepared.
          type: string
        message:
          description: Why it failed, waits or was abandoned.
          type: string
        succeeded:
          description: Whether it was ever Applied. Only such a revision can be restored.
          type: boolean
        finishedAt:
          description: When it succeeded, failed or was abandoned.
          type: string
          format: date-time
        components:
          description: The progress of each release.
          type: array
          items:
            type: object
            properties:
              name:
                description: The name of the component.
                type: string
              release:
                description: The Helm release, as namespace/name.
                type: string
              archiveDigest:
                description: The digest of the chart archive that the cluster keeps for it.
                type: string
              backendRevision:
                description: The revision of the Helm release.
                type: integer
                format: int32
                minimum: 0
              stages:
                description: The stages that have started.
                type: array
                items: {$ref: stage}
