// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestImportLeases freezes a dual-stack network, and boots its machines in the opposite order after Kea has lost everything.
func TestImportLeases(t *testing.T) {
	t.Parallel()
	fx := newDualStack(t)
	lease4 := func(m *dualStackMachine) netip.Addr {
		a, err := fx.relay.Lease(m.mac, addr("10.123.0.1"), testenv.Patience)
		if err != nil {
			t.Fatal(err)
		}
		return a
	}
	var machines []*dualStackMachine
	var ipv4 []netip.Addr
	for n := range 3 {
		m := &dualStackMachine{mac: macOf(n), duid: fmt.Sprintf("00:02:00:00:ab:11:73:%02x", n)}
		fx.bootMachine(m)
		machines = append(machines, m)
		ipv4 = append(ipv4, lease4(m))
	}
	args := []string{"--leases", "--manage", "--kea-url", fx.kea.URL, "--kea-dhcp6-url", fx.kea6.URL, "--config-ref", "ClusterProviderConfig/" + fx.namespace}
	expectEqual(t, "the number of subnets and reservations", len(fx.applyImport(t, args...)), 2+2*len(machines))
	again := runProgram(t, 0, "", append([]string{"import"}, args...)...)
	if strings.Contains(again.stdout, "KeaReservation") || strings.Contains(again.stderr, "skipped: lease") {
		t.Errorf("a second import lists the leases again:\n%s%s", again.stdout, again.stderr)
	}

	fx.kea.RestartWithoutLeases(t)
	fx.kea6.RestartWithoutLeases(t)
	for n, m := range slices.Backward(machines) {
		fx.awaitHost(m.mac, ipv4[n].String())
		testenv.Eventually(t, "the IPv6 reservation", func(ctx context.Context) error {
			_, err := fx.kea6Client.Reservation(ctx, kea.TargetMemory, 1, kea.Identifier{Type: kea.TypeDUID, Value: m.duid})
			return err
		})
		expectEqual(t, "the IPv4 address", lease4(m), ipv4[n])
		expectEqual(t, "the IPv6 address", fx.requestLease6(m), m.address)
	}
}

// TestImportLeasesSkips covers the leases that must not become reservations, and a hostile hostname.
func TestImportLeasesSkips(t *testing.T) {
	t.Parallel()
	fx := &fixture{
		t: t,
		kea: testenv.StartKea(t, testenv.KeaOptions{Subnets: []testenv.Subnet{
			{
				ID:            1,
				Prefix:        "10.1.0.0/24",
				Pools:         []string{"10.1.0.10-10.1.0.99"},
				SharedNetwork: "lan",
				Reservations: []jsonObject{
					{"hw-address": macOf(2), "ip-address": "10.1.0.2"}, {"hw-address": macOf(99), "ip-address": "10.1.0.13"},
					{"client-id": "01:" + macOf(4), "hostname": "printer"},
				},
			},
			{ID: 2, Prefix: "10.2.0.0/24", Pools: []string{"10.2.0.10-10.2.0.99"}, SharedNetwork: "lan"},
			{ID: 3, Prefix: "10.3.0.0/24", Pools: []string{"10.3.0.10-10.3.0.99"}, Extra: jsonObject{"reservations-out-of-pool": true}},
		}}),
	}
	leases := []struct {
		address string
		device  int
		age     time.Duration
		note    string
	}{
		{"10.1.0.11", 1, 0, ""},
		{"10.1.0.21", 1, 20 * time.Minute, "uses its lease of 10.1.0.11"},
		{"10.2.0.11", 1, 20 * time.Minute, "uses its lease of 10.1.0.11"},
		{"10.1.0.12", 2, 0, "already has a reservation"},
		{"10.1.0.13", 3, 0, "is reserved for " + macOf(99)},
		{"10.1.0.14", 4, 0, "already has a reservation"},
		{"10.3.0.15", 5, 0, "Kea would not"},
		{"10.1.0.16", 6, 2 * time.Hour, ""},
	}
	for _, l := range leases {
		fx.sendCommand("lease4-add", jsonObject{
			"ip-address": l.address,
			"hw-address": macOf(l.device),
			"client-id":  "01:" + macOf(l.device),
			"hostname":   "WWW\n---\nkind: $(id)",
			"valid-lft":  3600,
			"expire":     time.Now().Add(time.Hour - l.age).Unix(),
		})
	}
	got := runProgram(t, 0, "", "import", "--leases", "--manage", "--kea-url", fx.kea.URL)
	for _, l := range leases {
		_, note, skipped := strings.Cut(got.stderr, "skipped: lease "+l.address)
		note, _, _ = strings.Cut(note, "\n")
		if skipped != (l.note != "") || !strings.Contains(note, l.note) {
			t.Errorf("%s: want the note %q, got %q", l.address, l.note, note)
		}
	}
	expectEqual(t, "the uses of the hostname", strings.Count(strings.ToLower(got.stdout), "www"), 1)
	expectContains(t, "the manifests", got.stdout, "name: www-kind-id-000212345701-10-1-0-0-24", "ipAddress: 10.1.0.11")
	other := runProgram(t, 0, "", "import", "--leases", "--manage", "--subnet", "2", "--kea-url", fx.kea.URL)
	if strings.Contains(other.stdout, "KeaReservation") {
		t.Errorf("--subnet 2 has no lease to reserve, but the output is:\n%s", other.stdout)
	}
}

