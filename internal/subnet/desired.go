// SPDX-License-Identifier: Apache-2.0

package subnet

import (
	"encoding/binary"
	"net/netip"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// Desired is a subnet as a resource wants it.
type Desired struct {
	Prefix netip.Prefix
	// ID that it is to have; 0 for the one that Kea has given it, or else the one that follows from the prefix.
	ID uint32
	// Last is the subnet as it was when the resource last had it; the zero value if it never had.
	Last kea.Subnet
	// LastConfig is what is known of its configuration then. A subnet that no server has any more is made of that: a field that
	// Want does not manage is nowhere else. The zero value if nothing is known.
	LastConfig kea.SubnetConfig
	// LastInherited and LastOverlaps are Plan.Inherited and Plan.Overlaps at that time.
	LastInherited []string
	LastOverlaps  []netip.Prefix

	// Want has the wanted values of the fields that Manages names. All others stay as Kea has them. Options are managed one by
	// one, each as a whole, whether Manages names them or not.
	Want    kea.SubnetConfig
	Manages []string
	// SharedNetwork that it is to be in, "" for none; nil if that is not managed.
	SharedNetwork *string

	// Resource that wants it, as "namespace/name".
	Resource string
	// Grant has the rights of the resource.
	Grant ownership.Grant
	// IsGone reports whether a resource of this cluster, as "namespace/name", no longer exists or has another subnet now; nil if
	// none has. What one of the same namespace has left in Kea is taken over.
	IsGone func(resource string) bool
	// Adopt takes over a subnet that is marked as another resource's, as far as Grant allows.
	Adopt bool
}

// Cause names the resource as the cause of a change in Kea: it need not hear of that.
func (desired Desired) Cause() string { return "KeaSubnet " + desired.Resource }

// IDOf returns the subnet-id that follows from a prefix: its network address with the bit behind the prefix set. It is equal on
// all servers without a counter, and no other prefix has it but one inside this one.
func IDOf(p netip.Prefix) uint32 {
	address := p.Masked().Addr().As4()
	return binary.BigEndian.Uint32(address[:]) | uint32(1<<31)>>p.Bits()
}

// Find returns the desired subnet among the subnets of a server: the subnet with the desired
// prefix, or the subnet as it was before it was widened. A restart of Kea brings the narrower
// subnet back if it is in its configuration file.
func Find(subnets []kea.Subnet, desired Desired) (kea.Subnet, bool) {
	var former kea.Subnet
	for _, s := range subnets {
		if s.Prefix == desired.Prefix {
			return s, true
		}
		isPart := s.Prefix.Bits() > desired.Prefix.Bits()
		if s.ID == desired.Last.ID && (isPart || s.Prefix == desired.Last.Prefix) && desired.Prefix.Overlaps(s.Prefix) {
			former = s
		}
	}
	return former, former.ID != 0
}

// ID returns the subnet-id that the subnet has, or is to get.
func ID(views []View, desired Desired) uint32 {
	for _, v := range views {
		if s, ok := Find(v.Subnets, desired); ok {
			return s.ID
		}
	}
	switch {
	case desired.ID != 0:
		return desired.ID
	case desired.Last.ID != 0:
		return desired.Last.ID
	default:
		return IDOf(desired.Prefix)
	}
}

// SharedNetwork returns the shared network that the subnet is to be in; "" for none. If that is not managed, it is the one in which
// a server has the subnet, or else the one in which it was last.
func SharedNetwork(views []View, desired Desired) string {
	if desired.SharedNetwork != nil {
		return *desired.SharedNetwork
	}
	for _, v := range views {
		if own, _ := Find(v.Subnets, desired); v.Config != nil && own.SharedNetwork != kea.TemporaryNetwork {
			return own.SharedNetwork
		}
	}
	return desired.Last.SharedNetwork
}
