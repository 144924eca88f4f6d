# SPDX-License-Identifier: Apache-2.0
# Roles for the provider's namespaced kinds, which an administrator binds as described in
# docs/tenants.md. With Crossplane, the roles crossplane-view and crossplane-edit serve this purpose.
#
# With the value "true", the labels extend the built-in roles view, edit and admin in every namespace.
# They are "false" instead of absent, so that applying the roles replaces a stored "true".
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: provider-kea-view
  labels: {rbac.authorization.k8s.io/aggregate-to-view: "false"} # edit includes view, and admin includes edit
rules:
- apiGroups: [kea.crossplane.io]
  resources: [keareservations, keareservation6s, keasubnets, keasubnet6s, providerconfigs]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: provider-kea-edit
  labels: {rbac.authorization.k8s.io/aggregate-to-edit: "false"}
rules:
# The status subresource is excluded because the provider trusts it as a record of Kea's state. Like
# Crossplane's role, this role covers reservations as well as KeaSubnets. To control who may create
# subnets, use spec.access of the ClusterProviderConfig.
- apiGroups: [kea.crossplane.io]
  resources: [keareservations, keareservation6s, keasubnets, keasubnet6s, providerconfigs]
  verbs: [get, list, watch, create, update, patch, delete, deletecollection]
