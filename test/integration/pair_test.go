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

// TestPairReplicates: the address of a lease that one server has is reserved on both, each with its own subnet-id.
// Changes and deletions reach both, too.
func TestPairReplicates(t *testing.T) {
	t.Parallel()
	p := newPair(t, &shared.environment)
	r := p.reservation("vm01", params{HWAddress: mac, Hostname: new("vm01")})
	p.create(r)
	// Kea replicates leases of DHCP traffic, and not those that are added by command.
	(&fixture{t: t, kea: p.kea2.Kea}).command("lease4-add", object{
		"ip-address": "10.123.0.150",
		"hw-address": mac,
		"subnet-id":  p.kea2.subnetID,
		"valid-lft":  3600,
	})
	p.await(r, replicated...)
	for i, m := range p.members() {
		equal(t, "the address on "+m.name, m.address(mac), addr("10.123.0.150"))
		equal(t, "the hostname on "+m.name, m.observed(mac).Hostname, "vm01")
		equal(t, "the subnet-id of "+m.name+" in the status", *r.Status.AtProvider.Servers[i].SubnetID, int64(m.subnetID))
	}
	p.lease(mac, "10.123.0.151")
	p.await(r, is{Type: v1alpha1.TypeLeaseConfirmed, Status: corev1.ConditionFalse, Message: "10.123.0.151 on server kea1"})
	edit(p.fixture, r, withAddress("10.123.0.51"))
	p.await(r, replicated...)
	for _, m := range p.members() {
		equal(t, "the new address on "+m.name, m.address(mac), addr("10.123.0.51"))
	}
	p.checkQuiet(r)
	p.delete(r)
	p.awaitGone(r)
	for _, m := range p.members() {
		equal(t, m.name+" has nothing", m.observed(mac) == nil, true)
	}
}

// TestPairHangs: one server hangs while reservations are made, changed and deleted. The other one serves. The
// one that hung returns with the data that it had, and is brought up to date.
func TestPairHangs(t *testing.T) {
	t.Parallel()
	p := newPair(t, &shared.environment)
	rs := p.fleet(3)
	added := p.numbered(4)
	changed := rs[1]
	deleted := rs[2]
	p.kea2.Hang(t)
	p.create(added)
	edit(p.fixture, changed, withAddress("10.123.0.20"))
	p.delete(deleted)
	p.await(added, readyWithout(p.kea2)...)
	p.await(changed, readyWithout(p.kea2)...)
	p.await(deleted, notSynced("cannot remove the reservation from kea2"))
	p.await(p.config(), someServe, is{Type: "Healthy", Status: corev1.ConditionFalse, Message: p.kea2.name})
	equal(t, "the new address on kea1", p.kea1.address(macOf(4)), addr("10.123.0.4"))
	equal(t, "the changed address on kea1", p.kea1.address(macOf(2)), addr("10.123.0.20"))
	equal(t, "kea1 has nothing of the deleted one", p.kea1.observed(macOf(3)) == nil, true)

	p.kea2.Resume(t)
	p.awaitGone(deleted)
	p.awaitOnBoth([]*v1alpha1.KeaReservation{rs[0], changed, added})
	equal(t, "kea2 has nothing of the deleted one", p.kea2.observed(macOf(3)) == nil, true)
	p.awaitBothUp()
}

// TestPairServerReplaced: the url of a server leads to another machine, which is empty and gets all reservations.
// An event reports those that stay behind on the old one.
func TestPairServerReplaced(t *testing.T) {
	t.Parallel()
	p := newPair(t, &shared.environment)
	rs := p.fleet(3)
	o := subnetWithID(9)
	old := p.kea2
	spare := newMember(t, "kea2", testenv.StartKea(t, o), o)
	edit(p.fixture, p.config(), func(c *v1alpha1.ClusterProviderConfig) { c.Spec.Servers[1].URL = spare.URL })
	p.kea2 = spare
	p.awaitOnBoth(rs)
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
	old.awaitAll(rs)
}

// TestPairMovesToDatabase: a server whose configuration file has its reservations gets a database. They move
// there: the database has each of them before memory loses it, so that there is no moment in which a device
// could get another address.
func TestPairMovesToDatabase(t *testing.T) {
	t.Parallel()
	p := newPair(t, &shared.environment)
	rs := p.fleet(10)
	if err := p.kea2.at.WriteConfig(t.Context()); err != nil {
		t.Fatal(err)
	}
	p.kea2.Stop()
	p.kea2.addDatabase(postgres(t))
	p.kea2.Start(t)
	for _, r := range rs {
		hw := kea.HWAddress(r.Spec.ForProvider.HWAddress)
		testenv.Eventually(t, hw.Value+" to leave memory", func(ctx context.Context) error {
			_, err := p.kea2.at.Reservation(ctx, kea.TargetMemory, p.kea2.subnetID, hw)
			if err == nil {
				return errors.New("it is there")
			}
			if !errors.Is(err, kea.ErrNotFound) {
				return err
			}
			if p.kea2.observed(hw.Value) == nil {
				t.Fatalf("neither memory nor the database has %s", hw)
			}
			return nil
		})
	}
	p.awaitOnBoth(rs)
}

// addDatabase adds a hosts-database to the configuration file of a server that does not run.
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
	if nets := list(dhcp["subnet4"]); len(nets) != 1 || len(list(nets[0]["reservations"])) == 0 {
		m.t.Fatal("the configuration file has no reservations: this test shows nothing")
	}
	dhcp["hooks-libraries"] = append([]any{object{"library": testenv.HookPgSQL}}, dhcp["hooks-libraries"].([]any)...)
	dhcp["hosts-database"] = db.HostsDatabase(nil)
	if b, err = json.Marshal(c); err != nil {
		m.t.Fatal(err)
	}
	if err := os.WriteFile(m.Config, b, 0o600); err != nil {
		m.t.Fatal(err)
	}
	m.target = kea.TargetDatabase
}

// TestPairProviderKilled: the provider is killed when it has made reservations on one server while the other one
// hangs, and when it has deleted them on the one. Its successor does the same on the other.
func TestPairProviderKilled(t *testing.T) {
	t.Parallel()
	c := borrowCluster(t)
	c.start()
	p := newPair(t, c.environment)
	replaceProvider := func() {
		t.Helper()
		c.provider.kill()
		p.kea2.Resume(t)
		c.start()
	}
	rs := []*v1alpha1.KeaReservation{p.numbered(1), p.numbered(2), p.numbered(3)}
	p.kea2.Hang(t)
	for _, r := range rs {
		p.create(r)
	}
	p.kea1.awaitAll(rs)
	replaceProvider()
	p.awaitOnBoth(rs)

	p.kea2.Hang(t)
	for _, r := range rs {
		p.delete(r)
		p.awaitNotInKea(r.Spec.ForProvider.HWAddress)
	}
	replaceProvider()
	for _, r := range rs {
		p.awaitGone(r)
		equal(t, "kea2 has nothing of "+r.Name, p.kea2.observed(r.Spec.ForProvider.HWAddress) == nil, true)
	}
}
