// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"slices"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// How long a NetworkConfiguration's first status may be postponed. quietWhileCreating applies once the
// provider has reconciled the KeaReservation, and quietWhileQueued while it is still in the queue.
// A large fleet that is created at once can take that long, and writing each status twice would
// slow it down further.
const (
	quietWhileCreating = time.Minute
	quietWhileQueued   = 30 * time.Minute
)

// untilWorthReporting returns how long to postpone a NetworkConfiguration's first status, or 0 to
// write it now. The status is postponed only if the sole problem is reservations that are still
// being created, which usually takes a second.
func untilWorthReporting(plans []*familyPlan, now time.Time) time.Duration {
	if plans[0].situation.Machine.Status.Phase != "" {
		return 0
	}
	return untilCreated(plans, now)
}

// untilCreated returns how much longer the reservations that are being created may take, or 0 if
// there are none or there is another problem.
func untilCreated(plans []*familyPlan, now time.Time) time.Duration {
	rest := time.Duration(0)
	for _, p := range plans {
		s := p.situation
		at := p.Assignment.Target
		if at == nil || p.err != nil {
			return 0
		}
		if s.IPv6 != nil && s.IPv6.Subnet != expand.SubnetFound {
			return 0
		}
		for _, r := range deviceReports(p) {
			switch {
			case r.invalid != "":
				return 0
			case r.waiting == "":
				continue
			case r.waiting != creatingMessage(r.device.MAC):
				return 0
			}
			here, _ := ownReservations(s, at, r.device.MAC)
			rest = max(rest, untilOverdue(here, now))
		}
	}
	return rest
}

// untilOverdue returns how much longer a KeaReservation may stay in creation before the status
// reports it. r is nil if the KeaReservation has not reached the cache.
func untilOverdue(r expand.Child, now time.Time) time.Duration {
	if r == nil {
		return quietWhileCreating
	}
	quiet := quietWhileCreating
	if !wasReconciled(r) {
		quiet = quietWhileQueued
	}
	return min(quiet, quiet-now.Sub(r.GetCreationTimestamp().Time))
}

// wasReconciled reports whether the provider has written the status of a KeaReservation.
func wasReconciled(r expand.Child) bool {
	return slices.ContainsFunc(lifecycle.ConditionsOf(r).Conditions, func(c xpv2.Condition) bool {
		return c.Type == xpv2.TypeReady || c.Type == xpv2.TypeSynced
	})
}
