// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"context"
	"net/netip"
	"sync/atomic"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/gate"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/reservation/apply"
)

// shared is the state that the external clients of all KeaReservations share.
type shared struct {
	sets   *connection.Sets
	all    *lifecycle.Lister[*v1alpha1.KeaReservation]
	remade atomic.Pointer[func(*v1alpha1.KeaReservation) bool]
}

// A Controller is that of KeaReservations.
type Controller struct {
	shared     *shared
	controller *lifecycle.Controller[*v1alpha1.KeaReservation]
}

// Setup has the gate add the controller of KeaReservations to the manager.
func Setup(mgr ctrl.Manager, g *gate.Gate, o lifecycle.Options, all *lifecycle.Lister[*v1alpha1.KeaReservation]) *Controller {
	s := &shared{sets: o.Sets, all: all}
	return &Controller{shared: s, controller: lifecycle.Setup(mgr, g, o, all, s.kind())}
}

// KeepIf sets a function that reports whether another KeaReservation is about to be made for the device of one
// that is being deleted, in the same place. The deletion waits for it then, and leaves it the reservation with
// its address. The function reads caches alone; nil for none.
func (c *Controller) KeepIf(remade func(*v1alpha1.KeaReservation) bool) {
	if remade == nil {
		c.shared.remade.Store(nil)
		return
	}
	c.shared.remade.Store(&remade)
}

// ExpectedAddress returns the address that a KeaReservation will most likely get when it is created: that of the device's
// lease. It is not valid if none is known. It reads caches alone, and does not wait for Kea.
func (c *Controller) ExpectedAddress(ctx context.Context, mg *v1alpha1.KeaReservation) netip.Addr {
	scope, ok := c.controller.ScopeNow(ctx, mg)
	desired, err := desiredInScope(mg, scope)
	if !ok || err != nil || scope.CheckNew() != nil {
		return netip.Addr{}
	}
	return apply.ExpectedAddress(scope.Servers, desired)
}

// counted are the conditions that KeaReservations are counted by.
var counted = []xpv2.ConditionType{xpv2.TypeReady, xpv2.TypeSynced, v1alpha1.TypeReplicated, v1alpha1.TypeLeaseConfirmed}

// countConditions returns the number of KeaReservations with each condition, for the metrics.
func countConditions(all []*v1alpha1.KeaReservation) map[connection.ReservationCondition]int {
	out := map[connection.ReservationCondition]int{}
	for _, mg := range all {
		for _, t := range counted {
			c := mg.GetCondition(t)
			out[connection.ReservationCondition{Config: connection.RefOf(mg), Type: t, Status: c.Status, Reason: c.Reason}]++
		}
	}
	return out
}
