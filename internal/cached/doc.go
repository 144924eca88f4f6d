// SPDX-License-Identifier: Apache-2.0

// Package cached keeps informer caches of tens of thousands of Kubernetes objects small, and reads them:
//
//	API server ──▶ Share ──▶ store of an informer ◀── Index.Find ── controllers
//
// Writes remembers the provider's own last writes until the caches have them. SharedCache lets a controller that ends leave a
// cache that goes on.
//
// Find returns the store's objects, which must not be changed. Everything here may be used by several
// goroutines at once.
package cached
