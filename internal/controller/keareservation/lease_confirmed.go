// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"fmt"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/apply"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
)

// leaseConfirmed returns the condition that reports whether the device has leased the reserved
// address.
func leaseConfirmed(o apply.Observation) xpv2.Condition {
	condition := func(status corev1.ConditionStatus, reason xpv2.ConditionReason, message string) xpv2.Condition {
		return xpv2.Condition{
			Type:               v1alpha1.TypeLeaseConfirmed,
			Status:             status,
			Reason:             reason,
			LastTransitionTime: metav1.Now(),
		}.WithMessage(kea.Printable(message))
	}
	other := otherLease(o)
	switch {
	case o.State == decide.NotAllowed:
		return condition(corev1.ConditionUnknown, v1alpha1.ReasonLeasesUnknown, "")
	case !o.LeasesKnown && o.Subnet.ID == 0:
		return condition(corev1.ConditionUnknown, v1alpha1.ReasonLeasesUnknown, "leases cannot be looked up until the subnet is found; see the Ready condition")
	case !o.LeasesKnown:
		return condition(corev1.ConditionUnknown, v1alpha1.ReasonLeasesUnknown, "Kea does not load libdhcp_lease_cmds.so, so leases cannot be looked up")
	case o.Anonymous && o.Occupant == nil:
		return condition(corev1.ConditionUnknown, v1alpha1.ReasonLeasesUnknown, "Kea's leases in this subnet do not show this type of identifier")
	case o.Stranded != "":
		return condition(corev1.ConditionFalse, v1alpha1.ReasonAddressInUse, o.Stranded)
	case o.Lease == nil && o.Occupant != nil:
		return condition(corev1.ConditionUnknown, occupantReason(o), occupied(o))
	case o.Lease == nil && o.Unattributed != nil && mayConflict(o):
		return condition(corev1.ConditionUnknown, v1alpha1.ReasonAddressInUse, inUse(*o.Unattributed))
	case o.Lease == nil && o.Unattributed != nil:
		return condition(corev1.ConditionUnknown, v1alpha1.ReasonAddressInUse, fmt.Sprintf("%s is leased %s, and Kea cannot tell whether that client is this device%s; "+
			"if it is not, this device cannot get that address %s",
			o.Unattributed.IPAddress, leaseIdentity(*o.Unattributed), decide.NoLeaseShowsMAC, decide.UntilLeaseEnds(*o.Unattributed, o.LeaseCommand)))
	case o.Lease == nil:
		return condition(corev1.ConditionUnknown, v1alpha1.ReasonNoActiveLease, "the device has no active lease in the subnet"+o.NoLeaseHint)
	case o.Observed != nil && o.Observed.HasAddress(o.Lease.IPAddress) && notReserved(o) == nil:
		return condition(corev1.ConditionTrue, v1alpha1.ReasonLeaseMatches, "")
	case other != nil:
		// Only the user knows which lease the device still uses.
		return condition(corev1.ConditionFalse, v1alpha1.ReasonTwoLeases, twoLeases(*o.Lease, *other, o.IgnoresClientID)+
			"; to delete a lease, replace ADDRESS, and run: "+o.LeaseCommand.Delete("ADDRESS"))
	case o.Occupant != nil:
		return condition(corev1.ConditionFalse, occupantReason(o), fmt.Sprintf("the device has %s; %s",
			o.Lease.IPAddress, occupied(o)))
	default:
		return condition(corev1.ConditionFalse, v1alpha1.ReasonOtherLease, otherAddress(o))
	}
}

// occupied describes another device's lease of the address.
func occupied(o apply.Observation) string {
	if mayConflict(o) {
		return inUse(*o.Occupant)
	}
	return decide.Occupied(*o.Occupant, o.LeaseCommand)
}

