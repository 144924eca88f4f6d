// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"fmt"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kube/gate"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// The deletion or narrowing of a subnet waits for the reservations that resources restore in it. This file finds
// these reservations, and enqueues the subnet's resource when one of them leaves.

// A delay collects the departures of many reservations into one reconcile of their subnet. That reconcile reads every
// remaining reservation, so the delay grows with their number.
const (
	subnetDelay         = time.Second
	delayPerReservation = time.Millisecond
)

// A subnetKey identifies a subnet on the servers of a provider configuration.
type subnetKey struct {
	config connection.Ref
	id     uint32
}

// LinkSubnets connects each controller of subnets with the controller of its family's reservations. Call it before
// the manager starts.
func LinkSubnets(g *gate.Gate, controllers map[lifecycle.Kind]*Controller) {
	for k, reservations := range controllers {
		if _, reserves := k.(lifecycle.Reserver); !reserves {
			continue
		}
		for other, subnets := range controllers {
			if other.Info().Object == lifecycle.Subnet && other.Info().Family == k.Info().Family {
				subnets.findReservations = reservations.recordedReservationsIn
				reservations.subnets = subnets
				reservations.lacks = g.Lacks
			}
		}
	}
}

// SubnetsWith returns the subnets of the reservations' family that depend on a topic. known is false while the subnets
// are being loaded.
func (c *Controller) SubnetsWith(topic mirror.Topic) (_ []lifecycle.Resource, known bool) {
	switch {
	case c.subnets == nil:
		return nil, true
	case c.subnets.running.Load() == nil:
		return nil, c.lacks(c.subnets.Kind.Info().CRD) // The kind may never be served, and restores nothing until then.
	default:
		return c.subnets.Lister.With(topic), true
	}
}

// recordedReservationsIn is the lifecycle.ReservationFinder for the resources of a lifecycle.Reserver.
func (c *Controller) recordedReservationsIn(ctx context.Context, ref connection.Ref, subnet kea.Subnet) ([]lifecycle.RecordedReservation, error) {
	if running := c.running.Load(); running != nil {
		return running.reservationsIn(ctx, ref, subnet)
	}
	if c.lacks(c.Kind.Info().CRD) {
		return nil, nil // The kind may never be served, and restores nothing until then.
	}
	return nil, fmt.Errorf("the %ss are not loaded yet", c.Kind.Info().Name)
}

// reservationsIn is the lifecycle.ReservationFinder of a running controller.
func (c *kindController) reservationsIn(ctx context.Context, ref connection.Ref, subnet kea.Subnet) ([]lifecycle.RecordedReservation, error) {
	var out []lifecycle.RecordedReservation
	access := accessCheck(c.reader, c.labels)
	sharesServers := map[connection.Ref]bool{ref: true}
	for _, r := range c.lister.With(mirror.SubnetIDTopic(subnet.ID)) {
		recorded, restores := c.recordedReservation(r)
		if !restores || !recorded.IsIn(subnet) {
			continue
		}
		config := connection.RefOf(r)
		if _, compared := sharesServers[config]; !compared {
			// Only a server's answer shows that two URLs reach the same Kea.
			if c.mayServe(ctx, config) && c.untilTried(ctx, r) > 0 {
				return nil, fmt.Errorf("the servers of some %ss have not been read yet", c.kind.Info().Name)
			}
			sharesServers[config] = slices.Contains(c.sets.Sharing(ref), config)
		}
		if !sharesServers[config] {
			continue
		}
		// A tenant can write any status. While its rights are unknown, the reservation counts.
		if refused, _ := access.Refuses(c.kind, r.GetNamespace(), config, subnet.Prefix); !refused {
			out = append(out, recorded)
		}
	}
	if key := (subnetKey{ref, subnet.ID}); len(out) > 0 {
		c.subnetSizes.Store(key, len(out))
	} else {
		c.subnetSizes.Delete(key)
	}
	return out, nil
}

// recordedReservation calls lifecycle.Reserver.RecordedReservation. It returns false for other kinds.
func (c *kindController) recordedReservation(o client.Object) (lifecycle.RecordedReservation, bool) {
	k, reserves := c.kind.(lifecycle.Reserver)
	r, isResource := o.(lifecycle.Resource)
	if !reserves || !isResource {
		return lifecycle.RecordedReservation{}, false
	}
	return k.RecordedReservation(r)
}

// observeDepartures returns a predicate that accepts every event, and enqueues the subnet that a recorded reservation
// leaves. Kea may lack the reservation, so the mirror cannot announce its departure.
func (c *kindController) observeDepartures() predicate.Predicate {
	return predicate.Funcs{
		DeleteFunc: func(e event.DeleteEvent) bool {
			// The last version of a resource can lack its finalizer, and then records no reservation.
			if r, ok := e.Object.(lifecycle.Resource); ok && c.subnets != nil {
				c.enqueueSubnets(c.kind.Describe(r).SubnetID)
			}
			return true
		},
		UpdateFunc: func(e event.UpdateEvent) bool {
			before, restored := c.recordedReservation(e.ObjectOld)
			if !restored || c.subnets == nil {
				return true
			}
			now, _ := c.recordedReservation(e.ObjectNew)
			if now.Subnet != before.Subnet || !slices.Equal(now.Addresses, before.Addresses) {
				c.enqueueSubnets(before.Subnet.ID)
			}
			return true
		},
	}
}

// enqueueSubnets enqueues the resources that wait for the recorded reservations under a subnet ID.
func (c *kindController) enqueueSubnets(subnetID uint32) {
	subnets := c.subnets.running.Load()
	if subnets == nil {
		return // A controller reconciles every resource when it starts.
	}
	for _, r := range subnets.lister.With(lifecycle.RecordedReservationsTopic(subnetID)) {
		stored, _ := c.subnetSizes.Load(subnetKey{connection.RefOf(r), subnetID})
		size, _ := stored.(int)
		delay := subnetDelay + time.Duration(size)*delayPerReservation
		subnets.waiting.AddAfter(reconcile.Request{NamespacedName: client.ObjectKeyFromObject(r)}, delay)
	}
}
