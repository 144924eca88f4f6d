apiVersion: platform.example.org/v1alpha1
kind: Network
metadata:
  namespace: default
  name: shop
spec:
  subnet: 10.64.4.0/24
  gateway: 10.64.4.1
  pool:
    first: 10.64.4.100
    last: 10.64.4.200
  web:
    macAddress: "00:02:12:34:56:7e"
    address: 10.64.4.10
  # The database gets a free address of the pool, which appears in status.databaseAddress.
  database:
    macAddress: "00:02:12:34:56:7f"
