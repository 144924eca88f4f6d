// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestPairReplicates checks that an address that only one server has leased is reserved on both servers, each
// with its own subnet-id. Changes and deletions also reach both servers.
func TestPairReplicates(t *testing.T) {
	t.Parallel()
	p := newPair(t, &shared.environment)
	r := p.newReservation("vm01", reservationParams{HWAddress: mac, Hostname: new("vm01")})
	p.createObject(r)
	// Kea replicates leases from DHCP exchanges, but not leases that a command adds.
	(&fixture{t: t, kea: p.kea2.Kea}).sendCommand("lease4-add", jsonObject{
		"ip-address": "10.123.0.150",
		"hw-address": mac,
		"subnet-id":  p.kea2.subnetID,
		"valid-lft":  3600,
	})
	p.awaitConditions(r, readyOnAllServers...)
	for i, m := range p.getMembers() {
		expectEqual(t, "the address on "+m.name, m.getHostAddress(mac), addr("10.123.0.150"))
		expectEqual(t, "the hostname on "+m.name, m.getHost(mac).Hostname, "vm01")
		expectEqual(t, "the subnet-id of "+m.name+" in the status", *r.Status.AtProvider.Servers[i].SubnetID, int64(m.subnetID))
	}
	p.createLease(mac, "10.123.0.151")
	p.awaitConditions(r, condition{Type: v1alpha1.TypeLeaseConfirmed, Status: corev1.ConditionFalse, Message: "10.123.0.151 on server kea1"})
	p.updateObject(r, withAddress("10.123.0.51"))
	p.awaitConditions(r, readyOnAllServers...)
	for _, m := range p.getMembers() {
		expectEqual(t, "the new address on "+m.name, m.getHostAddress(mac), addr("10.123.0.51"))
	}
	p.awaitReservationsIdle(r)
	p.deleteObjectAndWait(r)
	for _, m := range p.getMembers() {
		expectEqual(t, m.name+" has nothing", m.getHost(mac) == nil, true)
	}
}

// TestPairHangs creates, changes and deletes reservations while one server hangs. The other server applies
// the changes at once. The hanging server resumes with its old data, and is then brought up to date.
func TestPairHangs(t *testing.T) {
	t.Parallel()
	p := newPair(t, &shared.environment)
	rs := p.createReplicatedReservations(3)
	added := p.newNumberedReservation(4)
	changed := rs[1]
	deleted := rs[2]
	p.kea2.Hang(t)
	p.createObject(added)
	p.updateObject(changed, withAddress("10.123.0.20"))
	p.deleteObject(deleted)
	p.awaitConditions(added, readyExceptOn(p.kea2)...)
	p.awaitConditions(changed, readyExceptOn(p.kea2)...)
	p.awaitConditions(deleted, isNotSynced("cannot remove the reservation from kea2"))
	p.awaitConditions(p.newConfig(), isReady, condition{Type: "Healthy", Status: corev1.ConditionFalse, Message: p.kea2.name})
	expectEqual(t, "the new address on kea1", p.kea1.getHostAddress(macOf(4)), addr("10.123.0.4"))
	expectEqual(t, "the changed address on kea1", p.kea1.getHostAddress(macOf(2)), addr("10.123.0.20"))
	expectEqual(t, "kea1 has nothing of the deleted one", p.kea1.getHost(macOf(3)) == nil, true)

	p.kea2.Resume(t)
	p.awaitDeletion(deleted)
	p.awaitHostsOnBoth([]*v1alpha1.KeaReservation{rs[0], changed, added})
	expectEqual(t, "kea2 has nothing of the deleted one", p.kea2.getHost(macOf(3)) == nil, true)
	p.awaitBothServers()
}

