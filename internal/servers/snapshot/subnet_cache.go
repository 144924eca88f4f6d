// SPDX-License-Identifier: Apache-2.0

package snapshot

import (
	"context"
	"fmt"

	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// layoutsPerSnapshot limits the number of subnets whose pools a snapshot reads individually.
const layoutsPerSnapshot = 100

// readLayouts keeps the pools in the mirror current for the address usage. It reads the layouts that
// are outdated. It sends no command while the subnets stay the same.
func (r *Reader) readLayouts(ctx context.Context) {
	ids := r.mirror.OutdatedLayouts(r.name)
	for _, id := range ids[:min(len(ids), layoutsPerSnapshot)] {
		if r.AskLayout(ctx, id) != nil {
			return // The usage is only informational, and the next snapshot tries again.
		}
	}
}

// AskLayout reads a subnet's layout and options into the mirror, unless the mirror has the current layout or the
// server cannot return single subnets.
func (s *Source) AskLayout(ctx context.Context, id uint32) error {
	if s.mirror.HasCurrentLayout(s.name, id) || !s.mirror.Settings(s.name).SubnetsKnown {
		return nil
	}
	_, err, _ := s.shared.Do(fmt.Sprintf("layout %d", id), func() (any, error) {
		subnet, err := s.client().SubnetConfig(ctx, id)
		if err != nil {
			return nil, fmt.Errorf("cannot read the pools of subnet-id %d on server %s: %w", id, s.name, err)
		}
		_, wasAsked := s.mirror.SubnetOptions(s.name, id)
		changes := s.mirror.PutSubnetOptions(s.name, id, subnet.Options())
		s.mirror.PutLayout(s.name, id, subnet.Layout())
		if wasAsked && !changes.Empty() {
			s.notify(changes)
		}
		return nil, nil
	})
	return err
}

// AskSubnetOptions reads a subnet's options into the mirror when they are first needed. It sends no
// command if the known configuration or the cache contains the subnet.
func (s *Source) AskSubnetOptions(ctx context.Context, id uint32) {
	if _, asked := s.mirror.SubnetOptions(s.name, id); asked || !s.mirror.Settings(s.name).SubnetsKnown {
		return
	}
	_, _, _ = s.shared.Do(fmt.Sprintf("subnet %d", id), func() (any, error) {
		// Nobody needs a notification: callers read the mirror next, and no other resource has
		// asked yet.
		_ = s.readSubnetOptions(ctx, id)
		return nil, nil
	})
}

// readSubnetOptions reads a subnet's own options. They are only informational, so the previous
// options are kept after an error.
func (s *Source) readSubnetOptions(ctx context.Context, id uint32) mirror.Changes {
	subnet, err := s.client().SubnetConfig(ctx, id)
	o := subnet.Options()
	if err != nil {
		o, _ = s.mirror.SubnetOptions(s.name, id)
	}
	return s.mirror.PutSubnetOptions(s.name, id, o)
}
