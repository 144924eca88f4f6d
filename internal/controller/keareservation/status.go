// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/convert"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/apply"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// moment tells whether an observation precedes or follows a write.
type moment bool

// Values of moment.
const (
	beforeWrite moment = false
	afterWrite  moment = true
)

// setStatus puts an observation into the status of a resource.
func setStatus(mg lifecycle.Resource, o apply.Observation, now time.Time, m moment) {
	convert.SetStatus(mg, atProvider(mg, o, now))
	conditions := []xpv2.Condition{leaseConfirmed(o), replicated(mg, o)}
	if c, ok := ready(mg, o, m); ok {
		conditions = append(conditions, c)
	} else if !lastKnownOf(mg).allowed {
		// The reconciler adds the finalizer next, and then calls Create.
		conditions = append(conditions, xpv2.Creating())
	}
	for i := range conditions {
		conditions[i] = conditions[i].WithObservedGeneration(mg.GetGeneration())
	}
	mg.SetConditions(conditions...)
	setWarnings(mg, o)
}

// setWarnings reports settings that Kea honors but that are probably mistakes.
func setWarnings(mg lifecycle.Resource, o apply.Observation) {
	var reasons []xpv2.ConditionReason
	var messages []string
	add := func(reason xpv2.ConditionReason, message string) {
		reasons, messages = append(reasons, reason), append(messages, message)
	}
	if reservesRouter(mg, o) {
		add(v1alpha1.ReasonRouterAddress, fmt.Sprintf(
			"%s is the address of the subnet's router: choose another spec.forProvider.ipAddress, unless this device is the router", o.Address))
	}
	if lost := convert.StatusOf(mg).LostOptions; len(lost) > 0 {
		add(v1alpha1.ReasonOptionProblem, lifecycle.LossMessage("reservation", lost))
	}
	for _, w := range o.Cautions {
		add(xpv2.ConditionReason(w.Reason), w.Message)
	}
	lifecycle.SetWarnings(mg, cmp.Or(reasons...), messages)
}

// reservesRouter reports whether the address is one of the subnet's routers. The gateway in the
// status covers the time after a start in which the subnet's options have not been read.
func reservesRouter(mg lifecycle.Resource, o apply.Observation) bool {
	return o.Address.Is4() && (slices.Contains(o.Options.Routers, o.Address.As4()) || convert.StatusOf(mg).Gateway == o.Address.String())
}

// keepTransitions keeps the last transition time of conditions that are the same as before the
// reconcile. Restoring a lost reservation therefore does not change the status.
func keepTransitions(mg lifecycle.Resource, before []xpv2.Condition) {
	for i, now := range convert.ConditionsOf(mg).Conditions {
		for _, was := range before {
			if was.Type == now.Type && was.Equal(now) {
				convert.ConditionsOf(mg).Conditions[i] = was
			}
		}
	}
}

// atProvider returns the reservation as Kea reports it. If the resource has lost access to its
// subnet, only the subnet and the addresses remain, to show that Kea still has a reservation.
func atProvider(mg lifecycle.Resource, o apply.Observation, now time.Time) convert.ReservationStatus {
	var out convert.ReservationStatus
	last := convert.StatusOf(mg)
	if o.State == decide.NotAllowed {
		if wasInKea(mg) {
			out.SubnetID, out.Subnet, out.HWAddress, out.Identifier = last.SubnetID, last.Subnet, last.HWAddress, last.Identifier
			out.IPAddress, out.MoreAddresses = last.IPAddress, last.MoreAddresses
		}
		return out
	}
	out.SubnetID = subnetID(firstSubnetID(o.Servers))
	if o.Subnet.Prefix.IsValid() {
		out.Subnet = o.Subnet.Prefix.String()
	}
	if o.State == decide.SubnetNotFound {
		// The last subnet-id identifies the network if its prefix becomes wider or narrower. The
		// prefix from the spec fills the SUBNET column of kubectl.
		out.SubnetID = last.SubnetID
		if ref, err := convert.SubnetOf(mg); err == nil && ref.Prefix.IsValid() {
			out.Subnet = ref.Prefix.String()
		}
	}
	switch {
	case o.Observed == nil && awaitsRestore(mg, o), wasReloaded(mg, o):
		found := out
		out = last
		out.SubnetID, out.Subnet, out.Servers = found.SubnetID, found.Subnet, nil
		if acceptedOf(mg) != nil {
			out.LostAtGeneration = mg.GetGeneration()
		}
	case o.Observed != nil && (!decide.InfoOf(o.State).Foreign || lifecycle.ObserveOnly(mg)):
		convert.SetReservationStatus(&out, o.Observed)
	}
	out.Lease, out.LeaseDUID = leaseOf(last.Lease, o.Lease, now), ""
	if o.Lease != nil {
		out.LeaseDUID = convert.Printable(o.Lease.DUID)
	}
	out.LostOptions = nil
	for _, name := range o.LostOptions {
		out.LostOptions = append(out.LostOptions, bounded(name))
	}
	out.AddressShortage = shortageStatus(o.Shortage)
	out.Gateway, out.DNSServers = subnetOptions(last.KeaReservationObservation, o)
	for _, s := range o.Servers {
		out.Servers = append(out.Servers, v1alpha1.ServerObservation{
			Name: s.Name, SubnetID: subnetID(s.SubnetID), State: serverState(s), Message: bounded(s.Message),
		})
	}
	return out
}

