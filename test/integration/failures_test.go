// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// A failureCase breaks a working site in one way.
type failureCase struct {
	name  string
	setup siteSetup
	// cause breaks the site, and returns the repair. It may replace the site's machine and subject.
	cause func(*failingSite) (repair func())
	// want is the condition of the subject, and serving the column of the provider configuration.
	want    condition
	serving string
	// alert is empty for a machine that waits for its first lease, which is normal.
	alert string
	// sinceKea304 replaces the cause and the expectations if Kea 3.0.4 and later behave differently.
	sinceKea304 *failureCase
}

var failureCases = []failureCase{
	{
		name:    "Disabled",
		setup:   oneServer,
		cause:   disableDHCP,
		want:    isUnhealthy("dhcp-disable is in effect"),
		serving: "0/1",
		alert:   "KeaNotServing",
	},
	{
		name:    "DisabledDHCPv6",
		setup:   withDHCPv6,
		cause:   disableDHCPv6,
		want:    condition{v1alpha1.TypeDHCP6Healthy, corev1.ConditionFalse, v1alpha1.ReasonServersNotServing, "dhcp-disable"},
		serving: "1/1",
		alert:   "KeaNotServing",
	},
	{
		name:    "PortTaken",
		setup:   oneServer,
		cause:   takePort,
		want:    isUnhealthy("Failed to bind socket"),
		serving: "0/1",
		alert:   "KeaNotServing",
	},
	{
		name:    "LinkDownAtStart",
		setup:   oneServer,
		cause:   startWithLinkDown,
		want:    isUnhealthy("is down"),
		serving: "0/1",
		alert:   "KeaNotServing",
	},
	{
		name:    "NoInterface",
		setup:   oneServer,
		cause:   withGlobal("interfaces-config", jsonObject{"interfaces": []string{}}),
		want:    isUnhealthy("lists no interface"),
		serving: "0/1",
		alert:   "KeaNotServing",
	},
	{
		name:    "ReloadFailed",
		setup:   oneServer,
		cause:   failReload,
		want:    isUnhealthy("answers no client, because a reload"),
		serving: "0/1",
		alert:   "KeaConfigDown",
	},
	{
		name:    "ReloadFailedWithDatabase",
		setup:   withDatabase,
		cause:   failReload,
		want:    isUnhealthy("answers no client, because a reload"),
		serving: "0/1",
		alert:   "KeaConfigDown",
	},
	{
		name:    "Stopped",
		setup:   oneServer,
		cause:   stopKea,
		want:    isNotReady(v1alpha1.ReasonUnreachable, "(URL http://127.0.0.1:"),
		serving: "0/1",
		alert:   "KeaConfigDown",
	},
	{
		name:    "PrimaryDisabled",
		setup:   withStandby,
		cause:   disableDHCP,
		want:    isUnhealthy("server kea2: Kea does not take over"),
		serving: "0/2",
		alert:   "KeaNotServing",
	},
	{
		name:    "DiskFull",
		setup:   oneServer,
		cause:   fillDisk,
		want:    isUnhealthy("Kea keeps refusing the addresses that it offers"),
		serving: "1/1",
		alert:   "KeaRefusesClients",
		sinceKea304: &failureCase{
			cause:   exitOnFullDisk,
			want:    isNotReady(v1alpha1.ReasonUnreachable, "kea-dhcp4 is not running"),
			serving: "0/1",
			alert:   "KeaConfigDown",
		},
	},
	{
		name:    "DiskFullDHCPv6",
		setup:   withDHCPv6,
		cause:   fillDiskOfDHCPv6,
		want:    condition{v1alpha1.TypeDHCP6Healthy, corev1.ConditionFalse, v1alpha1.ReasonServersNotServing, "Kea keeps refusing"},
		serving: "1/1",
		alert:   "KeaRefusesClients",
		sinceKea304: &failureCase{
			cause:   fillDiskOfDHCPv6,
			want:    condition{v1alpha1.TypeDHCP6Ready, corev1.ConditionFalse, v1alpha1.ReasonUnreachable, "kea-dhcp6 is not running"},
			serving: "1/1",
			alert:   "KeaConfigDown",
		},
	},
	{
		name:  "DiskOfStandbyFull",
		setup: withStandby,
		cause: fillDiskOfStandby,
		want:  isUnhealthy("Kea keeps refusing the addresses that it offers"),
		alert: "KeaRefusesClients",
	},
	{
		name:    "LeaseDatabaseReadOnly",
		setup:   withLeaseDatabase,
		cause:   rejectLeaseWrites,
		want:    isUnhealthy("Kea keeps refusing the addresses that it offers"),
		serving: "1/1",
		alert:   "KeaRefusesClients",
	},
	{
		name:    "PrimaryDead",
		setup:   withStandby,
		cause:   killPrimary,
		want:    isUnhealthy("so the clients get no answer: if kea1 is down, send ha-maintenance-start to server kea2"),
		serving: "0/2",
		alert:   "KeaNotServing",
	},
	{
		name:    "LoadBalancingPartnerDead",
		setup:   withLoadBalancing,
		cause:   killLoadBalancingPartner,
		want:    isUnhealthy("so half of the clients get no answer: if kea1 is down, send ha-maintenance-start to server kea2"),
		serving: "1/2",
		alert:   "KeaNotServing",
	},
	{
		name:  "BranchDead",
		setup: withHub,
		cause: killBranch,
		want:  isUnhealthy("Kea has not taken over from branch1"),
		alert: "KeaNotServing",
	},
	{
		name:    "SurvivorInMaintenance",
		setup:   withStandby,
		cause:   killPartnerOfMaintainedServer,
		want:    isUnhealthy("send ha-reset to server kea2"),
		serving: "0/2",
		alert:   "KeaNotServing",
	},
	{
		name:    "PartnerRenumbered",
		setup:   withStandby,
		cause:   renumberStandby,
		want:    isUnhealthy("reject each other's leases"),
		serving: "2/2",
		alert:   "KeaServerUnhealthy",
	},
	{
		name:    "UndefinedClass",
		setup:   oneServer,
		cause:   restrictSubnet,
		want:    isUnhealthy(`client class "typo" is not defined`),
		serving: "1/1",
		alert:   "KeaServerUnhealthy",
	},
	{
		name:    "ReservationsIgnored",
		setup:   oneServer,
		cause:   ignoreReservations,
		want:    isNotReady(v1alpha1.ReasonIgnoredByKea, "reservations-in-subnet"),
		serving: "1/1",
		alert:   "KeaReservationsNotReady",
	},
	{
		name:  "InterfaceNotListed",
		setup: oneServer,
		cause: listOtherInterface,
		want:  hasWarning(v1alpha1.ReasonMayBeIgnored, `interface "lo" is not in interfaces-config`),
		alert: "KeaSubnetsMayBeIgnored",
	},
	{
		name:    "TwoPrefixesOnInterface",
		setup:   withDHCPv6,
		cause:   addSecondPrefix,
		want:    hasWarning(v1alpha1.ReasonMayBeIgnored, "Kea selects 2001:db8:2::/64, not 2001:db8:3::/64"),
		serving: "1/1",
		alert:   "KeaSubnetsMayBeIgnored",
	},
	{
		name:    "PoolFull",
		setup:   oneServer,
		cause:   fillPool,
		want:    isNotReady(v1alpha1.ReasonNoLeaseToPin, "pool 10.123.0.100-10.123.0.102 of 10.123.0.0/24 is full"),
		serving: "1/1",
		alert:   "KeaReservationsNotReady",
	},
	{
		name:    "LeaseInOtherSubnet",
		setup:   oneServer,
		cause:   bootInOtherSubnet,
		want:    isNotReady(vitistack.ReasonReconciling, "it has a lease of 10.124.0.100 in another subnet"),
		serving: "1/1",
	},
	{
		name:    "Renumbered",
		setup:   oneServer,
		cause:   renumber,
		want:    leaseConfirmed(corev1.ConditionFalse, v1alpha1.ReasonAddressInUse, "own lease of 10.123.0.50 has the former subnet-id 1"),
		serving: "1/1",
		alert:   "KeaLeasesDiffer",
	},
	{
		name:    "WrongSecret",
		setup:   oneServer,
		cause:   misconfigure(wrongSecret),
		want:    isNotReady(v1alpha1.ReasonSecretUnusable, "typo"),
		serving: "0/1",
		alert:   "KeaResourcesNotSynced",
	},
	{
		name:    "WrongPassword",
		setup:   withLogin,
		cause:   misconfigure(wrongPassword),
		want:    isNotReady(v1alpha1.ReasonUnauthorized, "check username and password"),
		serving: "0/1",
		alert:   "KeaResourcesNotSynced",
	},
	{
		name:    "WrongPort",
		setup:   oneServer,
		cause:   misconfigure(wrongPort),
		want:    isNotReady(v1alpha1.ReasonUnreachable, "server kea1: cannot reach Kea: connection refused"),
		serving: "0/1",
		alert:   "KeaResourcesNotSynced",
	},
	{
		name:    "WrongScheme",
		setup:   oneServer,
		cause:   misconfigure(wrongScheme),
		want:    isNotReady(v1alpha1.ReasonUnreachable, "start the URL with http://"),
		serving: "0/1",
		alert:   "KeaResourcesNotSynced",
	},
	{
		name:    "WrongKind",
		setup:   oneServer,
		cause:   referToWrongKind,
		want:    isNotReady(v1alpha1.ReasonProviderConfigNotFound, "but a ClusterProviderConfig has that name"),
		serving: "1/1",
		alert:   "KeaResourcesNotSynced",
	},
	{
		name:    "MachineInError",
		setup:   oneServer,
		cause:   mistypeMAC,
		want:    isNotReady(vitistack.ReasonError, "eth0"),
		serving: "1/1",
		alert:   "KeaNetworkConfigurationsFailed",
	},
}

