// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"context"
	"errors"
	"net/netip"
	"slices"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/runner"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/dryrun"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// maxReconciles bounds the reconciles of one resource, and so the time for a pathological input.
const maxReconciles = 16

// A planner reconciles the resources of one kind until nothing changes any more.
type planner struct {
	Options

	// set contains the servers of the kind. If it is nil, all items of the kind have an action.
	set  *servers.Set
	kind lifecycle.Kind

	// rivals contains all known resources by their external key.
	rivals map[mirror.Topic][]lifecycle.Resource
	// requesters contains the resources that name an address, by the topic of the address. An
	// allocation skips these addresses, even if their resources are planned later or not at all.
	requesters map[mirror.Topic][]lifecycle.Resource
	// dependents contains the reconciled items that a change of a topic may affect.
	dependents map[mirror.Topic][]*item
	grants     map[string]ownership.Grant
	queue      []*item
}

func newPlanner(o Options, k lifecycle.Kind) *planner {
	return &planner{
		Options:    o,
		kind:       k,
		set:        o.serversOf(k.Info().Family),
		rivals:     map[mirror.Topic][]lifecycle.Resource{},
		requesters: map[mirror.Topic][]lifecycle.Resource{},
		dependents: map[mirror.Topic][]*item{},
		grants:     map[string]ownership.Grant{},
	}
}

// With implements lifecycle.Finder.
func (p *planner) With(topic mirror.Topic) []lifecycle.Resource {
	if rivals, isKey := p.rivals[topic]; isKey {
		return rivals
	}
	return p.requesters[topic]
}

// run plans the items of the planner's kind that have no action yet. others are resources that
// exist but are not planned.
func (p *planner) run(ctx context.Context, items []*item, others []lifecycle.Resource) {
	for _, r := range others {
		if p.isOwnKind(r) {
			p.index(r)
		}
	}
	// Resources with the adopt annotation come first, because they would take over the objects that
	// their rivals had just written.
	var adopting, rest []*item
	for _, it := range items {
		if !p.isOwnKind(it.resource) {
			continue
		}
		if lifecycle.Adopts(it.resource) {
			adopting = append(adopting, it)
		} else {
			rest = append(rest, it)
		}
	}
	for _, it := range slices.Concat(adopting, rest) {
		p.index(it.resource)
		if it.entry.Action == "" {
			p.enqueue(it)
		}
	}
	p.drain(ctx)
	// A resource that moves frees its address. An allocation frees none, so one retry is sufficient.
	for _, it := range items {
		if it.kind == p.kind && it.entry.Reason == string(v1alpha1.ReasonNoFreeAddress) {
			p.enqueue(it)
		}
	}
	p.drain(ctx)
}

// drain reconciles the queued items until the queue is empty.
func (p *planner) drain(ctx context.Context) {
	for len(p.queue) > 0 && ctx.Err() == nil {
		it := p.queue[0]
		p.queue = p.queue[1:]
		it.queued = false
		p.reconcile(ctx, it)
	}
}

func (p *planner) isOwnKind(mg lifecycle.Resource) bool {
	return lifecycle.KindName(mg) == p.kind.Info().Name
}

// index lets With find a resource of the planner's kind.
func (p *planner) index(mg lifecycle.Resource) {
	key := p.kind.ExternalKey(mg)
	p.rivals[key] = append(p.rivals[key], mg)
	subnet, err := p.kind.Subnet(mg)
	if err != nil || p.grantOf(mg.GetNamespace()).Denies(subnet) {
		return // A resource cannot claim addresses in a subnet that it may not use.
	}
	for _, topic := range p.kind.Topics(mg) {
		if topic != key && !topic.IsSubnet() {
			p.requesters[topic] = append(p.requesters[topic], mg)
		}
	}
}

// endRequest removes a resource from the requesters of an address that its write has freed.
// The mirror now shows whether the address is in use, whereas the resource's status is outdated.
func (p *planner) endRequest(mg lifecycle.Resource, address mirror.Topic) {
	isSelf := func(other lifecycle.Resource) bool {
		return other.GetName() == mg.GetName() && other.GetNamespace() == mg.GetNamespace()
	}
	p.requesters[address] = slices.DeleteFunc(p.requesters[address], isSelf)
	if len(p.requesters[address]) == 0 {
		delete(p.requesters, address)
	}
}

func (p *planner) enqueue(items ...*item) {
	for _, it := range items {
		if !it.queued && it.reconciles < maxReconciles {
			p.queue = append(p.queue, it)
			it.queued = true
		}
	}
}

// wake enqueues the items that depend on a topic. They register again when they are reconciled.
func (p *planner) wake(topic mirror.Topic) {
	p.enqueue(p.dependents[topic]...)
	delete(p.dependents, topic)
}

func (p *planner) reconcile(ctx context.Context, it *item) {
	run := p.set.DryRun
	run.Write = dryrun.Write{}
	mg := it.resource
	key := p.kind.ExternalKey(mg)
	contested := len(p.rivals[key]) > 1
	if !contested {
		// Rivals read each other's status. Any other status is needed only while the resource is
		// blocked, and keeping it would double the memory of a large plan.
		mg = mg.DeepCopyObject().(lifecycle.Resource)
	}
	outcome, err := runner.ReconcileOnce(ctx, p.kind, p, mg, p.set, p.grantOf(mg.GetNamespace()), p.ManagementPolicies)
	if _, invalid := errors.AsType[*runner.SpecError](err); invalid {
		mg.SetConditions(xpv2.ReconcileError(err))
	}
	result := reconciled{
		resource: mg,
		object:   p.kind.Describe(mg),
		observed: p.kind.Past(mg).Existed,
		write:    run.Write,
		outcome:  outcome,
		err:      err,
	}
	entry := result.entry(it.entry.Reference)
	reasonChanged := entry.Reason != it.entry.Reason
	it.entry.update(entry)
	it.object = result.object
	if run.Write.OverridesFile {
		it.overridesFile = true
	}
	it.reconciles++

	if contested {
		wrote := len(run.Write.Servers) > 0
		adoptionChanged := reasonChanged && lifecycle.Adopts(mg)
		if wrote || adoptionChanged {
			p.wake(key)
		}
	}
	for topic := range run.Write.Changes.Topics {
		if topic.IsSubnet() {
			continue // Pruning removes subnets before any reconcile.
		}
		isReserved := func(a netip.Addr) bool { return mirror.AddressTopic(a) == topic }
		if !slices.ContainsFunc(result.object.Addresses, isReserved) {
			p.endRequest(mg, topic)
		}
		p.wake(topic)
	}
	switch {
	case entry.Action == Blocked:
		it.resource = mg
		for _, topic := range p.kind.Topics(mg) {
			p.dependents[topic] = append(p.dependents[topic], it)
		}
		if reasonChanged && result.observed {
			p.enqueue(it) // The new status lets the resource restore its object on servers that lack it.
		}
	case contested:
		p.dependents[key] = append(p.dependents[key], it)
	}
}

// grantOf returns the rights of a namespace. Without a cluster, everything is allowed.
func (p *planner) grantOf(namespace string) ownership.Grant {
	if p.Cluster == nil {
		// The servers were read before the cluster UID was known, so Mirror.Owners needs the UID to find
		// the deleted resource that a manifest inherits from.
		return ownership.Grant{FormerClusters: []string{p.Servers.Cluster}}
	}
	grant, known := p.grants[namespace]
	if !known {
		grant = p.Cluster.grantOf(p.kind, namespace)
		p.grants[namespace] = grant
	}
	return grant
}
