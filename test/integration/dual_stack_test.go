// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"testing"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
	"github.com/vitistack/provider-kea/internal/testenv/relay6"
)

// A dualStack is a fixture with both Kea daemons, and a relay for each.
type dualStack struct {
	*fixture

	kea6       *testenv.Kea
	kea6Client *kea.Client
	relay      *testenv.Relay
	relay6     *relay6.Relay
}

// A dualStackMachine describes how a machine identifies itself.
type dualStackMachine struct {
	name, mac, duid string
	// option79 means that the relay adds the MAC address, and rfc4361 that the DHCPv4 client-id
	// contains the DUID.
	option79, rfc4361 bool

	nc *vitistack.NetworkConfiguration
	// address is the address of the machine's first DHCPv6 lease.
	address netip.Addr
}

func newDualStack(t *testing.T) *dualStack {
	t.Helper()
	var o4, o6 testenv.KeaOptions
	fx := &dualStack{relay: testenv.NewRelay(t, 1), relay6: relay6.New(t, &o6)}
	fx.relay.Configure(0, &o4)
	fx.kea6 = testenv.StartKea(t, o6)
	fx.fixture = newFixture(t, o4, func(c *v1alpha1.ClusterProviderConfig) {
		c.Spec.DHCP6 = &v1alpha1.DHCP6{Servers: []v1alpha1.Server{{Name: "kea1", URL: fx.kea6.URL}}}
		c.Spec.DHCP6.Hosts.Persist = v1alpha1.HostPersistenceNever
	})
	var err error
	if fx.kea6Client, err = kea.NewClient(kea.Config{URL: fx.kea6.URL, Family: kea.DHCPv6}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(fx.kea6Client.Close)
	return fx
}

// bootMachine obtains both leases of a machine with real DHCP exchanges.
func (fx *dualStack) bootMachine(m *dualStackMachine) {
	fx.t.Helper()
	var options []testenv.DHCPOption
	if m.rfc4361 {
		clientID, _ := hex.DecodeString("ff00000001" + strings.ReplaceAll(m.duid, ":", ""))
		options = append(options, testenv.DHCPOption{Code: 61, Data: clientID})
	}
	if _, err := fx.relay.Lease(m.mac, addr("10.123.0.1"), testenv.Patience, options...); err != nil {
		fx.t.Fatal(err)
	}
	m.address = fx.requestLease6(m)
}

func (fx *dualStack) requestLease6(m *dualStackMachine) netip.Addr {
	fx.t.Helper()
	device := relay6.Device{DUID: m.duid, IAID: 1}
	if m.option79 {
		device.Option79 = m.mac
	}
	address, err := fx.relay6.Lease(device, addr("2001:db8:123::1"), testenv.Patience)
	if err != nil {
		fx.t.Fatal(err)
	}
	return address
}

func (fx *dualStack) createMachine(m *dualStackMachine) {
	fx.t.Helper()
	m.nc = fx.newNetworkConfiguration(m.name, m.mac)
	fx.createObject(m.nc)
}

// awaitIPv6Reason waits for the reason of a machine's IPv6Reserved condition, and returns the message.
func (fx *dualStack) awaitIPv6Reason(m *dualStackMachine, reason string) (message string) {
	fx.t.Helper()
	testenv.Eventually(fx.t, m.name+" to have the IPv6Reserved reason "+reason, func(ctx context.Context) error {
		if err := fx.client.Get(ctx, client.ObjectKeyFromObject(m.nc), m.nc); err != nil {
			return err
		}
		c := apimeta.FindStatusCondition(m.nc.Status.Conditions, vitistack.ConditionIPv6Reserved)
		if c == nil || c.Reason != reason {
			return fmt.Errorf("the condition is %+v", c)
		}
		message = c.Message
		return nil
	})
	return message
}

// awaitPinnedIPv6Address waits until a machine has exactly one KeaReservation6, and Kea and the machine's status
// show its first leased address as reserved for an identifier.
func (fx *dualStack) awaitPinnedIPv6Address(m *dualStackMachine, id kea.Identifier) *v1alpha1.KeaReservation6 {
	fx.t.Helper()
	children := &v1alpha1.KeaReservation6List{}
	testenv.Eventually(fx.t, m.name+" to have one ready KeaReservation6", func(ctx context.Context) error {
		err := fx.client.List(ctx, children, client.InNamespace(fx.namespace), client.MatchingLabels{expand.LabelNetworkConfiguration: m.name})
		if all := children.Items; err == nil && (len(all) != 1 || !expand.IsReady(&all[0]) || all[0].DeletionTimestamp != nil) {
			err = fmt.Errorf("it has %+v", all)
		}
		return err
	})
	fx.awaitIPv6Reason(m, vitistack.ReasonIPv6Reserved)
	fx.awaitPhase(m.nc, vitistack.PhaseReady)
	in := m.nc.Status.NetworkInterfaces[0]
	expectEqual(fx.t, m.name+": ipv6Addresses and ipv6Subnet", fmt.Sprint(in.IPv6Addresses, in.IPv6Subnet), fmt.Sprint([]netip.Addr{m.address}, "2001:db8:123::/64"))
	host, err := fx.kea6Client.Reservation(fx.t.Context(), kea.TargetMemory, 1, id)
	if err != nil || host.IPAddress != m.address {
		fx.t.Fatalf("%s: kea-dhcp6 has %+v, %v for %s; want %s", m.name, host, err, id, m.address)
	}
	return &children.Items[0]
}

// getResourceVersions returns the resource version of each machine and reservation in the namespace.
func (fx *dualStack) getResourceVersions() string {
	fx.t.Helper()
	var out []string
	for _, list := range dualStackLists() {
		if err := fx.client.List(fx.t.Context(), list, client.InNamespace(fx.namespace)); err != nil {
			fx.t.Fatal(err)
		}
		items, _ := apimeta.ExtractList(list)
		for _, o := range items {
			out = append(out, o.(client.Object).GetResourceVersion())
		}
	}
	return strings.Join(out, " ")
}

func dualStackLists() []client.ObjectList {
	return []client.ObjectList{&vitistack.NetworkConfigurationList{}, &v1alpha1.KeaReservationList{}, &v1alpha1.KeaReservation6List{}}
}

// countAPIWritesSince returns the number of changes to the machines and reservations of the namespace after
// a resource version. The namespace must have one object of each kind.
func (fx *dualStack) countAPIWritesSince(version string) (writes int) {
	fx.t.Helper()
	latest := strings.Fields(fx.getResourceVersions())
	for i, list := range dualStackLists() {
		w, err := fx.client.Watch(fx.t.Context(), list, &client.ListOptions{
			Namespace: fx.namespace,
			Raw:       &metav1.ListOptions{ResourceVersion: version},
		})
		if err != nil {
			fx.t.Fatal(err)
		}
		for e := range w.ResultChan() {
			o, ok := e.Object.(client.Object)
			if !ok {
				fx.t.Fatalf("the watch failed: %+v", e.Object)
			}
			if writes++; o.GetResourceVersion() == latest[i] {
				break
			}
		}
		w.Stop()
	}
	return writes
}

// TestDualStack pins the IPv6 addresses of machines that are known only by their MAC addresses. The
// leases come from real DHCP exchanges.
func TestDualStack(t *testing.T) {
	t.Parallel()
	const enterprise = "00:02:00:00:ab:11:66:"
	var (
		linkLayer = &dualStackMachine{name: "duid-ll", mac: "52:54:00:66:00:01", duid: relay6.LinkLayerDUID("52:54:00:66:00:01")}
		withTime  = &dualStackMachine{name: "duid-llt", mac: "52:54:00:66:00:02", duid: "00:01:00:01:2a:00:00:00:52:54:00:66:00:02"}
		relayed   = &dualStackMachine{name: "option-79", mac: "52:54:00:66:00:03", duid: enterprise + "03", option79: true, rfc4361: true}
		networkd  = &dualStackMachine{name: "networkd", mac: "52:54:00:66:00:04", duid: enterprise + "04", rfc4361: true}
		opaque    = &dualStackMachine{name: "opaque", mac: "52:54:00:66:00:05", duid: enterprise + "05"}
	)
	duidOf := func(m *dualStackMachine) kea.Identifier { return kea.Identifier{Type: kea.TypeDUID, Value: m.duid} }
	fx := newDualStack(t)
	nn := fx.createNetworkNamespace(subnet)
	nn.Status.IPv6Prefix = "2001:db8:123::/64"
	fx.updateNetworkStatus(nn, subnet)

	t.Log("A machine whose leases exist costs at most six writes.")
	fx.bootMachine(linkLayer)
	fx.awaitMoreCommands("lease6-get-page", 2)
	fx.awaitSnapshots(2)
	fx.createMachine(linkLayer)
	created := linkLayer.nc.ResourceVersion
	fx.awaitPinnedIPv6Address(linkLayer, kea.HWAddress(linkLayer.mac))
	fx.awaitSnapshots(2)
	if writes := fx.countAPIWritesSince(created); writes > 6 {
		t.Errorf("the machine cost %d API writes, want at most 6", writes)
	}

	t.Log("Machines that boot after their NetworkConfigurations were created are pinned too.")
	for _, m := range []*dualStackMachine{withTime, relayed, networkd, opaque} {
		fx.createMachine(m)
	}
	for _, m := range []*dualStackMachine{withTime, relayed, networkd, opaque} {
		fx.awaitIPv6Reason(m, vitistack.ReasonIPv6AwaitingLease)
		fx.bootMachine(m)
	}
	fx.awaitPinnedIPv6Address(withTime, kea.HWAddress(withTime.mac))
	fx.awaitPinnedIPv6Address(relayed, kea.HWAddress(relayed.mac))
	byDUID := fx.awaitPinnedIPv6Address(networkd, duidOf(networkd))

	t.Log("A machine whose leases reveal no identifier is Ready, and the message names the remedies.")
	fx.awaitPhase(opaque.nc, vitistack.PhaseReady)
	expectContains(t, "IPv6Reserved", fx.awaitIPv6Reason(opaque, vitistack.ReasonIPv6AwaitingLease), "link-layer DUID", "option 79", "identifier")
	named := &v1alpha1.KeaReservation6{ObjectMeta: metav1.ObjectMeta{
		Namespace:   fx.namespace,
		Name:        "named",
		Labels:      map[string]string{expand.LabelNetworkConfiguration: opaque.name},
		Annotations: map[string]string{expand.AnnotationMACAddress: opaque.mac},
	}}
	named.Spec.ProviderConfigReference = byDUID.Spec.ProviderConfigReference
	named.Spec.ForProvider.Subnet = nn.Status.IPv6Prefix
	named.Spec.ForProvider.Identifier = &v1alpha1.Identifier6{Type: v1alpha1.IdentifierTypeDUID, Value: strings.ToUpper(opaque.duid)}
	fx.createObject(named)
	fx.awaitPinnedIPv6Address(opaque, duidOf(opaque))

	t.Log("Nothing is written at rest.")
	testenv.Eventually(t, "the writes to end", func(context.Context) error {
		before := fx.getResourceVersions()
		fx.awaitSnapshots(3)
		if after := fx.getResourceVersions(); after != before {
			return fmt.Errorf("the resource versions went from %s to %s", before, after)
		}
		return nil
	})

	t.Log("Without their leases, the machines get the same addresses again.")
	raw6 := &fixture{t: t, kea: fx.kea6}
	raw6.sendCommand("lease6-wipe", jsonObject{"subnet-id": 1})
	fx.deleteObject(byDUID) // Its successor keeps the DUID and the address.
	fx.awaitDeletion(byDUID)
	for _, m := range []*dualStackMachine{opaque, networkd, relayed, withTime, linkLayer} {
		expectEqual(t, "the new lease of "+m.name, fx.requestLease6(m), m.address)
	}
	fx.awaitPinnedIPv6Address(networkd, duidOf(networkd))

	t.Log("While kea-dhcp6 is down, IPv4 is served and the IPv6 addresses stay in the status.")
	fx.kea6.Stop()
	late := &dualStackMachine{name: "late", mac: "52:54:00:66:00:06"}
	fx.createLease(late.mac, "10.123.0.190")
	fx.createMachine(late)
	fx.awaitPhase(late.nc, vitistack.PhaseReady)
	fx.awaitPhase(networkd.nc, vitistack.PhaseReady)
	expectEqual(t, "ipv6Addresses", fmt.Sprint(networkd.nc.Status.NetworkInterfaces[0].IPv6Addresses), "["+networkd.address.String()+"]")
	fx.kea6.Start(t)
	fx.awaitIPv6Reason(late, vitistack.ReasonIPv6AwaitingLease)

	t.Log("A new prefix takes effect when kea-dhcp6 has the subnet, and the old address stays meanwhile.")
	nn.Status.IPv6Prefix = "2001:db8:124::/64"
	fx.updateNetworkStatus(nn, subnet)
	fx.awaitIPv6Reason(networkd, vitistack.ReasonIPv6SubnetNotFound)
	raw6.sendCommand("subnet6-add", jsonObject{"subnet6": []jsonObject{{
		"id":     2,
		"subnet": nn.Status.IPv6Prefix,
		"pools":  []jsonObject{{"pool": "2001:db8:124::100/120"}},
	}}})
	fx.awaitIPv6Reason(networkd, vitistack.ReasonIPv6AwaitingLease)
	expectEqual(t, "ipv6Addresses during the move", fmt.Sprint(networkd.nc.Status.NetworkInterfaces[0].IPv6Addresses), "["+networkd.address.String()+"]")

	t.Log("Removing the prefix removes the reservations and the condition.")
	nn.Status.IPv6Prefix = ""
	fx.updateNetworkStatus(nn, subnet)
	testenv.Eventually(t, "IPv6 to disappear", func(ctx context.Context) error {
		left := &v1alpha1.KeaReservation6List{}
		if err := fx.client.List(ctx, left, client.InNamespace(fx.namespace)); err != nil || len(left.Items) > 0 {
			return fmt.Errorf("%d KeaReservation6s are left: %w", len(left.Items), err)
		}
		err := fx.client.Get(ctx, client.ObjectKeyFromObject(networkd.nc), networkd.nc)
		if status := networkd.nc.Status; err == nil && (len(status.Conditions) != 1 || status.NetworkInterfaces[0].IPv6Subnet != "") {
			err = fmt.Errorf("the status is %+v", status)
		}
		return err
	})
	if _, err := fx.kea6Client.Reservation(t.Context(), kea.TargetMemory, 1, duidOf(networkd)); !errors.Is(err, kea.ErrNotFound) {
		t.Errorf("looking up the removed reservation: %v, want not found", err)
	}
}
