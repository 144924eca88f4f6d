# SPDX-License-Identifier: Apache-2.0
# As in cluster/standalone, the binding has its own name so that applying cluster/rbac does not
# overwrite it.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: provider-kea-standalone-rbac
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: provider-kea
subjects:
- kind: ServiceAccount
  namespace: {{ .Release.Namespace | toJson }}
  name: {{ include "provider-kea.serviceAccountName" . | toJson }}
