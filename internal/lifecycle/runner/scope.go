// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
)

// readWait is how long a worker waits for the servers of a new provider configuration. It is short
// because the configuration may be unusable.
const readWait = 2 * time.Second

// openScope is a ScopeOpener. It waits briefly for the servers of a new ProviderConfig, unless the
// resource may not use them.
func (c *kindController) openScope(ctx context.Context, r lifecycle.Resource) (lifecycle.Scope, error) {
	ref := connection.RefOf(r)
	deleted := meta.WasDeleted(r)
	var unconfirmed error
	if deleted {
		switch effect, err := c.effectOf(ctx, r); {
		case err != nil:
			return lifecycle.Scope{}, fmt.Errorf("nothing is deleted from Kea: %w", err)
		case effect == leavesOrphan:
			return lifecycle.Scope{}, errLeavesOrphan
		case effect == awaitsOwner:
			unconfirmed = ownerAwaitedError{
				object:    c.kind.Info().Object,
				owner:     metav1.GetControllerOf(r),
				mayDelete: lifecycle.Allows(r, xpv2.ManagementActionDelete),
			}
		}
	}
	pc, err := configOf(ctx, c.reader, ref)
	if isConfigMissing(err) {
		for _, kind := range []string{v1alpha1.ClusterProviderConfigKind, v1alpha1.ProviderConfigKind} {
			sameName := connection.Ref{Kind: kind, Name: ref.Name}.In(r.GetNamespace())
			if _, otherErr := configOf(ctx, c.reader, sameName); otherErr == nil && kind != ref.Kind {
				err = connection.NotFoundError{Ref: ref, OtherKind: kind}
			}
		}
	}
	if err != nil {
		return lifecycle.Scope{}, err
	}
	grant, err := c.grantOf(ctx, pc, r.GetNamespace())
	if err != nil {
		if !deleted {
			return lifecycle.Scope{}, err
		}
		grant = ownership.Grant{Limited: true} // A resource needs no rights to delete its own object.
	}
	s := c.scope(ctx, r, nil, grant)
	if deleted {
		s.NoSuccessorPossible = c.namespaces.isDeleted(ctx, r.GetNamespace()) || c.crds.IsTerminating(c.kind.Info().CRD)
	}
	s.Unconfirmed = unconfirmed
	subnet, _ := c.kind.Subnet(r) // The connector reports an invalid subnet.
	if grant.Denies(subnet) && !deleted {
		s.Servers, _ = c.sets.Running(ref)
		return s, nil
	}
	// Only a resource that may use its subnet protects the ProviderConfig. If the resource names the
	// subnet by its ID, the servers must resolve the ID first.
	isNew := !deleted && lifecycle.IsNewUser(c.kind, r)
	if isNew && !grant.NeedsPrefix(subnet) {
		s.EndUsage, err = c.usage.Begin(ref, pc)
		if err != nil {
			return lifecycle.Scope{}, err
		}
	}
	s.Servers, err = c.serversOf(ctx, ref)
	if err != nil {
		s.Close()
		return lifecycle.Scope{}, err
	}
	if isNew && grant.NeedsPrefix(subnet) && s.Servers.Allows(subnet, grant) {
		s.EndUsage, err = c.usage.Begin(ref, pc)
	}
	return s, err
}

// serversOf returns the servers of a provider configuration.
func (c *kindController) serversOf(ctx context.Context, ref connection.Ref) (*servers.Set, error) {
	read, cancel := context.WithTimeout(ctx, readWait)
	defer cancel()
	set, err := c.sets.Get(read, ref)
	if err != nil {
		return nil, err
	}
	set.AwaitTried(ctx) // Waits only if the set was just opened: see untilTried.
	return set, nil
}

// scopeNow returns the scope of a new resource without waiting. It returns false if the servers are
// not running or the resource may not use its subnet.
func (c *kindController) scopeNow(ctx context.Context, r lifecycle.Resource) (s lifecycle.Scope, ok bool) {
	ref := connection.RefOf(r)
	running, ok := c.sets.Running(ref)
	subnet, err := c.kind.Subnet(r)
	if !ok || err != nil {
		return lifecycle.Scope{}, false
	}
	pc, err := configOf(ctx, c.reader, ref)
	if err != nil {
		return lifecycle.Scope{}, false
	}
	grant, err := c.grantOf(ctx, pc, r.GetNamespace())
	allowed := err == nil && !grant.Denies(subnet)
	return c.scope(ctx, r, running, grant), allowed
}

func (c *kindController) scope(ctx context.Context, r lifecycle.Resource, servers *servers.Set, grant ownership.Grant) lifecycle.Scope {
	return lifecycle.Scope{
		Servers: servers,
		Grant:   grant,
		CheckNew: func() error {
			if !lifecycle.IsNewUser(c.kind, r) {
				return nil
			}
			if err := c.sets.CheckNew(connection.RefOf(r), c.kind.ExternalKey(r)); err != nil {
				return &lifecycle.WaitError{Err: err}
			}
			return nil
		},
		MayUse: func(other lifecycle.Resource, subnet netip.Prefix) bool {
			_, allowed := c.rightsOf(ctx, other, subnet)
			return allowed
		},
		MayTakeOver: func(other lifecycle.Resource, subnet netip.Prefix) bool {
			policy, _ := c.rightsOf(ctx, other, subnet)
			return policy == ownership.TakeAny
		},
		Admits: func(other lifecycle.Resource) bool {
			if !lifecycle.IsNewUser(c.kind, other) {
				return true
			}
			pc, err := configOf(ctx, c.reader, connection.RefOf(other))
			return err == nil && !meta.WasDeleted(pc) // A terminating configuration accepts no new users.
		},
	}
}

// rightsOf returns a resource's adoption policy in a subnet, and whether it may use the subnet. A resource
// whose rights cannot be determined has none.
func (c *kindController) rightsOf(ctx context.Context, r lifecycle.Resource, subnet netip.Prefix) (ownership.Takeover, bool) {
	pc, err := configOf(ctx, c.reader, connection.RefOf(r))
	if err != nil {
		return ownership.TakeNothing, false
	}
	grant, err := c.grantOf(ctx, pc, r.GetNamespace())
	if err != nil {
		return ownership.TakeNothing, false
	}
	return grant.Allows(subnet)
}

func isConfigMissing(err error) bool {
	_, missing := errors.AsType[connection.NotFoundError](err)
	return missing
}

// configOf returns a provider configuration, or a connection.NotFoundError if it does not exist. The
// result shares memory with the cache and must not be modified.
func configOf(ctx context.Context, c client.Reader, ref connection.Ref) (resource.ProviderConfig, error) {
	pc := ref.Empty()
	if pc == nil {
		return nil, fmt.Errorf("cannot use spec.providerConfigRef.kind %q: it must be %s or %s",
			ref.Kind, v1alpha1.ClusterProviderConfigKind, v1alpha1.ProviderConfigKind)
	}
	err := c.Get(ctx, types.NamespacedName{Namespace: ref.Namespace, Name: ref.Name}, pc, client.UnsafeDisableDeepCopy)
	if kerrors.IsNotFound(err) {
		return nil, connection.NotFoundError{Ref: ref}
	}
	if err != nil {
		return nil, fmt.Errorf("cannot get %s: %w", ref, err)
	}
	return pc, nil
}
