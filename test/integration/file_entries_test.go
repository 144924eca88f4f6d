// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/testenv"
	"github.com/vitistack/provider-kea/internal/testenv/relay6"
)

// fileWarning is part of each warning that Kea's configuration file will bring back adopted reservations.
const fileWarning = "contains adopted reservations, each restart or reload brings them back"

// A fileSite is one daemon of a dual-stack site, and an address that passes from one machine to another.
type fileSite struct {
	*dualStack

	daemon  *fixture
	address string
	// entry is the reservation of the address for the machine macOf(1), as Kea's file contains it.
	entry jsonObject
	// createReservation creates a resource that reserves or adopts the address for a machine.
	createReservation func(name, hw string) resource.Managed
	// leasedAddress returns the address that a machine gets in a DHCP exchange.
	leasedAddress func(hw string) string
}

func newFileSite(t *testing.T, family kea.Family) *fileSite {
	t.Helper()
	fx := newDualStack(t)
	s := &fileSite{dualStack: fx}
	var build func(name, hw string) lifecycle.Resource
	if family == kea.DHCPv4 {
		s.daemon = fx.fixture
		s.address = addressOf(50)
		s.entry = jsonObject{"hw-address": macOf(1), "ip-address": s.address}
		s.leasedAddress = func(hw string) string { return fx.requestLease(fx.relay, hw) }
		build = func(name, hw string) lifecycle.Resource {
			return fx.newReservation(name, reservationParams{HWAddress: hw, IPAddress: s.address})
		}
	} else {
		s.daemon = &fixture{t: t, kea: fx.kea6}
		s.address = ip6("50")
		s.entry = jsonObject{"hw-address": macOf(1), "ip-addresses": []string{s.address}}
		s.leasedAddress = func(hw string) string {
			return fx.requestLease6(&dualStackMachine{mac: hw, duid: relay6.LinkLayerDUID(hw)}).String()
		}
		build = func(name, hw string) lifecycle.Resource { return fx.newReservation6(name, hw, s.address) }
	}
	s.createReservation = func(name, hw string) resource.Managed {
		r := named(build(name, hw))
		fx.createObject(r)
		return r
	}
	return s
}

// loadFile makes the daemon load a configuration file with these reservations.
func (s *fileSite) loadFile(entries ...jsonObject) {
	s.t.Helper()
	s.daemon.kea.EditConfig(s.t, func(o *testenv.KeaOptions) {
		o.Subnets = []testenv.Subnet{testenv.DefaultSubnet()}
		if o.DHCPv6 {
			o.Subnets[0] = testenv.DefaultSubnet6()
		}
		o.Subnets[0].Reservations = entries
	})
	s.daemon.kea.Restart(s.t)
}

// createSuccessor deletes a Ready resource, and reserves its address for the machine macOf(2).
func (s *fileSite) createSuccessor(old resource.Managed) resource.Managed {
	s.t.Helper()
	s.deleteObjectAndWait(old)
	successor := s.createReservation("new", macOf(2))
	s.awaitConditions(successor, isReady, isSynced)
	return successor
}

// awaitFileWarnings waits until a number of servers report fileWarning.
func awaitFileWarnings(fx *fixture, want int) {
	fx.t.Helper()
	testenv.Eventually(fx.t, fmt.Sprintf("%d warnings about Kea's file", want), func(ctx context.Context) error {
		config := fx.newConfigRef()
		if err := fx.client.Get(ctx, fx.newObjectKey(config.Name), config); err != nil {
			return err
		}
		status, err := json.Marshal(config.Status)
		if err == nil && strings.Count(string(status), fileWarning) != want {
			return fmt.Errorf("the status is %s", status)
		}
		return err
	})
}

func TestCommandsWarnOfFileEntries(t *testing.T) {
	t.Parallel()
	ipv4 := testenv.DefaultSubnet()
	ipv6 := testenv.DefaultSubnet6()
	ipv4.Reservations = []jsonObject{{"hw-address": mac, "ip-address": addressOf(50)}}
	ipv6.Reservations = []jsonObject{{"hw-address": mac, "ip-addresses": []string{ip6("50")}}}
	servers := []string{
		"--kea-url", testenv.StartKea(t, testenv.KeaOptions{Subnets: []testenv.Subnet{ipv4}}).URL,
		"--kea-dhcp6-url", testenv.StartKea(t, testenv.KeaOptions{DHCPv6: true, Subnets: []testenv.Subnet{ipv6}}).URL,
	}

	imported := runProgram(t, 0, "", append([]string{"import", "--manage", "--namespace", "dhcp"}, servers...)...)
	planned := runProgram(t, 1, imported.stdout, append([]string{"plan", "-f", "-"}, servers...)...)
	for command, notes := range map[string]string{"import": imported.stderr, "plan": planned.stderr} {
		expectEqual(t, "the warnings of "+command+" about reservations", strings.Count(notes, fileWarning), 2)
		expectEqual(t, "the warnings of "+command+" about subnets", strings.Count(notes, "contains adopted subnets"), 2)
		expectContains(t, "the notes of "+command, notes, "spec.hosts.persist", "spec.dhcp6.hosts.persist")
	}

	observed := runProgram(t, 0, "", append([]string{"import", "--namespace", "dhcp"}, servers...)...)
	planned = runProgram(t, 0, observed.stdout, append([]string{"plan", "-f", "-"}, servers...)...)
	expectEqual(t, "the warnings for resources that only observe", strings.Count(observed.stderr+planned.stderr, "contains adopted"), 0)
}

