// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"os/exec"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// This file tests provider lease move with the leases that the procedure's clients do not create.

// The subnet IDs of a leaseMove. The unrelated subnet takes no part in the join.
const lowerID, upperID, unrelatedID = 70, 71, 1

// A leaseMove is a Kea without a provider, whose subnets a test joins.
type leaseMove struct {
	*fixture
	neighbors neighbors
}

// A leaseOutcome is the expected effect of the command on a lease.
type leaseOutcome int

const (
	leaseUnchanged leaseOutcome = iota
	leaseMoved
	leaseDeleted
)

// A leaseCase is a lease that is valid for an hour, unless fields replace its arguments for lease4-add or lease6-add.
type leaseCase struct {
	address  string
	subnetID int
	client   int
	age      time.Duration
	fields   jsonObject
	want     leaseOutcome
}

func newLeaseMove(t *testing.T, family kea.Family) leaseMove {
	t.Helper()
	n := newNeighbors(family)
	o := testenv.KeaOptions{DHCPv6: family == kea.DHCPv6, Username: keaUser, Password: keaPassword}
	o.Subnets = []testenv.Subnet{
		byFamily(family, testenv.DefaultSubnet(), testenv.DefaultSubnet6()),
		{ID: lowerID, Prefix: n.lower},
		{ID: upperID, Prefix: n.upper},
	}
	// The reclamation would change the expired leases during the test.
	o.Extra = jsonObject{"expired-leases-processing": jsonObject{"reclaim-timer-wait-time": 0, "flush-reclaimed-timer-wait-time": 0}}
	return leaseMove{fixture: &fixture{t: t, kea: testenv.StartKea(t, o), family: family}, neighbors: n}
}

func (m leaseMove) addLease(c leaseCase) {
	m.t.Helper()
	lease := byFamily(m.family, jsonObject{"hw-address": macOf(c.client)}, jsonObject{"duid": newDevice6(c.client).DUID, "iaid": 1})
	lease["ip-address"] = c.address
	lease["subnet-id"] = c.subnetID
	lease["valid-lft"] = 3600
	lease["expire"] = time.Now().Add(time.Hour - c.age).Unix()
	maps.Copy(lease, c.fields)
	m.sendCommand(m.family.Name("lease4-add"), lease)
}

// replaceUpperSubnet deletes the upper subnet, and gives the lower subnet a prefix.
func (m leaseMove) replaceUpperSubnet(prefix string) {
	m.t.Helper()
	m.sendCommand(m.family.Name("subnet4-del"), jsonObject{"id": upperID})
	m.sendCommand(m.family.Name("subnet4-update"), jsonObject{m.family.Name("subnet4"): []jsonObject{{"id": lowerID, "subnet": prefix}}})
}

// getLeases returns all leases by address.
func (m leaseMove) getLeases() map[string]jsonObject {
	m.t.Helper()
	var response struct{ Leases []jsonObject }
	all := m.sendCommand(m.family.Name("lease4-get-all"), jsonObject{"subnets": []int{lowerID, upperID, unrelatedID}})
	if err := json.Unmarshal(all, &response); err != nil {
		m.t.Fatal(err)
	}
	leases := map[string]jsonObject{}
	for _, l := range response.Leases {
		leases[fmt.Sprint(l["ip-address"])] = l
	}
	return leases
}

// runCommand runs provider lease move, and returns its output.
func (m leaseMove) runCommand(password string, oldID any, prefix string) (string, error) {
	cmd := exec.CommandContext(m.t.Context(), shared.program, "lease", "move", fmt.Sprint(oldID), prefix)
	cmd.Env = append(testenv.ProviderEnviron(),
		byFamily(m.family, "KEA_URL=", "KEA_DHCP6_URL=")+m.kea.URL,
		"KEA_BASIC_AUTH_USERNAME="+keaUser,
		"KEA_BASIC_AUTH_PASSWORD="+password)
	if m.family == kea.DHCPv6 {
		// The variables must name a kea-dhcp4 too, but an IPv6 move sends it no command.
		cmd.Env = append(cmd.Env, "KEA_URL="+testenv.StartKea(m.t, testenv.KeaOptions{}).URL)
	}
	output, err := cmd.CombinedOutput()
	return string(output), err
}

