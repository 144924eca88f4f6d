// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/mirror"
)

// TestInspectLimit checks that config-get is not sent to a Kea with many reservations in memory,
// because DHCP waits for the answer, and that the server remains usable.
func TestInspectLimit(t *testing.T) {
	before := &kea.Configuration{Subnets: map[uint32]kea.SubnetPolicy{
		1: {Prefix: netip.MustParsePrefix("10.1.0.0/24")}, 2: {Prefix: netip.MustParsePrefix("10.9.0.0/24")},
	}}
	for name, tc := range map[string]struct {
		hosts     int
		before    *kea.Configuration
		restarted bool
		sent      int
		subnets   []uint32 // whose configuration is known
	}{
		"Few":           {hosts: inspectLimit, restarted: true, sent: 1, subnets: []uint32{1, 2, 3}},
		"Many":          {hosts: inspectLimit + 1, restarted: true},
		"ManyRestarted": {hosts: inspectLimit + 1, before: before, restarted: true},
		"ManyChanged":   {hosts: inspectLimit + 1, before: before, subnets: []uint32{1}},
	} {
		t.Run(name, func(t *testing.T) {
			k := keatest.NewOffline(t, keatest.Options{Subnets: []keatest.SubnetConfig{
				keatest.Subnet(1, "10.1.0.0/24"), keatest.Subnet(2, "10.2.0.0/24"), keatest.Subnet(3, "10.3.0.0/24"),
			}})
			client, err := kea.NewClient(k.ClientConfig())
			if err != nil {
				t.Fatal(err)
			}
			s := &Server{}
			s.inspection.due, s.inspection.configuration = tc.restarted, tc.before
			s.current.Store(&settings{client: client})
			snapshot := mirror.New("c1").BeginSnapshot("kea1", time.Now())
			subnets, err := client.Subnets(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			snapshot.SetSubnets(subnets)
			page := make([]kea.Host, tc.hosts)
			for i := range page {
				page[i] = kea.HostOf(&kea.Reservation{SubnetID: 1, Identifier: kea.HWAddress(fmt.Sprintf("02:00:00:00:%02x:%02x", i/256, i%256))})
			}
			snapshot.AddHosts(kea.TargetMemory, page)
			for range 2 { // The second call finds no change.
				err = s.inspect(t.Context(), snapshot)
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
				t.Error("nothing says that the configuration is not checked")
			}
		})
	}
}

// TestDatabaseReadOnly checks that only the first hosts-database decides whether Kea can write.
func TestDatabaseReadOnly(t *testing.T) {
	writable, readOnly := kea.HostDatabase{}, kea.HostDatabase{ReadOnly: true}
	for name, tc := range map[string]struct {
		databases []kea.HostDatabase
		want      bool
	}{
		"One":      {databases: []kea.HostDatabase{writable}},
		"ReadOnly": {databases: []kea.HostDatabase{readOnly}, want: true},
		"First":    {databases: []kea.HostDatabase{readOnly, writable}, want: true},
		"Second":   {databases: []kea.HostDatabase{writable, readOnly}},
	} {
		s := &Server{}
		s.inspection.configuration = &kea.Configuration{HostDatabases: tc.databases}
		if got := s.databaseReadOnly(); got != tc.want {
			t.Errorf("%s: databaseReadOnly() is %t, want %t", name, got, tc.want)
		}
	}
}
