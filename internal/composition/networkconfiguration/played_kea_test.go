// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"fmt"
	"slices"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
)

// This file simulates Kea and the KeaReservation controller for a playedSite.

const (
	ownPrefix, ownPrefix6           = "10.20.0.0/24", "2001:db8:20::/64"
	neighborPrefix, neighborPrefix6 = "10.30.0.0/24", "2001:db8:30::/64"
	sparePrefix                     = "10.40.0.0/24"

	// mainServer serves the site before any edit.
	mainServer = "kea1"
)

// playedConfigs are the ClusterProviderConfigs.
var playedConfigs = map[string]struct {
	server    string
	hasDHCPv6 bool
}{
	"main":       {mainServer, true},
	"alias":      {mainServer, true},
	"alias-ipv4": {mainServer, false},
	"default":    {"kea2", false},
	"empty":      {"kea3", false},
}

// playedSubnets are the subnets of each server.
var playedSubnets = map[string][]string{
	mainServer: {ownPrefix, ownPrefix6, neighborPrefix, neighborPrefix6, sparePrefix},
	"kea2":     {ownPrefix},
}

// A hostKey identifies a host or a lease.
type hostKey struct {
	server, subnet string
	mac            kea.Identifier
}

func keyIn(at *expand.Target, mac kea.Identifier) hostKey {
	return hostKey{playedConfigs[at.Config.Name].server, at.Subnet, mac}
}

// keyOf returns the key of a child's host. As in the real controller, a reserved address identifies a resized subnet.
func keyOf(child expand.Child) hostKey {
	addresses := expand.AddressesOf(child)
	key := keyIn(&expand.Target{Config: connection.RefOf(child), Subnet: addresses.Subnet}, expand.HWAddressOf(child))
	for _, subnet := range playedSubnets[key.server] {
		if len(addresses.Reserved) > 0 && expand.IsInside(addresses.Reserved[0], subnet) {
			key.subnet = subnet
		}
	}
	return key
}

// A playedHost is a reservation in Kea. owner is the name of a child.
type playedHost struct{ address, hostname, owner string }

// addressOutsidePool returns the address of a hand-made host.
func addressOutsidePool(subnet string) string { return addressIn(subnet, 10) }

// newPoolAddress returns an address that was never used.
func (s *playedSite) newPoolAddress(subnet string) string {
	s.serial++
	return addressIn(subnet, 100+s.serial)
}

func addressIn(subnet string, host int) string {
	start := strings.TrimSuffix(strings.TrimSuffix(subnet, "0/24"), "/64")
	return fmt.Sprint(start, host)
}

// renewLeases gives each running device its reserved address. Without a reservation, a device keeps only an address
// of the pool.
func (s *playedSite) renewLeases() {
	for key, leased := range s.leases {
		if reserved := s.hosts[key].address; reserved != "" {
			s.leases[key] = reserved
		} else if leased == addressOutsidePool(key.subnet) {
			s.leases[key] = s.newPoolAddress(key.subnet)
		}
	}
	if s.reconcileChildren() {
		s.settle()
	}
}

// reconcileChildren reconciles each child once, and reports whether any child has changed. Deletions come first,
// which is the order that loses more.
func (s *playedSite) reconcileChildren() (changed bool) {
	for _, child := range slices.Clone(s.children) {
		if meta.WasDeleted(child) && s.finalize(child) {
			changed = true
		}
	}
	for _, child := range s.children {
		if meta.WasDeleted(child) {
			continue
		}
		before := child.DeepCopyObject()
		s.reserve(child)
		changed = changed || !equality.Semantic.DeepEqual(before, child)
	}
	return changed
}

