// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"bytes"
	"context"
	"fmt"
	"net/netip"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/google/go-cmp/cmp"
	"github.com/insomniacslk/dhcp/dhcpv6"
	crds "github.com/vitistack/crds/pkg/v1alpha1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
	"github.com/vitistack/provider-kea/internal/testenv/relay6"
)

const labPrefix6 = "2001:db8:66::/64"

var labLink = addr("2001:db8:66::1")

// solicitAddress returns Kea's response to a new device that requests DNS servers.
func solicitAddress(t *testing.T, relay *relay6.Relay, link netip.Addr, sends ...dhcpv6.Option) *dhcpv6.Message {
	t.Helper()
	m, err := relay.Solicit(newDevice6(200), link, testenv.Patience, append(sends, dhcpv6.OptRequestedOption(dhcpv6.OptionDNSRecursiveNameServer))...)
	if err != nil || m.Options.OneIANA() == nil || m.Options.OneIANA().Options.OneAddress() == nil {
		t.Fatalf("got the response %v and the error %v, want an address", m, err)
	}
	return m
}

// TestSubnet6WithMachine follows a subnet and its reservation on a kea-dhcp6 that has no other subnet.
func TestSubnet6WithMachine(t *testing.T) {
	t.Parallel()
	fx, relay := newRelayedFixture6(t, testenv.KeaOptions{
		Subnets: []testenv.Subnet{},
		Extra:   jsonObject{"preferred-lifetime": 3000, "renew-timer": 1000},
	})
	r := fx.newReservation6("vm", macOf(1), "2001:db8:66::10")
	r.Spec.ForProvider.Subnet = labPrefix6
	fx.createObject(r)
	s := fx.newSubnet6("lab", "2001:DB8:66:0::7/64", "2001:db8:66:0:1::/80")
	s.Spec.ForProvider.OptionData = []v1alpha1.OptionData6{{Name: "dns-servers", Data: "2001:db8::53"}}
	fx.createObject(s)
	fx.awaitConditions(s, isReady, isSynced)
	fx.awaitConditions(r, isReady, isSynced)
	checkLease := func() {
		t.Helper()
		got, err := relay.Lease(newDevice6(1), labLink, testenv.Patience)
		expectEqual(t, "the lease", fmt.Sprint(got, err), "2001:db8:66::10 <nil>")
	}
	checkLease()
	expectEqual(t, "the DNS servers", fmt.Sprint(solicitAddress(t, relay, labLink).Options.DNS()), "[2001:db8::53]")
	fx.awaitSnapshots(2)
	expectEqual(t, "the number of subnet6-update", fx.countCommands("subnet6-update"), 0)

	t.Log("The preferred lifetime can leave the bounds that Kea copied, and reverts to the global value.")
	for _, want := range []time.Duration{time.Hour, 30 * time.Minute, 0} {
		fx.updateObject(s, func(s *v1alpha1.KeaSubnet6) {
			s.Spec.ForProvider.PreferredLifetime = nil
			if want > 0 {
				s.Spec.ForProvider.PreferredLifetime = &metav1.Duration{Duration: want}
			}
		})
		fx.awaitConditions(s, readyOnAllServers...)
		if want == 0 {
			want = 3000 * time.Second
		}
		expectEqual(t, "the preferred lifetime", solicitAddress(t, relay, labLink).Options.OneIANA().Options.OneAddress().PreferredLifetime, want)
	}

	t.Log("After a restart, the subnet returns with its ID, and then the reservation.")
	id := uint32(*s.Status.AtProvider.SubnetID)
	fx.kea.RestartWithoutLeases(t)
	testenv.Eventually(t, "the reservation to be restored", func(ctx context.Context) error {
		_, err := fx.keaClient.Reservation(ctx, kea.TargetMemory, id, kea.HWAddress(macOf(1)))
		return err
	})
	checkLease()

	t.Log("Settings that harm clients are reported.")
	fx.updateObject(s, func(s *v1alpha1.KeaSubnet6) {
		s.Spec.ForProvider.Pools = []v1alpha1.SubnetPool6{{Pool: labPrefix6}}
		s.Spec.ForProvider.ValidLifetime = &metav1.Duration{Duration: 10 * time.Minute}
	})
	fx.awaitConditions(s, isReady, isSynced, hasWarning(v1alpha1.ReasonPoolAddresses, "anycast"),
		hasWarning("", "renewTimer (1000s) exceeds validLifetime (600s)"), hasWarning("", "preferredLifetime (3000s) exceeds"))
	fx.updateObject(s, func(s *v1alpha1.KeaSubnet6) {
		s.Spec.ForProvider.RebindTimer = &metav1.Duration{Duration: 5 * time.Minute}
	})
	fx.awaitConditions(s, isReady, isSynced, hasWarning("", "renewTimer (1000s) exceeds rebindTimer (300s)"))
	expectEqual(t, "the renew timer that Kea sends", solicitAddress(t, relay, labLink).Options.OneIANA().T1, 0)
	fx.awaitSnapshots(2) // Kea's statistic for the pool exceeds 64 bits.
	fx.awaitConditions(fx.newConfigRef(), isDHCP6Ready, condition{Type: v1alpha1.TypeDHCP6Healthy, Status: corev1.ConditionTrue})

	t.Log("The deletion waits for the leases of addresses and of prefixes.")
	fx.sendCommand("lease6-add", jsonObject{
		"ip-address": "2001:db8:9000::",
		"type":       "IA_PD",
		"prefix-len": 56,
		"duid":       newDevice6(2).DUID,
		"iaid":       1,
		"subnet-id":  id,
	})
	fx.deleteObjectAndWait(r)
	fx.deleteObject(s)
	waits := func(message string) condition {
		return condition{Type: xpv2.TypeSynced, Status: corev1.ConditionFalse, Message: message}
	}
	fx.awaitConditions(s, waits("2001:db8:66::10"), waits("create a KeaSubnet6 with another name"))
	fx.sendCommand("lease6-del", jsonObject{"ip-address": "2001:db8:66::10"})
	fx.awaitConditions(s, waits("1 active lease (2001:db8:9000::/56)"))
	fx.sendCommand("lease6-del", jsonObject{"ip-address": "2001:db8:9000::", "type": "IA_PD"})
	fx.awaitDeletion(s)
	awaitNoSubnetInKea(t, fx.keaClient, id)
}

