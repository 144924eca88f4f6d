// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// This file tests "Joining two subnets" in tasks.md for both families, and contains the steps that other joins share.

// The login of the servers that get commands from curl. The password needs quoting in a shell and in JSON.
const keaUser, keaPassword = "crossplane", `se"cr\et:1`

// runCurl runs a curl command of the manual for a server. With a password after the name, curl does not prompt.
func (s *site) runCurl(url, command string) {
	s.t.Helper()
	login := kea.ShellQuote(keaUser + ":" + keaPassword)
	s.runShell(fmt.Sprintf(`KEA_URL=%[1]s KEA_DHCP6_URL=%[1]s KEA_BASIC_AUTH_USERNAME=%s
		response=$(%s)
		echo "$response"
		[[ $response == *'"result": 0'* ]]`, url, login, command))
}

// deleteSubnetByHand runs the manual's command that deletes a subnet on one server.
func (s *site) deleteSubnetByHand(url string, id int64) {
	s.t.Helper()
	names := []string{"OLD_ID", fmt.Sprint(id)}
	if s.family == kea.DHCPv6 {
		names = append(names, "subnet4-del", "subnet6-del", "dhcp4", "dhcp6", "KEA_URL", "KEA_DHCP6_URL")
	}
	s.runCurl(url, s.getManualCode("tasks.md", `"subnet4-del"`, names...))
}

// moveLeases runs the manual's command that moves the leases on all servers.
func (s *site) moveLeases(oldID int64, prefix string) {
	s.t.Helper()
	s.runShell(s.getManualCode("tasks.md", "provider lease move",
		"OLD_ID", fmt.Sprint(oldID),
		"NEW_PREFIX", prefix,
		"ClusterProviderConfig/default", s.configPath()))
}

// configPath returns the value of --provider-config for the site's provider configuration.
func (s *site) configPath() string {
	return connection.RefOf(s.newReservation("any", reservationParams{})).Path()
}

// neighbors are two subnets that a test joins.
type neighbors struct {
	family kea.Family
	// The prefix lower is widened to joined, and upper is deleted.
	lower, upper, joined string
}

func newNeighbors(family kea.Family) neighbors {
	if family == kea.DHCPv6 {
		return neighbors{family: family, lower: "2001:db8:70::/64", upper: "2001:db8:70:1::/64", joined: "2001:db8:70::/63"}
	}
	return neighbors{family: family, lower: "10.70.0.0/24", upper: "10.70.1.0/24", joined: "10.70.0.0/23"}
}

func (n neighbors) inLower(host int) string {
	return fmt.Sprintf(byFamily(n.family, "10.70.0.%d", "2001:db8:70::%d"), host)
}

func (n neighbors) inUpper(host int) string {
	return fmt.Sprintf(byFamily(n.family, "10.70.1.%d", "2001:db8:70:1::%d"), host)
}

// TestJoinProcedure joins two hand-written subnets. Every client must keep its address.
func TestJoinProcedure(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	t.Parallel()
	runForEachFamily(t, func(t *testing.T, family kea.Family) {
		const reservedMachine, clientsPerPool, oldID = 0, 5, 71
		n := shared.newTestNetwork(t, family)
		s := &site{fixture: n.fixture, t: t, plane: shared.plane}
		nets := newNeighbors(family)
		lowerPool := jsonObject{"pool": nets.inLower(100) + " - " + nets.inLower(110)}
		upperPool := jsonObject{"pool": nets.inUpper(100) + " - " + nets.inUpper(110)}
		lower := n.newNetworkSubnet("lower", jsonObject{"subnet": nets.lower, "pools": []jsonObject{lowerPool}})
		upper := n.newNetworkSubnet("upper", jsonObject{"subnet": nets.upper, "pools": []jsonObject{upperPool}, "subnetId": oldID})
		n.createResource(lower, isReady, isSynced)
		n.createResource(upper, isReady, isSynced)
		reserved := byFamily(family, jsonObject{"ipAddress": nets.inUpper(10)}, jsonObject{"ipAddresses": []string{nets.inUpper(10)}})
		reservation := n.newMachineReservation("vm", reservedMachine, reserved, jsonObject{"subnet": nets.upper})
		n.createResource(reservation, isReady, isSynced)

		addresses := []string{n.bootMachineOnLink(reservedMachine, addr(nets.inUpper(1)))}
		expectEqual(t, "the address of the reserved machine", addresses[reservedMachine], nets.inUpper(10))
		for range clientsPerPool {
			addresses = append(addresses, n.bootMachineOnLink(len(addresses), addr(nets.inLower(1))))
			addresses = append(addresses, n.bootMachineOnLink(len(addresses), addr(nets.inUpper(1))))
		}

		n.patchSpec(upper, `{"managementPolicies": ["Observe"]}`)
		n.awaitConditions(upper, isSynced)
		s.deleteSubnetByHand(n.kea.URL, oldID)
		n.deleteObjectAndWait(upper)

		n.updateFields(lower, jsonObject{"subnet": nets.joined, "pools": []jsonObject{lowerPool, upperPool}})
		n.updateFields(reservation, jsonObject{"subnet": nets.joined})
		n.awaitConditions(lower, isReady, isSynced)
		s.moveLeases(oldID, nets.joined)

		n.awaitConditions(reservation, isReady, isSynced, leaseConfirmed(corev1.ConditionTrue, "", ""))
		for machine, address := range addresses {
			if err := n.renewLease(machine, address); err != nil {
				t.Errorf("machine %d cannot renew %s: %v", machine, address, err)
			}
		}
	})
}

// renewLease returns the result of a machine's first renewal that Kea answers.
func (n testNetwork) renewLease(machine int, address string) error {
	return repeatUntilAnswered("the renewal of "+address+" in "+n.t.Name(), func() error {
		if n.family == kea.DHCPv6 {
			return n.relay6.Renew(n.device6(machine), addr(address), time.Second)
		}
		return n.relay.Renew(n.mac(machine), addr(address), time.Second)
	})
}
