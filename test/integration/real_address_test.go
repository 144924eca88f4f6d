// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"encoding/hex"
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/insomniacslk/dhcp/dhcpv6"
	crds "github.com/vitistack/crds/pkg/v1alpha1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
	"github.com/vitistack/provider-kea/internal/testenv/relay6"
)

// bootInterface obtains both leases of an interface as systemd-networkd does, and returns the IPv6
// address. It backdates the DHCPv6 lease by age, because Kea records only whole seconds.
func (fx *dualStack) bootInterface(mac, duid string, iaid uint32, age time.Duration) netip.Addr {
	fx.t.Helper()
	clientID, _ := hex.DecodeString(fmt.Sprintf("ff%08x%s", iaid, strings.ReplaceAll(duid, ":", "")))
	if _, err := fx.relay.Lease(mac, addr("10.123.0.1"), testenv.Patience, testenv.DHCPOption{Code: 61, Data: clientID}); err != nil {
		fx.t.Fatal(err)
	}
	address, err := fx.relay6.Lease(relay6.Device{DUID: duid, IAID: iaid}, addr("2001:db8:123::1"), testenv.Patience)
	if err != nil {
		fx.t.Fatal(err)
	}
	fx.sendCommand6("lease6-update", jsonObject{
		"ip-address": address,
		"duid":       duid,
		"iaid":       iaid,
		"valid-lft":  3600,
		"expire":     time.Now().Add(time.Hour - age).Unix(),
	})
	return address
}

// awaitIPv6Status waits until a machine's status shows one IPv6 address for each interface, and its
// IPv6Reserved condition starts with a text of the form "status: message".
func (fx *dualStack) awaitIPv6Status(nc *vitistack.NetworkConfiguration, condition string, addresses ...netip.Addr) {
	fx.t.Helper()
	testenv.Eventually(fx.t, fmt.Sprintf("%s to show %s and %q", nc.Name, addresses, condition), func(ctx context.Context) error {
		if err := fx.client.Get(ctx, client.ObjectKeyFromObject(nc), nc); err != nil {
			return err
		}
		var shown []string
		for _, in := range nc.Status.NetworkInterfaces {
			shown = append(shown, in.IPv6Addresses...)
		}
		c := apimeta.FindStatusCondition(nc.Status.Conditions, vitistack.ConditionIPv6Reserved)
		if c == nil || !strings.HasPrefix(string(c.Status)+": "+c.Message, condition) || fmt.Sprint(shown) != fmt.Sprint(addresses) {
			return fmt.Errorf("it shows %s and %+v", shown, c)
		}
		return nil
	})
}

// TestStatusShowsLeasedIPv6Address follows machines that are reserved by DUID.
func TestStatusShowsLeasedIPv6Address(t *testing.T) {
	t.Parallel()
	const shared, oldDUID, newDUID, thirdDUID = "00:02:00:00:ab:11:67:01", "00:02:00:00:ab:11:67:02", "00:02:00:00:ab:11:67:03", "00:02:00:00:ab:11:67:04"
	const eth0, eth1 = "52:54:00:67:00:01", "52:54:00:67:00:02"
	fx := newDualStack(t)
	nn := fx.createNetworkNamespace(subnet)
	nn.Status.IPv6Prefix = "2001:db8:123::/64"
	fx.updateNetworkStatus(nn, subnet)

	t.Log("Two interfaces that send one DUID show their own addresses, and the first one's is reserved.")
	first := fx.bootInterface(eth0, shared, 1, time.Minute)
	second := fx.bootInterface(eth1, shared, 2, 0)
	m := &dualStackMachine{name: "reinstalled", mac: "52:54:00:67:00:03"}
	m.address = fx.bootInterface(m.mac, oldDUID, 1, time.Minute)
	fx.awaitMoreCommands("lease6-get-page", 2)
	fx.awaitSnapshots(2)
	two := fx.newNetworkConfiguration("two", eth0, eth1)
	fx.createObject(two)
	fx.createMachine(m)
	fx.awaitIPv6Status(two, "False: reserved in Kea: 1 of 2; eth1: "+eth1+" sends the same DUID as "+eth0, first, second)
	host, err := fx.kea6Client.Reservation(t.Context(), kea.TargetMemory, 1, kea.Identifier{Type: kea.TypeDUID, Value: shared})
	if err != nil || host.IPAddress != first {
		t.Errorf("kea-dhcp6 has %+v, %v; want %s", host, err, first)
	}
	fx.deleteObject(two)

	t.Log("A reinstalled machine shows its leased address while the old DUID has a lease.")
	fx.awaitPinnedIPv6Address(m, kea.Identifier{Type: kea.TypeDUID, Value: oldDUID})
	interim := fx.bootInterface(m.mac, newDUID, 1, 30*time.Second)
	fx.awaitIPv6Status(m.nc, "False: eth0: "+m.mac+" has leased "+interim.String(), interim)

	t.Log("At the first renewal after that lease has ended, the reserved address moves to the new DUID.")
	fx.sendCommand6("lease6-del", jsonObject{"ip-address": m.address})
	fx.awaitMoreCommands("lease6-get-page", 3)
	fx.awaitIPv6Status(m.nc, "False", interim)
	fx.bootInterface(m.mac, newDUID, 1, 0)
	fx.awaitIPv6Status(m.nc, "True", interim)
	m.duid = newDUID
	expectEqual(t, "the next lease", fx.requestLease6(m), m.address)
	fx.awaitIPv6Status(m.nc, "True", m.address)
	fx.awaitPinnedIPv6Address(m, kea.Identifier{Type: kea.TypeDUID, Value: newDUID})

	t.Log("Kea does not record an early renewal, so the message advises deleting both leases.")
	fx.bootInterface(m.mac, newDUID, 1, time.Minute)
	m.duid = thirdDUID
	interim = fx.bootInterface(m.mac, thirdDUID, 1, 30*time.Second)
	fx.awaitIPv6Status(m.nc, "False: eth0: "+m.mac+" has leased "+interim.String(), interim)
	fx.sendCommand6("lease6-del", jsonObject{"ip-address": m.address})
	expectEqual(t, "the renewed lease", fx.requestLease6(m), interim)
	fx.awaitMoreCommands("lease6-get-page", 3)
	fx.awaitIPv6Status(m.nc, "False", interim)
	fx.sendCommand6("lease6-del", jsonObject{"ip-address": interim})
	fx.awaitIPv6Status(m.nc, "True", fx.requestLease6(m))
	expectEqual(t, "the next lease", fx.requestLease6(m), m.address)
	fx.awaitIPv6Status(m.nc, "True", m.address)
	moved := fx.awaitPinnedIPv6Address(m, kea.Identifier{Type: kea.TypeDUID, Value: thirdDUID})

	t.Log("The new KeaReservation6 is not mistaken for a restored one, whose deletion would wait.")
	fx.deleteObject(m.nc)
	fx.deleteObjectAndWait(moved)
}

