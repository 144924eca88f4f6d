# SPDX-License-Identifier: Apache-2.0
# Extends the built-in view, edit and admin roles to the provider's namespaced kinds. With
# Crossplane, the roles crossplane-view and crossplane-edit serve this purpose.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: provider-kea-view
  labels: {rbac.authorization.k8s.io/aggregate-to-view: "true"} # edit includes view, and admin includes edit
rules:
- apiGroups: [kea.crossplane.io]
  resources: [keareservations, keareservation6s, keasubnets, keasubnet6s, providerconfigs]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: provider-kea-edit
  labels: {rbac.authorization.k8s.io/aggregate-to-edit: "true"}
rules:
# The status subresource is excluded because the provider trusts it as a record of Kea's state. Like
# Crossplane's role, this role covers reservations as well as KeaSubnets. To control who may create
# subnets, use spec.access of the ClusterProviderConfig.
- apiGroups: [kea.crossplane.io]
  resources: [keareservations, keareservation6s, keasubnets, keasubnet6s, providerconfigs]
  verbs: [create, update, patch, delete, deletecollection]
