# Lets external-dns read the reservations. docs/integrations.md lists its arguments.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: external-dns-kea}
rules:
- apiGroups: [kea.crossplane.io]
  resources: [keareservations, keareservation6s]
  verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: external-dns-kea}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: external-dns-kea}
subjects:
- {kind: ServiceAccount, namespace: external-dns, name: external-dns}
