// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"context"
	"net/netip"
	"sync/atomic"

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
	all    lifecycle.Finder[*v1alpha1.KeaReservation]
	remade atomic.Pointer[func(*v1alpha1.KeaReservation) bool]
}

// A Controller reconciles KeaReservations.
type Controller struct {
	shared     *shared
	controller *lifecycle.Controller[*v1alpha1.KeaReservation]
}

// Setup registers the KeaReservation controller with the gate, which adds it to the manager.
func Setup(mgr ctrl.Manager, g *gate.Gate, o lifecycle.Options, all *lifecycle.Lister[*v1alpha1.KeaReservation]) *Controller {
	s := &shared{sets: o.Sets, all: all}
	return &Controller{shared: s, controller: lifecycle.Setup(mgr, g, o, all, s.kind())}
}

// KeepIf sets a function that reports whether a successor of a deleted KeaReservation is about to be
// created. The deletion then waits for the successor, which inherits the reservation. The function
// must read only caches. nil removes the function.
func (c *Controller) KeepIf(remade func(*v1alpha1.KeaReservation) bool) {
	if remade == nil {
		c.shared.remade.Store(nil)
		return
	}
	c.shared.remade.Store(&remade)
}

// ExpectedAddress returns the address of the device's lease, which a new KeaReservation will most
// likely reserve, or the zero Addr if no lease is known. It reads only caches.
func (c *Controller) ExpectedAddress(ctx context.Context, mg *v1alpha1.KeaReservation) netip.Addr {
	scope, ok := c.controller.ScopeNow(ctx, mg)
	desired, err := desiredInScope(mg, scope)
	if !ok || err != nil || scope.CheckNew() != nil {
		return netip.Addr{}
	}
	return apply.ExpectedAddress(scope.Servers, desired)
}
