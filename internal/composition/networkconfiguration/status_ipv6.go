// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
)

// addIPv6 adds the IPv6 addresses and the condition IPv6Reserved to the result of statusOf. It is
// pure. While reservations are being created, it keeps the last reported values to save a status
// write. It returns when to compute the status again, or 0.
func addIPv6(status *vitistack.NetworkConfigurationStatus, plans []*familyPlan, now time.Time) time.Duration {
	nc := plans[0].situation.Machine
	after := untilCreated(plans, now)
	// After a restart of the provider, the last report is more accurate than "unknown".
	last := meta.FindStatusCondition(nc.Status.Conditions, vitistack.ConditionIPv6Reserved)
	subnetWasMissing := last != nil && last.Reason == vitistack.ReasonIPv6SubnetNotFound
	isStarting := subnetWasMissing && slices.ContainsFunc(plans, (*familyPlan).awaitsFirstRead)

	before := expand.LastReported(nc)
	for _, p := range plans {
		for _, r := range deviceReports(p) {
			if r.leftOut {
				continue
			}
			in := &status.NetworkInterfaces[r.device.Index]
			if after > 0 {
				keepIPv6(in, before[r.device.MAC])
			} else {
				setIPv6(in, &r, p.Assignment.Target, before[r.device.MAC])
			}
		}
	}
	if after == 0 && !isStarting {
		c := ipv6Condition(plans)
		c.Type = vitistack.ConditionIPv6Reserved
		c.ObservedGeneration = nc.Generation
		c.LastTransitionTime = metav1.NewTime(now).Rfc3339Copy()
		meta.SetStatusCondition(&status.Conditions, c)
	}
	return after
}

// awaitsFirstRead reports whether an attachment without KeaReservation6s waits for this process to read
// kea-dhcp6.
func (p *familyPlan) awaitsFirstRead() bool {
	return p.situation.IPv6.Subnet == expand.SubnetUnknown && len(p.situation.Owned) == 0 && !p.otherShard
}

// setIPv6 sets the IPv6 fields of an interface. at and before may be nil.
func setIPv6(in *vitistack.NetworkConfigurationInterface, r *deviceReport, at *expand.Target, before *vitistack.NetworkConfigurationInterface) {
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
		in.IPv6Addresses = before.IPv6Addresses
		in.IPv6Subnet = before.IPv6Subnet
	}
}

// ipv6Condition returns the status, reason and message of the condition IPv6Reserved.
func ipv6Condition(plans []*familyPlan) metav1.Condition {
	var total summary
	var reason string
	for _, p := range plans {
		if c := serverCondition(p); c != nil {
			return *c
		}
		a := p.Assignment
		reports := deviceReports(p)
		a.Guess = "" // The Ready condition reports it.
		total.add(kea.DHCPv6, p.situation.Machine, a, reports)
		reason = cmp.Or(reason, waitingReason(reports))
	}
	problems := slices.Concat(total.wrong, total.waiting)
	out := metav1.Condition{Status: metav1.ConditionTrue, Reason: vitistack.ReasonIPv6Reserved}
	if len(problems) > 0 {
		out = metav1.Condition{Status: metav1.ConditionFalse, Reason: cmp.Or(reason, vitistack.ReasonIPv6NotReserved)}
	}
	out.Message = messageOf(slices.Concat(problems, total.notes), total.reserved, total.all)
	return out
}

