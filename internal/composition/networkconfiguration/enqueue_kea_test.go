// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// TestRenewalEnqueues checks that the renewal of a DHCPv6 lease enqueues the machine only if the renewal
// can change its status. A renewal changes no KeaReservation6, so no watch event enqueues the machine.
func TestRenewalEnqueues(t *testing.T) {
	const leased, other = "2001:db8:123::9", "2001:db8:123::5"
	cases := map[string]struct {
		reason       string
		mac          string
		ipv6Reserved metav1.ConditionStatus
		shown        string // the IPv6 address in the status
		want         bool
	}{
		"NotReserved": {
			reason:       "A machine without an IPv6 reservation is enqueued, because its address may now move to the lease's DUID.",
			mac:          MAC1,
			ipv6Reserved: metav1.ConditionFalse,
			shown:        leased,
			want:         true,
		},
		"OtherAddress": {
			reason:       "A machine whose status shows a different address is enqueued.",
			mac:          MAC1,
			ipv6Reserved: metav1.ConditionTrue,
			shown:        other,
			want:         true,
		},
		"UpToDate": {
			reason:       "A machine whose status shows the leased address as reserved is not enqueued.",
			mac:          MAC1,
			ipv6Reserved: metav1.ConditionTrue,
			shown:        leased,
		},
		"OtherMachine": {
			reason:       "A machine with a different hardware address is not enqueued.",
			mac:          MAC2,
			ipv6Reserved: metav1.ConditionFalse,
			shown:        other,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				lease := kea.Lease{
					IPAddress:     netip.MustParseAddr(leased),
					DUID:          "00:03:00:01:" + MAC1,
					HWAddress:     kea.HWAddress(MAC1),
					SubnetID:      1,
					CLTT:          time.Now(),
					ValidLifetime: time.Hour,
				}
				in := Reported()
				in.MacAddress = tc.mac
				in.IPv6Addresses = []string{tc.shown}
				vm := Machine("vm", []string{tc.mac}, WithStatus(in))
				vm.Status.Conditions = []metav1.Condition{{Type: vitistack.ConditionIPv6Reserved, Status: tc.ipv6Reserved}}
				store := toolscache.NewIndexer(toolscache.MetaNamespaceKeyFunc, byMAC.Indexers())
				if err := store.Add(vm); err != nil {
					t.Fatal(err)
				}
				r := &reconciler{
					machines: machines{store},
					children: map[kea.Family]*childKind{kea.DHCPv6: {sets: startDHCP6(t, lease)}},
				}

				requests := requestSet{}
				r.addRevealed(requests, connection.DefaultRef, mirror.Changes{Renewed: []kea.Lease{lease}})

				if got := requests[client.ObjectKeyFromObject(vm)]; got != tc.want {
					t.Errorf("\n%s\naddRevealed(...): enqueued is %t, want %t", tc.reason, got, tc.want)
				}
			})
		})
	}
}

// startDHCP6 starts a simulated kea-dhcp6 with a lease for the default provider configuration, and waits
// until the server has been read. It needs a synctest bubble.
func startDHCP6(t *testing.T, lease kea.Lease) *connection.Sets {
	t.Helper()
	server := keatest.NewOffline(t, keatest.Options{DHCPv6: true})
	server.AddLease(lease)
	sets := connection.NewFamilies().DHCP6
	_, _, err := sets.Open(t.Context(), connection.DefaultRef, servers.Config{
		Storage:  servers.StorageAuto,
		Interval: time.Minute,
		Cluster:  "c1",
		Servers:  []servers.ServerConfig{{Name: "kea1", Kea: server.ClientConfig()}},
	}, "1")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		sets.Close(connection.DefaultRef)
		sets.Wait()
	})
	synctest.Wait()
	return sets
}
