// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"fmt"
	"testing"

	crds "github.com/vitistack/crds/pkg/v1alpha1"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// A machine keeps its address and its last good options while its spec is refused, by Kea or by the
// provider, across restarts of Kea and of the provider. Its subnet is restored from a KeaSubnet.
func TestRefusedReservationIsRestored(t *testing.T) {
	t.Parallel()
	const prefix, domainName = "10.124.0.0/24", 15
	c := borrowCluster(t)
	c.startProvider()
	relay := testenv.NewRelay(t, 1)
	options := testenv.KeaOptions{}
	relay.Configure(0, &options)
	fx := c.newFixture(t, testenv.StartKea(t, options))
	fx.createObject(fx.newConfig())
	fx.createObject(fx.newSubnet("net", v1alpha1.KeaSubnetParameters{Subnet: prefix}))

	good := v1alpha1.OptionData{Name: "domain-name", Data: "a.example"}
	machines := []struct {
		ip, message string
		options     []v1alpha1.OptionData
		resource    *v1alpha1.KeaReservation
	}{
		{ip: "10.124.0.10", message: "time.example", options: []v1alpha1.OptionData{good, {Name: "ntp-servers", Data: "time.example"}}},
		{ip: "10.124.0.11", message: "domain-search", options: []v1alpha1.OptionData{{Name: "domain-name", Data: "b.example,c.example"}}},
	}
	for i := range machines {
		m := &machines[i]
		m.resource = fx.newReservation(fmt.Sprint("vm", i), reservationParams{
			Subnet:     prefix,
			HWAddress:  macOf(i),
			IPAddress:  m.ip,
			OptionData: []v1alpha1.OptionData{good},
		})
		fx.createObject(m.resource)
		fx.awaitConditions(m.resource, isReady)
		fx.updateObject(m.resource, func(r *v1alpha1.KeaReservation) { r.Spec.ForProvider.OptionData = m.options })
	}
	awaitLastGood := func() {
		t.Helper()
		for i, m := range machines {
			awaitOffer(t, relay, macOf(i), m.ip, domainName, good.Data)
			fx.awaitConditions(m.resource, syncedButNotReady(v1alpha1.ReasonRefused, m.message)...)
		}
	}
	awaitLastGood()

	fx.kea.Restart(t)
	awaitLastGood()

	c.provider.stop()
	fx.kea.Restart(t)
	c.startProvider()
	awaitLastGood()

	// The restored reservations are still managed: removing the option from the spec removes it from Kea.
	for i, m := range machines {
		fx.updateObject(m.resource, func(r *v1alpha1.KeaReservation) { r.Spec.ForProvider.OptionData = nil })
		fx.awaitConditions(m.resource, isReady, isSynced)
		awaitOffer(t, relay, macOf(i), m.ip, domainName, "")
	}
}

// A subnet from the default template gives a reserved machine outside the pool the boot file of the
// iPXE class, although the BIOS class matches too. Reserving its router's address causes a warning.
func TestTemplateSubnetBootsReservedMachine(t *testing.T) {
	t.Parallel()
	const prefix, bootFileName = "10.67.0.0/24", 67
	class := func(name, file string) jsonObject {
		return jsonObject{
			"name":                    name,
			"test":                    "member('ALL')",
			"only-in-additional-list": true,
			"option-data":             []jsonObject{{"code": bootFileName, "data": file}},
		}
	}
	relay := testenv.NewRelay(t, 1)
	options := testenv.KeaOptions{Extra: jsonObject{"client-classes": []jsonObject{
		class("biosclients", "undionly.kpxe"),
		class("ipxeclients", "boot.ipxe"),
	}}}
	relay.Configure(0, &options)
	fx := newFixture(t, options)
	nn := fx.createNetworkNamespace(prefix)
	fx.updateObject(nn, func(nn *crds.NetworkNamespace) { nn.Annotations["kea.crossplane.io/subnet"] = "managed" })
	fx.awaitSubnetWithPrefix(prefix)

	r := fx.newReservation("vm01", reservationParams{Subnet: prefix, HWAddress: mac, IPAddress: "10.67.0.1"})
	fx.createObject(r)
	fx.awaitConditions(r, isReady, condition{
		Type:    v1alpha1.TypeWarning,
		Status:  corev1.ConditionTrue,
		Reason:  v1alpha1.ReasonRouterAddress,
		Message: "10.67.0.1",
	})

	fx.updateObject(r, withAddress("10.67.0.2"))
	fx.awaitConditions(r, isReady, isSynced)
	expectEqual(t, "the reason of the Warning condition", r.GetCondition(v1alpha1.TypeWarning).Reason, "")
	awaitOffer(t, relay, mac, "10.67.0.2", bootFileName, "boot.ipxe")
}

// Text with a comma reaches clients completely from a subnet and from a pool. Kea returns that text
// in hexadecimal, which must not count as drift.
func TestSubnetTextOptionsAreSentWhole(t *testing.T) {
	t.Parallel()
	const rootPath, bootFileName = 17, 67
	relay := testenv.NewRelay(t, 1)
	options := testenv.KeaOptions{}
	relay.Configure(0, &options)
	fx := newFixture(t, options)
	n := fx.newSubnet("net", v1alpha1.KeaSubnetParameters{
		OptionData: []v1alpha1.OptionData{{Name: "root-path", Data: "10.0.0.5:/srv,ro"}},
		Pools: []v1alpha1.SubnetPool{{
			First:      "10.64.3.9",
			Last:       "10.64.3.9",
			OptionData: []v1alpha1.OptionData{{Name: "boot-file-name", Data: "a,b"}},
		}},
	})
	fx.createObject(n)
	fx.awaitConditions(n, isReady, isSynced)
	awaitOffer(t, relay, mac, "10.64.3.9", rootPath, "10.0.0.5:/srv,ro")
	awaitOffer(t, relay, mac, "10.64.3.9", bootFileName, "a,b")
	before := fx.countNonPollingCommands()
	fx.awaitSubnetIdle(n)
	expectEqual(t, "the commands that change Kea", fx.countNonPollingCommands(), before)
}

// Kea 3.0 would store the option without its classes, and send the option to every client.
func TestOptionClassesInDatabase(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{Postgres: createDatabase(t)})
	r := fx.createReadyReservation(fx.newStaticReservation("vm", addressOf(50)))
	fx.updateObject(r, func(r *v1alpha1.KeaReservation) {
		r.Spec.ForProvider.OptionData = []v1alpha1.OptionData{{Name: "boot-file-name", Data: "ipxe.efi", ClientClasses: []string{"uefi"}}}
	})
	if fx.keaIsAtLeast("3.1") {
		fx.awaitConditions(r, isReady, isSynced)
		expectEqual(t, "the number of classes", len(fx.getHostIn(kea.TargetDatabase, mac).OptionData[0].ClientClasses), 1)
		return
	}
	fx.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonRefused, "only with Kea 3.1 or newer")...)
	expectEqual(t, "the number of options", len(fx.getHostIn(kea.TargetDatabase, mac).OptionData), 0)
}
