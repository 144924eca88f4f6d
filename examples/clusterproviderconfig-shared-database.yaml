# Two servers that share one hosts database, so the provider writes each reservation once. Each
# subnet must have the same ID on both servers.
apiVersion: kea.crossplane.io/v1alpha1
kind: ClusterProviderConfig
metadata:
  name: shared-database
spec:
  servers:
  - name: kea1
    url: http://kea1.example.com:8000
  - name: kea2
    url: http://kea2.example.com:8000
  hosts:
    storage: Database
    shared: true
  release:
    delay: 1h # Kea keeps the reservation of a deleted resource for this long
  credentials:
    source: Secret
    secretRef:
      namespace: crossplane-system
      name: kea # see clusterproviderconfig.yaml
