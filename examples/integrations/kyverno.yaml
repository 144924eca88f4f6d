# Reserves a free address for the interface "lan" of each new KubeVirt VirtualMachine. Replace the
# interface's name and the subnet with your own.
apiVersion: kyverno.io/v1
kind: ClusterPolicy
metadata: {name: reserve-vm-address}
spec:
  rules:
  - name: lan
    match:
      any:
      - resources: {kinds: [kubevirt.io/v1/VirtualMachine]}
    context:
    - name: mac
      variable:
        jmesPath: request.object.spec.template.spec.domain.devices.interfaces[?name=='lan'].macAddress | [0]
        default: ""
    preconditions:
      all:
      - {key: "{{ mac }}", operator: NotEquals, value: ""}
    generate:
      apiVersion: kea.crossplane.io/v1alpha1
      kind: KeaReservation
      namespace: "{{ request.object.metadata.namespace }}"
      name: "{{ request.object.metadata.name }}-lan"
      synchronize: false # The provider adds ipAddress to the spec.
      data:
        metadata:
          ownerReferences: # Kubernetes deletes the KeaReservation with the VirtualMachine.
          - apiVersion: kubevirt.io/v1
            kind: VirtualMachine
            name: "{{ request.object.metadata.name }}"
            uid: "{{ request.object.metadata.uid }}"
        spec:
          providerConfigRef: {kind: ClusterProviderConfig, name: default}
          forProvider:
            subnet: 10.123.0.0/24
            hwAddress: "{{ mac }}"
            hostname: "{{ request.object.metadata.name }}"
            allocate: {}
