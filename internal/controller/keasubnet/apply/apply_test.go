// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/apply"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// TestMain makes sure that no goroutine outlives the tests.
func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const (
	interval = 30 * time.Second
	add      = "subnet4-add"
	update   = "subnet4-update"
	remove   = "subnet4-del"

	hotStandby, loadBalancing = "hot-standby", "load-balancing"
)

// prefix is the subnet under test, and id is the ID that is derived from the prefix.
var (
	prefix = netip.MustParsePrefix("10.64.3.0/24")
	id     = decide.IDOf(prefix)
)

// pair is two HA servers and one resource. As in the controller, the resource is reconciled when one of
// its topics changes.
type pair struct {
	t *testing.T
	// mode is the high-availability mode.
	mode    string
	keas    [2]*keatest.Server
	set     *servers.Set
	desired decide.Desired
	// plan and err are the results of the last reconcile.
	plan decide.Plan
	err  error
	// adopted is the result of the last Apply.
	adopted bool

	mu      sync.Mutex // guards the fields below
	changes mirror.Changes
	// written contains the last write command that each server received. writes counts the write commands on
	// both servers.
	written [2]string
	writes  int
	// fault is injected into the write command with the number faultAt, counting from 1.
	fault   keatest.FaultKind
	faultAt int
	// before, if set, is called before a write command is sent to server n.
	before func(n int, command string)
	// listed, if set, is called once, after the first server has executed subnet4-list and before the provider
	// receives the response.
	listed func()
}

// recorder records the write commands for server n, and forwards all commands to that server.
type recorder struct {
	*pair

	n int
}

// RoundTrip implements http.RoundTripper.
func (r recorder) RoundTrip(req *http.Request) (*http.Response, error) {
	body, _ := req.GetBody()
	raw, _ := io.ReadAll(body)
	r.mu.Lock()
	for _, command := range []string{add, update, remove} {
		if !strings.Contains(string(raw), command) {
			continue
		}
		if r.before != nil {
			r.before(r.n, command)
		}
		r.written[r.n] = string(raw)
		r.writes++
		if r.writes == r.faultAt {
			r.keas[r.n].Fail(keatest.Fault{Command: command, Kind: r.fault, Times: 1})
		}
	}
	if r.listed != nil && r.n == 0 && strings.Contains(string(raw), "subnet4-list") {
		defer r.listed()
		r.listed = nil
	}
	r.mu.Unlock()
	return r.keas[r.n].RoundTrip(req)
}

// newPair starts two servers in a high-availability mode, and the provider. stop stops the provider.
func newPair(t *testing.T, mode string, change ...func(*servers.Config)) (p *pair, stop func()) {
	t.Helper()
	p = &pair{t: t, mode: mode, desired: decide.Desired{Prefix: prefix, Resource: "web/web"}}
	config := servers.Config{
		Storage:  servers.StorageAuto,
		Interval: interval,
		Cluster:  "c1",
		Notify: func(c mirror.Changes) {
			p.mu.Lock()
			defer p.mu.Unlock()
			p.changes.Merge(c)
		},
	}
	config.RestartHandlers = []servers.NewRestartHandler{apply.NewRestartHandler}
	for i := range p.keas {
		p.keas[i] = keatest.NewOffline(t, keatest.Options{})
		client := p.keas[i].ClientConfig()
		client.URL = fmt.Sprintf("http://kea%d:8000", i+1)
		client.Transport = recorder{p, i}
		config.Servers = append(config.Servers, servers.ServerConfig{Name: fmt.Sprintf("kea%d", i+1), Kea: client})
	}
	for _, c := range change {
		c(&config)
	}
	p.setState(p.mode)
	var err error
	if p.set, err = servers.New(config); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { p.set.Run(ctx) })
	p.advance(0)
	return p, func() {
		cancel()
		running.Wait()
	}
}

// setState sets the high-availability state of both servers.
func (p *pair) setState(state string) {
	second := map[string]string{hotStandby: "standby", loadBalancing: "secondary"}[p.mode]
	p.keas[0].SetHA(kea.HAStatus{Mode: p.mode, ServerName: "a", Role: "primary", State: state, PeerName: "b"})
	p.keas[1].SetHA(kea.HAStatus{Mode: p.mode, ServerName: "b", Role: second, State: state, PeerName: "a"})
}

