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
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// TestTopicsOf checks the topics that enqueue a resource. The topic of its device comes first.
func TestTopicsOf(t *testing.T) {
	const device = "id/hw-address/00:02:12:34:56:78"
	p := v1alpha1.KeaReservationParameters{HWAddress: "00-02-12-34-56-78", Subnet: "10.1.0.0/24"}
	leased := v1alpha1.KeaReservationObservation{IPAddress: "10.1.0.8", Lease: &v1alpha1.Lease{IPAddress: "10.1.0.9"}}
	seen := v1alpha1.KeaReservationObservation{IPAddress: "10.1.0.8", SubnetID: new(int64(7)), Servers: []v1alpha1.ServerObservation{{Name: "kea1"}, {Name: "kea2", SubnetID: new(int64(8))}}}
	byID := v1alpha1.KeaReservationParameters{HWAddress: p.HWAddress, SubnetID: new(int64(12)), IPAddress: "10.1.0.7"}
	cases := map[string]struct {
		reason string
		p      v1alpha1.KeaReservationParameters
		status v1alpha1.KeaReservationObservation
		ready  xpv2.ConditionReason
		want   []mirror.Topic
	}{
		"New":      {"Nothing is known but the spec.", p, v1alpha1.KeaReservationObservation{}, "", []mirror.Topic{device, "subnet/10.1.0.0/24"}},
		"SubnetID": {"The subnet is named by its id, and the address counts that is wanted.", byID, leased, "", []mirror.Topic{device, "ip/10.1.0.7", "ip/10.1.0.8", "subnet/12"}},
		"Leased":   {"It would get the address of the lease.", p, leased, "", []mirror.Topic{device, "ip/10.1.0.9", "ip/10.1.0.8", "subnet/10.1.0.0/24"}},
		"Seen":     {"It has an address and subnet-ids.", p, seen, v1alpha1.ReasonReserved, []mirror.Topic{device, "ip/10.1.0.8", "subnet/10.1.0.0/24", "subnet/7", "subnet/8"}},
		"NoSubnet": {"It waits for a subnet.", p, v1alpha1.KeaReservationObservation{}, v1alpha1.ReasonSubnetNotFound, []mirror.Topic{device, "subnet/10.1.0.0/24", mirror.AnySubnet}},
		"Invalid":  {"Nothing in it can be read.", v1alpha1.KeaReservationParameters{HWAddress: "x", IPAddress: "x"}, v1alpha1.KeaReservationObservation{}, "", nil},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			mg := &v1alpha1.KeaReservation{}
			mg.Spec.ForProvider, mg.Status.AtProvider = tc.p, tc.status
			mg.SetConditions(xpv2.Condition{Type: xpv2.TypeReady, Reason: tc.ready})
			if diff := cmp.Diff(tc.want, V4.Topics(mg)); diff != "" {
				t.Errorf("%s\nTopicsOf(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestCreationStateOf: what the API server has of a KeaReservation says whether Kea may have something.
func TestCreationStateOf(t *testing.T) {
	cases := map[string]struct {
		reason string
		mg     *v1alpha1.KeaReservation
		want   lifecycle.CreationState
	}{
		"New":       {reason: "One that was never looked at has nothing.", mg: made(), want: lifecycle.NotCreated},
		"Waits":     {reason: "Nor has one that waits for its lease.", mg: made(isNotReady(v1alpha1.ReasonAwaitingLease)), want: lifecycle.NotCreated},
		"Asks":      {reason: "One with an address may have been adopted by an earlier version.", mg: made(address("10.123.0.50")), want: lifecycle.MaybeCreated},
		"Started":   {reason: "A create may have ended after the provider had.", mg: made(pending), want: lifecycle.CreationStarted},
		"Expecting": {reason: "One that was created with the annotation has not begun to.", mg: made(pending, expecting), want: lifecycle.MaybeCreated},
		"Reserved":  {reason: "Kea had it.", mg: made(withAddress), want: lifecycle.Created},
		"Marked":    {reason: "So it had without an address.", mg: made(func(mg *v1alpha1.KeaReservation) { mg.Status.AtProvider.HWAddress = apiMAC }), want: lifecycle.Created},
		"Expected":  {reason: "It has something there once it has its address.", mg: made(pending, expecting, withAddress), want: lifecycle.Created},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := creationStateOf(Parse(tc.mg)); got != tc.want {
				t.Errorf("%s\ncreationStateOf(...): %d, want %d", tc.reason, got, tc.want)
			}
		})
	}
}

// made is a KeaReservation without an address, unless it is changed.
func made(changes ...func(*v1alpha1.KeaReservation)) *v1alpha1.KeaReservation {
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

// TestHasExpectedAddress: the address of a lease is nobody's wish before it is reserved, and the machine's from then on.
func TestHasExpectedAddress(t *testing.T) {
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
		"New":      {reason: "Nothing is reserved yet.", mg: made(pending, expecting), want: true},
		"Failed":   {reason: "Nor is it after a create that has failed.", mg: made(pending, expecting, ready("False", xpv2.ReasonCreating)), want: true},
		"Reserved": {reason: "The device was promised the address.", mg: made(pending, expecting, withAddress, ready("True", v1alpha1.ReasonReserved))},
		"Lost":     {reason: "It still is while Kea lacks the subnet.", mg: made(pending, expecting, ready("False", v1alpha1.ReasonSubnetNotFound))},
		"Edited":   {reason: "A user wants another one.", mg: made(pending, expecting, func(r *v1alpha1.KeaReservation) { r.Spec.ForProvider.IPAddress = "10.123.0.51" })},
		"Wanted":   {reason: "A user has written it.", mg: made(pending, func(r *v1alpha1.KeaReservation) { r.Spec.ForProvider.IPAddress = "10.123.0.50" })},
		"Restored": {reason: "A backup has the address that was reserved, and no status.", mg: made(pending, expecting, func(r *v1alpha1.KeaReservation) {
			r.CreationTimestamp = metav1.NewTime(time.Now().Add(time.Hour))
		})},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if got := hasExpectedAddress(Parse(tc.mg)); got != tc.want {
				t.Errorf("%s\nhasExpectedAddress(...): %t", tc.reason, got)
			}
		})
	}
}
