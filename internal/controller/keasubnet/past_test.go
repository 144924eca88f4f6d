// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

func TestPast(t *testing.T) {
	type result struct {
		common             lifecycle.CommonPast
		managed, anySubnet bool
	}
	for name, tc := range map[string]struct {
		observed, pending bool
		condition         xpv2.Condition
		want              result
	}{
		"New": {},
		"WriteStarted": {
			pending:   true,
			condition: lifecycle.Replicated([]string{"kea1"}),
			want:      result{common: lifecycle.CommonPast{WriteStarted: true}},
		},
		"Replicated": {
			observed:  true,
			condition: lifecycle.Replicated(nil),
			want:      result{common: lifecycle.CommonPast{Existed: true, Management: v1alpha1.ManagementManaged}, managed: true},
		},
		"OnlyObserved": {observed: true, condition: lifecycle.NotReplicated(), want: result{common: lifecycle.CommonPast{Existed: true}}},
		"NotAllowed": {
			condition: lifecycle.Unavailable("NotAllowed", ""),
			want:      result{common: lifecycle.CommonPast{Blocked: true, Denied: true}},
		},
		"Overlaps": {
			condition: lifecycle.Unavailable("SubnetOverlaps", ""),
			want:      result{common: lifecycle.CommonPast{Blocked: true}, anySubnet: true},
		},
	} {
		r := &v1alpha1.KeaSubnet{}
		r.Spec.ForProvider.Subnet = "10.64.0.0/24"
		r.SetConditions(tc.condition)
		if tc.observed {
			r.Status.AtProvider.SubnetID = new(int64(1))
		}
		if tc.pending {
			meta.SetExternalCreatePending(r, time.Now())
		}
		if got := (result{V4.Past(r), pastOf(r).Managed, slices.Contains(V4.Topics(r), mirror.AnySubnet)}); got != tc.want {
			t.Errorf("%s: got %+v, want %+v", name, got, tc.want)
		}
	}
}

// TestPastOfObserver checks that a subnet counts as managed only if the resource did more than observe it.
func TestPastOfObserver(t *testing.T) {
	for name, tc := range map[string]struct {
		marked, observes, edited, deleted bool
		want                              bool
	}{
		"Observer":              {observes: true},
		"FormerObserver":        {edited: true},
		"DeletedFormerObserver": {edited: true, deleted: true},
		"MarkedAndEdited":       {marked: true, edited: true, want: true},
		"Unmarkable":            {want: true},
		"UnmarkableAndDeleted":  {deleted: true, want: true},
	} {
		r := &v1alpha1.KeaSubnet{}
		r.Generation = 1
		r.Status.AtProvider.SubnetID = new(int64(1))
		r.Status.AtProvider.Marked = tc.marked
		lifecycle.SetConditions(r, lifecycle.Replicated(nil))
		if tc.observes {
			r.SetManagementPolicies(xpv2.ManagementPolicies{xpv2.ManagementActionObserve})
		}
		if tc.edited {
			r.Generation++
		}
		if tc.deleted {
			r.Generation++
			r.DeletionTimestamp = new(metav1.Now())
		}
		if got := pastOf(r).Managed; got != tc.want {
			t.Errorf("%s: Managed is %t, want %t", name, got, tc.want)
		}
	}
}

func TestPastOverlaps(t *testing.T) {
	r := &v1alpha1.KeaSubnet{}
	r.Status.AtProvider.OverlappingSubnets = []string{"invalid", "10.0.0.0/8"}
	if got := pastOf(r).Overlaps; !slices.Equal(got, []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}) {
		t.Errorf("got %v, want only the valid prefix", got)
	}
}