// handMadeSubnets6 returns subnets with the settings that a KeaSubnet6 has no fields for.
func handMadeSubnets6() testenv.KeaOptions {
	return testenv.KeaOptions{
		SharedNetworks: map[string]jsonObject{"floor": {"rapid-commit": true}},
		Subnets: []testenv.Subnet{
			{
				ID:     7,
				Prefix: labPrefix6,
				Pools:  []string{"2001:db8:66::100/120"},
				Extra: jsonObject{
					"pd-pools":               []jsonObject{{"prefix": "2001:db8:9000::", "prefix-len": 48, "delegated-len": 56}},
					"interface-id":           "port-1",
					"rapid-commit":           true,
					"comment":                "lab",
					"ddns-qualifying-suffix": "example.com",
					"preferred-lifetime":     2000,
					"min-preferred-lifetime": 1000,
					"relay":                  jsonObject{"ip-addresses": []string{"2001:db8:ff::1"}},
				},
			},
			{ID: 8, Prefix: "2001:db8:68::/64", Pools: []string{"2001:db8:68::100/120"}, SharedNetwork: "floor"},
			{ID: 9, Prefix: "2001:db8:69::/64", SharedNetwork: "floor"},
		},
	}
}

func TestSubnet6Adoption(t *testing.T) {
	t.Parallel()
	fx, relay := newRelayedFixture6(t, handMadeSubnets6())
	read := func() kea.Members {
		t.Helper()
		c, err := fx.keaClient.SubnetConfig(t.Context(), 7)
		if err != nil {
			t.Fatal(err)
		}
		delete(c.UserContext, kea.MarkerKey)
		return c.Members()
	}
	before := read()
	s := named(fx.newSubnet6("lab", labPrefix6))
	fx.createObject(s)
	fx.awaitConditions(s, readyOnAllServers...)
	expectEqual(t, "marked", s.Status.AtProvider.Marked, true)
	if diff := cmp.Diff(before, read()); diff != "" {
		t.Errorf("the adoption changed more than the marker: -before +after:\n%s", diff)
	}

	t.Log("The subnet is restored together with a subnet that has no rapid-commit, and Kea can save both.")
	plain := fx.newSubnet6("plain", "2001:db8:70::/64")
	fx.createObject(plain)
	fx.awaitConditions(plain, readyOnAllServers...)
	fx.sendCommand("subnet6-del", jsonObject{"id": 7})
	fx.sendCommand("subnet6-del", jsonObject{"id": *plain.Status.AtProvider.SubnetID})
	awaitSubnetInKea(t, fx.keaClient, 7)
	awaitSubnetInKea(t, fx.keaClient, uint32(*plain.Status.AtProvider.SubnetID))
	if diff := cmp.Diff(before, read()); diff != "" {
		t.Errorf("the restored subnet: -before +after:\n%s", diff)
	}

	t.Log("A member of a shared network keeps the inherited rapid-commit, without which Kea would not start again.")
	member := named(fx.newSubnet6("member", "2001:db8:68::/64"))
	fx.createObject(member)
	fx.awaitConditions(member, readyOnAllServers...)
	fx.sendCommand("config-write", jsonObject{})
	saved, err := os.ReadFile(fx.kea.Config)
	if err != nil || !bytes.Contains(saved, []byte(`"2001:db8:70::/64"`)) || bytes.Contains(saved, []byte(kea.TemporaryNetwork)) {
		t.Errorf("want the restored subnets outside any shared network, got the error %v and the file:\n%s", err, saved)
	}
	fx.kea.Restart(t)
	got := solicitAddress(t, relay, addr("2001:db8:68::1"), &dhcpv6.OptionGeneric{OptionCode: dhcpv6.OptionRapidCommit})
	expectEqual(t, "the response to a SOLICIT with rapid commit", got.MessageType, dhcpv6.MessageTypeReply)
}

