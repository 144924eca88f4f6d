# SPDX-License-Identifier: Apache-2.0
#
# Made by `make generate` of files in cluster/rbac and cluster/standalone.
# What the provider does beyond what Crossplane's RBAC manager lets every
# provider do, which is to read, create and change its own kinds, and to use
# Secrets, events and leases. Nothing else is needed: whether it has what VitiStack
# takes, the provider asks by SelfSubjectAccessReview, which any user may do.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: provider-kea
rules:
# A KeaReservation goes with the hardware address of a NetworkConfiguration that
# it was made for. Crossplane lets no provider delete its own kinds.
- apiGroups: [kea.crossplane.io]
  resources: [keareservations]
  verbs: [delete]
# Versions before 72cf8b1 made a ProviderConfigUsage for each KeaReservation, with a
# finalizer that keeps its namespace from going. It is removed. Crossplane grants
# nothing for a kind that is no longer in the package.
- apiGroups: [kea.crossplane.io]
  resources: [providerconfigusages]
  verbs: [list, watch, patch]
# The UID of kube-system marks reservations in Kea as this cluster's, and a
# ProviderConfig's namespace tells whether it is going with all that is in it.
- apiGroups: [""]
  resources: [namespaces]
  verbs: [get]
# The labels of namespaces say which of them may use a ClusterProviderConfig with
# spec.access. Their metadata is kept in a cache: a changed label takes effect at
# once, and who may use what is not asked of the API server for each reservation.
# Without spec.access this can be left out: the provider works, and says that it is missing.
- apiGroups: [""]
  resources: [namespaces]
  verbs: [list, watch]
# While a new version is installed, Crossplane takes from the old pod all that it has granted to it. The pod
# could not give up the leader election's lease then, and the new one would wait until it runs out.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [crossplane-leader-election-provider-kea]
  verbs: [get, update]
# VitiStack, where it is installed: which machines there are, and in what network.
# Without VitiStack this and what follows can be left out.
- apiGroups: [vitistack.io]
  resources: [networkconfigurations, networknamespaces]
  verbs: [list, watch]
# The addresses that were reserved, for those who wait for them.
- apiGroups: [vitistack.io]
  resources: [networkconfigurations/status]
  verbs: [patch]
# kea-operator's finalizer is removed from a NetworkConfiguration that goes:
# no other controller does it.
- apiGroups: [vitistack.io]
  resources: [networkconfigurations]
  verbs: [patch]
---
# What Crossplane's RBAC manager would grant, as far as the provider uses it; the
# rest is in cluster/rbac. Objects that are kept in a cache are listed and watched,
# and never got one by one.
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
  namespace: {{ .Release.Namespace | toJson }}
  name: {{ include "provider-kea.serviceAccountName" . | toJson }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  namespace: {{ .Release.Namespace | toJson }}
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
  namespace: {{ .Release.Namespace | toJson }}
  name: provider-kea
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: provider-kea
subjects:
- kind: ServiceAccount
  namespace: {{ .Release.Namespace | toJson }}
  name: {{ include "provider-kea.serviceAccountName" . | toJson }}
---
# What those may do who have one of Kubernetes' own roles view, edit and admin in a
# namespace. With Crossplane, its roles crossplane-view and crossplane-edit have it.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: provider-kea-view
  labels: {rbac.authorization.k8s.io/aggregate-to-view: "true"} # edit includes view, and admin includes edit
rules:
- apiGroups: [kea.crossplane.io]
  resources: [keareservations, keasubnets, providerconfigs]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: provider-kea-edit
  labels: {rbac.authorization.k8s.io/aggregate-to-edit: "true"}
rules:
# Not their status: the provider takes it for what it has seen in Kea. Crossplane's role does not tell
# KeaSubnets from KeaReservations, either: spec.access of a ClusterProviderConfig says who may have subnets made.
- apiGroups: [kea.crossplane.io]
  resources: [keareservations, keasubnets, providerconfigs]
  verbs: [create, update, patch, delete, deletecollection]
