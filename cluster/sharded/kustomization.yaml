# SPDX-License-Identifier: Apache-2.0
# Splits cluster/standalone into two Deployments. provider-kea-b reconciles the provider
# configurations labeled shard=b. provider-kea reconciles all others, including those without the
# label. See docs/operations.md.
#
#   kubectl apply --server-side -k cluster/sharded
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../standalone
- shard-b
patches:
# When you add a shard like shard-b, add its label value to this notin list.
- target: {kind: Deployment, labelSelector: app.kubernetes.io/name=provider-kea}
  patch: |
    - {op: add, path: /spec/template/spec/containers/0/args/-, value: --provider-config-selector=shard notin (b)}
# Each shard has its own Lease, so allow all Lease names. The namespace contains no other Leases.
- target: {kind: Role, name: provider-kea}
  patch: |
    - {op: remove, path: /rules/1/resourceNames}
