// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
	"github.com/vitistack/provider-kea/internal/composition/network"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// shapesPerEdit is the size of the sample.
const shapesPerEdit = 30

// TestUndoneEdits checks that a machine has its addresses and its hostname after any single edit of a
// NetworkNamespace is undone, and that no removal still waits. It runs a sample of the shapes, or all shapes
// with ALL_TESTS=1 and without SKIP_REPETITIONS.
func TestUndoneEdits(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for _, name := range slices.Sorted(maps.Keys(networkEdits)) {
		shapes := allShapes()
		if strings.HasPrefix(name, "IPv6") {
			shapes = slices.DeleteFunc(shapes, func(s siteShape) bool { return !s.dualStack })
		}
		if !testenv.AllTests() || testenv.SkipsRepetitions() {
			random.Shuffle(len(shapes), reflect.Swapper(shapes))
			shapes = shapes[:shapesPerEdit]
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, shape := range shapes {
				expectNoLoss(t, shape, networkEdits[name])
			}
		})
	}
}

func expectNoLoss(t *testing.T, shape siteShape, edit networkEdit) {
	site := shape.newSite(t)
	before := maps.Clone(site.hosts)
	if len(before) == 0 {
		t.Fatalf("%s: the machine has no reservation before the edit", site.name)
	}
	original := shape.newNetworks()

	edit(site)
	site.settle()
	if shape.losesStatus {
		site.machine.Status = vitistack.NetworkConfigurationStatus{}
		site.settle()
	}
	site.renewLeases()
	undoEdit(site, original)
	site.settle()
	site.renewLeases()

	// A machine that names no network can stay in the neighbor. The message then asks to name the network.
	if removalsHeld(site.machine) && attachmentOf(site, kea.HWAddress(MAC1)).Network.Name == "net" {
		t.Errorf("%s: a removal still waits: %s", site.name, site.machine.Status.Message)
	}
	for key, want := range before {
		got := site.hosts[key]
		keptAddress := got.address == want.address || want.address == ""
		if !keptAddress || got.hostname != want.hostname {
			t.Errorf("%s: the host of %s in %s is %+v, want %+v", site.name, key.mac, key.subnet, got, want)
		}
	}
}

// attachmentOf returns the attachment that contains a device of the site's machine.
func attachmentOf(site *playedSite, mac kea.Identifier) expand.Attachment {
	attachments := expand.AttachmentsOf(site.machine, site.networks)
	return attachments[slices.IndexFunc(attachments, func(a expand.Attachment) bool { return slices.Contains(a.MACs(), mac) })]
}

// undoEdit restores the original networks. A network that was deleted returns as the newest.
func undoEdit(site *playedSite, original []vitistack.NetworkNamespace) {
	for i := range original {
		original[i].CreationTimestamp = metav1.NewTime(Epoch.Add(time.Hour - time.Duration(i)*time.Second))
		for _, nn := range site.networks {
			if nn.Name == original[i].Name {
				original[i].CreationTimestamp = nn.CreationTimestamp
			}
		}
	}
	site.networks = original
}

// A networkEdit changes the networks of a site. The first network is "net".
type networkEdit func(*playedSite)

