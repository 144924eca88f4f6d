# A subnet that gives each firmware its own boot file. Kea must define the four client classes in
# docs/network-boot.md.
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaSubnet
metadata:
  namespace: default
  name: boot
spec:
  forProvider:
    subnet: 10.64.5.0/24
    pools: [{first: "10.64.5.100", last: "10.64.5.200"}]
    matchClientId: false
    nextServer: 10.64.5.2 # the TFTP server
    optionData:
    - {name: routers, data: "10.64.5.1"}
    - {name: boot-file-name, data: undionly.kpxe, clientClasses: [bios]}
    - {name: boot-file-name, data: ipxe.efi, clientClasses: [uefi]}
    - {name: boot-file-name, data: "http://10.64.5.2/ipxe.efi", clientClasses: [uefi-http]}
    - {name: vendor-class-identifier, data: HTTPClient, clientClasses: [uefi-http], alwaysSend: true}
    - {name: boot-file-name, data: "http://10.64.5.2/boot.ipxe", clientClasses: [ipxe]}
---
# A machine with its own iPXE script.
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation
metadata:
  namespace: default
  name: node1
spec:
  forProvider:
    subnet: 10.64.5.0/24
    hwAddress: "52:54:00:64:05:01"
    ipAddress: 10.64.5.10
    optionData:
    - {name: boot-file-name, data: "http://10.64.5.2/rescue.ipxe", clientClasses: [ipxe]}
