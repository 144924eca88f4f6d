# Limits each team to its own subnets, and lets the platform's namespaces use all subnets. See
# docs/tenants.md.
apiVersion: kea.crossplane.io/v1alpha1
kind: ClusterProviderConfig
metadata:
  name: teams
spec:
  servers:
  - name: kea1
    url: https://kea1.example.com:8000
  release:
    delay: 1h # Kea keeps the reservation of a deleted resource for this long
  access:
  - namespaces:
      matchLabels:
        team: web
    subnets: [10.64.0.0/16]
    manageSubnets: true # The team may also create KeaSubnets.
  - namespaces:
      matchLabels:
        team: db
    subnets: [10.65.0.0/16, 10.66.8.0/24]
    adopt: Never # The team may not adopt existing reservations.
  - namespaces:
      matchExpressions:
      - {key: kubernetes.io/metadata.name, operator: In, values: [platform, crossplane-system]}
    adopt: Any
    manageSubnets: true