var networkEdits = map[string]networkEdit{
	"Nothing": func(*playedSite) {},

	"Deleted":               func(s *playedSite) { s.networks = s.networks[1:] },
	"AllDeleted":            func(s *playedSite) { s.networks = nil },
	"NeighborRestoredFirst": restoreNeighborFirst,
	"Recreated":             recreateWithoutStatus,
	"Renamed":               editNetwork(func(nn *vitistack.NetworkNamespace) { nn.Name = "renamed" }),
	"StatusRemoved":         editNetwork(removeStatus),
	"Pending":               editNetwork(Provisioning("Pending")),

	"PrefixRemoved":    setIPv4Prefix(""),
	"PrefixInvalid":    setIPv4Prefix("10.20.0.0"),
	"PrefixUnknown":    setIPv4Prefix("10.21.0.0/24"),
	"PrefixSpare":      setIPv4Prefix(sparePrefix),
	"PrefixOfNeighbor": setIPv4Prefix(neighborPrefix),
	"PrefixNarrower":   setIPv4Prefix("10.20.0.0/26"),
	"PrefixWider":      setIPv4Prefix("10.20.0.0/23"),
	"PrefixAroundAll":  setIPv4Prefix("10.0.0.0/11"),
	"PrefixesSwapped":  swapStatus(func(s *vitistack.NetworkNamespaceStatus) *string { return &s.IPv4Prefix }),

	"IPv6PrefixRemoved":    editNetwork(DualStack("")),
	"IPv6PrefixInvalid":    editNetwork(DualStack("x")),
	"IPv6PrefixUnknown":    editNetwork(DualStack("2001:db8:21::/64")),
	"IPv6PrefixOfNeighbor": editNetwork(DualStack(neighborPrefix6)),
	"IPv6PrefixNarrower":   editNetwork(DualStack("2001:db8:20::/120")),
	"IPv6PrefixWider":      editNetwork(DualStack("2001:db8:20::/56")),

	"VLANRemoved":    editNetwork(VLAN(0)),
	"VLANChanged":    editNetwork(VLAN(21)),
	"VLANOfNeighbor": editNetwork(VLAN(30)),
	"VLANsSwapped":   swapStatus(func(s *vitistack.NetworkNamespaceStatus) *int { return &s.VlanID }),

	"IPAllocationRemoved":           editNetwork(removeIPAllocation),
	"IPAllocationRemovedFromManual": editNetwork(removeIPAllocation, ProvisionedBy("manual")),
	"Static":                        editNetwork(Allocation("static", "")),
	"UnknownServer":                 editNetwork(Allocation("dhcp", "kae")),

	"ConfigRemoved":        removeAnnotation(network.AnnotationProviderConfig),
	"ConfigMalformed":      setAnnotation(network.AnnotationProviderConfig, "x"),
	"ConfigMissing":        setAnnotation(network.AnnotationProviderConfig, "ClusterProviderConfig/missing"),
	"ConfigWithoutSubnets": setAnnotation(network.AnnotationProviderConfig, "ClusterProviderConfig/empty"),
	"ConfigAlias":          setAnnotation(network.AnnotationProviderConfig, "ClusterProviderConfig/alias"),
	"ConfigWithoutDHCPv6":  setAnnotation(network.AnnotationProviderConfig, "ClusterProviderConfig/alias-ipv4"),
	"AllocateRemoved":      removeAnnotation(v1alpha1.AnnotationKeyAllocate),
	"AllocateAdded":        editNetwork(Allocating),
	"RemovalsConfirmed":    setAnnotation(v1alpha1.AnnotationKeyConfirmRemovals, "true"),

	"AddedOther":          addNetwork(sparePrefix, 40, Allocating),
	"AddedWithSameVLAN":   addNetwork(sparePrefix, 20, Allocating),
	"AddedWithSamePrefix": addNetwork(ownPrefix, 40, Allocating),
	"AddedTwin":           addNetwork(ownPrefix, 20),
	"AddedStaticTwin":     addNetwork(ownPrefix, 20, Allocation("static", "")),
}

func editNetwork(changes ...NetworkOption) networkEdit {
	return func(s *playedSite) {
		for _, change := range changes {
			change(&s.networks[0])
		}
	}
}

func removeStatus(nn *vitistack.NetworkNamespace) { nn.Status = vitistack.NetworkNamespaceStatus{} }

func removeIPAllocation(nn *vitistack.NetworkNamespace) { nn.Spec.IPAllocation = nil }

func setIPv4Prefix(prefix string) networkEdit {
	return func(s *playedSite) { s.networks[0].Status.IPv4Prefix = prefix }
}

func setAnnotation(key, value string) networkEdit {
	return func(s *playedSite) { s.networks[0].Annotations[key] = value }
}

func removeAnnotation(key string) networkEdit {
	return func(s *playedSite) { delete(s.networks[0].Annotations, key) }
}

func addNetwork(prefix string, vlan int, options ...NetworkOption) networkEdit {
	return func(s *playedSite) {
		s.networks = append(s.networks, newNetwork("added", prefix, vlan, 50, options...))
	}
}

// swapStatus exchanges a field of the first network with that of the last network.
func swapStatus[T string | int](field func(*vitistack.NetworkNamespaceStatus) *T) networkEdit {
	return func(s *playedSite) {
		first := field(&s.networks[0].Status)
		last := field(&s.networks[len(s.networks)-1].Status)
		*first, *last = *last, *first
	}
}

func restoreNeighborFirst(s *playedSite) {
	neighbors := s.networks[1:]
	s.networks = nil
	s.settle()
	s.networks = neighbors
}

func recreateWithoutStatus(s *playedSite) {
	all := s.networks
	s.networks = all[1:]
	s.settle()
	removeStatus(&all[0])
	all[0].CreationTimestamp = metav1.NewTime(Epoch.Add(time.Hour))
	s.networks = all
}
