# SPDX-License-Identifier: Apache-2.0
# A second copy of the cluster/standalone Deployment, for the provider configurations labeled
# shard=b. It shares the namespace, CRDs and RBAC objects of the first Deployment.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
nameSuffix: -b
resources:
- ../../standalone
labels:
- pairs: {app.kubernetes.io/name: provider-kea-b} # must differ from the first Deployment's selector
  includeSelectors: true
patches:
- target: {kind: Deployment}
  patch: |
    - {op: add, path: /spec/template/spec/containers/0/args/-, value: --provider-config-selector=shard=b}
- target: {kind: Namespace|CustomResourceDefinition|ServiceAccount|ClusterRole|ClusterRoleBinding|Role|RoleBinding}
  patch: |
    $patch: delete
    apiVersion: v1
    kind: any
    metadata: {name: any}
