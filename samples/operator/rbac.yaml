# The operator's namespace and accounts. See docs/operator.md.
apiVersion: v1
kind: Namespace
metadata:
  name: kubepkg-system
---
# The operator runs as this account.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: kubepkg
  namespace: kubepkg-system
---
# Helm runs as this account, with a token that the next leader revokes.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: kubepkg-installer
  namespace: kubepkg-system
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: kubepkg-operator
rules:
  - apiGroups: [kubepkg.dev]
    resources: ["*"]
    verbs: [get, list, watch, create, update, patch, delete]
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    verbs: [list, watch]
  - apiGroups: [apiregistration.k8s.io]
    resources: [apiservices]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: kubepkg-operator
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: kubepkg-operator}
subjects:
  - {kind: ServiceAccount, name: kubepkg, namespace: kubepkg-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: kubepkg-operator
  namespace: kubepkg-system
rules:
  # The charts and values of revisions.
  - apiGroups: [""]
    resources: [configmaps, secrets]
    verbs: [get, list, create, update, patch, delete]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, update]
  - apiGroups: [""]
    resources: [serviceaccounts/token]
    resourceNames: [kubepkg-installer]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: kubepkg-operator
  namespace: kubepkg-system
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: kubepkg-operator}
subjects:
  - {kind: ServiceAccount, name: kubepkg, namespace: kubepkg-system}
---
# Charts may contain any object, roles and CRDs included.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: kubepkg-operator-installer
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects:
  - {kind: ServiceAccount, name: kubepkg-installer, namespace: kubepkg-system}
