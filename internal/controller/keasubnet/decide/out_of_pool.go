// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"fmt"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// ignoredPools returns the pools in which Kea ignores reservations, because reservations-out-of-pool is true.
func (f form) ignoredPools() (out []kea.Pool) {
	isOutOfPool := f.on.Configuration != nil && f.on.Configuration.Parents[f.network].ReservationsOutOfPool
	if f.ReservationsOutOfPool != nil {
		isOutOfPool = *f.ReservationsOutOfPool
	}
	if !isOutOfPool {
		return nil
	}
	for _, p := range f.Pools {
		out = append(out, p.Range)
	}
	return out
}

// addsIgnoredPool reports whether reservations-out-of-pool may apply to more reservations after an edit.
func (e edit) addsIgnoredPool() bool {
	isNew := func(p kea.Pool) bool { return !slices.Contains(e.before.ignoredPools(), p) }
	return slices.ContainsFunc(e.after.ignoredPools(), isNew)
}

// ignoredReservations reports the reserved addresses that Kea would lease to other clients. It has a result only while
// a change is checked. Otherwise, the KeaReservations report the problem.
func ignoredReservations(f form) (out []Warning) {
	pools := f.ignoredPools()
	for _, r := range f.on.Reservations {
		for _, a := range r.Addresses() {
			i := slices.IndexFunc(pools, func(p kea.Pool) bool { return p.Contains(a) })
			if i < 0 {
				continue
			}
			out = append(out, Warning{
				Reason: reasonPoolAddresses,
				Message: fmt.Sprintf("the reserved address %s is inside pool %s and reservations-out-of-pool is true, so server %s can lease the address to another client: "+
					"exclude the address from the pool, or set that flag to false for the subnet", a, pools[i], f.on.Server),
				harm: harm{kind: ignoresReservation, address: a},
			})
		}
	}
	return out
}