// TestPairServerReplaced points the URL of a server to an empty Kea, which must get all reservations. An
// event reports the reservations that remain on the old Kea.
func TestPairServerReplaced(t *testing.T) {
	t.Parallel()
	p := newPair(t, &shared.environment)
	rs := p.createReplicatedReservations(3)
	o := subnetWithID(9)
	old := p.kea2
	spare := newMember(t, "kea2", testenv.StartKea(t, o), o)
	p.updateObject(p.newConfig(), func(c *v1alpha1.ClusterProviderConfig) { c.Spec.Servers[1].URL = spare.URL })
	p.kea2 = spare
	p.awaitHostsOnBoth(rs)
	testenv.Eventually(t, "an event about the old server", func(ctx context.Context) error {
		l := &corev1.EventList{}
		if err := p.client.List(ctx, l, client.InNamespace("default")); err != nil {
			return err
		}
		if !slices.ContainsFunc(l.Items, func(e corev1.Event) bool {
			return e.InvolvedObject.Name == p.namespace && strings.Contains(e.Message, "kea2")
		}) {
			return fmt.Errorf("there is none among %d", len(l.Items))
		}
		return nil
	})
	old.awaitHosts(rs)
}

// TestPairMovesToDatabase adds a database to a server whose configuration file contains its reservations.
// Each reservation must be in the database before it is removed from memory, so that its device never gets
// another address.
func TestPairMovesToDatabase(t *testing.T) {
	t.Parallel()
	p := newPair(t, &shared.environment)
	rs := p.createReplicatedReservations(10)
	if err := p.kea2.keaClient.WriteConfig(t.Context()); err != nil {
		t.Fatal(err)
	}
	p.kea2.Stop()
	p.kea2.addDatabase(createDatabase(t))
	p.kea2.Start(t)
	for _, r := range rs {
		hw := kea.HWAddress(r.Spec.ForProvider.HWAddress)
		testenv.Eventually(t, hw.Value+" to leave memory", func(ctx context.Context) error {
			_, err := p.kea2.keaClient.Reservation(ctx, kea.TargetMemory, p.kea2.subnetID, hw)
			if err == nil {
				return errors.New("it is there")
			}
			if !errors.Is(err, kea.ErrNotFound) {
				return err
			}
			if p.kea2.getHost(hw.Value) == nil {
				t.Fatalf("neither memory nor the database has %s", hw)
			}
			return nil
		})
	}
	p.awaitHostsOnBoth(rs)
}

// addDatabase adds a hosts-database to the configuration file of a stopped server.
func (m *member) addDatabase(db *testenv.Postgres) {
	m.t.Helper()
	b, err := os.ReadFile(m.Config)
	if err != nil {
		m.t.Fatal(err)
	}
	c := map[string]map[string]any{}
	if err := json.Unmarshal(b, &c); err != nil {
		m.t.Fatal(err)
	}
	dhcp := c["Dhcp4"]
	if nets := jsonObjects(dhcp["subnet4"]); len(nets) != 1 || len(jsonObjects(nets[0]["reservations"])) == 0 {
		m.t.Fatal("the configuration file has no reservations: this test shows nothing")
	}
	dhcp["hooks-libraries"] = append([]any{jsonObject{"library": testenv.HookPgSQL}}, dhcp["hooks-libraries"].([]any)...)
	dhcp["hosts-database"] = db.HostsDatabase(nil)
	if b, err = json.Marshal(c); err != nil {
		m.t.Fatal(err)
	}
	if err := os.WriteFile(m.Config, b, 0o600); err != nil {
		m.t.Fatal(err)
	}
	m.target = kea.TargetDatabase
}

// TestPairProviderKilled kills the provider after it has written to one server while the other server hangs.
// The next provider must complete the work on the other server, for both creations and deletions.
func TestPairProviderKilled(t *testing.T) {
	t.Parallel()
	c := borrowCluster(t)
	c.startProvider()
	p := newPair(t, c.environment)
	replaceProvider := func() {
		t.Helper()
		c.provider.kill()
		p.kea2.Resume(t)
		c.startProvider()
	}
	rs := []*v1alpha1.KeaReservation{p.newNumberedReservation(1), p.newNumberedReservation(2), p.newNumberedReservation(3)}
	p.kea2.Hang(t)
	for _, r := range rs {
		p.createObject(r)
	}
	p.kea1.awaitHosts(rs)
	replaceProvider()
	p.awaitHostsOnBoth(rs)

	p.kea2.Hang(t)
	for _, r := range rs {
		p.deleteObject(r)
		p.awaitNoHost(r.Spec.ForProvider.HWAddress)
	}
	replaceProvider()
	for _, r := range rs {
		p.awaitDeletion(r)
		expectEqual(t, "kea2 has nothing of "+r.Name, p.kea2.getHost(r.Spec.ForProvider.HWAddress) == nil, true)
	}
}
