// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// dualStack is a kea-dhcp6 and a kea-dhcp4 that share a hosts-database. The embedded server is
// kea-dhcp6, with subnet A 2001:db8:123::/64, and subnet B 2001:db8:124::/64 in a shared network.
type dualStack struct {
	*server

	dhcp4 *server
	// database is nil for keatest.
	database *testenv.Postgres
}

func newDualStack(t *testing.T, url6, url4 string, restart func()) dualStack {
	t.Helper()
	return dualStack{
		server: &server{Client: newClient(t, kea.Config{URL: url6, Family: kea.DHCPv6}), url: url6, restart: restart},
		dhcp4:  &server{Client: newClient(t, kea.Config{URL: url4}), url: url4},
	}
}

func fakeDualStack(t *testing.T) dualStack {
	t.Helper()
	database := keatest.NewDatabase()
	b := keatest.Subnet(subnetB, "2001:db8:124::/64")
	b.SharedNetwork = "shared"
	b.ReservationsGlobal = new(true)
	b.OptionData = []kea.OptionData{{Code: 94, CSVFormat: new(false), Data: "0102"}}
	k := keatest.New(t, keatest.Options{
		DHCPv6:     true,
		Database:   database,
		Subnets:    []keatest.SubnetConfig{keatest.Subnet(subnetA, "2001:db8:123::/64"), b},
		OptionDefs: []keatest.OptionDef{{Name: "rack", Code: 1000, Type: "string"}},
	})
	s := newDualStack(t, k.URL, keatest.New(t, keatest.Options{Database: database}).URL, k.Restart)
	s.fake = k
	return s
}

func realDualStack(t *testing.T) dualStack {
	t.Helper()
	database := testenv.StartPostgres(t)
	b := testenv.Subnet{
		ID:            subnetB,
		Prefix:        "2001:DB8:0124:0::/64",
		SharedNetwork: "shared",
		Extra: map[string]any{
			"reservations-global": true,
			"option-data":         []any{map[string]any{"code": 94, "csv-format": false, "data": "0102"}},
			"pd-pools":            []any{map[string]any{"prefix": "2001:db8:124:0:1::", "prefix-len": 80, "delegated-len": 96}},
		},
	}
	k := testenv.StartKea(t, testenv.KeaOptions{
		DHCPv6:   true,
		Postgres: database,
		Subnets:  []testenv.Subnet{testenv.DefaultSubnet6(), b},
		Extra:    map[string]any{"option-def": []any{map[string]any{"name": "rack", "code": 1000, "type": "string"}}},
	})
	s := newDualStack(t, k.URL, testenv.StartKea(t, testenv.KeaOptions{Postgres: database}).URL, func() { k.Restart(t) })
	s.database = database
	return s
}

// TestContractDHCPv6 verifies how kea-dhcp6 differs from kea-dhcp4. The cases share their servers,
// and each case deletes the hosts that it adds.
func TestContractDHCPv6(t *testing.T) {
	t.Parallel()
	for name, start := range map[string]func(*testing.T) dualStack{"keatest": fakeDualStack, "kea": realDualStack} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := start(t)
			for _, target := range []kea.OperationTarget{kea.TargetMemory, kea.TargetDatabase} {
				s.target = target
				t.Run("RoundTrip/"+string(target), s.roundTrip)
				t.Run("RefusedAdd/"+string(target), s.refusedAdd)
				t.Run("RefusedUpdate/"+string(target), s.refusedUpdate)
			}
			t.Run("OtherDaemon", s.otherDaemon)
			t.Run("Configuration", s.configuration)
			t.Run("SharedDatabase", s.sharedDatabase)
			t.Run("Unreadable", s.unreadable)
			if s.fake == nil { // keatest knows only a few options, and has no rows that serve both daemons.
				t.Run("RowOfBothDaemons", s.rowOfBoth)
				t.Run("Options", s.options)
			}
			t.Run("Subnets", s.subnets)
			t.Run("SharedNetwork", s.sharedNetwork)
			t.Run("Leases", s.leases)
			t.Run("EndLease", s.endLease)
			t.Run("Restart", s.restarts)
		})
	}
}

