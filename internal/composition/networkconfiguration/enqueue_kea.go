// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"slices"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	toolscache "k8s.io/client-go/tools/cache"

	"github.com/vitistack/provider-kea/internal/composition/network"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// onKeaChange reacts to the changes in Kea that no KeaReservation6 reports: a subnet that appears, and a
// lease or renewal that reveals a machine's DUID.
func (s *starter) onKeaChange(ref connection.Ref, changes mirror.Changes) {
	c := s.running.Load()
	q := s.keaChanges.Queue()
	if c == nil || q == nil {
		return
	}
	requests := requestSet{}
	c.reconciler.addRevealed(requests, ref, changes)
	c.reconciler.addUnreserved(requests, c.networks, ref, changes)
	requests.enqueue(q)
}

// addRevealed adds the machines with a DUID that has changed, and those whose status a renewal may change.
func (r *reconciler) addRevealed(requests requestSet, ref connection.Ref, changes mirror.Changes) {
	for topic := range changes.Topics {
		if duid, ok := topic.DUID(); ok {
			requests.add(r.machinesWith(ref, duid)...)
		}
	}
	for _, l := range changes.Renewed {
		showsLease := func(in vitistack.NetworkConfigurationInterface) bool {
			return slices.Contains(in.IPv6Addresses, l.IPAddress.String())
		}
		for _, nc := range r.machinesWith(ref, l.Identifier(kea.TypeDUID)) {
			if !isIPv6Reserved(nc) || !slices.ContainsFunc(nc.Status.NetworkInterfaces, showsLease) {
				requests.add(nc)
			}
		}
	}
}

// machinesWith returns the machines that have a lease with a DUID in either family.
func (r *reconciler) machinesWith(ref connection.Ref, duid kea.Identifier) (out []*vitistack.NetworkConfiguration) {
	for _, kind := range r.children {
		if set := kind.servers(ref); set != nil {
			for _, mac := range set.Mirror.HWAddressesOf(duid) {
				out = append(out, r.machines.withMAC(mac)...)
			}
		}
	}
	return out
}

// addUnreserved adds the machines that lack an IPv6 reservation, if the servers or the subnet of a
// dual-stack network in their namespace have changed.
func (r *reconciler) addUnreserved(requests requestSet, networks toolscache.Store, ref connection.Ref, changes mirror.Changes) {
	affectsAll := changes.Everything || changes.Servers
	_, anySubnetChanged := changes.Topics[mirror.AnySubnet]
	if !affectsAll && !anySubnetChanged {
		return
	}
	namespaces := map[string]bool{}
	for _, o := range networks.List() {
		nn, ok := o.(*vitistack.NetworkNamespace)
		if !ok {
			continue
		}
		at, _, _ := network.Policy{Config: r.policy.Config}.TargetIn(kea.DHCPv6, nn)
		if at.Config != ref {
			continue
		}
		_, subnetChanged := changes.Topics[mirror.PrefixTopic(at.Prefix)]
		if affectsAll || subnetChanged {
			namespaces[nn.Namespace] = true
		}
	}
	lacksAddress := func(in vitistack.NetworkConfigurationInterface) bool { return len(in.IPv6Addresses) == 0 }
	for namespace := range namespaces {
		for _, nc := range r.machines.in(namespace) {
			// The condition does not cover an interface whose own network has no DHCPv6 yet.
			if !isIPv6Reserved(nc) || slices.ContainsFunc(nc.Status.NetworkInterfaces, lacksAddress) {
				requests.add(nc)
			}
		}
	}
}

func isIPv6Reserved(nc *vitistack.NetworkConfiguration) bool {
	return apimeta.IsStatusConditionTrue(nc.Status.Conditions, vitistack.ConditionIPv6Reserved)
}
