// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"time"
)

// ReservationPage is one page of the host reservations of all subnets, including global ones.
type ReservationPage struct {
	// Hosts is overwritten by the next page.
	Hosts []Host
	// Unreadable contains a *MalformedError for each host that cannot be parsed, and an
	// *UnreadableError for each host that Kea cannot read. The rest of the page is still valid.
	Unreadable []error
	// Source is the store that all hosts of this page come from.
	Source OperationTarget
	// Took is the time to the first byte of the response. Apart from network latency, this is how
	// long Kea served no DHCP clients.
	Took time.Duration

	// bytes is the size of the response.
	bytes int
}

// Reservations parses the hosts.
func (p ReservationPage) Reservations() []Reservation {
	out := make([]Reservation, 0, len(p.Hosts))
	for i := range p.Hosts {
		out = append(out, p.Hosts[i].Reservation())
	}
	return out
}

// ReservationPages returns an iterator over all host reservations (reservation-get-page), first
// from memory and then from the database. A page never mixes the two, has up to limit hosts and may
// be empty. Pages are fetched on demand, so the consumer can pause between them to limit the load
// on Kea. A page that is too large is read in smaller pages.
//
// The listing is complete unless it ends with an error. Too many pages, or a page with more hosts
// than requested, cause a *LimitError. A host that is updated during the listing can appear twice.
// A server that has lost its database connection may list no hosts; see ProbeDatabase.
//
// Database rows that Kea cannot read are skipped and reported in Unreadable. If the database is
// shared with the other daemon, a page can exceed limit; see listing.go.
func (c *Client) ReservationPages(ctx context.Context, limit int) iter.Seq2[ReservationPage, error] {
	return c.reservationPages(ctx, limit, TargetDatabase)
}

// MemoryPages is like ReservationPages but stops after the hosts in memory. It may also return some
// hosts from the database, because Kea moves on to the next source by itself.
func (c *Client) MemoryPages(ctx context.Context, limit int) iter.Seq2[ReservationPage, error] {
	return c.reservationPages(ctx, limit, TargetMemory)
}

// reservationPages lists the stores in Kea's order, and stops after lastStore.
func (c *Client) reservationPages(ctx context.Context, limit int, lastStore OperationTarget) iter.Seq2[ReservationPage, error] {
	return func(yield func(ReservationPage, error) bool) {
		if limit <= 0 {
			yield(ReservationPage{}, fmt.Errorf("cannot list host reservations: the limit is %d, but must be positive", limit))
			return
		}
		l := &listing{client: c, limit: uint64(limit), memoryOnly: lastStore == TargetMemory}
		l.sizes = pageSizes{reduced: c.hostPages, normal: l.limit}
		l.size = l.sizes.first()
		for range maxPages {
			page, more, err := l.next(ctx)
			if err != nil {
				yield(ReservationPage{}, err)
				return
			}
			if !more {
				l.sizes.finish()
				return
			}
			if !yield(page, nil) {
				return
			}
		}
		yield(ReservationPage{}, endless(commandHostPage))
	}
}

// cursor is the position after which a page starts. The zero cursor is the beginning. Source 0 is
// memory and higher numbers are databases. Within a source, hosts are ordered by id.
type cursor struct {
	source int
	id     uint64
}

// target returns the store of the cursor's source.
func (c cursor) target() OperationTarget {
	if c.source == 0 {
		return TargetMemory
	}
	return TargetDatabase
}

// before reports whether c comes before d in a listing.
func (c cursor) before(d cursor) bool {
	if c.source != d.source {
		return c.source < d.source
	}
	return c.id < d.id
}

// reservationPage reads up to limit rows after from, and returns the cursor for the next page.
// found is false if the page is empty. Kea moves to the next source when the current one is
// exhausted, and reports which source it used. The page reuses the memory of previous, which may be
// nil.
func (c *Client) reservationPage(ctx context.Context, limit uint64, from cursor, previous []Host) (page ReservationPage, next cursor, found bool, err error) {
	const command = commandHostPage
	args := map[string]any{"limit": limit}
	if from != (cursor{}) {
		args["from"] = from.id
		args["source-index"] = from.source
	}
	var answer struct {
		Hosts hostList `json:"hosts"`
		Next  struct {
			From        *uint64 `json:"from"`
			SourceIndex int     `json:"source-index"`
		} `json:"next"`
	}
	list := &answer.Hosts
	*list = newHostList(command, int(min(limit, maxPage)), memberHosts) //nolint:gosec // Bounded by maxPage.
	list.parsed = previous[:0]
	var cost responseCost
	err = c.run(ctx, request{Command: command, Arguments: args, limit: hostsLimit(list.limit), cost: &cost}, &answer)
	if errors.Is(err, ErrNotFound) {
		return ReservationPage{Took: cost.took}, from, false, nil
	}
	if err != nil {
		return ReservationPage{}, cursor{}, false, err
	}
	if !list.found || answer.Next.From == nil {
		return ReservationPage{}, cursor{}, false, shapeError(command, errors.New("the hosts or next member is missing"))
	}
	next = cursor{source: answer.Next.SourceIndex, id: *answer.Next.From}
	if !from.before(next) {
		return ReservationPage{}, cursor{}, false, shapeError(command, errors.New("the page cursor did not advance"))
	}
	page.Hosts = list.parsed
	page.Unreadable = list.unreadable
	page.Source = next.target()
	page.Took = cost.took
	page.bytes = cost.bytes
	return page, next, true, nil
}
