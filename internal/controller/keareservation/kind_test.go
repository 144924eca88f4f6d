// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// TestTopicsOf checks the topics that enqueue a resource. The topic of its device comes first.
func TestTopicsOf(t *testing.T) {
	const device = "id/hw-address/00:02:12:34:56:78"
	p := v1alpha1.KeaReservationParameters{HWAddress: "00-02-12-34-56-78", Subnet: "10.1.0.0/24"}
	leased := v1alpha1.KeaReservationObservation{IPAddress: "10.1.0.8", Lease: &v1alpha1.Lease{IPAddress: "10.1.0.9"}}
	seen := v1alpha1.KeaReservationObservation{
		IPAddress: "10.1.0.8",
		SubnetID:  new(int64(7)),
		Servers:   []v1alpha1.ServerObservation{{Name: "kea1"}, {Name: "kea2", SubnetID: new(int64(8))}},
	}
	byID := v1alpha1.KeaReservationParameters{HWAddress: p.HWAddress, SubnetID: new(int64(12)), IPAddress: "10.1.0.7"}
	cases := map[string]struct {
		reason string
		p      v1alpha1.KeaReservationParameters
		status v1alpha1.KeaReservationObservation
		ready  xpv2.ConditionReason
		want   []mirror.Topic
	}{
		"New":      {"A new resource subscribes to its device and its subnet.", p, v1alpha1.KeaReservationObservation{}, "", []mirror.Topic{device, "subnet/10.1.0.0/24"}},
		"SubnetID": {"A resource subscribes to the subnet ID and address in its spec, not to the leased address.", byID, leased, "", []mirror.Topic{device, "ip/10.1.0.7", "ip/10.1.0.8", "subnet/12"}},
		"Leased":   {"A resource without an address in its spec subscribes to the leased address.", p, leased, "", []mirror.Topic{device, "ip/10.1.0.9", "ip/10.1.0.8", "subnet/10.1.0.0/24"}},
		"Seen":     {"A resource subscribes to the address and the subnet IDs in its status.", p, seen, v1alpha1.ReasonReserved, []mirror.Topic{device, "ip/10.1.0.8", "subnet/10.1.0.0/24", "subnet/7", "subnet/8"}},
		"NoSubnet": {"A resource whose subnet is missing subscribes to every subnet change.", p, v1alpha1.KeaReservationObservation{}, v1alpha1.ReasonSubnetNotFound, []mirror.Topic{device, "subnet/10.1.0.0/24", mirror.AnySubnet}},
		"Invalid": {"A resource with an invalid spec has no topics.", v1alpha1.KeaReservationParameters{
			HWAddress: "x",
			IPAddress: "x",
		}, v1alpha1.KeaReservationObservation{}, "", nil},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			mg := &v1alpha1.KeaReservation{}
			mg.Spec.ForProvider = tc.p
			mg.Status.AtProvider = tc.status
			mg.SetConditions(xpv2.Condition{Type: xpv2.TypeReady, Reason: tc.ready})
			if diff := cmp.Diff(tc.want, V4.Topics(mg)); diff != "" {
				t.Errorf("%s\nTopicsOf(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// newReservation returns a KeaReservation without an address, and applies the changes to it.
func newReservation(changes ...func(*v1alpha1.KeaReservation)) *v1alpha1.KeaReservation {
	return wanted(func(mg *v1alpha1.KeaReservation) {
		mg.Spec.ForProvider.IPAddress = ""
		for _, change := range changes {
			change(mg)
		}
	})
}

func withAddress(r *v1alpha1.KeaReservation) { r.Status.AtProvider.IPAddress = "10.123.0.50" }
func pending(r *v1alpha1.KeaReservation)     { meta.SetExternalCreatePending(r, time.Now()) }
func expecting(r *v1alpha1.KeaReservation) {
	r.Spec.ForProvider.IPAddress = "10.123.0.50"
	meta.AddAnnotations(r, map[string]string{v1alpha1.AnnotationKeyExpectedAddress: "10.123.0.50"})
	r.CreationTimestamp = metav1.Now()
}

func TestExpectsAddress(t *testing.T) {
	t.Parallel()
	ready := func(status corev1.ConditionStatus, reason xpv2.ConditionReason) func(*v1alpha1.KeaReservation) {
		return func(r *v1alpha1.KeaReservation) {
			r.SetConditions(xpv2.Condition{Type: xpv2.TypeReady, Status: status, Reason: reason})
		}
	}
	cases := map[string]struct {
		reason string
		mg     *v1alpha1.KeaReservation
		want   bool
	}{
		"New": {
			reason: "An address copied from a lease counts as expected until it is reserved.",
			mg:     newReservation(pending, expecting),
			want:   true,
		},
		"Failed": {
			reason: "An address copied from a lease still counts as expected after a failed create.",
			mg:     newReservation(pending, expecting, ready("False", xpv2.ReasonCreating)),
			want:   true,
		},
		"Reserved": {
			reason: "A reserved address no longer counts as expected.",
			mg:     newReservation(pending, expecting, withAddress, ready("True", v1alpha1.ReasonReserved)),
		},
		"Lost": {
			reason: "An address does not count as expected while Kea lacks the subnet.",
			mg:     newReservation(pending, expecting, ready("False", v1alpha1.ReasonSubnetNotFound)),
		},
		"Edited": {
			reason: "An address that a user changed does not count as expected.",
			mg:     newReservation(pending, expecting, func(r *v1alpha1.KeaReservation) { r.Spec.ForProvider.IPAddress = "10.123.0.51" }),
		},
		"Wanted": {
			reason: "An address without the expected-address annotation does not count as expected.",
			mg:     newReservation(pending, func(r *v1alpha1.KeaReservation) { r.Spec.ForProvider.IPAddress = "10.123.0.50" }),
		},
		"Restored": {
			reason: "The address of a resource restored from a backup does not count as expected.",
			mg: newReservation(pending, expecting, func(r *v1alpha1.KeaReservation) {
				r.CreationTimestamp = metav1.NewTime(time.Now().Add(time.Hour))
			}),
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if got := Parse(tc.mg).Past().ExpectsAddress; got != tc.want {
				t.Errorf("%s\nExpectsAddress: %t", tc.reason, got)
			}
		})
	}
}
