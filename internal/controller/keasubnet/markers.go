// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet/apply"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
)

// Orphans implements lifecycle.Kind.
func (kind) Orphans(ctx context.Context, set *servers.Set, exists lifecycle.Exists) (out []lifecycle.Orphan, _ error) {
	found, err := apply.Orphans(ctx, set, func(resource string, prefix netip.Prefix) (bool, error) {
		return exists(resource, objectOf(kea.Subnet{Prefix: prefix}))
	})
	for _, o := range found {
		out = append(out, lifecycle.Orphan{Object: objectOf(o.Subnet), Resource: o.Resource, Store: kea.Store{Server: o.Server}})
	}
	return out, err
}

func objectOf(s kea.Subnet) lifecycle.Object {
	return lifecycle.Object{Subnet: kea.SubnetRef{Prefix: s.Prefix}, SubnetID: s.ID}
}

// Marked implements lifecycle.Kind. Each subnet costs a command, so it reads only the subnets that overlap
// with a planned subnet.
func (k kind) Marked(ctx context.Context, set *servers.Set, planned []lifecycle.Resource) (out []lifecycle.Marked, _ error) {
	prefixes := convert.Each(planned, func(r lifecycle.Resource) netip.Prefix { return k.Describe(r).Subnet.Prefix })
	for _, s := range set.All() {
		for _, sub := range set.Mirror.Subnets(s.Name) {
			if s.CheckAnswers() != nil || !slices.ContainsFunc(prefixes, sub.Prefix.Overlaps) {
				continue
			}
			c, err := set.DryRun.ReadSubnet(ctx, s.Name, s.Client(), sub.ID)
			if err != nil && !errors.Is(err, kea.ErrNotFound) {
				return nil, fmt.Errorf("cannot read %s from server %s: %w", sub.Prefix, s.Name, err)
			}
			if owner, marked := ownership.MarkOf(c.UserContext); marked {
				out = append(out, lifecycle.Marked{Object: objectOf(sub), Owner: owner})
			}
		}
	}
	return out, nil
}

// Assume implements lifecycle.Kind.
func (k kind) Assume(r lifecycle.Resource, m lifecycle.Marked) {
	mg, inKea := r.(*v1alpha1.KeaSubnet), m.Subnet.Prefix
	switch subnet, _ := k.Subnet(r); {
	case !subnet.Prefix.IsValid():
		mg.Spec.ForProvider.Subnet = inKea.String()
	case subnet.Prefix.Bits() < inKea.Bits() && subnet.Prefix.Overlaps(inKea):
		// The stored status would identify a subnet whose prefix the manifest widens.
		mg.Status.AtProvider.SubnetID, mg.Status.AtProvider.Subnet = new(int64(m.SubnetID)), inKea.String()
	}
}
