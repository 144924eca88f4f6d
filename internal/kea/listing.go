// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"cmp"
	"context"
	"errors"
	"math"
	"time"
)

// Paging through a hosts-database has two pitfalls (contract tests PageGaps and Unreadable):
//
//   - If Kea accepted a host that it cannot read back, it refuses every page that would include
//     that host, which hides all later hosts.
//   - A database that kea-dhcp4 and kea-dhcp6 share has rows of the other family. Each daemon
//     counts them towards the page size but omits them, so a page of only such rows looks like the
//     end.
//
// A listing works around both by varying only the size and the start of its pages:
//
//	ids  1 … 40   41       42 … 99   100 … 5099    5100 …
//	     hosts    refused  hosts     other family  hosts
//
// After a refused page, it bisects to find the refused row (41) and continues after that ID. After
// an empty page, it advances by the page size and tries a larger page. The listing ends when a page
// that covers all possible rows is empty too.
//
// This relies on row IDs being distinct, ascending and 32 bits wide. As a limitation, if Kea has
// several host sources (a second database, or the host cache), a refused row at the very start of
// the last source ends the listing.

// allRows is the highest possible row ID, and so also the maximum number of rows.
const allRows = math.MaxUint32

// readsRows is the response time above which an empty page is assumed to have scanned many rows. It
// affects only the size of the next page: a page of allRows would block DHCP for a long time if
// many rows remain.
const readsRows = time.Millisecond

// listing is the state of one pass over all pages.
type listing struct {
	client *Client
	// limit is the normal page size.
	limit uint64
	// memoryOnly ends the listing after the hosts in memory.
	memoryOnly bool

	at    cursor
	size  uint64 // of the next page, in rows
	sizes pageSizes
	// hosts is the last page, whose memory the next page reuses.
	hosts []Host

	// refusal is set during the search for a row that Kea refuses to read. The next readable rows
	// contain no host of this family, and the refused row is among the next refused rows, where readable and
	// refused are the bounds of the bisection.
	refusal           *RejectedError
	readable, refused uint64
	// alive is set once Kea has refused one page but served another, which rules out a lost
	// database connection.
	alive bool
}

// next takes one step and returns the hosts and refused rows that it finds, possibly none. It
// returns false at the end of the listing.
func (l *listing) next(ctx context.Context) (ReservationPage, bool, error) {
	if l.refusal != nil {
		if l.refused == l.readable+1 {
			return l.skip(ctx)
		}
		l.size = (l.readable + l.refused) / 2
	}
	page, next, found, err := l.client.reservationPage(ctx, l.size, l.at, l.hosts)
	if refusal, ok := errors.AsType[*RejectedError](err); ok {
		if err := l.narrow(ctx, refusal); err != nil {
			return ReservationPage{}, false, err
		}
		return ReservationPage{}, !l.memoryOnly, nil
	}
	if smaller, retry := l.sizes.afterError(l.size, err); retry {
		l.endSearch() // A smaller page finds the refused row again.
		l.size = smaller
		return ReservationPage{}, true, nil
	}
	switch {
	case err != nil:
		return ReservationPage{}, false, err
	case found:
		l.at = next
		l.hosts = page.Hosts
		if l.refusal != nil {
			l.readable = 0
			l.refused -= uint64(len(page.Hosts) + len(page.Unreadable))
		}
		l.size = l.sizes.afterPage(l.size, page.bytes)
	case l.refusal != nil:
		l.readable = l.size
	case l.memoryOnly || l.size == allRows:
		return ReservationPage{}, false, nil
	default:
		return page, true, l.crossGap(ctx, page.Took)
	}
	return page, true, nil
}