// advance advances the fake clock, and then reconciles the resource until its topics stop changing.
func (p *pair) advance(d time.Duration) {
	p.t.Helper()
	time.Sleep(d)
	for range 10 {
		synctest.Wait()
		p.mu.Lock()
		c := p.changes
		p.changes = mirror.Changes{}
		p.mu.Unlock()
		concerned := slices.ContainsFunc([]mirror.Topic{mirror.ConfigTopic(prefix), mirror.PrefixTopic(prefix)}, func(t mirror.Topic) bool {
			cause, changed := c.Topics[t]
			return changed && cause != p.desired.Cause()
		})
		if !concerned || p.plan.State == "" {
			return
		}
		p.reconcile()
	}
	p.t.Error("each reconcile calls for another one")
}

// reconcile observes the subnet and applies the spec if necessary, as the controller does.
func (p *pair) reconcile() {
	p.plan, p.err = apply.Observe(p.t.Context(), p.set, p.desired)
	needsApply := p.plan.State == decide.Pending || decide.InfoOf(p.plan.State).Retried
	if p.err != nil || !needsApply {
		return
	}
	result, err := apply.Apply(p.t.Context(), p.set, p.desired)
	p.adopted = result.Adopted
	p.err = err
	if after, err := apply.Observe(p.t.Context(), p.set, p.desired); err == nil {
		p.plan = after
	}
}

// subnetsInKea describes the subnet on each server: its boot file, "closed" if it serves no client, or
// "none" if it is missing. It also clears all faults.
func (p *pair) subnetsInKea() string {
	p.t.Helper()
	var out []string
	for _, k := range p.keas {
		k.ClearFaults()
		at, err := kea.NewClient(k.ClientConfig())
		if err != nil {
			p.t.Fatal(err)
		}
		s, err := at.SubnetConfig(p.t.Context(), id)
		switch {
		case errors.Is(err, kea.ErrNotFound):
			out = append(out, "none")
		case err != nil:
			p.t.Fatal(err)
		case len(s.ClientClasses) > 0:
			out = append(out, "closed")
		default:
			out = append(out, s.BootFileName)
		}
		at.Close()
	}
	return strings.Join(out, " ")
}

// setBootFile sets the boot file of the desired subnet, and a vendor option whose content Kea does not
// return.
func (p *pair) setBootFile(file string) {
	p.desired.Want = kea.SubnetConfig{
		BootFileName: file,
		OptionData:   []kea.OptionData{{Code: 43, CSVFormat: new(false), Data: "0104AABBCC" + fmt.Sprintf("%02X", file[0])}},
	}
	p.desired.Manages = []string{"boot-file-name"}
}

// TestServerFails injects a fault into the write to the primary, which is written last. The primary must
// never be the only server with the subnet, because both servers would then terminate high availability.
func TestServerFails(t *testing.T) {
	cases := map[string]struct {
		reason string
		fault  keatest.Fault
		// added and updated describe the subnet on the primary and the standby after a fault in the add or update
		// command.
		added, updated string
		fails          bool
	}{
		"Refuses":       {"If the primary rejects the write, the change on the standby is reverted.", keatest.Fault{Kind: keatest.Reject}, "none none", "a a", true},
		"RefusesDone":   {"A write that the primary applies despite reporting an error counts as successful.", keatest.Fault{Kind: keatest.RejectDone}, "a a", "b b", false},
		"AnswerLost":    {"If the primary's answer is lost, the subnet is read back to confirm the write.", keatest.Fault{Kind: keatest.LoseAnswer, Times: 1}, "a a", "b b", false},
		"ConnectionEnd": {"If the primary is unreachable, the standby keeps the change, because a standby serves no clients.", keatest.Fault{Kind: keatest.Refuse}, "none a", "a b", true},
	}
	for name, tc := range cases {
		for command, want := range map[string]string{add: tc.added, update: tc.updated} {
			t.Run(name+"/"+command, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					p, stop := newPair(t, hotStandby)
					defer stop()
					p.setBootFile("a")
					if command == update {
						p.reconcile()
						p.setBootFile("b")
					}
					tc.fault.Command = command
					p.keas[0].Fail(tc.fault)
					p.reconcile()
					if got := p.subnetsInKea(); got != want || (p.err != nil) != tc.fails {
						t.Errorf("%s\nthe servers have %q, want %q; %v", tc.reason, got, want, p.err)
					}
				})
			})
		}
	}
}

