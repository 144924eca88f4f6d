// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/reservation"
	"github.com/vitistack/provider-kea/internal/reservation/apply"
)

// moment is when an observation is made.
type moment bool

// An observation is made before a write, if one is needed, and after it.
const (
	beforeWrite moment = false
	afterWrite  moment = true
)

// setStatus puts an observation into the status of a KeaReservation.
func setStatus(mg *v1alpha1.KeaReservation, o apply.Observation, now time.Time, m moment) {
	mg.Status.AtProvider = atProvider(mg, o, now)
	conditions := []xpv2.Condition{leaseConfirmed(o), replicated(mg, o)}
	if c, ok := ready(mg, o, m); ok {
		conditions = append(conditions, c)
	} else if !lastKnownOf(mg).allowed {
		// A create follows, and the finalizer before it.
		conditions = append(conditions, xpv2.Creating())
	}
	for i := range conditions {
		conditions[i] = conditions[i].WithObservedGeneration(mg.GetGeneration())
	}
	mg.SetConditions(conditions...)
	setWarnings(mg, o)
}

// setWarnings reports settings that Kea honors but that are probably mistakes.
func setWarnings(mg *v1alpha1.KeaReservation, o apply.Observation) {
	reason, messages := v1alpha1.ReasonOptionProblem, o.OptionWarnings
	if reservesRouter(mg, o) {
		reason, messages = v1alpha1.ReasonRouterAddress, slices.Insert(messages, 0, fmt.Sprintf(
			"%s is the address of the subnet's router: choose another spec.forProvider.ipAddress, unless this device is the router", o.Address))
	}
	lifecycle.SetWarnings(&mg.Status.ConditionedStatus, mg.GetGeneration(), reason, messages)
}

// reservesRouter reports whether the address is one of the subnet's routers. The gateway in the
// status covers the time after a start in which the subnet's options have not been read.
func reservesRouter(mg *v1alpha1.KeaReservation, o apply.Observation) bool {
	return o.Address.Is4() && (slices.Contains(o.Options.Routers, o.Address.As4()) || mg.Status.AtProvider.Gateway == o.Address.String())
}

// keepTransitions has conditions that are again as they were before the reconcile keep the time of
// their last transition: a reservation that Kea has lost and got back is no change of the status.
func keepTransitions(mg *v1alpha1.KeaReservation, before []xpv2.Condition) {
	for i, now := range mg.Status.Conditions {
		for _, was := range before {
			if was.Type == now.Type && was.Equal(now) {
				mg.Status.Conditions[i] = was
			}
		}
	}
}

// atProvider returns the reservation in Kea, field by field as Kea returns it. If it is no longer allowed, only its
// subnet and addresses stay, as a sign that there is something in Kea.
func atProvider(mg *v1alpha1.KeaReservation, o apply.Observation, now time.Time) v1alpha1.KeaReservationObservation {
	if last := mg.Status.AtProvider; o.State == reservation.NotAllowed {
		if last.IPAddress == "" && last.HWAddress == "" {
			return v1alpha1.KeaReservationObservation{}
		}
		return v1alpha1.KeaReservationObservation{SubnetID: last.SubnetID, Subnet: last.Subnet, HWAddress: last.HWAddress, IPAddress: last.IPAddress}
	}
	out := v1alpha1.KeaReservationObservation{
		SubnetID: subnetID(firstSubnetID(o.Servers)),
		Lease:    leaseOf(mg.Status.AtProvider.Lease, o.Lease, now),
	}
	if o.Subnet.Prefix.IsValid() {
		out.Subnet = o.Subnet.Prefix.String()
	}
	if o.State == reservation.SubnetNotFound {
		// The last subnet-id identifies the network if its prefix becomes wider or narrower. The
		// prefix from the spec fills the SUBNET column of kubectl.
		out.SubnetID = mg.Status.AtProvider.SubnetID
		if ref, err := subnetOf(mg.Spec.ForProvider); err == nil && ref.Prefix.IsValid() {
			out.Subnet = ref.Prefix.String()
		}
	}
	switch {
	case o.Observed != nil && (!reservation.InfoOf(o.State).Foreign || lifecycle.ObserveOnly(mg)):
		setObserved(&out, o.Observed)
	case o.Observed == nil && awaitsRestore(mg, o):
		found := out
		out = mg.Status.AtProvider
		out.SubnetID, out.Subnet, out.Lease, out.Servers = found.SubnetID, found.Subnet, found.Lease, nil
	}
	out.Gateway, out.DNSServers = subnetOptions(mg.Status.AtProvider, o)
	for _, s := range o.Servers {
		out.Servers = append(out.Servers, v1alpha1.ServerObservation{
			Name: s.Name, SubnetID: subnetID(s.SubnetID), State: serverState(s), Message: bounded(s.Message),
		})
	}
	return out
}

