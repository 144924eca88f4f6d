// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"encoding/json"
	"hash/maphash"
	"slices"
	"sync"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"k8s.io/apimachinery/pkg/types"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// The status records what a resource already has in Kea, and a resource may keep what spec.access would refuse as
// new. Crossplane's role crossplane-edit lets a tenant write the status. Under spec.access, the provider therefore
// uses only a status that it has written, or that a resource had when the provider began to use its servers.
// cluster/crossplane/statuspolicy.yaml protects the latter.

// ownStatuses recognizes the statuses that the provider has written. It is safe for concurrent use.
type ownStatuses struct {
	seed maphash.Seed

	mu    sync.Mutex // guards byUID
	byUID map[types.UID]statusRecord
}

// A statusRecord describes the status of one resource.
type statusRecord struct {
	// servers is when the resource's set of servers was created. Another shard may write the status between two sets.
	servers time.Time
	// digests has more than one entry from the start of a write, or a change of the CRD, until a write is confirmed.
	digests []uint64
	// version is the resourceVersion that last had a recorded status. The same version can return with fewer
	// fields, because the API server prunes each object that it reads with the current CRD.
	version string
	// moved means that the status describes the servers of the resource's previous provider configuration.
	moved bool
}

func (r *statusRecord) addDigest(digest uint64) {
	if !slices.Contains(r.digests, digest) { // A write that keeps failing repeats its status.
		r.digests = append(r.digests, digest)
	}
}

func newOwnStatuses() *ownStatuses {
	return &ownStatuses{seed: maphash.MakeSeed(), byUID: map[types.UID]statusRecord{}}
}

// digestOf covers the parts of a status that grant rights. Conditions grant none, except in a status of version
// 0.6 or earlier.
func (o *ownStatuses) digestOf(r lifecycle.Resource) uint64 {
	raw, _ := json.Marshal(atProviderOf(r).Addr().Interface()) // A status consists of JSON's types.
	if !hasManagement(r) {
		conditions, _ := json.Marshal([]xpv2.Condition{r.GetCondition(xpv2.TypeReady), r.GetCondition(v1alpha1.TypeReplicated)})
		raw = append(raw, conditions...)
	}
	return maphash.Bytes(o.seed, raw)
}

// contains reports whether a resource's status is a recorded one. Without a record, it accepts and records the
// status of a resource that is older than its set of servers.
func (o *ownStatuses) contains(r lifecycle.Resource, servers time.Time) bool {
	digest := o.digestOf(r)
	o.mu.Lock()
	defer o.mu.Unlock()
	if record := o.byUID[r.GetUID()]; record.moved || record.servers.Equal(servers) {
		isUnchanged := record.version != "" && record.version == r.GetResourceVersion()
		if !isUnchanged && !slices.Contains(record.digests, digest) {
			return false
		}
		record.addDigest(digest)
		record.version = r.GetResourceVersion()
		o.byUID[r.GetUID()] = record
		return true
	}
	// The API server truncates the creation timestamp to seconds.
	if !r.GetCreationTimestamp().Time.Before(servers.Truncate(time.Second)) {
		return false
	}
	o.byUID[r.GetUID()] = statusRecord{servers: servers, digests: []uint64{digest}, version: r.GetResourceVersion()}
	return true
}

// A writeOutcome tells whether the API server has a status that the provider has sent.
type writeOutcome bool

// Values of writeOutcome.
const (
	confirmed   writeOutcome = true
	unconfirmed writeOutcome = false
)

// add records a status. A confirmed status replaces the earlier ones.
func (o *ownStatuses) add(r lifecycle.Resource, servers time.Time, outcome writeOutcome) {
	digest := o.digestOf(r)
	o.mu.Lock()
	defer o.mu.Unlock()
	record := o.byUID[r.GetUID()]
	switch {
	case outcome == confirmed:
		record = statusRecord{version: r.GetResourceVersion()}
	case !record.servers.Equal(servers):
		record = statusRecord{moved: record.moved}
	}
	record.servers = servers
	record.addDigest(digest)
	o.byUID[r.GetUID()] = record
}

// noteMove records that a resource has switched to another provider configuration. A tenant's own server can
// put anything into the status.
func (o *ownStatuses) noteMove(r lifecycle.Resource) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.byUID[r.GetUID()] = statusRecord{moved: true}
}

func (o *ownStatuses) hasMoved(r lifecycle.Resource) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.byUID[r.GetUID()].moved
}

func (o *ownStatuses) forget(r lifecycle.Resource) {
	o.mu.Lock()
	defer o.mu.Unlock()
	delete(o.byUID, r.GetUID())
}

// hasForeignStatus reports whether the provider must not use the status of a cached resource.
func (c *kindController) hasForeignStatus(ctx context.Context, r lifecycle.Resource) bool {
	ref := connection.RefOf(r)
	set, running := c.sets.Running(ref)
	if !running {
		return false
	}
	if pc, err := configOf(ctx, c.reader, ref); err == nil && len(accessOf(pc)) == 0 {
		return false // The status cannot grant more than the resource may do anyway.
	}
	return !c.statuses.contains(r, set.Begun())
}

// gotForeignStatus reports whether an update of a resource has brought a foreign status, which must be discarded
// before a restart makes the provider trust it.
func (c *kindController) gotForeignStatus(ctx context.Context, before, now lifecycle.Resource) bool {
	if c.written.NewerThan(now) {
		return false // The provider has replaced this version already.
	}
	return c.hasForeignStatus(ctx, now) && !sameStatus(before, now)
}

// recordStatus records a status that the provider sends to the API server.
func (c *kindController) recordStatus(r lifecycle.Resource, outcome writeOutcome) {
	if set, running := c.sets.Running(connection.RefOf(r)); running {
		c.statuses.add(r, set.Begun(), outcome)
	}
}
