// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"net/netip"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/allocation"
	"github.com/vitistack/provider-kea/internal/servers/audit"
)

// Desired is the input of a plan for one host reservation. Its lists must not be modified.
type Desired struct {
	// Resource is the KeaReservation or KeaReservation6, as "namespace/name".
	Resource string
	// Generation is only logged.
	Generation audit.Generation
	Spec
	Rights
	Past   PastForPlan
	Others Others

	// LateInitialized means that Addresses was just filled in from the device's last known reservation or
	// lease. If another reservation of the device is found, its address takes precedence.
	LateInitialized bool
	// Offer is the result of an allocation. The caller supplies it if [NeedsAllocation] returns true.
	Offer Offer
	// LeaseCommand is used in messages about leases.
	LeaseCommand kea.LeaseCommand
}

// Spec is the reservation that a resource asks for. A nil field is not managed and keeps its value in Kea.
type Spec struct {
	Family kea.Family
	Subnet kea.SubnetRef
	Device kea.Identifier
	// Addresses are the addresses to reserve. Only DHCPv6 allows more than one. If the list is empty, the
	// function [Addresses] selects them.
	Addresses []netip.Addr
	// SharedAddress means that the resource agrees to share its address with Others.Sharers.
	SharedAddress bool
	// Allocation is nil if a device without an address waits for a lease.
	Allocation *Allocation

	// Texts contains the text fields, keyed by the names of [kea.TextField].
	Texts map[string]*string
	// ClientClasses is managed as a whole. The names are normalized with [kea.ClassNames].
	ClientClasses []string
	// OptionData is managed per option. An omitted attribute of a listed option has Kea's default.
	// Options that are not listed stay unchanged.
	OptionData []kea.OptionData
}

// Rights determine the subnets that a resource may use, and the reservations that it may take over.
type Rights struct {
	Grant ownership.Grant
	// Adopt permits taking over a reservation that another resource owns, and changing the address
	// of an unmarked reservation, as far as Grant allows.
	Adopt bool
	// CreateOnly is described in [ownership.Claimant].
	CreateOnly bool
}

// PastForPlan contains the part of a resource's past that a plan depends on.
type PastForPlan struct {
	// Managed means that the resource has created or adopted its reservation. A missing marker or
	// another address in Kea is then drift, and needs no permission to adopt.
	Managed bool
	// WriteStarted means that a write to Kea is known to have started for the resource.
	WriteStarted bool
	// History selects the fields in the marker that are reset if the spec omits them.
	History ownership.History
	// HandMadeForms lets a plan remove those fields again after Kea has loaded its file.
	HandMadeForms ownership.HandMadeForms

	// Published are the addresses in the status. MayWithdraw means that any other address under the
	// resource's own marker is tentative: the resource has only just written the address, and gives it up
	// if another device has it too.
	Published   []netip.Addr
	MayWithdraw bool
	// Accepted is the reservation that Kea returned when the current spec was last found up to date, or
	// nil. Kea normalizes some values ("0xcafe" becomes "CAFE"), so a managed field that still equals its
	// accepted value has not drifted.
	Accepted *kea.Reservation
	// LastObserved is the resource's reservation as Kea last returned it, for any spec and without its
	// user-context, or nil. It is restored if Kea loses the reservation.
	LastObserved *kea.Reservation
	// UserContext is the Observation.UserContext of LastObserved. It stays in JSON until a restore needs it.
	UserContext string

	// SubnetIDs contains, by server, the last known subnet-id if it differs from the id in Spec.Subnet.
	SubnetIDs map[string]uint32
	// LostOptions is the Observation.LostOptions that the resource has reported.
	LostOptions []string
	// Shortage is the Offer.Shortage that the resource has reported for the current spec. An offer repeats
	// it while the number of addresses stays the same. Otherwise every change in a full subnet would cause a
	// status write for each resource that waits.
	Shortage allocation.Usage
}

// Others contains the claims of other resources. Each function may be nil.
type Others struct {
	// Protected names resources of this cluster, as "namespace/name", from which Adopt takes nothing.
	Protected []string
	// PublishedBy returns the resource of another device that has published an address of a subnet, as
	// "namespace/name", or "".
	PublishedBy func(kea.Subnet, netip.Addr) string
	// Sharers is empty unless Spec.SharedAddress is set.
	Sharers []Sharer
	// Claims returns the claims for an identifier, and for the identifiers that embed it.
	Claims func(kea.Identifier) []Claim
	// NamesAddress reports whether another resource names an address of a subnet, which must then not be
	// allocated. Kea may lack that resource's reservation, for example after a restart.
	NamesAddress func(subnet netip.Prefix, address netip.Addr) bool
	// NamesDevice reports whether any resource names a device, whose leases a release must then keep.
	NamesDevice func(kea.Identifier) bool
	// Exists reports whether a resource, given as "namespace/name", exists and names a device.
	Exists func(resource string, device kea.Identifier) bool
	// HasSuccessor protects held reservations from a release.
	HasSuccessor HasSuccessor
}

// SubnetOn returns how to find the desired reservation's subnet on a server.
func (desired Desired) SubnetOn(server string) kea.SubnetRef {
	ref := desired.Subnet
	if id, ok := desired.Past.SubnetIDs[server]; ok && ref.Prefix.IsValid() {
		ref.ID = id
	}
	return ref
}

// setsMore reports whether the desired reservation sets more than the address. The device gets
// those fields even before it has an address: a boot file is for its very first boot.
func (desired Desired) setsMore() bool {
	for _, text := range desired.Texts {
		if text != nil && *text != "" {
			return true
		}
	}
	return len(desired.ClientClasses) > 0 || len(desired.OptionData) > 0
}

// userNamesAddress reports whether the spec has an address that was not just late-initialized.
func (desired Desired) userNamesAddress() bool {
	return len(desired.Addresses) > 0 && !desired.LateInitialized
}

// Cause identifies the resource as the origin of a change in Kea, so that the change does not
// enqueue the resource again.
func (desired Desired) Cause() string { return desired.names().Kind + " " + desired.Resource }

func (desired Desired) names() *Names { return NamesOf(desired.Family) }
