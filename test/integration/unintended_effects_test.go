// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"errors"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/testenv"
	"github.com/vitistack/provider-kea/internal/testenv/relay6"
)

// A circuit-id in a subnet that two tenants share needs a permission, unless its reservation exists.
func TestCircuitIDInSharedSubnet(t *testing.T) {
	t.Parallel()
	relay := testenv.NewRelay(t, 1)
	options := testenv.KeaOptions{}
	relay.Configure(0, &options)
	fx := newFixture(t, options)
	onCircuit := func(name string) testenv.DHCPOption {
		return testenv.DHCPOption{Code: optionRelayAgent, Data: []byte("\x01\x02" + name)}
	}
	share := func(identifiers ...string) {
		fx.updateObject(fx.newConfigRef(), func(c *v1alpha1.ClusterProviderConfig) {
			db := &v1alpha1.NamespaceSelector{MatchLabels: map[string]string{"team": "db"}}
			c.Spec.Access = []v1alpha1.Access{{Subnets: []string{subnet}, Identifiers: identifiers}, {Namespaces: db}}
		})
	}
	existing := fx.createReservationByIdentifier("existing", v1alpha1.IdentifierTypeCircuitID, "'v1'", reservationParams{IPAddress: addressOf(10)})
	fx.awaitConditions(existing, isReady)
	share()
	fx.awaitConditions(existing, isReady, hasWarning(v1alpha1.ReasonOutsideAccess, "spec.access[].identifiers"))

	added := fx.createReservationByIdentifier("added", v1alpha1.IdentifierTypeCircuitID, "'v2'", reservationParams{IPAddress: addressOf(11)})
	fx.awaitConditions(added, syncedButNotReady(v1alpha1.ReasonNotAllowed, "spec.access[].identifiers")...)
	if awaitLease(t, relay, macOf(1), onCircuit("v2")) == addressOf(11) {
		t.Error("a machine got the address of a reservation that is not allowed")
	}
	report := runPlan(t, 1, "", newKubeconfigFlag(t, shared.plane), "--provider-config=ClusterProviderConfig/"+fx.namespace, "-n", fx.namespace)
	expectEqual(t, "the plan", fmt.Sprint(actionsOf(report)), "[blocked KeaReservation added NotAllowed unchanged KeaReservation existing]")

	fx.kea.RestartWithoutLeases(t)
	testenv.Eventually(t, "the restored reservation", func(ctx context.Context) error {
		_, err := fx.keaClient.Reservation(ctx, kea.TargetMemory, 1, kea.Identifier{Type: kea.TypeCircuitID, Value: "7631"})
		return err
	})
	expectEqual(t, "the lease after a restart", awaitLease(t, relay, macOf(2), onCircuit("v1")), addressOf(10))
	fx.deleteObjectAndWait(existing)
	if awaitLease(t, relay, macOf(2), onCircuit("v1")) == addressOf(10) {
		t.Error("a machine got the address of a deleted reservation")
	}

	share("circuit-id")
	fx.awaitConditions(added, isReady)
	expectNoWarning(t, added)
	expectEqual(t, "the lease with the permission", awaitLease(t, relay, macOf(3), onCircuit("v2")), addressOf(11))
}

// The warning about option 67 is present exactly while Kea sends a boot file other than bootFileName.
func TestCompetingBootFile(t *testing.T) {
	t.Parallel()
	const optionBootFile = 67
	relay := testenv.NewRelay(t, 1)
	options := testenv.KeaOptions{}
	relay.Configure(0, &options)
	fx := newFixture(t, options)
	r := fx.newReservation("vm01", reservationParams{HWAddress: mac, IPAddress: addressOf(10), BootFileName: new("own.efi")})
	fx.createObject(r)
	fx.awaitConditions(r, isReady)
	expect := func(sent, source string) {
		t.Helper()
		testenv.Eventually(t, fmt.Sprintf("option 67 %q and a warning about %q", sent, source), func(ctx context.Context) error {
			offer, err := relay.Offer(mac, addr(addressOf(0)), testenv.Patience, optionBootFile)
			if err := errors.Join(err, fx.client.Get(ctx, client.ObjectKeyFromObject(r), r)); err != nil {
				return err
			}
			if got := string(offer.Options[optionBootFile]); got != sent || offer.Address != addr(addressOf(10)) {
				return fmt.Errorf("Kea offers %s with %q", offer.Address, got)
			}
			if source == "" && r.GetCondition(v1alpha1.TypeWarning).Status != corev1.ConditionTrue {
				return nil
			}
			return compareConditions(r, []condition{hasWarning(v1alpha1.ReasonOptionProblem, "from "+source+",")})
		})
	}
	// config-set keeps the host here, so that only the change of the configuration enqueues the resource.
	configure := func(classes, global []jsonObject) {
		c := fx.getKeaConfig()
		dhcp4 := c["Dhcp4"].(jsonObject)
		dhcp4["client-classes"] = classes
		dhcp4["option-data"] = global
		fx.sendCommand("config-set", c)
	}
	none := []jsonObject{}
	other := []jsonObject{{"name": "boot-file-name", "data": "other.efi"}}
	configure([]jsonObject{{"name": "pxe", "test": "member('ALL')", "option-data": other}}, none)
	expect("other.efi", "a client class")
	configure([]jsonObject{{"name": "pxe", "test": "member('ALL')"}}, none)
	expect("", "")
	configure([]jsonObject{{"name": "pxe", "test": "member('ALL')"}}, other)
	expect("other.efi", "the subnet")
	fx.updateObject(r, func(r *v1alpha1.KeaReservation) {
		r.Spec.ForProvider.OptionData = []v1alpha1.OptionData{{Name: "boot-file-name", Data: "own.efi"}}
	})
	expect("own.efi", "")
}

// Deleting the resource of an adopted router frees its address and keeps its delegated prefixes.
func TestDeletionKeepsPrefixes(t *testing.T) {
	t.Parallel()
	var o testenv.KeaOptions
	relay := relay6.New(t, &o)
	k := testenv.StartKea(t, o)
	fx := shared.newFixture6(t, k, k.URL, keatest.New(t, keatest.Options{}).URL)
	router := newHost6(mac, ip6("50"))
	router.Hostname = "router"
	router.SetDelegatedPrefixes(delegatedPrefixes)
	fx.createHost(router)
	r := fx.createReadyReservation6(named(fx.newReservation6("router", mac, ip6("50"))))
	fx.deleteObjectAndWait(r)

	got := fx.getHost(mac)
	if got == nil {
		t.Fatal("the whole reservation was deleted")
	}
	expectEqual(t, "the remaining host",
		fmt.Sprint(got.Hostname, got.DelegatedPrefixes(), got.Addresses(), got.UserContext),
		fmt.Sprint("router", delegatedPrefixes, []string{}, jsonObject{}),
	)
	leased, err := relay.Lease(relay6.Device{DUID: relay6.LinkLayerDUID(mac), IAID: 1}, addr(ip6("1")), testenv.Patience)
	if err != nil || leased == addr(ip6("50")) {
		t.Errorf("the router got %s and the error %v, want an address of the pool", leased, err)
	}
}
