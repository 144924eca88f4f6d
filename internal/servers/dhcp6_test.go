// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// newFixture6 returns a fixture with one kea-dhcp6, which has the subnet 2001:db8:123::/64 with ID 1.
func newFixture6(t *testing.T) *fixture {
	fx := newFixture(t, 0)
	k := keatest.NewOffline(t, keatest.Options{DHCPv6: true})
	fx.keas = []*keatest.Server{k}
	fx.config.Servers = []ServerConfig{{Name: "kea1", Kea: k.ClientConfig()}}
	return fx
}

func ip6(n int) netip.Addr { return netip.MustParseAddr(fmt.Sprintf("2001:db8:123::%d", n)) }

func lease6(n int, duid string, mac kea.Identifier) kea.Lease {
	return kea.Lease{
		IPAddress:     ip6(n),
		DUID:          duid,
		HWAddress:     mac,
		SubnetID:      1,
		CLTT:          time.Now().Truncate(time.Second),
		ValidLifetime: time.Hour,
	}
}

func (fx *fixture) view(device kea.Identifier, addresses ...netip.Addr) mirror.View {
	fx.t.Helper()
	q := mirror.Query{Device: device, Addresses: addresses, Subnet: func(string) kea.SubnetRef { return kea.SubnetRef{ID: 1} }}
	views, errs := fx.set.Mirror.Views([]string{"kea1"}, q, time.Now())
	if len(views) != 1 {
		fx.t.Fatalf("got %d views and the errors %v", len(views), errs)
	}
	return views[0]
}

func (fx *fixture) expectNotified(topic mirror.Topic) {
	fx.t.Helper()
	if _, ok := fx.takeNotified().Topics[topic]; !ok {
		fx.t.Errorf("%s was not notified", topic)
	}
}

func TestOtherDaemonIsNotAnEmptyServer(t *testing.T) {
	for _, family := range []kea.Family{kea.DHCPv4, kea.DHCPv6} {
		for _, hidden := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s/list-commands hides the daemon: %t", family, hidden), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					fx := newFixture(t, 0)
					k := keatest.NewOffline(t, keatest.Options{DHCPv6: family != kea.DHCPv6})
					client := k.ClientConfig()
					client.Family = family
					client.Transport = &scripted{
						RoundTripper: k,
						sent:         map[string]int{},
						reply: func(command string, _ int) string {
							if hidden && command == "list-commands" {
								return `[{"result": 0, "arguments": ["reservation-get", "subnet4-list", "subnet6-list", "lease4-get-page", "lease6-get-page"]}]`
							}
							return ""
						},
					}
					fx.config.Servers = []ServerConfig{{Name: "kea1", Kea: client}}
					fx.start()
					fx.advance(3 * mirror.SubnetGrace)
					err := fx.set.Servers()[0].Err
					if !errors.Is(err, kea.ErrOtherDaemon) || !strings.Contains(err.Error(), "set the URL to "+family.Daemon()) {
						t.Errorf("got %v, want the remedy for the other daemon", err)
					}
					if !fx.set.Mirror.LastSnapshot("kea1").IsZero() {
						t.Error("the mirror has a snapshot of the other daemon")
					}
				})
			})
		}
	}
}

func TestEveryAddressOfADHCPv6HostIsTaken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx := newFixture6(t)
		holder := machine(1)
		other := machine(2).Identifier
		holder.SetAddresses(ip6(1), ip6(2))
		fx.keas[0].PutReservation(kea.TargetMemory, holder)
		fx.start()
		if v := fx.view(other, ip6(2)); len(v.Holders) != 1 {
			t.Errorf("the second address has the holders %v, want one", v.Holders)
		}
		holder.SetAddresses(ip6(1), ip6(3))
		fx.keas[0].PutReservation(kea.TargetMemory, holder)
		fx.advance(2 * fx.config.Interval)
		fx.expectNotified(mirror.AddressTopic(ip6(2)))
		if v := fx.view(other, ip6(2)); len(v.Holders) != 0 {
			t.Errorf("the released address has the holders %v", v.Holders)
		}
		holder.SetAddresses(ip6(1))
		c := fx.set.Mirror.PutHost(kea.Store{Server: "kea1", Place: kea.TargetMemory}, mirror.Key{SubnetID: 1, ID: holder.Identifier}, &holder, "ns/holder")
		if _, ok := c.Topics[mirror.AddressTopic(ip6(3))]; !ok || len(c.Topics) != 2 { // The other topic is the remaining address.
			t.Errorf("a write that releases the second address changes %v", c.Topics)
		}
	})
}