// TestFailures checks that a condition and an alert report each failure that costs a machine its address,
// and that they report nothing for a site that works.
func TestFailures(t *testing.T) {
	t.Parallel()
	c := borrowCluster(t)
	c.startProvider("--poll-state-metric=1s")
	prometheus := startPrometheus(t, c.provider.getMetrics)
	for _, tc := range failureCases {
		t.Run(tc.name, func(t *testing.T) {
			if !slices.Contains([]string{"Disabled", "DiskFull", "PoolFull", "WrongKind"}, tc.name) {
				testenv.SkipUnlessAllTests(t)
			}
			t.Parallel()
			s := newFailingSite(t, c.environment, tc.setup)
			s.awaitWorkingSite(prometheus)
			if tc.sinceKea304 != nil && s.keaIsAtLeast("3.0.4") {
				tc = *tc.sinceKea304
			}
			repair := tc.cause(s)
			s.awaitSubjectCondition(tc.want, conditionPresent)
			if s.boot() == nil {
				t.Error("the machine still gets its address")
			}
			if tc.serving != "" {
				s.awaitServingCount(tc.serving)
			}
			if tc.alert != "" {
				prometheus.awaitData(t, `ALERTS{alertname=%q,config=%q}`, tc.alert, s.configLabel)
			}
			if tc.alert == "KeaNotServing" || tc.alert == "KeaRefusesClients" {
				prometheus.awaitData(t, "(%s) == 0", getMonitoringExpressions(t, s.namespace)[0])
			}
			repair()
			s.awaitSubjectCondition(tc.want, conditionAbsent)
			s.awaitWorkingSite(prometheus)
			s.expectNothingStale()
		})
	}
	for _, tc := range workingCases {
		t.Run(tc.name, func(t *testing.T) {
			if tc.name != "HealthyRestart" {
				testenv.SkipUnlessAllTests(t)
			}
			t.Parallel()
			s := newFailingSite(t, c.environment, tc.setup)
			s.awaitWorkingSite(prometheus)
			tc.arrange(s, prometheus)
			s.awaitWorkingSite(prometheus)
			s.expectNoAlarm(prometheus)
		})
	}
	for _, side := range []string{kea.ServerSide, kea.ClientSide} {
		t.Run("CertificateExpires/"+side, func(t *testing.T) {
			testenv.SkipUnlessAllTests(t)
			t.Parallel()
			testCertificateExpires(t, c.environment, prometheus, side)
		})
	}
}

