# What examples/composition/network.yaml is made of, once Kea has all of it.
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaSubnet
metadata:
  namespace: default
  name: shop-1
  annotations:
    crossplane.io/composition-resource-name: subnet
spec:
  forProvider:
    subnet: 10.64.4.0/24
    pools: [{first: 10.64.4.100, last: 10.64.4.200}]
    optionData: [{name: routers, data: 10.64.4.1}]
status:
  atProvider:
    subnet: 10.64.4.0/24
    subnetId: 171967616
  conditions:
  - type: Synced
    status: "True"
    reason: ReconcileSuccess
    lastTransitionTime: "2026-01-01T00:00:00Z"
  - type: Ready
    status: "True"
    reason: Available
    lastTransitionTime: "2026-01-01T00:00:00Z"
---
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation
metadata:
  namespace: default
  name: shop-2
  annotations:
    crossplane.io/composition-resource-name: web
spec:
  forProvider:
    subnet: 10.64.4.0/24
    hwAddress: "00:02:12:34:56:7e"
    ipAddress: 10.64.4.10
status:
  atProvider:
    subnet: 10.64.4.0/24
    ipAddress: 10.64.4.10
  conditions:
  - type: Synced
    status: "True"
    reason: ReconcileSuccess
    lastTransitionTime: "2026-01-01T00:00:00Z"
  - type: Ready
    status: "True"
    reason: Reserved
    lastTransitionTime: "2026-01-01T00:00:00Z"
---
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation
metadata:
  namespace: default
  name: shop-3
  annotations:
    crossplane.io/composition-resource-name: database
spec:
  forProvider:
    subnet: 10.64.4.0/24
    hwAddress: "00:02:12:34:56:7f"
    allocate: {}
    ipAddress: 10.64.4.137
status:
  atProvider:
    subnet: 10.64.4.0/24
    ipAddress: 10.64.4.137
  conditions:
  - type: Synced
    status: "True"
    reason: ReconcileSuccess
    lastTransitionTime: "2026-01-01T00:00:00Z"
  - type: Ready
    status: "True"
    reason: Reserved
    lastTransitionTime: "2026-01-01T00:00:00Z"
---
apiVersion: v1
kind: ConfigMap
metadata:
  namespace: default
  name: shop-4
  annotations:
    crossplane.io/composition-resource-name: settings
