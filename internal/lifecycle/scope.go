// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
)

// kindController is what the parts of a kind's controller share.
type kindController struct {
	kind   kind
	lister *lister
	// reader reads from caches.
	reader   client.Reader
	sets     *connection.Sets
	usage    *UsageTracker
	labels   labeler
	shard    connection.Shard
	enqueuer *enqueuer
}

// serves reports whether a resource is served by this process: its provider configuration is in the shard. Others are left
// alone, even while they are being deleted. That is decided when a resource is reconciled, since its provider configuration
// may have moved to another shard after it was enqueued.
func (c *kindController) serves(ctx context.Context, r Resource) (bool, error) {
	return c.shard.Serves(ctx, c.reader, connection.RefOf(r))
}

// mayServe is like serves, but true after an error.
func (c *kindController) mayServe(ctx context.Context, r Resource) bool {
	serves, err := c.serves(ctx, r)
	return serves || err != nil
}

// readWait is how long a worker waits for a provider configuration that was created just now: no longer, since it may be
// that it cannot be read.
const readWait = 2 * time.Second

// connect returns the scope of a reconcile. It waits until the provider configuration has been read, and for its servers only
// if that was done just now; not for a resource that may not use them. The configuration is not deleted before end is called:
// the resource has its finalizer then.
func (c *kindController) connect(ctx context.Context, r Resource) (s Scope, end func(), err error) {
	ref, deleted := connection.RefOf(r), meta.WasDeleted(r)
	end = func() {}
	pc, err := configOf(ctx, c.reader, ref)
	if err != nil {
		return Scope{}, end, err
	}
	grant, err := c.grantOf(ctx, pc, r.GetNamespace())
	if err != nil && deleted {
		grant, err = ownership.Grant{Limited: true}, nil // What has its mark is released without any rights.
	}
	if err != nil {
		return Scope{}, end, err
	}
	subnet, _ := c.kind.subnet(r) // What is wrong with it is reported later.
	if grant.Denies(subnet) && !deleted {
		running, _ := c.sets.Running(ref)
		return c.scope(ctx, r, running, grant), end, nil
	}
	// One that may not use the configuration must not keep it from being deleted, and a subnet-id does not tell that yet.
	begin := func() error {
		if deleted || !c.kind.isNew(r) {
			return nil
		}
		done, err := c.usage.Begin(ref, pc)
		if err == nil {
			end = done
		}
		return err
	}
	if !grant.NeedsPrefix(subnet) {
		if err := begin(); err != nil {
			return Scope{}, end, err
		}
	}
	servers, err := c.serversOf(ctx, ref)
	if err != nil {
		return Scope{}, end, err
	}
	if grant.NeedsPrefix(subnet) && servers.Allows(subnet, grant) {
		err = begin()
	}
	return c.scope(ctx, r, servers, grant), end, err
}

// serversOf returns the servers of a provider configuration.
func (c *kindController) serversOf(ctx context.Context, ref connection.Ref) (*servers.Set, error) {
	read, cancel := context.WithTimeout(ctx, readWait)
	defer cancel()
	set, err := c.sets.Get(read, ref)
	if err != nil {
		return nil, err
	}
	set.AwaitTried(ctx) // Only where the group was opened just now: see untilTried.
	return set, nil
}

// scopeNow returns the scope of a new resource without waiting; not ok if no servers run, or if it may not use its subnet.
func (c *kindController) scopeNow(ctx context.Context, r Resource) (s Scope, ok bool) {
	ref := connection.RefOf(r)
	running, ok := c.sets.Running(ref)
	subnet, err := c.kind.subnet(r)
	if !ok || err != nil {
		return Scope{}, false
	}
	pc, err := configOf(ctx, c.reader, ref)
	if err != nil {
		return Scope{}, false
	}
	grant, err := c.grantOf(ctx, pc, r.GetNamespace())
	return c.scope(ctx, r, running, grant), err == nil && !grant.Denies(subnet)
}

func (c *kindController) scope(ctx context.Context, r Resource, servers *servers.Set, grant ownership.Grant) Scope {
	return Scope{
		Servers: servers, Grant: grant,
		CheckNew: func() error {
			if !c.kind.isNew(r) {
				return nil
			}
			if err := c.sets.CheckNew(connection.RefOf(r), c.kind.externalKey(r)); err != nil {
				return &WaitError{err}
			}
			return nil
		},
		Admits: func(other Resource) bool {
			if !c.kind.isNew(other) {
				return true
			}
			pc, err := configOf(ctx, c.reader, connection.RefOf(other))
			return err == nil && !meta.WasDeleted(pc) // One that is being deleted gets no new users.
		},
	}
}

// configMissingError is that of a provider configuration that does not exist.
type configMissingError struct{ ref connection.Ref }

// Error implements error.
func (e configMissingError) Error() string {
	return fmt.Sprintf("cannot find %s: create it, or correct spec.providerConfigRef", e.ref)
}

func isConfigMissing(err error) bool {
	_, missing := errors.AsType[configMissingError](err)
	return missing
}

// configOf returns a provider configuration; the error for a missing one names it.
func configOf(ctx context.Context, c client.Reader, ref connection.Ref) (resource.ProviderConfig, error) {
	pc := ref.Empty()
	if pc == nil {
		return nil, fmt.Errorf("cannot use spec.providerConfigRef.kind %q: it must be %s or %s", ref.Kind, v1alpha1.ClusterProviderConfigKind, v1alpha1.ProviderConfigKind)
	}
	err := c.Get(ctx, types.NamespacedName{Namespace: ref.Namespace, Name: ref.Name}, pc)
	if kerrors.IsNotFound(err) {
		return nil, configMissingError{ref: ref}
	}
	if err != nil {
		return nil, fmt.Errorf("cannot get %s: %w", ref, err)
	}
	return pc, nil
}