func TestSubnet6Refused(t *testing.T) {
	t.Parallel()
	o := handMadeSubnets6()
	o.Subnets[2].ID = int(decide.IDOf(netip.MustParsePrefix("2001:db8:70::/64")))
	fx, _ := newRelayedFixture6(t, o)
	check := func(s *v1alpha1.KeaSubnet6, reason xpv2.ConditionReason, message string) {
		t.Helper()
		fx.createObject(s)
		fx.awaitConditions(s, condition{Type: xpv2.TypeReady, Status: corev1.ConditionFalse, Reason: reason, Message: message})
	}
	check(fx.newSubnet6("overlap", "2001:db8:66::/48"), v1alpha1.ReasonSubnetOverlaps, labPrefix6)
	check(fx.newSubnet6("delegated", "2001:db8:9000:5::/64"), v1alpha1.ReasonSubnetOverlaps, "the pd-pools of "+labPrefix6)
	check(fx.newSubnet6("id", "2001:db8:70::/64"), v1alpha1.ReasonSubnetIDInUse, "2001:db8:69::/64")
	check(fx.newSubnet6("pools", "2001:db8:71::/64", "2001:db8:71:0:1::/80", "2001:db8:71:0:1::5 - 2001:db8:71:0:2::"), v1alpha1.ReasonRefused, "overlaps pool")

	grant := func(change func(*v1alpha1.Access)) {
		fx.updateObject(fx.newConfigRef(), func(c *v1alpha1.ClusterProviderConfig) {
			c.Spec.Access = []v1alpha1.Access{{Subnets: []string{"0.0.0.0/0", "2001:db8:80::/44"}, ManageSubnets: true}}
			change(&c.Spec.Access[0])
		})
	}
	grant(func(a *v1alpha1.Access) { a.Subnets = a.Subnets[:1] })
	fx.awaitConditions(fx.newConfigRef(), isDHCP6Ready)
	relayed := fx.newSubnet6("relay", "2001:db8:81::/64")
	relayed.Spec.ForProvider.Relay = &v1alpha1.SubnetRelay6{IPAddresses: []string{"2001:db8:ff::1"}}
	check(relayed, v1alpha1.ReasonNotAllowed, "may not manage 2001:db8:81::/64")
	grant(func(*v1alpha1.Access) {})
	fx.awaitConditions(relayed, syncedButNotReady(v1alpha1.ReasonNotAllowed, "relay 2001:db8:ff::1")...)
	attached := fx.newSubnet6("interface", "2001:db8:82::/64")
	attached.Spec.ForProvider.Interface = new("lo")
	check(attached, v1alpha1.ReasonNotAllowed, `interface "lo"`)
	expectEqual(t, "the number of subnet6-add", fx.countCommands("subnet6-add"), 0)

	grant(func(a *v1alpha1.Access) {
		a.Relays = []string{"2001:db8:ff::1"}
		a.Interfaces = []string{"lo"}
	})
	fx.awaitConditions(relayed, isReady, isSynced)
	fx.awaitConditions(attached, isReady, isSynced)
}