func disableDHCP(s *failingSite) func() {
	s.sendCommand("dhcp-disable", jsonObject{})
	s.awaitConditions(s.newConfigRef(), isReady, isUnhealthy("dhcp-disable"))
	s.createReadyReservation(s.newNumberedReservation(7)) // Writes continue.
	return func() { s.sendCommand("dhcp-enable", jsonObject{}) }
}

func disableDHCPv6(s *failingSite) func() {
	s.useDHCPv6(ip6("/64"), ip6("50"), addr(ip6("1")))
	s.dhcp6.sendCommand("dhcp-disable", jsonObject{})
	return func() { s.dhcp6.sendCommand("dhcp-enable", jsonObject{}) }
}

func takePort(s *failingSite) func() {
	s.kea.Stop()
	other, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: s.kea.DHCPPort()})
	if err != nil {
		s.t.Fatal(err)
	}
	s.kea.Start(s.t)
	return func() {
		other.Close()
		s.sendCommand("config-reload", jsonObject{})
	}
}

func startWithLinkDown(s *failingSite) func() {
	listed := jsonObject{"interfaces": []string{requireDownInterface(s)}, "dhcp-socket-type": "udp"}
	repair := withGlobal("interfaces-config", listed)(s)
	s.kea.Restart(s.t)
	return repair
}