// awaitsRestore reports whether the status must keep a reservation that Kea has lost, because the
// reservation may have to be restored from the status.
func awaitsRestore(mg lifecycle.Resource, o apply.Observation) bool {
	if convert.SpecOf(mg).Allocate != nil && lastObservedOf(mg) != nil {
		// Other resources use an allocated address. Without late initialization, the status is also
		// its only record.
		return true
	}
	if o.State == decide.SubnetNotFound {
		// After a restart of Kea, the subnet may be restored a moment later. Only the status keeps other
		// resources from taking the address then.
		return lastObservedOf(mg) != nil
	}
	return o.State == decide.Pending || len(o.Steps) > 0
}

// wasReloaded reports whether the status must keep the last good reservation, because Kea has an
// unmarked reservation again and may not accept the spec.
func wasReloaded(mg lifecycle.Resource, o apply.Observation) bool {
	if o.Observed == nil || len(o.Steps) == 0 || !lastKnownOf(mg).drifts || !lifecycle.Allows(mg, xpv2.ManagementActionUpdate) {
		return false
	}
	_, marked := ownership.OwnerOf(o.Observed)
	inKea := o.Observed.Addresses()
	// A resource that becomes Ready must show the addresses that Kea has.
	readyWithOthers := o.State == decide.Pending && acceptsAddresses(mg, inKea) && !slices.Equal(inKea, convert.StatusOf(mg).Addresses())
	return !marked && !readyWithOthers && acceptedOf(mg) == nil
}

// lastSeen returns the states of the servers. For a server that has been down since the provider
// started, it uses the state in the status: a server that had the desired reservation most likely
// still has it. The provider reads the server when it returns.
func lastSeen(mg lifecycle.Resource, servers []decide.ServerPlan) []decide.ServerPlan {
	if mg.GetCondition(xpv2.TypeReady).ObservedGeneration != mg.GetGeneration() {
		return servers
	}
	out := slices.Clone(servers)
	for i, s := range out {
		for _, last := range convert.StatusOf(mg).Servers {
			if s.State == decide.Unknown && last.Name == s.Name && last.State == v1alpha1.ServerStateReserved && last.SubnetID != nil {
				out[i] = decide.ServerPlan{
					Name: s.Name, State: decide.Reserved, Exists: true, Unavailable: true,
					SubnetID: convert.SubnetID(last.SubnetID),
				}
			}
		}
	}
	return out
}

// bounded shortens a message, which may contain text from Kea, to one line of limited length.
func bounded(s string) string { return kea.Printable(s, kea.MaxMessage) }

