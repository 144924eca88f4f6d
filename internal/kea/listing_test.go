// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
)

// listStand is a database that a client lists in pages of 10.
type listStand struct {
	*keatest.Server

	client   *kea.Client
	database *keatest.Database
	rows     int
}

func newListStand(t *testing.T) *listStand {
	t.Helper()
	s := &listStand{database: keatest.NewDatabase()}
	s.Server = keatest.NewOffline(t, keatest.Options{Database: s.database})
	s.client = newClient(t, s.ClientConfig())
	return s
}

// put adds rows, such as "25 hosts", "1 refused" or "50 DHCPv6".
func (s *listStand) put(t *testing.T, rows ...string) {
	t.Helper()
	for _, text := range rows {
		var n int
		var kind string
		if _, err := fmt.Sscan(text, &n, &kind); err != nil {
			t.Fatal(err)
		}
		for range n {
			s.rows++
			r := hostIn(subnetA, kea.HWAddress(fmt.Sprintf("00:00:00:00:%02x:%02x", s.rows/256, s.rows%256)), "")
			switch kind {
			case "hosts":
				s.PutReservation(kea.TargetDatabase, r)
			case "large":
				r.UserContext = map[string]any{"comment": strings.Repeat("x", 4<<20)}
				s.PutReservation(kea.TargetDatabase, r)
			case "in-memory":
				s.PutReservation(kea.TargetMemory, r)
			case "removed":
				s.PutReservation(kea.TargetDatabase, r)
				s.DropReservation(kea.TargetDatabase, r)
			case "refused":
				s.PutRefused(r)
			case "DHCPv6":
				s.database.AddDHCPv6Hosts(1)
			default:
				t.Fatalf("there are no rows called %q", kind)
			}
		}
	}
}

// list returns the number of hosts in a listing, and the rows that Kea refused to read.
func (s *listStand) list(t *testing.T) (hosts int, refused string) {
	t.Helper()
	s.ResetLog()
	var rows []string
	for page, err := range s.client.ReservationPages(t.Context(), 10) {
		if err != nil {
			t.Fatal(err)
		}
		hosts += len(page.Hosts)
		for _, err := range page.Unreadable {
			row, ok := errors.AsType[*kea.UnreadableError](err)
			if !ok {
				t.Fatal(err)
			}
			rows = append(rows, row.Rows())
		}
	}
	return hosts, strings.Join(rows, " ")
}

// A listing returns every host, whatever rows lie between them. The extra commands that this takes
// have small responses.
func TestListing(t *testing.T) {
	for name, tc := range map[string]struct {
		reason   string
		rows     []string
		hosts    int
		refused  string
		commands int
	}{
		"Empty":          {"An empty database is listed with two commands.", nil, 0, "", 2},
		"Hosts":          {"A listing of three pages returns all hosts.", []string{"25 hosts"}, 25, "", 5},
		"Refused":        {"An unreadable row in the middle of a page is skipped and reported.", []string{"16 hosts", "1 refused", "15 hosts"}, 31, "17", 13},
		"First":          {"An unreadable first row is skipped and reported.", []string{"1 refused", "15 hosts"}, 15, "1", 12},
		"Last":           {"An unreadable last row is skipped and reported.", []string{"15 hosts", "1 refused"}, 15, "16", 13},
		"Alone":          {"A database with only an unreadable row returns no hosts and reports the row.", []string{"1 refused"}, 0, "1", 12},
		"Several":        {"Adjacent unreadable rows are reported as a range, and separate rows individually.", []string{"3 hosts", "2 refused", "1 hosts", "1 refused", "20 hosts"}, 24, "4-5 7", 21},
		"Hole":           {"An unreadable row after deleted rows is reported as a range that includes the gap.", []string{"3 hosts", "200 removed", "1 refused", "2 hosts"}, 5, "4-204", 45},
		"DHCPv6":         {"The listing continues past more DHCPv6 rows than fit in a page.", []string{"5 hosts", "50 DHCPv6", "25 hosts"}, 30, "", 5},
		"OnlyDHCPv6":     {"A database with only DHCPv6 rows returns no hosts.", []string{"50 DHCPv6"}, 0, "", 2},
		"DHCPv6Last":     {"DHCPv6 rows after the last host are skipped.", []string{"5 hosts", "50 DHCPv6"}, 5, "", 3},
		"BehindDHCPv6":   {"An unreadable row after DHCPv6 rows is skipped and reported.", []string{"5 hosts", "3 DHCPv6", "1 refused", "50 DHCPv6", "1 refused", "5 hosts"}, 10, "9 60", 51},
		"BetweenRefused": {"Hosts between two unreadable rows that follow DHCPv6 rows are returned.", []string{"3 DHCPv6", "1 refused", "2 hosts", "1 refused"}, 2, "4 7", 19},
		"Memory":         {"Hosts in memory and in the database are all returned, although row IDs restart in the database.", []string{"25 in-memory", "10 DHCPv6", "25 hosts"}, 50, "", 7},
		"MemoryRefused":  {"Hosts in memory are all returned even if the first database row is unreadable.", []string{"25 in-memory", "1 refused", "5 hosts"}, 30, "1", 14},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newListStand(t)
				s.put(t, tc.rows...)
				hosts, refused := s.list(t)
				if hosts != tc.hosts || refused != tc.refused || len(s.Log()) != tc.commands {
					t.Errorf("%s got %d hosts, %q refused and %d commands, want %d, %q and %d:\n%s",
						tc.reason, hosts, refused, len(s.Log()), tc.hosts, tc.refused, tc.commands, strings.Join(s.Log(), "\n"))
				}
			})
		})
	}
}

// TestListingOversized checks that reduced pages also cross DHCPv6 rows and skip unreadable rows.
func TestListingOversized(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newListStand(t)
		s.put(t, "4 large", "1 refused", "50 DHCPv6", "3 large", "15 hosts")
		for range 2 {
			if hosts, refused := s.list(t); hosts != 22 || refused != "5" {
				t.Errorf("got %d hosts and the refused rows %q, want 22 and 5:\n%s", hosts, refused, strings.Join(s.Log(), "\n"))
			}
		}
	})
}

// A refusal that no row causes ends the listing with that error.
func TestListingFails(t *testing.T) {
	s := newListStand(t)
	s.put(t, "25 hosts")
	for name, times := range map[string]int{"always": 0, "once": 1} {
		s.Fail(keatest.Fault{Command: "reservation-get-page", Kind: keatest.Reject, Times: times})
		var err error
		for _, err = range s.client.ReservationPages(t.Context(), 10) {
		}
		wantClass(t, "Kea refuses pages "+name, err, "rejected")
		s.ClearFaults()
	}
}
