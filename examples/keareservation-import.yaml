# Reads an existing reservation without changing it. A read-only Kea account is enough.
# status.atProvider shows the reservation, and the Ready condition lists any differences from
# forProvider. To adopt the reservation, remove managementPolicies.
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation
metadata:
  namespace: default
  name: printer
  annotations:
    crossplane.io/external-name: "00:02:12:34:56:7a" # the MAC address; permits the adoption
spec:
  managementPolicies: ["Observe"]
  forProvider:
    subnet: 10.123.0.0/24
    hwAddress: "00:02:12:34:56:7a"
