// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"sigs.k8s.io/controller-runtime/pkg/cache"

	"github.com/vitistack/provider-kea/internal/connection"
)

// Usage keeps a provider configuration from being deleted while resources use it.
type Usage interface {
	// Register adds a kind before the manager starts. The returned function starts counting the kind's users.
	Register(Kind) (count func(context.Context, cache.Informers) error)
	// Begin protects a configuration until end is called, or returns an error if it is being deleted.
	Begin(connection.Ref, resource.ProviderConfig) (end func(), err error)
}

// IsUser reports whether a resource needs its provider configuration to delete its object from Kea.
// A resource that is not allowed counts only if its object was created.
func IsUser(k ControllerKind, r Resource) bool {
	return meta.FinalizerExists(r, managed.FinalizerName) && !k.Past(r).NeverAllowed()
}

// IsNewUser reports whether a resource has yet to start using its provider configuration. A terminating
// configuration accepts no new users.
func IsNewUser(k ControllerKind, r Resource) bool { return !IsUser(k, r) || k.Past(r).IsNew() }