// TestImportLeasesCautions covers the settings that treat a machine with a reservation differently.
func TestImportLeasesCautions(t *testing.T) {
	t.Parallel()
	ipv4 := testenv.DefaultSubnet()
	ipv6 := testenv.DefaultSubnet6()
	ipv4.Reservations = []jsonObject{{"circuit-id": "'port1'", "hostname": "rack1"}, {"circuit-id": "'port2'", "ip-address": "10.123.0.2"}}
	ipv4.Extra = jsonObject{"option-data": []jsonObject{{"name": "domain-name", "data": "guest.test", "client-classes": []string{"UNKNOWN"}}}}
	ipv6.Extra = jsonObject{"pd-pools": []jsonObject{{
		"prefix":         "2001:db8:200::",
		"prefix-len":     48,
		"delegated-len":  56,
		"client-classes": []string{"UNKNOWN"},
	}}}
	dhcp4 := &fixture{
		t: t,
		kea: testenv.StartKea(t, testenv.KeaOptions{
			Subnets: []testenv.Subnet{ipv4},
			Extra: jsonObject{
				"client-classes": []jsonObject{{"name": "install", "test": "member('KNOWN')", "boot-file-name": "install.efi"}},
			},
		}),
	}
	dhcp6 := &fixture{t: t, kea: testenv.StartKea(t, testenv.KeaOptions{DHCPv6: true, Subnets: []testenv.Subnet{ipv6}})}
	dhcp4.sendCommand("lease4-add", jsonObject{"ip-address": "10.123.0.2", "hw-address": mac})
	dhcp6.sendCommand("lease6-add", jsonObject{"ip-address": "2001:db8:123::100", "duid": "00:02:00:00:ab:11:73:00", "iaid": 1})
	got := runProgram(t, 0, "", "import", "--leases", "--manage", "--kea-url", dhcp4.kea.URL, "--kea-dhcp6-url", dhcp6.kea.URL)
	expectContains(t, "the notes", got.stderr, "caution: client class install", "caution: option 15", "would hide it", "already reserved by circuit-id",
		"delegated prefixes get no reservation", "pd-pools does not admit")
}

// Since Kea 3.2, the expression of a template class may depend on KNOWN.
func TestImportLeasesTemplateClass(t *testing.T) {
	t.Parallel()
	fx := &fixture{t: t, kea: testenv.StartKea(t, testenv.KeaOptions{})}
	expression := "ifelse(option[77].hex == 'known', 'a', 'b')"
	if fx.keaIsAtLeast("3.2") {
		expression = "ifelse(member('KNOWN'), 'a', 'b')"
	}
	fx.kea.EditConfig(t, func(o *testenv.KeaOptions) {
		o.Extra = jsonObject{"client-classes": []jsonObject{{"name": "role", "template-test": expression}}}
	})
	fx.kea.Restart(t)
	fx.sendCommand("lease4-add", jsonObject{"ip-address": "10.123.0.100", "hw-address": mac})
	got := runProgram(t, 0, "", "import", "--leases", "--manage", "--kea-url", fx.kea.URL)
	expectContains(t, "the notes", got.stderr, "caution: client class role")
}
