// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	crds "github.com/vitistack/crds/pkg/v1alpha1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/controller/keareservation"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
)

// maxProblems is the maximum number of problems that a status message lists.
const maxProblems = 8

// statusOf computes the status of a NetworkConfiguration from the IPv4 plans of its attachments. It
// is pure, and preserves the creation time and other controllers' conditions. held is the message
// about held removals, if any.
func statusOf(plans []*familyPlan, held string, now time.Time) vitistack.NetworkConfigurationStatus {
	nc := plans[0].situation.Machine
	out := *nc.Status.DeepCopy()
	if out.Created.IsZero() {
		out.Created = metav1.NewTime(now).Rfc3339Copy()
	}

	var total summary
	out.NetworkInterfaces = nil
	if n := len(nc.Spec.NetworkInterfaces); n > 0 {
		out.NetworkInterfaces = make([]vitistack.NetworkConfigurationInterface, n)
	}
	for _, p := range plans {
		if !p.Assignment.Ours {
			total.notes = append(total.notes, keepInterfaces(out.NetworkInterfaces, p.situation)...)
			continue
		}
		reports := deviceReports(p)
		setInterfaces(out.NetworkInterfaces, p.situation, p.Assignment, reports)
		total.add(kea.DHCPv4, nc, p.Assignment, reports)
	}

	condition := metav1.Condition{
		Type:               vitistack.ConditionReady,
		Status:             metav1.ConditionFalse,
		ObservedGeneration: nc.Generation,
		LastTransitionTime: metav1.NewTime(now).Rfc3339Copy(),
	}
	switch {
	// Consumers give up on a machine in phase Error, so use it only for mistakes that the user must
	// correct.
	case len(total.wrong) > 0:
		out.Phase, out.Status = vitistack.PhaseError, vitistack.StatusFailed
		condition.Reason = vitistack.ReasonError
	case len(total.waiting) > 0:
		out.Phase, out.Status = vitistack.PhaseReconciling, vitistack.StatusInProgress
		condition.Reason = vitistack.ReasonReconciling
	default:
		out.Phase, out.Status = vitistack.PhaseReady, vitistack.StatusSuccess
		condition.Status, condition.Reason = metav1.ConditionTrue, vitistack.ReasonConfigured
	}
	problems := slices.Concat(total.wrong, total.waiting, total.notes)
	if held != "" {
		problems = append(problems, held)
	}
	out.Message = messageOf(problems, total.reserved, total.all)
	condition.Message = out.Message
	meta.SetStatusCondition(&out.Conditions, condition)
	return withRemovalsHeld(out, nc.Generation, held, now)
}

// withRemovalsHeld returns the status with the RemovalsHeld condition set, or removed if held is
// empty.
func withRemovalsHeld(out vitistack.NetworkConfigurationStatus, generation int64, held string, now time.Time) vitistack.NetworkConfigurationStatus {
	out.Conditions = slices.Clone(out.Conditions)
	if held == "" {
		meta.RemoveStatusCondition(&out.Conditions, expand.ConditionRemovalsHeld)
		return out
	}
	meta.SetStatusCondition(&out.Conditions, metav1.Condition{
		Type: expand.ConditionRemovalsHeld, Status: metav1.ConditionTrue, Reason: reasonTooMany, Message: held,
		ObservedGeneration: generation, LastTransitionTime: metav1.NewTime(now).Rfc3339Copy(),
	})
	return out
}

// A summary collects the problems of a NetworkConfiguration's interfaces.
type summary struct {
	// wrong lists mistakes that the user must correct.
	wrong []string
	// waiting lists problems that are temporary or affect only some interfaces.
	waiting []string
	// notes do not affect the phase. An example is a non-Ethernet interface on a machine that also
	// has Ethernet interfaces.
	notes []string
	// all counts the interfaces, and reserved counts the interfaces with a reserved address.
	all, reserved int
}

