# A mirror inside a cluster, which serves that cluster's nodes and all others that reach it.
#
# The image: a file system with kubepkg as /usr/bin/kubepkg. None is published; it is built once, where there
# is internet, and carried like everything else:
#
#   printf 'FROM debian:12-slim\nCOPY kubepkg /usr/bin/kubepkg\nENTRYPOINT ["/usr/bin/kubepkg"]\n' > Dockerfile
#   docker build -t registry.example.com/kubepkg/mirror:0.1.0 .
#   docker save -o mirror-image.tar registry.example.com/kubepkg/mirror:0.1.0
#
# (samples/quickstart packs the same image without docker.) The mirror cannot serve its own image before it
# runs, so each node that may run it gets it by hand:
#
#   ctr -n k8s.io images import mirror-image.tar
#
# Then, with the names and addresses below changed to yours:
#
#   kubectl apply -f mirror.yaml
#   kubectl -n kubepkg-mirror rollout status deployment/kubepkg-mirror
#   kubectl -n kubepkg-mirror exec -it deployment/kubepkg-mirror -- kubepkg mirror user add alice --store /data/store
#
# It starts with an empty store; import.yaml fills it. Nodes get their settings, the CA among them, from
# https://10.0.0.5:30500/node-config/containerd (docs/tls.md says how the CA is checked).
#
# There is no PodDisruptionBudget: one replica that must not be evicted would hold up every drain.
# A second replica is not possible with a store in a folder; with one in a bucket it is.
apiVersion: v1
kind: Namespace
metadata:
  name: kubepkg-mirror
---
# After a change, restart the mirror: kubectl -n kubepkg-mirror rollout restart deployment/kubepkg-mirror
apiVersion: v1
kind: ConfigMap
metadata:
  name: kubepkg-mirror
  namespace: kubepkg-mirror
data:
  mirror.yaml: |
    apiVersion: kubepkg.dev/v1
    kind: MirrorSettings
    # not the volume itself, which belongs to root
    store: /data/store
    listen:
    - 0.0.0.0:5000
    # A self-signed certificate, kept in the store, for the names that clients use: addresses of
    # nodes, and its names within the cluster.
    selfSigned:
    - 10.0.0.5
    - mirror.example.com
    - kubepkg-mirror.kubepkg-mirror.svc
    - kubepkg-mirror.kubepkg-mirror.svc.cluster.local
    # Or one of yours, in place of selfSigned; it is read again when the Secret changes:
    #   kubectl -n kubepkg-mirror create secret tls kubepkg-mirror-tls --cert=mirror.crt --key=mirror.key
    # tlsCert: /tls/tls.crt
    # tlsKey: /tls/tls.key
    # Through a NodePort, all clients have the address of a node.
    loginFailures: 200
    stopWithin: 18s
    logFormat: json
---
# Allow twice the size of your content, because old versions stay until garbage collection. fsGroup makes the
# volume writable. For hostPath and some NFS volumes, set the owner yourself: chown 65532:65532.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: kubepkg-mirror
  namespace: kubepkg-mirror
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 100Gi
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: kubepkg-mirror
  namespace: kubepkg-mirror
  labels:
    app.kubernetes.io/name: kubepkg-mirror
spec:
  replicas: 1
  # the old pod must close the store before the new one opens it
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/name: kubepkg-mirror
  template:
    metadata:
      labels:
        app.kubernetes.io/name: kubepkg-mirror
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # longer than stopWithin plus cleanup
      terminationGracePeriodSeconds: 45
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        # avoids a chown of every file of a large store at every start
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: mirror
          image: registry.example.com/kubepkg/mirror:0.1.0
          imagePullPolicy: IfNotPresent
          args: [mirror, serve, --config, /etc/kubepkg/mirror.yaml, --new-store]
          ports:
            - name: registry
              containerPort: 5000
          # allows time to load a large store
          startupProbe:
            httpGet:
              path: /livez
              port: registry
              scheme: HTTPS
            periodSeconds: 2
            failureThreshold: 60
          readinessProbe:
            httpGet:
              path: /readyz
              port: registry
              scheme: HTTPS
            periodSeconds: 10
            # the check waits up to five seconds for a test write
            timeoutSeconds: 7
          livenessProbe:
            httpGet:
              path: /livez
              port: registry
              scheme: HTTPS
            periodSeconds: 20
            timeoutSeconds: 5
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
            - name: settings
              mountPath: /etc/kubepkg
              readOnly: true
            - name: tls
              mountPath: /tls
              readOnly: true
      volumes:
        - name: data
          persistentVolumeClaim:
            claimName: kubepkg-mirror
        - name: settings
          configMap:
            name: kubepkg-mirror
        - name: tls
          secret:
            secretName: kubepkg-mirror-tls
            # not needed with selfSigned
            optional: true
---
# Nodes do not use the cluster's DNS, so they pull through a NodePort.
apiVersion: v1
kind: Service
metadata:
  name: kubepkg-mirror
  namespace: kubepkg-mirror
spec:
  type: NodePort
  selector:
    app.kubernetes.io/name: kubepkg-mirror
  ports:
    - name: registry
      port: 5000
      targetPort: registry
      nodePort: 30500
---
# Allows all clients and no outgoing traffic. Needs a network plugin that enforces policies.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: kubepkg-mirror
  namespace: kubepkg-mirror
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: kubepkg-mirror
  policyTypes: [Ingress, Egress]
  ingress:
    - ports:
        - port: registry
  egress: []