// crossGap advances past an empty page and chooses the next page size. took is the empty page's
// response time.
func (l *listing) crossGap(ctx context.Context, took time.Duration) error {
	l.enterDatabase()
	l.at.id += l.size
	if l.size < l.limit {
		l.size = min(4*l.size, l.limit)
		return nil
	}
	l.size = 4 * l.limit
	if took >= readsRows {
		// Subtract the network latency, measured with a page that has no rows to scan.
		nothing, _, _, err := l.client.reservationPage(ctx, 1, cursor{source: l.at.source, id: allRows}, nil)
		if err != nil {
			return err
		}
		took -= nothing.Took
	}
	if took < readsRows {
		l.size = allRows
	}
	return nil
}

// enterDatabase moves the cursor from memory to the first database. Memory has neither gaps nor
// refused rows, so an empty or refused page means that memory has been read completely.
func (l *listing) enterDatabase() {
	if l.at.source == 0 {
		l.at = cursor{source: 1}
	}
}

// narrow starts or continues the search for a row that Kea refuses to read. If Kea also refuses a
// page beyond the last row, the cause is not a row (the database may be down), and narrow returns
// the refusal.
func (l *listing) narrow(ctx context.Context, refusal *RejectedError) error {
	l.enterDatabase()
	if !l.alive {
		_, refused, err := l.probePage(ctx, 1, allRows)
		if err != nil || refused {
			return cmp.Or(err, error(refusal))
		}
		l.alive = true
	}
	l.refusal = refusal
	l.refused = l.size
	return nil
}

// skip finds the ID of the refused row, which the bisection has shown to be l.refused rows ahead,
// and continues after it.
func (l *listing) skip(ctx context.Context) (ReservationPage, bool, error) {
	var err error
	// reachesRow reports whether the refused row's ID is at most id. It returns true after an error,
	// which ends the search.
	reachesRow := func(id uint64) bool {
		if err != nil {
			return true
		}
		var hasHost, refused bool
		hasHost, refused, err = l.probePage(ctx, 1, id)
		isEmpty := !hasHost && !refused
		if err == nil && isEmpty { // Rows of the other family may precede the refused row.
			hasHost, refused, err = l.probePage(ctx, l.refused, id)
		}
		return err != nil || hasHost || !refused
	}
	first := l.at.id + l.refused // the lowest ID that the row can have
	before := first - 1
	step := uint64(1)
	if reachesRow(before) {
		return ReservationPage{}, false, cmp.Or(err, error(l.refusal)) // No row caused the refusal, or it was deleted.
	}
	for !reachesRow(before + step) {
		before += step
		if before >= first+nearby {
			step *= 2
		}
		if before > allRows {
			return ReservationPage{}, false, l.refusal
		}
	}
	id := before + step
	for id-before > 1 {
		middle := (before + id) / 2
		if reachesRow(middle) {
			id = middle
		} else {
			before = middle
		}
	}
	if err != nil {
		return ReservationPage{}, false, err
	}
	unreadable := &UnreadableError{First: first, Last: id, Remedy: "correct or delete its row in the hosts table", Refusal: l.refusal}
	unreadable.Host = "a host with host_id " + unreadable.Rows()
	l.endSearch()
	l.at.id = id
	l.size = 1 // Refused rows are often adjacent.
	return ReservationPage{Unreadable: []error{unreadable}, Source: TargetDatabase}, true, nil
}

// endSearch ends the search for a refused row.
func (l *listing) endSearch() {
	l.refusal = nil
	l.readable = 0
	l.refused = 0
}

// nearby is how many IDs skip tries one by one before it doubles its step, so that it does not miss
// a host between two refused rows. A host can still be missed if deletions have left a larger gap
// in the IDs before those rows.
const nearby = 16

// probePage reports whether a page contains a host of this family or a row that Kea refuses to read.
func (l *listing) probePage(ctx context.Context, size, from uint64) (hasHost, refused bool, err error) {
	_, _, hasHost, err = l.client.reservationPage(ctx, size, cursor{source: l.at.source, id: from}, nil)
	if isOversized(err) {
		return true, false, nil // Only hosts make a page large.
	}
	_, refused = errors.AsType[*RejectedError](err)
	if refused {
		err = nil
	}
	return hasHost, refused, err
}
