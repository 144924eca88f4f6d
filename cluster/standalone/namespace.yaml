# SPDX-License-Identifier: Apache-2.0
apiVersion: v1
kind: Namespace
metadata:
  name: provider-kea
  labels:
    # The provider meets the strictest Pod Security Standard.
    pod-security.kubernetes.io/enforce: restricted
