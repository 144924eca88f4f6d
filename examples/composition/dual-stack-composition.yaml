# Composes a DualStackHost from a KeaReservation and a KeaReservation6. Neither waits for a lease.
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata: {name: dualstackhosts.platform.example.org}
spec:
  compositeTypeRef: {apiVersion: platform.example.org/v1alpha1, kind: DualStackHost}
  mode: Pipeline
  pipeline:
  - step: reserve-addresses
    functionRef: {name: function-patch-and-transform}
    input:
      apiVersion: pt.fn.crossplane.io/v1beta1
      kind: Resources
      resources:
      - name: ipv4
        base:
          apiVersion: kea.crossplane.io/v1alpha1
          kind: KeaReservation
          spec:
            providerConfigRef: {kind: ClusterProviderConfig, name: default}
            forProvider: {allocate: {}}
        patches:
        - {type: FromCompositeFieldPath, fromFieldPath: metadata.name, toFieldPath: spec.forProvider.hostname}
        - {type: FromCompositeFieldPath, fromFieldPath: spec.macAddress, toFieldPath: spec.forProvider.hwAddress}
        - {type: FromCompositeFieldPath, fromFieldPath: spec.ipv4Subnet, toFieldPath: spec.forProvider.subnet}
        - {type: ToCompositeFieldPath, fromFieldPath: status.atProvider.ipAddress, toFieldPath: status.ipv4Address}
      - name: ipv6
        base:
          apiVersion: kea.crossplane.io/v1alpha1
          kind: KeaReservation6
          spec:
            providerConfigRef: {kind: ClusterProviderConfig, name: default}
        patches:
        - {type: FromCompositeFieldPath, fromFieldPath: metadata.name, toFieldPath: spec.forProvider.hostname}
        - {type: FromCompositeFieldPath, fromFieldPath: spec.macAddress, toFieldPath: spec.forProvider.hwAddress}
        - {type: FromCompositeFieldPath, fromFieldPath: spec.ipv6Subnet, toFieldPath: spec.forProvider.subnet}
        - {type: FromCompositeFieldPath, fromFieldPath: spec.ipv6Address, toFieldPath: "spec.forProvider.ipAddresses[0]"}
        - {type: ToCompositeFieldPath, fromFieldPath: "status.atProvider.ipAddresses[0]", toFieldPath: status.ipv6Address}
  - step: detect-readiness
    functionRef: {name: function-auto-ready}
