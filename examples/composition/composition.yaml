# Composes a Host from one KeaReservation in the Host's namespace. The KeaReservation uses the
# ClusterProviderConfig "default".
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: hosts.platform.example.org
spec:
  compositeTypeRef:
    apiVersion: platform.example.org/v1alpha1
    kind: Host
  mode: Pipeline
  pipeline:
  - step: reserve-address
    functionRef:
      name: function-patch-and-transform
    input:
      apiVersion: pt.fn.crossplane.io/v1beta1
      kind: Resources
      resources:
      - name: reservation
        # Crossplane generates metadata.name, and the provider sets the external name to the MAC
        # address.
        base:
          apiVersion: kea.crossplane.io/v1alpha1
          kind: KeaReservation
        patches:
        - type: FromCompositeFieldPath
          fromFieldPath: spec.macAddress
          toFieldPath: spec.forProvider.hwAddress
        - type: FromCompositeFieldPath
          fromFieldPath: spec.subnet
          toFieldPath: spec.forProvider.subnet
        - type: FromCompositeFieldPath
          fromFieldPath: metadata.name
          toFieldPath: spec.forProvider.hostname
        # If the Host has no address, Crossplane does not own ipAddress, and the address that the
        # provider fills in is kept. If the Host gets an address later, Crossplane takes over the
        # field.
        - type: FromCompositeFieldPath
          fromFieldPath: spec.address
          toFieldPath: spec.forProvider.ipAddress
          policy:
            fromFieldPath: Optional
        # Report the address that Kea has reserved. It is empty until the reservation exists.
        - type: ToCompositeFieldPath
          fromFieldPath: status.atProvider.ipAddress
          toFieldPath: status.address
          policy:
            fromFieldPath: Optional
  # The Host is ready when the KeaReservation is.
  - step: detect-readiness
    functionRef:
      name: function-auto-ready
