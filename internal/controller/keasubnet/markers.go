// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"context"
	"errors"
	"fmt"
	"net/netip"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet/apply"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
)

// Orphans implements lifecycle.Kind.
func (*kind) Orphans(ctx context.Context, set *servers.Set, exists lifecycle.Exists) (out []lifecycle.Orphan, _ error) {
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

// Marked implements lifecycle.Kind. It sends commands only if Kea's configuration could not be read.
func (*kind) Marked(ctx context.Context, set *servers.Set) (out []lifecycle.Marked, _ error) {
	for _, s := range set.All() {
		if s.CheckAnswers() != nil {
			continue
		}
		for _, sub := range set.Mirror.Subnets(s.Name) {
			c, err := set.DryRun.ReadSubnet(ctx, s.Name, s.Client(), sub.ID)
			if err != nil && !errors.Is(err, kea.ErrNotFound) {
				return nil, fmt.Errorf("cannot read %s from server %s: %w", sub.Prefix, s.Name, err)
			}
			if owner, marked := ownership.MarkOf(c.UserContext); marked {
				out = append(out, lifecycle.Marked{Object: objectOf(sub), Owner: owner, Store: kea.Store{Server: s.Name}})
			}
		}
	}
	return out, nil
}

// Stored implements lifecycle.Kind.
func (k *kind) Stored(r lifecycle.Resource, m lifecycle.Marked) lifecycle.Resource {
	if subnet, _ := k.Subnet(r); subnet.Prefix == m.Subnet.Prefix {
		return nil
	}
	stored := k.info.New()
	*PrefixField(stored) = m.Subnet.Prefix.String()
	return stored
}

// Assume implements lifecycle.Kind. The status identifies a subnet whose prefix the manifest resizes.
func (k *kind) Assume(r lifecycle.Resource, m lifecycle.Marked) {
	if subnet, _ := k.Subnet(r); subnet.Prefix != m.Subnet.Prefix {
		status := statusOf(r)
		status.SubnetID = new(int64(m.SubnetID))
		status.Subnet = m.Subnet.Prefix.String()
		status.Management = v1alpha1.ManagementManaged
		storeStatus(r, status)
	}
}
