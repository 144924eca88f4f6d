// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kube/gate"
)

const (
	ownCRD     = "keareservations.kea.crossplane.io"
	machineCRD = "networkconfigurations.vitistack.io"
	machineUID = "0f6f1f0e-7a54-4a0c-9d0b-5c1f6f3f7a11"
)

// fakeAPIServer has CRDs and the metadata of other objects. A CRD without an entry has always existed.
type fakeAPIServer struct {
	client.Reader
	permanentCRDs

	crds   map[string]gate.Installation
	crdErr error
	// metadata maps the kind of a list to its only item.
	metadata    map[string]metav1.ObjectMeta
	metadataErr error
	requests    int
}

func (s *fakeAPIServer) InstallationOf(_ context.Context, crd schema.GroupResource) (gate.Installation, error) {
	s.requests++
	return s.crds[crd.String()], s.crdErr
}

func (s *fakeAPIServer) IsTerminating(crd gate.CRD) bool {
	return s.crds[crd.GroupResource().String()].Deleted
}

func (s *fakeAPIServer) List(_ context.Context, into client.ObjectList, _ ...client.ListOption) error {
	s.requests++
	list := into.(*metav1.PartialObjectMetadataList)
	if item, found := s.metadata[list.Kind]; found {
		list.Items = []metav1.PartialObjectMetadata{{ObjectMeta: item}}
	}
	return s.metadataErr
}

func (p *fixture) useAPIServer(s *fakeAPIServer) {
	p.r.crds = s
	p.r.apiServer = s
}

func deletedCRDs(names ...string) map[string]gate.Installation {
	out := map[string]gate.Installation{}
	for _, name := range names {
		out[name] = gate.Installation{Deleted: true}
	}
	return out
}

func ownedBy(apiVersion, kind string) func(*testResource) {
	return func(r *testResource) {
		r.OwnerReferences = []metav1.OwnerReference{{APIVersion: apiVersion, Kind: kind, Name: "vm", UID: machineUID, Controller: new(true)}}
	}
}

var ownedByMachine = ownedBy("vitistack.io/v1alpha1", "NetworkConfiguration")

func withConfirmation[T client.Object](o T) {
	meta.AddAnnotations(o, map[string]string{v1alpha1.AnnotationKeyConfirmRemovals: "true"})
}

// writtenAt returns the metadata of a resource in which a field manager has written a field.
func writtenAt(at time.Time, field string) map[string]metav1.ObjectMeta {
	entry := metav1.ManagedFieldsEntry{Time: &metav1.Time{Time: at}, FieldsV1: metav1.NewFieldsV1(`{"f:metadata":{` + field + `}}`)}
	return map[string]metav1.ObjectMeta{"KeaReservationList": {ManagedFields: []metav1.ManagedFieldsEntry{entry}}}
}