func duid(n int) kea.Identifier {
	return kea.Identifier{Type: kea.TypeDUID, Value: fmt.Sprintf("00:02:00:00:ab:11:%02x", n)}
}

func ip6(n int) netip.Addr { return netip.MustParseAddr(fmt.Sprintf("2001:db8:123::%d", n)) }

func host6(id kea.Identifier, addresses ...netip.Addr) kea.Reservation {
	r := kea.Reservation{SubnetID: subnetA, Identifier: id}
	r.SetAddresses(addresses...)
	return r
}

// wantHost checks a device's host, and deletes it. want is nil if there must be no host.
func (s dualStack) wantHost(t *testing.T, id kea.Identifier, want *kea.Reservation) {
	t.Helper()
	got, err := s.Reservation(t.Context(), s.target, subnetA, id)
	if want == nil {
		wantClass(t, "reading "+id.String(), err, "not found")
		return
	}
	if diff := cmp.Diff(*want, got, compare); err != nil || diff != "" {
		t.Errorf("%s: %v; -want +got:\n%s", id, err, diff)
	}
	wantClass(t, "deleting "+id.String(), s.DeleteReservation(t.Context(), s.target, subnetA, id), "ok")
}

func (s dualStack) wantHolders(t *testing.T, a netip.Addr, want ...kea.Identifier) {
	t.Helper()
	holders, err := s.ReservationsByAddress(t.Context(), s.target, subnetA, a)
	var got []kea.Identifier
	for _, h := range holders {
		got = append(got, h.Identifier)
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("the holders of %s: got %v, %v, want %v", a, got, err, want)
	}
}

func (s dualStack) roundTrip(t *testing.T) {
	r := host6(duid(1), ip6(12), ip6(11))
	r.Hostname = "vm6"
	r.ClientClasses = []string{"a"}
	r.UserContext = map[string]any{"k": "v"}
	r.OptionData = []kea.OptionData{{
		Name:       "dns-servers",
		Code:       23,
		Space:      "dhcp6",
		Data:       "2001:DB8::53",
		AlwaysSend: new(false),
		NeverSend:  new(false),
		CSVFormat:  new(true),
	}}
	r.Extra = map[string]json.RawMessage{
		"prefixes":          []byte(`["2001:db8:9000::/56"]`),
		"excluded-prefixes": []byte(`["2001:db8:9000:1::/64"]`),
	}
	bare := host6(hw1)
	s.mustAdd(t, s.target, r, bare)
	s.wantHolders(t, ip6(11), r.Identifier)

	read, err := s.Reservation(t.Context(), s.target, subnetA, r.Identifier)
	wantClass(t, "a read", err, "ok")
	read.Hostname = "renamed"
	r.Hostname = "renamed"
	wantClass(t, "an update of what was read", s.UpdateReservation(t.Context(), s.target, read), "ok")
	s.wantListing(t, "the listing", []kea.Reservation{bare, r}, "")
	s.wantHost(t, r.Identifier, &r)
	s.wantHost(t, hw1, &bare)

	withBootFile := host6(hw1)
	withBootFile.BootFileName = "pxelinux.0"
	for what, invalid := range map[string]kea.Reservation{
		"a member of DHCPv4":            withBootFile,
		"an IPv4 address":               host(hw1, "10.123.0.9"),
		"a client-id":                   host6(kea.Identifier{Type: kea.TypeClientID, Value: "010203"}),
		"an address twice":              host6(hw1, ip6(11), ip6(11)),
		"an address outside the subnet": host6(hw1, ip6(11), netip.MustParseAddr("2001:db8:124::1")),
	} {
		wantClass(t, what, s.AddReservation(t.Context(), s.target, invalid), "rejected")
	}
	s.wantHost(t, hw1, nil)
}

