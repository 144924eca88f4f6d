// SPDX-License-Identifier: Apache-2.0

package list

import (
	"errors"
	"io"
	"net/netip"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

var (
	noon    = time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	subnet1 = kea.Subnet{ID: 1, Prefix: netip.MustParsePrefix("10.0.1.0/24")}
	subnet2 = kea.Subnet{ID: 2, Prefix: netip.MustParsePrefix("10.0.2.0/24")}
	marker  = map[string]any{"crossplane": map[string]any{"cluster": "c1", "resource": "dhcp/vm1"}}
)

// content describes a server. Its subnets are subnet1 and subnet2 unless subnets is set.
type content struct {
	subnets   []kea.Subnet
	hosts     []kea.Reservation
	leases    []kea.Lease
	leasesErr error
}

func newSource(all ...content) []*Source {
	from := &Source{}
	for i, c := range all {
		s := &findings.Server{
			Name:      "kea" + string(rune('1'+i)),
			Subnets:   c.subnets,
			Hosts:     map[kea.OperationTarget][]kea.Host{},
			Leases:    c.leases,
			LeasesErr: c.leasesErr,
		}
		if s.Subnets == nil {
			s.Subnets = []kea.Subnet{subnet1, subnet2}
		}
		for _, r := range c.hosts {
			s.Hosts[kea.TargetMemory] = append(s.Hosts[kea.TargetMemory], kea.HostOf(&r))
		}
		from.add(s)
	}
	return []*Source{from}
}

// newHost returns a reservation in subnet1. mac is the last byte of the MAC address, and address may be empty.
func newHost(mac, address string, changes ...func(*kea.Reservation)) kea.Reservation {
	r := kea.Reservation{SubnetID: 1, Identifier: kea.HWAddress("02:00:00:00:00:" + mac)}
	if address != "" {
		r.IPAddress = netip.MustParseAddr(address)
	}
	for _, change := range changes {
		change(&r)
	}
	return r
}

// newLease returns a lease in subnet1 that ends an hour after noon.
func newLease(mac, address string, changes ...func(*kea.Lease)) kea.Lease {
	l := kea.Lease{
		SubnetID:      1,
		HWAddress:     kea.HWAddress("02:00:00:00:00:" + mac),
		IPAddress:     netip.MustParseAddr(address),
		CLTT:          noon,
		ValidLifetime: time.Hour,
	}
	for _, change := range changes {
		change(&l)
	}
	return l
}

var columnGap = regexp.MustCompile(` {3,}`)

// tableRows returns the rows below the header, with | between the cells and with short MAC addresses.
func tableRows(t *testing.T, write func(io.Writer) error) []string {
	t.Helper()
	var text strings.Builder
	if err := write(&text); err != nil {
		t.Fatal(err)
	}
	table := strings.ReplaceAll(columnGap.ReplaceAllString(text.String(), "|"), "02:00:00:00:00:", "")
	return strings.Split(strings.TrimSpace(table), "\n")[1:]
}

func TestAddresses(t *testing.T) {
	type (
		hosts  = []kea.Reservation
		leases = []kea.Lease
	)
	named := func(name string) func(*kea.Reservation) { return func(r *kea.Reservation) { r.Hostname = name } }
	sends := func(name string) func(*kea.Lease) { return func(l *kea.Lease) { l.Hostname = name } }
	lasts := func(d time.Duration) func(*kea.Lease) { return func(l *kea.Lease) { l.ValidLifetime = d } }
	owned := func(r *kea.Reservation) { r.UserContext = marker }
	held := func(r *kea.Reservation) { r.UserContext = ownership.WithHold(marker, ownership.Hold{Until: noon}) }
	heldLonger := func(r *kea.Reservation) {
		r.UserContext = ownership.WithHold(marker, ownership.Hold{Until: noon.Add(time.Minute)})
	}
	global := func(r *kea.Reservation) { r.SubnetID = 0 }
	reservedBy := func(t kea.IdentifierType) func(*kea.Reservation) {
		return func(r *kea.Reservation) { r.Identifier = kea.Identifier{Type: t, Value: "0102"} }
	}
	site := content{
		hosts: hosts{newHost("01", "10.0.1.9", named("vm1"), owned), newHost("02", "10.0.1.10")},
		leases: leases{
			newLease("03", "10.0.1.100", sends("laptop")),
			newLease("01", "10.0.1.9", sends("other")),
			newLease("04", "10.0.1.101", func(l *kea.Lease) { l.State = kea.LeaseStateDeclined }),
			newLease("05", "10.0.1.102", lasts(0)),
		},
	}
	siteRows := []string{
		"10.0.1.9|01|vm1|in 60m|dhcp/vm1",
		"10.0.1.10|02|-|-|(no owner)",
		"10.0.1.100|03|laptop|in 60m|-",
		"10.0.1.101|(declined)|-|in 60m|-",
	}
	oneHost := hosts{newHost("01", "10.0.1.9")}
	oneLease := leases{newLease("01", "10.0.1.9")}
	noHook := errors.New("no hook")

	for name, tc := range map[string]struct {
		servers    []content
		filter     Filter
		want       []string
		incomplete bool
	}{
		"OneServer":          {servers: []content{site}, want: siteRows},
		"EqualServers":       {servers: []content{site, site}, want: siteRows},
		"WithoutReservation": {servers: []content{site}, filter: Filter{WithoutReservation: true}, want: siteRows[2:3]},
		"WithoutLease":       {servers: []content{site}, filter: Filter{WithoutLease: true}, want: siteRows[1:2]},
		"OtherSubnet":        {servers: []content{site}, filter: Filter{Subnets: []kea.SubnetRef{{ID: 2}}}, want: []string{}},
		"GlobalReservation": {
			servers: []content{{hosts: hosts{newHost("01", "10.0.1.9", global), newHost("02", "10.0.2.9", global, held)}}},
			filter:  Filter{Subnets: []kea.SubnetRef{{Prefix: subnet2.Prefix}}},
			want:    []string{"10.0.2.9|02|-|-|dhcp/vm1 (held)|global"},
		},
		"LeasedToAnotherClient": {
			servers: []content{{hosts: oneHost, leases: leases{newLease("02", "10.0.1.9", lasts(kea.InfiniteLifetime))}}},
			want:    []string{"10.0.1.9|01|-|-|(no owner)", "10.0.1.9|02|-|never|-"},
		},
		"OtherIdentifiers": {
			servers: []content{{
				hosts:  hosts{newHost("", "10.0.1.8", reservedBy(kea.TypeClientID)), newHost("", "10.0.1.9", reservedBy(kea.TypeCircuitID))},
				leases: leases{newLease("02", "10.0.1.8", func(l *kea.Lease) { l.ClientID = "01:02" }), oneLease[0]},
			}},
			want: []string{"10.0.1.8|client-id=01:02|-|in 60m|(no owner)", "10.0.1.9|circuit-id=01:02|-|in 60m|(no owner)"},
		},
		"NoReservedAddress": {
			servers: []content{{hosts: hosts{newHost("01", ""), newHost("02", "")}, leases: oneLease}},
			want:    []string{"-|02|-|-|(no owner)|no reserved address", "10.0.1.9|01|-|in 60m|(no owner)|no reserved address"},
		},
		"ControlCharacters": {
			servers: []content{{leases: leases{newLease("01", "10.0.1.9", sends("a\x1b[2J\tb\nc\u009bd\xff"))}}},
			want:    []string{"10.0.1.9|01|a [2J b c d\uFFFD|in 60m|-"},
		},
		"LatestEnd": {
			servers: []content{{leases: oneLease}, {leases: leases{newLease("01", "10.0.1.9", lasts(2*time.Hour))}}},
			want:    []string{"10.0.1.9|01|-|in 120m|-"},
		},
		"MissingOnOneServer": {
			servers: []content{{hosts: oneHost}, {leases: oneLease}},
			want:    []string{"10.0.1.9|01|-|in 60m|(no owner)|reservation only on kea1; lease only on kea2"},
		},
		"HostnamesDiffer": {
			servers: []content{{hosts: oneHost}, {hosts: hosts{newHost("01", "10.0.1.9", named("vm1"))}}},
			want: []string{
				"10.0.1.9|01|-|-|(no owner)|reservation only on kea1",
				"10.0.1.9|01|vm1|-|(no owner)|reservation only on kea2",
			},
		},
		"ReleaseTimesDiffer": {
			servers: []content{{hosts: hosts{newHost("01", "10.0.1.9", held)}}, {hosts: hosts{newHost("01", "10.0.1.9", heldLonger)}}},
			want:    []string{"10.0.1.9|01|-|-|dhcp/vm1 (held)"},
		},
		"HeldOnOneServer": {
			servers: []content{{hosts: hosts{newHost("01", "10.0.1.9", held)}}, {hosts: hosts{newHost("01", "10.0.1.9", owned)}}},
			want: []string{
				"10.0.1.9|01|-|-|dhcp/vm1 (held)|reservation only on kea1",
				"10.0.1.9|01|-|-|dhcp/vm1|reservation only on kea2",
			},
		},
		"SubnetIDsDiffer": {
			servers: []content{{hosts: oneHost}, {
				subnets: []kea.Subnet{{ID: 7, Prefix: subnet1.Prefix}},
				hosts:   hosts{newHost("01", "10.0.1.9", func(r *kea.Reservation) { r.SubnetID = 7 })},
			}},
			want: []string{"10.0.1.9|01|-|-|(no owner)"},
		},
		"OtherBranch": {servers: []content{site, {subnets: []kea.Subnet{subnet2}}}, want: siteRows},
		"LeasesUnread": {
			servers:    []content{{hosts: oneHost, leasesErr: noHook}},
			want:       []string{"10.0.1.9|01|-|unknown|(no owner)"},
			incomplete: true,
		},
		"UnreadLeaseIsNotMissing": {
			servers:    []content{{hosts: oneHost, leasesErr: noHook}},
			filter:     Filter{WithoutLease: true},
			want:       []string{},
			incomplete: true,
		},
		"UnreadLeaseIsNoDisagreement": {
			servers:    []content{{leases: oneLease}, {leasesErr: noHook}},
			want:       []string{"10.0.1.9|01|-|in 60m|-"},
			incomplete: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			report, err := Addresses(newSource(tc.servers...), tc.filter, noon)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tc.want, tableRows(t, report.Print)); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
			if report.Complete == tc.incomplete {
				t.Errorf("complete is %t, with the notes %q", report.Complete, report.Notes)
			}
		})
	}
}

// TestSubnets merges two servers whose configurations could not be read.
func TestSubnets(t *testing.T) {
	first := content{
		hosts:  []kea.Reservation{newHost("01", "10.0.1.9"), newHost("02", "")},
		leases: []kea.Lease{newLease("01", "10.0.1.9")},
	}
	second := content{
		subnets: []kea.Subnet{subnet1},
		hosts:   []kea.Reservation{newHost("03", "10.0.1.9"), newHost("04", "10.0.1.10")},
	}
	report, err := Subnets(newSource(first, second), Filter{}, noon)
	if err != nil {
		t.Fatal(err)
	}
	want := []string{"10.0.1.0/24|1|unknown|2|unknown|1|-|-", "10.0.2.0/24|2|unknown|0|unknown|0|-|only on kea1"}
	if diff := cmp.Diff(want, tableRows(t, report.Print)); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
