// SPDX-License-Identifier: Apache-2.0

package selection

import (
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/selection/selectiontest"
)

// check records the violations of the promises in the package documentation, except for (d).
func (r *round) check() {
	for i := range r.Machines {
		if i != r.target && !r.otherMachineIsUnharmed(i) {
			r.violate("(a) the answer of machine %d changed", i)
		}
	}
	if r.lostAnswer() {
		r.violate("(b) the machine lost its answer")
	}
	if r.lostSetting() {
		r.violate("(b) the machine lost a setting")
	}
	r.checkReserved()
	if r.wasRenumbered() {
		r.violate("(e) the machine was renumbered")
	}
	if r.raisesFalseAlarm() {
		r.violate("(f) the reservation is blocked or has a warning, although nothing is wrong")
	}
}

// movedFreely reports whether Kea chose another subnet for a machine without a claim. Allowance: such a
// machine gets the host of whichever subnet Kea chooses.
func (r *round) movedFreely(i int) bool {
	if r.claim(i) != noClaim || !r.after[i].Address.IsValid() {
		return false
	}
	return r.SubnetOf(r.before[i].Address) != r.SubnetOf(r.after[i].Address)
}

// getsAddressTwice reports whether Kea offered a machine an address both before and after the run.
func (r *round) getsAddressTwice(i int) bool {
	return r.before[i].Address.IsValid() && r.after[i].Address.IsValid()
}

func (r *round) otherMachineIsUnharmed(i int) bool {
	before := r.before[i]
	after := r.after[i]
	if before == after {
		return true
	}
	if r.claim(i) != activeLeaseOrHost && r.status.publishes(before.Address) {
		return true // Allowance: the reservation can take a free address, even the last one or one with an expired lease.
	}
	waitedForAddress := !before.Address.IsValid() || r.reservedByHand(r.Machines[i], after.Address)
	if waitedForAddress && r.targetFreed(after.Address) {
		return true // Allowance: a machine that waits for any address, or for its reserved address, can get a freed address.
	}
	if r.claim(i) != noClaim || !r.getsAddressTwice(i) {
		return false
	}
	return before.Settings == after.Settings || r.movedFreely(i)
}

// targetFreed reports whether an address may have become free because the spec moved the target machine.
func (r *round) targetFreed(a netip.Addr) bool {
	if !a.IsValid() {
		return false
	}
	if r.reservedByHand(r.machine(), a) {
		return true
	}
	return a == r.before[r.target].Address && a != r.after[r.target].Address
}

func (r *round) lostAnswer() bool {
	before := r.before[r.target]
	after := r.after[r.target]
	if !before.Address.IsValid() || after.Address.IsValid() {
		return false
	}
	// Allowance: a reservation that Kea ignores can take the last free address.
	tookFreeAddress := r.claim(r.target) == noClaim && r.spec.namesAddress(before.Address)
	allowed := r.status.isIgnored() && tookFreeAddress
	return !allowed
}

func (r *round) lostSetting() bool {
	if !r.getsAddressTwice(r.target) || r.movedFreely(r.target) {
		return false
	}
	before := r.before[r.target]
	after := r.after[r.target]
	lost := func(before, after string) bool { return before != "" && before != after }
	if lost(before.BootFile, after.BootFile) || lost(before.Option, after.Option) || lost(before.Prefix, after.Prefix) {
		return true
	}
	if r.spec.setsHostname && after.Hostname == specText {
		return false
	}
	return lost(before.Hostname, after.Hostname)
}

func (r *round) wasRenumbered() bool {
	before := r.before[r.target].Address
	after := r.after[r.target].Address
	if !r.getsAddressTwice(r.target) || before == after {
		return false
	}
	claim := r.claim(r.target)
	switch {
	case r.spec.namesAddress(after), claim == noClaim:
		return false
	case r.spec.allocates && claim == expiredLease && !r.Simple:
		// Allowance: an allocation cannot return the address of an expired lease in another subnet, in a guarded
		// pool, or under an identifier that leases do not show.
		return false
	case r.Network != nil && claim == expiredLease && r.reservedByHand(r.machine(), after):
		// Allowance: in a shared network, the selected subnet decides whether a stopped machine gets its expired
		// lease or the address that a hand-made host has for it.
		return false
	case r.hasActiveLease(r.machine(), after):
		// Allowance: Kea may offer either of two active leases of the machine.
		return false
	case r.spec.allocates && r.leaseHidesDevice(before):
		// Allowance: a warning suffices if the provider cannot recognize the machine's lease.
		return !r.status.hasWarning()
	default:
		return true
	}
}

// leaseHidesDevice reports whether an address has a lease that does not show the spec's identifier.
func (r *round) leaseHidesDevice(a netip.Addr) bool {
	return slices.ContainsFunc(r.leases, func(l kea.Lease) bool { return l.IPAddress == a && !l.BelongsTo(r.spec.device) })
}

// checkReserved checks (c).
func (r *round) checkReserved() {
	if !r.status.isReserved() || r.status.mayBeIgnored() {
		return
	}
	if r.isOccupied(r.status.address()) {
		return // Allowance: a reservation is Ready while another client's lease occupies the address.
	}
	got := r.after[r.target]
	lacksHostname := r.spec.setsHostname && got.Hostname != specText
	lacksOption := r.spec.setsOption && got.Spare != specText
	switch {
	case got.Address != r.status.address():
		r.violate("(c) the machine does not get the published address")
	case lacksHostname || lacksOption:
		r.violate("(c) the machine does not get a setting of the spec")
	}
}

// isOccupied reports whether another client's lease keeps Kea from giving an address to the target machine.
func (r *round) isOccupied(a netip.Addr) bool {
	return slices.ContainsFunc(r.leases, func(l kea.Lease) bool {
		if l.IPAddress != a || r.machine().OwnsLease(l) {
			return false
		}
		// In DHCPv6, even an expired lease occupies its address.
		return r.Family == kea.DHCPv6 || !selectiontest.Expired(l)
	})
}

func (r *round) raisesFalseAlarm() bool {
	if !r.Simple || r.specContradictsHost() {
		return false
	}
	if r.status.hasWarning() {
		return true
	}
	if r.status.awaitsLease() {
		needsLease := !r.spec.address.IsValid() && !r.spec.allocates
		return !needsLease || r.claim(r.target) == activeLeaseOrHost
	}
	return !r.status.isReserved()
}

// specContradictsHost reports whether the spec names an address although a hand-made host reserves another.
func (r *round) specContradictsHost() bool {
	if !r.spec.address.IsValid() || r.spec.adopts {
		return false
	}
	return slices.ContainsFunc(r.Hosts, func(h kea.Reservation) bool {
		return r.machine().Sends(h.Identifier) && h.IPAddress.IsValid()
	})
}