// In memory, Kea keeps a host that it has refused because of a taken address. A lookup of that
// address does not find the host.
func (s dualStack) refusedAdd(t *testing.T) {
	holder := host6(duid(1), ip6(11), ip6(12))
	late := host6(duid(2), ip6(13), ip6(12))
	s.mustAdd(t, s.target, holder)
	wantClass(t, "a taken address", s.AddReservation(t.Context(), s.target, late), "rejected")
	s.wantHolders(t, ip6(12), holder.Identifier)
	if s.target == kea.TargetMemory {
		s.wantListing(t, "the listing", []kea.Reservation{holder, late}, "")
		s.wantHolders(t, ip6(13), late.Identifier)
		s.wantHost(t, late.Identifier, &late)
	}
	s.wantHost(t, late.Identifier, nil)
	s.wantHolders(t, ip6(12), holder.Identifier)
	s.wantHost(t, holder.Identifier, &holder)
}

// After an update to a taken address, the host has that address in memory, and is gone from a
// database.
func (s dualStack) refusedUpdate(t *testing.T) {
	holder := host6(duid(1), ip6(11))
	moved := host6(duid(2), ip6(11))
	s.mustAdd(t, s.target, holder, host6(duid(2), ip6(12)))
	wantClass(t, "a taken address", s.UpdateReservation(t.Context(), s.target, moved), "rejected")
	if s.target == kea.TargetMemory {
		s.wantHost(t, moved.Identifier, &moved)
	}
	wantClass(t, "a missing host", s.UpdateReservation(t.Context(), s.target, host6(duid(2), ip6(12))), "not found")
	s.wantHost(t, holder.Identifier, &holder)
}

func (s dualStack) otherDaemon(t *testing.T) {
	for family, url := range map[kea.Family]string{kea.DHCPv4: s.url, kea.DHCPv6: s.dhcp4.url} {
		c := newClient(t, kea.Config{URL: url, Family: family})
		// Kea 3.0 answers like an empty server. Kea 3.2 checks the service of each command.
		var wantErr error
		if s.isAtLeast(t, 3, 2) {
			wantErr = kea.ErrOtherDaemon
		}
		if subnets, err := c.Subnets(t.Context()); !errors.Is(err, wantErr) || len(subnets) > 0 {
			t.Errorf("%s: got the subnets %v and the error %v, want no subnets and the error %v", family, subnets, err, wantErr)
		}
		_, probeErr := c.Probe(t.Context())
		_, configErr := c.Configuration(t.Context())
		want := fmt.Sprintf("the server is %s: set the URL to %s's control socket", family.Other().Daemon(), family.Daemon())
		for _, err := range []error{probeErr, configErr} {
			if !errors.Is(err, kea.ErrOtherDaemon) || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: got %v, want %q", family, err, want)
			}
		}
	}
	if c, err := s.Probe(t.Context()); err != nil || len(c.MissingHooks) > 0 || !c.HostBackend {
		t.Errorf("Probe: got %+v, %v", c, err)
	}
}

