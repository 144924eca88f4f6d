// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
	"github.com/vitistack/provider-kea/internal/testenv/relay6"
)

// leased returns the address that a device gets in a DHCP exchange.
func (fx *fixture) leased(relay *testenv.Relay, hw string) string {
	fx.t.Helper()
	address, err := relay.Lease(hw, addr("10.123.0.1"), testenv.Patience)
	if err != nil {
		fx.t.Fatalf("cannot lease an address for %s: %v", hw, err)
	}
	return address.String()
}

// TestPublishedAddressSurvivesRestart restarts Kea while a resource waits for the address of another.
// The owner is paused, so that the waiting resource is always reconciled first.
func TestPublishedAddressSurvivesRestart(t *testing.T) {
	t.Parallel()
	for _, family := range []string{"DHCPv4", "DHCPv6"} {
		t.Run(family, func(t *testing.T) {
			t.Parallel()
			fx := newDualStack(t)
			server := fx.kea
			address := addressOf(50)
			build := func(n int) resource.Managed {
				return fx.reservation(fmt.Sprint("vm", n), params{HWAddress: macOf(n), IPAddress: address})
			}
			lease := func(n int) string { return fx.leased(fx.relay, macOf(n)) }
			if family == "DHCPv6" {
				server = fx.kea6
				address = ip6("50")
				build = func(n int) resource.Managed { return fx.reservation6(fmt.Sprint("vm", n), macOf(n), address) }
				lease = func(n int) string {
					return fx.lease6(&dualStackMachine{mac: macOf(n), duid: relay6.LinkLayerDUID(macOf(n))}).String()
				}
			}
			owner := build(1)
			waiting := build(2)
			pause := func(value string) {
				edit(fx.fixture, owner, func(r resource.Managed) {
					meta.AddAnnotations(r, map[string]string{meta.AnnotationKeyReconciliationPaused: value})
				})
			}
			restartWithoutOwner := func() {
				// A restore does not enqueue the waiting resource, whose message is to show the restart.
				edit(fx.fixture, waiting, func(r resource.Managed) {
					meta.AddAnnotations(r, map[string]string{meta.AnnotationKeyReconcileRequestedAt: r.GetResourceVersion()})
				})
				fx.await(waiting, notReady(v1alpha1.ReasonAddressConflict, "is reserved for")...)
				pause("true")
				fx.await(owner, is{Type: xpv2.TypeSynced, Status: "False", Reason: xpv2.ReasonReconcilePaused})
				server.RestartWithoutLeases(t) // The owner's lease would keep the address from the waiting device.
				fx.await(waiting, notReady(v1alpha1.ReasonAddressConflict, "is in the status of")...)
			}
			fx.create(owner)
			fx.await(owner, isReady, isSynced)
			fx.create(waiting)

			restartWithoutOwner()
			pause("false")
			fx.await(owner, isReady, isSynced)
			equal(t, "the waiting device gets the address", lease(2) == address, false)
			equal(t, "the owner's address", lease(1), address)

			// Kea does not change when the owner is deleted now, so only the deletion can end the wait.
			restartWithoutOwner()
			edit(fx.fixture, owner, func(r resource.Managed) { r.SetFinalizers(nil) })
			fx.delete(owner)
			fx.await(waiting, isReady, isSynced)
			equal(t, "the address after the owner's deletion", lease(2), address)
		})
	}
}

// TestAddressOfObserverIsFree checks that a resource stops protecting its address when it only observes.
func TestAddressOfObserverIsFree(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{})
	owner := fx.created(fx.numbered(50))
	edit(fx, owner, func(r *v1alpha1.KeaReservation) {
		meta.AddAnnotations(r, map[string]string{meta.AnnotationKeyReconciliationPaused: "true"})
	})
	fx.await(owner, is{Type: xpv2.TypeSynced, Status: "False", Reason: xpv2.ReasonReconcilePaused})
	fx.remove(macOf(50))
	waiting := fx.static("vm01", addressOf(50))
	fx.create(waiting)
	fx.await(waiting, notReady(v1alpha1.ReasonAddressConflict, "is in the status of KeaReservation "+fx.namespace+"/vm50")...)

	edit(fx, owner, func(r *v1alpha1.KeaReservation) {
		r.SetManagementPolicies(xpv2.ManagementPolicies{xpv2.ManagementActionObserve})
	})
	fx.await(waiting, isReady, isSynced)
}