func TestSubnet6LoadBalancing(t *testing.T) {
	t.Parallel()
	var o [2]testenv.KeaOptions
	relays := []*relay6.Relay{relay6.New(t, &o[0]), relay6.New(t, &o[1])}
	keas := testenv.StartKeaPair(t, testenv.LoadBalancing, o[0], o[1])
	fx := shared.newFixture6(t, keas[0], keas[0].URL, testenv.StartKea(t, testenv.KeaOptions{}).URL)
	fx.updateObject(fx.newConfigRef(), func(c *v1alpha1.ClusterProviderConfig) {
		c.Spec.DHCP6.Servers = append(c.Spec.DHCP6.Servers, v1alpha1.Server{Name: "kea2", URL: keas[1].URL})
	})
	s := fx.newSubnet6("lab", labPrefix6, "2001:db8:66:0:1::/80")
	fx.createObject(s)
	fx.awaitConditions(s, readyOnAllServers...)
	pools := s.Status.AtProvider.Pools
	expectEqual(t, "the start of the second half", pools[len(pools)-1].First, "2001:db8:66:0:1:8000::")

	// Each device asks both servers, of which only one answers.
	const clients = 96
	var leased sync.Map
	testenv.Eventually(t, "all clients to have a lease", func(context.Context) error {
		var asking sync.WaitGroup
		for n := range clients {
			if _, has := leased.Load(n); has {
				continue
			}
			for _, relay := range relays {
				asking.Go(func() {
					if a, err := relay.Lease(newDevice6(n), labLink, time.Second); err == nil {
						leased.Store(n, a)
					}
				})
			}
		}
		asking.Wait()
		for n := range clients {
			if _, has := leased.Load(n); !has {
				return fmt.Errorf("client %d has no lease", n)
			}
		}
		return nil
	})
	distinct := map[netip.Addr]bool{}
	for _, a := range leased.Range {
		distinct[a.(netip.Addr)] = true
	}
	expectEqual(t, "the number of distinct addresses", len(distinct), clients)
}

// TestSubnet6OfNetwork starts with only a NetworkNamespace and a machine.
func TestSubnet6OfNetwork(t *testing.T) {
	t.Parallel()
	fx := newDualStack(t)
	nn := fx.createNetworkNamespace(subnet)
	fx.updateObject(nn, func(nn *crds.NetworkNamespace) { nn.Annotations["kea.crossplane.io/subnet"] = "managed" })
	nn.Status.IPv6Prefix = labPrefix6
	fx.updateNetworkStatus(nn, subnet)
	m := &dualStackMachine{name: "vm", mac: macOf(1)}
	fx.createMachine(m)
	fx.awaitSubnetWithPrefix(subnet)
	expectContains(t, "IPv6Reserved without a template", fx.awaitIPv6Reason(m, vitistack.ReasonIPv6SubnetNotFound), "spec.dhcp6.subnetTemplate")

	fx.updateObject(fx.newConfigRef(), func(c *v1alpha1.ClusterProviderConfig) {
		c.Spec.DHCP6.SubnetTemplate = &v1alpha1.SubnetTemplate6{OptionData: []v1alpha1.OptionData6{{Name: "dns-servers", Data: "2001:db8::53"}}}
	})
	fx.awaitIPv6Reason(m, vitistack.ReasonIPv6AwaitingLease)
	got, err := fx.relay6.Lease(newDevice6(1), labLink, testenv.Patience)
	expectEqual(t, "the lease", fmt.Sprint(got, err), "2001:db8:66::1000 <nil>")
	expectEqual(t, "the DNS servers", fmt.Sprint(solicitAddress(t, fx.relay6, labLink).Options.DNS()), "[2001:db8::53]")
	fx.awaitIPv6Reason(m, vitistack.ReasonIPv6Reserved)

	t.Log("The subnet grows with the network, and is deleted with it.")
	s := fx.newSubnet6(nn.Name, "")
	nn.Status.IPv6Prefix = "2001:db8:66::/63"
	fx.updateNetworkStatus(nn, subnet)
	testenv.Eventually(t, "the subnet to be widened", func(ctx context.Context) error {
		err := fx.client.Get(ctx, client.ObjectKeyFromObject(s), s)
		if err == nil && s.Status.AtProvider.Subnet != nn.Status.IPv6Prefix {
			err = fmt.Errorf("the status is %+v", s.Status)
		}
		return err
	})
	fx.deleteObject(m.nc)
	(&fixture{t: t, kea: fx.kea6}).sendCommand("lease6-del", jsonObject{"ip-address": got})
	fx.deleteObject(nn)
	fx.awaitDeletion(s)
	awaitNoSubnetInKea(t, fx.kea6Client, uint32(*s.Status.AtProvider.SubnetID))
}