// TestEveryFault injects each kind of fault into each write command. Afterwards only a standby, which
// serves no clients, may have an open subnet that its partner lacks. A retry must bring both servers to
// the desired state.
func TestEveryFault(t *testing.T) {
	if testing.Short() {
		t.Skip("the test is slow with the race detector, so it runs only without -short")
	}
	bad := map[string][]string{hotStandby: {"a none", "b none"}, loadBalancing: {"a none", "none a", "b none", "none b"}}
	steps := map[string]struct {
		do   func(*pair)
		want string
	}{
		add: {func(p *pair) { p.reconcile() }, "a a"},
		update: {func(p *pair) {
			p.setBootFile("b")
			p.reconcile()
		}, "b b"},
		remove: {func(p *pair) { p.err = apply.Delete(p.t.Context(), p.set, p.desired, false) }, "none none"},
	}
	for mode, bad := range bad {
		for name, step := range steps {
			for _, kind := range []keatest.FaultKind{keatest.Refuse, keatest.Hang, keatest.LoseAnswer, keatest.Reject, keatest.RejectDone} {
				t.Run(fmt.Sprintf("%s/%s/%s", mode, name, kind), func(t *testing.T) {
					for at, met := 1, true; met; at++ {
						synctest.Test(t, func(t *testing.T) {
							p, stop := newPair(t, mode)
							defer stop()
							p.setBootFile("a")
							if name != add {
								p.reconcile()
							}
							p.writes = 0
							p.fault = kind
							p.faultAt = at
							step.do(p)
							met = p.writes >= at
							if got := p.subnetsInKea(); slices.Contains(bad, got) {
								t.Errorf("after fault %d the servers have %q: %v", at, got, p.err)
							}
							p.advance(2 * interval)
							step.do(p)
							if got := p.subnetsInKea(); got != step.want || p.err != nil {
								t.Errorf("at last, after fault %d, the servers have %q, want %q: %v", at, got, step.want, p.err)
							}
						})
					}
				})
			}
		}
	}
}

// TestPutBackWhole checks that a revert includes the content of the options that Kea does not return.
func TestPutBackWhole(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, stop := newPair(t, hotStandby)
		defer stop()
		p.setBootFile("a")
		p.reconcile()
		p.setBootFile("b")
		p.keas[0].Fail(keatest.Fault{Command: update, Kind: keatest.Reject})
		p.reconcile()
		if want := p.written[1]; !strings.Contains(want, "0104AABBCC61") {
			t.Errorf("the standby was told %s at last, want the content of option 43 in it", want)
		}
	})
}

// TestAddedWhileListed checks that a subnet that is newer than a snapshot's subnet list is not restored.
// Restoring several subnets would disable DHCP.
func TestAddedWhileListed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, stop := newPair(t, hotStandby)
		defer stop()
		p.mu.Lock()
		p.listed = func() {
			if _, err := apply.Apply(t.Context(), p.set, p.desired); err != nil {
				t.Errorf("Apply(...): %v", err)
			}
		}
		p.mu.Unlock()
		p.advance(2 * interval)
		if got := p.keas[0].Commands()[add]; got != 1 {
			t.Errorf("the server was told %s %d times, want once", add, got)
		}
	})
}

