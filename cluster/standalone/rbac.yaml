# SPDX-License-Identifier: Apache-2.0
# What Crossplane's RBAC manager would grant, as far as the provider uses it; the
# rest is in cluster/rbac. Objects that are kept in a cache are listed and watched,
# and never got one by one.
apiVersion: v1
kind: ServiceAccount
metadata:
  namespace: provider-kea
  name: provider-kea
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: provider-kea-standalone
rules:
# Reservations are read, made for NetworkConfigurations, and given an external
# name, a finalizer, and the address of the lease. With update, here and below,
# versions up to dd64a65 do the latter: they run on until an upgrade has replaced them.
- apiGroups: [kea.crossplane.io]
  resources: [keareservations]
  verbs: [list, watch, create, patch, update]
# Subnets are read, made for NetworkNamespaces, and given an external name and a finalizer.
- apiGroups: [kea.crossplane.io]
  resources: [keasubnets]
  verbs: [list, watch, create, patch]
# Their state.
- apiGroups: [kea.crossplane.io]
  resources: [keareservations/status, keasubnets/status]
  verbs: [update]
# Provider configurations are read, and given a finalizer while they are in use.
- apiGroups: [kea.crossplane.io]
  resources: [clusterproviderconfigs, providerconfigs]
  verbs: [list, watch, patch, update]
# The provider creates ClusterProviderConfig/default if KEA_URL is set.
- apiGroups: [kea.crossplane.io]
  resources: [clusterproviderconfigs]
  resourceNames: [default]
  verbs: [create]
# Whether the servers answer, and how many reservations use them.
- apiGroups: [kea.crossplane.io]
  resources: [clusterproviderconfigs/status, providerconfigs/status]
  verbs: [patch]
# Credentials and certificates of Kea, wherever a provider configuration says they
# are; a change is heard of by the watch, which takes no content along.
- apiGroups: [""]
  resources: [secrets]
  verbs: [get, list, watch]
# Events about reservations, subnets, configurations and NetworkConfigurations. A repeated
# one is counted, by patch.
- apiGroups: [""]
  resources: [events]
  verbs: [create, patch]
# Whether VitiStack is installed.
- apiGroups: [apiextensions.k8s.io]
  resources: [customresourcedefinitions]
  verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: provider-kea-standalone
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: provider-kea-standalone
subjects:
- kind: ServiceAccount
  namespace: provider-kea
  name: provider-kea
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  namespace: provider-kea
  name: provider-kea
rules:
# The lease of the leader election. What is to be created has no name yet that a rule could ask for.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [crossplane-leader-election-provider-kea]
  verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  namespace: provider-kea
  name: provider-kea
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: provider-kea
subjects:
- kind: ServiceAccount
  namespace: provider-kea
  name: provider-kea