func TestWhoHoldsADHCPv6Lease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx := newFixture6(t)
		mac := machine(1).Identifier
		duid := kea.Identifier{Type: kea.TypeDUID, Value: "00:02:01"}
		fx.keas[0].AddLease(lease6(1, duid.Value, mac))
		fx.keas[0].AddLease(lease6(2, "00:02:02", machine(2).Identifier))
		fx.keas[0].AddLease(lease6(3, "00:02:03", kea.Identifier{}))
		fx.keas[0].AddPrefixLease(lease6(4, duid.Value, mac), 128)
		fx.start()
		for device, want := range map[kea.Identifier][3]int{mac: {1, 1, 1}, duid: {1, 2, 0}} {
			v := fx.view(device, ip6(2), ip6(3), ip6(4))
			if got := [3]int{len(v.Leases), len(v.Occupants), len(v.Unattributed)}; got != want {
				t.Errorf("%s: got %v own, foreign and unattributed leases, want %v", device, got, want)
			}
		}
		fx.keas[0].AddLease(lease6(1, "00:02:09", mac)) // The operating system takes over from the firmware.
		fx.advance(2 * fx.config.Interval)
		fx.expectNotified(mirror.DeviceTopic(mac))
	})
}

// kea-dhcp6 cannot look up leases by hardware address, so waiting devices share one listing, which
// is read only when the subnet's statistic changes.
func TestWaitingForADHCPv6LeaseIsCheap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx := newFixture6(t)
		fx.start()
		for i := range 100 {
			fx.markAwaitingLease(i)
		}
		fx.advance(2 * time.Second)
		k := fx.keas[0]
		k.ResetCommands()
		fx.advance(10 * time.Second)
		if n := k.Commands()["lease6-get-page"]; n != 0 {
			t.Errorf("the leases were listed %d times although none changed", n)
		}
		k.AddLease(lease6(1, "00:02:01", machine(7).Identifier))
		fx.advance(2 * time.Second)
		fx.expectNotified(mirror.DeviceTopic(machine(7).Identifier))
		if n := k.Commands()["lease6-get-page"]; n != 1 {
			t.Errorf("the leases were listed %d times after one change, want once", n)
		}
	})
}

func TestDHCPv6ChangeIsLoggedWithItsKind(t *testing.T) {
	var out bytes.Buffer
	fx := newFixture6(t)
	r := machine(1)
	fx.config.Log = slog.New(slog.NewTextHandler(&out, nil))
	set, err := New(fx.config)
	if err != nil {
		t.Fatal(err)
	}
	set.LogChange(Change{
		Kind:      "KeaReservation6",
		Resource:  "ns/vm",
		Operation: OperationCreate,
		Servers:   []string{"kea1"},
		Address:   "2001:db8:123::1,2001:db8:123::2",
		Device:    r.Identifier,
		Differences: func(string) []kea.Difference {
			return []kea.Difference{{Field: "hostname", Want: "vm"}}
		},
	})
	for _, want := range []string{"kind=KeaReservation6", "address=2001:db8:123::1,2001:db8:123::2"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the log lacks %q: %s", want, &out)
		}
	}
}

// A row of a hosts-database can serve both daemons, which then return the same marker.
func TestMarkerOfTheOtherFamilyIsNotAnOrphan(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx := newFixture6(t)
		for i, family := range []kea.Family{kea.DHCPv4, kea.DHCPv6} {
			r := kea.Reservation{SubnetID: 1, Identifier: machine(i).Identifier}
			r.UserContext = ownership.WithMark(nil, ownership.Owner{
				Cluster:  fx.config.Cluster,
				Resource: "ns/" + family.String(),
				Kind:     ownership.KindOf(family),
			}, nil)
			fx.keas[0].PutReservation(kea.TargetMemory, r)
		}
		fx.start()
		orphans, err := fx.set.Mirror.Orphans(func(string, kea.Identifier) (bool, error) { return false, nil })
		if err != nil || len(orphans) != 1 || orphans[0].Resource != "ns/DHCPv6" {
			t.Errorf("got the orphans %v, %v; want only ns/DHCPv6", orphans, err)
		}
	})
}
