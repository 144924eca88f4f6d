// SPDX-License-Identifier: Apache-2.0

package chaos

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"k8s.io/utils/ptr"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// liveSubnets returns the subnets of the given families that have not been deleted.
func (f fleet) liveSubnets(families ...kea.Family) (out []*managedSubnet) {
	for _, s := range f.subnets {
		if !s.deleted && slices.Contains(families, s.network.family()) {
			out = append(out, s)
		}
	}
	return out
}

// specifies reports whether a server must have a network exactly as a KeaSubnet specifies it. While
// a spec is refused, the subnet must exist, but may have the settings of any earlier spec.
func (f fleet) specifies(k *server, n network) bool {
	s := f.subnets[n]
	if s == nil || s.deleted {
		return false
	}
	return s.config == k.config && !s.refused
}

// wantedSubnets returns the lines that server.subnets must return.
func (f fleet) wantedSubnets(k *server) []string {
	out := slices.Clone(k.subnetsInFile)
	for _, s := range f.liveSubnets(k.family) {
		n := s.network
		p := s.parameters()
		if s.config == k.config && !n.isHandMade() {
			out = append(out, fmt.Sprintf("%s has ID %d", n.prefix(), n.id()))
		}
		if f.specifies(k, n) {
			options := make([]string, 0, len(p.OptionData))
			for _, o := range p.OptionData {
				options = append(options, o.Name+"="+o.Data)
			}
			out = append(out, fmt.Sprintf("%s belongs to %s: %s-%s %s",
				n.prefix(), s.name, p.Pools[0].First, p.Pools[0].Last, sortedList(options)))
		}
	}
	return out
}

// subnets describes the subnets of a server: each subnet's ID, the hand-made settings, and the
// owner and managed settings of the subnets that the fleet specifies.
func (s *server) subnets(ctx context.Context, f fleet) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	listed, err := s.client.Subnets(ctx)
	if err != nil {
		return nil, err
	}
	var out []string
	for _, sub := range listed {
		out = append(out, strings.TrimSpace(fmt.Sprintf("%s has ID %d %s", sub.Prefix, sub.ID, sub.SharedNetwork)))
		n, ok := networkOf(sub.Prefix)
		if !ok {
			continue
		}
		c, err := s.client.SubnetConfig(ctx, sub.ID)
		if err != nil {
			return nil, err
		}
		if n.isHandMade() {
			out = append(out, handMadeSettings(c))
		}
		if f.specifies(s, n) {
			out = append(out, managedSettings(c))
		}
	}
	return out, nil
}

// handMadeSettings describes the settings of network.inFile that no KeaSubnet manages.
func handMadeSettings(c kea.SubnetConfig) string {
	var poolOptions []kea.OptionData
	for _, p := range c.Pools {
		poolOptions = append(poolOptions, p.OptionData...)
	}
	return fmt.Sprintf("%s keeps %s, boot file %s, pd-pools %s, t1-percent %s, site %v, pool option %s",
		c.Prefix,
		optionList(c.OptionData, isHandMadeOption),
		c.BootFileName,
		c.Extra["pd-pools"],
		c.Extra["t1-percent"],
		c.UserContext["site"],
		optionList(poolOptions, isHandMadeOption))
}

func managedSettings(c kea.SubnetConfig) string {
	owner, _ := ownership.MarkOf(c.UserContext)
	var pools []string
	for _, p := range c.Pools {
		pools = append(pools, fmt.Sprintf("%s-%s", p.Range.First, p.Range.Last))
	}
	options := optionList(c.OptionData, func(name string) bool { return !isHandMadeOption(name) })
	return fmt.Sprintf("%s belongs to %s: %s %s", c.Prefix, owner.Resource, sortedList(pools), options)
}

func isHandMadeOption(name string) bool {
	return slices.Contains([]string{"domain-name", "time-servers", "domain-search", "nis-servers"}, name)
}

func optionList(all []kea.OptionData, include func(name string) bool) string {
	var out []string
	for _, o := range all {
		if include(o.Name) {
			out = append(out, o.Name+"="+o.Data)
		}
	}
	return sortedList(out)
}

// wantedKeaSubnets returns the lines that fixture.keaSubnets must return.
func (f fleet) wantedKeaSubnets(family kea.Family) []string {
	var out []string
	for _, s := range f.liveSubnets(family) {
		state := "Ready"
		if s.refused {
			state = string(v1alpha1.ReasonRefused)
		}
		out = append(out, fmt.Sprintf("%s %d %s", s.name, s.network.id(), state))
	}
	return out
}

// keaSubnets describes each KeaSubnet or each KeaSubnet6 in one line.
func (fx *fixture) keaSubnets(ctx context.Context, family kea.Family) ([]string, error) {
	var all resource.ManagedList = &v1alpha1.KeaSubnetList{}
	if family == kea.DHCPv6 {
		all = &v1alpha1.KeaSubnet6List{}
	}
	if err := fx.client.List(ctx, all); err != nil {
		return nil, err
	}
	var out []string
	for _, mg := range all.GetItems() {
		var id *int64
		switch mg := mg.(type) {
		case *v1alpha1.KeaSubnet:
			id = mg.Status.AtProvider.SubnetID
		case *v1alpha1.KeaSubnet6:
			id = mg.Status.AtProvider.SubnetID
		}
		state := string(v1alpha1.ReasonRefused)
		if mg.GetCondition(xpv2.TypeReady).Reason != v1alpha1.ReasonRefused {
			state = readiness(mg, xpv2.TypeSynced, xpv2.TypeReady, v1alpha1.TypeReplicated)
		}
		out = append(out, fmt.Sprintf("%s %d %s", nameOf(mg), ptr.Deref(id, 0), state))
	}
	return out, nil
}

// watchSubnetIDs lists a server's subnets twice a second until ctx ends, and returns an error if a
// network has a wrong ID. Even a short time under another ID would strand leases and reservations.
func (s *server) watchSubnetIDs(ctx context.Context) error {
	tick := time.NewTicker(500 * time.Millisecond)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		listed, _ := s.client.Subnets(ctx) // The server may be unavailable.
		for _, sub := range listed {
			if n, ok := networkOf(sub.Prefix); ok && sub.ID != n.id() {
				return fmt.Errorf("%s had %s under ID %d, want %d", s.name, sub.Prefix, sub.ID, n.id())
			}
		}
	}
}
