# SPDX-License-Identifier: Apache-2.0
# This binding needs the fixed ServiceAccount name that the DeploymentRuntimeConfig sets. By
# default, Crossplane names the ServiceAccount after the provider's revision.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: provider-kea
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: provider-kea
subjects:
- kind: ServiceAccount
  namespace: crossplane-system
  name: provider-kea
