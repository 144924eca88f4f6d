# Pins the address that the device leases from the pool. Until the device has a lease, Ready is
# False with the reason AwaitingLease. The provider then reserves the address and writes it to
# spec.forProvider.ipAddress.
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation
metadata:
  namespace: default
  name: vm02
spec:
  forProvider:
    subnet: 10.123.0.0/24
    hwAddress: "00:02:12:34:56:79"