// awaitsRestore reports whether the status must keep a reservation that Kea has lost, because the
// reservation may have to be restored from the status.
func awaitsRestore(mg *v1alpha1.KeaReservation, o apply.Observation) bool {
	if o.State == reservation.SubnetNotFound {
		// After a restart of Kea, the subnet may be restored a moment later. A spec that Kea has
		// accepted is sufficient to restore the reservation then; any other spec may be refused.
		return lastObservedOf(mg) != nil && acceptedOf(mg) == nil
	}
	return o.State == reservation.Pending || len(o.Steps) > 0
}

// lastSeen returns the states of the servers. For a server that has been down since the provider started, it takes the
// last state from the status: if the server had the reservation as it is wanted now, it most likely still has. It is
// read when it returns.
func lastSeen(mg *v1alpha1.KeaReservation, servers []reservation.ServerPlan) []reservation.ServerPlan {
	if mg.GetCondition(xpv2.TypeReady).ObservedGeneration != mg.GetGeneration() {
		return servers
	}
	out := slices.Clone(servers)
	for i, s := range out {
		for _, last := range mg.Status.AtProvider.Servers {
			if s.State == reservation.Unknown && last.Name == s.Name && last.State == v1alpha1.ServerStateReserved && last.SubnetID != nil {
				out[i] = reservation.ServerPlan{
					Name: s.Name, State: reservation.Reserved, Exists: true, Unavailable: true,
					SubnetID: lastSubnetID(last.SubnetID),
				}
			}
		}
	}
	return out
}

// setObserved sets the fields of a reservation.
func setObserved(out *v1alpha1.KeaReservationObservation, r *kea.Reservation) {
	out.HWAddress = lifecycle.Printable(r.Identifier.Value)
	if r.IPAddress.IsValid() {
		out.IPAddress = r.IPAddress.String()
	}
	for _, f := range textFields(out, r) {
		*f.status = lifecycle.Printable(*f.kea)
	}
	out.ClientClasses = lifecycle.AllPrintable(r.ClientClasses)
	for _, o := range r.OptionData {
		out.OptionData = append(out.OptionData, lifecycle.ObservedOption(o))
	}
}

// bounded returns a message that may have text from Kea in it as one line of a bounded length.
func bounded(s string) string { return kea.Printable(s, kea.MaxMessage) }

// subnetOptions returns the gateway and the DNS servers of the subnet. One that is not known now stays as it was,
// if the subnet is the same.
func subnetOptions(last v1alpha1.KeaReservationObservation, o apply.Observation) (gateway string, dnsServers []string) {
	if o.Subnet.ID == 0 {
		return "", nil
	}
	same := last.Subnet == o.Subnet.Prefix.String()
	if !o.Subnet.Prefix.IsValid() { // Kea cannot list its subnets.
		same = lastSubnetID(last.SubnetID) == o.Subnet.ID
	}
	if !same {
		last = v1alpha1.KeaReservationObservation{}
	}
	if o.Options.Routers == nil {
		gateway = last.Gateway
	}
	if o.Options.DNSServers == nil {
		dnsServers = last.DNSServers
	}
	if len(o.Options.Routers) > 0 {
		gateway = netip.AddrFrom4(o.Options.Routers[0]).String()
	}
	for _, a := range o.Options.DNSServers {
		dnsServers = append(dnsServers, netip.AddrFrom4(a).String())
	}
	return gateway, dnsServers
}

// firstSubnetID returns the subnet's id on the first server that has it, also where only the status says
// so (see lastSeen); 0 if none has.
func firstSubnetID(servers []reservation.ServerPlan) uint32 {
	for _, s := range servers {
		if s.SubnetID != 0 {
			return s.SubnetID
		}
	}
	return 0
}

func subnetID(id uint32) *int64 {
	if id == 0 {
		return nil
	}
	v := int64(id)
	return &v
}

