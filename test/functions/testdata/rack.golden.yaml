---
apiVersion: platform.example.org/v1alpha1
kind: Rack
metadata:
  name: r6
  namespace: default
spec:
  crossplane:
    resourceRefs:
    - apiVersion: kea.crossplane.io/v1alpha1
      kind: KeaReservation
      name: r6-f03ca24428ae
    - apiVersion: kea.crossplane.io/v1alpha1
      kind: KeaReservation
      name: r6-fb29495faa39
    - apiVersion: kea.crossplane.io/v1alpha1
      kind: KeaSubnet
      name: r6-819fdafea8a4
  gateway: 10.64.6.1
  hosts:
  - address: 10.64.6.11
    macAddress: 00:02:12:34:5b:01
    name: node1
  - address: 10.64.6.12
    macAddress: 00:02:12:34:5b:02
    name: node2
  subnet: 10.64.6.0/24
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
    message: 'Unready resources: host-000212345b01, host-000212345b02, and subnet'
    reason: Creating
    status: "False"
    type: Ready
---
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation
metadata:
  annotations:
    crossplane.io/composition-resource-name: host-000212345b01
  generateName: r6-
  labels:
    crossplane.io/composite: r6
  name: r6-fb29495faa39
  namespace: default
  ownerReferences:
  - apiVersion: platform.example.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Rack
    name: r6
    uid: bc12e73f-1fd8-5dbc-8a6d-c6989e943166
spec:
  forProvider:
    hostname: node1
    hwAddress: 00:02:12:34:5b:01
    ipAddress: 10.64.6.11
    subnet: 10.64.6.0/24
---
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation
metadata:
  annotations:
    crossplane.io/composition-resource-name: host-000212345b02
  generateName: r6-
  labels:
    crossplane.io/composite: r6
  name: r6-f03ca24428ae
  namespace: default
  ownerReferences:
  - apiVersion: platform.example.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Rack
    name: r6
    uid: bc12e73f-1fd8-5dbc-8a6d-c6989e943166
spec:
  forProvider:
    hostname: node2
    hwAddress: 00:02:12:34:5b:02
    ipAddress: 10.64.6.12
    subnet: 10.64.6.0/24
---
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaSubnet
metadata:
  annotations:
    crossplane.io/composition-resource-name: subnet
  generateName: r6-
  labels:
    crossplane.io/composite: r6
  name: r6-819fdafea8a4
  namespace: default
  ownerReferences:
  - apiVersion: platform.example.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Rack
    name: r6
    uid: bc12e73f-1fd8-5dbc-8a6d-c6989e943166
spec:
  forProvider:
    optionData:
    - data: 10.64.6.1
      name: routers
    subnet: 10.64.6.0/24