// add adds the reports of an attachment.
func (out *summary) add(family kea.Family, nc *vitistack.NetworkConfiguration, c expand.Assignment, reports []deviceReport) {
	out.all += len(reports)
	if c.Wrong != "" && !slices.Contains(out.wrong, c.Wrong) { // A mistake in the spec affects every attachment.
		out.wrong = append(out.wrong, c.Wrong)
	}
	if c.Waiting != "" {
		out.waiting = append(out.waiting, c.Waiting)
	}
	if c.Guess != "" {
		out.notes = append(out.notes, c.Guess)
	}
	if c.Ignored != "" {
		out.notes = append(out.notes, c.Ignored)
	}
	for _, r := range reports {
		name := interfaceName(nc, r.device.Index)
		if r.reserved != "" {
			out.reserved++
			if r.hasOtherLease() {
				out.notes = append(out.notes, fmt.Sprintf("%s: the leased address %s differs from the reserved address %s: see the %s's LeaseConfirmed condition",
					name, r.lease, r.reserved, expand.KindOf(family)))
			}
		}
		switch {
		case r.foreign && len(expand.MACsOf(nc)) > 0:
			out.notes = append(out.notes, name+": "+r.invalid)
		case r.invalid != "":
			out.wrong = append(out.wrong, name+": "+r.invalid)
		// Without a target, the assignment's message already covers every interface.
		case r.waiting != "" && c.Target != nil:
			out.waiting = append(out.waiting, name+": "+r.waiting)
		}
	}
}

// interfaceName returns the name of an interface for messages.
func interfaceName(nc *vitistack.NetworkConfiguration, i int) string {
	if name := nc.Spec.NetworkInterfaces[i].Name; name != "" {
		return name
	}
	return fmt.Sprintf("networkInterfaces[%d]", i)
}

func messageOf(problems []string, reserved, all int) string {
	if len(problems) == 0 {
		if all == 0 {
			return "no network interfaces, nothing to reserve"
		}
		return fmt.Sprintf("reserved in Kea: %d of %d", reserved, all)
	}
	if more := len(problems) - maxProblems; more > 0 {
		problems = append(slices.Clone(problems[:maxProblems]), fmt.Sprintf("and %d more", more))
	}
	message := strings.Join(problems, "; ")
	if reserved > 0 {
		message = fmt.Sprintf("reserved in Kea: %d of %d; %s", reserved, all, message)
	}
	return message
}

// setInterfaces sets the status of an attachment's interfaces in all, which is in spec order.
func setInterfaces(all []vitistack.NetworkConfigurationInterface, s *expand.Situation, c expand.Assignment, reports []deviceReport) {
	before := expand.LastReported(s.Machine)
	for _, r := range reports {
		d := r.device
		prefix := prefixOf(s, c, d, before[d.MAC])
		if r.subnet != "" {
			prefix = oldPrefix(r.subnet, before[d.MAC])
		}
		all[d.Index] = interfaceStatus(&s.Machine.Spec.NetworkInterfaces[d.Index], r, prefix, before[d.MAC])
	}
}

// keepInterfaces is setInterfaces for a network that Kea does not serve. It keeps what another
// provider has reported, and returns a note for each interface.
func keepInterfaces(all []vitistack.NetworkConfigurationInterface, s *expand.Situation) (notes []string) {
	a, before := s.Attachment(), expand.LastReported(s.Machine)
	for _, d := range a.Devices {
		in, out := &s.Machine.Spec.NetworkInterfaces[d.Index], &all[d.Index]
		if last := before[d.MAC]; last != nil {
			*out = *last
		}
		out.Name, out.MacAddress, out.Vlan = in.Name, in.MacAddress, in.Vlan
		notes = append(notes, fmt.Sprintf("%s gets no reservation, because Kea does not serve NetworkNamespace %s", interfaceName(s.Machine, d.Index), a.Network.Name))
	}
	return notes
}

