// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

func createdNow(r *testResource) { r.CreationTimestamp = metav1.Now() }

func withAccess(pc *v1alpha1.ClusterProviderConfig) { pc.Spec.Access = []v1alpha1.Access{{}} }

// newStatusFixture returns a fixture for a resource that is in sync with Kea.
func newStatusFixture(t *testing.T, r *testResource, pc *v1alpha1.ClusterProviderConfig) *fixture {
	t.Helper()
	fx := newFixture(t, &fakeExternal{ready: xpv2.Available()}, r, pc)
	fx.r.labels = func(context.Context, string) (map[string]string, error) { return nil, nil }
	return fx
}

// TestForeignStatus checks whether a reconcile keeps an address that it has not written into the status.
func TestForeignStatus(t *testing.T) {
	for name, tc := range map[string]struct {
		config *v1alpha1.ClusterProviderConfig
		// young means that the resource was created after the provider's start.
		young bool
		// writtenLater means that another client writes the address after the first reconcile.
		writtenLater bool
		kept         bool
	}{
		"FromBeforeTheStart":   {config: config(withAccess), kept: true},
		"OfNewResource":        {config: config(withAccess), young: true},
		"WrittenAfterTheStart": {config: config(withAccess), writtenLater: true},
		"WithoutAccessRules":   {config: config(), young: true, writtenLater: true, kept: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newResource(withFinalizer)
				if tc.young {
					createdNow(r)
				}
				fx := newStatusFixture(t, r, tc.config)
				if tc.writtenLater {
					fx.mustReconcile(t)
				}
				r = fx.get(t)
				seenInKea(r)
				if err := fx.kube.Status().Update(t.Context(), r); err != nil {
					t.Fatal(err)
				}
				fx.mustReconcile(t)
				if kept := fx.get(t).Status.AtProvider.IPAddress != ""; kept != tc.kept {
					t.Errorf("the address is kept: %t, want %t", kept, tc.kept)
				}
			})
		})
	}
}

// TestStatusOfUnansweredWrite checks that the provider recognizes both statuses that the API server can have
// after a write without a response.
func TestStatusOfUnansweredWrite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx := newStatusFixture(t, newResource(withFinalizer, seenInKea), config(withAccess))
		before := fx.get(t)
		fx.statusErr = errors.New("connection reset")
		if _, err := fx.reconcile(t); err == nil {
			t.Fatal("the status write has not failed")
		}
		sent := before.DeepCopy()
		sent.Status = fx.sentStatus
		for name, r := range map[string]*testResource{"previous": before, "sent": sent} {
			if fx.r.hasForeignStatus(t.Context(), r) {
				t.Errorf("the %s status counts as foreign", name)
			}
		}
	})
}

// TestStatusOfOtherShard checks that a status is accepted when its provider configuration returns from another shard.
func TestStatusOfOtherShard(t *testing.T) {
	statuses := newOwnStatuses()
	first := time.Now().Add(-time.Minute)
	statuses.add(newResource(), first, confirmed)
	changed := newResource(seenInKea)
	if statuses.contains(changed, first) {
		t.Error("a changed status is accepted for the same servers")
	}
	if !statuses.contains(changed, time.Now()) {
		t.Error("a changed status is not accepted for new servers")
	}
}

func TestRepeatedStatusIsRecordedOnce(t *testing.T) {
	statuses := newOwnStatuses()
	servers := time.Now()
	r := newResource()
	for range 3 {
		statuses.add(r, servers, unconfirmed)
	}
	if got := len(statuses.byUID[r.GetUID()].digests); got != 1 {
		t.Errorf("the record has %d digests, want 1", got)
	}
}

// TestStatusAfterMove checks that the status of an old resource is not accepted for its new provider configuration.
func TestStatusAfterMove(t *testing.T) {
	statuses := newOwnStatuses()
	r := newResource(seenInKea)
	statuses.noteMove(r)
	if statuses.contains(r, time.Now()) {
		t.Error("the status from the previous provider configuration is accepted")
	}
}

// TestStatusUnderOlderCRD covers a rollback, in which the API server prunes a field of a stored status.
func TestStatusUnderOlderCRD(t *testing.T) {
	servers := time.Now()
	for name, record := range map[string]func(*ownStatuses, *testResource){
		"Written":            func(o *ownStatuses, r *testResource) { o.add(r, servers, confirmed) },
		"FromBeforeTheStart": func(o *ownStatuses, r *testResource) { o.contains(r, servers) },
	} {
		statuses := newOwnStatuses()
		r := newResource(seenInKea)
		r.ResourceVersion = "1"
		r.Status.AtProvider.Management = v1alpha1.ManagementManaged
		record(statuses, r)

		r.Status.AtProvider.Management = ""
		if !statuses.contains(r, servers) {
			t.Errorf("%s: the pruned status counts as foreign", name)
		}
		r.ResourceVersion = "2"
		if !statuses.contains(r, servers) {
			t.Errorf("%s: the pruned status counts as foreign after an edit of the spec", name)
		}
		r.ResourceVersion = "3"
		r.Status.AtProvider.Hostname = "forged"
		if statuses.contains(r, servers) {
			t.Errorf("%s: a foreign status is accepted", name)
		}
	}
}
