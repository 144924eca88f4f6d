// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"fmt"
	"os"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestDatabase checks that reservations are stored in Kea's hosts-database. A reservation in memory, which
// Kea would prefer, is moved there. A deletion waits while Kea is down. Rows that Kea cannot read affect only
// their own devices.
func TestDatabase(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{Postgres: createDatabase(t)})
	fx.createHostFromJSON(inDatabase, otherMAC, "10.123.0.70", jsonObject{"option-data": []any{jsonObject{"name": "domain-name-servers", "data": "10.0.0.2,"}}})
	fx.sendCommand("reservation-add", jsonObject{"reservation": jsonObject{"subnet-id": 1, "duid": "ab"}, "operation-target": inDatabase})
	fx.createHost(kea.Reservation{Identifier: kea.HWAddress(mac), IPAddress: addr("10.123.0.60"), Hostname: "by-hand"})
	r := fx.createReadyReservation(named(fx.newReservation("vm01", reservationParams{HWAddress: mac})))
	expectEqual(t, "spec.forProvider.ipAddress", r.Spec.ForProvider.IPAddress, "10.123.0.60")
	fx.awaitHostInDatabase(mac, "10.123.0.60")
	expectEqual(t, "hostname", fx.getHostIn(kea.TargetDatabase, mac).Hostname, "by-hand")
	pc := fx.newConfig()
	fx.awaitConditions(pc, isReady)
	expectEqual(t, "status.servers[0].storage", pc.Status.Servers[0].Storage, v1alpha1.HostStorageDatabase)
	expectContains(t, "status.servers[0].warnings", fmt.Sprint(pc.Status.Servers[0].Warnings), "host_id 1-2")

	fx.kea.Stop()
	fx.deleteObject(r)
	fx.awaitConditions(r, condition{Type: xpv2.TypeSynced, Status: corev1.ConditionFalse})
	fx.kea.Start(t)
	fx.awaitDeletion(r)
	if got := fx.getHostIn(kea.TargetDatabase, mac); got != nil {
		t.Errorf("the database still holds %+v", got)
	}
}

// TestReadOnlyDatabase checks that the provider configuration reports a read-only hosts-database, and that
// the remedy in the message works.
func TestReadOnlyDatabase(t *testing.T) {
	t.Parallel()
	db := createDatabase(t)
	fx := newFixture(t, testenv.KeaOptions{Postgres: db, Extra: jsonObject{"hosts-database": db.HostsDatabase(jsonObject{"readonly": true})}})
	r := fx.newStaticReservation("vm01", "10.123.0.50")
	fx.createObject(r)
	pc := fx.newConfig()
	fx.awaitConditions(pc, condition{
		Type:    xpv2.TypeReady,
		Status:  corev1.ConditionFalse,
		Reason:  v1alpha1.ReasonDatabaseReadOnly,
		Message: "hosts.storage to Memory",
	})
	fx.updateObject(pc, func(c *v1alpha1.ClusterProviderConfig) { c.Spec.Hosts.Storage = v1alpha1.HostStorageMemory })
	fx.awaitConditions(pc, isReady)
	fx.awaitConditions(r, isReady, isSynced)
	fx.awaitHost(mac, "10.123.0.50")
}

// TestHostCache checks that a resource names libdhcp_host_cache as the cause of a refusal. With that hook
// library, Kea refuses to update a database host that it has not read since its start ("host ID 0 not
// found").
func TestHostCache(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{
		Hooks:    []string{testenv.HookHostCache, testenv.HookHostCmds, testenv.HookSubnetCmds, testenv.HookLeaseCmds},
		Postgres: createDatabase(t),
	}, func(c *v1alpha1.ClusterProviderConfig) { c.Spec.Hosts.DHCP4Only = true })
	fx.createHostFromJSON(inDatabase, mac, "10.123.0.60", jsonObject{"hostname": "by-hand"})
	fx.kea.Restart(t)
	r := named(fx.newStaticReservation("vm01", "10.123.0.60"))
	fx.createObject(r)
	fx.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonRefused, testenv.HookHostCache)...)
	expectEqual(t, "hostname", fx.getHostIn(kea.TargetDatabase, mac).Hostname, "by-hand")
}

// TestNotSaved checks that the provider does not send config-write if that would erase an option whose
// content Kea does not return. The provider configuration names the option, and reservations are still
// created.
func TestNotSaved(t *testing.T) {
	t.Parallel()
	net := testenv.DefaultSubnet()
	net.Extra = jsonObject{"option-data": []any{jsonObject{"code": 43, "csv-format": false, "data": vendorData}}}
	fx := newFixture(t, testenv.KeaOptions{Subnets: []testenv.Subnet{net}}, func(c *v1alpha1.ClusterProviderConfig) {
		c.Spec.Hosts.Persist = v1alpha1.HostPersistenceConfigWrite
	})
	fx.createReadyReservation(fx.newStaticReservation("vm01", "10.123.0.50"))
	fx.awaitConditions(fx.newConfig(), condition{Type: xpv2.TypeReady, Status: corev1.ConditionFalse, Reason: v1alpha1.ReasonNotSaved, Message: "option 43"})
	file, err := os.ReadFile(fx.kea.Config)
	if err != nil {
		t.Fatal(err)
	}
	expectContains(t, "Kea's configuration file", string(file), vendorData)
}
