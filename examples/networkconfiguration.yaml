# With VitiStack, a NetworkConfiguration is enough: the provider creates a
# KeaReservation for each of its hardware addresses, and reports the addresses in
# its status.
#
# This file applies with VitiStack's current CRDs (github.com/vitistack/common) and
# with the CRDs that `make install` creates. The older github.com/vitistack/crds
# v0.3.5 also requires the three fields that are commented out below.
apiVersion: vitistack.io/v1alpha1
kind: NetworkNamespace
metadata:
  namespace: default
  name: example
  annotations:
    # Optional: <Kind>/<name> of the configuration for the reservations.
    kea.crossplane.io/provider-config: ClusterProviderConfig/default
spec:
  datacenterIdentifier: dc1
  supervisorIdentifier: sv1
  # clusterIdentifier: cluster1
  # environment: test
  # provider: example
# The NetworkConfiguration waits until VitiStack sets the subnet in status.ipv4Prefix.
# In a cluster without VitiStack's controllers, set it yourself:
#
#   kubectl -n default patch networknamespace example --subresource=status --type=merge -p '{"status": {"ipv4Prefix": "10.123.0.0/24"}}'
---
apiVersion: vitistack.io/v1alpha1
kind: NetworkConfiguration
metadata:
  namespace: default
  name: machine01
spec:
  name: machine01
  provider: kea
  networkInterfaces:
  - name: eth0
    macAddress: "00:02:12:34:57:01"
  - name: eth1
    macAddress: "00:02:12:34:57:02"
