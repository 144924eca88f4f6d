// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/apply"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// TestSubnetOptions checks that a subnet's options are read from Kea's configuration, or from the subnet alone
// if the configuration is unreadable. A change is detected without a reload of Kea, and notifies only the
// topics of that subnet.
func TestSubnetOptions(t *testing.T) {
	subnets := func(options ...kea.OptionData) []keatest.SubnetConfig {
		a := keatest.Subnet(1, "10.64.0.0/16")
		b := keatest.Subnet(2, "10.65.0.0/16")
		a.OptionData = options
		return []keatest.SubnetConfig{a, b}
	}
	router := func(data string) kea.OptionData { return kea.OptionData{Code: 3, Data: data} }
	steps := []struct {
		reason  string
		subnets []keatest.SubnetConfig
		routers [][4]byte
		changed bool
	}{
		{"A changed router enqueues the subnet's resources.", subnets(router("10.64.0.2")), [][4]byte{{10, 64, 0, 2}}, true},
		{"A change to an unrelated option enqueues nothing.", subnets(router("10.64.0.2"), kea.OptionData{Code: 42, Data: "10.0.0.9"}), [][4]byte{{10, 64, 0, 2}}, false},
		{"A snapshot without changes enqueues nothing, even if the options cannot be read.", nil, [][4]byte{{10, 64, 0, 2}}, false},
		{"A removed router enqueues the subnet's resources.", subnets(), [][4]byte{}, true},
	}
	for name, tc := range map[string]struct {
		forbidden  []string
		dnsServers [][4]byte // of the global level
		commands   map[string]int
	}{
		"Configuration": {nil, [][4]byte{{10, 0, 0, 2}}, map[string]int{"config-get": 4, "subnet4-get": 0}},
		"SubnetAlone":   {[]string{"config-get"}, nil, map[string]int{"config-get": 4, "subnet4-get": 10}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx := newFixture(t)
				fx.options.Forbidden = tc.forbidden
				fx.options.Subnets = subnets(router("10.64.0.1"))
				fx.options.Global.OptionData = []kea.OptionData{{Code: 6, Data: "10.0.0.2"}}
				var changes mirror.Changes
				fx.config.Notify = func(c mirror.Changes) {
					fx.mu.Lock()
					changes.Merge(c)
					fx.mu.Unlock()
					fx.notify(c)
				}
				taken := func() mirror.Changes {
					fx.mu.Lock()
					defer fx.mu.Unlock()
					c := changes
					changes = mirror.Changes{}
					return c
				}
				fx.start()
				defer fx.stop()
				fx.step("want vm01 02:00:00:01:00:01 10.64.0.50")
				fx.step("want vm02 02:00:00:01:00:02 10.65.0.50 subnet=10.65.0.0/16")
				for _, step := range steps {
					fx.kea.ClearFaults()
					if step.subnets != nil {
						fx.kea.SetSubnets(step.subnets...)
					} else {
						fx.kea.Fail(keatest.Fault{Command: "subnet4-get", Kind: keatest.Reject})
					}
					taken()
					fx.tick(30 * time.Second)
					o, err := apply.Observe(fx.set, fx.desired("vm01", mac))
					if diff := cmp.Diff(kea.SubnetOptions{Routers: step.routers, DNSServers: tc.dnsServers}, o.Options); err != nil || diff != "" {
						t.Errorf("%s\nObserve(...).Options: %v, -want, +got:\n%s", step.reason, err, diff)
					}
					got := taken()
					got.Servers = false // A server's status includes the number of reservations.
					want := mirror.Changes{}
					if step.changed {
						want = mirror.TopicsChanged("subnet/1", "subnet/10.64.0.0/16", mirror.AnySubnet)
					}
					if diff := cmp.Diff(want, got); diff != "" {
						t.Errorf("%s\nChanges: -want, +got:\n%s", step.reason, diff)
					}
				}
				for command, want := range tc.commands {
					if got := fx.kea.Commands()[command]; got != want {
						t.Errorf("%s was sent %d times, want %d", command, got, want)
					}
				}
			})
		})
	}
}

func TestAllocationReadsSubnetOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx := newFixture(t)
		fx.options.Forbidden = []string{"config-get"}
		fx.options.Subnets[0].OptionData = []kea.OptionData{{Code: 3, Data: "10.64.0.1"}}
		fx.start()
		defer fx.stop()
		fx.step("want vm01 02:00:00:01:00:01 allocate")
		o, err := apply.Observe(fx.set, fx.desired("vm01", mac))
		if diff := cmp.Diff([][4]byte{{10, 64, 0, 1}}, o.Options.Routers); err != nil || diff != "" {
			t.Errorf("the routers: %v, -want, +got:\n%s", err, diff)
		}
		if n := fx.kea.Commands()["subnet4-get"]; n != 1 {
			t.Errorf("the provider sent subnet4-get %d times, want once", n)
		}
	})
}