func stopKea(s *failingSite) func() {
	s.kea.Stop()
	return func() { s.kea.Start(s.t) }
}

func withGlobal(name string, value any) func(*failingSite) func() {
	return func(s *failingSite) func() {
		return s.reloadKea(s.kea, func(o *testenv.KeaOptions) { o.Extra[name] = value })
	}
}

// failReload uses a pool outside its subnet. Since 3.0.4, Kea keeps serving after that mistake, but not after
// a missing interface.
func failReload(s *failingSite) func() {
	revert := s.reloadKea(s.kea, func(o *testenv.KeaOptions) { o.Subnets[0].Pools = []string{"10.9.0.0/24"} })
	if !s.keaIsAtLeast("3.0.4") {
		return revert
	}
	s.awaitBoot()
	revert()
	return withGlobal("interfaces-config", jsonObject{"interfaces": []string{"missing0"}})(s)
}

func restrictSubnet(s *failingSite) func() {
	return s.reloadKea(s.kea, func(o *testenv.KeaOptions) { o.Subnets[0].Extra = jsonObject{"client-classes": []string{"typo"}} })
}

func renumberStandby(s *failingSite) func() {
	s.backdateLease(macOf(1), addressOf(50))
	return s.reloadKea(s.standby, func(o *testenv.KeaOptions) { o.Subnets[0].ID = 2 })
}

func ignoreReservations(s *failingSite) func() {
	s.subject = s.machine
	return withGlobal("reservations-in-subnet", false)(s)
}

func listOtherInterface(s *failingSite) func() {
	n := named(s.newSubnet("web", v1alpha1.KeaSubnetParameters{Subnet: subnet, Interface: new("lo")}))
	s.createObject(n)
	s.awaitConditions(n, isReady)
	s.subject = n
	return withGlobal("interfaces-config", jsonObject{"interfaces": []string{testenv.OtherInterface(s.t)}, "dhcp-socket-type": "udp"})(s)
}

// addSecondPrefix sets the interface in an edit, because the provider refuses a new subnet that would take the clients.
func addSecondPrefix(s *failingSite) func() {
	create := func(id int64, networkInterface *string) *v1alpha1.KeaSubnet6 {
		n := s.newSubnet6(fmt.Sprint("net", id), fmt.Sprintf("2001:db8:%d::/64", id))
		n.Spec.ForProvider.SubnetID = &id
		n.Spec.ForProvider.Interface = networkInterface
		s.createObject(n)
		s.awaitConditions(n, isReady)
		return n
	}
	s.subject = create(3, new("lo"))
	// Without a link address, Kea selects the subnet by the interface, as for a client on its own link (RFC 6221).
	s.useDHCPv6("2001:db8:3::/64", "2001:db8:3::50", netip.IPv6Unspecified())
	other := create(2, nil)
	s.updateObject(other, func(n *v1alpha1.KeaSubnet6) { n.Spec.ForProvider.Interface = new("lo") })
	return func() { s.deleteObject(other) }
}

func fillPool(s *failingSite) func() {
	r := s.createReservation(2, reservationParams{})
	s.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonAwaitingLease, "")...)
	s.subject = r
	s.boot = s.newBootCheck(2, "")
	for n := range 3 {
		s.createLease(macOf(10+n), addressOf(100+n))
	}
	return func() {
		for n := range 3 {
			s.sendCommand("lease4-del", jsonObject{"ip-address": addressOf(100 + n)})
		}
	}
}