func newLeaseCases(n neighbors) []leaseCase {
	const expired = 2 * time.Hour
	details := jsonObject{"hostname": "café", "fqdn-fwd": true, "user-context": jsonObject{"comment": `a  "b" \c`}}
	infinite := jsonObject{"valid-lft": int64(math.MaxUint32), "expire": time.Now().Unix() + math.MaxUint32}
	declined := byFamily(n.family, jsonObject{"state": 1, "hw-address": ""}, jsonObject{"state": 1, "duid": "00:00:00"})
	released := jsonObject{"state": 3}
	ended := byFamily(n.family, leaseUnchanged, leaseMoved)
	cases := []leaseCase{
		{address: n.inUpper(1), subnetID: upperID, client: 1, age: time.Minute, fields: details, want: leaseMoved},
		{address: n.inUpper(2), subnetID: upperID, client: 2, fields: infinite, want: leaseMoved},
		{address: n.inUpper(3), subnetID: upperID, client: 3, age: expired, want: ended},
		{address: n.inUpper(4), subnetID: upperID, client: 4, fields: released, want: ended},

		// Declined leases have the same empty identifier.
		{address: n.inUpper(5), subnetID: upperID, age: time.Minute, fields: declined, want: leaseMoved},
		{address: n.inLower(5), subnetID: lowerID, fields: declined},

		// The client took another lease during the outage.
		{address: n.inUpper(6), subnetID: upperID, client: 6, age: time.Minute, want: leaseDeleted},
		{address: n.inLower(6), subnetID: lowerID, client: 6},

		// The client left the remaining subnet before the join.
		{address: n.inUpper(7), subnetID: upperID, client: 7, want: leaseMoved},
		{address: n.inLower(7), subnetID: lowerID, client: 7, age: expired, want: leaseDeleted},

		// The client is also in another network.
		{address: n.inUpper(8), subnetID: upperID, client: 8, age: time.Minute, want: leaseMoved},
		{address: byFamily(n.family, addressOf(8), ip6("8")), subnetID: unrelatedID, client: 8},

		// The device has a second client ID or IAID.
		{address: n.inUpper(9), subnetID: upperID, client: 9, age: time.Minute, fields: byFamily(n.family, jsonObject{"client-id": "ff:08"}, nil), want: leaseMoved},
		{address: n.inLower(9), subnetID: lowerID, client: 9, fields: byFamily(n.family, jsonObject{"client-id": "ff:09"}, jsonObject{"iaid": 2})},
	}
	if n.family == kea.DHCPv4 {
		return append(cases,
			// Kea gives the newer lease, which has no client ID, to the client of the older lease too.
			leaseCase{address: n.inUpper(10), subnetID: upperID, client: 10, age: time.Minute, fields: jsonObject{"client-id": "ff:10"}, want: leaseDeleted},
			leaseCase{address: n.inLower(10), subnetID: lowerID, client: 10},
		)
	}
	delegated := jsonObject{"type": "IA_PD", "prefix-len": 56}
	return append(cases,
		// The client's newer address does not replace its prefix.
		leaseCase{address: "2001:db8:f01::", subnetID: upperID, client: 6, age: time.Minute, fields: delegated, want: leaseMoved},
		// The client's newer prefix does.
		leaseCase{address: "2001:db8:f02::", subnetID: upperID, client: 10, age: time.Minute, fields: delegated, want: leaseDeleted},
		leaseCase{address: "2001:db8:f03::", subnetID: lowerID, client: 10, fields: delegated},
	)
}