// mayConflict reports whether the address may be reserved for another machine. The checks of the owner and of an
// unowned reservation take precedence over a conflict.
func mayConflict(o apply.Observation) bool {
	return o.State == decide.AddressConflict || o.State == decide.AddressDiffers || decide.InfoOf(o.State).Foreign
}

// inUse describes a lease without the advice to delete it, which would harm the machine and free nothing.
func inUse(l kea.Lease) string {
	return fmt.Sprintf("%s is in use; see the Ready condition", l.IPAddress)
}

// otherAddress describes the address that the device has instead of the reserved one.
func otherAddress(o apply.Observation) string {
	text := fmt.Sprintf("the device has %s", o.Lease.IPAddress)
	if other := notReserved(o); other != nil {
		text = fmt.Sprintf("the device has %s", other.IPAddress)
		if len(o.Servers) > 1 {
			text += " on server " + other.Server
		}
	}
	switch {
	case o.Ignored != "":
		return text + "; " + o.Ignored
	case o.State == decide.Reserved:
		return text + "; it gets the reserved address at its next DHCP request"
	default:
		return text
	}
}

// notReserved returns an active lease of the device that is not a reserved address; nil if there is
// none.
func notReserved(o apply.Observation) *decide.ServerLease {
	for i, l := range o.Leases {
		if o.Observed == nil || !o.Observed.HasAddress(l.IPAddress) {
			return &o.Leases[i]
		}
	}
	return nil
}

// otherLease returns an active lease of the device that differs from the lease in use in both the
// address and the client's identity; nil if there is none.
func otherLease(o apply.Observation) *kea.Lease {
	for i, l := range o.Leases {
		if o.Lease != nil && l.IPAddress != o.Lease.IPAddress && leaseIdentity(l.Lease) != leaseIdentity(*o.Lease) {
			return &o.Leases[i].Lease
		}
	}
	return nil
}

func occupantReason(o apply.Observation) xpv2.ConditionReason {
	if o.Occupant.State == kea.LeaseStateDeclined {
		return v1alpha1.ReasonAddressDeclined
	}
	return v1alpha1.ReasonAddressInUse
}

// twoLeases explains why a device has two leases.
func twoLeases(first, second kea.Lease, ignoresClientID bool) string {
	if second.IPAddress.Less(first.IPAddress) { // Renewals must not change the message.
		first, second = second, first
	}
	return fmt.Sprintf("the device has two active leases: %s %s and %s %s: %s",
		first.IPAddress, leaseIdentity(first), second.IPAddress, leaseIdentity(second), twoLeasesRemedy(first, ignoresClientID))
}

// twoLeasesRemedy returns the cause of a second lease and its remedy.
func twoLeasesRemedy(l kea.Lease, ignoresClientID bool) string {
	switch {
	case l.IPAddress.Is6():
		return "it was reinstalled, or its firmware and its operating system send different DUIDs or IAIDs, and Kea leases a reserved address to only one of them at a time; " +
			"configure both with the same DUID and IAID, and delete the unused lease or wait until it expires"
	case ignoresClientID:
		return "match-client-id is already false, so Kea can refuse the device's renewal: delete the unused lease"
	default:
		// Without match-client-id, Kea finds either lease by its MAC address (TestRemedyForTwoLeases).
		return "it was reinstalled, or its firmware and its operating system send different client-ids; " +
			"unless clients share a MAC address, first delete the unused lease of each such device, and then set match-client-id: false for the subnet in Kea, " +
			"or matchClientId: false in its KeaSubnet and in spec.subnetTemplate; to reserve IPv6 addresses, machines then need link-layer DUIDs"
	}
}

// leaseIdentity describes the identity under which a client holds a lease.
func leaseIdentity(l kea.Lease) string {
	switch {
	case l.DUID != "":
		return fmt.Sprintf("under DUID %s (IAID %d)", l.DUID, l.IAID)
	case l.ClientID != "":
		return "under client-id " + l.ClientID
	default:
		return "without client-id"
	}
}
