# Composes a Rack from a KeaSubnet and one KeaReservation per host. The MAC address identifies a host's
# resource, so a new network card gets a new KeaReservation, and the order of the list does not matter.
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: racks.platform.example.org
spec:
  compositeTypeRef:
    apiVersion: platform.example.org/v1alpha1
    kind: Rack
  mode: Pipeline
  pipeline:
  - step: compose-resources
    functionRef:
      name: function-go-templating
    input:
      apiVersion: gotemplating.fn.crossplane.io/v1beta1
      kind: GoTemplate
      source: Inline
      inline:
        # toJson keeps a user's text from adding fields or resources.
        template: |
          {{- $rack := .observed.composite.resource.spec }}
          apiVersion: kea.crossplane.io/v1alpha1
          kind: KeaSubnet
          metadata:
            annotations:
              {{ setResourceNameAnnotation "subnet" }}
          spec:
            forProvider:
              subnet: {{ toJson $rack.subnet }}
              optionData:
              - name: routers
                data: {{ toJson $rack.gateway }}
          {{- range $rack.hosts }}
          ---
          apiVersion: kea.crossplane.io/v1alpha1
          kind: KeaReservation
          metadata:
            annotations:
              {{ setResourceNameAnnotation (print "host-" (replace ":" "" .macAddress)) }}
          spec:
            forProvider:
              subnet: {{ toJson $rack.subnet }}
              hostname: {{ toJson .name }}
              hwAddress: {{ toJson .macAddress }}
              ipAddress: {{ toJson .address }}
          {{- end }}
  - step: detect-readiness
    functionRef:
      name: function-auto-ready
