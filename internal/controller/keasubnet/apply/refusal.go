// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"errors"
	"strings"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
)

// isInvalid reports whether Kea rejected a subnet because of its content. Such a command changes
// nothing, and fails again until Kea's configuration changes. Unlike the errors that kea.IsInvalid
// recognizes, conflicts between two settings come without a position (integration test,
// TestSubnetRefusedLifetime).
func isInvalid(err error) bool {
	rejected, ok := errors.AsType[*kea.RejectedError](err)
	return ok && (kea.IsInvalid(err) || strings.HasPrefix(rejected.Text, "subnet configuration failed"))
}

// refusals returns the configurations of the subnet that the servers have rejected.
func (e *executor) refusals() []decide.Refusal {
	var out []decide.Refusal
	for _, s := range e.set.All() {
		for _, r := range e.set.Mirror.SubnetRefusals(s.Name, e.desired.Prefix) {
			out = append(out, decide.Refusal{Server: s.Name, Want: r.Want, Message: r.Message})
		}
	}
	return out
}
