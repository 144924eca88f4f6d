// SPDX-License-Identifier: Apache-2.0

package main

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

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
)

// renewDeadline is how long a leader may keep writing after it last renewed its Lease. It is also
// the deadline after which controller-runtime gives up leadership. Another replica takes over no
// earlier than 15s after the last renewal, which leaves 5s for a write in flight to arrive.
const renewDeadline = 10 * time.Second

// leadership prevents a replica that has lost its Lease from writing to Kea or to the API server. A
// process that was paused only learns at its next renewal that another replica has taken over.
// Resource versions are no protection: the stale process could remove the finalizer of a
// KeaReservation whose reservation it has not seen in Kea. leadership is safe for concurrent use.
type leadership struct {
	now func() time.Time
	// ending blocks until the process has finished its last writes during shutdown. It may be nil.
	ending func()

	mu      sync.Mutex // guards the fields below
	renewed time.Time
	// ended is set when the process releases the Lease.
	ended bool
}

// errNotLeader is the error of a write that was refused because leadership is uncertain.
var errNotLeader = errors.New("another replica of the provider may have taken over because the leader election Lease was not renewed in time")

// mayWrite returns an error if the Lease was released or was not renewed within renewDeadline.
func (l *leadership) mayWrite() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.ended || !l.isCertain() {
		return errNotLeader
	}
	return nil
}

// isCertain reports whether this process is certain to hold the Lease. The caller holds mu.
func (l *leadership) isCertain() bool {
	now := l.now()
	// Check both clocks: the monotonic clock stops while the machine is suspended, and the wall
	// clock can be set back.
	return max(now.Sub(l.renewed), now.Round(0).Sub(l.renewed.Round(0))) <= renewDeadline
}

// guard returns a copy of cfg whose clients write to ledGroups only while mayWrite allows it.
func (l *leadership) guard(cfg *rest.Config) *rest.Config {
	cfg = rest.CopyConfig(cfg)
	cfg.Wrap(func(rt http.RoundTripper) http.RoundTripper { return &guarded{RoundTripper: rt, of: l} })
	return cfg
}

// guarded is a transport that refuses writes when the process may no longer be the leader.
type guarded struct {
	http.RoundTripper

	of *leadership
}

// ledGroups are the URL paths of the API groups that only the leader may write to. Other writes are
// harmless: events, access reviews and the Lease itself.
var ledGroups = []string{"/apis/" + v1alpha1.Group + "/", "/apis/" + vitistack.GroupVersion.Group + "/"}

// RoundTrip implements http.RoundTripper.
func (g *guarded) RoundTrip(req *http.Request) (*http.Response, error) {
	inPath := func(group string) bool { return strings.Contains(req.URL.Path, group) }
	if req.Method != http.MethodGet && slices.ContainsFunc(ledGroups, inPath) {
		if err := g.of.mayWrite(); err != nil {
			if req.Body != nil {
				_ = req.Body.Close() // A RoundTripper must close the body even on errors.
			}
			return nil, err
		}
	}
	return g.RoundTripper.RoundTrip(req)
}

// lock returns the resource lock for leader election.
func (l *leadership) lock(cfg *rest.Config, namespace, name string) (resourcelock.Interface, error) {
	// NewResourceLock sets a short timeout in the configuration that it is given. Pass a copy, or
	// the timeout would abort the watches and long lists of other clients.
	of, err := leaderelection.NewResourceLock(rest.CopyConfig(cfg), noEvents{}, leaderelection.Options{
		LeaderElection: true, LeaderElectionNamespace: namespace, LeaderElectionID: name, RenewDeadline: renewDeadline,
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

	of *leadership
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
func (l *leadership) renew(write func() error) error {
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
func (l *leadership) awaitEnd(ctx context.Context) {
	if l.ending == nil || l.mayWrite() != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, endLimit)
	defer cancel()
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		l.ending()
	}()
	select {
	case <-ended:
	case <-ctx.Done():
	}
}

// giveBack blocks all further writes, and reports whether this process still holds the Lease.
func (l *leadership) giveBack() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.ended = true
	return l.isCertain()
}
