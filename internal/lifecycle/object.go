// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"fmt"
	"net/netip"
	"time"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// An ObjectType is a type of object in Kea, as messages name it.
type ObjectType string

// Types of object.
const (
	Reservation ObjectType = "reservation"
	Subnet      ObjectType = "subnet"
)

// ReturnFromFile warns that Kea's configuration file will bring back the objects that a kind adopts.
func (i *Info) ReturnFromFile() string {
	if i.Object == Subnet {
		return findings.SubnetsReturn(i.Family)
	}
	return findings.ReservationsReturn(i.Family)
}

// An Object describes a reservation or a subnet in Kea, for code that serves all kinds. Invalid and unknown
// values are zero.
type Object struct {
	// Subnet is the object itself or its subnet, as the spec names it. SubnetID is the ID in Kea.
	Subnet   kea.SubnetRef
	SubnetID uint32
	// Device, Addresses and Reserved are set only for a reservation. Addresses can be requested or leased addresses,
	// whereas Reserved contains only the addresses that the status reports from Kea.
	Device    kea.Identifier
	Addresses []netip.Addr
	Reserved  []netip.Addr
	// Options are the options in the spec, including those of pools. They must not be modified.
	Options []v1alpha1.OptionData
}

// IsSubnet reports whether the object is a subnet.
func (o Object) IsSubnet() bool { return o.Device.IsZero() && o.Subnet.Prefix.IsValid() }

// Matches reports whether a resource's object is the object that a marker is on. The prefixes of subnets
// only have to overlap, because Kea may still have a subnet as it was before it was resized.
func (o Object) Matches(marked Object) bool {
	if marked.IsSubnet() {
		return o.Subnet.Prefix.Overlaps(marked.Subnet.Prefix)
	}
	return o.Device == marked.Device
}

// String returns for example "subnet 10.0.0.0/24" or "00:02:12:34:56:78 in 10.0.0.0/24".
func (o Object) String() string {
	switch {
	case o.IsSubnet():
		return "subnet " + o.Subnet.Prefix.String()
	case o.Subnet.Prefix.IsValid():
		return o.Device.ExternalName() + " in " + o.Subnet.Prefix.String()
	default:
		return fmt.Sprintf("%s in subnet-id %d", o.Device.ExternalName(), o.Subnet.ID)
	}
}

// A Marked is an object with an ownership marker.
type Marked struct {
	Object

	Owner ownership.Owner
	// Store has no Place for a subnet.
	Store kea.Store
	// Held means that the owner is known to be deleted.
	Held bool
}

// An Orphan is an object in one store whose marker names a missing resource of this cluster.
type Orphan struct {
	Object

	// Resource is the "namespace/name" in the marker.
	Resource string
	// Store has no Place for a subnet.
	Store kea.Store
	// HeldUntil is the time of release in the marker, or zero if the marker has no hold.
	HeldUntil time.Time
}

// maxOverdue is how long after its time of release a held object becomes a true orphan.
const maxOverdue = time.Hour

// IsHeld reports whether the provider is going to release the object.
func (o Orphan) IsHeld(now time.Time) bool { return !now.After(o.HeldUntil.Add(maxOverdue)) }

// Exists reports whether the resource that a marker names as "namespace/name" exists, and matches the
// marked object.
type Exists func(resource string, marked Object) (bool, error)
