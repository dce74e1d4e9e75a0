# Imports a bundle into the mirror of mirror.yaml while it serves. Put the file into /srv/bundles on the node the
# mirror runs on, readable by everybody, and the key, which came by another way, into the cluster:
#
#   kubectl -n kubepkg-mirror get pod -o wide
#   kubectl -n kubepkg-mirror create configmap kubepkg-mirror-keys --from-file=release.pub
#   kubectl replace --force -f import.yaml
#   kubectl -n kubepkg-mirror logs -f job/kubepkg-mirror-import
#
# The same commands bring the next bundle. The store knows the key by then; another one is refused.
#
# A hostPath volume is refused if the namespace enforces the Pod Security level
# `baseline` or `restricted`; the mirror itself is within `restricted`.
apiVersion: batch/v1
kind: Job
metadata:
  name: kubepkg-mirror-import
  namespace: kubepkg-mirror
spec:
  # an import that was interrupted is simply run again
  backoffLimit: 2
  template:
    metadata:
      labels:
        app.kubernetes.io/name: kubepkg-mirror-import
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      # runs on the mirror's node, because both mount the volume
      affinity:
        podAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: kubepkg-mirror
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: import
          image: registry.example.com/kubepkg/mirror:0.1.0
          imagePullPolicy: IfNotPresent
          args:
            - bundle
            - import
            - /bundles/site.tar
            - --store=/data/store
            - --public-key=/keys/release.pub
            - --no-progress
          resources:
            requests:
              cpu: 100m
              memory: 256Mi
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /data
            - name: bundles
              mountPath: /bundles
              readOnly: true
            - name: keys
              mountPath: /keys
              readOnly: true
      volumes:
        - name: data
          persistentVolumeClaim:
            claimName: kubepkg-mirror
        - name: bundles
          hostPath:
            path: /srv/bundles
            type: Directory
        - name: keys
          configMap:
            name: kubepkg-mirror-keys
