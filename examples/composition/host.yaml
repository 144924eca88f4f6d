# Without an address, the machine keeps its first leased address, which appears in status.address.
# If you set an address, the provider reserves it immediately.
apiVersion: platform.example.org/v1alpha1
kind: Host
metadata:
  namespace: default
  name: vm03
spec:
  macAddress: "00:02:12:34:56:7c"
  subnet: 10.123.0.0/24
  # address: 10.123.0.54
