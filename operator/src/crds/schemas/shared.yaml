# Schemas that the kinds include with `$ref`.
conditions:
  description: The latest observations of the object's state.
  type: array
  x-kubernetes-list-type: map
  x-kubernetes-list-map-keys: [type]
  items:
    type: object
    required: [type, status]
    properties:
      type:
        description: Ready, Reconciling or Stalled.
        type: string
      status:
        description: Whether the condition holds.
        type: string
        enum: ["True", "False", Unknown]
      reason:
        description: The cause in one word.
        type: string
      message:
        description: The cause in a sentence.
        type: string
      observedGeneration:
        description: The generation of the object that this condition describes.
        type: integer
        format: int64
        minimum: 0
      lastTransitionTime:
        description: When the status last changed.
        type: string
        format: date-time
duration:
  type: string
  maxLength: 32
  pattern: '^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$'
  x-kubernetes-validations:
    - rule: duration(self) > duration('0s')
      message: must be a positive duration, such as 90s or 1h30m
phase:
  description: How far the revision got.
  type: string
  enum: [Pending, Applying, Applied, Failed, RolledBack, Superseded]
stage:
  description: One step in applying a component.
  type: object
  properties:
    name:
      description: Which step it is.
      type: string
      enum: [Fetch, Apply, Ready, Uninstall]
    outcome:
      description: How it ended.
      type: string
      enum: [Running, Succeeded, Failed]
    startedAt:
      description: When it started.
      type: string
      format: date-time
    durationMillis:
      description: How long it took, in milliseconds.
      type: integer
      format: int64
      minimum: 0
    exitCode:
      description: The exit code of Helm, if it ran.
      type: integer
      format: int32
    interruptions:
      description: How often it had to start again.
      type: integer
      format: int32
      minimum: 0
    message:
      description: Why it failed, or what it waits for.
      type: string
    output:
      description: The end of Helm's output.
      type: string
release:
  type: object
  required: [name, releaseName, namespace]
  properties:
    name:
      description: The name of the component.
      type: string
    releaseName:
      description: The name of the Helm release.
      type: string
    namespace:
      description: The namespace of the Helm release.
      type: string
    dependsOn:
      description: The components that come before it.
      type: array
      items: {type: string}
    chartDigest:
      description: The pinned digest of the chart archive or package tree.
      type: string
    valuesDigest:
      description: A keyed digest of the values.
      type: string
