// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
)

// IsUser reports whether a resource needs its provider configuration to delete its object from Kea.
// A resource that is not allowed counts only if its object was created.
func IsUser(k ControllerKind, r Resource) bool {
	return meta.FinalizerExists(r, managed.FinalizerName) && !k.Past(r).NeverAllowed()
}

// IsNewUser reports whether a resource has yet to start using its provider configuration. A terminating
// configuration accepts no new users.
func IsNewUser(k ControllerKind, r Resource) bool { return !IsUser(k, r) || k.Past(r).IsNew() }
