// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"net/netip"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

func TestClaimsOfOthers(t *testing.T) {
	type resource = v1alpha1.KeaReservation
	pause := func(r *resource) {
		meta.AddAnnotations(r, map[string]string{meta.AnnotationKeyReconciliationPaused: "true"})
	}
	for name, tc := range map[string]struct {
		change       func(*resource)
		denied, want bool
	}{
		"Managed":       {change: func(*resource) {}, want: true},
		"Paused":        {change: pause, want: true},
		"NoAccess":      {change: func(*resource) {}, denied: true},
		"NotAdopted":    {change: func(r *resource) { r.Status.AtProvider.Management = v1alpha1.ManagementObserved }},
		"WithoutCreate": {change: policies("Observe", "Update")},
		"WithoutUpdate": {change: policies("Observe", "Create")},
		"Deleted":       {change: func(r *resource) { r.DeletionTimestamp = new(metav1.Now()) }},
	} {
		t.Run(name, func(t *testing.T) {
			mg := wanted(policies("*"))
			other := mg.DeepCopy()
			other.Name = "other"
			other.Status.AtProvider.Management = v1alpha1.ManagementManaged
			other.Status.AtProvider.IPAddress = ip50.String()
			tc.change(other)
			s := environmentOf(connection.NewSets(), cacheOf(t, mg, other))
			scope := lifecycle.Scope{MayUse: func(lifecycle.Resource, netip.Prefix) bool { return !tc.denied }}
			if got := s.claimsOfOthers(Parse(mg), scope)(Parse(mg).Device); (len(got) > 0) != tc.want {
				t.Errorf("got the claims %v, want a claim: %t", got, tc.want)
			}
			// The end of a claim enqueues the rivals only if its topics disappear too.
			if topics := claimedBy(Parse(other)); !tc.denied && (len(topics) > 0) != tc.want {
				t.Errorf("got the topics %q, want topics: %t", topics, tc.want)
			}
		})
	}
}