// TestReloadWhileBlocked reloads the file from which a reservation was adopted, while the spec cannot
// be applied.
func TestReloadWhileBlocked(t *testing.T) {
	t.Parallel()
	for reason, mistake := range map[xpv2.ConditionReason]func(*v1alpha1.KeaReservation){
		v1alpha1.ReasonAddressConflict: withAddress(addressOf(41)),
		v1alpha1.ReasonRefused: func(r *v1alpha1.KeaReservation) {
			r.Spec.ForProvider.OptionData = []v1alpha1.OptionData{{Name: "dns-servers", Data: "10.0.0.2"}}
		},
	} {
		t.Run(string(reason), func(t *testing.T) {
			t.Parallel()
			o := subnetWithID(1)
			relay := testenv.NewRelay(t, 1)
			o.Subnets[0].Reservations = []map[string]any{
				{
					"hw-address":     mac,
					"ip-address":     addressOf(40),
					"boot-file-name": "file.pxe",
				}, {"hw-address": other, "ip-address": addressOf(41)},
			}
			relay.Configure(0, &o)
			fx := newFixture(t, o)
			r := fx.created(fx.static("vm01", addressOf(40)))
			edit(fx, r, func(r *v1alpha1.KeaReservation) {
				r.Spec.ForProvider.IPAddress = addressOf(50)
				r.Spec.ForProvider.Hostname = new("vm01")
			})
			fx.await(r, isReady, isSynced)
			edit(fx, r, mistake)
			fx.await(r, notReady(reason, "")...)

			fx.command("config-reload", nil)
			fx.awaitInKea(mac, addressOf(50))
			equal(t, "the address after the reload", fx.leased(relay, mac), addressOf(50))
			has := fx.observed(mac)
			equal(t, "the other fields", has.Hostname+" "+has.BootFileName, "vm01 file.pxe")
			fx.await(r, notReady(reason, "")...)

			edit(fx, r, func(r *v1alpha1.KeaReservation) {
				r.Spec.ForProvider.IPAddress = addressOf(51)
				r.Spec.ForProvider.OptionData = nil
			})
			fx.await(r, isReady, isSynced)
			equal(t, "the address after the correction", fx.leased(relay, mac), addressOf(51))
		})
	}
}

// TestAllocationWhileBackupIsDown allocates on a hot-standby pair whose backup server is unreachable.
func TestAllocationWhileBackupIsDown(t *testing.T) {
	t.Parallel()
	for name, seen := range map[string]bool{"SeenBefore": true, "NeverSeen": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			roles := []string{"primary", "standby", "backup"}
			relay := testenv.NewRelay(t, 3)
			var peers []any
			for _, role := range roles {
				address, err := testenv.FreeAddress()
				if err != nil {
					t.Fatal(err)
				}
				peers = append(peers, object{"name": role, "role": role, "url": "http://" + address + "/"})
			}
			var keas []*testenv.Kea
			var servers []v1alpha1.Server
			for i, role := range roles {
				o := testenv.KeaOptions{
					Hooks: []string{testenv.HookHostCmds, testenv.HookSubnetCmds, testenv.HookLeaseCmds, testenv.HookHA},
					HookParameters: map[string]any{testenv.HookHA: object{"high-availability": []any{object{
						"this-server-name": role,
						"mode":             testenv.HotStandby,
						"heartbeat-delay":  500,
						"peers":            peers,
					}}}},
				}
				relay.Configure(i, &o)
				keas = append(keas, testenv.StartKea(t, o))
				servers = append(servers, v1alpha1.Server{Name: fmt.Sprint("kea", i+1), URL: keas[i].URL})
			}
			fx := shared.newFixture(t, keas[0])
			config := fx.config()
			config.Spec.Servers = servers
			if !seen {
				keas[2].Kill()
			}
			fx.create(config)
			if seen {
				fx.await(config, allServe)
				keas[2].Kill()
			}
			fx.await(config, someServe, is{Type: allServe.Type, Status: "False", Message: "kea3"})

			fx.awaitAddress(fx.allocating(1, between(10, 10)), addressOf(10))
			testenv.Eventually(t, "the pair to serve the device", func(context.Context) error {
				address, err := relay.Lease(macOf(1), addr("10.123.0.1"), time.Second)
				if err == nil {
					equal(t, "the leased address", address.String(), addressOf(10))
				}
				return err
			})
		})
	}
}
