// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestReplacedValuesInDatabases boots a machine into a rescue system once. Its own values pass through the marker in each
// type of hosts database, and appear neither in the status nor in a plan or an import.
func TestReplacedValuesInDatabases(t *testing.T) {
	t.Parallel()
	const bootFile = `blå "1"\site.efi`
	for name, useDatabase := range map[string]func(*testing.T, *testenv.KeaOptions){
		"PostgreSQL": func(t *testing.T, o *testenv.KeaOptions) { o.Postgres = createDatabase(t) },
		"MariaDB":    func(t *testing.T, o *testenv.KeaOptions) { o.MariaDB = testenv.StartMariaDB(t) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := shared.newTestNetwork(t, kea.DHCPv4, func(n testNetwork, o *testenv.KeaOptions) {
				host := n.newHandMadeHost(reservedMachine, 10)
				host["boot-file-name"] = bootFile
				host["option-data"] = []jsonObject{{"code": 224, "data": "'" + oldSecret + "'", "csv-format": false}}
				o.Subnets = []testenv.Subnet{n.newFileSubnet(host)}
				useDatabase(t, o)
			})
			n.connectToKea(n.kea, "", "")
			vm := n.createResource(named(n.newMachineReservation("vm", reservedMachine, n.addressField(10))), isReady, isSynced)
			hostBefore := n.getReservedRow(t)
			offerBefore := n.getOffer(reservedMachine)

			rescue := jsonObject{"bootFileName": "rescue.efi", "optionData": []jsonObject{{"code": 224, "data": "00", "csvFormat": false}}}
			n.awaitConditions(n.updateFields(vm, rescue), isReady, isSynced)
			expectEqual(t, "the boot file", n.getOffer(reservedMachine).BootFile, "rescue.efi")
			expectNoSecret(t, "the status", n.getFieldJSON(v1alpha1.KeaReservationKind, vm.GetName(), "status"))
			target := []string{newKubeconfigFlag(t, shared.plane), "--provider-config=ClusterProviderConfig/" + n.namespace}
			imported := runProgram(t, 0, "", append([]string{"import", "--include-managed"}, target...)...)
			expectNoSecret(t, "the import", imported.stdout+imported.stderr)
			reverted := n.encodeManifest(named(n.newMachineReservation("vm", reservedMachine, n.addressField(10))))
			planned := runProgram(t, 1, reverted, append([]string{"plan", "-f", "-"}, target...)...)
			expectContains(t, "the plan", planned.stdout, "boot-file-name: rescue.efi -> "+bootFile)
			expectNoSecret(t, "the plan", planned.stdout+planned.stderr)

			n.awaitConditions(n.updateFields(vm, jsonObject{"bootFileName": nil, "optionData": nil}), isReady, isSynced)
			expectEqual(t, "the offer after the revert", n.getOffer(reservedMachine), offerBefore)
			expectEqual(t, "the host after the revert", n.getReservedRow(t), hostBefore)
		})
	}
}

// TestReplacedValuesBeyondMariaDB replaces more hand-made values than Kea can store in MariaDB.
func TestReplacedValuesBeyondMariaDB(t *testing.T) {
	t.Parallel()
	var handMade, overrides []jsonObject
	for code := 224; code < 239; code++ {
		handMade = append(handMade, jsonObject{"code": code, "data": strings.Repeat("AB", 250), "csv-format": false})
		overrides = append(overrides, jsonObject{"code": code, "data": "00", "csvFormat": false})
	}
	n := shared.newTestNetwork(t, kea.DHCPv4, func(n testNetwork, o *testenv.KeaOptions) {
		host := n.newHandMadeHost(reservedMachine, 10)
		host["option-data"] = handMade
		o.Subnets = []testenv.Subnet{n.newFileSubnet(host)}
		o.MariaDB = testenv.StartMariaDB(t)
	})
	n.connectToKea(n.kea, "", "")
	vm := n.createResource(named(n.newMachineReservation("vm", reservedMachine, n.addressField(10))), isReady, isSynced)
	before := n.getReservedRow(t)

	n.awaitConditions(n.updateFields(vm, jsonObject{"optionData": overrides}), isNotReady(v1alpha1.ReasonRefused, "the previous reservation was restored"))
	expectEqual(t, "the host after the refusal", n.getReservedRow(t), before)
}

// getReservedRow returns the reserved machine's host in the hosts database.
func (n testNetwork) getReservedRow(t *testing.T) string {
	t.Helper()
	host, err := n.getHostJSON(t.Context(), inDatabase, n.mac(reservedMachine))
	if err != nil {
		t.Fatal(err)
	}
	return host
}

// TestOverrideLimitedToClass limits an override to a client class, which leaves the marker's name for the option as it is.
func TestOverrideLimitedToClass(t *testing.T) {
	t.Parallel()
	runForEachFamily(t, func(t *testing.T, family kea.Family) {
		n := shared.newTestNetwork(t, family, func(n testNetwork, o *testenv.KeaOptions) {
			o.Subnets = []testenv.Subnet{n.newFileSubnet(n.newHandMadeHost(reservedMachine, 10))}
		})
		s := removalSite{
			testNetwork: n,
			subnet:      n.createResource(named(n.newNetworkSubnet("subnet")), isReady, isSynced),
			reservation: n.createResource(named(n.newMachineReservation("vm", reservedMachine, n.addressField(10))), isReady, isSynced),
		}
		setOptions := func(options ...jsonObject) {
			for _, r := range []lifecycle.Resource{s.subnet, s.reservation} {
				n.awaitConditions(n.updateFields(r, jsonObject{"optionData": options}), isReady, isSynced)
			}
		}
		setOptions(n.dnsOption(editedDNS))
		s.awaitDNSServers("the override", editedDNS, editedDNS)

		forClass := n.dnsOption(editedDNS)
		forClass["clientClasses"] = []string{"VENDOR_CLASS_lab"}
		setOptions(forClass)
		s.awaitDNSServers("the limit to a class", subnetDNS, hostDNS)

		setOptions()
		s.awaitDNSServers("the revert", subnetDNS, hostDNS)
		for _, r := range []lifecycle.Resource{s.subnet, s.reservation} {
			options := n.getFieldJSON(lifecycle.KindName(r), r.GetName(), "status", "atProvider", "optionData")
			expectEqual(t, "whether the option for the class remains", strings.Contains(options, "VENDOR_CLASS_lab"), false)
		}
	})
}

