// SPDX-License-Identifier: Apache-2.0

// Package cached contains helpers for informer caches that hold tens of thousands of objects:
//   - [Share] and [Index] reduce the memory used by objects and by indexes.
//   - [Writes] makes a read from the cache wait for the provider's own last write.
//   - [SharedCache] lets controllers start and stop independently on one cache.
//
// Everything in this package is safe for concurrent use.
package cached
