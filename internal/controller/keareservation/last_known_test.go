// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

func TestLastKnown(t *testing.T) {
	server := func(s v1alpha1.ServerState) []v1alpha1.ServerObservation {
		return []v1alpha1.ServerObservation{{Name: "kea1", State: s, SubnetID: new(int64(1))}}
	}
	cases := map[string]struct {
		reason          string
		ip              string
		ready           xpv2.Condition
		servers         []v1alpha1.ServerObservation
		drifts, removes bool
	}{
		"Ready":    {reason: "The reservation of a Ready resource counts as the resource's own.", ip: "10.123.0.50", ready: reserved(""), servers: server(v1alpha1.ServerStateReserved), drifts: true, removes: true},
		"Observed": {reason: "A reservation that was only observed on a blocked server is not the resource's own.", ip: "10.123.0.60", ready: reserved("Kea differs"), servers: server(v1alpha1.ServerStateBlocked)},
		"NoSubnet": {
			reason: "A server that lacks the subnet does not affect ownership of the reservation.", ip: "10.123.0.50", ready: reserved(""), drifts: true, removes: true,
			servers: append(server(v1alpha1.ServerStateReserved), v1alpha1.ServerObservation{Name: "kea2", State: v1alpha1.ServerStateBlocked}),
		},
		"Drifted":    {reason: "An out-of-date reservation counts as drift, but not as reserved.", ip: "10.123.0.60", ready: xpv2.Unavailable(), servers: server(v1alpha1.ServerStateOutOfDate), drifts: true},
		"Conflict":   {reason: "A reservation with an address conflict counts as drift, but not as reserved.", ip: "10.123.0.60", ready: lifecycle.Unavailable("AddressConflict", ""), servers: server(v1alpha1.ServerStateBlocked), drifts: true},
		"Differs":    {reason: "A reservation blocked by AddressDiffers is not the resource's own.", ip: "10.123.0.60", ready: lifecycle.Unavailable("AddressDiffers", ""), servers: server(v1alpha1.ServerStateBlocked)},
		"NotAllowed": {reason: "A resource that is NotAllowed counts as having no reservation.", ip: "10.123.0.50", ready: lifecycle.Unavailable("NotAllowed", "")},
		"Nothing":    {reason: "A resource without an address in its status counts as having no reservation.", ready: xpv2.Unavailable()},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			mg := wanted(func(mg *v1alpha1.KeaReservation) {
				mg.Status.AtProvider.IPAddress, mg.Status.AtProvider.Servers = tc.ip, tc.servers
				mg.SetConditions(tc.ready)
			})
			if got := lastKnownOf(Parse(mg)); got.drifts != tc.drifts || got.reserved != tc.removes {
				t.Errorf("%s\nlastKnownOf(...): %+v", tc.reason, got)
			}
		})
	}
}

func isNotReady(reason xpv2.ConditionReason) func(*v1alpha1.KeaReservation) {
	return func(mg *v1alpha1.KeaReservation) { mg.SetConditions(lifecycle.Unavailable(string(reason), "")) }
}