// finalize deletes a child's host unless a successor inherits it. It returns false while the child awaits a successor.
func (s *playedSite) finalize(child expand.Child) bool {
	key := keyOf(child)
	for marked, host := range s.hosts {
		// The last subnet ID identifies a host without an address, even after the prefix in the spec has changed.
		if host.owner == child.GetName() && host.address == "" && isIPv6(marked.subnet) == isIPv6(key.subnet) {
			key = marked
		}
	}
	inherits := func(other expand.Child) bool { return !meta.WasDeleted(other) && keyOf(other) == key }
	if slices.ContainsFunc(s.children, inherits) {
		s.removeChild(child)
		return true
	}
	recreates := func(situation *expand.Situation) bool {
		return situation.Family() == familyOf(child) && s.reconciler.policy.Recreates(situation, key.mac, child)
	}
	if slices.ContainsFunc(s.situations(), recreates) {
		return false
	}
	// The real controller finds its host by the subnet ID, even after the prefix in the spec has changed.
	for marked, host := range s.hosts {
		if host.owner == child.GetName() && isIPv6(marked.subnet) == isIPv6(key.subnet) {
			delete(s.hosts, marked)
		}
	}
	s.removeChild(child)
	return true
}

func isIPv6(prefix string) bool { return strings.Contains(prefix, ":") }

// reserve creates or adopts a child's host, and writes the child's status.
func (s *playedSite) reserve(child expand.Child) {
	key := keyOf(child)
	host, exists := s.hosts[key]
	owner := Named(s.childrenOf(familyOf(child))...)[host.owner]
	switch {
	case key.server == "":
		child.SetConditions(xpv2.Condition{Type: xpv2.TypeSynced, Status: corev1.ConditionFalse})
		return
	case !slices.Contains(playedSubnets[key.server], key.subnet):
		setReady(child, corev1.ConditionFalse, v1alpha1.ReasonSubnetNotFound)
		return
	case owner != nil && owner != child && !meta.WasDeleted(owner):
		setReady(child, corev1.ConditionFalse, v1alpha1.ReasonOwnedByAnother)
		return
	}

	host.owner = child.GetName()
	if host.address == "" {
		host.address = s.chooseAddress(child)
	}
	if exists || host.address != "" {
		s.hosts[key] = host
	}
	s.writeStatus(child)
}

// chooseAddress returns the address for a child's new host, or "" while the child awaits a lease.
func (s *playedSite) chooseAddress(child expand.Child) string {
	key := keyOf(child)
	if pinned := expand.AddressesOf(child).Pinned; len(pinned) > 0 {
		return pinned[0]
	}
	r, isIPv4 := child.(*v1alpha1.KeaReservation)
	if s.leases[key] == "" && isIPv4 && r.Spec.ForProvider.Allocate != nil {
		return s.newPoolAddress(key.subnet)
	}
	return s.leases[key]
}

// writeStatus shows a child's host and lease in its status, and pins the address.
func (s *playedSite) writeStatus(child expand.Child) {
	key := keyOf(child)
	host, exists := s.hosts[key]
	lease := s.leases[key]
	if host.address == "" {
		setReady(child, corev1.ConditionFalse, v1alpha1.ReasonAwaitingLease)
	} else {
		setReady(child, corev1.ConditionTrue, v1alpha1.ReasonReserved)
	}
	switch r := child.(type) {
	case *v1alpha1.KeaReservation:
		r.Spec.ForProvider.IPAddress = host.address
		r.Status.AtProvider = v1alpha1.KeaReservationObservation{IPAddress: host.address, Hostname: host.hostname}
		if exists {
			r.Status.AtProvider.HWAddress = key.mac.String()
		}
		if lease != "" {
			r.Status.AtProvider.Lease = &v1alpha1.Lease{IPAddress: lease}
		}
	case *v1alpha1.KeaReservation6:
		r.Spec.ForProvider.IPAddresses = strings.Fields(host.address)
		r.Status.AtProvider = v1alpha1.KeaReservation6Observation{IPAddresses: strings.Fields(host.address)}
		if lease != "" {
			r.Status.AtProvider.Lease = &v1alpha1.Lease6{IPAddress: lease}
		}
	}
}

func setReady(child expand.Child, status corev1.ConditionStatus, reason xpv2.ConditionReason) {
	child.SetConditions(
		xpv2.Condition{Type: xpv2.TypeReady, Status: status, Reason: reason},
		xpv2.Condition{Type: xpv2.TypeSynced, Status: corev1.ConditionTrue},
	)
}
