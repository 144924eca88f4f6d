# Reserves a free address without waiting for the machine to boot. The address appears in
# status.atProvider.ipAddress and spec.forProvider.ipAddress, and never changes.
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation
metadata:
  namespace: default
  name: vm10
spec:
  forProvider:
    subnet: 10.123.0.0/24
    hwAddress: "52:54:00:00:00:10"
    allocate: {} # From the subnet's pools.
---
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation
metadata:
  namespace: default
  name: vm11
spec:
  forProvider:
    subnet: 10.123.0.0/24
    hwAddress: "52:54:00:00:00:11"
    allocate:
      first: 10.123.0.10
      last: 10.123.0.39
