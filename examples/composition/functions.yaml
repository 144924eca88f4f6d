# The pipeline's two functions. Replace registry.example.com with your registry for Crossplane's
# packages, and choose the versions that you want.
apiVersion: pkg.crossplane.io/v1
kind: Function
metadata:
  name: function-patch-and-transform
spec:
  package: registry.example.com/crossplane-contrib/function-patch-and-transform:v0.10.8
---
apiVersion: pkg.crossplane.io/v1
kind: Function
metadata:
  name: function-auto-ready
spec:
  package: registry.example.com/crossplane-contrib/function-auto-ready:v0.6.0