// TestRevertOfOtherSubnetSettings reverts an edit of the settings that Kea couples, and that the model test omits.
func TestRevertOfOtherSubnetSettings(t *testing.T) {
	t.Parallel()
	n := shared.newTestNetwork(t, kea.DHCPv4, func(n testNetwork, o *testenv.KeaOptions) {
		o.Extra["client-classes"] = []jsonObject{{"name": "office", "test": "member('ALL')"}, {"name": "lab", "test": "member('ALL')"}}
		o.Subnets[0].Extra = jsonObject{
			"comment":            "by hand",
			"valid-lifetime":     5000,
			"min-valid-lifetime": 4000,
			"max-valid-lifetime": 6000,
			"ddns-ttl-percent":   0.35,
			"match-client-id":    false,
			"relay":              jsonObject{"ip-addresses": []string{"10.99.0.1"}},
			"option-data":        []jsonObject{{"name": "domain-name", "data": "office.example.com", "client-classes": []string{"office"}}, n.dnsOption(subnetDNS)},
			"pools":              []jsonObject{{"pool": n.pool(), "client-classes": []string{"office"}, "user-context": jsonObject{"rack": 7}}},
		}
	})
	n.connectToKea(n.kea, "", "")
	getSubnet := func() string {
		config, err := n.keaClient.SubnetConfig(t.Context(), uint32(n.id))
		if err != nil {
			t.Fatal(err)
		}
		slices.SortFunc(config.OptionData, func(a, b kea.OptionData) int { return strings.Compare(a.Name, b.Name) })
		return config.Members().String()
	}
	subnet := n.createResource(named(n.newNetworkSubnet("subnet", poolField(n.pool()))), isReady, isSynced)
	before := getSubnet()
	edit := jsonObject{
		"comment":       "edited",
		"validLifetime": "1h",
		"renewTimer":    "10m",
		"ddnsTtl":       "5m",
		"matchClientId": true,
		"relay":         jsonObject{"ipAddresses": []string{"10.99.0.2"}},
		"optionData": []jsonObject{
			{"code": 15, "data": "lab.example.com", "clientClasses": []string{"office"}},
			{"code": 6, "data": n.address(subnetDNS), "alwaysSend": true},
		},
		"pools": []jsonObject{{"pool": n.pool(), "clientClasses": []string{"lab"}}},
	}
	n.enableConfigWrite()
	n.awaitConditions(n.updateFields(subnet, edit), isReady, isSynced, isPersisted)
	expectContains(t, "the edited subnet", getSubnet(), `"ddns-ttl":300`, `"valid-lifetime":3600`)
	n.kea.Restart(t)
	n.awaitSnapshots(2)
	n.awaitRequestedReconcile(subnet)

	revert := poolField(n.pool())
	for field := range edit {
		if field != "pools" {
			revert[field] = nil
		}
	}
	n.awaitConditions(n.updateFields(subnet, revert), isReady, isSynced)
	expectEqual(t, "the subnet after the revert", getSubnet(), before)
}

// TestInheritedRelayIsNotKept removes the relay of a subnet that has left its shared network. Kea had copied the network's
// relay into the subnet, where it would now attract the network's clients.
func TestInheritedRelayIsNotKept(t *testing.T) {
	t.Parallel()
	const networkRelay, neighborPrefix = "127.0.0.1", "10.2.0.0/24"
	n := shared.newTestNetwork(t, kea.DHCPv4, func(n testNetwork, o *testenv.KeaOptions) {
		o.Subnets = []testenv.Subnet{{ID: 3, Prefix: "10.3.0.0/24"}}
		o.Extra["shared-networks"] = []jsonObject{{
			"name":  "floor",
			"relay": jsonObject{"ip-addresses": []string{networkRelay}},
			"subnet4": []jsonObject{
				{"id": n.id, "subnet": n.prefix(), "pools": []jsonObject{{"pool": n.pool()}}},
				{"id": 2, "subnet": neighborPrefix, "pools": []jsonObject{{"pool": "10.2.0.100 - 10.2.0.110"}}},
			},
		}}
	})
	subnet := n.createResource(named(n.newNetworkSubnet("subnet")), isReady, isSynced)
	leave := jsonObject{"sharedNetworkName": "", "relay": jsonObject{"ipAddresses": []string{"10.99.0.2"}}}
	n.awaitConditions(n.updateFields(subnet, leave), isReady, isSynced)
	n.awaitConditions(n.updateFields(subnet, jsonObject{"relay": nil}), isReady, isSynced)

	leased := n.bootMachineOnLink(dynamicMachine, netip.Addr{}) // Kea selects the subnet by the relay's address.
	if !netip.MustParsePrefix(neighborPrefix).Contains(addr(leased)) {
		t.Errorf("a client of the shared network gets %s, want an address in %s", leased, neighborPrefix)
	}
}
