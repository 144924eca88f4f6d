# SPDX-License-Identifier: Apache-2.0
# Installs the provider as a plain Deployment, without Crossplane. The provider works the same way,
# except that Compositions are not available and all CRDs are installed from the start.
#
#   kubectl apply --server-side -k cluster/standalone
#
# Set the image that you pushed with `make push` below, or in your own kustomization that lists this
# directory as a resource.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
images:
- name: provider-kea
  newName: registry.example.com/vitistack/provider-kea
  newTag: v0.13.2 # set by make generate
resources:
- namespace.yaml
- crds.yaml
- ../rbac
- rbac.yaml
- tenants.yaml
- deployment.yaml
patches:
# Reuse the ClusterRole of cluster/rbac with this installation's ServiceAccount. The binding gets
# its own name so that applying cluster/rbac does not overwrite it.
- target: {kind: ClusterRoleBinding, name: provider-kea}
  options: {allowNameChange: true}
  patch: |
    - {op: replace, path: /metadata/name, value: provider-kea-standalone-rbac}
    - {op: replace, path: /subjects/0/namespace, value: provider-kea}
