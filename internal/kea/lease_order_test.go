// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

func TestSortByUse(t *testing.T) {
	t.Parallel()
	const (
		firmware    = "01:00:02:12:34:57:01"
		system      = "ff:00:00:00:01:00:01:00:01:aa:bb"
		reinstalled = "ff:00:00:00:01:00:01:00:01:cc:dd"
		text        = "00:76:6d"

		firmwareDUID = "00:04:11:22"
		systemDUID   = "00:01:00:01:aa:bb"
		networkdDUID = "00:02:00:00:ab:11:01"
	)
	// Each lease lasts an hour, so by default Kea records no request in its first 15 minutes.
	lease := func(address, identity string, minute int) kea.Lease {
		l := kea.Lease{IPAddress: netip.MustParseAddr(address), SubnetID: 1, CLTT: time.Unix(60*int64(minute), 0), ValidLifetime: time.Hour}
		if l.IPAddress.Is4() {
			l.ClientID = identity
		} else {
			l.DUID = identity
			l.IAID = 1
		}
		return l
	}
	named := func(l kea.Lease) kea.Lease {
		l.Hostname = "vm01"
		return l
	}
	for name, tc := range map[string]struct {
		leases, ipv4 []kea.Lease
		cache        kea.LeaseCache
		ignoresID    bool
		want         string
		guess        bool
	}{
		"RebootWithinCache":      {leases: []kea.Lease{lease("10.0.0.100", system, 0), lease("10.0.0.101", firmware, 15)}, want: "10.0.0.100"},
		"FirmwareCameFirst":      {leases: []kea.Lease{lease("10.0.0.100", firmware, 0), lease("10.0.0.101", system, 1)}, want: "10.0.0.101"},
		"SameSecond":             {leases: []kea.Lease{lease("10.0.0.100", system, 0), lease("10.0.0.101", firmware, 0)}, want: "10.0.0.100"},
		"TimesShowTheOrder":      {leases: []kea.Lease{lease("10.0.0.100", system, 0), lease("10.0.0.101", firmware, 16)}, want: "10.0.0.101"},
		"AfterInstaller":         {leases: []kea.Lease{lease("10.0.0.100", system, 0), named(lease("10.0.0.101", firmware, 5))}, want: "10.0.0.101"},
		"AfterInstallerInDHCPv6": {leases: []kea.Lease{lease("fd00::1", networkdDUID, 0), named(lease("fd00::2", firmwareDUID, 5))}, want: "fd00::2"},
		"NoEvidence": {
			leases: []kea.Lease{lease("10.0.0.100", text, 0), lease("10.0.0.101", firmware, 1)},
			want:   "10.0.0.100",
			guess:  true,
		},
		"NoHint": {
			leases: []kea.Lease{lease("10.0.0.100", text, 0), lease("10.0.0.101", text+":32", 1)},
			want:   "10.0.0.101",
			guess:  true,
		},
		"CopiesOnTwoServers": {leases: []kea.Lease{lease("10.0.0.100", text, 0), lease("10.0.0.100", text, 1)}, want: "10.0.0.100"},
		"Reinstalled": {
			leases: []kea.Lease{lease("10.0.0.100", system, 0), lease("10.0.0.101", reinstalled, 1), lease("10.0.0.102", firmware, 2)},
			want:   "10.0.0.101",
			guess:  true,
		},
		"NoRequestSinceClientIDsAreIgnored": {
			leases:    []kea.Lease{lease("10.0.0.100", system, 0), lease("10.0.0.101", firmware, 1)},
			ignoresID: true,
			want:      "10.0.0.100",
		},
		"RequestSinceClientIDsAreIgnored": {
			leases:    []kea.Lease{lease("10.0.0.100", system, 0), lease("10.0.0.101", "", 1)},
			ignoresID: true,
			want:      "10.0.0.101",
		},
		"NoClientIDs": {
			leases:    []kea.Lease{lease("10.0.0.100", "", 0), lease("10.0.0.101", "", 1)},
			ignoresID: true,
			want:      "10.0.0.101",
			guess:     true,
		},
		"CacheDisabled": {
			leases: []kea.Lease{lease("10.0.0.100", system, 0), lease("10.0.0.101", firmware, 1)},
			cache:  kea.LeaseCache{Threshold: new(0.0)},
			want:   "10.0.0.101",
		},
		"LongerCache": {
			leases: []kea.Lease{lease("10.0.0.100", system, 0), lease("10.0.0.101", firmware, 20)},
			cache:  kea.LeaseCache{Threshold: new(0.4)},
			want:   "10.0.0.100",
		},
		"MaxAgeLimitsCache": {
			leases: []kea.Lease{lease("10.0.0.100", system, 0), lease("10.0.0.101", firmware, 2)},
			cache:  kea.LeaseCache{MaxAge: new(uint32(60))},
			want:   "10.0.0.101",
		},
		"DUIDOfNetworkd": {leases: []kea.Lease{lease("fd00::1", networkdDUID, 0), lease("fd00::2", firmwareDUID, 1)}, want: "fd00::1"},
		"DUIDInClientID": {
			leases: []kea.Lease{lease("fd00::1", systemDUID, 0), lease("fd00::2", firmwareDUID, 1)},
			ipv4:   []kea.Lease{lease("10.0.0.100", system, 0)},
			want:   "fd00::1",
		},
		"NoEvidenceInDHCPv6": {
			leases: []kea.Lease{lease("fd00::1", systemDUID, 0), lease("fd00::2", firmwareDUID, 1)},
			want:   "fd00::1",
			guess:  true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := &kea.Configuration{Subnets: map[uint32]kea.ConfiguredSubnet{
				1: {LeaseRules: kea.LeaseRules{LeaseCache: tc.cache, MatchClientID: !tc.ignoresID}},
			}}
			reversed := slices.Clone(tc.leases)
			slices.Reverse(reversed)
			for _, sorted := range [][]kea.Lease{slices.Clone(tc.leases), reversed} {
				certain := kea.SortByUse(sorted, c, tc.ipv4...)
				if got := sorted[0].IPAddress.String(); got != tc.want || certain == tc.guess {
					t.Errorf("got %s (certain: %t), want %s (certain: %t)", got, certain, tc.want, !tc.guess)
				}
				for _, l := range tc.leases {
					if !slices.Contains(sorted, l) {
						t.Errorf("the lease of %s is missing from %v", l.IPAddress, sorted)
					}
				}
			}
		})
	}
}

