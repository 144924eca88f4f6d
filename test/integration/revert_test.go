// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/testenv"
	model "github.com/vitistack/provider-kea/test/revertmodel"
)

// TestRevertModelSample plays a sample of the histories of TestRevertModel in test/apifaults, and judges each step by DHCP
// exchanges.
func TestRevertModelSample(t *testing.T) {
	t.Parallel()
	seed := 0
	for _, family := range families {
		for _, sample := range []struct {
			isSubnet bool
			storage  model.Storage
		}{
			{isSubnet: true, storage: model.File},
			{isSubnet: true, storage: model.ConfigWrite},
			{storage: model.File},
			{storage: model.FileAndDatabase},
		} {
			seed++
			object := model.Object{Prefix: netip.MustParsePrefix(byFamily(family, "10.1.0.0/24", "2001:db8:1::/64"))}
			name := fmt.Sprint(family.Daemon(), "/Subnet/", sample.storage)
			if !sample.isSubnet {
				object.MAC = testNetwork{id: 1}.mac(reservedMachine)
				name = fmt.Sprint(family.Daemon(), "/Reservation/", sample.storage)
			}
			history := sampleHistory(object, sample.storage, seed)
			t.Run(name, func(t *testing.T) {
				if sample.storage != model.File {
					testenv.SkipUnlessAllTests(t)
				}
				t.Parallel()
				t.Log(history)
				newRevertSite(t, family, object, sample.storage, history.HandMade).play(history)
			})
		}
	}
}

// sampleHistory returns the first history from a seed in which a hand-made value returns after a restart of Kea.
func sampleHistory(object model.Object, storage model.Storage, seed int) model.History {
	isInvisible := func(s model.Setting) bool {
		return slices.Contains([]model.Setting{model.ClassDNSServer, model.Hostname, model.Lifetime, model.PoolOption}, s)
	}
	histories := model.Histories(storage, slices.DeleteFunc(object.Settings(storage), isInvisible), 7)
	for example := 1000 * seed; ; example++ {
		history := histories.Example(example)
		hasRestarted := false
		for i, step := range history.Steps[1:] {
			before := history.Steps[i]
			hasRestarted = hasRestarted || step.Action == model.RestartKea || step.Action == model.RestartBoth
			returns := step.Spec[model.DNSServer] == model.Unset && step.Want[model.DNSServer] == model.HandMade
			if hasRestarted && returns && before.Want[model.DNSServer] > model.HandMade {
				return history
			}
		}
	}
}

// A revertSite has the hand-made object of a history in Kea's file, and a provider of its own.
type revertSite struct {
	testNetwork

	cluster *cluster
	object  model.Object
	storage model.Storage
}

func newRevertSite(t *testing.T, family kea.Family, object model.Object, storage model.Storage, handMade model.Values) revertSite {
	c := borrowCluster(t)
	c.startProvider()
	n := c.newTestNetwork(t, family, func(n testNetwork, o *testenv.KeaOptions) {
		address := object.Address(model.TakenHost)
		taken := byFamily(family, jsonObject{"ip-address": address}, jsonObject{"ip-addresses": []string{address}})
		taken["hw-address"] = n.mac(takenMachine)
		o.Subnets = []testenv.Subnet{{ID: n.id, Prefix: n.prefix(), Reservations: []jsonObject{taken}}}
		if object.MAC == "" {
			o.Subnets[0].Extra = object.InKea(handMade)
		} else {
			o.Subnets[0].Reservations = append(o.Subnets[0].Reservations, object.InKea(handMade))
		}
		if storage.HasDatabase() {
			o.Postgres = createDatabase(t)
		}
	})
	if storage == model.ConfigWrite {
		n.enableConfigWrite()
	}
	return revertSite{testNetwork: n, cluster: c, object: object, storage: storage}
}

// takenMachine has an address outside the pools and no settings of its own, so its offer shows those of the subnet.
const takenMachine = 9

func (s revertSite) play(history model.History) {
	r := s.newNetworkSubnet("subnet")
	if s.object.MAC != "" {
		r = s.newMachineReservation("vm", reservedMachine)
	}
	for i, step := range history.Steps {
		if i == 0 {
			s.setSpec(r, step)
			s.createObject(named(r))
		} else {
			s.run(r, step)
		}
		s.awaitOffers(fmt.Sprint("step ", i), step.Want)
		s.awaitRequestedReconcile(r)
		if step.IsRefused {
			s.awaitConditions(r, condition{Type: xpv2.TypeReady, Status: corev1.ConditionFalse})
		} else {
			s.awaitConditions(r, isReady, isSynced)
		}
		if s.storage == model.ConfigWrite && !step.IsRefused {
			s.awaitConditions(r, isPersisted)
		}
		s.awaitOffers(fmt.Sprint("the reconcile after step ", i), step.Want)
	}
}

func (s revertSite) setSpec(r lifecycle.Resource, step model.Step) {
	lifecycle.FieldOf(r, "Spec").FieldByName("ForProvider").SetZero()
	if err := json.Unmarshal(s.encodeSpec(s.object.ForProvider(step)), r); err != nil {
		s.t.Fatal(err)
	}
}

func (s revertSite) run(r lifecycle.Resource, step model.Step) {
	switch step.Action {
	case model.RestartKea, model.RestartFirstKea:
		s.kea.Restart(s.t)
		s.awaitSnapshots(2)
	case model.RestartProvider:
		s.cluster.provider.stop()
		s.cluster.startProvider()
	case model.RestartBoth:
		s.cluster.provider.stop()
		s.kea.Restart(s.t)
		s.cluster.startProvider()
		s.awaitSnapshots(2)
	default:
		s.updateObject(r, func(r lifecycle.Resource) { s.setSpec(r, step) })
	}
}

// awaitOffers waits until Kea's offers contain the values.
func (s revertSite) awaitOffers(after string, want model.Values) {
	s.t.Helper()
	testenv.Eventually(s.t, fmt.Sprintf("offers with %v after %s", want, after), func(context.Context) error {
		machine := reservedMachine
		if s.object.MAC == "" {
			machine = takenMachine
		}
		offered, err := s.tryGetOffer(machine)
		if err != nil {
			return err
		}
		var got model.Values
		got[model.Router] = s.object.Parse(model.Router, offered.Router)
		got[model.DNSServer] = s.object.Parse(model.DNSServer, strings.Trim(offered.DNSServer, "[]"))
		got[model.BootFile] = s.object.Parse(model.BootFile, offered.BootFile)
		if want[model.Pool] != model.Unset { // Without a pool, Kea ignores a new machine.
			if offered, err = s.tryGetOffer(dynamicMachine); err != nil {
				return err
			}
			if s.object.IsInPool(want[model.Pool], addr(offered.Address)) {
				got[model.Pool] = want[model.Pool]
			}
		}
		return errorIf(got != want, fmt.Sprint("the offers have ", got))
	})
}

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
			getHost := func() string {
				host, err := n.getHostJSON(t.Context(), inDatabase, n.mac(reservedMachine))
				if err != nil {
					t.Fatal(err)
				}
				return host
			}
			hostBefore := getHost()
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
			expectEqual(t, "the host after the revert", getHost(), hostBefore)
		})
	}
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
