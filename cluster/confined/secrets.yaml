# SPDX-License-Identifier: Apache-2.0
# Each namespace in SECRET_NAMESPACES needs this Role and RoleBinding.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  namespace: provider-kea
  name: provider-kea-secrets
rules:
# Read Kea credentials and certificates. The watch that detects changes receives only metadata.
- apiGroups: [""]
  resources: [secrets]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  namespace: provider-kea
  name: provider-kea-secrets
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: provider-kea-secrets
subjects:
- kind: ServiceAccount
  namespace: provider-kea # the provider's namespace, in every copy
  name: provider-kea
