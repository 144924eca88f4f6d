// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	crds "github.com/vitistack/crds/pkg/v1alpha1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// A workingCase changes a site so that it looks suspicious, but still serves its machines.
type workingCase struct {
	name    string
	setup   siteSetup
	arrange func(*failingSite, *prometheusServer)
}

var workingCases = []workingCase{
	{"Idle", withDHCPv6, func(*failingSite, *prometheusServer) {}},
	{"HealthyRestart", withStandby, restartStandby},
	{"BusyPair", withStandby, func(s *failingSite, _ *prometheusServer) { bootRepeatedly(s, refusedBoots) }},
	{"BusyDHCPv6", withDHCPv6, bootDHCPv6Repeatedly},
	{"StrayClient", oneServer, requestForeignAddress},
	{"OtherDHCPServerPreferred", oneServer, preferOtherServer},
	{"KnownClientsOnly", oneServer, ignoreUnknownClients},
	{"UnusedPort", oneServer, addUnusedPort},
	{"UnusedPortOfStandby", withStandby, addUnusedPortToStandby},
	{"PortTakenOnOtherInterface", oneServer, takePortOnOtherInterface},
	{"GeneratedSubnet", oneServer, generateSubnet},
	{"Maintenance", withStandby, startMaintenance},
	{"OtherBranchNotListed", withHub, func(s *failingSite, _ *prometheusServer) { s.otherBranch.Kill() }},
}

// expectNoAlarm checks that no alert about the servers has been pending, and that doctor finds no error.
func (s *failingSite) expectNoAlarm(p *prometheusServer) {
	s.t.Helper()
	s.awaitSnapshots(3)
	p.awaitData(s.t, `provider_kea_server_healthy{config=%q} and on () vector(time()) > %d`, s.namespace, time.Now().Unix()+2)
	s.awaitConditions(s.newConfigRef(), isReady, isHealthy)
	expr := fmt.Sprintf(`absent_over_time(ALERTS{alertname=~"KeaNotServing|KeaRefusesClients|KeaServerUnhealthy",config=%q}[1h])`, s.namespace)
	if _, err := queryPrometheus(s.t.Context(), p.url, expr); err != nil {
		s.t.Errorf("an alert was pending: %s: %v", expr, err)
	}
	p.awaitData(s.t, "(%s) == 1", getMonitoringExpressions(s.t.(*testing.T), s.namespace)[0])
	s.runCommand(0, "doctor")
}

// restartStandby makes Kea pause DHCP: while the standby synchronizes its leases, and while the provider
// restores subnets.
func restartStandby(s *failingSite, p *prometheusServer) {
	n := s.newSubnet("web", v1alpha1.KeaSubnetParameters{})
	s.createObject(n)
	s.awaitConditions(n, readyOnAllServers...)
	s.standby.Restart(s.t)
	p.awaitData(s.t, `provider_kea_server_restarts_total{config=%q,server="kea2"} == 1`, s.namespace)
}

// bootDHCPv6Repeatedly causes replies from the lease cache, for which Kea stores nothing.
func bootDHCPv6Repeatedly(s *failingSite, p *prometheusServer) {
	s.useDHCPv6(ip6("/64"), ip6("50"), addr(ip6("1")))
	s.awaitMoreCommands("lease6-get-page", 2)
	bootRepeatedly(s, refusedBoots)
	p.awaitData(s.t, `provider_kea_server_packets_total{config=%q,daemon="dhcp6",type="ack"} >= %d`, s.namespace, refusedBoots)
}

func requestForeignAddress(s *failingSite, p *prometheusServer) {
	for range refusedBoots {
		if err := s.relay.Renew(macOf(9), addr("10.9.0.9"), testenv.Patience); !errors.Is(err, testenv.ErrNAK) {
			s.t.Fatalf("the stray client gets %v, want a NAK", err)
		}
	}
	awaitPacketsWithoutBoot(s, p, "nak")
}

// preferOtherServer lets a client ignore Kea's offers, and request the address of another DHCP server.
func preferOtherServer(s *failingSite, p *prometheusServer) {
	for range refusedBoots {
		if _, err := s.relay.Offer(macOf(9), addr(addressOf(0)), testenv.Patience); err != nil {
			s.t.Fatal(err)
		}
		// Kea ignores a request for an address outside its pools, as it ignores a request to another server.
		_ = s.relay.Renew(macOf(9), addr(addressOf(9)), time.Millisecond)
	}
	awaitPacketsWithoutBoot(s, p, "request")
}

func ignoreUnknownClients(s *failingSite, p *prometheusServer) {
	s.reloadKea(s.kea, func(o *testenv.KeaOptions) { o.Subnets[0].Pools = nil })
	s.awaitBoot()
	for n := range refusedBoots {
		// Neither message gets an answer, so do not wait for one.
		_, _ = s.relay.Offer(macOf(100+n), addr(addressOf(0)), time.Millisecond)
		_ = s.relay.Renew(macOf(100+n), addr(addressOf(100+n)), time.Millisecond)
	}
	awaitPacketsWithoutBoot(s, p, "request")
}

