# Test table for checks.rs. Each case is a live object; `want` is the start of its verdict.
- apiVersion: apps/v1
  kind: Deployment
  cases:
    - {want: it does not exist, missing: true}
    - {want: it is being deleted, metadata: {deletionTimestamp: now}}
    - {want: its controller has not seen, spec: {replicas: 0}}
    - {want: READY, spec: {replicas: 0}, status: {observedGeneration: 1}}
    - {want: READY, spec: {paused: true}}
    - want: READY
      status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, availableReplicas: 1}
    - want: its controller has not seen
      metadata: {generation: 2}
      status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, availableReplicas: 1}
    - want: old pods are not replaced
      status: {observedGeneration: 2, replicas: 2, updatedReplicas: 1, availableReplicas: 1}
    - want: 0 of 1 pods available
      status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1}
    - want: "0 of 1 pods updated: FailedCreate: exceeded quota"
      status:
        observedGeneration: 1
        conditions: [{type: ReplicaFailure, reason: FailedCreate, message: exceeded quota}]
    - want: FAILED ProgressDeadlineExceeded
      metadata: {managedFields: [{time: "10:00"}, {time: "10:30", subresource: status}]}
      status:
        observedGeneration: 2
        conditions: [{type: Progressing, reason: ProgressDeadlineExceeded, lastUpdateTime: "10:10"}]
    - want: 0 of 1 pods updated
      metadata: {managedFields: [{time: "10:10"}, {time: "10:30", subresource: status}]}
      status:
        observedGeneration: 2
        conditions: [{type: Progressing, reason: ProgressDeadlineExceeded, lastUpdateTime: "10:10"}]
- apiVersion: apps/v1
  kind: StatefulSet
  cases:
    - {want: READY, spec: {updateStrategy: {type: OnDelete}}}
    - {want: 0 of 1 pods ready, status: {observedGeneration: 1, updatedReplicas: 1}}
    - {want: 0 of 1 pods updated, status: {observedGeneration: 1, readyReplicas: 1}}
    - want: READY
      spec: {replicas: 3, updateStrategy: {rollingUpdate: {partition: 2}}}
      status: {observedGeneration: 1, readyReplicas: 3, updatedReplicas: 1}
- apiVersion: apps/v1
  kind: DaemonSet
  cases:
    - {want: its controller has not seen, status: {desiredNumberScheduled: 0}}
    - want: 0 of 2 pods updated
      status: {observedGeneration: 1, desiredNumberScheduled: 2, numberAvailable: 2}
    - want: READY
      spec: {updateStrategy: {type: OnDelete}}
      status: {observedGeneration: 1, desiredNumberScheduled: 2, numberAvailable: 2}
- apiVersion: batch/v1
  kind: Job
  cases:
    - {want: it has not completed, status: {startTime: now}}
    - {want: READY, spec: {suspend: true}}
    - {want: READY, missing: true}
    - want: "FAILED failed: BackoffLimitExceeded"
      status: {conditions: [{type: Failed, status: "True", reason: BackoffLimitExceeded}]}
- apiVersion: batch/v1
  kind: Job
  install: {phase: PreUpgrade}
  cases:
    - {want: it has not completed, status: {startTime: now}}
    - {want: READY, status: {conditions: [{type: Complete, status: "True"}]}}
    - {want: FAILED it was deleted, missing: true}
- apiVersion: v1
  kind: Pod
  install: {phase: PreUpgrade}
  cases:
    - {want: READY, status: {phase: Succeeded}}
    - {want: "FAILED failed: Evicted", status: {phase: Failed, reason: Evicted}}
    - want: it has not completed
      spec: {restartPolicy: Never}
      status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- apiVersion: v1
  kind: PersistentVolumeClaim
  cases:
    - {want: it is not bound, status: {phase: Pending}}
    - {want: READY, status: {phase: Bound}}
- apiVersion: v1
  kind: Service
  cases:
    - {want: READY, spec: {type: LoadBalancer}}
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  cases:
    - {want: it is not established}
    - {want: READY, status: {conditions: [{type: Established, status: "True"}]}}
    - {want: FAILED its names, status: {conditions: [{type: NamesAccepted, status: "False"}]}}
- apiVersion: example.com/v1
  kind: Database
  cases:
    - {want: READY}
    - {want: Ready is False, status: {conditions: [{type: Ready, status: "False"}]}}
    - {want: reconciling, status: {conditions: [{type: Reconciling, status: "True"}]}}
    - {want: FAILED stalled, status: {conditions: [{type: Stalled, status: "True"}]}}
- apiVersion: example.com/v1
  kind: Database
  install:
    waitStrategy: legacy
    readyWhen: [{apiVersion: example.com/v1, kind: Database, name: web, condition: Available}]
  cases:
    - {want: it has no condition Available}
    - want: READY
      status: {conditions: [{type: Ready, status: "False"}, {type: Available, status: "True"}]}
    - want: its controller has not seen
      metadata: {generation: 2}
      status: {conditions: [{type: Available, status: "True", observedGeneration: 1}]}
- apiVersion: example.com/v1
  kind: Database
  install:
    healthCheckExprs:
      - {apiVersion: other.example.com/v1, kind: Database, current: "false"}
      - apiVersion: example.com/v1beta1
        kind: Database
        inProgress: status.?phase.orValue('').lowerAscii() == 'restoring'
        failed: status.conditions.filter(c, c.type == 'Synced').exists(c, c.status == 'False')
        current: status.members - 1 >= 2
  cases:
    - {want: health check current cannot find "members"}
    - {want: health check current is false, status: {members: 2}}
    - {want: health check current has an operand, status: {members: three}}
    - {want: READY, status: {members: 3}}
    - {want: health check inProgress is true, status: {members: 3, phase: Restoring}}
    - want: FAILED health check failed is true
      status: {members: 3, conditions: [{type: Synced, status: "False"}]}
