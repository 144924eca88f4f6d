# Reserves a fixed address, with options and boot settings. Fields and options that you omit keep
# their values in Kea. The provider manages all attributes of each option that you list.
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation
metadata:
  namespace: default
  name: vm01
spec:
  forProvider:
    subnet: 10.123.0.0/24
    hwAddress: "00:02:12:34:56:78"
    ipAddress: 10.123.0.50
    hostname: vm01
    optionData:
    - name: domain-name-servers
      data: 10.0.0.2, 10.0.0.3
    nextServer: 10.0.0.5
    bootFileName: pxelinux.0
