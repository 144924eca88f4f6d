// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// withLongTimeout lets a busy computer finish a large config-get, which the provider rarely repeats after a timeout.
func withLongTimeout(pc *v1alpha1.ClusterProviderConfig) {
	pc.Spec.Timeout.Duration = time.Minute
}

// TestManyHostsInMemory checks that Kea's global settings protect the machines of a large server too.
func TestManyHostsInMemory(t *testing.T) {
	t.Parallel()
	large := testenv.Subnet{ID: 2, Prefix: "10.124.0.0/16"}
	for i := range 10_001 {
		large.Reservations = append(large.Reservations, jsonObject{
			"hw-address": fmt.Sprintf("02:00:00:01:%02x:%02x", i>>8, i&255),
			"ip-address": fmt.Sprintf("10.124.%d.%d", 1+i>>8, i&255),
		})
	}
	s := newRelayedSite(t, testenv.KeaOptions{
		Subnets: []testenv.Subnet{testenv.DefaultSubnet(), large},
		Extra: jsonObject{
			"option-data":         []jsonObject{{"name": "domain-name-servers", "data": addressOf(10)}},
			"reservations-global": true,
			"reservations":        []jsonObject{{"hw-address": otherMAC, "ip-address": addressOf(11)}},
		},
	}, withOneSnapshot, withLongTimeout)

	first := s.createAllocatingReservation(1, allocateBetween(10, 12))
	s.awaitAddress(first, addressOf(12))
	dnsServers := s.getFieldJSON(v1alpha1.KeaReservationKind, first.Name, "status", "atProvider", "dnsServers")
	expectContains(t, "the DNS servers in the status", dnsServers, addressOf(10))
	second := s.createAllocatingReservation(2, allocateBetween(10, 12))
	s.awaitConditions(second, syncedButNotReady(v1alpha1.ReasonNoFreeAddress, "")...)
	s.awaitOffer(otherMAC, addressOf(11), "")
}

// TestConfigurationAboveLimit checks that an allocation waits while Kea's global options cannot be read.
func TestConfigurationAboveLimit(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	t.Parallel()
	const lineLength = 4096
	padding := slices.Repeat([]string{strings.Repeat("x", lineLength)}, kea.MaxConfiguration/lineLength)
	s := newRelayedSite(t, testenv.KeaOptions{Extra: jsonObject{
		"option-data":  []jsonObject{{"name": "domain-name-servers", "data": addressOf(10)}},
		"user-context": jsonObject{"padding": padding},
	}}, withLongTimeout)
	s.awaitConditions(s.newConfigRef(), condition{v1alpha1.TypeHealthy, corev1.ConditionFalse, v1alpha1.ReasonLimitExceeded, "to a hosts-database"})
	allocated := s.createAllocatingReservation(1, allocateBetween(10, 11))
	s.awaitConditions(allocated, syncedButNotReady(v1alpha1.ReasonRefused, "too large to read")...)
	explicit := s.createReservation(2, reservationParams{IPAddress: addressOf(20)})
	s.awaitAddress(explicit, addressOf(20))

	s.kea.EditConfig(t, func(o *testenv.KeaOptions) { delete(o.Extra, "user-context") })
	s.kea.Restart(t)
	s.awaitAddress(allocated, addressOf(11))
	s.awaitConditions(s.newConfigRef(), isHealthy)
}

// TestLeasesGranted checks the statistic that tells the provider when to look for the leases of waiting machines.
func TestLeasesGranted(t *testing.T) {
	t.Parallel()
	changesStatistic := func(fx *fixture, action func()) bool {
		before, errBefore := fx.keaClient.LeasesGranted(t.Context())
		action()
		after, errAfter := fx.keaClient.LeasesGranted(t.Context())
		if err := errors.Join(errBefore, errAfter); err != nil || before == "" {
			t.Fatalf("the statistic is unavailable: %v", err)
		}
		return after != before
	}
	fx, relay := newRelayedFixture(t, testenv.KeaOptions{})
	boot := func() { fx.requestLease(relay, mac) }
	expectEqual(t, "a change after a new lease", changesStatistic(fx, boot), true)
	expectEqual(t, "a change after a renewal", changesStatistic(fx, boot), false)
	expectEqual(t, "a change after lease4-add", changesStatistic(fx, func() { fx.createLease(otherMAC, addressOf(150)) }), false)
	fx.sendCommand("lease4-update", jsonObject{"ip-address": addressOf(100), "hw-address": mac, "valid-lft": 60, "expire": time.Now().Unix() - 10})
	expectEqual(t, "a change after an expired lease was granted again", changesStatistic(fx, boot), true)

	fx6, relay6 := newRelayedFixture6(t, testenv.KeaOptions{DHCPv6: true})
	boot6 := func() {
		if _, err := relay6.Lease(newDevice6(1), addr(ip6("1")), testenv.Patience); err != nil {
			t.Fatal(err)
		}
	}
	expectEqual(t, "a change after a new DHCPv6 lease", changesStatistic(fx6, boot6), true)
}

// TestRecommendedLoggers checks what the loggers of docs/install.md hide.
func TestRecommendedLoggers(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile(filepath.Join(testenv.Root(), "docs", "install.md"))
	if err != nil {
		t.Fatal(err)
	}
	_, items, _ := strings.Cut(string(page), "```json loggers\n")
	items, _, _ = strings.Cut(items, "```")
	const defaultLogger = `{"name": "kea-dhcp4", "severity": "INFO", "output-options": [{"output": "stdout"}]}`
	options := testenv.KeaOptions{
		Username: "crossplane",
		Password: "s3cret",
		Extra:    jsonObject{"loggers": json.RawMessage("[" + items + defaultLogger + "]")},
	}
	relay := testenv.NewRelay(t, 1)
	relay.Configure(0, &options)
	k := testenv.StartKea(t, options)
	fx := newBareFixture(t, k.URL)
	fx.connectToKea(k, options.Username, "wrong")
	if _, err := fx.keaClient.Status(t.Context()); err == nil {
		t.Fatal("Kea accepts a wrong password")
	}
	fx.connectToKea(k, options.Username, options.Password)
	fx.createHost(kea.Reservation{Identifier: kea.HWAddress(mac), IPAddress: addr(addressOf(10))})
	fx.requestLease(relay, mac)

	expectContains(t, "Kea's log", k.Log(), "DHCP4_LEASE_ALLOC", "HOST_CMDS_RESERV_ADD")
	for _, hidden := range []string{"Received command 'reservation-add'", "HTTP_CLIENT_REQUEST_AUTHORIZED", "HTTP_CLIENT_REQUEST_NOT_AUTHORIZED"} {
		expectEqual(t, hidden+" is logged", strings.Contains(k.Log(), hidden), false)
	}
}
