// SPDX-License-Identifier: Apache-2.0

package reservation

import (
	"net/netip"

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

// Desired is a host reservation as a resource wants it. A field that is nil is not managed: its value in
// Kea stays.
type Desired struct {
	Subnet kea.SubnetRef
	// SubnetIDs has the id of the subnet on each server that is known to have, or have had, another one than
	// Subnet says.
	SubnetIDs map[string]uint32
	Device    kea.Identifier

	// Address to reserve. The zero Addr asks for the address that is already reserved for the
	// device, or else for the one of its active lease.
	Address netip.Addr
	// LateInitialized means that Address was filled in just now, from the last known reservation or lease of
	// the device: it gives way to the address of a reservation that turns up.
	LateInitialized bool

	// Texts has the text fields, by the names of kea.TextField.
	Texts map[string]*string
	// ClientClasses is managed as a whole where it is not nil. Its names are as Kea keeps them (kea.ClassNames).
	ClientClasses []string
	// OptionData is managed option by option, each as a whole: an attribute that is left out is
	// Kea's default. Options that it does not name stay as they are.
	OptionData []kea.OptionData

	// Resource that wants it, as "namespace/name".
	Resource string
	// Grant has the rights of the resource.
	Grant ownership.Grant
	// Adopt takes over a reservation that is marked as owned by another resource, and changes the
	// address of one without a mark, as far as Grant allows.
	Adopt bool
	// Spare names resources of this cluster, as "namespace/name", from which Adopt takes nothing.
	Spare []string
	// WasReserved means that Kea held the reservation for the resource when it was last observed:
	// one without a mark is not another's then.
	WasReserved bool
	// Begun means that a write to Kea has been begun for the resource at some time.
	Begun bool
	// Abandon names servers that a deletion does not wait for.
	Abandon []string

	// Accepted is the reservation that Kea had for exactly this desired state when it was last
	// found up to date; nil if that is not known. Kea writes some values in its own way ("0xcafe"
	// becomes "CAFE"): a managed field that still is as it was accepted has not drifted.
	Accepted *kea.Reservation
	// LastObserved is the resource's reservation as Kea last returned it, for this or an earlier
	// desired state and without its user-context; nil if there is none. It outlives a restart of the
	// provider, and is restored if Kea loses the reservation while the desired state is blocked.
	LastObserved *kea.Reservation
}

// Cause names the resource as the cause of a change in Kea: it need not hear of that.
func (desired Desired) Cause() string { return "KeaReservation " + desired.Resource }
