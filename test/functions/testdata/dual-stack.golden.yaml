---
apiVersion: platform.example.org/v1alpha1
kind: DualStackHost
metadata:
  name: vm04
  namespace: default
spec:
  crossplane:
    resourceRefs:
    - apiVersion: kea.crossplane.io/v1alpha1
      kind: KeaReservation6
      name: vm04-4264e3d15e9b
    - apiVersion: kea.crossplane.io/v1alpha1
      kind: KeaReservation
      name: vm04-fba01b9dfc98
  ipv4Subnet: 10.123.0.0/24
  ipv6Address: 2001:db8:66::7e
  ipv6Subnet: 2001:db8:66::/64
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
    message: 'Unready resources: ipv4, ipv6'
    reason: Creating
    status: "False"
    type: Ready
---
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation
metadata:
  annotations:
    crossplane.io/composition-resource-name: ipv4
  generateName: vm04-
  labels:
    crossplane.io/composite: vm04
  name: vm04-fba01b9dfc98
  namespace: default
  ownerReferences:
  - apiVersion: platform.example.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: DualStackHost
    name: vm04
    uid: 62746c4e-388d-5976-a9d9-5efac0580d29
spec:
  forProvider:
    allocate: {}
    hostname: vm04
    hwAddress: 00:02:12:34:56:7e
    subnet: 10.123.0.0/24
  providerConfigRef:
    kind: ClusterProviderConfig
    name: default
---
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation6
metadata:
  annotations:
    crossplane.io/composition-resource-name: ipv6
  generateName: vm04-
  labels:
    crossplane.io/composite: vm04
  name: vm04-4264e3d15e9b
  namespace: default
  ownerReferences:
  - apiVersion: platform.example.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: DualStackHost
    name: vm04
    uid: 62746c4e-388d-5976-a9d9-5efac0580d29
spec:
  forProvider:
    hostname: vm04
    hwAddress: 00:02:12:34:56:7e
    ipAddresses:
    - 2001:db8:66::7e
    subnet: 2001:db8:66::/64
  providerConfigRef:
    kind: ClusterProviderConfig
    name: default
