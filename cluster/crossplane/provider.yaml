# SPDX-License-Identifier: Apache-2.0
apiVersion: pkg.crossplane.io/v1
kind: Provider
metadata:
  name: provider-kea
spec:
  package: REGISTRY/provider-kea:VERSION
  packagePullPolicy: IfNotPresent # version tags are never overwritten
  revisionActivationPolicy: Automatic
  revisionHistoryLimit: 1 # keep the previous revision for rollback
  runtimeConfigRef:
    name: provider-kea
