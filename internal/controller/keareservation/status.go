// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/apply"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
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
func setStatus(mg *Reservation, o apply.Observation, now time.Time, m moment) {
	mg.SetStatus(atProvider(mg, o, now))
	conditions := []xpv2.Condition{leaseConfirmed(o), replicated(mg, o)}
	if c, ok := ready(mg, o, m); ok {
		conditions = append(conditions, withBlockingClass(c, o.BlockingClass))
	} else if mg.Past().Obstacle == decide.NoAccess {
		// The reconciler adds the finalizer next, and then calls Create.
		conditions = append(conditions, xpv2.Creating())
	}
	lifecycle.SetConditions(mg.Resource, conditions...)
	setWarnings(mg, o)
}

// atProvider returns the reservation as Kea reports it. If the resource has lost access to its
// subnet, only the subnet and the addresses remain, to show that Kea still has a reservation.
func atProvider(mg *Reservation, o apply.Observation, now time.Time) Status {
	var out Status
	last := &mg.Status
	past := mg.Past()
	if o.State == decide.NotAllowed {
		if past.Existed {
			out.Management = lifecycle.NextManagement(mg.Resource, past.common(), lifecycle.ObjectUnseen)
			out.SubnetID = last.SubnetID
			out.Subnet = last.Subnet
			out.HWAddress = last.HWAddress
			out.Identifier = last.Identifier
			out.Addresses = last.Addresses
			out.HandMadeForms = last.HandMadeForms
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
		if mg.Subnet.Prefix.IsValid() {
			out.Subnet = mg.Subnet.Prefix.String()
		}
	}
	management := lifecycle.NextManagement(mg.Resource, past.common(), objectState(mg, o))
	switch {
	case o.Observed == nil && awaitsRestore(past, o), wasReloaded(mg, o):
		found := out
		out = *last
		out.SubnetID = cmp.Or(found.SubnetID, last.SubnetID)
		out.Subnet = cmp.Or(found.Subnet, last.Subnet)
		out.Servers = nil
		if past.Accepted != nil {
			out.LostAtGeneration = mg.GetGeneration()
		}
		if len(o.Obsolete) > 0 {
			isObsolete := func(a netip.Addr) bool { return slices.Contains(o.Obsolete, a) }
			out.Addresses = slices.DeleteFunc(slices.Clone(last.Addresses), isObsolete)
			out.LostAtGeneration = 0
		}
	case o.Observed != nil && showsObserved(mg, o):
		out.setReservation(o.Observed)
		if management == v1alpha1.ManagementManaged {
			out.setUserContext(o.UserContext)
		}
	}
	out.Management = management
	out.HandMadeForms = last.HandMadeForms
	if lifecycle.RecordsForms(mg.Resource, management, len(o.Steps) > 0) {
		out.HandMadeForms = convert.ObservedHandMadeForms(o.HandMadeForms)
	}
	out.Lease = leaseOf(last.Lease, o.Lease, now)
	out.LostOptions = nil
	for _, name := range o.LostOptions {
		out.LostOptions = append(out.LostOptions, kea.Printable(name))
	}
	out.AddressShortage = shortageStatus(o.Shortage)
	out.Gateway, out.DNSServers = subnetOptions(last, o)
	for _, s := range o.Servers {
		if s.OnlyMarkerDiffers && lifecycle.ObserveOnly(mg) {
			s.State = decide.Reserved
			s.Message = notAdopted
		}
		out.Servers = append(out.Servers, v1alpha1.ServerObservation{
			Name:     s.Name,
			SubnetID: subnetID(s.SubnetID),
			State:    serverState(s),
			Message:  kea.Printable(s.Message),
		})
	}
	return out
}

// showsObserved reports whether the status may show the reservation in Kea. Only an observe-only resource
// shows a reservation that belongs to someone else.
func showsObserved(mg *Reservation, o apply.Observation) bool {
	return !decide.InfoOf(o.State).Foreign || lifecycle.ObserveOnly(mg)
}

// objectState returns what an observation shows about the ownership of the reservation.
func objectState(mg *Reservation, o apply.Observation) lifecycle.ObjectState {
	info := decide.InfoOf(o.State)
	switch {
	case info.Foreign:
		return lifecycle.ObjectForeign
	case o.Observed == nil:
		return lifecycle.ObjectUnseen
	case o.Marked, info.UpToDate, isAdoptedWithoutUpdate(mg, o):
		return lifecycle.ObjectOwned
	default:
		return lifecycle.ObjectDiffers
	}
}

// isAdoptedWithoutUpdate reports whether Kea has reserved the address, and only the management policies prevent
// the remaining changes.
func isAdoptedWithoutUpdate(mg *Reservation, o apply.Observation) bool {
	if o.State != decide.Pending || lifecycle.Allows(mg, xpv2.ManagementActionUpdate) {
		return false
	}
	return hasReservedAddress(o) && acceptsAddresses(mg, o.Observed.Addresses())
}

// awaitsRestore reports whether the status keeps a reservation that Kea lacks. The status may be its only record,
// and keeps other resources from taking the address.
func awaitsRestore(past Past, o apply.Observation) bool {
	return past.LastObserved != nil || o.State == decide.Pending || len(o.Steps) > 0
}

// wasReloaded reports whether the status must keep the last good reservation, because Kea has an
// unmarked reservation again and may not accept the spec.
func wasReloaded(mg *Reservation, o apply.Observation) bool {
	if o.Observed == nil || len(o.Steps) == 0 {
		return false
	}
	if !mg.Past().Managed || !lifecycle.Allows(mg, xpv2.ManagementActionUpdate) {
		return false
	}
	if _, marked := ownership.OwnerOf(o.Observed); marked {
		return false
	}
	inKea := o.Observed.Addresses()
	becomesReady := o.State == decide.Pending && acceptsAddresses(mg, inKea)
	if becomesReady && !slices.Equal(inKea, mg.Status.Addresses) {
		return false // A resource that becomes Ready must show the addresses that Kea has.
	}
	return mg.Past().Accepted == nil
}

// lastSeen returns the states of the servers. For a server that has been down since the provider
// started, it uses the state in the status: a server that had the desired reservation most likely
// still has it. The provider reads the server when it returns.
func lastSeen(mg *Reservation, servers []decide.ServerPlan) []decide.ServerPlan {
	if !mg.Past().Current {
		return servers
	}
	out := slices.Clone(servers)
	for i, s := range out {
		if s.State != decide.Unknown {
			continue
		}
		for _, last := range mg.Status.Servers {
			hadReservation := isUpToDate(last) && last.SubnetID != nil
			if last.Name == s.Name && hadReservation {
				out[i] = decide.ServerPlan{
					Name:        s.Name,
					State:       decide.Reserved,
					Exists:      true,
					Unavailable: true,
					SubnetID:    convert.SubnetID(last.SubnetID),
				}
			}
		}
	}
	return out
}

// subnetOptions returns the subnet's gateway and DNS servers. A value that is currently unknown is
// kept from the last status, unless the subnet has changed.
func subnetOptions(last *Status, o apply.Observation) (gateway string, dnsServers []string) {
	if o.Subnet.ID == 0 {
		return "", nil
	}
	same := last.Subnet == o.Subnet.Prefix.String()
	if !o.Subnet.Prefix.IsValid() { // Kea cannot list its subnets.
		same = convert.SubnetID(last.SubnetID) == o.Subnet.ID
	}
	if !same {
		last = &Status{}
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
func leaseOf(before *v1alpha1.Lease6, l *kea.Lease, now time.Time) *v1alpha1.Lease6 {
	if l == nil {
		return nil
	}
	out := &v1alpha1.Lease6{IPAddress: l.IPAddress.String(), DUID: convert.ValidUTF8(l.DUID)}
	ends, finite := l.Expires()
	if !finite {
		return out
	}
	if before != nil && before.IPAddress == out.IPAddress && before.Expires != nil {
		stillValid := before.Expires.After(now)
		shortened := before.Expires.After(ends)
		if stillValid && !shortened {
			out.Expires = before.Expires
			return out
		}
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
