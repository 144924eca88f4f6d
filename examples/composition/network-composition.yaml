# Composes a Network from a KeaSubnet, one KeaReservation per machine, and a ConfigMap with the
# database's address. Crossplane creates them together, and the reservations wait until the subnet
# exists in Kea.
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: networks.platform.example.org
spec:
  compositeTypeRef:
    apiVersion: platform.example.org/v1alpha1
    kind: Network
  mode: Pipeline
  pipeline:
  - step: make-network
    functionRef:
      name: function-patch-and-transform
    input:
      apiVersion: pt.fn.crossplane.io/v1beta1
      kind: Resources
      resources:
      - name: subnet
        base:
          apiVersion: kea.crossplane.io/v1alpha1
          kind: KeaSubnet
          spec:
            forProvider:
              optionData:
              - name: routers
        patches:
        - type: FromCompositeFieldPath
          fromFieldPath: spec.subnet
          toFieldPath: spec.forProvider.subnet
        - type: FromCompositeFieldPath
          fromFieldPath: spec.gateway
          toFieldPath: spec.forProvider.optionData[0].data
        - type: FromCompositeFieldPath
          fromFieldPath: spec.pool
          toFieldPath: spec.forProvider.pools[0]
      - name: web
        base:
          apiVersion: kea.crossplane.io/v1alpha1
          kind: KeaReservation
        patches:
        - type: FromCompositeFieldPath
          fromFieldPath: spec.subnet
          toFieldPath: spec.forProvider.subnet
        - type: FromCompositeFieldPath
          fromFieldPath: spec.web.macAddress
          toFieldPath: spec.forProvider.hwAddress
        - type: FromCompositeFieldPath
          fromFieldPath: spec.web.address
          toFieldPath: spec.forProvider.ipAddress
      - name: database
        base:
          apiVersion: kea.crossplane.io/v1alpha1
          kind: KeaReservation
          spec:
            forProvider:
              # Unless the Network sets an address, the provider chooses a free address from the
              # pool. The machine does not have to be running.
              allocate: {}
        patches:
        - type: FromCompositeFieldPath
          fromFieldPath: spec.subnet
          toFieldPath: spec.forProvider.subnet
        - type: FromCompositeFieldPath
          fromFieldPath: spec.database.macAddress
          toFieldPath: spec.forProvider.hwAddress
        - type: FromCompositeFieldPath
          fromFieldPath: spec.database.address
          toFieldPath: spec.forProvider.ipAddress
        - type: ToCompositeFieldPath
          fromFieldPath: status.atProvider.ipAddress
          toFieldPath: status.databaseAddress
      # The application's settings get the address as soon as Kea has reserved it. A DNS record or a
      # certificate can use the address in the same way.
      - name: settings
        base:
          apiVersion: v1
          kind: ConfigMap
        patches:
        - type: FromCompositeFieldPath
          fromFieldPath: status.databaseAddress
          toFieldPath: data.DATABASE_HOST
  # The Network is ready when all composed resources are.
  - step: detect-readiness
    functionRef:
      name: function-auto-ready
