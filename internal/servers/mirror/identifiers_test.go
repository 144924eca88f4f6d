// SPDX-License-Identifier: Apache-2.0

package mirror_test

import (
	"net/netip"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// A lease belongs to a device if it contains the device's identifier, and otherwise to another device.
// The holder is unknown if leases cannot contain that type of identifier.
func TestLeasesByIdentifier(t *testing.T) {
	withClientID := func(l *kea.Lease) { l.ClientID = "ff:00:00:00:07:00:03:aa" }
	clientID := kea.Identifier{Type: kea.TypeClientID, Value: "FF000000070003AA"}
	withoutMatching := inMemory
	withoutMatching.Configuration = &kea.Configuration{Subnets: map[uint32]kea.ConfiguredSubnet{
		subnet1.ID: {LeaseRules: kea.LeaseRules{MatchClientID: false}},
	}}
	for name, c := range map[string]struct {
		device         kea.Identifier
		settings       mirror.Settings
		own, occupants int
	}{
		"HWAddress":          {mac1, inMemory, 1, 0},
		"ClientID":           {clientID, inMemory, 1, 0},
		"DUID":               {kea.Identifier{Type: kea.TypeDUID, Value: "00:03:aa"}, inMemory, 1, 0},
		"OtherClientID":      {kea.Identifier{Type: kea.TypeClientID, Value: "0003AA"}, inMemory, 0, 1},
		"OtherDUID":          {kea.Identifier{Type: kea.TypeDUID, Value: "07:00:03:aa"}, inMemory, 0, 1},
		"CircuitID":          {kea.Identifier{Type: kea.TypeCircuitID, Value: clientID.Value}, inMemory, 0, 0},
		"MatchClientIDFalse": {kea.Identifier{Type: kea.TypeClientID, Value: "01BB"}, withoutMatching, 0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			m := withSnapshot(content{subnets: []kea.Subnet{subnet1}}, c.settings)
			changed := takeSnapshot(m, content{
				subnets: []kea.Subnet{subnet1},
				leases:  []kea.Lease{lease(mac1, ip(5), noon, withClientID)},
			}, c.settings, noon.Add(1))
			q := queryFor(c.device)
			q.Addresses = []netip.Addr{ip(5)}
			views, _ := m.Views([]string{"kea1"}, q, noon)
			if v := views[0]; len(v.Leases) != c.own || len(v.Occupants) != c.occupants || v.Anonymous != (c.own+c.occupants == 0) {
				t.Errorf("got %d own and %d other leases (anonymous: %t), want %d and %d",
					len(v.Leases), len(v.Occupants), v.Anonymous, c.own, c.occupants)
			}
			if _, notified := changed.Topics[mirror.DeviceTopic(c.device)]; notified != (c.own > 0) {
				t.Errorf("the new lease enqueues the device: %t, want %t", notified, c.own > 0)
			}
		})
	}
}