// TestPlanSubnet6OfNetwork previews --manage-subnets for a network whose subnets the running provider does not manage.
func TestPlanSubnet6OfNetwork(t *testing.T) {
	t.Parallel()
	fx := newDualStack(t)
	nn := fx.createNetworkNamespace(subnet)
	nn.Status.IPv6Prefix = labPrefix6
	fx.updateNetworkStatus(nn, subnet)
	fx.createMachine(&dualStackMachine{name: "vm", mac: macOf(1)})
	fx.updateObject(fx.newConfigRef(), func(c *v1alpha1.ClusterProviderConfig) {
		c.Spec.DHCP6.SubnetTemplate = &v1alpha1.SubnetTemplate6{}
	})
	got := runProgram(t, 1, "", "plan", "-n", fx.namespace, "--manage-subnets", newKubeconfigFlag(t, shared.plane), "--provider-config=ClusterProviderConfig/"+fx.namespace)
	expectContains(t, "the plan", got.stdout, "KeaSubnet6", "2001:db8:66::1000-2001:db8:66::ffff", "KeaReservation6")
}

// TestImportSubnet6 copies hand-made subnets to another kea-dhcp6.
func TestImportSubnet6(t *testing.T) {
	t.Parallel()
	o := handMadeSubnets6()
	o.Extra = jsonObject{"valid-lifetime": 4000, "option-data": []jsonObject{{"name": "dns-servers", "data": "2001:db8::53"}}}
	o.Subnets[0].Reservations = []jsonObject{{"hw-address": macOf(1), "ip-addresses": []string{"2001:db8:66::10"}}}
	old, _ := newRelayedFixture6(t, o)
	from := []string{"--kea-url", testenv.StartKea(t, testenv.KeaOptions{Subnets: []testenv.Subnet{}}).URL, "--kea-dhcp6-url", old.kea.URL}
	expectImportOutput(t, "subnet6.txt", runProgram(t, 0, "", append([]string{"import"}, from...)...))
	expectContains(t, "the notes", runProgram(t, 0, "", append([]string{"import", "--manage"}, from...)...).stderr, "copies rapid-commit")
	report := runProgram(t, 0, "", append([]string{"doctor", "-o", "json"}, from...)...).stdout
	if !strings.Contains(report, "a KeaSubnet6 would report no further problem") {
		t.Errorf("doctor must accept the inherited rapid-commit:\n%s", report)
	}

	fx, relay := newRelayedFixture6(t, testenv.KeaOptions{Subnets: []testenv.Subnet{}})
	fx.applyImport(t, append(from, "--self-contained", "--manage", "--config-ref", "ClusterProviderConfig/"+fx.namespace)...)
	got, err := relay.Lease(newDevice6(1), labLink, testenv.Patience)
	expectEqual(t, "the lease", fmt.Sprint(got, err), "2001:db8:66::10 <nil>")
	m := solicitAddress(t, relay, addr("2001:db8:ff::1"))
	expectEqual(t, "the DNS servers and the lifetime", fmt.Sprint(m.Options.DNS(), m.Options.OneIANA().Options.OneAddress().ValidLifetime), "[2001:db8::53] 1h6m40s")

	from[len(from)-1] = fx.kea.URL
	backup := runProgram(t, 0, "", append([]string{"import", "--include-managed"}, from...)...)
	expectEqual(t, "the number of exported KeaSubnet6s", strings.Count(backup.stdout, "kind: KeaSubnet6"), len(o.Subnets))
	runProgram(t, 0, backup.stdout, append([]string{"plan", "--prune", "-f", "-"}, from...)...) // Status 0 means no changes.

	const shortLease = `{apiVersion: kea.crossplane.io/v1alpha1, kind: KeaSubnet6, metadata: {name: a}, spec: {forProvider: {subnet: "2001:db8:a::/64", preferredLifetime: 3h}}}`
	expectContains(t, "the plan", runProgram(t, 1, shortLease, append([]string{"plan", "-f", "-"}, from...)...).stdout, "exceeds validLifetime (7200s)")
}
