// SPDX-License-Identifier: Apache-2.0

package snapshot

import (
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
)

// TestInspectLimit checks that config-get is not sent to a Kea with many reservations in memory,
// because DHCP waits for the answer, and that the server remains usable.
func TestInspectLimit(t *testing.T) {
	const limit = 100
	before := &kea.Configuration{Subnets: map[uint32]kea.SubnetPolicy{
		1: {Prefix: netip.MustParsePrefix("10.1.0.0/24")},
		2: {Prefix: netip.MustParsePrefix("10.9.0.0/24")},
	}}
	for name, tc := range map[string]struct {
		hosts     int
		before    *kea.Configuration
		restarted bool
		sent      int
		subnets   []uint32 // The subnets whose configuration is known.
	}{
		"Few":           {hosts: limit, restarted: true, sent: 1, subnets: []uint32{1, 2, 3}},
		"Many":          {hosts: limit + 1, restarted: true},
		"ManyRestarted": {hosts: limit + 1, before: before, restarted: true},
		"ManyChanged":   {hosts: limit + 1, before: before, subnets: []uint32{1}},
	} {
		t.Run(name, func(t *testing.T) {
			k := keatest.NewOffline(t, keatest.Options{Subnets: []keatest.SubnetConfig{
				keatest.Subnet(1, "10.1.0.0/24"), keatest.Subnet(2, "10.2.0.0/24"), keatest.Subnet(3, "10.3.0.0/24"),
			}})
			for i := range tc.hosts {
				k.PutReservation(kea.TargetMemory, kea.Reservation{
					SubnetID:   1,
					Identifier: kea.HWAddress(fmt.Sprintf("02:00:00:00:00:%02x", i)),
				})
			}
			s := newTestReader(t, k, Options{ConfigurationLimit: limit})
			s.inspection.due = tc.restarted
			s.inspection.configuration = tc.before
			var err error
			for range 2 { // The second snapshot finds no change.
				_, err = s.Read(t.Context(), time.Hour)
			}
			if sent := k.Commands()["config-get"]; err != nil || sent != tc.sent {
				t.Errorf("config-get was sent %d times, %v, want %d", sent, err, tc.sent)
			}
			var known []uint32
			if s.inspection.configuration != nil {
				known = slices.Sorted(maps.Keys(s.inspection.configuration.Subnets))
			}
			if !slices.Equal(known, tc.subnets) {
				t.Errorf("the configuration of the subnets %d is known, want %d", known, tc.subnets)
			}
			if known == nil && s.inspection.err == nil {
				t.Error("no error reports that the configuration was not checked")
			}
		})
	}
}

// TestDatabaseReadOnly checks that only the first hosts-database decides whether Kea can write.
func TestDatabaseReadOnly(t *testing.T) {
	writable := kea.HostDatabase{}
	readOnly := kea.HostDatabase{ReadOnly: true}
	for name, tc := range map[string]struct {
		databases []kea.HostDatabase
		want      bool
	}{
		"One":      {databases: []kea.HostDatabase{writable}},
		"ReadOnly": {databases: []kea.HostDatabase{readOnly}, want: true},
		"First":    {databases: []kea.HostDatabase{readOnly, writable}, want: true},
		"Second":   {databases: []kea.HostDatabase{writable, readOnly}},
	} {
		s := &Reader{}
		s.inspection.configuration = &kea.Configuration{HostDatabases: tc.databases}
		if got := s.databaseReadOnly(); got != tc.want {
			t.Errorf("%s: databaseReadOnly() is %t, want %t", name, got, tc.want)
		}
	}
}

// TestInspectSize checks that config-get is not sent if a few large reservations would exceed the limit of
// its response.
func TestInspectSize(t *testing.T) {
	k := keatest.NewOffline(t, keatest.Options{})
	r := newTestReader(t, k, Options{ConfigurationLimit: RoutineConfigurationLimit})
	large := kea.HostOf(&kea.Reservation{Hostname: strings.Repeat("x", 1<<20)})
	draft := r.mirror.BeginSnapshot(r.name, time.Now())
	for id := range uint32(kea.MaxConfiguration >> 20) {
		large.SubnetID = id
		draft.AddHosts(kea.TargetMemory, []kea.Host{large})
	}
	if err := r.inspect(t.Context(), draft); err != nil {
		t.Fatal(err)
	}
	if sent := k.Commands()["config-get"]; sent > 0 || !errors.Is(r.inspection.err, errTooLargeToInspect) {
		t.Errorf("config-get was sent %d times, and the result is %v", sent, r.inspection.err)
	}
}
