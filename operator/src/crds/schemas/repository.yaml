shortNames: [pkgrepo]
columns:
  - {name: URL, type: string, jsonPath: '.spec.url'}
  - {name: Priority, type: integer, jsonPath: '.spec.priority'}
  - {name: Packages, type: integer, jsonPath: '.status.packages'}
  - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
  - {name: Status, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].message'}
schema:
  description: A package repository. The operator does not read repositories yet.
  type: object
  required: [spec]
  properties:
    spec:
      description: Where the index is and who must have signed it.
      type: object
      required: [url]
      x-kubernetes-validations:
        - rule: "!has(self.trust) || !has(self.publicKeys) || size(self.publicKeys) == 0"
          message: set either publicKeys or trust, not both
      properties:
        url:
          description: The URL of the index.
          type: string
          minLength: 1
        priority:
          description: The repository with the highest priority that has a package shadows the others.
          type: integer
          default: 0
          format: int32
        interval:
          description: How often the index is fetched.
          $ref: duration
          default: 10m
        publicKeys:
          description: PEM keys that may sign the index.
          type: array
          items: {type: string}
        trust:
          description: A root of trust, instead of publicKeys.
          type: object
          required: [rootKeys]
          x-kubernetes-validations:
            - rule: self.rootThreshold <= size(self.rootKeys)
              message: rootThreshold exceeds the number of rootKeys
          properties:
            rootKeys:
              description: The PEM keys of the first root.
              type: array
              minItems: 1
              items: {type: string}
            rootThreshold:
              description: How many of them must have signed it.
              type: integer
              default: 1
              format: int32
              minimum: 1
        allowUnsigned:
          description: Accept an index without a signature.
          type: boolean
    status:
      description: The accepted index.
      type: object
      properties:
        conditions:
          $ref: conditions
        packages:
          description: The number of packages in the index.
          type: integer
          format: int32
          minimum: 0
        indexDigest:
          description: The digest of the index.
          type: string
        lastFetched:
          description: When the index was fetched.
          type: string
          format: date-time
        indexGenerated:
          description: When the index was built.
          type: string
          format: date-time
        rootVersion:
          description: The version of the accepted root.
          type: integer
          format: int64
          minimum: 0
        rootDigest:
          description: The digest of the accepted root.
          type: string
