// SPDX-License-Identifier: Apache-2.0

// Package leadership stops the writes of a replica that may have lost the leader election.
package leadership

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"k8s.io/client-go/tools/record"
	"sigs.k8s.io/controller-runtime/pkg/leaderelection"
	"sigs.k8s.io/controller-runtime/pkg/recorder"
)

// LeaseName is the name of the leader election Lease. See also connection.Shard.LeaseName.
const LeaseName = "crossplane-leader-election-provider-kea"

// RenewDeadline is how long a leader may keep writing after it last renewed its Lease. It is also
// the deadline after which controller-runtime gives up leadership. Another replica takes over no
// earlier than 15s after the last renewal, which leaves 5s for a write in flight to arrive.
const RenewDeadline = 10 * time.Second

// A Leader prevents a replica that has lost its Lease from writing to Kea or to the API server. A
// process that was paused only learns at its next renewal that another replica has taken over.
// Resource versions are no protection: the stale process could remove the finalizer of a
// KeaReservation whose reservation it has not seen in Kea. A Leader is safe for concurrent use.
type Leader struct {
	now func() time.Time
	// Ending blocks until the process has finished its last writes during shutdown. It may be nil.
	Ending func()

	mu      sync.Mutex // guards the fields below
	renewed time.Time
	// ended is set when the process releases the Lease.
	ended bool
}

// New returns a Leader that does not hold the Lease yet.
func New() *Leader { return &Leader{now: time.Now} }

// errNotLeader is the error of a write that was refused because leadership is uncertain.
var errNotLeader = errors.New("another replica of the provider may have taken over because the leader election Lease was not renewed in time")

// MayWrite returns an error if the Lease was released or was not renewed within RenewDeadline.
func (l *Leader) MayWrite() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.ended || !l.isCertain() {
		return errNotLeader
	}
	return nil
}

// isCertain reports whether this process is certain to hold the Lease. The caller holds mu.
func (l *Leader) isCertain() bool {
	now := l.now()
	// Check both clocks: the monotonic clock stops while the machine is suspended, and the wall
	// clock can be set back.
	return max(now.Sub(l.renewed), now.Round(0).Sub(l.renewed.Round(0))) <= RenewDeadline
}

// Guard returns a copy of cfg whose clients write to some API groups only while MayWrite allows it.
// Other writes are harmless: events, access reviews and the Lease itself.
func (l *Leader) Guard(cfg *rest.Config, groups ...string) *rest.Config {
	cfg = rest.CopyConfig(cfg)
	cfg.Wrap(func(rt http.RoundTripper) http.RoundTripper { return &guarded{RoundTripper: rt, of: l, groups: groups} })
	return cfg
}

// guarded is a transport that refuses writes when the process may no longer be the leader.
type guarded struct {
	http.RoundTripper

	of     *Leader
	groups []string
}

// RoundTrip implements http.RoundTripper.
func (g *guarded) RoundTrip(req *http.Request) (*http.Response, error) {
	inPath := func(group string) bool { return strings.Contains(req.URL.Path, "/apis/"+group+"/") }
	if req.Method != http.MethodGet && slices.ContainsFunc(g.groups, inPath) {
		if err := g.of.MayWrite(); err != nil {
			if req.Body != nil {
				_ = req.Body.Close() // A RoundTripper must close the body even on errors.
			}
			return nil, err
		}
	}
	return g.RoundTripper.RoundTrip(req)
}

// Lock returns the resource lock for leader election.
func (l *Leader) Lock(cfg *rest.Config, namespace, name string) (resourcelock.Interface, error) {
	// NewResourceLock sets a short timeout in the configuration that it is given. Pass a copy, or
	// the timeout would abort the watches and long lists of other clients.
	of, err := leaderelection.NewResourceLock(rest.CopyConfig(cfg), noEvents{}, leaderelection.Options{
		LeaderElection:          true,
		LeaderElectionNamespace: namespace,
		LeaderElectionID:        name,
		RenewDeadline:           RenewDeadline,
	})
	if err != nil {
		return nil, fmt.Errorf("cannot set up leader election: %w", err)
	}
	return &lock{Interface: of, of: l}, nil
}

// noEvents disables leader election events. The Lease and the log already name the leader.
type noEvents struct{ recorder.Provider }

// GetEventRecorderFor implements recorder.Provider.
func (noEvents) GetEventRecorderFor(string) record.EventRecorder { return nil }

// lock tells leadership when the Lease is acquired, renewed and released.
type lock struct {
	resourcelock.Interface

	of *Leader
}

// Create implements resourcelock.Interface.
func (l *lock) Create(ctx context.Context, r resourcelock.LeaderElectionRecord) error {
	return l.of.renew(func() error { return l.Interface.Create(ctx, r) })
}

// Update implements resourcelock.Interface. client-go releases the Lease even after it has expired,
// which would take it away from a new leader, so Update skips such a release.
func (l *lock) Update(ctx context.Context, r resourcelock.LeaderElectionRecord) error {
	if r.HolderIdentity != "" {
		return l.of.renew(func() error { return l.Interface.Update(ctx, r) })
	}
	l.of.awaitEnd(ctx)
	if !l.of.giveBack() {
		return nil // Let the Lease expire.
	}
	return l.Interface.Update(ctx, r)
}

// renew calls write and, if it succeeds, records the time at which the renewal was sent.
func (l *Leader) renew(write func() error) error {
	sent := l.now()
	err := write()
	if err == nil {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.renewed = sent
	}
	return err // Not wrapped, because client-go checks the error's type.
}

// endLimit is how long shutdown waits for the last writes before it releases the Lease. Saving the
// reservations that Kea keeps in memory takes up to five seconds.
const endLimit = 7 * time.Second

// awaitEnd waits up to endLimit for the last writes, provided that the process may still write.
func (l *Leader) awaitEnd(ctx context.Context) {
	if l.Ending == nil || l.MayWrite() != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, endLimit)
	defer cancel()
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		l.Ending()
	}()
	select {
	case <-ended:
	case <-ctx.Done():
	}
}

// giveBack blocks all further writes, and reports whether this process still holds the Lease.
func (l *Leader) giveBack() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.ended = true
	return l.isCertain()
}
