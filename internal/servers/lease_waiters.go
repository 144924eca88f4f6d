// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// leaseWaiters contains the devices that wait for a lease. It is safe for concurrent use.
type leaseWaiters struct {
	// changed receives a value when a device starts or stops waiting.
	changed chan struct{}

	mu       sync.Mutex // guards the fields below
	bySubnet map[uint32]map[kea.Identifier]bool
	// unchecked contains the devices whose leases were not checked since they started to wait.
	unchecked map[mirror.Key]bool
	changedAt time.Time
}

// waitersState contains what the schedule of lease checks depends on.
type waitersState struct {
	empty, someUnchecked bool
	// changedAt is when a device last started or stopped waiting.
	changedAt time.Time
}

func newLeaseWaiters() *leaseWaiters {
	return &leaseWaiters{
		changed:   make(chan struct{}, 1),
		bySubnet:  map[uint32]map[kea.Identifier]bool{},
		unchecked: map[mirror.Key]bool{},
	}
}

func (w *leaseWaiters) add(k mirror.Key) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.bySubnet[k.SubnetID][k.ID] {
		return
	}
	if w.bySubnet[k.SubnetID] == nil {
		w.bySubnet[k.SubnetID] = map[kea.Identifier]bool{}
	}
	w.bySubnet[k.SubnetID][k.ID] = true
	w.unchecked[k] = true
	w.recordChange()
}

func (w *leaseWaiters) remove(k mirror.Key) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.bySubnet[k.SubnetID][k.ID] {
		return
	}
	delete(w.bySubnet[k.SubnetID], k.ID)
	if len(w.bySubnet[k.SubnetID]) == 0 {
		delete(w.bySubnet, k.SubnetID)
	}
	delete(w.unchecked, k)
	w.recordChange()
}

// recordChange makes the loop schedule the next check again. The caller holds mu.
func (w *leaseWaiters) recordChange() {
	w.changedAt = time.Now()
	select {
	case w.changed <- struct{}{}:
	default:
	}
}

func (w *leaseWaiters) subnets() []uint32 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Collect(maps.Keys(w.bySubnet))
}

// in returns the devices that wait in a subnet.
func (w *leaseWaiters) in(subnetID uint32) []kea.Identifier {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Collect(maps.Keys(w.bySubnet[subnetID]))
}

// takeUnchecked returns the unchecked devices, and marks them as checked.
func (w *leaseWaiters) takeUnchecked() (devices []kea.Identifier) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for k := range w.unchecked {
		devices = append(devices, k.ID)
	}
	clear(w.unchecked)
	return devices
}

func (w *leaseWaiters) state() waitersState {
	w.mu.Lock()
	defer w.mu.Unlock()
	return waitersState{empty: len(w.bySubnet) == 0, someUnchecked: len(w.unchecked) > 0, changedAt: w.changedAt}
}
