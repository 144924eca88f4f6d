# A ProviderConfig serves only the reservations and subnets in its own namespace. It can read
# only Secrets in that namespace, so its Secret references need no namespace.
apiVersion: kea.crossplane.io/v1alpha1
kind: ProviderConfig
metadata:
  namespace: default
  name: kea
spec:
  servers:
  - name: kea1
    url: https://kea1.example.com:8000
  credentials:
    source: Secret
    secretRef:
      name: kea-credentials
---
apiVersion: v1
kind: Secret
metadata:
  namespace: default
  name: kea-credentials
type: Opaque
stringData:
  username: REPLACE-WITH-THE-USER-OF-KEAS-CONTROL-SOCKET
  password: REPLACE-WITH-ITS-PASSWORD
---
# A KeaReservation must refer to the ProviderConfig explicitly. Otherwise, it uses the
# ClusterProviderConfig "default".
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation
metadata:
  namespace: default
  name: vm-of-this-namespace
spec:
  providerConfigRef:
    kind: ProviderConfig
    name: kea
  forProvider:
    subnet: 10.123.0.0/24
    hwAddress: "00:02:12:34:56:7b"
    ipAddress: 10.123.0.53
