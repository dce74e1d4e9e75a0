shortNames: [pkgconfig]
columns:
  - {name: Mirror, type: string, jsonPath: '.spec.mirror'}
  - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
  - {name: Status, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].message'}
schema:
  description: How the operator reaches the mirror. Changes need no restart.
  type: object
  x-kubernetes-validations:
    - rule: self.metadata.name == 'default'
      message: the OperatorConfig must be named default
  properties:
    spec:
      description: Settings on top of the operator's flags.
      type: object
      properties:
        mirror:
          description: The registry that all charts are fetched from. Replaces --mirror.
          type: string
          pattern: '^(https?|oci)://'
        caBundle:
          description: Additional CA certificates, as PEM.
          type: string
        plainHTTP:
          description: Hosts, as host or host:port, that are reached without TLS.
          type: array
          items: {type: string}
        registrySecrets:
          description: Secrets of type kubernetes.io/dockerconfigjson in the operator's namespace.
          type: array
          items: {type: string}
    status:
      description: Whether the settings are usable.
      type: object
      properties:
        conditions:
          $ref: conditions
