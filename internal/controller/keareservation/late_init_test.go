// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"errors"
	"net/netip"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/apply"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers"
)

// TestPin: the address of a lease is filled in once before it is reserved, not before each attempt.
func TestPin(t *testing.T) {
	address := netip.MustParseAddr("10.123.0.50")
	observed := &kea.Reservation{IPAddress: address}
	began := func(mg *v1alpha1.KeaReservation) { meta.SetExternalCreatePending(mg, someTime) }
	observes := policies(xpv2.ManagementActionObserve, xpv2.ManagementActionLateInitialize)
	failed := func(mg *v1alpha1.KeaReservation) { mg.SetConditions(xpv2.ReconcileError(errors.New("boom"))) }
	for name, tc := range map[string]struct {
		reason   string
		state    decide.State
		observed *kea.Reservation
		change   []func(*v1alpha1.KeaReservation)
		want     string
	}{
		"New":      {reason: "The API server has it before Kea does.", state: decide.Pending, want: "10.123.0.50"},
		"Lost":     {reason: "So it has where it was made before.", state: decide.Pending, change: []func(*v1alpha1.KeaReservation){began}, want: "10.123.0.50"},
		"Outage":   {reason: "Nothing was tried while no server could be asked.", state: decide.Pending, change: []func(*v1alpha1.KeaReservation){failed}, want: "10.123.0.50"},
		"Again":    {reason: "A create that failed is tried again without it.", state: decide.Pending, change: []func(*v1alpha1.KeaReservation){began, failed}},
		"Made":     {reason: "It is filled in once Kea has it.", state: decide.Reserved, observed: observed, change: []func(*v1alpha1.KeaReservation){began, failed}, want: "10.123.0.50"},
		"Adopted":  {reason: "What Kea has of the device is no create.", state: decide.Pending, observed: observed, change: []func(*v1alpha1.KeaReservation){began, failed}, want: "10.123.0.50"},
		"Conflict": {reason: "What is in the way has to go first.", state: decide.AddressConflict},
		"Observed": {reason: "A lease's address that is not to be reserved may be another device's tomorrow.", state: decide.Pending, change: []func(*v1alpha1.KeaReservation){observes}},
		"Found":    {reason: "What is reserved is filled in where it is only observed.", state: decide.Pending, observed: observed, change: []func(*v1alpha1.KeaReservation){observes}, want: "10.123.0.50"},
	} {
		t.Run(name, func(t *testing.T) {
			mg := wanted(func(mg *v1alpha1.KeaReservation) {
				mg.Spec.ForProvider.IPAddress = ""
				mg.Spec.ManagementPolicies = xpv2.ManagementPolicies{xpv2.ManagementActionAll}
				for _, change := range tc.change {
					change(mg)
				}
			})
			o := apply.Observation{Observation: decide.Observation{Plan: decide.Plan{State: tc.state, Address: address}, Observed: tc.observed}}
			if got := pin(Parse(mg), o); got != (tc.want != "") || mg.Spec.ForProvider.IPAddress != tc.want {
				t.Errorf("%s\npin(...): %t, %q", tc.reason, got, mg.Spec.ForProvider.IPAddress)
			}
		})
	}
}

// TestUnpins: an address that was filled in and not reserved goes.
func TestUnpins(t *testing.T) {
	boom := errors.New("boom")
	blocked := func(state decide.State) error { return &servers.BlockedError{State: string(state), Message: "blocked"} }
	for name, tc := range map[string]struct {
		reason          string
		err             error
		byUser, creates bool
		want            bool
	}{
		"Reserved":        {reason: "What is reserved stays.", creates: true},
		"ByUser":          {reason: "What a user has set is a user's.", err: boom, creates: true, byUser: true},
		"NotAnswered":     {reason: "The device may have got another one.", err: boom, creates: true, want: true},
		"Conflict":        {reason: "Another host has it.", err: blocked(decide.AddressConflict), creates: true, want: true},
		"Refused":         {reason: "Another address would not be accepted either.", err: blocked(decide.Refused), creates: true},
		"UpdateAnswer":    {reason: "A reservation that was read before an update has that address.", err: boom},
		"UpdateConflict":  {reason: "Of several servers one may have been updated.", err: blocked(decide.AddressConflict), want: true},
		"UpdateByAnother": {reason: "So it may have if the other has an owner.", err: blocked(decide.OwnedByAnother), want: true},
	} {
		t.Run(name, func(t *testing.T) {
			if got := (&external{pinned: !tc.byUser}).unpins(tc.err, tc.creates); got != tc.want {
				t.Errorf("%s\nunpins(...): %t", tc.reason, got)
			}
		})
	}
}
