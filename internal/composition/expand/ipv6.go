// SPDX-License-Identifier: Apache-2.0

package expand

import (
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// A SubnetState records whether kea-dhcp6 serves a target.
type SubnetState int

// Values of SubnetState.
const (
	// NoDHCPv6 means that the provider configuration does not exist or has no spec.dhcp6.
	NoDHCPv6 SubnetState = iota
	// SubnetUnknown means that no kea-dhcp6 server has been read yet, apart from servers that may still get
	// their configuration.
	SubnetUnknown
	// SubnetMissing means that no kea-dhcp6 server that has been read has the subnet.
	SubnetMissing
	// SubnetFound means that a kea-dhcp6 server had the subnet when it was last read.
	SubnetFound
)

// An IPv6Source is a Source of KeaReservation6s that also reports the state of kea-dhcp6.
type IPv6Source interface {
	Source

	// SubnetState reports whether kea-dhcp6 serves a target.
	SubnetState(at *Target) SubnetState
	// Leases returns a device's active leases in a target of either family.
	Leases(at *Target, device kea.Identifier) []kea.Lease
	// Configuration returns the configuration of a kea-dhcp6 server of a target, or nil.
	Configuration(at *Target) *kea.Configuration
	// IsUnowned reports whether a device has a reservation without an ownership marker in a target.
	IsUnowned(at *Target, device kea.Identifier) bool
	// LastActive returns when a lease that has just ended was last seen, or the zero Time.
	LastActive(at *Target, address netip.Addr) time.Time
}

// IPv6Situation contains the input that only the decision about KeaReservation6s needs.
type IPv6Situation struct {
	// IPv4 is the situation of the same attachment's KeaReservations.
	IPv4 *Situation

	// Subnet is the state of the network's IPv6 subnet. If the network's prefix is invalid, it shows
	// only whether the provider configuration has spec.dhcp6.
	Subnet SubnetState

	// Leases contains the active DHCPv6 leases of each interface, in the order of kea.SortByUse.
	Leases map[kea.Identifier][]kea.Lease

	// ambiguous contains the interfaces whose identifier may also find a lease that the interface does not use.
	ambiguous map[kea.Identifier]bool

	// reservedByDUID contains the interfaces that have an unowned reservation only under their DUID.
	reservedByDUID map[kea.Identifier]bool

	// lastActive contains IPv6Source.LastActive for the reserved address of a KeaReservation6, by its name.
	lastActive map[string]time.Time

	// ipv4Target is the target of IPv4, or nil.
	ipv4Target *Target
}

// IPv6SituationOf collects the situation of an attachment's KeaReservation6s. ipv4 is one of the
// results of SituationsOf. It returns nil if the attachment neither has nor can get a KeaReservation6.
func (p Policy) IPv6SituationOf(from IPv6Source, ipv4 *Situation) (*Situation, error) {
	s := &Situation{Machine: ipv4.Machine, Networks: ipv4.Networks, Index: ipv4.Index, IPv6: &IPv6Situation{IPv4: ipv4}}
	attachment := s.Attachment()
	s.addOwned(from, attachment)
	a := p.AssignmentOf(kea.DHCPv6, s.Machine, attachment)
	if a.Target != nil {
		s.IPv6.Subnet = from.SubnetState(a.Target)
	} else if a.Wrong != "" {
		s.IPv6.Subnet = from.SubnetState(&Target{Family: kea.DHCPv6, Config: p.ConfigFor(s.Machine, attachment)})
	}
	if s.IPv6.Subnet == NoDHCPv6 && len(s.Owned) == 0 {
		return nil, nil
	}
	s.IPv6.ipv4Target = p.AssignmentOf(kea.DHCPv4, s.Machine, attachment).Target
	refused, err := p.refuses(s.Machine.Namespace, a.Target)
	if err != nil {
		return nil, err
	}
	if refused && s.IPv6.Subnet != NoDHCPv6 {
		s.IPv6.Subnet = SubnetFound // The KeaReservation6 reports the refusal, whatever kea-dhcp6 has.
	} else if a.Target != nil && s.IPv6.Subnet == SubnetFound {
		s.IPv6.addLeases(from, a.Target, attachment.MACs())
		s.IPv6.lastActive = map[string]time.Time{}
		for _, r := range s.Owned {
			if reserved := PastOf(r).Published; len(reserved) > 0 {
				s.IPv6.lastActive[r.GetName()] = from.LastActive(a.Target, reserved[0])
			}
		}
	}
	return s, s.collect(from, p, attachment, a.Target)
}

// mayCreate reports whether a device may get a new KeaReservation in a target. The successor of a
// deleted KeaReservation6 is created even while kea-dhcp6 is down, because the deletion waits only
// ten minutes for it.
func (s *Situation) mayCreate(mac kea.Identifier, at *Target) bool {
	if s.IPv6 == nil || s.IPv6.Subnet == SubnetFound {
		return true
	}
	return s.IPv6.Subnet != NoDHCPv6 && len(s.predecessors(mac, at)) > 0
}

// identifierFor returns the identifier under which a device is to be reserved in a target. In
// DHCPv4, that is always the hardware address. In DHCPv6, an identifier that has an address is
// kept, so that firmware with a DUID of its own cannot displace the machine's reservation,
// unless the machine has a new DUID. Otherwise the device's lease decides.
func (s *Situation) identifierFor(mac kea.Identifier, at *Target) kea.Identifier {
	if s.IPv6 == nil {
		return mac
	}
	leasedAs := s.newIdentifier(mac)
	candidates := s.candidates(mac, at)
	keepsAddress := func(r Child) bool { return !s.isLeaving(r) && ownsAddress(r) }
	if i := slices.IndexFunc(candidates, keepsAddress); i >= 0 {
		if s.movesNow(candidates[i]) {
			return leasedAs
		}
		return IdentifierOf(candidates[i])
	}
	if i := slices.IndexFunc(candidates, ownsAddress); i >= 0 {
		// A user deletes a KeaReservation6 that cannot move, to reserve the leased address instead.
		r := candidates[i]
		isObsolete := Controls(s.Machine, r) && AddressesOf(r).Lease == "" && !leasedAs.IsZero()
		if !isObsolete {
			return IdentifierOf(r)
		}
	}
	if !leasedAs.IsZero() {
		return leasedAs
	}
	namesDUID := func(r Child) bool { return !s.isLeaving(r) && IdentifierOf(r) != mac }
	if i := slices.IndexFunc(candidates, namesDUID); i >= 0 {
		return IdentifierOf(candidates[i])
	}
	return mac
}

// candidates returns the KeaReservation6s that can decide a device's identifier in a target, by
// precedence. The subnet suffices, because another provider configuration may point to the same servers.
func (s *Situation) candidates(mac kea.Identifier, at *Target) []Child {
	var out []Child
	for _, r := range slices.Concat(s.Owned, s.Orphans, s.Namesakes) {
		if HWAddressOf(r) != mac {
			continue
		}
		if InTarget(r, at) || fits(r, at) {
			out = append(out, r)
		}
	}
	ByPrecedence(out)
	return out
}

// CanMove reports whether a KeaReservation6's addresses move to a new DUID of its interface once the
// lease of its own identifier has ended. They do not move to a hardware address, because that lease may
// be the firmware's. A reservation with other settings does not move, because it would lose them.
func (s *Situation) CanMove(r Child) bool {
	_, other := s.LeaseOf(r)
	hasNewDUID := other.Type == kea.TypeDUID && other == s.newIdentifier(HWAddressOf(r))
	if !hasNewDUID {
		return false
	}
	if !PastOf(r).HasAddress || hasSettings(r.(*v1alpha1.KeaReservation6)) {
		return false
	}
	// A move deletes the KeaReservation6 and its reservation.
	return Controls(s.Machine, r) && !meta.WasDeleted(r) && lifecycle.Allows(r, xpv2.ManagementActionDelete)
}

// hasSettings reports whether a reservation in Kea contains more than an identifier and addresses.
func hasSettings(r *v1alpha1.KeaReservation6) bool {
	observed := &r.Status.AtProvider
	return observed.Hostname != "" ||
		len(observed.ClientClasses) > 0 ||
		len(observed.OptionData) > 0 ||
		len(observed.DelegatedPrefixes) > 0
}

// movesNow reports whether a KeaReservation6 is to be replaced by one for its interface's new DUID.
// While the old lease is active, Kea would not give the address to the new DUID, and the machine may
// only be running a rescue system. The new DUID must also have been in use since that lease ended,
// because a machine that shuts down may release its lease while a rescue system's lease remains.
func (s *Situation) movesNow(r Child) bool {
	if AddressesOf(r).Lease != "" || !s.CanMove(r) {
		return false
	}
	ended := r.GetCondition(v1alpha1.TypeLeaseConfirmed).LastTransitionTime.Time
	if seen := s.IPv6.lastActive[r.GetName()]; !seen.IsZero() && seen.Before(ended) {
		// The machine may have renewed before the provider noticed the end. Kea records whole seconds.
		ended = seen.Truncate(time.Second)
	}
	newLease := s.IPv6.Leases[HWAddressOf(r)][0]
	return !newLease.CLTT.Before(ended)
}

// initialAddresses returns the addresses of a device's new KeaReservation6, or nil if that resource
// finds the right address itself.
func (s *Situation) initialAddresses(mac kea.Identifier, at *Target) []string {
	if s.IPv6 == nil {
		return nil
	}
	id := s.identifierFor(mac, at)
	for _, r := range s.candidates(mac, at) {
		if s.movesNow(r) {
			return AddressesOf(r).Reserved
		}
		if ownsAddress(r) && IdentifierOf(r) == id {
			return nil // The new KeaReservation6 inherits the reservation.
		}
	}
	if s.IPv6.ambiguous[mac] && id == s.newIdentifier(mac) {
		return []string{s.IPv6.Leases[mac][0].IPAddress.String()}
	}
	return nil
}

// awaitsAddressesOf reports whether next, which may be nil, is blocked only by the reservation of old,
// whose addresses it has in its spec.
func awaitsAddressesOf(next, old Child) bool {
	return next != nil && PastOf(next).Obstacle == decide.AddressTaken &&
		slices.Equal(AddressesOf(next).Pinned, AddressesOf(old).Reserved)
}

// ownsAddress reports whether a KeaReservation has an address that no other resource has reserved.
func ownsAddress(r Child) bool {
	past := PastOf(r)
	if past.HasAddress {
		return true
	}
	return len(AddressesOf(r).Pinned) > 0 && past.Obstacle != decide.OtherOwner
}

// dropWithoutSuccessor plans the removal of the KeaReservation6s of a machine that is now in a
// network without DHCPv6. No new KeaReservation6 will become ready there, so a KeaReservation6 that is
// in use is kept at least until the device has its IPv4 address in that network.
func (out *AttachmentPlan) dropWithoutSuccessor(s *Situation) {
	at := out.Assignment.Target
	ipv4 := s.IPv6.ipv4Target
	if ipv4 == nil || out.Assignment.Wrong != "" {
		return
	}
	mayHaveSubnet := s.IPv6.Subnet == SubnetUnknown || s.IPv6.Subnet == SubnetFound
	if mayHaveSubnet {
		return
	}
	a := s.Attachment()
	for _, r := range s.Owned {
		if !a.has(HWAddressOf(r)) {
			continue // prune decides.
		}
		// A subnet that is missing in the same network may be a typing error or a restart of Kea.
		if at != nil && (InTarget(r, at) || isFromNetwork(r, at)) {
			continue
		}
		current := copiesOf(s.IPv6.IPv4, HWAddressOf(r), ipv4).Current
		hasMoved := current != nil && IsReady(current)
		switch {
		case !isInUse(r):
			out.drop(r)
		case hasMoved && chosenByUser(s.Machine, r):
			out.drop(r)
		case hasMoved:
			out.dropIfConfirmed(r, s.lossOfDHCPv6(r, at))
		}
	}
}

// lossOfDHCPv6 explains why a KeaReservation6 gets no successor. at is nil in a single-stack network.
func (s *Situation) lossOfDHCPv6(r Child, at *Target) Mistake {
	ipv4 := s.IPv6.ipv4Target
	out := Mistake{Remedy: remedyForMove(s.Machine, r, ipv4)}
	config := ipv4.Config.Kind + " " + ipv4.Config.Name
	switch {
	case at == nil:
		out.Cause = fmt.Sprintf("NetworkNamespace %s has no status.ipv6Prefix", ipv4.Network)
		if isFromNetwork(r, ipv4) {
			out.Remedy = "Restore the prefix " + AddressesOf(r).Subnet
		}
	case s.IPv6.Subnet == NoDHCPv6:
		out.Cause = fmt.Sprintf("NetworkNamespace %s uses %s, which has no spec.dhcp6", at.Network, config)
	default:
		out.Cause = fmt.Sprintf("NetworkNamespace %s uses %s, whose kea-dhcp6 has no subnet %s", at.Network, config, at.Subnet)
	}
	return out
}

// ipv4Precedence returns the outcome of OtherUser for a device's IPv4 address, and whether there is
// one. Both addresses of a duplicated hardware address go to the same machine.
func (s *Situation) ipv4Precedence(mac kea.Identifier) (text string, decided bool) {
	if s.IPv6 == nil || s.IPv6.ipv4Target == nil {
		return "", false
	}
	current := copiesOf(s.IPv6.IPv4, mac, s.IPv6.ipv4Target).Current
	text, _ = OtherUser(s.IPv6.IPv4, mac, s.IPv6.ipv4Target, current)
	return text, text != "" || current != nil
}