// TestServerUnavailable checks that an unreachable server gets the subnet when it returns, without
// polling.
func TestServerUnavailable(t *testing.T) {
	cases := map[string]struct {
		reason, state string
		want          decide.State
		meanwhile     string
	}{
		"Works": {"Nothing is written while an unreachable server is still in the HA pair, and the message names that server.", hotStandby, decide.AwaitingServer, "none none"},
		"Down":  {"A server in the partner-down state gets the subnet immediately.", "partner-down", decide.Served, "a none"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p, stop := newPair(t, hotStandby)
				defer stop()
				p.setBootFile("a")
				p.keas[1].Fail(keatest.Fault{Kind: keatest.Refuse})
				p.setState(tc.state)
				p.advance(2 * interval)
				p.reconcile()
				lacksCause := tc.want != decide.Served && !strings.Contains(p.plan.Message, "server kea2 cannot be reached")
				if p.plan.State != tc.want || lacksCause {
					t.Errorf("%s\nit is %s %q, want %s", tc.reason, p.plan.State, p.plan.Message, tc.want)
				}
				if got := p.subnetsInKea(); got != tc.meanwhile { // This also clears the faults.
					t.Errorf("%s\nthe servers have %q, want %q", tc.reason, got, tc.meanwhile)
				}
				p.setState(p.mode)
				p.advance(2 * interval)
				if got := p.subnetsInKea(); got != "a a" || p.plan.State != decide.Served {
					t.Errorf("%s\nafter its return, the servers have %q, and the subnet is %s %q",
						tc.reason, got, p.plan.State, p.plan.Message)
				}
			})
		})
	}
}

// TestRestart restarts both servers, and checks that the subnet is restored if their configuration files
// lack it or contain an older version.
func TestRestart(t *testing.T) {
	for name, inFile := range map[string][]keatest.SubnetConfig{
		"Lost": {keatest.Subnet(1, "10.123.0.0/24")},
		"Old":  {keatest.Subnet(1, "10.123.0.0/24"), keatest.Subnet(id, prefix.String())},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p, stop := newPair(t, hotStandby)
				defer stop()
				for _, k := range p.keas {
					k.SetSubnets(inFile...)
				}
				p.advance(2 * interval)
				p.setBootFile("a")
				p.reconcile()
				before := p.subnetsInKea()
				p.keas[0].Restart()
				p.keas[1].Restart()
				p.advance(2 * interval)
				if got := p.subnetsInKea(); before != "a a" || got != "a a" {
					t.Errorf("the servers had %q, and have %q after a restart, want a a", before, got)
				}
			})
		})
	}
}

// TestSaved checks that the subnet is saved to Kea's configuration file, and survives a restart without
// the provider. The file is not written if that would erase an opaque option.
func TestSaved(t *testing.T) {
	for name, saved := range map[string]bool{"Whole": true, "OpaqueOption": false} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p, stop := newPair(t, hotStandby, func(c *servers.Config) { c.Persist = true })
				p.setBootFile("a")
				if saved {
					p.desired.Want.OptionData = nil
				}
				p.reconcile()
				early := apply.IsSaved(p.set, decide.Plan{ID: id})
				p.advance(2 * interval)
				if got := apply.IsSaved(p.set, decide.Plan{ID: id}); early || got != saved {
					t.Errorf("IsSaved(...): %t at once and %t later, want false and %t", early, got, saved)
				}
				stop()
				p.keas[0].Restart()
				p.keas[1].Restart()
				want := "none none"
				if saved {
					want = "a a"
				}
				if got := p.subnetsInKea(); got != want {
					t.Errorf("after a restart the servers have %q, want %q", got, want)
				}
			})
		})
	}
}

// TestSavedAgain checks that a subnet that somebody has removed from Kea and from its configuration file
// is restored in both.
func TestSavedAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, stop := newPair(t, hotStandby, func(c *servers.Config) { c.Persist = true })
		p.setBootFile("a")
		p.desired.Want.OptionData = nil
		p.reconcile()
		p.advance(2 * interval)
		at := p.set.All()[0].Client()
		if err := errors.Join(at.DeleteSubnet(t.Context(), id), at.WriteConfig(t.Context())); err != nil {
			t.Fatal(err)
		}
		p.plan = decide.Plan{} // Stop reconciling, so that only the server's loop can restore the subnet.
		p.advance(3 * interval)
		stop()
		p.keas[0].Restart()
		if got := p.subnetsInKea(); got != "a a" {
			t.Errorf("after a restart the servers have %q, want a a", got)
		}
	})
}

