# SPDX-License-Identifier: Apache-2.0
# Installs cluster/standalone without cluster-wide access to Secrets. The provider reads Secrets, and
# serves ProviderConfigs, only in its own namespace. See docs/tenants.md#hardened-installation.
#
#   kubectl apply --server-side -k cluster/confined
#
# To add a namespace, append it to SECRET_NAMESPACES, and copy the objects in secrets.yaml.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../standalone
- secrets.yaml
patches:
- target: {kind: Deployment, name: provider-kea}
  patch: |
    - {op: add, path: /spec/template/spec/containers/0/env/-, value: {name: SECRET_NAMESPACES, value: "provider-kea"}}
# The test operation stops the build if the rule for Secrets has moved.
- target: {kind: ClusterRole, name: provider-kea-standalone}
  patch: |
    - {op: test, path: /rules/7/resources/0, value: secrets}
    - {op: remove, path: /rules/7}
