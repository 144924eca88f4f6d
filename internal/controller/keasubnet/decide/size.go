// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/sizelimit"
)

// oversized finds a step whose subnet is too large to be written.
func (s *situation) oversized(steps []Step, limit int) *finding {
	var copies []kea.SubnetConfig
	for _, v := range s.views {
		if v.Config != nil {
			copies = append(copies, Reopened(*v.Config))
		}
	}
	for _, step := range steps {
		if err := sizelimit.CheckSubnet(Reopened(step.Want), limit, copies); err != nil {
			return &finding{Refused, err.Error()}
		}
	}
	return nil
}

// unwritable finds a step of the spec that is too large, or that its server has rejected before.
func (s *situation) unwritable(steps []Step) *finding {
	if f := s.oversized(steps, sizelimit.Subnet); f != nil {
		return f
	}
	return s.refused(steps)
}

// canRestore reports whether the steps of a previous configuration can be written.
func (s *situation) canRestore(steps []Step) bool {
	return s.oversized(steps, sizelimit.RestoredSubnet) == nil && s.refused(steps) == nil
}