// awaitPacketsWithoutBoot waits until Prometheus has the packets of an otherwise idle site. The next ACK could hide an alarm.
func awaitPacketsWithoutBoot(s *failingSite, p *prometheusServer, kind string) {
	p.awaitData(s.t, `provider_kea_server_packets_total{config=%q,type=%q} >= %d`, s.namespace, kind, refusedBoots/2)
	s.expectNoAlarm(p)
}

// listenEverywhere reloads Kea with "*" in interfaces-config, and checks that Kea reports a socket error.
func listenEverywhere(s *failingSite, socketError string) {
	s.reloadKea(s.kea, func(o *testenv.KeaOptions) {
		o.Extra["interfaces-config"] = jsonObject{"interfaces": []string{"*", "lo/127.0.0.1"}, "dhcp-socket-type": "udp"}
	})
	expectContains(s.t.(*testing.T), "Kea's status", string(s.sendCommand("status-get", jsonObject{})), socketError)
}

// addUnusedPort expects only a warning, even while Kea has heard no client since its start.
func addUnusedPort(s *failingSite, p *prometheusServer) {
	requireDownInterface(s)
	listenEverywhere(s, "is down")
	s.kea.Restart(s.t)
	s.awaitServerWarning("is down", "list the interfaces in use")
	s.expectNoAlarm(p)
	expectContains(s.t.(*testing.T), "doctor's output", s.runCommand(0, "doctor"), "list the interfaces in use")
}

// addUnusedPortToStandby covers a server that hears clients, but answers none.
func addUnusedPortToStandby(s *failingSite, _ *prometheusServer) {
	requireDownInterface(s)
	s.reloadKea(s.standby, func(o *testenv.KeaOptions) {
		config := maps.Clone(o.Extra["interfaces-config"].(jsonObject))
		config["interfaces"] = append([]string{"*"}, config["interfaces"].([]string)...)
		o.Extra["interfaces-config"] = config
	})
	s.standby.AwaitHAState(s.t, testenv.HotStandby)
}

// requireDownInterface creates a network interface that is down, and returns its name. Without that permission,
// it needs an existing interface.
func requireDownInterface(s *failingSite) string {
	name := fmt.Sprint("kea", s.kea.PID())
	out, err := exec.Command("ip", "link", "add", name, "type", "bridge").CombinedOutput()
	if err == nil {
		s.t.Cleanup(func() { _ = exec.Command("ip", "link", "delete", name).Run() })
		return name
	}
	isDown := func(in net.Interface) bool { return in.Flags&net.FlagUp == 0 }
	all, _ := net.Interfaces()
	i := slices.IndexFunc(all, isDown)
	if i < 0 {
		s.t.Fatalf("the test needs a network interface that is down (%s): add one with sudo ip link add kea-unused type bridge", out)
	}
	return all[i].Name
}

func takePortOnOtherInterface(s *failingSite, _ *prometheusServer) {
	all, err := net.InterfaceAddrs()
	i := slices.IndexFunc(all, func(a net.Addr) bool {
		ip := a.(*net.IPNet).IP
		return ip.To4() != nil && !ip.IsLoopback()
	})
	if i < 0 {
		s.t.Fatalf("the test needs a second network interface with an IPv4 address: %v", err)
	}
	other, err := net.ListenUDP("udp4", &net.UDPAddr{IP: all[i].(*net.IPNet).IP, Port: s.kea.DHCPPort()})
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { other.Close() })
	listenEverywhere(s, "Failed to bind socket")
}

// generateSubnet creates a subnet with the default boot classes, which this Kea does not define.
func generateSubnet(s *failingSite, _ *prometheusServer) {
	t := s.t.(*testing.T)
	nn := s.createNetworkNamespace("10.125.0.0/24")
	s.updateObject(nn, func(nn *crds.NetworkNamespace) {
		nn.Annotations[expand.AnnotationSubnet] = expand.SubnetManaged
	})
	var all v1alpha1.KeaSubnetList
	testenv.Eventually(t, "the generated KeaSubnet", func(ctx context.Context) error {
		if err := s.client.List(ctx, &all, client.InNamespace(s.namespace)); err != nil || len(all.Items) == 0 {
			return fmt.Errorf("there is none: %w", err)
		}
		return nil
	})
	generated := &all.Items[0]
	s.awaitConditions(generated, isReady)
	expectEqual(t, "the number of boot classes", len(generated.Spec.ForProvider.EvaluateAdditionalClasses), 3)
	expectNoWarning(t, generated)
	if doctor := s.runCommand(0, "doctor"); strings.Contains(doctor, "ipxeclients") {
		t.Errorf("doctor reports the boot classes:\n%s", doctor)
	}
}

func startMaintenance(s *failingSite, p *prometheusServer) {
	s.sendCommandToStandby("ha-maintenance-start")
	s.kea.AwaitHAState(s.t, "in-maintenance")
	// KeaHADegraded reports maintenance that lasts for an hour.
	s.toleratedAlert = "KeaHADegraded"
	p.awaitData(s.t, `provider_kea_server_ha_state{config=%q,state="in-maintenance"}`, s.namespace)
}