func TestEffectOfDeletion(t *testing.T) {
	const ownerField = `"f:ownerReferences":{"k:{\"uid\":\"` + machineUID + `\"}":{}}`
	// The resource was created an hour before the start of synctest's clock, and is deleted at that start.
	now := time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)
	recreated := now.Add(-time.Minute)
	machineCRDRecreated := map[string]gate.Installation{machineCRD: {Created: recreated}}
	confirmingConfig := map[string]metav1.ObjectMeta{"ClusterProviderConfigList": config(withConfirmation).ObjectMeta}
	forbidden := errors.New("forbidden")
	type changes = []func(*testResource)

	for name, tc := range map[string]struct {
		changes changes
		// cachedConfirmation means that the cached provider configuration has the annotation.
		cachedConfirmation bool
		apiServer          fakeAPIServer
		want               deletionEffect
	}{
		"NoCRDDeleted":         {changes: changes{ownedByMachine}, want: deletesObject},
		"OnlyConfigCRDDeleted": {apiServer: fakeAPIServer{crds: deletedCRDs("providerconfigs.kea.crossplane.io")}, want: deletesObject},
		"CRDsUnreadable":       {apiServer: fakeAPIServer{crdErr: forbidden}, want: unknownEffect},

		"OwnCRDDeleted": {apiServer: fakeAPIServer{crds: deletedCRDs(ownCRD)}, want: leavesOrphan},
		"OwnCRDRecreatedAfterDeletion": {
			apiServer: fakeAPIServer{crds: map[string]gate.Installation{ownCRD: {Created: now.Add(time.Second)}}},
			want:      leavesOrphan,
		},
		"OwnCRDAndConfirmedResource": {changes: changes{withConfirmation[*testResource]}, apiServer: fakeAPIServer{crds: deletedCRDs(ownCRD)}, want: deletesObject},
		"OwnCRDAndConfirmationNotYetCached": {
			apiServer: fakeAPIServer{crds: deletedCRDs(ownCRD), metadata: confirmingConfig},
			want:      deletesObject,
		},
		"OwnCRDAndConfirmationOnlyCached": {cachedConfirmation: true, apiServer: fakeAPIServer{crds: deletedCRDs(ownCRD)}, want: leavesOrphan},
		"OwnCRDAndConfigUnreadable":       {apiServer: fakeAPIServer{crds: deletedCRDs(ownCRD), metadataErr: forbidden}, want: unknownEffect},
		"OwnCRDAndConfigCRDGone": {
			apiServer: fakeAPIServer{crds: deletedCRDs(ownCRD), metadataErr: &apimeta.NoKindMatchError{}},
			want:      leavesOrphan,
		},
		"BothCRDsDeleted": {changes: changes{ownedByMachine}, apiServer: fakeAPIServer{crds: deletedCRDs(ownCRD, machineCRD)}, want: leavesOrphan},

		"OwnerCRDDeleted":      {changes: changes{ownedByMachine}, apiServer: fakeAPIServer{crds: deletedCRDs(machineCRD)}, want: awaitsOwner},
		"OwnerCRDWithoutOwner": {apiServer: fakeAPIServer{crds: deletedCRDs(machineCRD)}, want: deletesObject},
		"OwnerOfAnotherGroup": {
			changes:   changes{ownedBy("example.com/v1", "NetworkConfiguration")},
			apiServer: fakeAPIServer{crds: deletedCRDs(machineCRD)},
			want:      deletesObject,
		},
		"OwnerCRDAndConfirmedConfig": {
			changes:            changes{ownedByMachine},
			cachedConfirmation: true,
			apiServer:          fakeAPIServer{crds: deletedCRDs(machineCRD)},
			want:               deletesObject,
		},
		"OwnerCRDRecreated": {
			changes:   changes{ownedByMachine},
			apiServer: fakeAPIServer{crds: machineCRDRecreated, metadata: writtenAt(recreated.Add(-time.Second), ownerField)},
			want:      awaitsOwner,
		},
		"OwnerCRDRecreatedAndOtherFieldWritten": {
			changes:   changes{ownedByMachine},
			apiServer: fakeAPIServer{crds: machineCRDRecreated, metadata: writtenAt(now, `"f:labels":{}`)},
			want:      awaitsOwner,
		},
		"AdoptedUnderNewCRD": {
			changes:   changes{ownedByMachine},
			apiServer: fakeAPIServer{crds: machineCRDRecreated, metadata: writtenAt(recreated, ownerField)},
			want:      deletesObject,
		},
		"AdoptionUnreadable": {
			changes:   changes{ownedByMachine},
			apiServer: fakeAPIServer{crds: machineCRDRecreated, metadataErr: forbidden},
			want:      unknownEffect,
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newResource(slices.Concat(changes{withFinalizer, seenInKea, deleted}, tc.changes)...)
				pc := config()
				if tc.cachedConfirmation {
					withConfirmation(pc)
				}
				fx := newFixture(t, &fakeExternal{}, r, pc)
				fx.useAPIServer(&tc.apiServer)

				got, err := fx.r.effectOf(t.Context(), r)

				if got != tc.want || (err != nil) != (tc.want == unknownEffect) {
					t.Errorf("effectOf() = %d, %v, want %d", got, err, tc.want)
				}
			})
		})
	}
}

// TestOwnCRDDeleted checks that the resource disappears without a call to Kea, even if its configuration is gone.
func TestOwnCRDDeleted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		external := &fakeExternal{}
		fx := newFixture(t, external, newResource(withFinalizer, seenInKea, deleted))
		fx.useAPIServer(&fakeAPIServer{crds: deletedCRDs(ownCRD)})

		fx.mustReconcile(t)

		if len(external.calls) > 0 {
			t.Errorf("the external client received the calls %q, want none", external.calls)
		}
		if fx.get(t) != nil {
			t.Error("the resource still exists")
		}
	})
}

// TestUnreadableCRDBlocksDeletion covers a deleted installation, whose role can be gone before its pod.
func TestUnreadableCRDBlocksDeletion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		external := &fakeExternal{}
		fx := newFixture(t, external, newResource(withFinalizer, seenInKea, deleted), config())
		fx.useAPIServer(&fakeAPIServer{crdErr: errors.New("forbidden")})

		fx.mustReconcile(t)

		if len(external.calls) > 0 {
			t.Errorf("the external client received the calls %q, want none", external.calls)
		}
		stored := fx.get(t)
		if stored == nil {
			t.Fatal("the finalizer was removed, want the resource to keep it")
		}
		if message := stored.GetCondition(xpv2.TypeSynced).Message; !strings.Contains(message, "nothing is deleted from Kea: forbidden") {
			t.Errorf("Synced has the message %q, want it to report the failed read", message)
		}
	})
}

// TestDeletedCRDStillUpdates checks that a deleted CRD affects only deletions.
func TestDeletedCRDStillUpdates(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		external := &fakeExternal{differs: true, ready: xpv2.Available()}
		fx := newFixture(t, external, newResource(withFinalizer, seenInKea, ownedByMachine), config())
		fx.useAPIServer(&fakeAPIServer{crds: deletedCRDs(ownCRD, machineCRD)})

		fx.mustReconcile(t)

		if !slices.Contains(external.calls, "update") {
			t.Errorf("the external client received the calls %q, want an update", external.calls)
		}
	})
}