// TestForget checks that Forget stops the servers from restoring the subnet, but only if it is called for
// the subnet's owner.
func TestForget(t *testing.T) {
	for of, want := range map[string]string{"web/web": "none none", "db/web": "a a"} {
		t.Run(of, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p, stop := newPair(t, hotStandby)
				defer stop()
				p.setBootFile("a")
				p.reconcile()
				gone := p.desired
				gone.Resource = of
				gone.Past.Subnet.ID = id
				apply.Forget(p.set, gone)
				p.plan = decide.Plan{} // Stop reconciling.
				p.keas[0].Restart()
				p.keas[1].Restart()
				p.advance(2 * interval)
				if got := p.subnetsInKea(); got != want {
					t.Errorf("after a restart the servers have %q, want %q", got, want)
				}
			})
		})
	}
}

// TestRelease checks which reservations and leases block the deletion of a subnet.
func TestRelease(t *testing.T) {
	device := func(n byte) kea.Identifier { return kea.HWAddress(fmt.Sprintf("02:00:00:00:00:%02x", n)) }
	host := func(p *pair, n byte, of *ownership.Owner) {
		r := kea.Reservation{SubnetID: id, Identifier: device(n), IPAddress: netip.AddrFrom4([4]byte{10, 64, 3, n})}
		if of != nil {
			r.UserContext = ownership.WithMark(nil, *of, nil)
		}
		p.keas[0].PutReservation(kea.TargetMemory, r)
	}
	lease := func(p *pair, n byte) {
		p.keas[1].AddLease(kea.Lease{
			IPAddress:     netip.AddrFrom4([4]byte{10, 64, 3, n}),
			SubnetID:      id,
			HWAddress:     device(n),
			ValidLifetime: time.Hour,
			CLTT:          time.Now(),
		})
	}
	cases := map[string]struct {
		reason    string
		leave     func(*pair)
		confirmed bool
		want      []string // parts of the error; none if the subnet is deleted
	}{
		"Empty": {reason: "A subnet without leases or reservations is deleted.", leave: func(*pair) {}},
		"Leases": {
			reason: "Active leases and unowned reservations block the deletion, and each is counted once across servers.",
			leave: func(p *pair) {
				lease(p, 101)
				lease(p, 102)
				host(p, 10, nil)
			},
			want: []string{"1 unowned reservation (02:00:00:00:00:0a)", "2 active leases (10.64.3.101, 10.64.3.102)", "kea.crossplane.io/confirm-removals"},
		},
		"Confirmed": {
			reason: "The confirm-removals annotation allows deleting a subnet with leases and unowned reservations.",
			leave: func(p *pair) {
				lease(p, 101)
				host(p, 10, nil)
			},
			confirmed: true,
		},
		"Marked": {
			reason:    "Reservations owned by resources of any cluster block the deletion despite the confirm-removals annotation.",
			confirmed: true,
			leave: func(p *pair) {
				host(p, 10, &ownership.Owner{Cluster: "c2", Resource: "db/vm"})
				host(p, 11, &ownership.Owner{Cluster: "c1", Resource: "web/vm"})
			},
			want: []string{"2 reservations (02:00:00:00:00:0a, web/vm): delete the KeaReservations. To keep the subnet, create a KeaSubnet"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p, stop := newPair(t, hotStandby)
				defer stop()
				p.setBootFile("a")
				p.reconcile()
				tc.leave(p)
				err := apply.Delete(t.Context(), p.set, p.desired, tc.confirmed)
				removed := !apply.Remains(t.Context(), p.set, p.desired)
				left := "none none"
				if len(tc.want) > 0 {
					left = "a a"
				}
				if got := p.subnetsInKea(); got != left || removed != (err == nil) || (err == nil) != (len(tc.want) == 0) {
					t.Errorf("%s\nDelete(...): %t, %v; the servers have %q, want %q", tc.reason, removed, err, got, left)
				}
				for _, part := range tc.want {
					if err != nil && !strings.Contains(err.Error(), part) {
						t.Errorf("%s\nDelete(...): %v, want %q in it", tc.reason, err, part)
					}
				}
			})
		})
	}
}
