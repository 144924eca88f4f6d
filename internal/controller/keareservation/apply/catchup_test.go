// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/apply"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// outage keeps commands from a server, while it is set.
type outage struct {
	http.RoundTripper

	on atomic.Bool
	// busy is how long the server has worked on commands, which take as long as it says.
	takes time.Duration
	busy  atomic.Int64
	// one has room for the command that it works on.
	one chan struct{}
}

// RoundTrip sends a command.
func (o *outage) RoundTrip(r *http.Request) (*http.Response, error) {
	if o.on.Load() {
		return nil, errors.New("connection refused")
	}
	o.one <- struct{}{}
	defer func() { <-o.one }()
	time.Sleep(o.takes)
	o.busy.Add(int64(o.takes))
	return o.RoundTripper.RoundTrip(r)
}

// fleet applies desired reservations as a controller does, and applies them again when notified.
type fleet struct {
	t    *testing.T
	set  *servers.Set
	todo sync.WaitGroup

	mu            sync.Mutex // guards desiredStates
	desiredStates map[mirror.Topic]decide.Desired
}

func (f *fleet) want(i, address int) {
	hw := kea.HWAddress(fmt.Sprintf("02:00:00:01:00:%02x", i))
	f.mu.Lock()
	f.desiredStates[mirror.DeviceTopic(hw)] = decide.Desired{
		Spec:     decide.Spec{Device: hw, Addresses: []netip.Addr{netip.AddrFrom4([4]byte{10, 64, 0, byte(address)})}, Subnet: kea.SubnetRef{Prefix: netip.MustParsePrefix("10.64.0.0/16")}},
		Resource: fmt.Sprintf("ns/vm%d", i),
	}
	f.mu.Unlock()
	f.apply(mirror.DeviceTopic(hw))
}

func (f *fleet) apply(device mirror.Topic) {
	f.mu.Lock()
	desired, ok := f.desiredStates[device]
	f.mu.Unlock()
	if !ok {
		return
	}
	if o, err := apply.Observe(f.set, desired); err == nil && len(o.Steps) == 0 {
		return
	}
	if _, err := apply.Apply(f.t.Context(), f.set, desired); err != nil {
		f.t.Errorf("%s: %v", desired.Resource, err)
	}
}

func (f *fleet) notify(c mirror.Changes) {
	for topic := range c.Topics {
		f.todo.Go(func() { f.apply(topic) })
	}
}

// TestCatchUp: a server that returns is brought up to date in at most half of its time, and a user does
// not wait for that.
func TestCatchUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const size, takes = 30, 50 * time.Millisecond
		fx := newFixture(t)
		fx.servers = 2
		fx.startKeas()
		kea2 := &outage{RoundTripper: fx.config.Servers[1].Kea.Transport, one: make(chan struct{}, 1)}
		fx.config.Servers[1].Kea.Transport = kea2
		f := &fleet{t: t, desiredStates: map[mirror.Topic]decide.Desired{}}
		fx.config.Notify = f.notify
		fx.start()
		defer fx.stop()
		f.set = fx.set
		for i := range size {
			f.want(i, 10+i)
		}
		kea2.on.Store(true)
		time.Sleep(time.Minute)
		for i := range size {
			f.want(i, 100+i)
		}

		kea2.takes = takes
		kea2.on.Store(false)
		returned := time.Now()
		upToDate := func() int {
			n := 0
			for _, r := range fx.keas[1].Reservations(kea.TargetMemory) {
				if r.IPAddress.As4()[3] >= 100 {
					n++
				}
			}
			return n
		}
		for upToDate() == 0 {
			time.Sleep(takes)
		}
		began, busy := time.Now(), kea2.busy.Load()
		for upToDate() < size/3 {
			time.Sleep(takes)
		}
		asked := time.Now()
		f.want(size, 100+size)
		if took := time.Since(asked); took > 3*6*takes {
			t.Errorf("a new reservation took %s while the server was caught up", took)
		}
		for upToDate() < size+1 {
			time.Sleep(takes)
			if time.Since(returned) > 10*time.Minute {
				t.Fatalf("%d of %d are up to date", upToDate(), size+1)
			}
		}
		elapsed := time.Since(began)
		share := float64(kea2.busy.Load()-busy) / float64(elapsed)
		t.Logf("%d reservations in %s, during %.0f %% of which the server worked on commands", size, elapsed, 100*share)
		if share > 0.6 { // The loop's own commands and the user's are among them.
			t.Errorf("the server worked on commands for %.0f %% of the time", 100*share)
		}
		f.todo.Wait()
	})
}
