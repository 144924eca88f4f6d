apiVersion: platform.example.org/v1alpha1
kind: Rack
metadata:
  namespace: default
  name: r6
spec:
  subnet: 10.64.6.0/24
  gateway: 10.64.6.1
  hosts:
  - {name: node1, macAddress: "00:02:12:34:5b:01", address: "10.64.6.11"}
  - {name: node2, macAddress: "00:02:12:34:5b:02", address: "10.64.6.12"}