func TestFileEntryReturns(t *testing.T) {
	t.Parallel()
	for _, family := range []kea.Family{kea.DHCPv4, kea.DHCPv6} {
		t.Run(family.Daemon(), func(t *testing.T) {
			t.Parallel()
			s := newFileSite(t, family)
			s.loadFile(s.entry)
			old := s.createReservation("old", macOf(1))
			s.awaitConditions(old, isReady, isSynced)
			successor := s.createSuccessor(old)
			awaitFileWarnings(s.fixture, 1)

			s.daemon.kea.Restart(t)
			s.awaitConditions(successor, syncedButNotReady(v1alpha1.ReasonAddressConflict, "probably comes from Kea's configuration file")...)

			s.loadFile()
			s.awaitConditions(successor, isReady, isSynced)
			awaitFileWarnings(s.fixture, 0)
			expectEqual(t, "the new machine's address", s.leasedAddress(macOf(2)), s.address)
		})
	}
}

// TestFileWarningOutlivesProvider checks that the warning ends only when the file can no longer do harm.
func TestFileWarningOutlivesProvider(t *testing.T) {
	t.Parallel()
	c := borrowCluster(t)
	c.startProvider()
	withEntry := testenv.DefaultSubnet()
	withEntry.Reservations = []jsonObject{{"hw-address": mac, "ip-address": addressOf(50)}}
	fx := c.newFixture(t, testenv.StartKea(t, testenv.KeaOptions{Subnets: []testenv.Subnet{withEntry}}))
	fx.createObject(fx.newConfig())
	fx.createReadyReservation(named(fx.newStaticReservation("vm01", addressOf(50))))
	awaitFileWarnings(fx, 1)

	c.provider.stop()
	config := fx.newConfigRef()
	fx.updateObject(config, func(pc *v1alpha1.ClusterProviderConfig) { pc.Spec.Timeout.Duration *= 2 })
	c.startProvider()
	fx.awaitConditions(config, isReady) // The new generation shows that the new process has written the status.
	awaitFileWarnings(fx, 1)

	fx.updateObject(config, func(pc *v1alpha1.ClusterProviderConfig) { pc.Spec.Hosts.Persist = v1alpha1.HostPersistenceConfigWrite })
	awaitFileWarnings(fx, 0)
}

// TestSavedReservationReturnsAsOrphan lets another tool send config-write, and follows the advice of the message.
func TestSavedReservationReturnsAsOrphan(t *testing.T) {
	t.Parallel()
	for _, family := range []kea.Family{kea.DHCPv4, kea.DHCPv6} {
		t.Run(family.Daemon(), func(t *testing.T) {
			t.Parallel()
			s := newFileSite(t, family)
			old := s.createReservation("old", macOf(1))
			s.awaitConditions(old, isReady, isSynced)
			s.daemon.sendCommand("config-write", jsonObject{})
			successor := s.createSuccessor(old)

			s.daemon.kea.Restart(t)
			s.awaitConditions(successor, syncedButNotReady(v1alpha1.ReasonAddressConflict, "is an orphan of the deleted KeaReservation")...)

			advice := regexp.MustCompile(`\{"command".*\}\}`).FindString(successor.GetCondition(xpv2.TypeReady).Message)
			var command struct {
				Command   string
				Service   []string
				Arguments jsonObject
			}
			if err := json.Unmarshal([]byte(advice), &command); err != nil {
				t.Fatalf("cannot read the command %q: %v", advice, err)
			}
			expectEqual(t, "the service", "kea-"+strings.Join(command.Service, ""), family.Daemon())
			s.daemon.sendCommand(command.Command, command.Arguments)
			s.awaitConditions(successor, isReady, isSynced)
			expectEqual(t, "the new machine's address", s.leasedAddress(macOf(2)), s.address)
		})
	}
}