// bootInOtherSubnet connects a new machine to the wrong VLAN.
func bootInOtherSubnet(s *failingSite) func() {
	s.reloadKea(s.kea, func(o *testenv.KeaOptions) {
		o.Subnets = append(o.Subnets, testenv.Subnet{ID: 2, Prefix: "10.124.0.0/24", Pools: []string{"10.124.0.100-10.124.0.109"}})
	})
	s.createNetworkNamespace(subnet)
	nc := s.newNetworkConfiguration("web", macOf(2))
	s.createObject(nc)
	s.subject = nc
	s.boot = func() error {
		got := awaitLeaseIn(s.t.(*testing.T), s.relay, macOf(2), "10.124.0.1")
		if !netip.MustParsePrefix(subnet).Contains(got) {
			return fmt.Errorf("the machine gets %s", got)
		}
		return nil
	}
	_ = s.boot() // The test checks the result later.
	return func() {
		s.boot = s.newBootCheck(2, "")
		s.awaitBoot()
	}
}

func renumber(s *failingSite) func() {
	s.subject = s.machine
	s.reloadKea(s.kea, func(o *testenv.KeaOptions) { o.Subnets[0].ID = 2 })
	return func() { s.sendCommand("lease4-del", jsonObject{"ip-address": addressOf(50)}) }
}

// misconfigure puts a mistake into the provider configuration, and adds a machine.
func misconfigure(mistake func(*failingSite, *v1alpha1.ProviderConfigSpec)) func(*failingSite) func() {
	return func(s *failingSite) func() {
		pc := s.newConfigRef()
		s.awaitConditions(pc, isReady)
		correct := pc.Spec.DeepCopy()
		s.updateObject(pc, func(pc *v1alpha1.ClusterProviderConfig) { mistake(s, pc.GetSpec()) })
		s.awaitServingCount("0/1")
		s.subject = s.createReservation(2, reservationParams{IPAddress: addressOf(51)})
		s.boot = s.newBootCheck(2, addressOf(51))
		return func() { s.updateObject(pc, func(pc *v1alpha1.ClusterProviderConfig) { pc.Spec = *correct }) }
	}
}

func wrongSecret(s *failingSite, spec *v1alpha1.ProviderConfigSpec) {
	spec.Credentials = v1alpha1.Credentials{
		Source:    xpv2.CredentialsSourceSecret,
		SecretRef: &v1alpha1.SecretReference{Namespace: s.namespace, Name: "typo"},
	}
}

func wrongPassword(_ *failingSite, spec *v1alpha1.ProviderConfigSpec) {
	spec.Credentials.SecretRef.Name = "outdated"
}

func wrongPort(s *failingSite, spec *v1alpha1.ProviderConfigSpec) {
	address, err := testenv.FreeAddress()
	if err != nil {
		s.t.Fatal(err)
	}
	spec.Servers[0].URL = "http://" + address
}

func wrongScheme(s *failingSite, spec *v1alpha1.ProviderConfigSpec) {
	spec.Servers[0].URL = strings.Replace(s.kea.URL, "http:", "https:", 1)
}

func referToWrongKind(s *failingSite) func() {
	r := s.newNumberedReservation(2)
	r.Spec.ProviderConfigReference.Kind = v1alpha1.ProviderConfigKind
	s.createObject(r)
	s.subject = r
	s.boot = s.newBootCheck(2, addressOf(2))
	s.configLabel = ""
	return func() {
		s.updateObject(r, func(r *v1alpha1.KeaReservation) {
			r.Spec.ProviderConfigReference.Kind = v1alpha1.ClusterProviderConfigKind
		})
	}
}

func mistypeMAC(s *failingSite) func() {
	s.createNetworkNamespace(subnet)
	nc := s.newNetworkConfiguration("web", macOf(2)+"x")
	s.createObject(nc)
	s.subject = nc
	// Only a pinned address survives the end of its lease, because Kea offers the pool's addresses in turn.
	s.boot = func() error {
		first := awaitLease(s.t.(*testing.T), s.relay, macOf(2))
		s.awaitSnapshots(2)
		s.sendCommand("lease4-del", jsonObject{"ip-address": first})
		return s.newBootCheck(2, first)()
	}
	return func() {
		s.updateObject(nc, func(nc *vitistack.NetworkConfiguration) { nc.Spec.NetworkInterfaces[0].MacAddress = macOf(2) })
	}
}
