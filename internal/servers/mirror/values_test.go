// SPDX-License-Identifier: Apache-2.0

package mirror_test

import (
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

const cluster = "c1"

var (
	mac1 = kea.HWAddress("00:00:00:00:00:01")
	mac2 = kea.HWAddress("00:00:00:00:00:02")
	mac3 = kea.HWAddress("00:00:00:00:00:03")

	subnet1 = kea.Subnet{ID: 1, Prefix: netip.MustParsePrefix("10.1.0.0/24")}
	subnet2 = kea.Subnet{ID: 2, Prefix: netip.MustParsePrefix("10.2.0.0/24")}
	noon    = time.Date(2026, 11, 1, 12, 0, 0, 0, time.UTC)

	memory   = kea.Store{Server: "kea1", Place: kea.TargetMemory}
	database = kea.Store{Server: "kea1", Place: kea.TargetDatabase}

	inMemory   = mirror.Settings{Primary: kea.TargetMemory, SubnetsKnown: true, LeasesKnown: true}
	inDatabase = mirror.Settings{Primary: kea.TargetDatabase, Database: true, SubnetsKnown: true, LeasesKnown: true}

	me           = ownership.Owner{Cluster: cluster, Resource: "ns/a"}
	other        = ownership.Owner{Cluster: cluster, Resource: "ns/b"}
	otherCluster = ownership.Owner{Cluster: "c2", Resource: "ns/a"}
)

// ip returns an address of the first subnet.
func ip(last byte) netip.Addr { return netip.AddrFrom4([4]byte{10, 1, 0, last}) }

func key(hw kea.Identifier) mirror.Key { return mirror.Key{SubnetID: subnet1.ID, ID: hw} }

func host(hw kea.Identifier, address netip.Addr, change ...func(*kea.Reservation)) kea.Reservation {
	r := kea.Reservation{SubnetID: subnet1.ID, Identifier: hw, IPAddress: address}
	for _, c := range change {
		c(&r)
	}
	return r
}

func ownedBy(o ownership.Owner) func(*kea.Reservation) {
	return func(r *kea.Reservation) {
		r.UserContext = map[string]any{"crossplane": map[string]any{"cluster": o.Cluster, "resource": o.Resource}}
	}
}

func named(name string) func(*kea.Reservation) {
	return func(r *kea.Reservation) { r.Hostname = name }
}

func lease(hw kea.Identifier, address netip.Addr, cltt time.Time, change ...func(*kea.Lease)) kea.Lease {
	l := kea.Lease{SubnetID: subnet1.ID, HWAddress: hw, IPAddress: address, CLTT: cltt, ValidLifetime: time.Hour}
	for _, c := range change {
		c(&l)
	}
	return l
}

func state(n int) func(*kea.Lease) { return func(l *kea.Lease) { l.State = n } }

// queryFor returns the query for a device in the first subnet.
func queryFor(hw kea.Identifier) mirror.Query {
	return mirror.Query{Device: hw, Subnet: subnet(kea.SubnetRef{Prefix: subnet1.Prefix})}
}

// subnet returns a Query.Subnet function that names the same subnet on all servers.
func subnet(ref kea.SubnetRef) func(string) kea.SubnetRef {
	return func(string) kea.SubnetRef { return ref }
}

// content contains the subnets, reservations and leases of one server.
type content struct {
	subnets          []kea.Subnet
	memory, database []kea.Reservation
	leases           []kea.Lease
}

// fill adds the content of a server to a snapshot. at is when the leases were requested.
func fill(snapshot *mirror.Snapshot, c content, at time.Time) {
	snapshot.SetSubnets(c.subnets)
	for place, hosts := range map[kea.OperationTarget][]kea.Reservation{kea.TargetMemory: c.memory, kea.TargetDatabase: c.database} {
		snapshot.AddHosts(place, pageOf(hosts))
	}
	snapshot.BeginLeases(at).Add(c.leases)
}

// pageOf converts reservations to a page of hosts.
func pageOf(all []kea.Reservation) []kea.Host {
	page := make([]kea.Host, 0, len(all))
	for i := range all {
		page = append(page, kea.HostOf(&all[i]))
	}
	return page
}

// takeSnapshot commits a snapshot of kea1 with the given content.
func takeSnapshot(m *mirror.Mirror, c content, s mirror.Settings, at time.Time) mirror.Changes {
	sc := m.BeginSnapshot("kea1", at)
	fill(sc, c, at)
	return m.Commit(sc, s, at)
}

// snapshotPage is like takeSnapshot, for hosts that are already decoded.
func snapshotPage(m *mirror.Mirror, c content, page []kea.Host, at time.Time) mirror.Changes {
	sc := m.BeginSnapshot("kea1", at)
	sc.SetSubnets(c.subnets)
	sc.AddHosts(memory.Place, page)
	sc.BeginLeases(at).Add(c.leases)
	return m.Commit(sc, inMemory, at)
}

// withSnapshot returns a mirror with one snapshot of kea1, taken at noon.
func withSnapshot(c content, s mirror.Settings) *mirror.Mirror {
	m := mirror.New(cluster)
	takeSnapshot(m, c, s, noon)
	return m
}

// changes describes expected mirror.Changes, with the topics grouped by kind. The values of Devices
// and Addresses are the causes, or "" for an external change.
type changes struct {
	Everything, Servers bool
	Devices             map[kea.Identifier]string
	Addresses           map[string]string
	// Subnets have the form "ID:prefix".
	Subnets []string
}

func (c changes) topics() map[mirror.Topic]string {
	out := map[mirror.Topic]string{}
	for id, cause := range c.Devices {
		out[mirror.DeviceTopic(id)] = cause
	}
	for a, cause := range c.Addresses {
		out[mirror.AddressTopic(netip.MustParseAddr(a))] = cause
	}
	for _, sub := range c.Subnets {
		id, prefix, _ := strings.Cut(sub, ":")
		out["subnet/"+mirror.Topic(id)] = ""
		out["subnet/"+mirror.Topic(prefix)] = ""
		out[mirror.AnySubnet] = ""
	}
	return out
}

// enqueued returns changes without a cause.
func enqueued(devices []kea.Identifier, addresses ...netip.Addr) changes {
	out := changes{Devices: map[kea.Identifier]string{}, Addresses: map[string]string{}}
	for _, hw := range devices {
		out.Devices[hw] = ""
	}
	for _, a := range addresses {
		out.Addresses[a.String()] = ""
	}
	return out
}

func checkChanges(t *testing.T, reason string, want changes, got mirror.Changes) {
	t.Helper()
	if diff := cmp.Diff(mirror.Changes{Everything: want.Everything, Servers: want.Servers, Topics: want.topics()}, got, cmpopts.EquateEmpty()); diff != "" {
		t.Errorf("%s\nChanges: -want, +got:\n%s", reason, diff)
	}
}

// viewOf returns the view of a device in the primary store of kea1.
func viewOf(t *testing.T, m *mirror.Mirror, hw kea.Identifier, at time.Time) mirror.View {
	t.Helper()
	views, errs := m.Views([]string{"kea1"}, queryFor(hw), at)
	if len(views) == 0 {
		t.Fatalf("Views(...): none: %v", errs)
	}
	return views[0]
}

func equate() cmp.Options {
	return cmp.Options{cmpopts.EquateComparable(netip.Addr{}, netip.Prefix{}), cmpopts.EquateEmpty()}
}
