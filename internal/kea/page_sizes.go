// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"cmp"
	"context"
	"errors"
	"sync"

	"github.com/vitistack/provider-kea/internal/memory"
)

// Kea limits a page by its number of entries, so a few large entries can make a page exceed the byte
// limit. A listing then repeats the page with fewer entries, and returns to the normal size once the
// pages are small again. DHCP waits while Kea builds an oversized page, so the client remembers which
// pages were reduced, and later listings request them in the reduced size.

const (
	// pageFactor is the factor by which a page shrinks or grows.
	pageFactor = 4
	// smallPage is the number of bytes below which a page may grow. A normal page is below it.
	smallPage = 1 << 20
)

// reducedPages contains the reduced page sizes of one command. It is safe for concurrent use.
type reducedPages struct {
	mu sync.Mutex // guards sizes
	// sizes is indexed by the number of a page in its listing.
	sizes map[int]uint64
}

// of returns the reduced size of a page, or 0.
func (r *reducedPages) of(page int) uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.sizes[page]
}

func (r *reducedPages) set(page int, size uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.sizes == nil {
		r.sizes = map[int]uint64{}
	}
	r.sizes[page] = size
}

func (r *reducedPages) clear() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.sizes = nil
}

// pageSizes chooses the page sizes of one listing. A size is a number of entries.
type pageSizes struct {
	reduced *reducedPages
	normal  uint64

	// page is the number of pages that have been read.
	page int
	// large is set once a page has had smallPage bytes or more.
	large bool
}

// first returns the size of the first page.
func (p *pageSizes) first() uint64 { return p.fitted(p.normal) }

// afterPage records that a page has been read, and returns the size of the next page.
func (p *pageSizes) afterPage(size uint64, bytes int) uint64 {
	p.page++
	if bytes < smallPage {
		return p.fitted(size * pageFactor)
	}
	p.large = true
	return p.fitted(size)
}

// fitted limits the size of the next page to the normal size, and to its size in earlier listings.
func (p *pageSizes) fitted(size uint64) uint64 {
	return min(size, p.normal, cmp.Or(p.reduced.of(p.page), p.normal))
}

// afterError returns a smaller size if a page must be requested again because of err, which may be nil. A
// timeout ends the listing. Its cause may be the size of the page, so the next listing reduces that page.
func (p *pageSizes) afterError(size uint64, err error) (smaller uint64, retry bool) {
	oversized := isOversized(err)
	timedOut := errors.Is(err, context.DeadlineExceeded)
	if size == 1 || (!oversized && !timedOut) {
		return 0, false
	}
	smaller = min(max(size/pageFactor, 1), p.normal)
	p.reduced.set(p.page, smaller)
	p.large = true
	return smaller, oversized
}

// finish records that the listing is complete. If all pages were small, the large entries are gone.
func (p *pageSizes) finish() {
	if !p.large {
		p.reduced.clear()
	}
}

// isOversized reports whether an error means that a response has too many bytes, or takes too much memory.
func isOversized(err error) bool {
	if limit, ok := errors.AsType[*LimitError](err); ok {
		return limit.oversized
	}
	return memory.IsExceeded(err)
}
