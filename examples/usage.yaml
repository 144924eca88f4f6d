# Usages protect against accidental deletion. Crossplane rejects requests to delete a protected
# resource until you delete its Usage.
#
# This Usage protects one KeaReservation in the same namespace.
apiVersion: protection.crossplane.io/v1beta1
kind: Usage
metadata:
  namespace: default
  name: vm01-keeps-its-address
spec:
  of:
    apiVersion: kea.crossplane.io/v1alpha1
    kind: KeaReservation
    resourceRef:
      name: vm01
  reason: The firewall rules contain vm01's address.
---
# Protects the default configuration. A deleted configuration stays Terminating while it is in use,
# and new resources cannot use it.
apiVersion: protection.crossplane.io/v1beta1
kind: ClusterUsage
metadata:
  name: provider-kea-default-config
spec:
  of:
    apiVersion: kea.crossplane.io/v1alpha1
    kind: ClusterProviderConfig
    resourceRef:
      name: default
  reason: KeaReservations use it.
---
# Protects the Provider while the default configuration exists, because resources cannot be deleted
# without a running provider. This ClusterUsage is deleted together with the configuration.
apiVersion: protection.crossplane.io/v1beta1
kind: ClusterUsage
metadata:
  name: provider-kea
spec:
  of:
    apiVersion: pkg.crossplane.io/v1
    kind: Provider
    resourceRef:
      name: provider-kea
  by:
    apiVersion: kea.crossplane.io/v1alpha1
    kind: ClusterProviderConfig
    resourceRef:
      name: default