// TestTemplateMatchClientID checks that a machine keeps its allocated address through a network boot.
func TestTemplateMatchClientID(t *testing.T) {
	t.Parallel()
	const prefix = "10.71.0.0/24"
	var o testenv.KeaOptions
	relay := testenv.NewRelay(t, 1)
	relay.Configure(0, &o)
	fx := newFixture(t, o, func(c *v1alpha1.ClusterProviderConfig) {
		c.Spec.SubnetTemplate = v1alpha1.SubnetTemplate{MatchClientID: new(false), EvaluateAdditionalClasses: []string{}}
	})
	nn := fx.createNetworkNamespace(prefix)
	fx.updateObject(nn, func(nn *crds.NetworkNamespace) { nn.Annotations[expand.AnnotationSubnet] = expand.SubnetManaged })
	r := fx.newReservation("vm", reservationParams{Subnet: prefix, HWAddress: macOf(1), Allocate: &v1alpha1.Allocation{}})
	fx.createObject(r)
	fx.awaitConditions(r, isReady)
	for _, clientID := range []string{"firmware", "system"} {
		got, err := relay.Lease(macOf(1), addr("10.71.0.1"), testenv.Patience, testenv.DHCPOption{Code: 61, Data: []byte(clientID)})
		if want := r.Status.AtProvider.IPAddress; err != nil || got.String() != want {
			t.Errorf("the %s got %s, %v; want %s", clientID, got, err, want)
		}
	}
}

// TestRouterKeepsPrefix checks that a NetworkConfiguration adopts a hand-made reservation by DUID, which a
// reservation by MAC address would hide.
func TestRouterKeepsPrefix(t *testing.T) {
	t.Parallel()
	fx := newDualStack(t)
	m := &dualStackMachine{name: "router", mac: "52:54:00:67:00:04"}
	router := newHost6(m.mac, ip6("50"))
	router.Identifier = kea.Identifier{Type: kea.TypeDUID, Value: relay6.LinkLayerDUID(m.mac)}
	router.SetDelegatedPrefixes(delegatedPrefixes)
	if err := fx.kea6Client.AddReservation(t.Context(), kea.TargetMemory, router); err != nil {
		t.Fatal(err)
	}
	nn := fx.createNetworkNamespace(subnet)
	nn.Status.IPv6Prefix = ip6("/64")
	fx.updateNetworkStatus(nn, subnet)
	m.address = fx.bootInterface(m.mac, router.Identifier.Value, 1, 0)
	fx.createMachine(m)
	fx.awaitIPv6Status(m.nc, "True", addr(ip6("50")))

	advertise, err := fx.relay6.Solicit(relay6.Device{DUID: router.Identifier.Value, IAID: 1}, addr(ip6("1")), testenv.Patience, &dhcpv6.OptIAPD{})
	if err != nil {
		t.Fatal(err)
	}
	expectEqual(t, "the prefix", advertise.Options.OneIAPD().Options.Prefixes()[0].Prefix.String(), delegatedPrefixes[0].Prefix)
}
