// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"context"
	"net/netip"
	"sync/atomic"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/apply"
	"github.com/vitistack/provider-kea/internal/kube/gate"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// shared is the state that the external clients of all resources of one kind share.
type shared[T Resource] struct {
	sets     *connection.Sets
	all      lifecycle.Finder[T]
	machines atomic.Pointer[machines[T]]
}

// machines contains the arguments of KeepIf.
type machines[T Resource] struct{ remade, listed func(T) bool }

// A Controller reconciles KeaReservations or KeaReservation6s.
type Controller[T Resource] struct {
	shared     *shared[T]
	controller *lifecycle.Controller[T]
}

// Setup registers the controller of a kind with the gate, which adds it to the manager. o.Sets must
// contain the servers of the kind's family.
func Setup[T Resource](mgr ctrl.Manager, g *gate.Gate, o lifecycle.Options, all *lifecycle.Lister[T]) *Controller[T] {
	s := &shared[T]{sets: o.Sets, all: all}
	c := lifecycle.Setup(mgr, g, o, all, s.kind())
	// A manager accepts every runnable until it stops. Only the leader runs this one.
	_ = mgr.Add(manager.RunnableFunc(func(ctx context.Context) error {
		s.maintainHeld(ctx, c.IsRunning, o.Logger)
		return nil
	}))
	return &Controller[T]{shared: s, controller: c}
}

// KeepIf sets two functions for deleted resources, which must read only caches. If remade reports that a
// successor is about to be created, the deletion waits for the successor, which inherits the reservation.
// If listed reports that the machine still exists, its leases are kept. nil removes the functions.
func (c *Controller[T]) KeepIf(remade, listed func(T) bool) {
	if remade == nil {
		c.shared.machines.Store(nil)
		return
	}
	c.shared.machines.Store(&machines[T]{remade, listed})
}

// ExpectedAddress returns the address of the device's lease, which a new resource will most
// likely reserve, or the zero Addr if no lease is known. It reads only caches.
func (c *Controller[T]) ExpectedAddress(ctx context.Context, mg T) netip.Addr {
	scope, ok := c.controller.ScopeNow(ctx, mg)
	desired, err := desiredInScope(mg, scope)
	if !ok || err != nil || scope.CheckNew() != nil {
		return netip.Addr{}
	}
	return apply.ExpectedAddress(scope.Servers, desired)
}
