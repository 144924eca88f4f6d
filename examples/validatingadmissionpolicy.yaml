# Makes the API server reject reservations and subnets that spec.access of the
# ClusterProviderConfig "teams" does not allow. Without this policy, they are accepted and report
# NotAllowed.
#
# Create one binding for each ClusterProviderConfig that has spec.access. A binding checks only the
# resources that refer to its ClusterProviderConfig. The policy skips subnetId, because only the
# provider knows the prefix of an ID.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: keareservation-access
spec:
  failurePolicy: Fail
  paramKind:
    apiVersion: kea.crossplane.io/v1alpha1
    kind: ClusterProviderConfig
  matchConstraints:
    resourceRules:
    - apiGroups: [kea.crossplane.io]
      apiVersions: [v1alpha1]
      operations: [CREATE, UPDATE]
      resources: [keareservations, keareservation6s, keasubnets, keasubnet6s]
  matchConditions:
  # Always allow updates to terminating resources, so that their finalizers can be removed.
  - name: not-deleting
    expression: "!has(object.metadata.deletionTimestamp)"
  - name: by-prefix
    expression: has(object.spec.forProvider.subnet)
  variables:
  - name: labels
    expression: "has(namespaceObject.metadata.labels) ? namespaceObject.metadata.labels : {}"
  - name: refers
    expression: object.spec.providerConfigRef.kind == 'ClusterProviderConfig' && object.spec.providerConfigRef.name == params.metadata.name
  - name: entries
    expression: "has(params.spec.access) ? params.spec.access : []"
  - name: own
    expression: >-
      variables.entries.filter(a, !has(a.namespaces) || (
      (!has(a.namespaces.matchLabels) || a.namespaces.matchLabels.all(k, k in variables.labels && variables.labels[k] == a.namespaces.matchLabels[k])) &&
      (!has(a.namespaces.matchExpressions) || a.namespaces.matchExpressions.all(e,
      e.operator == 'Exists' ? e.key in variables.labels :
      e.operator == 'DoesNotExist' ? !(e.key in variables.labels) :
      e.operator == 'In' ? e.key in variables.labels && variables.labels[e.key] in e.values :
      !(e.key in variables.labels) || !(variables.labels[e.key] in e.values)))))
  validations:
  # containsCIDR would be shorter, but it returns wrong results in Kubernetes 1.31.
  - expression: >-
      !variables.refers || size(variables.entries) == 0 ||
      variables.own.exists(a, (!object.kind.startsWith('KeaSubnet') || (has(a.manageSubnets) && a.manageSubnets)) &&
      (!has(a.subnets) || a.subnets.exists(p,
      cidr(p).containsIP(cidr(object.spec.forProvider.subnet).ip()) &&
      cidr(p).prefixLength() <= cidr(object.spec.forProvider.subnet).prefixLength())))
    messageExpression: "'namespace ' + namespaceObject.metadata.name + (object.kind.startsWith('KeaSubnet') ? ' may not manage ' : ' may not use ') + object.spec.forProvider.subnet + ' of ClusterProviderConfig ' + params.metadata.name"
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: keareservation-access-teams
spec:
  policyName: keareservation-access
  validationActions: [Deny]
  paramRef:
    name: teams
    # If the ClusterProviderConfig does not exist, there is nothing to protect.
    parameterNotFoundAction: Allow
