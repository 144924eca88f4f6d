// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/cli/manifest"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/controller/convert"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/dryrun"
)

// unknownCluster stands for the cluster UID if no ownership marker reveals it.
const unknownCluster = "unknown"

// A marker is the ownership marker of a reservation or subnet.
type marker struct {
	ownership.Owner

	// device is set for a reservation, and subnet for a subnet.
	device kea.Identifier
	subnet kea.Subnet
}

func (m marker) key() manifest.Key {
	namespace, name, _ := strings.Cut(m.Resource, "/")
	key := manifest.Key{Kind: v1alpha1.KeaReservationKind, Namespace: namespace, Name: name}
	switch {
	case m.device.IsZero():
		key.Kind = v1alpha1.KeaSubnetKind
	case m.Kind == ownership.KindOf(kea.DHCPv6):
		key.Kind = v1alpha1.KeaReservation6Kind
	}
	return key
}

// inferCluster replaces the cluster with what the ownership markers in Kea reveal about it. It sets
// the cluster UID of the servers, and returns a note about that assumption.
//
// Every resource that a marker names is assumed to exist, and is returned in others. Otherwise the
// plan would let a manifest inherit the object of a resource that it does not know. The
// exception is a held reservation, whose resource is known to be deleted.
func (o Options) inferCluster(ctx context.Context, items []*item) (others []lifecycle.Resource, note string, _ error) {
	markers, err := subnetMarkers(ctx, o.Servers, items)
	if err != nil {
		return nil, "", err
	}
	for _, set := range o.sets() {
		set.Mirror.EachMarker(func(device kea.Identifier, owner ownership.Owner) {
			markers = append(markers, marker{Owner: owner, device: device})
		})
	}
	planned := make(map[manifest.Key]lifecycle.Resource, len(items))
	for _, it := range items {
		planned[manifest.KeyOf(it.resource)] = it.resource
	}
	cluster := likeliestCluster(markers, planned)
	for _, set := range o.sets() {
		set.Cluster = cluster
	}
	if cluster == unknownCluster {
		return nil, "", nil
	}
	deleted := o.heldFor(cluster)
	for _, m := range markers {
		if m.Cluster != cluster {
			continue
		}
		r := planned[m.key()]
		if r == nil {
			if !deleted[heldKey{m.Resource, m.device}] {
				others = append(others, m.placeholder())
			}
			continue
		}
		lifecycle.AssumeOwnMarker(r)
		if r, ok := r.(*v1alpha1.KeaSubnet); ok {
			// The stored status would identify a subnet whose prefix the manifest widens.
			if prefix := prefixOf(r); prefix.Bits() < m.subnet.Prefix.Bits() && prefix.Overlaps(m.subnet.Prefix) {
				r.Status.AtProvider.SubnetID, r.Status.AtProvider.Subnet = new(int64(m.subnet.ID)), m.subnet.Prefix.String()
			}
		}
	}
	return others, fmt.Sprintf("No cluster was read. The plan assumes that your cluster has the UID %s, which it found in ownership markers, "+
		"and that the resources in those markers exist. Add --kubeconfig or --provider-config to check this.", printable(cluster)), nil
}

// heldKey identifies a held reservation by the "namespace/name" in its marker and its device.
type heldKey struct {
	resource string
	device   kea.Identifier
}

// heldFor returns the held reservations of a cluster. Mirror.Held cannot list them, because the
// servers were read before the cluster UID was known.
func (o Options) heldFor(cluster string) map[heldKey]bool {
	out := map[heldKey]bool{}
	for _, set := range o.sets() {
		for _, s := range set.All() {
			for _, hosts := range set.Mirror.AllHosts(s.Name) {
				for _, h := range hosts {
					userContext := h.UserContext()
					owner, _ := ownership.MarkOf(userContext)
					if _, held := ownership.HoldOf(userContext); held && owner.Cluster == cluster {
						out[heldKey{owner.Resource, h.Identifier}] = true
					}
				}
			}
		}
	}
	return out
}

// likeliestCluster returns the UID whose markers name the most planned resources. The total number
// of markers breaks a tie.
func likeliestCluster(markers []marker, planned map[manifest.Key]lifecycle.Resource) string {
	all, named := map[string]int{}, map[string]int{}
	for _, m := range markers {
		if m.Cluster == "" {
			continue
		}
		if all[m.Cluster]++; planned[m.key()] != nil {
			named[m.Cluster]++
		}
	}
	if len(all) == 0 {
		return unknownCluster
	}
	return slices.MaxFunc(slices.Sorted(maps.Keys(all)), func(a, b string) int {
		return cmp.Or(cmp.Compare(named[a], named[b]), cmp.Compare(all[a], all[b]))
	})
}

// placeholder returns a resource that stands for the owner in a marker.
func (m marker) placeholder() lifecycle.Resource {
	var r lifecycle.Resource
	var spec convert.ReservationSpec
	spec.HWAddress, spec.Identifier = convert.ImportDevice(m.device)
	switch m.key().Kind {
	case v1alpha1.KeaSubnetKind:
		s := &v1alpha1.KeaSubnet{}
		s.Spec.ForProvider.Subnet, r = m.subnet.Prefix.String(), s
	case v1alpha1.KeaReservation6Kind:
		r = &v1alpha1.KeaReservation6{Spec: v1alpha1.KeaReservation6Spec{ForProvider: spec.Parameters6()}}
	default:
		r = &v1alpha1.KeaReservation{Spec: v1alpha1.KeaReservationSpec{ForProvider: spec.KeaReservationParameters}}
	}
	r.SetNamespace(m.key().Namespace)
	r.SetName(m.key().Name)
	return r
}

// subnetMarkers reads the markers of the subnets that overlap with a planned KeaSubnet.
func subnetMarkers(ctx context.Context, set *servers.Set, items []*item) (markers []marker, _ error) {
	var prefixes []netip.Prefix
	for _, it := range items {
		if s, ok := it.resource.(*v1alpha1.KeaSubnet); ok {
			prefixes = append(prefixes, prefixOf(s))
		}
	}
	for _, s := range set.All() {
		for _, sub := range set.Mirror.Subnets(s.Name) {
			if s.CheckAnswers() != nil || !slices.ContainsFunc(prefixes, sub.Prefix.Overlaps) {
				continue
			}
			c, err := dryrun.ReadSubnet(ctx, s.Name, s.Client(), sub.ID)
			if err != nil && !errors.Is(err, kea.ErrNotFound) {
				return nil, fmt.Errorf("cannot read %s from server %s: %w", sub.Prefix, s.Name, err)
			}
			if owner, marked := ownership.MarkOf(c.UserContext); marked {
				markers = append(markers, marker{Owner: owner, subnet: sub})
			}
		}
	}
	return markers, nil
}

// prefixOf returns the prefix of a KeaSubnet without host bits.
func prefixOf(s *v1alpha1.KeaSubnet) netip.Prefix { return expand.PrefixOf(s.Spec.ForProvider.Subnet) }