// TestLeaseCache checks which requests the real Kea stores, and that Configuration reports the settings.
func TestLeaseCache(t *testing.T) {
	t.Parallel()
	const mac = "00:02:12:34:57:01"
	for name, tc := range map[string]struct {
		global map[string]any
		age    time.Duration
		stored bool
	}{
		"FirstQuarter":  {age: 10 * time.Minute},
		"SecondQuarter": {age: 40 * time.Minute, stored: true},
		"Disabled":      {global: map[string]any{"cache-threshold": json.Number("0.0")}, age: 10 * time.Minute, stored: true},
		"BeyondMaxAge":  {global: map[string]any{"cache-max-age": 60}, age: 10 * time.Minute, stored: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := testenv.KeaOptions{Extra: tc.global}
			relay := testenv.NewRelay(t, 1)
			relay.Configure(0, &o)
			url := testenv.StartKea(t, o).URL
			s := &server{Client: newClient(t, kea.Config{URL: url}), url: url}
			address := netip.MustParseAddr("10.123.0.100")
			const lifetime = 2 * time.Hour // Kea's default.
			began := time.Now().Add(-tc.age)
			lease := fmt.Sprintf(`{"ip-address": "%s", "hw-address": %q, "expire": %d}`, address, mac, began.Add(lifetime).Unix())
			wantResult(t, "the lease", s.raw(t, "lease4-add", lease), 0)

			if err := relay.Renew(mac, address, testenv.Patience); err != nil {
				t.Fatal(err)
			}
			renewed, err := s.LeaseOfAddress(t.Context(), address)
			if err != nil {
				t.Fatal(err)
			}
			if stored := time.Since(renewed.CLTT) < tc.age/2; stored != tc.stored {
				t.Errorf("Kea stored the request: %t, want %t", stored, tc.stored)
			}

			c, err := s.Configuration(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			leases := []kea.Lease{
				{IPAddress: address, SubnetID: 1, CLTT: began, ValidLifetime: lifetime},
				{IPAddress: address.Next(), SubnetID: 1, CLTT: time.Now(), ValidLifetime: lifetime},
			}
			if certain := kea.SortByUse(leases, &c); certain != tc.stored {
				t.Errorf("the times order the leases: %t, want %t", certain, tc.stored)
			}
		})
	}
}

// TestRemedyForTwoLeases checks why the unused lease must be deleted before match-client-id becomes false.
func TestRemedyForTwoLeases(t *testing.T) {
	t.Parallel()
	const mac = "00:02:12:34:57:01"
	o := testenv.KeaOptions{Extra: map[string]any{"match-client-id": false}}
	relay := testenv.NewRelay(t, 1)
	relay.Configure(0, &o)
	url := testenv.StartKea(t, o).URL
	s := &server{Client: newClient(t, kea.Config{URL: url}), url: url}
	unused := netip.MustParseAddr("10.123.0.100")
	used := unused.Next()
	for i, address := range []netip.Addr{unused, used} {
		lease := fmt.Sprintf(`{"ip-address": "%s", "hw-address": %q, "client-id": "00:0%d"}`, address, mac, i)
		wantResult(t, "the lease", s.raw(t, "lease4-add", lease), 0)
	}

	if err := relay.Renew(mac, used, testenv.Patience); !errors.Is(err, testenv.ErrNAK) {
		t.Errorf("with both leases, the renewal returned %v, want a DHCPNAK", err)
	}
	wantResult(t, "the deletion", s.raw(t, "lease4-del", fmt.Sprintf(`{"ip-address": "%s"}`, unused)), 0)
	if err := relay.Renew(mac, used, testenv.Patience); err != nil {
		t.Errorf("without the unused lease, the renewal returned %v", err)
	}
}
