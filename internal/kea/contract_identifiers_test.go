// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"fmt"
	"net/netip"
	"strings"
	"sync"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// contractIdentifiers checks that every store accepts the shortest and the longest identifier that
// ParseIdentifier accepts, and returns it in the same form.
func contractIdentifiers(t *testing.T, st stand) {
	s := st.start(t, setup{})
	for kind, lengths := range map[string][2]int{"client-id": {1, 255}, "duid": {3, 130}, "circuit-id": {1, 128}, "flex-id": {3, 128}} {
		for _, length := range []int{lengths[0] - 1, lengths[1] + 1} {
			if _, err := kea.ParseIdentifier(kind, strings.Repeat("ab", length)); err == nil {
				t.Errorf("ParseIdentifier accepts a %s of %d bytes", kind, length)
			}
		}
		for _, length := range lengths {
			what := fmt.Sprintf("a %s of %d bytes", kind, length)
			id, err := kea.ParseIdentifier(kind, strings.Repeat("ab", length))
			if err != nil {
				t.Fatal(err)
			}
			wantClass(t, "adding "+what, s.AddReservation(t.Context(), s.target, host(id, "10.123.0.9")), "ok")
			wantClass(t, "updating "+what, s.UpdateReservation(t.Context(), s.target, host(id, "10.123.0.10")), "ok")
			if got, err := s.Reservation(t.Context(), s.target, subnetA, id); err != nil || got.Identifier != id {
				t.Errorf("reading %s: got %v, %v", what, got.Identifier, err)
			}
			wantClass(t, "deleting "+what, s.DeleteReservation(t.Context(), s.target, subnetA, id), "ok")
		}
	}
	if s.target == kea.TargetMemory {
		checkLeaseLookups(t, s)
	} else if s.fake == nil {
		checkShortDUID(t, s)
	}
}

// checkShortDUID checks that a database accepts a DUID that Kea then cannot read.
func checkShortDUID(t *testing.T, s *server) {
	t.Helper()
	s.mustAdd(t, s.target, host(kea.Identifier{Type: kea.TypeDUID, Value: "00:03"}, "10.123.0.9"))
	wantResult(t, "a page with a short DUID", s.raw(t, "reservation-get-page", `{"limit": 10, "subnet-id": 1}`), 1)
}

// checkLeaseLookups checks lease4-get and lease4-get-by-client-id.
func checkLeaseLookups(t *testing.T, s *server) {
	t.Helper()
	for _, lease := range []string{
		`{"ip-address": "10.123.0.150", "hw-address": "00:00:00:00:00:01", "client-id": "ff:00:00:00:07:00:03:aa"}`,
		`{"ip-address": "10.123.0.151", "hw-address": "00:00:00:00:00:02", "state": 1}`,
	} {
		wantResult(t, "adding a lease", s.raw(t, "lease4-add", lease), 0)
	}
	clientID := kea.Identifier{Type: kea.TypeClientID, Value: "FF000000070003AA"}
	duid := kea.Identifier{Type: kea.TypeDUID, Value: "00:03:aa"}
	leases, err := s.LeasesOf(t.Context(), clientID)
	if err != nil || len(leases) != 1 {
		t.Errorf("the leases of %s: got %v, %v", clientID, leases, err)
	} else if l := leases[0]; !l.BelongsTo(clientID) || !l.BelongsTo(duid) {
		t.Errorf("got the lease %v, want it to belong to %s and %s", l, clientID, duid)
	}
	if got, err := s.LeasesOf(t.Context(), kea.Identifier{Type: kea.TypeClientID, Value: "01BB"}); err != nil || len(got) != 0 {
		t.Errorf("the leases of an unknown client-id: got %v, %v", got, err)
	}
	for ip, state := range map[string]int{"10.123.0.150": kea.LeaseStateDefault, "10.123.0.151": kea.LeaseStateDeclined} {
		if got, err := s.LeaseOfAddress(t.Context(), netip.MustParseAddr(ip)); err != nil || got.IPAddress.String() != ip || got.State != state {
			t.Errorf("the lease of %s: got %v, %v, want state %d", ip, got, err, state)
		}
	}
	_, err = s.LeaseOfAddress(t.Context(), netip.MustParseAddr("10.123.0.152"))
	wantClass(t, "an address without a lease", err, "not found")
}

// contractAddRace checks that two servers with one database both accept overlapping adds of one
// address, that both writers can see the duplicate, and that deleting one host removes it.
func contractAddRace(t *testing.T, st stand) {
	if st.name != "kea/postgresql" {
		t.Skip("only PostgreSQL has a helper that makes two adds overlap")
	}
	var db *testenv.Postgres
	first := st.start(t, setup{custom: customization{real: func(o *testenv.KeaOptions) { db = o.Postgres }}})
	servers := []*server{first, startReal(t, setup{}, postgres{db})}
	address := netip.MustParseAddr("10.123.0.9")
	db.OverlapNextAdds(t)
	var adds sync.WaitGroup
	for i, id := range []kea.Identifier{hw1, hw2} {
		adds.Go(func() {
			wantClass(t, "an overlapping add", servers[i].AddReservation(t.Context(), kea.TargetDatabase, host(id, address.String())), "ok")
		})
	}
	adds.Wait()
	wantHolders := func(want int) {
		t.Helper()
		for _, s := range servers {
			if got, err := s.ReservationsByAddress(t.Context(), kea.TargetDatabase, subnetA, address); err != nil || len(got) != want {
				t.Errorf("the hosts with the address: got %v, %v, want %d", got, err, want)
			}
		}
	}
	wantHolders(2)
	wantClass(t, "withdrawing one host", servers[0].DeleteReservation(t.Context(), kea.TargetDatabase, subnetA, hw1), "ok")
	wantHolders(1)
}
