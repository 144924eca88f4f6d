// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestInheritedValues checks that a subnet follows the lifetime of the global level or of its
// shared network, and that an adopted subnet keeps its own.
func TestInheritedValues(t *testing.T) {
	t.Parallel()
	own := testenv.Subnet{ID: 5, Prefix: "10.5.0.0/24", Pools: []string{"10.5.0.100 - 10.5.0.110"}, Extra: jsonObject{"valid-lifetime": 4000}}
	member := testenv.Subnet{ID: 6, Prefix: "10.6.0.0/24", SharedNetwork: "floor"}
	relay := testenv.NewRelay(t, 1)
	o := testenv.KeaOptions{
		Subnets:        []testenv.Subnet{own, member},
		SharedNetworks: map[string]map[string]any{"floor": {"valid-lifetime": 600, "renew-timer": 300}},
		Extra:          jsonObject{"valid-lifetime": 4000, "t1-percent": 0.4},
	}
	relay.Configure(0, &o)
	fx := newFixture(t, o)
	awaitLifetime := func(network string, want uint32) {
		t.Helper()
		testenv.Eventually(t, fmt.Sprintf("a lifetime of %d in %s.0/24", want, network), func(context.Context) error {
			offer, err := relay.Offer(otherMAC, addr(network+".1"), time.Second)
			if err == nil && binary.BigEndian.Uint32(offer.Options[optionLifetime]) != want {
				err = fmt.Errorf("the lifetime is %x", offer.Options[optionLifetime])
			}
			return err
		})
	}
	adopted := fx.adoptSubnet("adopted", subnetParams{Subnet: own.Prefix})
	plain := fx.createSubnet("plain", subnetParams{Subnet: "10.7.0.0/24", Pools: poolIn("10.7.0")})
	joined := fx.createSubnet("joined", subnetParams{Subnet: "10.8.0.0/24", Pools: poolIn("10.8.0"), SharedNetworkName: new("floor")})
	for _, n := range []*v1alpha1.KeaSubnet{adopted, plain, joined} {
		fx.awaitConditions(n, isReady, isSynced)
		expectNoWarning(t, n)
	}
	awaitLifetime("10.7.0", 4000)
	awaitLifetime("10.8.0", 600)
	expectEqual(t, "the renew timer of the member", *fx.getSubnetInKea(joined).RenewTimer, 300)
	expectEqual(t, "the number of subnet4-update", fx.countCommands("subnet4-update"), 1) // The adoption.

	// The global level is the last one in the file, which has its members in alphabetical order.
	file, err := os.ReadFile(fx.kea.Config)
	global := bytes.LastIndex(file, []byte("4000"))
	file = append(file[:global:global], bytes.Replace(file[global:], []byte("4000"), []byte("900"), 1)...)
	file = bytes.Replace(file, []byte(`"valid-lifetime": 600`), []byte(`"valid-lifetime": 700`), 1)
	file = bytes.Replace(file, []byte(`"t1-percent": 0.4`), []byte(`"t1-percent": 0.3`), 1)
	if err := errors.Join(err, os.WriteFile(fx.kea.Config, file, 0o600)); err != nil {
		t.Fatal(err)
	}
	fx.kea.Restart(t)
	awaitLifetime("10.7.0", 900)
	awaitLifetime("10.8.0", 700)
	expectEqual(t, "t1-percent", string(fx.getSubnetInKea(plain).Extra["t1-percent"]), "0.3")
	fx.awaitSubnetIdle(adopted)
	awaitLifetime("10.5.0", 4000)

	fx.updateObject(joined, func(n *v1alpha1.KeaSubnet) { n.Spec.ForProvider.SharedNetworkName = new("") })
	fx.updateObject(plain, func(n *v1alpha1.KeaSubnet) { n.Spec.ForProvider.SharedNetworkName = new("floor") })
	fx.awaitConditions(joined, readyOnAllServers...)
	fx.awaitConditions(plain, readyOnAllServers...)
	awaitLifetime("10.8.0", 900)
	awaitLifetime("10.7.0", 700)
	fx.awaitSubnetIdle(plain)
}