func (s dualStack) configuration(t *testing.T) {
	prefixB := netip.MustParsePrefix("2001:db8:124::/64")
	subnets, err := s.Subnets(t.Context())
	want := []kea.Subnet{
		{ID: subnetA, Prefix: netip.MustParsePrefix("2001:db8:123::/64")},
		{ID: subnetB, Prefix: prefixB, SharedNetwork: "shared"},
	}
	if err != nil || !slices.Equal(subnets, want) {
		t.Errorf("Subnets: got %v, %v", subnets, err)
	}
	if b, err := s.SubnetConfig(t.Context(), subnetB); err != nil || b.Prefix != prefixB {
		t.Errorf("SubnetConfig: got %v, %v", b.Prefix, err)
	}
	c, err := s.Configuration(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(c.Identifiers, []string{"hw-address", "duid"}) ||
		!slices.Equal(c.MACSources, []string{"any"}) ||
		!c.AddressesUnique ||
		len(c.HostDatabases) != 1 {
		t.Errorf("got the identifiers %v, mac-sources %v, unique %t and databases %v",
			c.Identifiers, c.MACSources, c.AddressesUnique, c.HostDatabases)
	}
	if a := c.Subnets[subnetA]; !a.ReservationsInSubnet || a.ReservationsGlobal {
		t.Errorf("subnet A: got %+v", a)
	}
	if b := c.Subnets[subnetB]; !b.ReservationsGlobal || b.Prefix != prefixB {
		t.Errorf("subnet B: got %+v", b)
	}
	if o := c.OpaqueOptions; len(o) != 1 || o[0].Option.Code != 94 || o[0].Where != "subnet "+prefixB.String() {
		t.Errorf("got the opaque options %+v", o)
	}
	if d, ok := (kea.OptionData{Name: "rack", Space: "dhcp6"}).Definition(c.Globals.OptionDefinitions); !ok || d.Code != 1000 {
		t.Errorf("got the option definitions %+v", c.Globals.OptionDefinitions)
	}
}

// Each daemon has its own row for a device, and its listing crosses the rows of the other daemon.
func (s dualStack) sharedDatabase(t *testing.T) {
	if has, err := s.ProbeDatabase(t.Context()); err != nil || !has {
		t.Errorf("ProbeDatabase: got %t, %v", has, err)
	}
	var hosts4 []kea.Reservation
	for i := range 12 { // more than one page of wantListing
		hosts4 = append(hosts4, host(kea.HWAddress(fmt.Sprintf("02:00:00:00:00:%02x", i)), ""))
	}
	s.dhcp4.mustAdd(t, kea.TargetDatabase, hosts4...)
	r := host6(hosts4[0].Identifier, ip6(11))
	s.mustAdd(t, kea.TargetDatabase, r)
	wantClass(t, "an update", s.UpdateReservation(t.Context(), kea.TargetDatabase, r), "ok")
	s.wantListing(t, "kea-dhcp6", []kea.Reservation{r}, "")
	s.wantHost(t, r.Identifier, &r)
	s.dhcp4.wantListing(t, "kea-dhcp4", hosts4, "")
}

// Only SQL can create a row that serves both daemons. An update or a delete through kea-dhcp6 removes
// the DHCPv4 half of the row, which is why an unmarked row is left alone.
func (s dualStack) rowOfBoth(t *testing.T) {
	r := host6(hw1, ip6(11))
	for what, write := range map[string]func() error{
		"an update": func() error { return s.UpdateReservation(t.Context(), kea.TargetDatabase, r) },
		"a delete":  func() error { return s.DeleteReservation(t.Context(), kea.TargetDatabase, subnetA, hw1) },
	} {
		s.mustAdd(t, kea.TargetDatabase, r)
		s.database.Exec(t, "UPDATE hosts SET dhcp4_subnet_id = 1 WHERE dhcp6_subnet_id = 1")
		_, err := s.dhcp4.Reservation(t.Context(), kea.TargetDatabase, subnetA, hw1)
		wantClass(t, "the DHCPv4 half before "+what, err, "ok")
		wantClass(t, what, write(), "ok")
		_, err = s.dhcp4.Reservation(t.Context(), kea.TargetDatabase, subnetA, hw1)
		wantClass(t, "the DHCPv4 half after "+what, err, "not found")
		s.database.Exec(t, "DELETE FROM hosts WHERE dhcp6_subnet_id = 1")
	}
}

func (s dualStack) unreadable(t *testing.T) {
	bad := host6(duid(1), ip6(11))
	bad.OptionData = []kea.OptionData{{Name: "dns-servers", Space: "dhcp6", Data: "2001:db8::53,"}}
	s.mustAdd(t, kea.TargetDatabase, bad)
	_, byID := s.Reservation(t.Context(), kea.TargetDatabase, subnetA, bad.Identifier)
	_, byAddress := s.ReservationsByAddress(t.Context(), kea.TargetDatabase, subnetA, bad.IPAddress)
	if !kea.IsUnreadable(byID) || !kea.IsUnreadable(byAddress) {
		t.Errorf("got %v and %v, want an UnreadableError twice", byID, byAddress)
	}
	wantClass(t, "the delete", s.DeleteReservation(t.Context(), kea.TargetDatabase, subnetA, bad.Identifier), "ok")
}

// The table of standard options has Kea's names and codes, and Unreadable predicts which values Kea
// cannot read back from a database.
func (s dualStack) options(t *testing.T) {
	reread := func(target kea.OperationTarget, o kea.OptionData) (got kea.Reservation, accepted bool, err error) {
		r := host6(hw1)
		r.OptionData = []kea.OptionData{o}
		if s.AddReservation(t.Context(), target, r) != nil {
			return got, false, nil
		}
		got, err = s.Reservation(t.Context(), target, subnetA, hw1)
		wantClass(t, "the delete", s.DeleteReservation(t.Context(), target, subnetA, hw1), "ok")
		return got, true, err
	}
	for _, d := range kea.StandardOptions6() {
		got, accepted, err := reread(kea.TargetMemory, kea.OptionData{Name: d.Name, Space: d.Space, NeverSend: new(true)})
		if !accepted || err != nil || got.OptionData[0].Code != d.Code {
			t.Errorf("%s: got %+v, %v; want the code %d", d.Name, got.OptionData, err, d.Code)
		}
	}
	for name, data := range map[string]string{
		"preference":    "5",
		"dns-servers":   "2001:db8::53",
		"domain-search": "a.b",
		"bootfile-url":  "a",
		"oro":           "5",
		"nii":           "1,2,3",
	} {
		for _, text := range []string{"", data, "," + data, data + ",", data + ",," + data} {
			o := kea.OptionData{Name: name, Space: "dhcp6", Data: text, NeverSend: new(text == "")}
			if _, accepted, err := reread(kea.TargetDatabase, o); accepted && (err == nil) != (o.Unreadable() == "") {
				t.Errorf("%s with data %q: reading it gives %v, but Unreadable is %q", name, text, err, o.Unreadable())
			}
		}
	}
}

func (s dualStack) leases(t *testing.T) {
	before, err := s.LeasesChanged(t.Context(), subnetA)
	wantClass(t, "LeasesChanged", err, "ok")
	for _, lease := range []string{
		`"ip-address": "2001:db8:123::1", "type": "IA_PD", "prefix-len": 128, "iaid": 1`,
		`"ip-address": "2001:db8:123::2", "type": "IA_PD", "prefix-len": 128, "iaid": 2`,
		`"ip-address": "2001:db8:123::100", "iaid": 7, "hw-address": "` + hw1.Value + `"`,
		`"ip-address": "2001:db8:123::101", "iaid": 8`,
	} {
		wantResult(t, "a lease", s.raw(t, "lease6-add", `{"subnet-id": 1, "duid": "`+duid(1).Value+`", `+lease+`}`), 0)
	}
	if after, err := s.LeasesChanged(t.Context(), subnetA); err != nil || before == "" || after == before {
		t.Errorf("LeasesChanged: got %q, then %q, %v; want a change", before, after, err)
	}
	check := func(what string, leases []kea.Lease) {
		t.Helper()
		var got []string
		for _, l := range leases {
			got = append(got, fmt.Sprint(l.IPAddress, " ", l.IAID, " ", l.BelongsTo(duid(1)), " ", l.BelongsTo(hw1)))
		}
		slices.Sort(got)
		if !slices.Equal(got, []string{"2001:db8:123::100 7 true true", "2001:db8:123::101 8 true false"}) {
			t.Errorf("%s: got %q", what, got)
		}
	}
	leases, err := s.LeasesOf(t.Context(), duid(1))
	wantClass(t, "LeasesOf", err, "ok")
	check("LeasesOf", leases)
	leases = nil
	for page, err := range s.LeasePages(t.Context(), 2) { // The first page has only prefixes.
		wantClass(t, "LeasePages", err, "ok")
		leases = append(leases, page.Leases...)
	}
	check("LeasePages", leases)
	if l, err := s.LeaseOfAddress(t.Context(), ip6(101)); err != nil || l.IAID != 8 {
		t.Errorf("LeaseOfAddress: got %+v, %v", l, err)
	}
	_, err = s.LeaseOfAddress(t.Context(), ip6(1))
	wantClass(t, "the first address of a delegated prefix", err, "not found")
	leases, err = s.LeasesIn(t.Context(), subnetA)
	if err != nil || len(leases) != 4 || !slices.ContainsFunc(leases, func(l kea.Lease) bool { return l.Subject() == "2001:db8:123::2/128" }) {
		t.Errorf("LeasesIn: got %+v, %v; want two addresses and two delegated prefixes", leases, err)
	}
}

// The subnet commands of kea-dhcp6 fill in other defaults, and accept other members.
func (s dualStack) subnets(t *testing.T) {
	minimal := subnetConfig(20, "2001:db8:20::/64")
	full := subnetConfig(21, "2001:db8:21::/64")
	full.Pools = []kea.PoolConfig{{Range: pool("2001:db8:21::100", "2001:db8:21::200")}}
	full.RelayAddresses = []netip.Addr{ip6(1)}
	full.InterfaceID = "port1"
	full.PreferredLifetime = new(uint32(3000))
	full.RapidCommit = new(true)
	both := []kea.SubnetConfig{minimal, full}
	wantAdded := func(reason string) {
		for _, n := range both {
			s.wantSubnet(t, reason, withKeaDefaults(n))
			wantClass(t, "DeleteSubnet", s.DeleteSubnet(t.Context(), n.ID), "ok")
		}
	}
	wantClass(t, "AddSubnets", s.AddSubnets(t.Context(), both), "ok")
	wantClass(t, "the temporary network", s.DissolveTemporaryNetwork(t.Context()), "not found")
	sent := map[string]int{}
	poller, err := kea.NewClient(kea.Config{
		URL:     s.url,
		Family:  kea.DHCPv6,
		Observe: func(command string, _ time.Duration, _ error) { sent[command]++ },
	})
	if err != nil {
		t.Fatal(err)
	}
	defer poller.Close()
	for range 3 {
		listed, err := poller.Subnets(t.Context())
		if err != nil || slices.ContainsFunc(listed, func(n kea.Subnet) bool { return n.SharedNetwork == kea.TemporaryNetwork }) {
			t.Errorf("Subnets: got %+v, %v; want no member of the temporary network", listed, err)
		}
	}
	if sent["network6-get"] > 1 {
		t.Errorf("three lists of subnets sent %v, want at most one network6-get", sent)
	}
	wantAdded("After AddSubnets:")
	if !s.servesDHCP(t) {
		t.Error("DHCP is disabled")
	}

	wantClass(t, "updating an unknown subnet", s.UpdateSubnet(t.Context(), full), "not found")
	for _, n := range both {
		wantClass(t, "AddSubnet", s.AddSubnet(t.Context(), n), "ok")
	}
	minimal.RapidCommit = new(false) // subnet6-add sets this default, and network6-add does not.
	for _, n := range []kea.SubnetConfig{withKeaDefaults(minimal), withKeaDefaults(full)} {
		s.wantSubnet(t, "After AddSubnet:", n)
		wantClass(t, "writing what was read", s.UpdateSubnet(t.Context(), n), "ok")
	}
	wantClass(t, "a prefix in use", s.AddSubnet(t.Context(), subnetConfig(22, "2001:db8:20::/64")), "rejected")
	for what, change := range map[string]func(*kea.SubnetConfig){
		"a preferred lifetime below its old bounds": func(n *kea.SubnetConfig) { n.PreferredLifetime = new(uint32(2000)) },
		"a preferred lifetime above its old bounds": func(n *kea.SubnetConfig) { n.PreferredLifetime = new(uint32(4000)) },
		"a DHCPv4 member": func(n *kea.SubnetConfig) { n.BootFileName = "boot" },
	} {
		n := withKeaDefaults(full)
		change(&n)
		wantClass(t, what, s.UpdateSubnet(t.Context(), n), "rejected")
	}
	both[0].PreferredLifetime = new(uint32(2000))
	both[0].MinPreferredLifetime = new(uint32(1000))
	both[0].MaxPreferredLifetime = new(uint32(4000))
	both[1] = subnetConfig(full.ID, "2001:db8:21::/48")
	for i, n := range both {
		wantClass(t, "UpdateSubnet", s.UpdateSubnet(t.Context(), n), "ok")
		both[i].RapidCommit = new(false)
	}
	wantAdded("An update replaces all settings:")

	v4 := subnetConfig(20, "10.20.0.0/24")
	v4.PreferredLifetime = new(uint32(3000))
	wantClass(t, "a DHCPv6 member in kea-dhcp4", s.dhcp4.AddSubnet(t.Context(), v4), "rejected")
}

// The statistics reveal a reload and a restart, and config-write saves the hosts in memory.
func (s dualStack) restarts(t *testing.T) {
	stamps := func() (instance, subnets string) {
		instance, err1 := s.Instance(t.Context())
		subnets, err2 := s.SubnetsChanged(t.Context(), subnetA)
		if err := errors.Join(err1, err2); err != nil || instance == "" || subnets == "" {
			t.Fatalf("got the instance %q and the subnets' timestamp %q, %v", instance, subnets, err)
		}
		return instance, subnets
	}
	instance, subnets := stamps()
	wantClass(t, "DeleteSubnet", s.DeleteSubnet(t.Context(), subnetB), "ok")
	if i, n := stamps(); i != instance || n == subnets {
		t.Errorf("after a change of another subnet: got %q and %q, before %q and %q", i, n, instance, subnets)
	}
	s.target = kea.TargetMemory
	saved := host6(duid(1), ip6(11), ip6(12))
	s.mustAdd(t, s.target, saved)
	wantClass(t, "WriteConfig", s.WriteConfig(t.Context()), "ok")
	s.mustAdd(t, s.target, host6(duid(2)))
	s.restart()
	if i, _ := stamps(); i == instance {
		t.Errorf("the instance is still %q after a restart", i)
	}
	s.wantHost(t, saved.Identifier, &saved)
	s.wantHost(t, duid(2), nil)
}

// An update keeps the hosts that the same client has in other subnets, and the hosts of other clients.
func TestUpdateBesideOtherSubnet(t *testing.T) {
	t.Parallel()
	second := testenv.Subnet{ID: 2, Prefix: "2001:db8:124::/64"}
	k := testenv.StartKea(t, testenv.KeaOptions{DHCPv6: true, Subnets: []testenv.Subnet{testenv.DefaultSubnet6(), second}})
	c := newClient(t, kea.Config{URL: k.URL, Family: kea.DHCPv6})
	hosts := []kea.Reservation{{SubnetID: 1, Identifier: hw1}, {SubnetID: 2, Identifier: hw1}, {SubnetID: 1, Identifier: hw2}}
	for _, h := range hosts {
		if err := c.AddReservation(t.Context(), kea.TargetMemory, h); err != nil {
			t.Fatal(err)
		}
	}
	hosts[0].Hostname = "updated"
	if err := c.UpdateReservation(t.Context(), kea.TargetMemory, hosts[0]); err != nil {
		t.Fatal(err)
	}
	for _, want := range hosts {
		if got, err := c.Reservation(t.Context(), kea.TargetMemory, want.SubnetID, want.Identifier); err != nil || got.Hostname != want.Hostname {
			t.Errorf("Reservation(%d, %s) = %+v, %v, want the hostname %q", want.SubnetID, want.Identifier, got, err, want.Hostname)
		}
	}
}
