// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"cmp"
	"errors"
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
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/vitistack"
)

// maxProblems is how many problems a message lists.
const maxProblems = 8

// statusOf returns the status that a NetworkConfiguration should have. It is pure,
// and changes what is there: the conditions of other controllers stay, and so
// does the time of creation. held says which removals are held, if any.
func statusOf(s *situation, p plan, failed map[kea.Identifier]error, held string, now time.Time) vitistack.NetworkConfigurationStatus {
	out := *s.nc.Status.DeepCopy()
	if out.Created.IsZero() {
		out.Created = metav1.NewTime(now).Rfc3339Copy()
	}

	reports := deviceReports(s, p, failed)
	out.NetworkInterfaces = interfaceStatuses(s, p.assignment, reports)

	total := summarize(s.nc, p.assignment, reports)
	condition := metav1.Condition{
		Type:               vitistack.ConditionReady,
		Status:             metav1.ConditionFalse,
		ObservedGeneration: s.nc.Generation,
		LastTransitionTime: metav1.NewTime(now).Rfc3339Copy(),
	}
	switch {
	// Readers give up on a machine in phase Error, so it is for what does not pass
	// unless a user corrects it, and leaves nothing to be done.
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
	out.Message = messageOf(problems, total.reserved, len(reports))
	condition.Message = out.Message
	meta.SetStatusCondition(&out.Conditions, condition)
	return withRemovalsHeld(out, s.nc.Generation, held, now)
}

// withRemovalsHeld returns a status that says which removals are held, if any. It
// changes nothing else.
func withRemovalsHeld(out vitistack.NetworkConfigurationStatus, generation int64, held string, now time.Time) vitistack.NetworkConfigurationStatus {
	out.Conditions = slices.Clone(out.Conditions)
	if held == "" {
		meta.RemoveStatusCondition(&out.Conditions, conditionRemovalsHeld)
		return out
	}
	meta.SetStatusCondition(&out.Conditions, metav1.Condition{
		Type: conditionRemovalsHeld, Status: metav1.ConditionTrue, Reason: reasonTooMany, Message: held,
		ObservedGeneration: generation, LastTransitionTime: metav1.NewTime(now).Rfc3339Copy(),
	})
	return out
}

// A summary has the problems of a NetworkConfiguration's interfaces.
type summary struct {
	// wrong has mistakes that a user has to correct before anything can be done.
	wrong []string
	// waiting has problems that pass, or do not concern all interfaces.
	waiting []string
	// notes do not decide the phase. One is about each interface that is none of Ethernet, if others are.
	notes []string
	// reserved is how many interfaces have their address reserved.
	reserved int
}

// summarize returns the summary of the reports, which are in the order of the interfaces.
func summarize(nc *vitistack.NetworkConfiguration, c assignment, reports []deviceReport) summary {
	out := summary{}
	if c.wrong != "" {
		out.wrong = append(out.wrong, c.wrong)
	}
	if c.waiting != "" {
		out.waiting = append(out.waiting, c.waiting)
	}
	if c.guess != "" {
		out.notes = append(out.notes, c.guess)
	}
	for i, r := range reports {
		name := nc.Spec.NetworkInterfaces[i].Name
		if name == "" {
			name = fmt.Sprintf("networkInterfaces[%d]", i)
		}
		if r.reserved != "" {
			out.reserved++
			if r.lease != "" && r.lease != r.reserved {
				out.notes = append(out.notes, fmt.Sprintf("%s: it has %s, and %s is reserved: see LeaseConfirmed of its KeaReservation", name, r.lease, r.reserved))
			}
		}
		switch {
		case r.foreign && len(macsOf(nc)) > 0:
			out.notes = append(out.notes, name+": "+r.invalid)
		case r.invalid != "":
			out.wrong = append(out.wrong, name+": "+r.invalid)
		// Without a target, the one reason for all is enough.
		case r.waiting != "" && c.target != nil:
			out.waiting = append(out.waiting, name+": "+r.waiting)
		}
	}
	return out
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

// interfaceStatuses returns the status of each interface, in their order.
func interfaceStatuses(s *situation, c assignment, reports []deviceReport) []vitistack.NetworkConfigurationInterface {
	if len(reports) == 0 {
		return nil
	}
	before := lastReported(s.nc)
	out := make([]vitistack.NetworkConfigurationInterface, len(reports))
	for i, d := range devicesOf(s.nc) {
		prefix := prefixOf(s, c, d, before[d.mac])
		if reports[i].subnet != "" {
			prefix = oldPrefix(reports[i].subnet, before[d.mac])
		}
		out[i] = interfaceStatus(&s.nc.Spec.NetworkInterfaces[i], reports[i], prefix, before[d.mac])
	}
	return out
}

// lastReported returns the interfaces of a NetworkConfiguration's current status,
// by device.
func lastReported(nc *vitistack.NetworkConfiguration) map[kea.Identifier]*vitistack.NetworkConfigurationInterface {
	out := map[kea.Identifier]*vitistack.NetworkConfigurationInterface{}
	for i := range nc.Status.NetworkInterfaces {
		in := &nc.Status.NetworkInterfaces[i]
		if mac, err := kea.ParseHWAddress(in.MacAddress); err == nil {
			out[mac] = in
		}
	}
	return out
}

// prefixOf returns the prefix that an interface is in. While the network is not
// known, it is the last reported one, or that of its reservation.
func prefixOf(s *situation, c assignment, d device, before *vitistack.NetworkConfigurationInterface) string {
	if c.target != nil {
		return c.target.prefix
	}
	if before != nil && before.IPv4Subnet != "" {
		return before.IPv4Subnet
	}
	if d.mac.IsZero() {
		return ""
	}
	if r, _ := ownReservations(s, nil, d.mac); r != nil {
		return r.Spec.ForProvider.Subnet
	}
	return ""
}

// oldPrefix returns the prefix of a subnet that a device is still in: as it was
// reported before, which may be with host bits.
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
	// lease is the address that the device has, and reserved the one that Kea has reserved for it. Each is
	// empty if there is none, or that is not certain.
	lease, reserved string

	// keep means that the address that was last reported may still be right: the
	// problem says nothing about it.
	keep bool

	// subnet is that of the KeaReservation that the report is about, if it is not the
	// wanted one: the device has not moved yet.
	subnet string

	// gateway and nameservers of the subnet, if Kea has them.
	gateway     string
	nameservers []string

	// invalid says why the interface's hardware address cannot be used. It is a mistake, unless the interface
	// is foreign: none of Ethernet, such as one of InfiniBand, which Kea does not serve.
	invalid string
	foreign bool

	// waiting is the reason why the device has no reservation yet; "" if it has one.
	waiting string
}

// deviceReports returns a report for each interface, in their order. failed has
// the error of each device whose KeaReservation could not be applied.
func deviceReports(s *situation, p plan, failed map[kea.Identifier]error) []deviceReport {
	devices := devicesOf(s.nc)
	out := make([]deviceReport, len(devices))
	for i, d := range devices {
		switch {
		case d.err != nil:
			length, ok := errors.AsType[*kea.LengthError](d.err)
			out[i] = deviceReport{invalid: d.err.Error(), foreign: ok && length.Bytes >= eui64Bytes}
		case d.mac.IsZero():
			out[i] = deviceReport{waiting: "it has no hardware address yet"}
		default:
			out[i] = macReport(s, p, d.mac, failed[d.mac])
		}
	}
	return out
}

// eui64Bytes is how long the shortest hardware address is that is none of Ethernet. One that is shorter is mistyped.
const eui64Bytes = 8

func macReport(s *situation, p plan, mac kea.Identifier, failed error) deviceReport {
	here, old := ownReservations(s, p.assignment.target, mac)
	r := targetReport(s, p, here, mac, failed)
	if r.reserved != "" || old == nil {
		return r
	}
	before := reservationReport(s, old, mac)
	if r.lease != "" && r.lease != before.reserved {
		return r
	}
	// Until the device has an address in its new place, it has the one of the old
	// place.
	before.waiting, before.subnet = r.waiting, old.Spec.ForProvider.Subnet
	return before
}

// targetReport returns a report of a device in its target, where it has a
// KeaReservation or nil.
func targetReport(s *situation, p plan, here *v1alpha1.KeaReservation, mac kea.Identifier, failed error) deviceReport {
	if h, ok := p.blocked[mac]; ok {
		return deviceReport{keep: !s.showsAddressOfOther(p.assignment.target, mac), waiting: h.message}
	}
	if here == nil {
		r := deviceReport{keep: true, waiting: beingMade(mac)}
		if failed != nil {
			r.waiting = failed.Error()
		}
		return r
	}
	return reservationReport(s, here, mac)
}

// showsAddressOfOther reports whether the last status has, for a device, the address that Kea has reserved for
// another machine of the same hardware address.
func (s *situation) showsAddressOfOther(at *target, mac kea.Identifier) bool {
	other, shown := s.firstOther(at, mac), lastReported(s.nc)[mac]
	return other != nil && shown != nil && slices.Contains(shown.IPv4Addresses, other.Status.AtProvider.IPAddress)
}

// ownReservations returns the KeaReservation that a NetworkConfiguration controls
// for a device in its target, and one in another place that may have an address; nil
// for one that is not there. Each place will do while the wanted one is not known.
func ownReservations(s *situation, at *target, mac kea.Identifier) (here, old *v1alpha1.KeaReservation) {
	own := slices.DeleteFunc(slices.Clone(s.owned), func(r *v1alpha1.KeaReservation) bool { return hwAddressOf(r) != mac })
	byPrecedence(own)
	for _, r := range own {
		switch {
		case at == nil || inTarget(r, at):
			if here == nil {
				here = r
			}
		case old == nil && mayHaveAddress(r):
			old = r
		}
	}
	return here, old
}

// notReserved are the reasons for which Kea has no address reserved for the
// device here, for anyone.
var notReserved = []xpv2.ConditionReason{
	v1alpha1.ReasonAddressConflict,
	v1alpha1.ReasonAddressNotInSubnet,
}

// reservedNotReady are the reasons for which Kea has a reservation that it
// honours, though not all of it is as wanted.
var reservedNotReady = []xpv2.ConditionReason{
	v1alpha1.ReasonOpaqueOption,
	v1alpha1.ReasonRefused,
}

// reservationReport returns the report of a device that has a KeaReservation. Other components copy the addresses
// into the Machine's status: none that may be in use gets lost.
func reservationReport(s *situation, r *v1alpha1.KeaReservation, mac kea.Identifier) deviceReport {
	in, ready := r.Status.AtProvider, r.GetCondition(xpv2.TypeReady)
	unsynced := r.GetCondition(xpv2.TypeSynced).Status == corev1.ConditionFalse
	out := deviceReport{gateway: in.Gateway, nameservers: in.DNSServers, waiting: conditionText(r, mac, ready)}
	if in.Lease != nil {
		// When it ends is not looked at: renewals are not reported, so that they cause no writes.
		out.lease = in.Lease.IPAddress
	}
	switch {
	case isReady(r) && in.IPAddress != "":
		out.reserved, out.waiting = in.IPAddress, ""
	case ready.Reason == v1alpha1.ReasonAwaitingLease:
		out.waiting = fmt.Sprintf("%s waits for its DHCP lease", mac)
	case slices.Contains(notReserved, ready.Reason):
		out.keep = in.Lease != nil
	case slices.Contains(reservedNotReady, ready.Reason) && !unsynced:
		// Empty if Kea has nothing: what was reported before is then wrong.
		out.reserved = in.IPAddress
	case unsynced:
		// Most often its message is about a server that cannot be reached, and differs each time.
		// Each change of our message would be a write that notifies the status's readers, so our
		// message only refers to that message.
		out.keep, out.waiting = true, fmt.Sprintf("%s: KeaReservation %s cannot be synced, see its condition Synced", mac, r.Name)
	default:
		out.keep = true
	}
	if out.reserved == "" && s.isContested(r, mac) {
		// The lease may be that of the other machine.
		out.lease, out.keep = "", true
	}
	return out
}

// conditionText returns the message of a KeaReservation's condition.
func conditionText(r *v1alpha1.KeaReservation, mac kea.Identifier, c xpv2.Condition) string {
	switch {
	case c.Message != "":
		return fmt.Sprintf("%s: %s", mac, c.Message)
	case c.Reason != "" && c.Reason != xpv2.ReasonCreating:
		return fmt.Sprintf("%s: KeaReservation %s is not ready: %s", mac, r.Name, c.Reason)
	}
	return beingMade(mac)
}

// beingMade is the message from before a KeaReservation exists until Kea has the reservation.
// Messages for the steps in between would each be a write that notifies the status's readers.
func beingMade(mac kea.Identifier) string { return fmt.Sprintf("%s gets its reservation", mac) }

// How long the first status of a NetworkConfiguration may wait for its reservations: for one that
// the provider has been at, and for one that is in its queue, where nothing can be said of it. A
// whole fleet that is created together may take that long, and to report each of them twice would
// make it longer.
const (
	quietWhileMade   = time.Minute
	quietWhileQueued = 30 * time.Minute
)

// untilWorthReporting returns how long the status of a NetworkConfiguration is not worth a write
// yet: it has none, and all that is missing are reservations that are being made, which most often
// takes a second. 0 if it is worth one.
func untilWorthReporting(s *situation, p plan, now time.Time) time.Duration {
	if s.nc.Status.Phase != "" || p.assignment.target == nil {
		return 0
	}
	rest := time.Duration(0)
	devices := devicesOf(s.nc)
	for i, r := range deviceReports(s, p, nil) {
		switch {
		case r.invalid != "" || r.waiting != "" && r.waiting != beingMade(devices[i].mac):
			return 0
		case r.waiting != "":
			here, _ := ownReservations(s, p.assignment.target, devices[i].mac)
			rest = max(rest, untilOverdue(here, now))
		}
	}
	return rest
}

// untilOverdue returns how long a KeaReservation that is being made, or nil if it is not seen yet,
// may take before the status mentions it.
func untilOverdue(r *v1alpha1.KeaReservation, now time.Time) time.Duration {
	if r == nil {
		return quietWhileMade
	}
	quiet := quietWhileMade
	if len(r.Status.Conditions) == 0 {
		quiet = quietWhileQueued
	}
	return min(quiet, quiet-now.Sub(r.CreationTimestamp.Time))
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
	case len(before.IPv4Addresses) > 0 && !isInside(before.IPv4Addresses[0], prefix):
		// It is not known to be in its new network yet.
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
	// If Kea has none, the user may have set it in the spec.
	out.IPv4Gateway = cmp.Or(out.IPv4Gateway, in.IPv4Gateway)
	if len(out.DNS) == 0 {
		out.DNS = in.DNS
	}
	return out
}
