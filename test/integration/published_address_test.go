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
				return fx.newReservation(fmt.Sprint("vm", n), reservationParams{HWAddress: macOf(n), IPAddress: address})
			}
			lease := func(n int) string { return fx.requestLease(fx.relay, macOf(n)) }
			if family == "DHCPv6" {
				server = fx.kea6
				address = ip6("50")
				build = func(n int) resource.Managed { return fx.newReservation6(fmt.Sprint("vm", n), macOf(n), address) }
				lease = func(n int) string {
					return fx.requestLease6(&dualStackMachine{mac: macOf(n), duid: relay6.LinkLayerDUID(macOf(n))}).String()
				}
			}
			owner := build(1)
			waiting := build(2)
			pause := func(value string) {
				fx.updateObject(owner, func(r resource.Managed) {
					meta.AddAnnotations(r, map[string]string{meta.AnnotationKeyReconciliationPaused: value})
				})
			}
			restartWithoutOwner := func() {
				// A restore does not enqueue the waiting resource, so request a reconcile that refreshes its
				// message.
				fx.updateObject(waiting, func(r resource.Managed) {
					meta.AddAnnotations(r, map[string]string{meta.AnnotationKeyReconcileRequestedAt: r.GetResourceVersion()})
				})
				fx.awaitConditions(waiting, syncedButNotReady(v1alpha1.ReasonAddressConflict, "is reserved for")...)
				pause("true")
				fx.awaitConditions(owner, condition{Type: xpv2.TypeSynced, Status: "False", Reason: xpv2.ReasonReconcilePaused})
				server.RestartWithoutLeases(t) // The owner's lease would keep the address from the waiting device.
				fx.awaitConditions(waiting, syncedButNotReady(v1alpha1.ReasonAddressConflict, "is in the status of")...)
			}
			fx.createObject(owner)
			fx.awaitConditions(owner, isReady, isSynced)
			fx.createObject(waiting)

			restartWithoutOwner()
			pause("false")
			fx.awaitConditions(owner, isReady, isSynced)
			expectEqual(t, "the waiting device gets the address", lease(2) == address, false)
			expectEqual(t, "the owner's address", lease(1), address)

			// Kea does not change when the owner is deleted now, so only the deletion can end the wait.
			restartWithoutOwner()
			fx.updateObject(owner, func(r resource.Managed) { r.SetFinalizers(nil) })
			fx.deleteObject(owner)
			fx.awaitConditions(waiting, isReady, isSynced)
			expectEqual(t, "the address after the owner's deletion", lease(2), address)
		})
	}
}

// TestAddressOfObserverIsFree checks that a resource stops protecting its address when it only observes.
func TestAddressOfObserverIsFree(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{})
	owner := fx.createReadyReservation(fx.newNumberedReservation(50))
	fx.updateObject(owner, func(r *v1alpha1.KeaReservation) {
		meta.AddAnnotations(r, map[string]string{meta.AnnotationKeyReconciliationPaused: "true"})
	})
	fx.awaitConditions(owner, condition{Type: xpv2.TypeSynced, Status: "False", Reason: xpv2.ReasonReconcilePaused})
	fx.deleteHost(macOf(50))
	waiting := fx.newStaticReservation("vm01", addressOf(50))
	fx.createObject(waiting)
	fx.awaitConditions(waiting, syncedButNotReady(v1alpha1.ReasonAddressConflict, "is in the status of KeaReservation "+fx.namespace+"/vm50")...)

	fx.updateObject(owner, func(r *v1alpha1.KeaReservation) {
		r.SetManagementPolicies(xpv2.ManagementPolicies{xpv2.ManagementActionObserve})
	})
	fx.awaitConditions(waiting, isReady, isSynced)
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
				}, {"hw-address": otherMAC, "ip-address": addressOf(41)},
			}
			relay.Configure(0, &o)
			fx := newFixture(t, o)
			r := fx.createReadyReservation(named(fx.newStaticReservation("vm01", addressOf(40))))
			fx.updateObject(r, func(r *v1alpha1.KeaReservation) {
				r.Spec.ForProvider.IPAddress = addressOf(50)
				r.Spec.ForProvider.Hostname = new("vm01")
			})
			fx.awaitConditions(r, isReady, isSynced)
			fx.updateObject(r, mistake)
			fx.awaitConditions(r, syncedButNotReady(reason, "")...)

			fx.sendCommand("config-reload", nil)
			fx.awaitHost(mac, addressOf(50))
			expectEqual(t, "the address after the reload", fx.requestLease(relay, mac), addressOf(50))
			has := fx.getHost(mac)
			expectEqual(t, "the other fields", has.Hostname+" "+has.BootFileName, "vm01 file.pxe")
			fx.awaitConditions(r, syncedButNotReady(reason, "")...)

			fx.updateObject(r, func(r *v1alpha1.KeaReservation) {
				r.Spec.ForProvider.IPAddress = addressOf(51)
				r.Spec.ForProvider.OptionData = nil
			})
			fx.awaitConditions(r, isReady, isSynced)
			expectEqual(t, "the address after the correction", fx.requestLease(relay, mac), addressOf(51))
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
				peers = append(peers, jsonObject{"name": role, "role": role, "url": "http://" + address + "/"})
			}
			var keas []*testenv.Kea
			var servers []v1alpha1.Server
			for i, role := range roles {
				o := testenv.KeaOptions{
					Hooks: []string{testenv.HookHostCmds, testenv.HookSubnetCmds, testenv.HookLeaseCmds, testenv.HookHA},
					HookParameters: map[string]any{testenv.HookHA: jsonObject{"high-availability": []any{jsonObject{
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
			config := fx.newConfig()
			config.Spec.Servers = servers
			if !seen {
				keas[2].Kill()
			}
			fx.createObject(config)
			if seen {
				fx.awaitConditions(config, isHealthy)
				keas[2].Kill()
			}
			fx.awaitConditions(config, isReady, condition{Type: isHealthy.Type, Status: "False", Message: "kea3"})

			fx.awaitAddress(fx.createAllocatingReservation(1, allocateBetween(10, 10)), addressOf(10))
			testenv.Eventually(t, "the pair to serve the device", func(context.Context) error {
				address, err := relay.Lease(macOf(1), addr("10.123.0.1"), time.Second)
				if err == nil {
					expectEqual(t, "the leased address", address.String(), addressOf(10))
				}
				return err
			})
		})
	}
}
