// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
)

// Kea accepts some values of standard options that it cannot read back from a database, and
// Unreadable predicts which. Memory is not affected.
func contractReread(t *testing.T, st stand) {
	s := st.start(t, setup{})
	// readable adds a host with an option and reads it again.
	readable := func(target kea.OperationTarget, o kea.OptionData) (accepted, readable bool) {
		t.Helper()
		r := host(hw1, "10.123.0.51")
		r.OptionData = []kea.OptionData{o}
		if err := s.AddReservation(t.Context(), target, r); err != nil {
			return false, false
		}
		_, err := s.Reservation(t.Context(), target, subnetA, hw1)
		wantClass(t, "the delete", s.DeleteReservation(t.Context(), target, subnetA, hw1), "ok")
		return true, err == nil
	}
	check := func(o kea.OptionData) {
		t.Helper()
		accepted, got := readable(s.target, o)
		want := st.target == kea.TargetMemory || o.Unreadable() == ""
		if accepted && got != want {
			t.Errorf("%s with data %q: read again: %t, want %t", o.Name, o.Data, got, want)
		}
	}
	names := append(kea.StandardOptions(), "vendor-encapsulated-options", "user-class", "v4-sztp-redirect")
	for _, name := range names {
		check(kea.OptionData{Name: name, NeverSend: new(true)})
		for _, data := range []string{"10.0.0.1", "5", "true", "true,10.0.0.1", "1,10.0.0.1,10.0.0.2,a.b", "1,2,2001:db8::,10.0.0.1", "0,3/4", "aa"} {
			if accepted, _ := readable(kea.TargetMemory, kea.OptionData{Name: name, Data: data}); !accepted {
				continue
			}
			for _, text := range []string{data, "," + data, data + ",", data + ",," + data} {
				check(kea.OptionData{Name: name, Data: text})
			}
			break
		}
	}
	for code := range uint16(254) {
		if o := (kea.OptionData{Code: code + 1, NeverSend: new(true)}); code%16 == 0 {
			check(o)
		}
	}
}

// Every read that would include an unreadable host fails, but the host can be deleted by
// identifier.
func contractUnreadable(t *testing.T, st stand) {
	if st.target == kea.TargetMemory {
		return
	}
	s := st.start(t, setup{})
	ctx := t.Context()
	bad := host(hw1, "10.123.0.51")
	bad.OptionData = []kea.OptionData{{Name: "domain-name-servers", Data: "10.0.0.2,"}}
	good := []kea.Reservation{
		host(kea.HWAddress("00:00:00:00:00:02"), "10.123.0.52"),
		host(kea.HWAddress("00:00:00:00:00:03"), "10.123.0.53"),
	}
	s.mustAdd(t, s.target, good[0], bad, good[1])

	_, err := s.Reservation(ctx, s.target, subnetA, hw1)
	if unreadable, ok := errors.AsType[*kea.UnreadableError](err); !ok || !strings.Contains(unreadable.Host, hw1.Value) {
		t.Errorf("Reservation: got %v, want an UnreadableError that names the host", err)
	}
	_, err = s.ReservationsByAddress(ctx, s.target, subnetA, bad.IPAddress)
	if _, ok := errors.AsType[*kea.UnreadableError](err); !ok {
		t.Errorf("ReservationsByAddress: got %v, want an UnreadableError", err)
	}
	_, err = s.ReservationsByAddress(ctx, s.target, unknownSubnet, bad.IPAddress)
	if _, ok := errors.AsType[*kea.UnreadableError](err); ok {
		t.Errorf("ReservationsByAddress: got %v for a subnet that is not configured", err)
	}
	_, err = s.ReservationsByID(ctx, hw1)
	wantClass(t, "ReservationsByID", err, "rejected")
	s.wantListing(t, "an option", good, "2")
	wantClass(t, "a host with its address", s.AddReservation(ctx, s.target, host(kea.HWAddress("00:00:00:00:00:04"), "10.123.0.51")), "rejected")
	wantClass(t, "an update, which does not read it", s.UpdateReservation(ctx, s.target, host(hw1, "10.123.0.51")), "ok")
	s.wantListing(t, "it has been replaced", append(good[:2:2], host(hw1, "10.123.0.51")), "")
	wantClass(t, "an update to one that cannot be read", s.UpdateReservation(ctx, s.target, bad), "ok")
	s.wantListing(t, "it is back", good, "4-5")
	wantClass(t, "DeleteReservation", s.DeleteReservation(ctx, s.target, subnetA, hw1), "ok")
	s.wantListing(t, "it has been removed", good, "")

	wantResult(t, "a DUID that is too short", s.raw(t, "reservation-add", `{"operation-target": "database", "reservation": {"subnet-id": 1, "duid": "ab"}}`), 0)
	s.wantListing(t, "a DUID", good, "4-6")
	if st.mySQL {
		bad.OptionData = nil
		bad.UserContext = map[string]any{"a": strings.Repeat("x", 8192)}
		s.mustAdd(t, s.target, bad)
		s.wantListing(t, "a user-context", good, "4-7")
	}
}

// wantListing checks which hosts a listing returns, and which rows Kea refuses to read.
func (s *server) wantListing(t *testing.T, reason string, hosts []kea.Reservation, rows string) {
	t.Helper()
	got := []kea.Reservation(nil)
	refused := ""
	for page, err := range s.ReservationPages(t.Context(), 10) {
		if err != nil {
			t.Fatalf("%s: ReservationPages: %v", reason, err)
		}
		got = append(got, page.Reservations()...)
		for _, err := range page.Unreadable {
			if row, ok := errors.AsType[*kea.UnreadableError](err); ok {
				refused += row.Rows()
			}
		}
	}
	if diff := cmp.Diff(hosts, got, compare); diff != "" || refused != rows {
		t.Errorf("%s: Kea refuses %q, want %q; hosts: -want +got:\n%s", reason, refused, rows, diff)
	}
}
