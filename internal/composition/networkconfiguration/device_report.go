// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"cmp"
	"fmt"
	"slices"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
)

// A deviceReport is the state of one device for the status.
type deviceReport struct {
	device expand.Device

	// lease is the device's leased address, and reserved is its reserved address. Each is empty if
	// absent or uncertain.
	lease, reserved string

	// allReserved lists reserved and the further addresses that a KeaReservation6 may have.
	allReserved []string

	// awaitsLease means that the KeaReservation waits for a lease that the device can get. lacksSubnet
	// means that Kea does not have the KeaReservation's subnet.
	awaitsLease, lacksSubnet bool

	// keep means that the problem does not invalidate the last reported address.
	keep bool

	// subnet is set to the old subnet while the device has not moved to its new target.
	subnet string

	// gateway and nameservers are the subnet's values in Kea, if set.
	gateway     string
	nameservers []string

	// invalid explains why the hardware address cannot be used. This is the user's mistake unless
	// foreign is set, which marks a non-Ethernet interface such as InfiniBand.
	invalid string
	foreign bool

	// leftOut means that the addresses of the hardware address belong to an interface in another VLAN.
	leftOut bool

	// waiting explains why the device has no reservation yet. It is empty once it has one.
	waiting string
}

// hasOtherLease reports whether the device has leased an address that is not reserved for it.
func (r *deviceReport) hasOtherLease() bool {
	return r.lease != "" && !slices.Contains(r.allReserved, r.lease)
}

// deviceReports returns one report for each interface of a plan's attachment, in spec order.
func deviceReports(p *familyPlan) []deviceReport {
	a := p.situation.Attachment()
	out := make([]deviceReport, len(a.Devices))
	for i, d := range a.Devices {
		switch {
		case d.Err != nil:
			out[i] = deviceReport{invalid: d.Err.Error(), foreign: d.IsOtherLink()}
		case d.MAC.IsZero():
			out[i] = deviceReport{waiting: "waiting for macAddress to be set"}
		default:
			out[i] = interfaceReport(p, a, d)
		}
		out[i].device = d
	}
	return out
}

// interfaceReport returns the report for an interface with a valid hardware address.
func interfaceReport(p *familyPlan, a expand.Attachment, d expand.Device) deviceReport {
	r := macReport(p.situation, p.AttachmentPlan, d.MAC, p.failed[d.MAC])
	keepsLastAddress := r.keep && r.lease == "" && r.reserved == ""
	leftOut := d.LeftOut
	if keepsLastAddress || r.subnet != "" || p.Assignment.Target == nil {
		leftOut = a.WasLeftOut(p.situation.Machine, d)
	}
	if leftOut {
		return deviceReport{leftOut: true}
	}
	return r
}

func macReport(s *expand.Situation, p expand.AttachmentPlan, mac kea.Identifier, failed error) deviceReport {
	here, old := ownReservations(s, p.Assignment.Target, mac)
	r := targetReport(s, p, here, mac, failed)
	if r.reserved != "" || old == nil {
		return r
	}
	before := reservationReport(s, old, mac)
	if r.lease != "" && !slices.Contains(before.allReserved, r.lease) {
		return r
	}
	// Report the address in the old target until the device has one in the new target.
	before.waiting = r.waiting
	before.awaitsLease = r.awaitsLease
	before.lacksSubnet = r.lacksSubnet
	before.subnet = expand.AddressesOf(old).Subnet
	return before
}

// targetReport returns the report for a device in its target. here is the device's KeaReservation
// in that target, or nil.
func targetReport(s *expand.Situation, p expand.AttachmentPlan, here expand.Child, mac kea.Identifier, failed error) deviceReport {
	if h, ok := p.Blocked[mac]; ok {
		return deviceReport{keep: !showsAddressOfOther(s, p.Assignment.Target, mac), waiting: h.Message}
	}
	if here == nil {
		r := deviceReport{keep: true, waiting: creatingMessage(mac)}
		if failed != nil {
			r.waiting = failed.Error()
		}
		return r
	}
	r := reservationReport(s, here, mac)
	if expand.PastOf(here).Obstacle == decide.NoLease {
		r.waiting = cmp.Or(s.PostponedAllocation(mac, p.Assignment.Target), r.waiting)
	}
	return r
}

