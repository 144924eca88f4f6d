// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"net/netip"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// SubnetOn returns how to find the desired reservation's subnet on a server.
func (desired Desired) SubnetOn(server string) kea.SubnetRef {
	ref := desired.Subnet
	if id, ok := desired.SubnetIDs[server]; ok && ref.Prefix.IsValid() {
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

// Desired is the desired state of a host reservation. A nil field is not managed and keeps its
// value in Kea.
type Desired struct {
	Family kea.Family
	Subnet kea.SubnetRef
	// SubnetIDs contains, by server, the last known subnet-id if it differs from the id in Subnet.
	SubnetIDs map[string]uint32
	Device    kea.Identifier

	// Address is the address to reserve. The zero Addr selects the address that is already reserved
	// for the device, or else the address of its active lease, or else that of the Offer.
	Address netip.Addr
	// MoreAddresses follow Address. Only DHCPv6 allows them.
	MoreAddresses []netip.Addr
	// LateInitialized means that Address was just filled in from the device's last known
	// reservation or lease. If another reservation of the device is found, its address takes
	// precedence.
	LateInitialized bool

	// Allocation is nil if a device without an address waits for a lease. Offer is the result of
	// the allocation, which the caller supplies if NeedsAllocation reports that one is needed.
	Allocation *Allocation
	Offer      Offer

	// Published is the address that the resource has reported as reserved, or the zero Addr, and
	// MorePublished are the addresses that follow it.
	// MayWithdraw means that any other address under the resource's own marker is tentative: the
	// resource has only just written it, and gives it up if another device has it too.
	Published     netip.Addr
	MorePublished []netip.Addr
	MayWithdraw   bool
	// PublishedBy returns the resource of another device that has published an address of a subnet, as
	// "namespace/name", or "". PublishedBy may be nil.
	PublishedBy func(kea.Subnet, netip.Addr) string

	// Texts contains the text fields, keyed by the names of kea.TextField.
	Texts map[string]*string
	// ClientClasses is managed as a whole unless it is nil. The names are normalized with
	// kea.ClassNames.
	ClientClasses []string
	// OptionData is managed per option. An omitted attribute of a listed option has Kea's default.
	// Options that are not listed stay unchanged.
	OptionData []kea.OptionData

	// Resource is the KeaReservation or KeaReservation6, as "namespace/name".
	Resource string
	// Grant contains the resource's access rights.
	Grant ownership.Grant
	// Adopt permits taking over a reservation that another resource owns, and changing the address
	// of an unmarked reservation, as far as Grant allows.
	Adopt bool
	// Protected names resources of this cluster, as "namespace/name", from which Adopt takes nothing.
	Protected []string
	// WasReserved means that Kea had the resource's reservation at the last observation. An
	// unmarked reservation then belongs to this resource.
	WasReserved bool
	// History selects the fields in the marker that are reset if the desired state omits them.
	History ownership.History
	// Begun means that a write to Kea has been started for the resource at least once.
	Begun bool
	// Abandon names servers that a deletion does not wait for.
	Abandon []string
	// Deleted is when the resource was deleted. KeepsLease means that its machine remains in use, so that
	// spec.release.expireLease does not apply.
	Deleted    time.Time
	KeepsLease bool
	// HasHeir protects held reservations from an early release.
	HasHeir HasHeir
	// IsNamed reports whether any resource names a device, whose leases an early release must keep. It may
	// be nil.
	IsNamed func(kea.Identifier) bool

	// Accepted is the reservation that Kea returned when exactly this desired state was last found
	// up to date; nil if unknown. Kea normalizes some values ("0xcafe" becomes "CAFE"), so a
	// managed field that still equals its accepted value has not drifted.
	Accepted *kea.Reservation
	// LastObserved is the resource's reservation as Kea last returned it, for this or an earlier
	// desired state and without its user-context; nil if there is none. It outlives a restart of the
	// provider, and is restored if Kea loses the reservation while the desired state is blocked.
	LastObserved *kea.Reservation
	// LostOptions is the Observation.LostOptions that the resource has reported.
	LostOptions []string
}

// Cause identifies the resource as the origin of a change in Kea, so that the change does not
// enqueue the resource again.
func (desired Desired) Cause() string { return desired.names().Kind + " " + desired.Resource }

func (desired Desired) names() *Names { return NamesOf(desired.Family) }

// Addresses returns Address and MoreAddresses, or nil if there is no address.
func (desired Desired) Addresses() []netip.Addr {
	return listOf(desired.Address, desired.MoreAddresses)
}

// SetAddresses sets Address and MoreAddresses.
func (desired *Desired) SetAddresses(all []netip.Addr) {
	desired.Address, desired.MoreAddresses = firstAndRest(all)
}

// AllPublished returns Published and MorePublished, or nil if no address is published.
func (desired Desired) AllPublished() []netip.Addr {
	return listOf(desired.Published, desired.MorePublished)
}

// SetPublished sets Published and MorePublished.
func (desired *Desired) SetPublished(all []netip.Addr) {
	desired.Published, desired.MorePublished = firstAndRest(all)
}
