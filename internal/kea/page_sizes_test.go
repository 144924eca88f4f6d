// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/netip"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
)

// largeListing is a server that lists hosts and leases, some of which are large.
type largeListing struct {
	// list is "hosts" or "leases".
	list    string
	entries int
	// The entries from firstLarge to before endLarge have a hostname of 60 KiB.
	firstLarge, endLarge int
	// pages counts the requests, and oversized the responses that the client did not read completely.
	pages, oversized int
	// timeouts is the number of requests that time out before the server responds.
	timeouts int
	// firstLimit is the limit of the latest request for the first page.
	firstLimit int
}

func addressNumber(n int) netip.Addr { return netip.AddrFrom4([4]byte{10, 0, byte(n >> 8), byte(n)}) }

// RoundTrip responds to reservation-get-page and lease4-get-page.
func (l *largeListing) RoundTrip(r *http.Request) (*http.Response, error) {
	var request struct {
		Arguments struct {
			Limit int
			From  json.RawMessage
		}
	}
	if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
		return nil, err
	}
	from := 0
	if last, err := netip.ParseAddr(strings.Trim(string(request.Arguments.From), `"`)); err == nil {
		from = int(last.As4()[2])<<8 + int(last.As4()[3]) + 1
	} else {
		_ = json.Unmarshal(request.Arguments.From, &from) // The first page has no number.
	}
	l.pages++
	if from == 0 {
		l.firstLimit = request.Arguments.Limit
	}
	if l.timeouts > 0 {
		l.timeouts--
		return nil, context.DeadlineExceeded
	}
	body := strings.NewReader(l.page(from, min(from+request.Arguments.Limit, l.entries)))
	return &http.Response{StatusCode: http.StatusOK, Body: countingBody{body, l}, Request: r}, nil
}

func (l *largeListing) page(from, end int) string {
	if from >= end {
		return `[{"result": 3}]`
	}
	var entries []string
	for n := from; n < end; n++ {
		hostname := ""
		if l.firstLarge <= n && n < l.endLarge {
			hostname = strings.Repeat("x", 60<<10)
		}
		entries = append(entries, fmt.Sprintf(`{"ip-address": "%s", "hostname": "%s"}`, addressNumber(n), hostname))
	}
	return fmt.Sprintf(`[{"result": 0, "arguments": {%q: [%s], "next": {"from": %d}}}]`, l.list, strings.Join(entries, ","), end)
}

// countingBody counts a response as oversized if it is closed before its end.
type countingBody struct {
	*strings.Reader

	listing *largeListing
}

// Close implements io.Closer.
func (b countingBody) Close() error {
	if b.Len() > 0 {
		b.listing.oversized++
	}
	return nil
}

// listAddresses returns the addresses in all pages of hosts or leases.
func listAddresses(ctx context.Context, c *kea.Client, list string) (out []netip.Addr, _ error) {
	if list == "leases" {
		for page, err := range c.LeasePages(ctx, 1000) {
			if err != nil {
				return nil, err
			}
			for _, l := range page.Leases {
				out = append(out, l.IPAddress)
			}
		}
		return out, nil
	}
	for page, err := range c.MemoryPages(ctx, 1000) {
		if err != nil {
			return nil, err
		}
		for _, h := range page.Hosts {
			out = append(out, h.IPAddress)
		}
	}
	return out, nil
}

// TestOversizedPages checks that a listing with an oversized page is complete, that the next listing
// requests no oversized page, and that the pages have their normal size once the large entries are gone.
func TestOversizedPages(t *testing.T) {
	for _, list := range []string{"hosts", "leases"} {
		t.Run(list, func(t *testing.T) {
			server := &largeListing{list: list, entries: 9500, firstLarge: 1300, endLarge: 1600}
			c := newClient(t, kea.Config{URL: "http://kea.test", Transport: server})
			read := func() {
				t.Helper()
				server.pages = 0
				server.oversized = 0
				got, err := listAddresses(t.Context(), c, list)
				if err != nil || len(got) != server.entries {
					t.Fatalf("got %d entries, %v; want %d", len(got), err, server.entries)
				}
				for n, a := range got {
					if a != addressNumber(n) {
						t.Fatalf("entry %d is %s", n, a)
					}
				}
			}

			read()
			if server.oversized == 0 {
				t.Fatal("the first listing has no oversized page")
			}
			read()
			if server.oversized > 0 || server.pages > 35 {
				t.Errorf("the second listing has %d pages, of which %d are oversized; want at most 35, and none", server.pages, server.oversized)
			}
			server.endLarge = 0
			read()
			read()
			if server.pages > 11 {
				t.Errorf("without large entries, a listing has %d pages, want at most 11", server.pages)
			}
		})
	}
}

// TestPageAfterTimeout checks that a page that Kea could not build in time is smaller in the next listing.
func TestPageAfterTimeout(t *testing.T) {
	server := &largeListing{list: "hosts", entries: 10, timeouts: 1}
	c := newClient(t, kea.Config{URL: "http://kea.test", Transport: server})
	_, err := listAddresses(t.Context(), c, server.list)
	wantClass(t, "a listing with a timeout", err, "unreachable")
	for _, want := range []int{250, 1000} {
		if _, err := listAddresses(t.Context(), c, server.list); err != nil || server.firstLimit != want {
			t.Errorf("the first page has the limit %d, %v; want %d", server.firstLimit, err, want)
		}
	}
}