// showsAddressOfOther reports whether the last status shows an address that Kea has reserved for
// another machine with the same hardware address.
func showsAddressOfOther(s *expand.Situation, at *expand.Target, mac kea.Identifier) bool {
	other := s.FirstOther(at, mac)
	shown := expand.LastReported(s.Machine)[mac]
	if other == nil || shown == nil {
		return false
	}
	return slices.ContainsFunc(expand.AddressesOf(other.Child).Reserved, func(address string) bool {
		return slices.Contains(shown.IPv4Addresses, address) || slices.Contains(shown.IPv6Addresses, address)
	})
}

// ownReservations returns two of a NetworkConfiguration's KeaReservations for a device: here is in
// the target, and old is in another target and may have an address. Either can be nil. If at is
// nil, every KeaReservation counts as being in the target.
func ownReservations(s *expand.Situation, at *expand.Target, mac kea.Identifier) (here, old expand.Child) {
	own := slices.DeleteFunc(slices.Clone(s.Owned), func(r expand.Child) bool { return expand.HWAddressOf(r) != mac })
	expand.ByPrecedence(own)
	for _, r := range own {
		switch {
		case at == nil || s.IsWanted(r, at):
			if here == nil {
				here = r
			}
		case old == nil && expand.MayHaveAddress(r):
			old = r
		}
	}
	return here, old
}

// reservationReport returns the report for a device that has a KeaReservation. Other components
// copy the addresses into the Machine's status, so an address that may be in use is never dropped.
func reservationReport(s *expand.Situation, r expand.Child, mac kea.Identifier) deviceReport {
	in := expand.AddressesOf(r)
	past := expand.PastOf(r)
	ready := r.GetCondition(xpv2.TypeReady)
	unsynced := r.GetCondition(xpv2.TypeSynced).Status == corev1.ConditionFalse
	// The lease's expiry is ignored because it can be stale: renewals are not written to the status.
	out := deviceReport{
		lease:       in.Lease,
		awaitsLease: past.Obstacle == decide.NoLease && past.Service != decide.NotServed,
		lacksSubnet: past.Obstacle == decide.NoSubnet,
		waiting:     readyMessage(r, mac, past),
	}
	out.gateway, out.nameservers = subnetOptionsOf(r)
	awaitsServer := past.Obstacle == decide.NoServer
	awaitsAllocation := awaitsServer || past.Obstacle == decide.NoAddress
	leaseElsewhere := decide.QuoteLeaseElsewhere(ready.Message)
	switch {
	case expand.IsReady(r) && len(in.Reserved) > 0:
		out.allReserved = in.Reserved
		out.waiting = ""
	case out.awaitsLease && s.IPv6 != nil && leaseElsewhere == "":
		out.waiting = awaitingIPv6Lease(s.Machine, r, mac)
	case out.awaitsLease:
		out.waiting = fmt.Sprintf("%s is waiting for a DHCP lease%s", mac, leaseElsewhere)
	case past.Obstacle == decide.OtherOwner && expand.IdentifierOf(r) != mac:
		// Cloned machines can share a DUID, so the lease may belong to the other machine.
		out.lease = ""
	case awaitsAllocation && !unsynced:
		// The message refers to fields of the KeaReservation, so name that resource.
		out.keep = awaitsServer
		out.waiting = fmt.Sprintf("%s is waiting for KeaReservation %s to allocate an address: %s", mac, r.GetName(), ready.Message)
	case past.Service == decide.NotServed:
		out.keep = in.Lease != ""
	case past.Service == decide.Served && !unsynced:
		// If Kea has no address, this clears the previously reported one.
		out.allReserved = in.Reserved
	case unsynced:
		// Refer to the Synced condition instead of quoting it. Its message usually describes an
		// unreachable server and changes with every attempt, and each change would cost a status
		// write.
		out.keep = true
		out.waiting = fmt.Sprintf("%s: %s %s is not synced: see its Synced condition", mac, expand.KindOf(s.Family()), r.GetName())
	default:
		out.keep = true
	}
	if s.IPv6 != nil {
		out.followIPv6Lease(s, r, mac)
	}
	if len(out.allReserved) > 0 {
		out.reserved = out.allReserved[0]
	}
	if out.reserved == "" && s.IsContested(r, mac) {
		// The lease may belong to the other machine.
		out.lease = ""
		out.keep = true
	}
	return out
}

// subnetOptionsOf returns the gateway and the DNS servers that a KeaReservation reports. A
// KeaReservation6 reports neither.
func subnetOptionsOf(child expand.Child) (gateway string, nameservers []string) {
	if r, ok := child.(*v1alpha1.KeaReservation); ok {
		return r.Status.AtProvider.Gateway, r.Status.AtProvider.DNSServers
	}
	return "", nil
}
