// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"net/netip"

	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
)

// A Scope contains the servers and the rights that one reconcile may use.
type Scope struct {
	// Servers are the servers of the ProviderConfig. They can be nil if the resource may not use its
	// subnet.
	Servers *servers.Set
	// Grant contains the rights of the resource's namespace.
	Grant ownership.Grant
	// NoSuccessorPossible means that the resource is deleted together with its namespace or its CRD.
	NoSuccessorPossible bool
	// Unconfirmed is set if the resource was deleted because its owner's CRD was. Delete must then do nothing but
	// run a [Keep], which returns this error.
	Unconfirmed error
	// CheckNew returns an error if the resource is new and the ProviderConfig accepts no new objects.
	// The resource is enqueued when the error changes.
	CheckNew func() error
	// Admits reports whether another resource of the kind uses its ProviderConfig, or may start to.
	Admits func(Resource) bool
	// MayUse reports whether another resource of the kind has access to a subnet.
	MayUse func(Resource, netip.Prefix) bool
	// MayTakeOver reports whether another resource of the kind has the adoption policy Any in a subnet.
	MayTakeOver func(Resource, netip.Prefix) bool

	// EndUsage is set if the scope keeps the ProviderConfig from being deleted.
	EndUsage func()
}

// Close ends the scope. From then on, only the resource's finalizer protects its ProviderConfig.
func (s Scope) Close() {
	if s.EndUsage != nil {
		s.EndUsage()
	}
}

// A ScopeOpener returns the scope of a resource. The caller must close the scope.
type ScopeOpener func(context.Context, Resource) (Scope, error)
