// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
)

// pageSummary summarizes a page.
type pageSummary struct {
	Source kea.OperationTarget
	Last   []byte // the last byte of each hardware address
}

// pageSummaries reads all pages, and summarizes those that contain hosts.
func (s *server) pageSummaries(t *testing.T, limit int) []pageSummary {
	t.Helper()
	var out []pageSummary
	for page, err := range s.ReservationPages(t.Context(), limit) {
		if err != nil || page.Unreadable != nil {
			t.Fatalf("page %d: %v, %v", len(out), err, page.Unreadable)
		}
		if len(page.Hosts) == 0 {
			continue
		}
		p := pageSummary{Source: page.Source}
		for _, r := range page.Reservations() {
			var b byte
			if _, err := fmt.Sscanf(r.Identifier.Value[len(r.Identifier.Value)-2:], "%x", &b); err != nil {
				t.Fatal(err)
			}
			p.Last = append(p.Last, b)
		}
		out = append(out, p)
	}
	return out
}

// all reads the hosts of all pages.
func (s *server) all(t *testing.T) []kea.Reservation {
	t.Helper()
	var out []kea.Reservation
	for page, err := range s.ReservationPages(t.Context(), 1000) {
		if err != nil || page.Unreadable != nil {
			t.Fatalf("ReservationPages: %v, %v", err, page.Unreadable)
		}
		out = append(out, page.Reservations()...)
	}
	return out
}

// Pages cover memory and then the database, never mix the two, and report the correct source.
func contractPages(t *testing.T, st stand) {
	s := st.start(t, setup{})
	if got := s.pageSummaries(t, 2); got != nil {
		t.Errorf("an empty server: got %v", got)
	}
	var want []pageSummary
	for i := range 5 {
		s.mustAdd(t, s.target, hostIn(uint32(1+i%2), kea.HWAddress(fmt.Sprintf("00:00:00:00:00:%02x", i)), ""))
	}
	want = []pageSummary{{s.target, []byte{0, 1}}, {s.target, []byte{2, 3}}, {s.target, []byte{4}}}
	if diff := cmp.Diff(want, s.pageSummaries(t, 2)); diff != "" {
		t.Errorf("one source, all subnets: -want +got:\n%s", diff)
	}
	want = []pageSummary{{s.target, []byte{0, 1, 2, 3, 4}}}
	if diff := cmp.Diff(want, s.pageSummaries(t, 5)); diff != "" {
		t.Errorf("a page that is just full: -want +got:\n%s", diff)
	}
	for _, err := range s.ReservationPages(t.Context(), 0) {
		wantClass(t, "a limit of 0 is refused before it is sent", err, "other")
	}
	if s.target != kea.TargetDatabase {
		return
	}
	for i := range 3 {
		s.mustAdd(t, kea.TargetMemory, host(kea.HWAddress(fmt.Sprintf("00:00:00:00:00:a%x", i)), ""))
	}
	want = []pageSummary{
		{kea.TargetMemory, []byte{0xa0, 0xa1}}, {kea.TargetMemory, []byte{0xa2}}, // short at the boundary
		{kea.TargetDatabase, []byte{0, 1}}, {kea.TargetDatabase, []byte{2, 3}}, {kea.TargetDatabase, []byte{4}},
	}
	if diff := cmp.Diff(want, s.pageSummaries(t, 2)); diff != "" {
		t.Errorf("two sources: -want +got:\n%s", diff)
	}
}