// TestStartUpChecks checks that a subnet cannot join a shared network if Kea could not start with
// the result, and that Kea does start with the file that it wrote.
func TestStartUpChecks(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{Subnets: []testenv.Subnet{
		{ID: 5, Prefix: "10.5.0.0/24", Extra: jsonObject{"authoritative": true}},
		{ID: 6, Prefix: "10.6.0.0/24", SharedNetwork: "floor"},
		{ID: 7, Prefix: "10.7.0.0/24", Extra: jsonObject{"authoritative": false}},
	}}, func(c *v1alpha1.ClusterProviderConfig) { c.Spec.Hosts.Persist = v1alpha1.HostPersistenceConfigWrite })
	refused := fx.adoptSubnet("refused", subnetParams{Subnet: "10.5.0.0/24", SharedNetworkName: new("floor")})
	joined := fx.adoptSubnet("joined", subnetParams{Subnet: "10.7.0.0/24", SharedNetworkName: new("floor")})
	fx.awaitConditions(refused, isNotReady(v1alpha1.ReasonRefused, `authoritative is true in the subnet but false in shared network "floor"`))
	fx.awaitConditions(joined, isReady, isPersisted)
	fx.kea.Restart(t)

	// Kea accepts the same change as a command, and then cannot start.
	fx.sendCommand("network4-subnet-add", jsonObject{"name": "floor", "id": 5})
	fx.awaitConditions(refused, hasWarning(v1alpha1.ReasonSharedNetworkConflict, "Kea cannot start"))
	fx.sendCommand("config-write", jsonObject{})
	fx.kea.Stop()
	if err := fx.kea.TryStart(); err == nil {
		t.Error("Kea starts although authoritative differs from the shared network")
	}
}