// prefixOf returns the prefix of an interface's subnet. While the target is unknown, it falls back
// to the last reported prefix, and then to the subnet of the KeaReservation.
func prefixOf(s *expand.Situation, c expand.Assignment, d expand.Device, before *vitistack.NetworkConfigurationInterface) string {
	if c.Target != nil {
		return c.Target.Prefix
	}
	if before != nil && before.IPv4Subnet != "" {
		return before.IPv4Subnet
	}
	if d.MAC.IsZero() {
		return ""
	}
	if r, _ := ownReservations(s, nil, d.MAC); r != nil {
		return expand.AddressesOf(r).Subnet
	}
	return ""
}

// oldPrefix returns the prefix of a subnet that a device has not left yet. It keeps the previously
// reported spelling, which may include host bits.
func oldPrefix(subnet string, before *vitistack.NetworkConfigurationInterface) string {
	if before != nil {
		if p, err := netip.ParsePrefix(before.IPv4Subnet); err == nil && p.Masked().String() == subnet {
			return before.IPv4Subnet
		}
	}
	return subnet
}

// A deviceReport is the state of one device for the status.
type deviceReport struct {
	device expand.Device

	// lease is the device's leased address, and reserved is its reserved address. Each is empty if
	// absent or uncertain.
	lease, reserved string

	// allReserved lists reserved and the further addresses that a KeaReservation6 may have.
	allReserved []string

	// reason is the reason of the KeaReservation's Ready condition.
	reason xpv2.ConditionReason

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

	// waiting explains why the device has no reservation yet. It is empty once it has one.
	waiting string

	// otherIdentifier means that the device's DHCPv6 lease is not for the reserved identifier.
	otherIdentifier bool
}

// hasOtherLease reports whether the device has leased an address that is not reserved for it.
func (r *deviceReport) hasOtherLease() bool {
	return r.lease != "" && !slices.Contains(r.allReserved, r.lease)
}

// deviceReports returns one report for each interface of a plan's attachment, in spec order.
func deviceReports(p *familyPlan) []deviceReport {
	devices := p.situation.Attachment().Devices
	out := make([]deviceReport, len(devices))
	for i, d := range devices {
		switch {
		case d.Err != nil:
			out[i] = deviceReport{invalid: d.Err.Error(), foreign: d.IsOtherLink()}
		case d.MAC.IsZero():
			out[i] = deviceReport{waiting: "waiting for macAddress to be set"}
		default:
			out[i] = macReport(p.situation, p.AttachmentPlan, d.MAC, p.failed[d.MAC])
		}
		out[i].device = d
	}
	return out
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
	before.waiting, before.reason, before.subnet = r.waiting, r.reason, expand.AddressesOf(old).Subnet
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
	return reservationReport(s, here, mac)
}