// subnetOptions returns the subnet's gateway and DNS servers. A value that is currently unknown is
// kept from the last status, unless the subnet has changed.
func subnetOptions(last v1alpha1.KeaReservationObservation, o apply.Observation) (gateway string, dnsServers []string) {
	if o.Subnet.ID == 0 {
		return "", nil
	}
	same := last.Subnet == o.Subnet.Prefix.String()
	if !o.Subnet.Prefix.IsValid() { // Kea cannot list its subnets.
		same = convert.SubnetID(last.SubnetID) == o.Subnet.ID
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

// firstSubnetID returns the subnet-id on the first server that has the subnet, or 0. The id may
// come from the status (see lastSeen).
func firstSubnetID(servers []decide.ServerPlan) uint32 {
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

// leaseOf returns the device's lease. It reports a renewal only after the previously reported
// expiry has passed, so that most renewals cause no status write.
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

func serverState(s decide.ServerPlan) v1alpha1.ServerState {
	if state := decide.InfoOf(s.State).Server; state != "" {
		return v1alpha1.ServerState(state)
	}
	if s.Exists {
		return v1alpha1.ServerStateOutOfDate
	}
	return v1alpha1.ServerStateAbsent
}

// ready returns the Ready condition, which is True if the address is reserved and Kea honors the
// reservation. It returns false if a create follows that will determine the condition.
func ready(mg lifecycle.Resource, o apply.Observation, m moment) (xpv2.Condition, bool) {
	info := decide.InfoOf(o.State)
	switch {
	case lifecycle.ObserveOnly(mg) && o.Observed != nil && o.Observed.IPAddress.IsValid():
		return observeOnlyReady(o), true
	case o.State == decide.Reserved:
		return reserved(o.Message), true
	case info.Reason != "":
		return lifecycle.Unavailable(info.Reason, joinNonEmpty(": ", o.Message, remedy(mg, o.State))), true
	case o.Ignored != "":
		return lifecycle.Unavailable(string(v1alpha1.ReasonIgnoredByKea), o.Ignored), true
	case o.Observed != nil && o.Observed.IPAddress.IsValid() && acceptsAddresses(mg, o.Observed.Addresses()):
		// Other fields differ, but the address is reserved.
		return reserved(differs(o)), true
	case m == beforeWrite && mayCreate(mg, o):
		return xpv2.Condition{}, false
	default:
		return xpv2.Unavailable().WithMessage(bounded(differs(o))), true
	}
}

// remedy returns the remedy for a state. If a NetworkConfiguration controls the resource, the
// subnet comes from VitiStack and has to be corrected there.
func remedy(mg lifecycle.Resource, s decide.State) string {
	family := convert.FamilyOf(mg)
	if c := metav1.GetControllerOf(mg); s == decide.SubnetNotFound && c != nil && c.Kind == "NetworkConfiguration" {
		return decide.InFamily(family, "add the subnet to Kea, or correct status.ipv4Prefix of the machine's NetworkNamespace")
	}
	if s == decide.AwaitingLease && lifecycle.ObserveOnly(mg) {
		return "this resource only observes Kea, so it neither reserves nor allocates an address: to reserve an address, remove spec.managementPolicies"
	}
	return decide.Remedy(s, family)
}

// mayCreate reports whether the reservation is missing and the management policies allow creating
// it.
func mayCreate(mg lifecycle.Resource, o apply.Observation) bool {
	return !o.Exists && lifecycle.Allows(mg, xpv2.ManagementActionCreate)
}

// observeOnlyReady returns the Ready condition of an observe-only resource. The message lists the
// differences that full management would correct.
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
	return "the reservation does not exist in Kea yet"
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

// acceptsAddresses reports whether the spec has these addresses or no address.
func acceptsAddresses(mg lifecycle.Resource, addresses []netip.Addr) bool {
	wanted := convert.SpecOf(mg).Addresses()
	return len(wanted) == 0 || slices.Equal(wanted, addresses)
}

// replicated returns the condition that reports whether every server has the desired reservation.
// For an observe-only resource, any reservation of the device counts.
func replicated(mg lifecycle.Resource, o apply.Observation) xpv2.Condition {
	c := xpv2.Condition{Type: v1alpha1.TypeReplicated, Status: corev1.ConditionTrue, LastTransitionTime: metav1.Now(), Reason: v1alpha1.ReasonOnEveryServer}
	if decide.InfoOf(o.State).Blocked && !lifecycle.ObserveOnly(mg) {
		c.Status, c.Reason = corev1.ConditionUnknown, v1alpha1.ReasonNotReserved
		return c.WithMessage("the spec cannot be applied to any server; see the Ready condition")
	}
	var missing []string
	for _, s := range o.Servers {
		if decide.InfoOf(s.State).UpToDate || (s.Exists && lifecycle.ObserveOnly(mg)) || (s.State == decide.SubnetNotFound && o.Subnet.ID != 0) {
			continue // Servers of a hub-and-spoke setup may lack a subnet that others have.
		}
		missing = append(missing, joinNonEmpty(": ", s.Name, s.Message))
	}
	if len(missing) == 0 {
		return c
	}
	c.Status, c.Reason = corev1.ConditionFalse, v1alpha1.ReasonServersMissing
	return c.WithMessage(bounded("missing or out of date on " + strings.Join(missing, "; ")))
}