// leaseOf returns the device's lease. A renewal is reported only when the end reported before has
// passed: a fleet that renews its leases causes no status writes.
func leaseOf(before *v1alpha1.Lease, l *kea.Lease, now time.Time) *v1alpha1.Lease {
	if l == nil {
		return nil
	}
	out := &v1alpha1.Lease{IPAddress: l.IPAddress.String()}
	ends, finite := l.Expires()
	if !finite {
		return out
	}
	if before != nil && before.IPAddress == out.IPAddress && before.Expires != nil && before.Expires.After(now) && !before.Expires.After(ends) {
		out.Expires = before.Expires
		return out
	}
	out.Expires = &metav1.Time{Time: ends}
	return out
}

func serverState(s reservation.ServerPlan) v1alpha1.ServerState {
	if state := reservation.InfoOf(s.State).Server; state != "" {
		return v1alpha1.ServerState(state)
	}
	if s.Exists {
		return v1alpha1.ServerStateOutOfDate
	}
	return v1alpha1.ServerStateAbsent
}

// ready returns whether the address is reserved, and Kea honors that; false before a write that
// will show.
func ready(mg *v1alpha1.KeaReservation, o apply.Observation, m moment) (xpv2.Condition, bool) {
	info := reservation.InfoOf(o.State)
	switch {
	case lifecycle.ObserveOnly(mg) && o.Observed != nil && o.Observed.IPAddress.IsValid():
		return observeOnlyReady(o), true
	case o.State == reservation.Reserved:
		return reserved(o.Message), true
	case info.Reason != "":
		return lifecycle.Unavailable(info.Reason, joinNonEmpty(": ", o.Message, remedy(mg, o.State))), true
	case o.Ignored != "":
		return lifecycle.Unavailable(string(v1alpha1.ReasonIgnoredByKea), o.Ignored), true
	case o.Observed != nil && o.Observed.IPAddress.IsValid() && acceptsAddress(mg, o.Observed.IPAddress):
		// The address does not differ: it is pinned.
		return reserved(differs(o)), true
	case m == beforeWrite && mayCreate(mg, o):
		return xpv2.Condition{}, false
	default:
		return xpv2.Unavailable().WithMessage(bounded(differs(o))), true
	}
}

// remedy returns the advice for a state. The subnet of a machine's KeaReservation comes from VitiStack: it is of no use
// to correct it here.
func remedy(mg *v1alpha1.KeaReservation, s reservation.State) string {
	if c := metav1.GetControllerOf(mg); s == reservation.SubnetNotFound && c != nil && c.Kind == "NetworkConfiguration" {
		return "add the subnet to Kea, or correct status.ipv4Prefix of the NetworkNamespace that it comes from"
	}
	return reservation.InfoOf(s).Remedy
}

// mayCreate reports whether there is nothing in Kea yet, and the management policies let it be made.
func mayCreate(mg *v1alpha1.KeaReservation, o apply.Observation) bool {
	return !o.Exists && lifecycle.Allows(mg, xpv2.ManagementActionCreate)
}

// observeOnlyReady is the Ready condition of a reservation that is only observed. It says how Kea differs
// from the spec, which other management policies would change.
func observeOnlyReady(o apply.Observation) xpv2.Condition {
	if o.Ignored != "" {
		return lifecycle.Unavailable(string(v1alpha1.ReasonIgnoredByKea), o.Ignored)
	}
	if o.FieldDifference() == "" {
		return reserved("")
	}
	return reserved(differs(o))
}

func differs(o apply.Observation) string {
	if d := o.Difference(); d != "" {
		return "Kea differs: " + d
	}
	return "Kea does not hold it yet"
}

func reserved(message string) xpv2.Condition {
	c := xpv2.Available()
	c.Reason = v1alpha1.ReasonReserved
	return c.WithMessage(bounded(message))
}

func joinNonEmpty(separator string, parts ...string) string {
	var out []string
	for _, p := range parts {
		if p != "" {
			out = append(out, p)
		}
	}
	return strings.Join(out, separator)
}

// acceptsAddress reports whether an address is the one asked for, or none is.
func acceptsAddress(mg *v1alpha1.KeaReservation, a netip.Addr) bool {
	return mg.Spec.ForProvider.IPAddress == "" || mg.Spec.ForProvider.IPAddress == a.String()
}

