# A minimal configuration: the URL of Kea's control socket, and credentials for it. To set up the
# socket, see docs/install.md#prepare-kea. Resources without a providerConfigRef use the
# ClusterProviderConfig named "default".
#
# Without Crossplane, replace crossplane-system with the provider's namespace.
apiVersion: kea.crossplane.io/v1alpha1
kind: ClusterProviderConfig
metadata:
  name: default
spec:
  servers:
  - name: kea1
    url: http://kea1.example.com:8000
  release:
    delay: 1h # Kea keeps the reservation of a deleted resource for this long
  credentials:
    source: Secret
    secretRef:
      namespace: crossplane-system
      name: kea
---
apiVersion: v1
kind: Secret
metadata:
  namespace: crossplane-system
  name: kea
type: Opaque
stringData:
  username: crossplane
  password: REPLACE-WITH-WHAT-IS-IN-KEAS-PASSWORD-FILE
