// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"errors"
	"net/netip"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestImportSelfContained copies a Kea without hook libraries to another Kea, and compares real offers. They differ
// only in the option that the summary names.
func TestImportSelfContained(t *testing.T) {
	t.Parallel()
	option := func(name, data string) jsonObject { return jsonObject{"name": name, "data": data} }
	o := testenv.KeaOptions{
		SocketOnly: true,
		Hooks:      []string{},
		Subnets: []testenv.Subnet{
			{
				ID:     11,
				Prefix: "10.1.0.0/24",
				Pools:  []string{"10.1.0.100-10.1.0.100"},
				Extra:  jsonObject{"option-data": []jsonObject{option("routers", "10.1.0.1")}},
				Reservations: []jsonObject{{
					"hw-address":   macOf(1),
					"ip-address":   "10.1.0.5",
					"hostname":     "vm1",
					"user-context": jsonObject{"rack": 4},
				}},
			},
			{ID: 12, Prefix: "10.2.0.0/24", Pools: []string{"10.2.0.100-10.2.0.100"}, SharedNetwork: "floor"},
		},
		SharedNetworks: map[string]jsonObject{
			"floor": {
				"valid-lifetime": 900,
				"boot-file-name": "floor.efi",
				"option-data":    []jsonObject{option("domain-name-servers", "10.2.0.53")},
			},
		},
		Extra: jsonObject{
			"valid-lifetime": 4000,
			"renew-timer":    300,
			"rebind-timer":   600,
			"next-server":    "10.0.0.69",
			"boot-file-name": "global.efi",
			"authoritative":  true,
			"option-def":     []jsonObject{{"name": "site", "code": 230, "type": "string"}},
			"client-classes": []jsonObject{{
				"name":        "everyone",
				"test":        "member('ALL')",
				"option-data": []jsonObject{option("ntp-servers", "10.0.0.124")},
			}},
			"option-data": []jsonObject{
				option("domain-name-servers", "10.0.0.53, 10.0.0.54"), option("domain-name", "example.com"), option("ntp-servers", "10.0.0.123"), option("site", "a"),
			},
		},
	}
	oldRelay := testenv.NewRelay(t, 1)
	oldRelay.Configure(0, &o)
	old := testenv.StartKea(t, o)
	expectImportOutput(t, "dependencies.txt", runProgram(t, 0, "", "import", "--kea-url", old.URL))
	expectImportOutput(t, "self-contained.txt", runProgram(t, 0, "", "import", "--kea-url", old.URL, "--self-contained", "--manage"))

	fx, newRelay := newRelayedFixture(t, testenv.KeaOptions{})
	fx.applyImport(t, "--kea-url", old.URL, "--self-contained", "--manage", "--config-ref", "ClusterProviderConfig/"+fx.namespace)
	const ntpServers, site = 42, 230
	for n, link := range map[int]string{1: "10.1.0.1", 2: "10.1.0.1", 3: "10.2.0.1"} {
		var offers [2]testenv.DHCPAnswer
		for i, relay := range []*testenv.Relay{oldRelay, newRelay} {
			var err error
			if offers[i], err = relay.Offer(macOf(n), netip.MustParseAddr(link), testenv.Patience, 3, 6, 12, 15, ntpServers, site); err != nil {
				t.Fatal(err)
			}
		}
		// The class overrides the global option. A copy of that option in the subnet would override the class.
		expectEqual(t, "the NTP server", string(offers[0].Options[ntpServers]), string([]byte{10, 0, 0, 124}))
		named := cmpopts.IgnoreMapEntries(func(code byte, _ []byte) bool { return code == ntpServers || code == site })
		if diff := cmp.Diff(offers[0], offers[1], named, cmpopts.EquateComparable(netip.Addr{})); diff != "" || offers[1].Options[6] == nil {
			t.Errorf("the offers for machine %d: -old, +new:\n%s", n, diff)
		}
	}
}

// TestImportDefaults checks that the defaults of Kea's settings are no dependencies.
func TestImportDefaults(t *testing.T) {
	t.Parallel()
	got := runProgram(t, 0, "", "import", "--kea-url", testenv.StartKea(t, testenv.KeaOptions{}).URL)
	expectEqual(t, "the notes", got.stderr, "KeaSubnets: 1, KeaReservations: 0, skipped: 0, omitted settings: 0, dependencies that are not in the manifests: 0\n")
}

// TestImportManaged exports a pinned address, and restores it on another Kea.
func TestImportManaged(t *testing.T) {
	t.Parallel()
	fx, relay := newRelayedFixture(t, testenv.KeaOptions{})
	link := netip.MustParseAddr("10.123.0.1")
	leased, err := relay.Lease(mac, link, testenv.Patience)
	if err != nil {
		t.Fatal(err)
	}
	name := expand.ReservationName("vm", kea.HWAddress(mac))
	waiting := fx.newReservation("waiting", v1alpha1.KeaReservationParameters{Subnet: subnet, HWAddress: macOf(9), Hostname: new("later")})
	fx.createObject(waiting)
	testenv.Eventually(t, "the reservation without an address", func(context.Context) error {
		if fx.getHost(macOf(9)) == nil {
			return errors.New("Kea does not have it")
		}
		return nil
	})
	pinned := fx.newReservation(name, v1alpha1.KeaReservationParameters{Subnet: subnet, HWAddress: mac})
	fx.createObject(pinned)
	fx.awaitConditions(pinned, isReady, isSynced)
	backup := runProgram(t, 0, "", "import", "--kea-url", fx.kea.URL, "--include-managed", "--config-ref", "ClusterProviderConfig/"+fx.namespace)
	expectContains(t, "the notes", backup.stderr, "spec.formerClusterUIDs")
	runProgram(t, 0, backup.stdout, "plan", "--kea-url", fx.kea.URL, "--prune", "-f", "-") // Status 0 means no changes.

	other, otherRelay := newRelayedFixture(t, testenv.KeaOptions{Subnets: []testenv.Subnet{{
		ID:     1,
		Prefix: subnet,
		Pools:  []string{"10.123.0.20-10.123.0.29"},
	}}})
	runProgram(t, 1, backup.stdout, "plan", "--kea-url", other.kea.URL, "-f", "-")
	runProgram(t, 0, backup.stdout, "plan", "--kea-url", other.kea.URL, "-f", "-", "--fail-on=blocked")
	runProgram(t, 1, backup.stdout, "plan", "--kea-url", testenv.StartKea(t, testenv.KeaOptions{Subnets: []testenv.Subnet{}}).URL, "-f", "-", "--fail-on=blocked")

	expectContains(t, "the backup", backup.stdout, "name: waiting", "hostname: later")
	restored := parseObjects(t, backup.stdout)[2]
	expectEqual(t, "the resource", restored.GetNamespace()+"/"+restored.GetName(), fx.namespace+"/"+name)
	expectEqual(t, "the label by which a NetworkConfiguration adopts it", restored.GetLabels()[expand.LabelNetworkConfiguration], "vm")
	restored.SetNamespace(other.namespace)
	if err := unstructured.SetNestedField(restored.Object, other.namespace, "spec", "providerConfigRef", "name"); err != nil {
		t.Fatal(err)
	}
	other.createObject(&restored)
	other.awaitHost(mac, leased.String())
	offer, err := otherRelay.Offer(mac, link, testenv.Patience)
	if err != nil || offer.Address != leased {
		t.Errorf("the machine gets %s, want %s: %v", offer.Address, leased, err)
	}
}
