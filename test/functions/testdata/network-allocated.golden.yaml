---
apiVersion: platform.example.org/v1alpha1
kind: Network
metadata:
  name: shop
  namespace: default
spec:
  crossplane:
    resourceRefs:
    - apiVersion: kea.crossplane.io/v1alpha1
      kind: KeaReservation
      name: shop-2
    - apiVersion: kea.crossplane.io/v1alpha1
      kind: KeaReservation
      name: shop-3
    - apiVersion: kea.crossplane.io/v1alpha1
      kind: KeaSubnet
      name: shop-1
    - apiVersion: v1
      kind: ConfigMap
      name: shop-4
  database:
    macAddress: 00:02:12:34:56:7f
  gateway: 10.64.4.1
  pool:
    first: 10.64.4.100
    last: 10.64.4.200
  subnet: 10.64.4.0/24
  web:
    address: 10.64.4.10
    macAddress: 00:02:12:34:56:7e
status:
  conditions:
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: WatchCircuitClosed
    status: "True"
    type: Responsive
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: ReconcileSuccess
    status: "True"
    type: Synced
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: Available
    status: "True"
    type: Ready
  databaseAddress: 10.64.4.137
---
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation
metadata:
  annotations:
    crossplane.io/composition-resource-name: database
  labels:
    crossplane.io/composite: shop
  name: shop-3
  namespace: default
  ownerReferences:
  - apiVersion: platform.example.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Network
    name: shop
    uid: accfaee9-107d-5acc-bbfb-5e000cb450b0
spec:
  forProvider:
    allocate: {}
    hwAddress: 00:02:12:34:56:7f
    subnet: 10.64.4.0/24
---
apiVersion: v1
data:
  DATABASE_HOST: 10.64.4.137
kind: ConfigMap
metadata:
  annotations:
    crossplane.io/composition-resource-name: settings
  labels:
    crossplane.io/composite: shop
  name: shop-4
  namespace: default
  ownerReferences:
  - apiVersion: platform.example.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Network
    name: shop
    uid: accfaee9-107d-5acc-bbfb-5e000cb450b0
---
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaSubnet
metadata:
  annotations:
    crossplane.io/composition-resource-name: subnet
  labels:
    crossplane.io/composite: shop
  name: shop-1
  namespace: default
  ownerReferences:
  - apiVersion: platform.example.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Network
    name: shop
    uid: accfaee9-107d-5acc-bbfb-5e000cb450b0
spec:
  forProvider:
    optionData:
    - data: 10.64.4.1
      name: routers
    pools:
    - first: 10.64.4.100
      last: 10.64.4.200
    subnet: 10.64.4.0/24
---
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation
metadata:
  annotations:
    crossplane.io/composition-resource-name: web
  labels:
    crossplane.io/composite: shop
  name: shop-2
  namespace: default
  ownerReferences:
  - apiVersion: platform.example.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Network
    name: shop
    uid: accfaee9-107d-5acc-bbfb-5e000cb450b0
spec:
  forProvider:
    hwAddress: 00:02:12:34:56:7e
    ipAddress: 10.64.4.10
    subnet: 10.64.4.0/24
