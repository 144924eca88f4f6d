# A server that runs both kea-dhcp4 and kea-dhcp6. Each daemon has its own control socket. The
# credentials, the TLS settings and spec.access apply to both. For the Secret, see
# clusterproviderconfig.yaml.
apiVersion: kea.crossplane.io/v1alpha1
kind: ClusterProviderConfig
metadata:
  name: dual-stack
spec:
  servers:
  - name: kea1
    url: https://kea1.example.com:8000
  dhcp6:
    servers:
    - name: kea1
      url: https://kea1.example.com:8006
  release:
    delay: 1h # Kea keeps the reservation of a deleted resource for this long
  credentials:
    source: Secret
    secretRef:
      namespace: crossplane-system
      name: kea
