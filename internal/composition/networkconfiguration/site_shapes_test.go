// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"fmt"
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kea"
)

// A siteShape describes a machine whose first interface is in the network "net". A second interface is in the
// network "neighbor".
type siteShape struct {
	cards       cards
	reservation reservationKind
	neighbor    neighborKind
	// allocates and dualStack describe the network "net".
	allocates, dualStack bool
	// neighborIsOlder is the state after "net" was created again.
	neighborIsOlder bool
	// losesStatus means that the machine's status is lost while the edit lasts, as in a restore from a backup.
	losesStatus bool
}

// cards are the interfaces of a machine, and its spec.networkNamespaceName.
type cards struct {
	names, macs []string
	network     string
}

var allCards = []cards{
	{[]string{"eth0"}, []string{MAC1}, "net"},
	{[]string{"eth0"}, []string{MAC1}, ""},
	{[]string{"vlan20"}, []string{MAC1}, ""},
	{[]string{"eth0.20"}, []string{MAC1}, ""},
	{[]string{"vlan20", "vlan30"}, []string{MAC1, MAC2}, ""},
	{[]string{"eth0", "vlan30"}, []string{MAC1, MAC2}, ""},
	{[]string{"vlan20", "vlan30"}, []string{MAC1, MAC1}, ""},
}

func (c cards) sharesMAC() bool { return len(c.macs) == 2 && c.macs[0] == c.macs[1] }

// A reservationKind is the origin of a machine's reservations, and whether the machine runs.
type reservationKind string

const (
	handMadeRunning reservationKind = "HandMadeRunning"
	handMadeOff     reservationKind = "HandMadeOff"
	pinnedRunning   reservationKind = "PinnedRunning"
	pinnedOff       reservationKind = "PinnedOff"
	onlyHostname    reservationKind = "OnlyHostname"
)

type neighborKind string

const (
	noNeighbor         neighborKind = "None"
	leasingNeighbor    neighborKind = "Leasing"
	allocatingNeighbor neighborKind = "Allocating"
	dualStackNeighbor  neighborKind = "AllocatingDualStack"
	staticNeighbor     neighborKind = "Static"
)

// allShapes returns every possible combination of the fields of a siteShape.
func allShapes() (shapes []siteShape) {
	for _, c := range allCards {
		for _, reservation := range []reservationKind{handMadeRunning, handMadeOff, pinnedRunning, pinnedOff, onlyHostname} {
			for _, neighbor := range []neighborKind{noNeighbor, leasingNeighbor, allocatingNeighbor, dualStackNeighbor, staticNeighbor} {
				shapes = append(shapes, siteShape{cards: c, reservation: reservation, neighbor: neighbor})
			}
		}
	}
	for _, vary := range []func(*siteShape){
		func(s *siteShape) { s.allocates = true },
		func(s *siteShape) { s.dualStack = true },
		func(s *siteShape) { s.neighborIsOlder = true },
		func(s *siteShape) { s.losesStatus = true },
	} {
		for _, variant := range shapes {
			vary(&variant)
			shapes = append(shapes, variant)
		}
	}
	return slices.DeleteFunc(shapes, siteShape.isOmitted)
}

// isOmitted reports whether a shape is impossible, or adds nothing to another shape.
func (s siteShape) isOmitted() bool {
	switch {
	case s.neighbor == noNeighbor && (s.neighborIsOlder || len(s.cards.macs) > 1):
		return true
	case s.neighbor == staticNeighbor && s.cards.sharesMAC():
		return true
	case s.neighbor == dualStackNeighbor && !s.dualStack:
		return true
	case s.losesStatus:
		return s.reservation != handMadeOff && s.reservation != pinnedRunning
	case s.reservation != onlyHostname:
		return false
	}
	// Without an address, only its name or its VLAN keeps an interface out of an older network.
	selectsNoNetwork := s.cards.names[0] == "eth0" && s.cards.network == ""
	startsInNeighbor := s.neighborIsOlder && (selectsNoNetwork || s.cards.sharesMAC())
	return startsInNeighbor || s.allocates || s.dualStack
}

// newNetwork returns a network that the main server serves. A lower age is older.
func newNetwork(name, prefix string, vlan, age int, options ...NetworkOption) vitistack.NetworkNamespace {
	common := []NetworkOption{VLAN(vlan), Annotated("ClusterProviderConfig/main"), Allocation("dhcp", "")}
	return Network(name, prefix, age, append(common, options...)...)
}

// newSite returns a settled site of this shape.
func (s siteShape) newSite(t *testing.T) *playedSite {
	site := newPlayedSite(t, fmt.Sprintf("%+v", s))
	site.networks = s.newNetworks()
	site.machine = Machine("vm", s.cards.macs, InterfaceNames(s.cards.names...), InNetwork(s.cards.network))
	s.addInterface(site, ownPrefix, s.cards.macs[0])
	if len(s.cards.macs) > 1 && s.neighbor != staticNeighbor {
		s.addInterface(site, neighborPrefix, s.cards.macs[1])
	}
	if s.dualStack {
		site.leases[hostKey{mainServer, ownPrefix6, kea.HWAddress(MAC1)}] = site.newPoolAddress(ownPrefix6)
	}
	site.settle()

	if s.reservation == handMadeOff || s.reservation == pinnedOff {
		clear(site.leases)
	}
	if s.neighborIsOlder {
		site.networks[1].CreationTimestamp = metav1.NewTime(Epoch)
	}
	site.reconcileChildren()
	site.settle()
	return site
}

func (s siteShape) newNetworks() []vitistack.NetworkNamespace {
	own := newNetwork("net", ownPrefix, 20, 10)
	if s.allocates {
		Allocating(&own)
	}
	if s.dualStack {
		own.Status.IPv6Prefix = ownPrefix6
	}
	if s.neighbor == noNeighbor {
		return []vitistack.NetworkNamespace{own}
	}
	options := map[neighborKind][]NetworkOption{
		allocatingNeighbor: {Allocating},
		dualStackNeighbor:  {Allocating, DualStack(neighborPrefix6)},
		staticNeighbor:     {Allocation("static", "")},
	}
	return []vitistack.NetworkNamespace{own, newNetwork("neighbor", neighborPrefix, 30, 20, options[s.neighbor]...)}
}

// addInterface adds the host and the lease that Kea has for an interface before the provider starts.
func (s siteShape) addInterface(site *playedSite, subnet, mac string) {
	key := hostKey{mainServer, subnet, kea.HWAddress(mac)}
	isHandMade := s.reservation == handMadeRunning || s.reservation == handMadeOff
	isLeftOut := s.cards.sharesMAC() && subnet == neighborPrefix
	switch {
	case s.reservation == onlyHostname:
		site.hosts[key] = playedHost{hostname: "vm"}
	case isHandMade && !isLeftOut:
		site.hosts[key] = playedHost{address: addressOutsidePool(subnet), hostname: "vm"}
		site.leases[key] = addressOutsidePool(subnet)
	default:
		site.leases[key] = site.newPoolAddress(subnet)
	}
}
