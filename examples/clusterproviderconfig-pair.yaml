# A hot-standby pair with reservations in memory. Kea's HA hook does not replicate reservations, so
# list every server, including backup servers. Use the URLs of the control sockets, because the HA
# listeners refuse reservation commands.
#
# Without Crossplane, replace crossplane-system with the provider's namespace.
apiVersion: kea.crossplane.io/v1alpha1
kind: ClusterProviderConfig
metadata:
  name: pair
spec:
  servers:
  - name: kea1
    url: https://kea1.example.com:8000
  - name: kea2
    url: https://kea2.example.com:8000
  release:
    delay: 1h # Kea keeps the reservation of a deleted resource for this long
  credentials: # for both servers; clusterproviderconfig-full.yaml shows per-server credentials
    source: Secret
    secretRef:
      namespace: crossplane-system
      name: kea-pair-credentials
---
apiVersion: v1
kind: Secret
metadata:
  namespace: crossplane-system
  name: kea-pair-credentials
type: Opaque
stringData:
  username: REPLACE-WITH-THE-USER-OF-BOTH-CONTROL-SOCKETS
  password: REPLACE-WITH-ITS-PASSWORD
---
# This reservation is Ready when all reachable servers have it, and Replicated when both servers do.
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation
metadata:
  namespace: default
  name: vm-on-pair
spec:
  providerConfigRef:
    kind: ClusterProviderConfig
    name: pair
  forProvider:
    subnet: 10.123.0.0/24 # the provider looks up the subnet ID on each server
    hwAddress: "00:02:12:34:56:90"
    ipAddress: 10.123.0.90
