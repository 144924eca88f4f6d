apiVersion: platform.example.org/v1alpha1
kind: DualStackHost
metadata: {namespace: default, name: vm04}
spec:
  macAddress: "00:02:12:34:56:7e"
  ipv4Subnet: 10.123.0.0/24
  ipv6Subnet: 2001:db8:66::/64
  ipv6Address: 2001:db8:66::7e
