# Reserves an address for a client that is known by its client identifier (option 61) instead of
# its MAC address. The other types are duid, circuit-id and flex-id.
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation
metadata:
  namespace: default
  name: appliance
spec:
  forProvider:
    subnet: 10.123.0.0/24
    identifier:
      type: client-id
      value: "01:02:03:aa"
    ipAddress: 10.123.0.60
---
# Reserves an address for the device on a switch port. Kea cannot find leases by circuit-id or
# flex-id, so these types require ipAddress or allocate. Text needs single quotes inside the value.
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation
metadata:
  namespace: default
  name: switch-port-1
spec:
  forProvider:
    subnet: 10.123.0.0/24
    identifier:
      type: circuit-id
      value: "'eth0/1'"
    ipAddress: 10.123.0.61
