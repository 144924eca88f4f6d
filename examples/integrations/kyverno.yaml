# Reserves a free address for the interface "lan" of each new KubeVirt VirtualMachine. Replace the
# interface's name and the subnet with your own.
apiVersion: policies.kyverno.io/v1
kind: GeneratingPolicy
metadata: {name: reserve-vm-address}
spec:
  evaluation:
    synchronize: {enabled: false} # The provider adds ipAddress to the spec.
  matchConstraints:
    resourceRules:
    - apiGroups: [kubevirt.io]
      apiVersions: [v1]
      resources: [virtualmachines]
      operations: [CREATE]
  variables:
  - name: interfaces
    expression: >-
      object.spec.template.spec.domain.devices.?interfaces.orValue([])
      .filter(i, i.name == "lan" && has(i.macAddress))
  - name: reservations
    # Kubernetes deletes a KeaReservation together with the VirtualMachine that owns it.
    expression: >-
      variables.interfaces.map(i, {
        "apiVersion": dyn("kea.crossplane.io/v1alpha1"),
        "kind": dyn("KeaReservation"),
        "metadata": dyn({
          "name": dyn(object.metadata.name + "-" + i.name),
          "ownerReferences": dyn([{
            "apiVersion": dyn("kubevirt.io/v1"),
            "kind": dyn("VirtualMachine"),
            "name": dyn(object.metadata.name),
            "uid": dyn(object.metadata.uid)
          }])
        }),
        "spec": dyn({
          "providerConfigRef": dyn({"kind": "ClusterProviderConfig", "name": "default"}),
          "forProvider": dyn({
            "subnet": dyn("10.123.0.0/24"),
            "hwAddress": dyn(i.macAddress),
            "hostname": dyn(object.metadata.name),
            "allocate": dyn({})
          })
        })
      })
  generate:
  - expression: generator.Apply(object.metadata.namespace, variables.reservations)