// showsAddressOfOther reports whether the last status shows an address that Kea has reserved for
// another machine with the same hardware address.
func showsAddressOfOther(s *expand.Situation, at *expand.Target, mac kea.Identifier) bool {
	other, shown := s.FirstOther(at, mac), expand.LastReported(s.Machine)[mac]
	return other != nil && shown != nil && slices.ContainsFunc(expand.AddressesOf(other.Child).Reserved, func(address string) bool {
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
	in, past, ready := expand.AddressesOf(r), expand.PastOf(r), r.GetCondition(xpv2.TypeReady)
	unsynced := r.GetCondition(xpv2.TypeSynced).Status == corev1.ConditionFalse
	// The lease's expiry is ignored because it can be stale: renewals are not written to the status.
	out := deviceReport{lease: in.Lease, reason: ready.Reason, waiting: conditionText(r, mac, ready)}
	out.gateway, out.nameservers = subnetOptionsOf(r)
	switch {
	case expand.IsReady(r) && len(in.Reserved) > 0:
		out.allReserved, out.waiting = in.Reserved, ""
	case ready.Reason == v1alpha1.ReasonAwaitingLease && s.IPv6 != nil:
		out.waiting = awaitingIPv6Lease(s.Machine, r, mac)
	case ready.Reason == v1alpha1.ReasonAwaitingLease:
		out.waiting = fmt.Sprintf("%s is waiting for a DHCP lease", mac)
	case past.Obstacle == decide.OtherOwner && expand.IdentifierOf(r) != mac:
		// Cloned machines can share a DUID, so the lease may belong to the other machine.
		out.lease = ""
	case !unsynced && (ready.Reason == v1alpha1.ReasonNoFreeAddress || ready.Reason == v1alpha1.ReasonAwaitingServer):
		// The message refers to fields of the KeaReservation, so name that resource.
		out.keep = ready.Reason == v1alpha1.ReasonAwaitingServer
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
		out.keep, out.waiting = true, fmt.Sprintf("%s: %s %s is not synced: see its Synced condition", mac, expand.KindOf(s.Family()), r.GetName())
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
		out.lease, out.keep = "", true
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

// conditionText returns the message of a KeaReservation's condition.
func conditionText(r expand.Child, mac kea.Identifier, c xpv2.Condition) string {
	switch {
	case c.Message != "":
		return fmt.Sprintf("%s: %s", mac, c.Message)
	case c.Reason != "" && c.Reason != xpv2.ReasonCreating:
		return fmt.Sprintf("%s: %s %s is not ready: %s", mac, expand.KindOf(keareservation.Parse(r).Family), r.GetName(), c.Reason)
	}
	return creatingMessage(mac)
}

// creatingMessage is the single message used from before the KeaReservation exists until Kea has the
// reservation. A message for each intermediate step would cost a status write.
func creatingMessage(mac kea.Identifier) string {
	return fmt.Sprintf("%s is waiting for its reservation to be created", mac)
}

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
		s, at := p.situation, p.Assignment.Target
		if at == nil || p.err != nil || s.IPv6 != nil && s.IPv6.Subnet != expand.SubnetFound {
			return 0
		}
		for _, r := range deviceReports(p) {
			switch {
			case r.invalid != "" || r.waiting != "" && r.waiting != creatingMessage(r.device.MAC):
				return 0
			case r.waiting != "":
				here, _ := ownReservations(s, at, r.device.MAC)
				rest = max(rest, untilOverdue(here, now))
			}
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
	if r.GetCondition(xpv2.TypeReady).Reason == "" && r.GetCondition(xpv2.TypeSynced).Reason == "" {
		quiet = quietWhileQueued
	}
	return min(quiet, quiet-now.Sub(r.GetCreationTimestamp().Time))
}

// interfaceStatus returns the status of an interface. before is the last reported status of the same device.
func interfaceStatus(in *crds.NetworkConfigurationInterface, r deviceReport, prefix string, before *vitistack.NetworkConfigurationInterface) vitistack.NetworkConfigurationInterface {
	out := vitistack.NetworkConfigurationInterface{}
	out.Name, out.MacAddress, out.Vlan = in.Name, in.MacAddress, in.Vlan
	out.IPv4Subnet, out.IPv4Gateway, out.DNS = prefix, r.gateway, r.nameservers

	address := cmp.Or(r.lease, r.reserved)
	switch {
	case address != "":
		out.IPv4Addresses = []string{address}
	case !r.keep || before == nil:
	case len(before.IPv4Addresses) > 0 && !expand.IsInside(before.IPv4Addresses[0], prefix):
		// The device is not known to have joined its new network yet.
		out.IPv4Addresses, out.IPv4Subnet, out.IPv4Gateway, out.DNS = before.IPv4Addresses, before.IPv4Subnet, before.IPv4Gateway, before.DNS
	case len(before.IPv4Addresses) > 0 || before.IPv4Subnet == prefix:
		out.IPv4Addresses, out.IPv4Gateway = before.IPv4Addresses, cmp.Or(out.IPv4Gateway, before.IPv4Gateway)
		if len(out.DNS) == 0 {
			out.DNS = before.DNS
		}
	}
	if address != "" && address == r.reserved {
		out.DHCPReserved, out.IPAllocated = true, true
		out.AllocationMethod = vitistack.AllocationMethodDHCP
	}
	// Fall back to the values in the spec if Kea has none.
	out.IPv4Gateway = cmp.Or(out.IPv4Gateway, in.IPv4Gateway)
	if len(out.DNS) == 0 {
		out.DNS = in.DNS
	}
	return out
}