// TestHAServerName checks that a pair never gets an unknown ha-server-name, or a mix of subnets
// with and without one.
func TestHAServerName(t *testing.T) {
	t.Parallel()
	p := newPairInMode(t, &shared.environment, testenv.HotStandby, subnetWithID(1), subnetWithID(1))
	name := func(n *v1alpha1.KeaSubnet) any { return p.getSubnetInKea(n).UserContext["ha-server-name"] }
	typo := p.createSubnet("typo", subnetParams{Subnet: "10.5.0.0/24", HAServerName: new("kea-1")})
	named := p.createSubnet("named", subnetParams{Subnet: "10.6.0.0/24", HAServerName: new("kea1")})
	p.awaitConditions(typo, isNotReady(v1alpha1.ReasonRefused, "set spec.forProvider.haServerName to one of kea1, kea2"))
	p.awaitConditions(named, isReady, isSynced, hasWarning(v1alpha1.ReasonHAServerName, "haServerName is not applied"))
	expectEqual(t, "the name beside an unnamed subnet", name(named), nil)
	p.awaitSubnetIdle(named)

	for _, m := range p.getMembers() {
		c := kea.SubnetConfig{ID: 1, Prefix: netip.MustParsePrefix(subnet), UserContext: jsonObject{"ha-server-name": "kea2"}}
		if err := m.keaClient.UpdateSubnet(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
	unnamed := p.createSubnet("unnamed", subnetParams{Subnet: "10.7.0.0/24"})
	p.awaitConditions(unnamed, isReady, isSynced)
	if name(unnamed) == nil {
		t.Error("a new subnet beside a named one has no ha-server-name")
	}
	testenv.Eventually(t, "the spec's name to be applied", func(context.Context) error {
		if got := name(named); got != "kea1" {
			return fmt.Errorf("the name is %v", got)
		}
		return nil
	})
}

// TestTenantReach checks that a tenant's subnet cannot attract the clients of other subnets unless
// spec.access allows it, and that it is only reported once it exists.
func TestTenantReach(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{Subnets: []testenv.Subnet{
		{ID: 5, Prefix: "10.64.0.0/24", SharedNetwork: "floor"},
		{ID: 6, Prefix: "10.65.0.0/24", Extra: jsonObject{"relay": jsonObject{"ip-addresses": []string{"192.0.2.1"}}}},
	}}, func(c *v1alpha1.ClusterProviderConfig) {
		c.Spec.Access = []v1alpha1.Access{{Subnets: []string{"10.20.0.0/16"}, ManageSubnets: true}}
	})
	relayed := func(name, prefix, relay string) *v1alpha1.KeaSubnet {
		return fx.createSubnet(name, subnetParams{Subnet: prefix, Relay: &v1alpha1.SubnetRelay{IPAddresses: []string{relay}}})
	}
	setAccess := func(relays, networks []string) {
		fx.updateObject(fx.newConfigRef(), func(c *v1alpha1.ClusterProviderConfig) {
			c.Spec.Access[0].Relays = relays
			c.Spec.Access[0].SharedNetworks = networks
		})
	}
	inside := relayed("inside", "10.20.1.0/24", "10.64.0.1")
	listed := relayed("listed", "10.20.2.0/24", "192.0.2.1")
	harmless := relayed("harmless", "10.20.3.0/24", "192.0.2.2")
	member := fx.createSubnet("member", subnetParams{Subnet: "10.20.4.0/24", SharedNetworkName: new("floor")})
	fx.awaitConditions(inside, isNotReady(v1alpha1.ReasonNotAllowed, "relay 10.64.0.1"))
	fx.awaitConditions(listed, isNotReady(v1alpha1.ReasonNotAllowed, "relay 192.0.2.1"))
	fx.awaitConditions(member, isNotReady(v1alpha1.ReasonNotAllowed, `shared network "floor"`))
	fx.awaitConditions(harmless, isReady, isSynced)
	expectEqual(t, "the number of subnet4-add", fx.countCommands("subnet4-add"), 1)

	// A subnet that serves keeps serving, and can still be deleted, while its change is refused.
	fx.updateObject(harmless, func(n *v1alpha1.KeaSubnet) { n.Spec.ForProvider.Relay.IPAddresses = []string{"10.65.0.1"} })
	fx.awaitConditions(harmless, isNotReady(v1alpha1.ReasonNotAllowed, "relay 10.65.0.1"))
	id := uint32(*harmless.Status.AtProvider.SubnetID)
	fx.kea.Restart(t)
	awaitSubnetInKea(t, fx.keaClient, id)
	expectEqual(t, "the relay", fx.getSubnetInKea(harmless).RelayAddresses[0], addr("192.0.2.2"))
	fx.deleteObjectAndWait(harmless)
	awaitNoSubnetInKea(t, fx.keaClient, id)

	setAccess([]string{"10.64.0.1"}, []string{"floor"})
	fx.awaitConditions(inside, isReady, isSynced)
	fx.awaitConditions(member, isReady, isSynced)
	expectNoWarning(t, inside)
	setAccess(nil, nil)
	fx.awaitConditions(inside, isReady, hasWarning(v1alpha1.ReasonOutsideAccess, "relay 10.64.0.1"))
	fx.awaitConditions(member, isReady, hasWarning(v1alpha1.ReasonOutsideAccess, `shared network "floor"`))
}

// TestSubnetWarnings checks the settings that Kea accepts although they do not work.
func TestSubnetWarnings(t *testing.T) {
	t.Parallel()
	relay := testenv.NewRelay(t, 1)
	o := testenv.KeaOptions{
		Subnets: []testenv.Subnet{
			{ID: 1, Prefix: "10.70.0.0/16"},
			{ID: 2, Prefix: "10.70.3.0/24"},
			{ID: 4, Prefix: "10.4.0.0/24", Extra: jsonObject{"client-classes": []string{"KNOWN", "UNKNOWN"}}},
			{ID: 7, Prefix: "10.7.0.0/24", Extra: jsonObject{"option-data": []jsonObject{newOption("routers", "10.6.0.1")}}},
		},
		Extra: jsonObject{"client-classes": []jsonObject{{"name": "pxe", "only-in-additional-list": true, "boot-file-name": "pxelinux.0"}}},
	}
	relay.Configure(0, &o)
	fx := newFixture(t, o)
	routers := func(address string) []v1alpha1.OptionData {
		return []v1alpha1.OptionData{{Name: "routers", Data: address}}
	}
	bootPool := poolIn("10.8.0")
	bootPool[0].EvaluateAdditionalClasses = []string{"pxe"}
	nobody := fx.createSubnet("nobody", subnetParams{Subnet: "10.5.0.0/24", Pools: poolIn("10.5.0"), ClientClasses: []string{"typo"}})
	known := fx.adoptSubnet("known", subnetParams{Subnet: "10.4.0.0/24", Pools: poolIn("10.4.0")})
	outside := fx.adoptSubnet("outside", subnetParams{Subnet: "10.7.0.0/24", OptionData: routers("10.6.0.1")})
	boot := fx.createSubnet("boot", subnetParams{Subnet: "10.8.0.0/24", Pools: bootPool})
	nested := fx.adoptSubnet("nested", subnetParams{Subnet: "10.70.3.0/24"})
	cut := fx.createSubnet("cut", subnetParams{
		Subnet:     "10.9.0.0/24",
		OptionData: []v1alpha1.OptionData{{Name: "domain-name", Data: "a.example,b.example"}},
	})
	empty := fx.createSubnet("empty", subnetParams{
		Subnet:     "10.10.0.0/24",
		OptionData: []v1alpha1.OptionData{{Name: "routers", NeverSend: new(true)}},
	})

	fx.awaitConditions(nobody,
		isNotReady(v1alpha1.ReasonIgnoredByKea, `client class "typo" is not defined`),
		hasWarning(v1alpha1.ReasonUndefinedClass, "typo"),
	)
	fx.awaitConditions(known, isNotReady(v1alpha1.ReasonIgnoredByKea, "set the class on the pools"))
	fx.awaitConditions(outside, isReady, hasWarning(v1alpha1.ReasonRouterAddress, "outside 10.7.0.0/24"))
	fx.awaitConditions(nested, isReady, isSynced, hasWarning(v1alpha1.ReasonNestedSubnet, "10.70.0.0/16"))
	fx.awaitConditions(cut, isNotReady(v1alpha1.ReasonRefused, "domain-search"))
	fx.awaitConditions(empty, isNotReady(v1alpha1.ReasonIgnoredByKea, "routers"))
	fx.awaitConditions(boot, isReady, isSynced)
	expectNoWarning(t, boot)
	fx.createReadyReservation(fx.newReservation("vm", reservationParams{HWAddress: mac, Subnet: "10.8.0.0/24", IPAddress: "10.8.0.10"}))
	fx.awaitConditions(boot, isReady, hasWarning(v1alpha1.ReasonBootClassesOnPool, `"pxe"`))
	for _, network := range []string{"10.4.0.1", "10.5.0.1"} {
		if _, err := relay.Offer(otherMAC, addr(network), time.Second); !errors.Is(err, testenv.ErrNoAnswer) {
			t.Errorf("a client behind %s gets %v, want no answer", network, err)
		}
	}

	fx.updateObject(nobody, func(n *v1alpha1.KeaSubnet) { n.Spec.ForProvider.ClientClasses = nil })
	fx.awaitConditions(nobody, isReady, isSynced)
	expectNoWarning(t, nobody)
	if _, err := relay.Offer(otherMAC, addr("10.5.0.1"), testenv.Patience); err != nil {
		t.Error(err)
	}
}

// TestRefusedAdoptedSubnet checks that the last good settings of a subnet that is also in Kea's
// file return after a restart, and that its hand-made settings outlast the repair.
func TestRefusedAdoptedSubnet(t *testing.T) {
	t.Parallel()
	pools := []jsonObject{{"pool": "10.5.0.100 - 10.5.0.150", "client-classes": []string{"KNOWN"}}}
	fx := newFixture(t, testenv.KeaOptions{Subnets: []testenv.Subnet{{ID: 5, Prefix: "10.5.0.0/24", Extra: jsonObject{"pools": pools}}}})
	router := v1alpha1.OptionData{Name: "routers", Data: "10.5.0.1"}
	n := fx.adoptSubnet("web", subnetParams{
		Subnet:       "10.5.0.0/24",
		Pools:        poolIn("10.5.0"),
		BootFileName: new("a"),
		OptionData:   []v1alpha1.OptionData{router},
	})
	fx.awaitConditions(n, readyOnAllServers...)
	check := func(context.Context) error {
		c := fx.getSubnetInKea(n)
		if c.BootFileName != "a" ||
			len(c.OptionData) != 1 ||
			c.Pools[0].Range.Last != addr("10.5.0.110") ||
			len(c.Pools[0].ClientClasses) != 1 {
			return fmt.Errorf("Kea has %+v", c)
		}
		return nil
	}
	setOptions := func(options ...v1alpha1.OptionData) {
		fx.updateObject(n, func(n *v1alpha1.KeaSubnet) { n.Spec.ForProvider.OptionData = options })
	}
	setOptions(router, v1alpha1.OptionData{Name: "ntp-servers", Data: "time.example"})
	refused := isNotReady(v1alpha1.ReasonRefused, "")
	fx.awaitConditions(n, refused)
	fx.kea.Restart(t)
	testenv.Eventually(t, "the last good settings", check)
	fx.awaitConditions(n, refused)
	setOptions(router)
	fx.awaitConditions(n, readyOnAllServers...)
	if err := check(t.Context()); err != nil {
		t.Error(err)
	}
}
