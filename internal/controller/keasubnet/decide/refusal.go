// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"fmt"

	"github.com/vitistack/provider-kea/internal/kea"
)

// A Refusal is a configuration that a server rejected as invalid.
type Refusal struct {
	Server  string
	Want    kea.SubnetConfig
	Message string
}

// refused finds a step that its server has rejected before. Sending it again would pause DHCP on
// the server, and change and revert its partner, with the same result.
func (s *situation) refused(steps []Step) *finding {
	for _, r := range s.desired.Refusals {
		for _, step := range steps {
			if step.Server == r.Server && len(differences(r.Want, step.Want)) == 0 {
				return &finding{Refused, fmt.Sprintf("server %s: %s: correct spec.forProvider or Kea's configuration; "+
					"the change is retried when the spec changes, or when Kea or the provider restarts", r.Server, r.Message)}
			}
		}
	}
	return nil
}
