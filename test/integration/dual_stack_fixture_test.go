// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"encoding/hex"
	"fmt"
	"net/netip"
	"strings"
	"testing"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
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

// newDualStack starts both daemons and creates a provider configuration for them.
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

// requestLease6 returns the address that a machine gets in a DHCPv6 exchange.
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

// sendCommand6 sends a raw command to kea-dhcp6.
func (fx *dualStack) sendCommand6(command string, arguments jsonObject) {
	fx.t.Helper()
	(&fixture{t: fx.t, kea: fx.kea6}).sendCommand(command, arguments)
}

// createMachine creates a machine's NetworkConfiguration.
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
		if err != nil {
			return err
		}
		all := children.Items
		if len(all) != 1 || !expand.IsReady(&all[0]) || all[0].DeletionTimestamp != nil {
			return fmt.Errorf("it has %+v", all)
		}
		return nil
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
