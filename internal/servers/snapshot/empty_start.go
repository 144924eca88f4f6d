// SPDX-License-Identifier: Apache-2.0

package snapshot

import (
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// emptyStart records whether Kea has started or reloaded without subnets. Such a Kea may get all its subnets from
// the provider, or a sidecar may still send the configuration.
type emptyStart struct {
	// loaded is when Kea loaded its configuration.
	loaded time.Time
	// listed is set once Kea has listed its subnets, and empty is set if that first list was empty.
	listed, empty bool
}

// observe records a list of subnets. It ignores all lists but the first, because they can contain subnets that the
// provider has added.
func (e *emptyStart) observe(subnets []kea.Subnet) {
	if e.listed {
		return
	}
	e.listed = true
	e.empty = len(subnets) == 0
}

// AwaitsConfigurationUntil returns until when the configuration of a Kea that has started without subnets may still
// arrive. It returns the zero time for any other Kea.
func (r *Reader) AwaitsConfigurationUntil() time.Time {
	if !r.start.empty {
		return time.Time{}
	}
	if r.options().Once {
		return time.Time{} // No later snapshot would end the wait.
	}
	return r.start.loaded.Add(mirror.SubnetGrace)
}
