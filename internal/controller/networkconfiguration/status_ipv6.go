// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/compose"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/vitistack"
)

// addIPv6 adds the IPv6 addresses and the condition IPv6Reserved to the result of statusOf. It is
// pure. While reservations are being created, it keeps the last reported values to save a status
// write, and returns how long that may last.
func addIPv6(status *vitistack.NetworkConfigurationStatus, p *familyPlan, now time.Time) (after time.Duration) {
	s, nc := p.situation, p.situation.Machine
	if s.IPv6.Subnet == compose.SubnetFound && p.err == nil {
		after = untilCreated(s, p.Plan, now)
	}
	// After a restart of the provider, the last report is more accurate than "unknown".
	last := meta.FindStatusCondition(nc.Status.Conditions, vitistack.ConditionIPv6Reserved)
	isStarting := s.IPv6.Subnet == compose.SubnetUnknown && len(s.Owned) == 0 && last != nil && last.Reason == vitistack.ReasonIPv6SubnetNotFound

	before, reports := compose.LastReported(nc), deviceReports(s, p.Plan, p.failed)
	for i, d := range compose.DevicesOf(nc) {
		in := &status.NetworkInterfaces[i]
		if after > 0 {
			keepIPv6(in, before[d.MAC])
		} else {
			setIPv6(in, &reports[i], p.Assignment.Target, before[d.MAC])
		}
	}
	if after == 0 && !isStarting {
		c := ipv6Condition(s, p.Assignment, reports)
		c.Type, c.ObservedGeneration, c.LastTransitionTime = vitistack.ConditionIPv6Reserved, nc.Generation, metav1.NewTime(now).Rfc3339Copy()
		meta.SetStatusCondition(&status.Conditions, c)
	}
	return after
}

// setIPv6 sets the IPv6 fields of an interface. at and before may be nil.
func setIPv6(in *vitistack.NetworkConfigurationInterface, r *deviceReport, at *compose.Target, before *vitistack.NetworkConfigurationInterface) {
	switch {
	case r.hasOtherLease():
		in.IPv6Addresses = []string{r.lease}
	case r.reserved != "":
		in.IPv6Addresses = r.allReserved
	case r.keep && before != nil && len(before.IPv6Addresses) > 0:
		keepIPv6(in, before)
		return
	}
	switch {
	case r.subnet != "":
		in.IPv6Subnet = r.subnet
	case at != nil:
		in.IPv6Subnet = at.Prefix
	case before != nil:
		in.IPv6Subnet = before.IPv6Subnet
	}
}

func keepIPv6(in, before *vitistack.NetworkConfigurationInterface) {
	if before != nil {
		in.IPv6Addresses, in.IPv6Subnet = before.IPv6Addresses, before.IPv6Subnet
	}
}

// ipv6Condition returns the status, reason and message of the condition IPv6Reserved.
func ipv6Condition(s *compose.Situation, a compose.Assignment, reports []deviceReport) metav1.Condition {
	unreserved := func(status metav1.ConditionStatus, reason, message string) metav1.Condition {
		return metav1.Condition{Status: status, Reason: reason, Message: message}
	}
	if at := a.Target; at != nil && !slices.ContainsFunc(s.Owned, func(r compose.Child) bool { return compose.InTarget(r, at) }) {
		config := at.Config.Kind + " " + at.Config.Name
		switch s.IPv6.Subnet {
		case compose.NoDHCPv6:
			return unreserved(metav1.ConditionFalse, vitistack.ReasonIPv6NotReserved, config+" has no spec.dhcp6: add the kea-dhcp6 servers to it")
		case compose.SubnetUnknown:
			return unreserved(metav1.ConditionUnknown, vitistack.ReasonIPv6AwaitingServer, "waiting for kea-dhcp6 to answer: see the status of "+config)
		case compose.SubnetMissing:
			return unreserved(metav1.ConditionFalse, vitistack.ReasonIPv6SubnetNotFound, fmt.Sprintf(
				"kea-dhcp6 has no subnet %s: add the subnet to kea-dhcp6, or correct status.ipv6Prefix of NetworkNamespace %s", at.Subnet, at.Network))
		case compose.SubnetFound:
		}
	}

	a.Guess = "" // The Ready condition reports it.
	total := summarize(kea.DHCPv6, s.Machine, a, reports)
	problems := slices.Concat(total.wrong, total.waiting)
	out := metav1.Condition{Status: metav1.ConditionTrue, Reason: vitistack.ReasonIPv6Reserved}
	if len(problems) > 0 {
		out = unreserved(metav1.ConditionFalse, cmp.Or(waitingReason(reports), vitistack.ReasonIPv6NotReserved), "")
	}
	out.Message = messageOf(slices.Concat(problems, total.notes, changedIdentifiers(s)), total.reserved, len(reports))
	return out
}

// awaitingIPv6Lease returns the message for an interface whose KeaReservation6 waits for a lease.
// The KeaReservation6's own message omits the label and the annotation, without which the
// NetworkConfiguration ignores a KeaReservation6 that the user creates.
func awaitingIPv6Lease(nc *vitistack.NetworkConfiguration, r compose.Child, mac kea.Identifier) string {
	if id := compose.IdentifierOf(r); id != mac {
		return fmt.Sprintf("%s is waiting for a DHCPv6 lease for %s", mac, id)
	}
	return fmt.Sprintf("%s is waiting for a DHCPv6 lease that shows its MAC address: if the machine already has a lease, "+
		"give the machine a link-layer DUID, enable option 79 on the relay, or create a KeaReservation6 "+
		"with the DUID in spec.forProvider.identifier, the label %s=%s and the annotation %s=%s",
		mac, compose.LabelNetworkConfiguration, compose.LabelValue(nc.Name), compose.AnnotationMACAddress, mac)
}

// waitingReason returns the reason of IPv6Reserved for the first interface that waits for a lease or
// a subnet, or "".
func waitingReason(reports []deviceReport) string {
	for i := range reports {
		if reason := reports[i].reason; reason == v1alpha1.ReasonAwaitingLease || reason == v1alpha1.ReasonSubnetNotFound {
			return string(reason)
		}
	}
	return ""
}

// changedIdentifiers returns a note for each reservation that its device no longer uses, because
// the device now requests its lease under another identifier.
func changedIdentifiers(s *compose.Situation) (notes []string) {
	for _, r := range s.Owned {
		leasedAs, reservedAs := s.IPv6.LeasedAs[compose.HWAddressOf(r)], compose.IdentifierOf(r)
		if compose.IsReady(r) && compose.AddressesOf(r).Lease == "" && !leasedAs.IsZero() && leasedAs != reservedAs {
			notes = append(notes, fmt.Sprintf("the reservation is for %s, but the interface's lease is for %s: to reserve the leased address instead, delete KeaReservation6 %s",
				reservedAs.ExternalName(), leasedAs.ExternalName(), r.GetName()))
		}
	}
	slices.Sort(notes)
	return notes
}
