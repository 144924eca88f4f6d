// SPDX-License-Identifier: Apache-2.0

package audit

import (
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// Takeover returns the change of the owner between two user-contexts, or nil unless both have a marker. The
// owner is the only part of a user-context that the log shows.
func Takeover(before, after map[string]any) []kea.Difference {
	former, wasMarked := ownership.MarkOf(before)
	current, isMarked := ownership.MarkOf(after)
	if !wasMarked || !isMarked || former == current {
		return nil
	}
	d := kea.Difference{Field: "owner", Observed: former.Resource, Want: current.Resource}
	if former.Cluster != current.Cluster {
		d.Observed += " of cluster " + former.Cluster
	}
	return []kea.Difference{d}
}