func TestMoveLeases(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	t.Parallel()
	runForEachFamily(t, func(t *testing.T, family kea.Family) {
		m := newLeaseMove(t, family)
		cases := newLeaseCases(m.neighbors)
		for _, c := range cases {
			m.addLease(c)
		}
		want := m.getLeases()
		for _, c := range cases {
			switch c.want {
			case leaseMoved:
				want[c.address]["subnet-id"] = float64(lowerID)
			case leaseDeleted:
				delete(want, c.address)
			case leaseUnchanged:
			}
		}
		m.replaceUpperSubnet(m.neighbors.joined)

		for _, run := range []string{"first", "second"} {
			if output, err := m.runCommand(keaPassword, upperID, m.neighbors.joined); err != nil {
				t.Fatalf("the %s run fails: %v\n%s", run, err, output)
			}
			if diff := cmp.Diff(want, m.getLeases()); diff != "" {
				t.Errorf("the leases after the %s run (-want +got):\n%s", run, diff)
			}
		}
	})
}

// TestEndedLeaseAfterJoin checks that kea-dhcp6 withholds a reserved address until its ended lease is moved.
func TestEndedLeaseAfterJoin(t *testing.T) {
	t.Parallel()
	const joinedID = 2
	n := shared.newTestNetwork(t, kea.DHCPv6)
	n.sendCommand("lease6-add", jsonObject{
		"ip-address": n.address(10),
		"duid":       n.device6(reservedMachine).DUID,
		"iaid":       1,
		"valid-lft":  60,
		"expire":     time.Now().Add(-time.Minute).Unix(),
	})
	n.sendCommand("subnet6-del", jsonObject{"id": n.id})
	n.sendCommand("subnet6-add", jsonObject{"subnet6": []jsonObject{{"id": joinedID, "subnet": n.widerPrefix(), "pools": []jsonObject{{"pool": n.pool()}}}}})
	host := n.newHandMadeHost(reservedMachine, 10)
	host["subnet-id"] = joinedID
	n.sendCommand("reservation-add", jsonObject{"reservation": host, "operation-target": inMemory})
	expectEqual(t, "the offer before the move", n.getOffer(reservedMachine).Address, n.address(100))

	dhcp4 := testenv.StartKea(t, testenv.KeaOptions{})
	runProgram(t, 0, "", "lease", "move", fmt.Sprint(n.id), n.widerPrefix(), "--kea-url", dhcp4.URL, "--kea-dhcp6-url", n.kea.URL)
	expectEqual(t, "the lease after the move", n.bootMachine(reservedMachine), n.address(10))
}

// TestMoveLeasesFails checks that a mistake changes no lease, and gives an error status and the cause.
func TestMoveLeasesFails(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	t.Parallel()
	m := newLeaseMove(t, kea.DHCPv4)
	n := m.neighbors
	m.addLease(leaseCase{address: n.inUpper(1), subnetID: upperID, client: 1})
	m.addLease(leaseCase{address: n.inUpper(2), subnetID: upperID, client: 2})
	m.addLease(leaseCase{address: n.inLower(3), subnetID: lowerID, client: 3})
	m.replaceUpperSubnet(n.lower)
	before := m.getLeases()

	for name, c := range map[string]struct{ password, oldID, prefix, want string }{
		"no ID":                 {keaPassword, "OLD_ID", n.lower, "is not a subnet ID"},
		"a wrong password":      {"wrong", fmt.Sprint(upperID), n.lower, "401"},
		"no widening":           {keaPassword, fmt.Sprint(upperID), n.joined, "widen the remaining subnet"},
		"the remaining ID":      {keaPassword, fmt.Sprint(lowerID), n.lower, "still exists"},
		"leases outside prefix": {keaPassword, fmt.Sprint(upperID), n.lower, "are outside " + n.lower},
	} {
		output, err := m.runCommand(c.password, c.oldID, c.prefix)
		if err == nil {
			t.Errorf("the command succeeds with %s", name)
		}
		expectContains(t, "the output with "+name, output, c.want)
	}
	if diff := cmp.Diff(before, m.getLeases()); diff != "" {
		t.Errorf("the leases have changed (-before +after):\n%s", diff)
	}
}