// An updated host moves to the end, so a listing can return it twice.
func contractPageAfterUpdate(t *testing.T, st stand) {
	s := st.start(t, setup{})
	s.mustAdd(t, s.target, host(hw1, "10.123.0.51"), host(hw2, "10.123.0.52"))
	var got []kea.Reservation
	for page, err := range s.ReservationPages(t.Context(), 1) {
		if err != nil {
			t.Fatal(err)
		}
		if got == nil {
			wantClass(t, "the update", s.UpdateReservation(t.Context(), s.target, host(hw1, "10.123.0.61")), "ok")
		}
		got = append(got, page.Reservations()...)
	}
	want := []kea.Reservation{host(hw1, "10.123.0.51"), host(hw2, "10.123.0.52"), host(hw1, "10.123.0.61")}
	if diff := cmp.Diff(want, got, compare); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

// addLeases adds five leases for one client: default, expired, infinite, declined and released.
func addLeases(t *testing.T, s *server) []kea.Lease {
	t.Helper()
	want := make([]kea.Lease, 0, 5)
	for i, l := range []struct {
		args string
		want kea.Lease
	}{
		{`"hostname": "Mixed.Case", "client-id": "01:02"`, kea.Lease{
			Hostname:      "mixed.case",
			ClientID:      "01:02",
			ValidLifetime: 2 * time.Hour,
		}},
		{`"expire": 1700003600, "valid-lft": 3600`, kea.Lease{CLTT: time.Unix(1700000000, 0).UTC(), ValidLifetime: time.Hour}},
		{`"valid-lft": 4294967295`, kea.Lease{ValidLifetime: kea.InfiniteLifetime}},
		{`"state": 1`, kea.Lease{State: kea.LeaseStateDeclined, ValidLifetime: 2 * time.Hour}},
		{`"state": 3`, kea.Lease{State: kea.LeaseStateReleased, ValidLifetime: 2 * time.Hour}},
	} {
		ip := fmt.Sprintf("10.123.0.%d", 150+i)
		wantResult(t, ip, s.raw(t, "lease4-add", fmt.Sprintf(`{"ip-address": %q, "hw-address": "00:00:00:00:0a:01", %s}`, ip, l.args)), 0)
		l.want.IPAddress = netip.MustParseAddr(ip)
		l.want.HWAddress = hw1
		l.want.SubnetID = subnetA
		want = append(want, l.want)
	}
	return want
}

// checkLeases compares leases. A zero time in want matches approximately the current time.
func checkLeases(t *testing.T, what string, want, got []kea.Lease) {
	t.Helper()
	got = append([]kea.Lease(nil), got...)
	for i := range min(len(want), len(got)) {
		if want[i].CLTT.IsZero() && time.Since(got[i].CLTT).Abs() < 5*time.Minute {
			got[i].CLTT = time.Time{}
		}
	}
	if diff := cmp.Diff(want, got, compare); diff != "" {
		t.Errorf("%s: -want +got:\n%s", what, diff)
	}
}

func contractLeases(t *testing.T, st stand) {
	s := st.start(t, setup{})
	want := addLeases(t, s)
	wantResult(t, "a lease that is there already", s.raw(t, "lease4-add", `{"ip-address": "10.123.0.150", "hw-address": "00:00:00:00:00:02"}`), 4)
	for _, hw := range []kea.Identifier{hw1, kea.HWAddress("00:00:00:00:0A:01")} {
		got, err := s.LeasesOf(t.Context(), hw)
		if err != nil {
			t.Fatalf("LeasesOf(%s): %v", hw, err)
		}
		checkLeases(t, "all leases, of any state", want, got)
		active := make([]bool, 0, len(got))
		for _, l := range got {
			active = append(active, l.Active(time.Now()))
		}
		if diff := cmp.Diff([]bool{true, false, true, false, false}, active); diff != "" {
			t.Errorf("Active: -want +got:\n%s", diff)
		}
	}
	got, err := s.LeasesOf(t.Context(), hw2)
	if err != nil || len(got) != 0 {
		t.Errorf("no leases: got %v, %v", got, err)
	}
	wantResult(t, "Kea wants colons", s.raw(t, "lease4-get-by-hw-address", `{"hw-address": "000000000001"}`), 1)
	wantClass(t, "a host for a client with a lease", s.AddReservation(t.Context(), s.target, host(hw1, "10.123.0.9")), "ok")
	got, err = s.LeasesOf(t.Context(), hw1)
	if err != nil || len(got) != len(want) {
		t.Errorf("a reservation does not touch leases: got %v, %v", got, err)
	}
}

func contractLeasePages(t *testing.T, st stand) {
	s := st.start(t, setup{})
	if got := s.leasePages(t, 2); got != nil {
		t.Errorf("no leases: got %v", got)
	}
	want := addLeases(t, s)
	for limit, pages := range map[int][]int{2: {2, 2, 1}, 5: {5}, 9: {5}} {
		var sizes []int
		var got []kea.Lease
		for _, page := range s.leasePages(t, limit) {
			sizes = append(sizes, len(page))
			got = append(got, page...)
		}
		checkLeases(t, "all pages", want, got)
		if diff := cmp.Diff(pages, sizes); diff != "" {
			t.Errorf("pages of %d: -want +got:\n%s", limit, diff)
		}
	}
	for _, err := range s.LeasePages(t.Context(), 0) {
		wantClass(t, "a limit of 0 is refused before it is sent", err, "other")
	}
}

func (s *server) leasePages(t *testing.T, limit int) [][]kea.Lease {
	t.Helper()
	var out [][]kea.Lease
	for page, err := range s.LeasePages(t.Context(), limit) {
		if err != nil || page.Unreadable != nil {
			t.Fatalf("LeasePages: %v, %v", err, page.Unreadable)
		}
		out = append(out, slices.Clone(page.Leases))
	}
	return out
}

// In a database shared with kea-dhcp6, Kea counts the DHCPv6 rows towards a page but omits them, so
// a full page of them looks like the end.
func contractPageGaps(t *testing.T, st stand) {
	if st.target == kea.TargetMemory {
		return
	}
	s := st.start(t, setup{})
	var want []kea.Reservation
	add := func(subnetID uint32) {
		t.Helper()
		r := hostIn(subnetID, kea.HWAddress(fmt.Sprintf("00:00:00:00:01:%02x", len(want))), "")
		s.mustAdd(t, s.target, r)
		want = append(want, r)
	}
	check := func(what string) {
		t.Helper()
		if diff := cmp.Diff(want, s.all(t), compare); diff != "" {
			t.Errorf("%s: -want +got:\n%s", what, diff)
		}
	}
	page := func(args string, result int) {
		t.Helper()
		wantResult(t, "reservation-get-page "+args, s.raw(t, "reservation-get-page", args), result)
	}
	s.addDHCPv6Hosts(1500) // ids 1 … 1500
	check("nothing but rows of kea-dhcp6")
	add(subnetA)
	add(subnetB)
	page(`{"limit": 1000}`, 3)
	page(`{"limit": 1000, "source-index": 1, "from": 0}`, 3)
	page(`{"limit": 1000, "source-index": 1, "from": 500}`, 3)
	page(`{"limit": 1001, "source-index": 1, "from": 500}`, 0)
	page(`{"limit": 4294967295, "source-index": 1, "from": 0}`, 0)
	page(`{"limit": 4294967295, "source-index": 1, "from": 1502}`, 3)
	page(`{"limit": 1, "source-index": 1, "from": 4294967295}`, 3)
	check("rows before the first host")
	s.addDHCPv6Hosts(1500)
	check("rows at the end")
	add(subnetB)
	add(subnetA)
	check("rows between hosts")
	wantClass(t, "the delete", s.DeleteReservation(t.Context(), s.target, subnetB, want[2].Identifier), "ok")
	want = append(want[:2], want[3])
	check("the first host behind a gap is gone")
	wantClass(t, "the delete", s.DeleteReservation(t.Context(), s.target, subnetB, want[1].Identifier), "ok")
	wantClass(t, "the delete", s.DeleteReservation(t.Context(), s.target, subnetA, want[0].Identifier), "ok")
	want = want[2:]
	check("the hosts before a gap are gone")
	s.mustAdd(t, kea.TargetMemory, host(kea.HWAddress("00:00:00:00:02:00"), ""))
	want = append([]kea.Reservation{host(kea.HWAddress("00:00:00:00:02:00"), "")}, want...)
	check("a host in memory")
}

// Kea writes hosts in the form that the fast parser accepts. A host is byte-identical whether it is
// read in a page or alone, so snapshots can be compared without parsing.
func contractPageForm(t *testing.T, st stand) {
	s := st.start(t, setup{})
	full := host(hw2, "10.123.0.52")
	full.Hostname = "vm02"
	full.ServerHostname = "tftp"
	full.BootFileName = "boot.img"
	full.NextServer = "10.0.0.9"
	full.ClientClasses = []string{"a", "b"}
	full.OptionData = []kea.OptionData{option("domain-name-servers", 6, true, "10.0.0.2"), option("", 230, false, "E9")}
	full.UserContext = map[string]any{
		"crossplane": map[string]any{"cluster": "c1", "resource": "ns/a", "manages": []any{"hostname"}},
		"note":       []any{"x", json.Number("1")},
	}
	s.mustAdd(t, s.target, host(hw1, "10.123.0.51"), full, host(kea.HWAddress("00:00:00:00:00:0a"), ""))
	_, _, raw := s.answer(t, "reservation-get-page", `{"limit": 10}`)
	var page struct {
		Hosts []json.RawMessage `json:"hosts"`
	}
	if err := json.Unmarshal(raw, &page); err != nil || len(page.Hosts) != 3 {
		t.Fatalf("got %s, %v", raw, err)
	}
	for _, raw := range page.Hosts {
		listed, ok := kea.ParseHost(raw)
		if !ok {
			t.Errorf("it is written in another form: %s", raw)
			continue
		}
		_, _, single := s.answer(t, "reservation-get", fmt.Sprintf(`{"subnet-id": 1, "identifier-type": "hw-address", "identifier": %q, "operation-target": %q}`,
			listed.Identifier, s.target))
		if alone, ok := kea.ParseHost(single); !ok || alone != listed {
			t.Errorf("by itself it is %s, in a page %s", single, raw)
		}
		r := listed.Reservation()
		if made := kea.HostOf(&r); !made.Same(&listed) {
			t.Errorf("in a page it is %s, made of what was read %+v", raw, made)
		}
	}
}
