// SPDX-License-Identifier: Apache-2.0

package expand_test

import (
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

func TestRestoresSubnet(t *testing.T) {
	const prefix, wider = "10.0.0.0/24", "10.0.0.0/23"
	const id, otherID = 7, 8
	r := Reservation(Machine("vm", []string{MAC1}), At(prefix), MAC1, WithAddress)
	r.Status.AtProvider.SubnetID = new(int64(id))

	type change func(*v1alpha1.KeaSubnet)
	had := func(prefix string, id int64) change {
		return func(s *v1alpha1.KeaSubnet) {
			s.Spec.ForProvider.Subnet = prefix
			s.Status.AtProvider = v1alpha1.KeaSubnetObservation{Subnet: prefix, SubnetID: &id, Management: v1alpha1.ManagementManaged}
		}
	}
	reports := func(reason xpv2.ConditionReason) change {
		return func(s *v1alpha1.KeaSubnet) { s.SetConditions(lifecycle.Unavailable(string(reason), "")) }
	}
	observes := func(s *v1alpha1.KeaSubnet) {
		s.Spec.ManagementPolicies = xpv2.ManagementPolicies{xpv2.ManagementActionObserve}
	}
	deleted := func(s *v1alpha1.KeaSubnet) { s.DeletionTimestamp = new(metav1.Now()) }
	for name, tc := range map[string]struct {
		changes []change
		want    bool
	}{
		"Managed":              {[]change{had(prefix, id)}, true},
		"Widened":              {[]change{had(wider, id)}, true},
		"Deleted":              {[]change{had(prefix, id), deleted}, true},
		"WithoutStatus":        {nil, true},
		"DeletedWithoutStatus": {[]change{deleted}, false},
		"Observer":             {[]change{had(prefix, id), observes}, false},
		"NotAllowed":           {[]change{had(prefix, id), reports(v1alpha1.ReasonNotAllowed)}, false},
		"Replaced":             {[]change{had(prefix, id), reports(v1alpha1.ReasonSubnetOverlaps)}, false},
		"JoinedNeighbor":       {[]change{had(wider, otherID)}, false},
		"Renumbered":           {[]change{had("10.1.0.0/24", id)}, false},
	} {
		subnet := &v1alpha1.KeaSubnet{}
		subnet.Spec.ForProvider.Subnet = prefix
		subnet.Spec.ManagementPolicies = xpv2.ManagementPolicies{xpv2.ManagementActionAll}
		for _, change := range tc.changes {
			change(subnet)
		}
		if got := expand.RestoresSubnet(subnet, r); got != tc.want {
			t.Errorf("%s: got %t, want %t", name, got, tc.want)
		}
	}
}