// serverCondition returns the condition IPv6Reserved if the state of kea-dhcp6 keeps an attachment
// from getting KeaReservation6s, and nil otherwise.
func serverCondition(p *familyPlan) *metav1.Condition {
	s := p.situation
	at := p.Assignment.Target
	if at == nil || slices.ContainsFunc(s.Owned, func(r expand.Child) bool { return expand.InTarget(r, at) }) {
		return nil
	}
	unreserved := func(status metav1.ConditionStatus, reason, message string) *metav1.Condition {
		return &metav1.Condition{Status: status, Reason: reason, Message: message}
	}
	config := at.Config.Kind + " " + at.Config.Name
	if p.otherShard {
		return unreserved(metav1.ConditionFalse, vitistack.ReasonIPv6NotReserved, fmt.Sprintf(
			"%s of NetworkNamespace %s belongs to another shard: label the provider configurations of all of the machine's networks for the same shard", config, at.Network))
	}
	switch s.IPv6.Subnet {
	case expand.NoDHCPv6:
		return unreserved(metav1.ConditionFalse, vitistack.ReasonIPv6NotReserved, config+" has no spec.dhcp6: add the kea-dhcp6 servers to it")
	case expand.SubnetUnknown:
		return unreserved(metav1.ConditionUnknown, vitistack.ReasonIPv6AwaitingServer, "waiting for kea-dhcp6 to answer: see the status of "+config)
	case expand.SubnetMissing:
		return unreserved(metav1.ConditionFalse, vitistack.ReasonIPv6SubnetNotFound, fmt.Sprintf(
			"kea-dhcp6 has no subnet %s: create a KeaSubnet6, set spec.dhcp6.subnetTemplate in the provider configuration, or correct status.ipv6Prefix of NetworkNamespace %s", at.Subnet, at.Network))
	case expand.SubnetFound:
	}
	return nil
}

// awaitingIPv6Lease returns the message for an interface whose KeaReservation6 waits for a lease.
// The KeaReservation6's own message omits the label and the annotation, without which the
// NetworkConfiguration ignores a KeaReservation6 that the user creates.
func awaitingIPv6Lease(nc *vitistack.NetworkConfiguration, r expand.Child, mac kea.Identifier) string {
	const ownLink = "(on Kea's own link, the subnet must have interface set)"
	if id := expand.IdentifierOf(r); id != mac {
		return fmt.Sprintf("%s is waiting for a DHCPv6 lease for %s %s", mac, id, ownLink)
	}
	return fmt.Sprintf("%s is waiting for a DHCPv6 lease that shows its MAC address %s; if the machine has a lease, "+
		"use a link-layer DUID or relay option 79, or create a KeaReservation6 with the DUID as identifier, the label %s=%s and the annotation %s=%s",
		mac, ownLink, expand.LabelNetworkConfiguration, expand.LabelValue(nc.Name), expand.AnnotationMACAddress, mac)
}

// waitingReason returns the reason of IPv6Reserved for the first interface that waits for a lease or
// a subnet, or "".
func waitingReason(reports []deviceReport) string {
	for i := range reports {
		switch {
		case reports[i].awaitsLease:
			return vitistack.ReasonIPv6AwaitingLease
		case reports[i].lacksSubnet:
			return vitistack.ReasonIPv6SubnetNotFound
		}
	}
	return ""
}

// followIPv6Lease corrects the report of a KeaReservation6 with the leases of its interface.
func (out *deviceReport) followIPv6Lease(s *expand.Situation, r expand.Child, mac kea.Identifier) {
	lease, other := s.LeaseOf(r)
	isReserved := len(out.allReserved) > 0
	leasedAsOther := !other.IsZero()
	isServed := isReserved && !leasedAsOther
	holder := s.DUIDHolder(mac)
	switch {
	case !holder.IsZero() && !isServed:
		*out = deviceReport{
			lease: lease,
			waiting: fmt.Sprintf("%s sends the same DUID as %s, and Kea stores one reservation per DUID and subnet: "+
				"give each interface its own DUID, or enable option 79 on the relay", mac, holder),
		}
	case isReserved && leasedAsOther:
		remedy := "to reserve the leased address instead, delete KeaReservation6 " + r.GetName()
		if s.CanMove(r) {
			// Kea does not record an early renewal of an existing lease (Kea ARM, "Lease Caching").
			remedy = "the reserved address moves to the new DUID at the first regular renewal after the old lease has ended: " +
				"to move it sooner, delete any lease of these two addresses, and restart the machine's DHCPv6 client; " +
				"to delete a lease, replace ADDRESS, and run: " + connection.RefOf(r).LeaseCommand().Delete("ADDRESS")
		}
		*out = deviceReport{
			lease: lease,
			waiting: fmt.Sprintf("%s has leased %s as %s, but %s is reserved for %s; %s",
				mac, lease, other, out.allReserved[0], expand.IdentifierOf(r), remedy),
		}
	case out.lease != "":
		out.lease = lease
	}
}
