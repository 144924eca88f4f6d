// SPDX-License-Identifier: Apache-2.0

// Package gate runs each part of the provider only while the part's CRDs are served and its
// permissions are granted. Any of these can be missing when the provider starts:
//   - The provider's own CRDs and roles may be applied shortly after the Deployment.
//   - Crossplane creates the CRD of a managed resource only when it is activated (safe-start).
//   - VitiStack's CRDs are installed with VitiStack.
//   - A user applies the ClusterRole for the permissions that Crossplane does not grant.
//
// controller-runtime's manager cannot wait for them, because it exits when an informer fails to
// sync. crossplane-runtime's gate does not fit either: it watches every CRD in the cluster, never
// closes again, and does not check permissions.
//
//	CRD informers ──changed──┐             ┌──▶ supervise(part) ──▶ Part.Run
//	  (crds.go)              ├──▶ changed ─┼──▶ supervise(part) ──▶ Part.Run
//	  └──ask──▶ reviewLoop ──┘  (channel   └──▶ ...
//	   (permission.go) │         that is closed)
//	                   └──▶ permissionReport ──▶ log, Announce
//
// Concurrency:
//   - Start runs reviewLoop, up to three goroutines per part, and two per CRD. It returns when all of them
//     have exited.
//   - Gate.mu guards granted, required and changed. No other code is called while it is held.
//   - parts and needs are set before Start and are read-only afterwards.
//   - Closing changed wakes all parts, which then check their needs again.
//   - Each permissionReport and repeatLogger is used by a single goroutine.
package gate
