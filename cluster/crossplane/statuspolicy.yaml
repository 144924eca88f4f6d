# SPDX-License-Identifier: Apache-2.0
# After a restart, only a resource's status tells the provider what the resource had in Kea. Crossplane's role
# crossplane-edit lets a tenant write the status, and so get past spec.access. This policy limits status writes
# to those who may write the status of a ClusterProviderConfig: the provider, and the cluster's administrators.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: provider-kea-status
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [kea.crossplane.io]
      apiVersions: ["*"]
      operations: [UPDATE]
      resources: ["*/status"]
      scope: Namespaced
  validations:
  - expression: authorizer.group('kea.crossplane.io').resource('clusterproviderconfigs').subresource('status').check('patch').allowed()
    message: only provider-kea and the cluster's administrators may write this status; change the spec instead
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: provider-kea-status
spec:
  policyName: provider-kea-status
  validationActions: [Deny]
