// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"context"
	"errors"
	"slices"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/dryrun"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// maxReconciles bounds the reconciles of one resource, and so the time for a pathological input.
const maxReconciles = 16

// A planner reconciles the resources of one kind until nothing changes any more.
type planner[T lifecycle.Resource] struct {
	Options

	// set contains the servers of the kind. If it is nil, all items of the kind have an action.
	set  *servers.Set
	kind lifecycle.Kind[T]
	// topics returns what a resource depends on in Kea.
	topics func(T) []mirror.Topic

	// rivals contains all known resources by their external key.
	rivals map[mirror.Topic][]T
	// claimants contains the resources that name an address, by the topic of the address. An
	// allocation skips these addresses, even if their resources are planned later or not at all.
	claimants map[mirror.Topic][]T
	// dependents contains the reconciled items that a change of a topic may affect.
	dependents map[mirror.Topic][]*item
	grants     map[string]ownership.Grant
	queue      []*item
}

func newPlanner[T lifecycle.Resource](o Options, set *servers.Set,
	kind func(*connection.Sets, lifecycle.Finder[T]) lifecycle.Kind[T], topics func(T) []mirror.Topic,
) *planner[T] {
	p := &planner[T]{
		Options: o, set: set, topics: topics,
		rivals: map[mirror.Topic][]T{}, claimants: map[mirror.Topic][]T{},
		dependents: map[mirror.Topic][]*item{}, grants: map[string]ownership.Grant{},
	}
	p.kind = kind(connection.NewSets(), p)
	return p
}

// With implements lifecycle.Finder.
func (p *planner[T]) With(topic mirror.Topic) []T {
	if rivals, isKey := p.rivals[topic]; isKey {
		return rivals
	}
	return p.claimants[topic]
}

// run plans the items of the planner's kind that have no action yet. others are resources that
// exist but are not planned. The context must carry a dry run.
func (p *planner[T]) run(ctx context.Context, items []*item, others []lifecycle.Resource) {
	for _, r := range others {
		p.index(r)
	}
	// Resources with the adopt annotation come first, because they would take over the objects that
	// their rivals had just written.
	for _, adopts := range []bool{true, false} {
		for _, it := range items {
			if lifecycle.Adopts(it.resource) == adopts && p.index(it.resource) && it.entry.Action == "" {
				p.enqueue(it)
			}
		}
	}
	p.drain(ctx)
	// A resource that moves frees its address. An allocation frees none, so one retry is sufficient.
	for _, it := range items {
		if _, own := it.resource.(T); own && it.entry.Reason == string(v1alpha1.ReasonNoFreeAddress) {
			p.enqueue(it)
		}
	}
	p.drain(ctx)
}

// drain reconciles the queued items until the queue is empty.
func (p *planner[T]) drain(ctx context.Context) {
	for len(p.queue) > 0 && ctx.Err() == nil {
		it := p.queue[0]
		p.queue, it.queued = p.queue[1:], false
		p.reconcile(ctx, it)
	}
}

// index reports whether a resource has the planner's kind, and lets With find the resource if so.
func (p *planner[T]) index(r lifecycle.Resource) bool {
	mg, ok := r.(T)
	if !ok {
		return false
	}
	key := p.kind.ExternalKey(mg)
	p.rivals[key] = append(p.rivals[key], mg)
	if subnet, err := p.kind.Subnet(mg); err != nil || p.grantOf(mg.GetNamespace()).Denies(subnet) {
		return true // A resource cannot claim addresses in a subnet that it may not use.
	}
	for _, topic := range p.topics(mg) {
		if topic != key && !topic.IsSubnet() {
			p.claimants[topic] = append(p.claimants[topic], mg)
		}
	}
	return true
}

// endClaim removes a resource from the claimants of an address that its write has reserved or freed.
// The mirror now shows whether the address is in use, whereas the resource's status is outdated.
func (p *planner[T]) endClaim(mg T, address mirror.Topic) {
	isSelf := func(other T) bool {
		return other.GetName() == mg.GetName() && other.GetNamespace() == mg.GetNamespace()
	}
	if p.claimants[address] = slices.DeleteFunc(p.claimants[address], isSelf); len(p.claimants[address]) == 0 {
		delete(p.claimants, address)
	}
}

func (p *planner[T]) enqueue(items ...*item) {
	for _, it := range items {
		if !it.queued && it.reconciles < maxReconciles {
			p.queue, it.queued = append(p.queue, it), true
		}
	}
}

// wake enqueues the items that depend on a topic. They register again when they are reconciled.
func (p *planner[T]) wake(topic mirror.Topic) {
	p.enqueue(p.dependents[topic]...)
	delete(p.dependents, topic)
}

func (p *planner[T]) reconcile(ctx context.Context, it *item) {
	run := dryrun.From(ctx)
	run.Write = dryrun.Write{}
	mg := it.resource.(T)
	key := p.kind.ExternalKey(mg)
	contested := len(p.rivals[key]) > 1
	if !contested {
		// Rivals read each other's status. Any other status is needed only while the resource is
		// blocked, and keeping it would double the memory of a large plan.
		mg = mg.DeepCopyObject().(T)
	}
	outcome, err := p.kind.ReconcileOnce(ctx, mg, p.set, p.grantOf(mg.GetNamespace()), p.ManagementPolicies)
	if _, invalid := errors.AsType[*lifecycle.SpecError](err); invalid {
		mg.SetConditions(xpv2.ReconcileError(err))
	}
	result := reconciled{resource: mg, observed: p.kind.CreationState(mg) == lifecycle.Created, write: run.Write, outcome: outcome, err: err}
	entry := result.entry(it.entry.Reference)
	reasonChanged := entry.Reason != it.entry.Reason
	it.entry.update(entry)
	it.claims, it.addresses = claimsOf(mg), addressesOf(mg)
	it.reconciles++

	if contested && (len(run.Write.Servers) > 0 || lifecycle.Adopts(mg) && reasonChanged) {
		p.wake(key)
	}
	for topic := range run.Write.Changes.Topics {
		if !topic.IsSubnet() { // A plan never removes a subnet.
			p.endClaim(mg, topic)
			p.wake(topic)
		}
	}
	switch {
	case entry.Action == Blocked:
		it.resource = mg
		for _, topic := range p.topics(mg) {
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
func (p *planner[T]) grantOf(namespace string) ownership.Grant {
	if p.Cluster == nil {
		// The servers were read before the cluster UID was known, so Mirror.Owners needs the UID to find
		// the deleted resource that a manifest inherits from.
		return ownership.Grant{FormerClusters: []string{p.Servers.Cluster}}
	}
	grant, known := p.grants[namespace]
	if !known {
		grant = connection.GrantOf(p.Cluster.config.Access, p.Cluster.labelsOf(namespace), p.kind.Allows)
		grant.FormerClusters = p.Cluster.config.FormerClusterUIDs
		p.grants[namespace] = grant
	}
	return grant
}
