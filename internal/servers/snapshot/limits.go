// SPDX-License-Identifier: Apache-2.0

package snapshot

import (
	"fmt"

	"github.com/vitistack/provider-kea/internal/memory"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// maxListing ends a listing that would never fit into memory, in bytes. A reservation takes about 470 bytes
// with an ownership marker and 320 without, and a lease takes 400, so the limit holds 1.2 million
// reservations with their leases.
//
// Administrators set the pod's memory limit, and are trusted not to configure a server that exceeds
// it. Tenants are not, so their servers reach the limit of their share first (memory.go).
const maxListing = 1 << 30

// LimitError reports that the content of a server is too large, or that its listing repeats.
type LimitError struct{ reason string }

// Error names the limit and the remedy.
func (e *LimitError) Error() string { return e.reason }

var errTooMuch = &LimitError{fmt.Sprintf("the server's reservations and leases take more than %d MiB of memory, which is the limit for each server: "+
	"check that the URL points directly to a Kea server", maxListing>>20)}

var errCircular = &LimitError{"the server lists the same host reservations repeatedly: check that the URL points to one Kea process, without a caching proxy"}

// repeatsAllowed is the number of repeated reservations that a listing may contain, in addition to
// one repetition of each. A reservation that is updated during the listing appears again.
const repeatsAllowed = 10 * PageSize

// checkSize returns an error if a snapshot has become too large, or repeats itself.
func (r *Reader) checkSize(draft *mirror.Snapshot) error {
	if draft.Repeated() > draft.Total()+repeatsAllowed {
		return errCircular
	}
	return claimListing(r.draftMemory, draft.Memory(), draft.Growth())
}

// claimListing returns an error if a listing is too large. growth is the part of its size that it does not share
// with the mirror.
func claimListing(claim *memory.Claim, size, growth int) error {
	if size > maxListing {
		return errTooMuch
	}
	return claim.Resize(growth)
}