// TestAwaitingOwnerIsFree checks that only the first reconcile of a waiting resource uses the API server, and that
// the restore loop covers the resource.
func TestAwaitingOwnerIsFree(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newResource(withFinalizer, seenInKea, deleted, ownedByMachine)
		external := &fakeExternal{}
		external.observe = func(*testResource) { external.err = external.scope.Unconfirmed }
		restored := make(chan struct{}, 1)
		fx := newRestoreFixture(t, r, external, func() { restored <- struct{}{} })
		apiServer := &fakeAPIServer{crds: deletedCRDs(machineCRD)}
		fx.useAPIServer(apiServer)
		countRequests := func() int { return apiServer.requests + len(fx.writes) + len(fx.events) }

		fx.mustReconcile(t)
		before := countRequests()
		next := nextReconcile(fx.mustReconcile(t))
		fx.notifyKeaRestart(t)

		if sent := countRequests() - before; sent > 0 || next != "polled" {
			t.Errorf("the second reconcile sent %d requests, and the next reconcile is %q; want none and a poll", sent, next)
		}
		if len(restored) == 0 {
			t.Error("the restore loop skipped the resource")
		}
		const want = "the reservation stays in Kea, because CustomResourceDefinition networkconfigurations.vitistack.io was deleted: " +
			"to keep the reservation, create NetworkConfiguration vm again"
		if message := fx.get(t).GetCondition(xpv2.TypeSynced).Message; !strings.Contains(message, want) {
			t.Errorf("Synced has the message %q, want %q", message, want)
		}
	})
}

// deletedNamespaces is a cache in which every namespace is terminating.
type deletedNamespaces struct{ cache.Cache }

func (deletedNamespaces) Get(_ context.Context, _ client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	into.SetDeletionTimestamp(new(metav1.Now()))
	return nil
}

func (p *fixture) deleteNamespace() {
	p.r.namespaces = &Namespaces{cache: deletedNamespaces{}}
	p.r.namespaces.filled.Store(true)
}

// TestDeletedNamespaceEndsWait checks that a namespace does not stay Terminating for an owner that cannot return.
func TestDeletedNamespaceEndsWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newResource(withFinalizer, seenInKea, deleted, ownedByMachine)
		fx := newFixture(t, &fakeExternal{}, r, config())
		fx.useAPIServer(&fakeAPIServer{crds: deletedCRDs(machineCRD)})
		if got, err := fx.r.effectOf(t.Context(), r); got != awaitsOwner {
			t.Fatalf("effectOf() = %d, %v, want %d", got, err, awaitsOwner)
		}

		fx.deleteNamespace()

		if got, err := fx.r.effectOf(t.Context(), r); got != deletesObject {
			t.Errorf("effectOf() = %d, %v in a deleted namespace, want %d", got, err, deletesObject)
		}
	})
}

// TestAwaitingOwnerWithoutDelete checks when a resource waits that may restore its object, but may not delete it.
func TestAwaitingOwnerWithoutDelete(t *testing.T) {
	const observe = xpv2.ManagementActionObserve
	restores := withPolicies(observe, xpv2.ManagementActionCreate, xpv2.ManagementActionUpdate, xpv2.ManagementActionLateInitialize)
	type changes = []func(*testResource)
	for name, tc := range map[string]struct {
		changes          changes
		deletedCRDs      []string
		deletesNamespace bool
		waits            bool
	}{
		"OwnerCRDDeleted":  {deletedCRDs: []string{machineCRD}, waits: true},
		"OwnerDeleted":     {},
		"BothCRDsDeleted":  {deletedCRDs: []string{machineCRD, ownCRD}},
		"Confirmed":        {deletedCRDs: []string{machineCRD}, changes: changes{withConfirmation[*testResource]}},
		"OnlyObserves":     {deletedCRDs: []string{machineCRD}, changes: changes{withPolicies(observe)}},
		"NamespaceDeleted": {deletedCRDs: []string{machineCRD}, deletesNamespace: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newResource(slices.Concat(changes{withFinalizer, seenInKea, deleted, ownedByMachine, restores}, tc.changes)...)
				external := &fakeExternal{}
				fx := newFixture(t, external, r, config())
				fx.useAPIServer(&fakeAPIServer{crds: deletedCRDs(tc.deletedCRDs...)})
				if tc.deletesNamespace {
					fx.deleteNamespace()
				}

				next := nextReconcile(fx.mustReconcile(t))

				stored := fx.get(t)
				if !tc.waits {
					if stored != nil || len(external.calls) > 0 {
						t.Errorf("the resource stays: %t, after the calls %q; want it to disappear without a call", stored != nil, external.calls)
					}
					return
				}
				if stored == nil || next != "polled" || !slices.Equal(external.calls, []string{"keep"}) {
					t.Fatalf("the resource stays: %t, after the calls %q, and the next reconcile is %q", stored != nil, external.calls, next)
				}
				const want = `to stop restoring the reservation, set spec.managementPolicies to ["Observe"]`
				if message := stored.GetCondition(xpv2.TypeSynced).Message; !strings.Contains(message, want) {
					t.Errorf("Synced has the message %q, want %q", message, want)
				}
			})
		})
	}
}
