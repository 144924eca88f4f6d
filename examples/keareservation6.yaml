# Pins the IPv6 address that the device leases from kea-dhcp6. The provider configuration needs
# spec.dhcp6. Kea learns the MAC address only if the client uses a link-layer DUID or the relay adds
# option 79.
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation6
metadata:
  namespace: default
  name: vm01
spec:
  providerConfigRef:
    kind: ClusterProviderConfig
    name: dual-stack
  forProvider:
    subnet: 2001:db8:123::/64
    hwAddress: "00:02:12:34:56:78"
    hostname: vm01
---
# Reserves a fixed address for a client that is known by its DUID.
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation6
metadata:
  namespace: default
  name: vm02
spec:
  providerConfigRef:
    kind: ClusterProviderConfig
    name: dual-stack
  forProvider:
    subnet: 2001:db8:123::/64
    identifier:
      type: duid
      value: "00:02:00:00:ab:11:de:de:00:00:00:00:00:02"
    ipAddresses:
    - 2001:db8:123::10
    optionData:
    - name: dns-servers
      data: 2001:db8::53
