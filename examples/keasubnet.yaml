# A subnet and a reservation in it. The provider creates the reservation as soon as the subnet
# exists on every server. See docs/subnets.md.
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaSubnet
metadata:
  namespace: default
  name: web
spec:
  forProvider:
    subnet: 10.64.3.0/24 # the only required field
    pools:
    - first: 10.64.3.100
      last: 10.64.3.200
    optionData:
    - name: routers
      data: 10.64.3.1
---
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation
metadata:
  namespace: default
  name: web1
spec:
  forProvider:
    subnet: 10.64.3.0/24
    hwAddress: "00:02:12:34:56:7d"
    ipAddress: 10.64.3.10
