# SPDX-License-Identifier: Apache-2.0
---
apiVersion: meta.pkg.crossplane.io/v1
kind: Function
metadata:
  name: function-go-templating
  annotations:
    meta.crossplane.io/maintainer: Crossplane Maintainers <info@crossplane.io>
    meta.crossplane.io/source: github.com/crossplane-contrib/function-go-templating
    meta.crossplane.io/license: Apache-2.0
    meta.crossplane.io/description: Composes resources from Go templates. Packaged for provider-kea's tests.
spec:
  capabilities:
  - composition
