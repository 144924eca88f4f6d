# An IPv6 subnet for relayed clients. The provider configuration needs spec.dhcp6; see
# clusterproviderconfig-dual-stack.yaml and docs/ipv6.md.
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaSubnet6
metadata:
  namespace: default
  name: web
spec:
  providerConfigRef: {kind: ClusterProviderConfig, name: dual-stack}
  forProvider:
    subnet: 2001:db8:64:3::/64 # the only required field
    pools:
    - pool: 2001:db8:64:3:1::/80
    optionData:
    - name: dns-servers
      data: 2001:db8::53