// leaseConfirmed returns whether the device has the address that is reserved.
func leaseConfirmed(o apply.Observation) xpv2.Condition {
	condition := func(status corev1.ConditionStatus, reason xpv2.ConditionReason, message string) xpv2.Condition {
		return xpv2.Condition{Type: v1alpha1.TypeLeaseConfirmed, Status: status, Reason: reason, LastTransitionTime: metav1.Now()}.WithMessage(bounded(message))
	}
	other := otherLease(o)
	switch {
	case o.State == reservation.NotAllowed:
		return condition(corev1.ConditionUnknown, v1alpha1.ReasonLeasesUnknown, "")
	case !o.LeasesKnown && o.Subnet.ID == 0:
		return condition(corev1.ConditionUnknown, v1alpha1.ReasonLeasesUnknown, "leases cannot be looked up until the subnet is found; see the Ready condition")
	case !o.LeasesKnown:
		return condition(corev1.ConditionUnknown, v1alpha1.ReasonLeasesUnknown, "Kea does not load libdhcp_lease_cmds.so, so leases cannot be looked up")
	case o.Lease == nil && o.Occupant != nil:
		return condition(corev1.ConditionUnknown, occupantReason(o), reservation.Occupied(*o.Occupant))
	case o.Lease == nil:
		return condition(corev1.ConditionUnknown, v1alpha1.ReasonNoActiveLease, "the device has no active lease in the subnet")
	case other != nil && other.ClientID != o.Lease.ClientID:
		// In an order that renewals do not change.
		first, second := *o.Lease, *other
		if second.IPAddress.Less(first.IPAddress) {
			first, second = second, first
		}
		return condition(corev1.ConditionFalse, v1alpha1.ReasonTwoLeases, fmt.Sprintf("the device has two active leases: %s and %s: "+
			"its firmware and its operating system send different client-ids; set match-client-id: false for the subnet in Kea", leaseText(first), leaseText(second)))
	case o.Observed != nil && o.Lease.IPAddress == o.Observed.IPAddress && other == nil:
		return condition(corev1.ConditionTrue, v1alpha1.ReasonLeaseMatches, "")
	case o.Occupant != nil:
		return condition(corev1.ConditionFalse, occupantReason(o), fmt.Sprintf("the device has %s; %s", o.Lease.IPAddress, reservation.Occupied(*o.Occupant)))
	default:
		return condition(corev1.ConditionFalse, v1alpha1.ReasonOtherLease, otherAddress(o))
	}
}

// otherAddress says which address the device has instead of the reserved one, and until when.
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
	case o.State == reservation.Reserved:
		return text + "; it gets the reserved address when it next asks for a lease"
	default:
		return text
	}
}

// notReserved returns an active lease of the device that is not the reserved address; nil if there is
// none.
func notReserved(o apply.Observation) *reservation.ServerLease {
	for i, l := range o.Leases {
		if o.Observed == nil || l.IPAddress != o.Observed.IPAddress {
			return &o.Leases[i]
		}
	}
	return nil
}

// otherLease returns an active lease of the device with another address than its newest one; nil if
// there is none.
func otherLease(o apply.Observation) *kea.Lease {
	for i, l := range o.Leases {
		if o.Lease != nil && l.IPAddress != o.Lease.IPAddress {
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

func leaseText(l kea.Lease) string {
	if l.ClientID == "" {
		return fmt.Sprintf("%s without client-id", l.IPAddress)
	}
	return fmt.Sprintf("%s under client-id %s", l.IPAddress, l.ClientID)
}

// replicated returns whether every server holds the reservation: as wanted, or at all where it is
// only observed.
func replicated(mg *v1alpha1.KeaReservation, o apply.Observation) xpv2.Condition {
	c := xpv2.Condition{Type: v1alpha1.TypeReplicated, Status: corev1.ConditionTrue, LastTransitionTime: metav1.Now(), Reason: v1alpha1.ReasonOnEveryServer}
	if reservation.InfoOf(o.State).Blocked && !lifecycle.ObserveOnly(mg) {
		c.Status, c.Reason = corev1.ConditionUnknown, v1alpha1.ReasonNotReserved
		return c.WithMessage("the spec cannot be applied to any server; see the Ready condition")
	}
	var missing []string
	for _, s := range o.Servers {
		if reservation.InfoOf(s.State).UpToDate || (s.Exists && lifecycle.ObserveOnly(mg)) || (s.State == reservation.SubnetNotFound && o.Subnet.ID != 0) {
			continue // Servers of a hub-and-spoke setup may lack a subnet that others have.
		}
		missing = append(missing, joinNonEmpty(": ", s.Name, s.Message))
	}
	if len(missing) == 0 {
		return c
	}
	c.Status, c.Reason = corev1.ConditionFalse, v1alpha1.ReasonServersMissing
	return c.WithMessage(bounded("not held as wanted by " + strings.Join(missing, "; ")))
}
