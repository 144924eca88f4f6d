# Crossplane creates the CRD of a managed resource only if a policy activates it. The default policy
# activates everything, so you need this policy only if you have disabled the default (Helm:
# provider.defaultActivations={}).
#
# Crossplane 2.4 starts the provider after the activation. Older versions start it earlier, and the
# provider then waits for each CRD.
apiVersion: apiextensions.crossplane.io/v1alpha1
kind: ManagedResourceActivationPolicy
metadata:
  name: provider-kea
spec:
  activate:
  - keareservations.kea.crossplane.io
  - keasubnets.kea.crossplane.io
  # Only provider configurations with spec.dhcp6 need these kinds.
  - keareservation6s.kea.crossplane.io
  - keasubnet6s.kea.crossplane.io
