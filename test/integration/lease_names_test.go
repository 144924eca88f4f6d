// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"encoding/hex"
	"maps"
	"net/netip"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keareservation"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
	"github.com/vitistack/provider-kea/internal/testenv/relay6"
)

// A bootStage is one DHCP client of a machine.
type bootStage struct{ clientID, duid, hostname string }

func (s bootStage) withName() bootStage {
	s.hostname = "vm01"
	return s
}

// TestHostnameInLease contains every known case in which a host name selects one of a machine's two leases. Kea
// does not record who has chosen the name, so some cases with different causes have the same leases.
func TestHostnameInLease(t *testing.T) {
	t.Parallel()
	var (
		ipxe     = bootStage{clientID: firmwareClientID, duid: firmwareDUID}
		networkd = bootStage{clientID: networkdClientID, duid: networkdDUID}
		// NetworkManager sends the same types of identifiers as iPXE.
		networkManager = ipxe
		otherSystem    = bootStage{clientID: "00:76:6d", duid: "00:01:00:20:2c:00:00:01:aa:bb"}

		generatesNames = jsonObject{"ddns-replace-client-name": "when-not-present", "ddns-qualifying-suffix": "example.com"}
		usesGlobal     = jsonObject{"reservations-global": true, "ddns-qualifying-suffix": "example.com"}
	)
	const older, newer = 0, 1
	cases := []struct {
		name       string
		subnet     jsonObject
		globalName bool
		stages     [2]bootStage
		pinned     int
	}{
		{name: "Reboot", stages: [2]bootStage{networkd.withName(), ipxe}, pinned: older},
		{name: "RebootWithGeneratedName", subnet: generatesNames, stages: [2]bootStage{networkd.withName(), ipxe}, pinned: older},
		{name: "RebootWithGlobalName", subnet: usesGlobal, globalName: true, stages: [2]bootStage{networkd, ipxe}, pinned: older},
		{name: "FirstBootWithGeneratedName", subnet: generatesNames, stages: [2]bootStage{ipxe, networkd}, pinned: newer},
		{name: "FirstBootWithGlobalName", subnet: usesGlobal, globalName: true, stages: [2]bootStage{ipxe, networkd}, pinned: newer},
		{name: "Installed", stages: [2]bootStage{networkd, networkManager.withName()}, pinned: newer},
		{name: "InstalledBesideGeneratedName", subnet: generatesNames, stages: [2]bootStage{networkd, networkManager.withName()}, pinned: newer},
		{name: "InstalledBesideUnusedGlobalName", globalName: true, stages: [2]bootStage{networkd, networkManager.withName()}, pinned: newer},
		{name: "InstalledWithGeneratedName", subnet: generatesNames, stages: [2]bootStage{networkd, otherSystem}, pinned: newer},
		{name: "InstalledWithGlobalName", subnet: usesGlobal, globalName: true, stages: [2]bootStage{networkd, otherSystem}, pinned: newer},

		// In these cases, the machine uses the lease that is not pinned.
		{name: "AcceptedWrong/InitrdSendsName", stages: [2]bootStage{networkd.withName(), networkManager.withName()}, pinned: newer},
		{name: "AcceptedWrong/InstalledWithoutName", subnet: generatesNames, stages: [2]bootStage{networkd, networkManager}, pinned: older},
		{
			name:       "AcceptedWrong/GlobalNameReplacesOwnName",
			subnet:     usesGlobal,
			globalName: true,
			stages:     [2]bootStage{networkd, networkManager.withName()},
			pinned:     older,
		},
	}
	runForEachFamily(t, func(t *testing.T, family kea.Family) {
		first := shared.newTestNetwork(t, family, func(first testNetwork, o *testenv.KeaOptions) {
			o.Subnets = nil
			var global []jsonObject
			for i, tc := range cases {
				n := testNetwork{first.daemon, i + 1}
				s := n.newFileSubnet()
				maps.Copy(s.Extra, tc.subnet)
				o.Subnets = append(o.Subnets, s)
				if tc.globalName {
					global = append(global, jsonObject{"hw-address": n.mac(1), "hostname": "VM01"})
				}
			}
			o.Extra["reservations"] = global
			// kea-dhcp6 names a client that sends no name only for DNS updates. Nothing receives these updates.
			unused, err := testenv.FreeAddress()
			if err != nil {
				t.Fatal(err)
			}
			o.Extra["dhcp-ddns"] = jsonObject{"enable-updates": true, "server-port": netip.MustParseAddrPort(unused).Port()}
		})
		leases := make([][]string, len(cases))
		for i, tc := range cases {
			// Within one second, the provider orders leases by address, as Kea's allocator does.
			for _, stage := range tc.stages {
				leases[i] = append(leases[i], stage.requestLease(testNetwork{first.daemon, i + 1}))
			}
		}
		first.awaitSnapshots(2)
		for i, tc := range cases {
			n := testNetwork{first.daemon, i + 1}
			r := n.createResource(n.newMachineReservation("vm01", 1), isReady)
			expectEqual(t, "the address of "+tc.name, keareservation.Parse(r).Status.Addresses[0].String(), leases[i][tc.pinned])
		}
	})
}

// requestLease returns the address that machine 1 gets in this stage.
func (s bootStage) requestLease(n testNetwork) string {
	n.t.Helper()
	link := addr(n.address(0))
	var leased netip.Addr
	var err error
	if n.family == kea.DHCPv6 {
		leased, err = n.relay6.Lease(relay6.Device{DUID: s.duid, IAID: uint32(n.id), Option79: n.mac(1), Hostname: s.hostname}, link, testenv.Patience)
	} else {
		clientID, _ := hex.DecodeString(strings.ReplaceAll(s.clientID, ":", ""))
		sends := []testenv.DHCPOption{{Code: 61, Data: clientID}}
		if s.hostname != "" {
			sends = append(sends, testenv.DHCPOption{Code: 12, Data: []byte(s.hostname)})
		}
		leased, err = n.relay.Lease(n.mac(1), link, testenv.Patience, sends...)
	}
	if err != nil {
		n.t.Fatal(err)
	}
	return leased.String()
}
