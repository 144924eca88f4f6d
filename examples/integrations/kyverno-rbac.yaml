# Lets Kyverno read VirtualMachines, and generate the KeaReservations of kyverno.yaml.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: kyverno-kea
  labels:
    rbac.kyverno.io/aggregate-to-admission-controller: "true"
    rbac.kyverno.io/aggregate-to-background-controller: "true"
rules:
- apiGroups: [kubevirt.io]
  resources: [virtualmachines]
  verbs: [get, list, watch]
- apiGroups: [kea.crossplane.io]
  resources: [keareservations]
  verbs: [get, list, watch, create]
