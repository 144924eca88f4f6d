// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"encoding/hex"
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
	"github.com/vitistack/provider-kea/internal/testenv/relay6"
)

// The identities of the machine with the address mac, in each stage of a network boot.
const (
	firmwareClientID = "01:" + mac
	firmwareDUID     = "00:04:8f:3a:51:c2:07:9e:4b:66:a1:10:5d:22:e4:90:7b:0c"
	networkdDUID     = "00:02:00:00:ab:11:80:01"
	networkdClientID = "ff:00:00:00:01:" + networkdDUID
	dhcpcdDUID       = "00:01:00:01:2c:00:00:01:" + mac
	dhcpcdClientID   = "ff:00:00:00:01:" + dhcpcdDUID
)

// defaultLifetime is Kea's default valid-lifetime.
const defaultLifetime = 2 * time.Hour

var hasTwoLeases = condition{Type: v1alpha1.TypeLeaseConfirmed, Status: "False", Reason: v1alpha1.ReasonTwoLeases}

// requestLeaseWithClientID obtains a DHCPv4 lease with a client ID.
func (fx *dualStack) requestLeaseWithClientID(clientID string, sends ...testenv.DHCPOption) string {
	fx.t.Helper()
	data, err := hex.DecodeString(strings.ReplaceAll(clientID, ":", ""))
	if err != nil {
		fx.t.Fatal(err)
	}
	sends = append(sends, testenv.DHCPOption{Code: 61, Data: data})
	address, err := fx.relay.Lease(mac, addr("10.123.0.1"), testenv.Patience, sends...)
	if err != nil {
		fx.t.Fatal(err)
	}
	return address.String()
}

// requestBackdatedLease is like requestLeaseWithClientID, but backdates the lease by age.
func (fx *dualStack) requestBackdatedLease(clientID string, age time.Duration) string {
	fx.t.Helper()
	address := fx.requestLeaseWithClientID(clientID)
	end := time.Now().Add(defaultLifetime - age)
	fx.sendCommand("lease4-update", jsonObject{"ip-address": address, "hw-address": mac, "client-id": clientID, "expire": end.Unix()})
	return address
}

// requestLease6WithDUID obtains a DHCPv6 lease through a relay that adds the MAC address.
func (fx *dualStack) requestLease6WithDUID(duid string) netip.Addr {
	fx.t.Helper()
	address, err := fx.relay6.Lease(relay6.Device{DUID: duid, IAID: 1, Option79: mac}, addr(ip6("1")), testenv.Patience)
	if err != nil {
		fx.t.Fatal(err)
	}
	return address
}

// rebootThroughFirmware6 returns the IPv6 address of a machine that has booted through its firmware a
// minute after its operating system obtained that address.
func (fx *dualStack) rebootThroughFirmware6(duid string) netip.Addr {
	fx.t.Helper()
	address := fx.requestLease6WithDUID(duid)
	end := time.Now().Add(defaultLifetime - time.Minute)
	fx.sendCommand6("lease6-update", jsonObject{"ip-address": address, "duid": duid, "iaid": 1, "hw-address": mac, "expire": end.Unix()})
	fx.requestLease6WithDUID(firmwareDUID)
	expectEqual(fx.t, "the address after the reboot", fx.requestLease6WithDUID(duid), address)
	return address
}

// awaitInterface waits until the only interface of a machine shows an IPv4 address and whether it is reserved.
func (fx *dualStack) awaitInterface(nc *vitistack.NetworkConfiguration, want string) {
	fx.t.Helper()
	testenv.Eventually(fx.t, nc.Name+" to show "+want, func(ctx context.Context) error {
		if err := fx.client.Get(ctx, client.ObjectKeyFromObject(nc), nc); err != nil {
			return err
		}
		for _, in := range nc.Status.NetworkInterfaces {
			if fmt.Sprintf("%s, reserved: %t", strings.Join(in.IPv4Addresses, " "), in.DHCPReserved) == want {
				return nil
			}
		}
		return fmt.Errorf("it shows %+v", nc.Status.NetworkInterfaces)
	})
}

// awaitTwoLeases waits until the machine's generated KeaReservation has seen both leases, and returns it.
func (fx *dualStack) awaitTwoLeases(nc *vitistack.NetworkConfiguration) *v1alpha1.KeaReservation {
	fx.t.Helper()
	r := fx.newReservation(nc.Name+"-"+strings.ReplaceAll(mac, ":", ""), reservationParams{})
	fx.awaitConditions(r, isReady, hasTwoLeases)
	return r
}

// TestNetworkBootBeforePinning covers a machine whose firmware's lease looks newer than the lease in use.
func TestNetworkBootBeforePinning(t *testing.T) {
	t.Parallel()
	fx := newDualStack(t)
	running := fx.requestBackdatedLease(networkdClientID, time.Minute)
	firmware := fx.requestLeaseWithClientID(firmwareClientID)
	expectEqual(t, "the address after the reboot", fx.requestLeaseWithClientID(networkdClientID), running)
	running6 := fx.rebootThroughFirmware6(networkdDUID)

	imported := runProgram(t, 0, "", "import", "--leases", "--manage", "--kea-url", fx.kea.URL)
	expectContains(t, "the manifests", imported.stdout, "ipAddress: "+running)
	expectContains(t, "the notes", imported.stderr, "skipped: lease "+firmware, "the machine uses its lease of "+running)

	imported = runProgram(t, 0, "", "import", "--leases", "--manage", "--kea-url", fx.kea.URL, "--kea-dhcp6-url", fx.kea6.URL)
	expectContains(t, "the IPv6 manifests", imported.stdout, running6.String())
	expectContains(t, "the IPv6 notes", imported.stderr, "the machine uses its lease of "+running6.String(), "KeaReservation6s: 1")

	fx.awaitMoreCommands("lease4-get-page", 2)
	fx.awaitMoreCommands("lease6-get-page", 2)
	r := fx.createReadyReservation(fx.newReservation("vm", reservationParams{HWAddress: mac}))
	expectEqual(t, "the pinned address", r.Spec.ForProvider.IPAddress, running)
	expectEqual(t, "the next lease", fx.requestLeaseWithClientID(networkdClientID), running)

	r6 := fx.newReservation6("vm", mac)
	fx.createObject(r6)
	fx.awaitConditions(r6, condition{Type: xpv2.TypeReady, Status: "True"})
	expectEqual(t, "the pinned IPv6 address", fmt.Sprint(r6.Spec.ForProvider.IPAddresses), fmt.Sprint([]netip.Addr{running6}))
	expectEqual(t, "the next IPv6 lease", fx.requestLease6WithDUID(networkdDUID), running6)
}

// TestInstallerBeforePinning covers an installed system that identifies itself like firmware, but sends a host name.
func TestInstallerBeforePinning(t *testing.T) {
	t.Parallel()
	fx := newDualStack(t)
	hostname := testenv.DHCPOption{Code: 12, Data: []byte("vm01")}
	installer := fx.requestBackdatedLease(networkdClientID, time.Minute)
	installed := fx.requestLeaseWithClientID(firmwareClientID, hostname)
	if installed == installer {
		t.Fatalf("both clients have leased %s", installed)
	}
	fx.awaitMoreCommands("lease4-get-page", 2)
	r := fx.createReadyReservation(fx.newReservation("vm", reservationParams{HWAddress: mac}))
	expectEqual(t, "the pinned address", r.Spec.ForProvider.IPAddress, installed)
	expectEqual(t, "the next lease", fx.requestLeaseWithClientID(firmwareClientID, hostname), installed)
}

// TestReservedHostnameInLease checks that a host name from the reservation does not identify the operating system.
func TestReservedHostnameInLease(t *testing.T) {
	t.Parallel()
	fx := newDualStack(t)
	running := fx.requestBackdatedLease(networkdClientID, time.Minute)
	r := fx.createReadyReservation(fx.newReservation("vm", reservationParams{HWAddress: mac, Hostname: new("vm01")}))
	firmware := fx.requestLeaseWithClientID(firmwareClientID)
	expectContains(t, "the firmware's lease", string(fx.sendCommand("lease4-get", jsonObject{"ip-address": firmware})), "vm01")
	fx.awaitConditions(r, hasTwoLeases)
	expectEqual(t, "the lease in use", r.Status.AtProvider.Lease.IPAddress, running)
}

func TestNetworkBootAfterPinning(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		// age is the age of the operating system's lease at the reboot.
		age time.Duration
		// showsFirmware means that Kea's times prove that the firmware made the last request.
		showsFirmware bool
	}{
		"RequestIsCached": {age: time.Minute},
		"RequestIsStored": {age: 40 * time.Minute, showsFirmware: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fx := newDualStack(t)
			fx.createNetworkNamespace(subnet)
			running := fx.requestBackdatedLease(networkdClientID, tc.age)
			nc := fx.newNetworkConfiguration("vm", mac)
			fx.createObject(nc)
			fx.awaitInterface(nc, running+", reserved: true")

			firmware := fx.requestLeaseWithClientID(firmwareClientID)
			r := fx.awaitTwoLeases(nc)
			if tc.showsFirmware {
				fx.awaitInterface(nc, firmware+", reserved: false")
			} else {
				expectEqual(t, "the lease in the status", r.Status.AtProvider.Lease.IPAddress, running)
			}

			expectEqual(t, "the address after the reboot", fx.requestLeaseWithClientID(networkdClientID), running)
			fx.awaitInterface(nc, running+", reserved: true")
		})
	}
}

// TestFirmwareHasReservedAddress checks that the status does not prefer an address because it is reserved.
func TestFirmwareHasReservedAddress(t *testing.T) {
	t.Parallel()
	fx := newDualStack(t)
	fx.createNetworkNamespace(subnet)
	firmware := fx.requestLeaseWithClientID(firmwareClientID)
	nc := fx.newNetworkConfiguration("vm", mac)
	fx.createObject(nc)
	fx.awaitInterface(nc, firmware+", reserved: true")

	running := fx.requestBackdatedLease(networkdClientID, time.Minute)
	fx.awaitTwoLeases(nc)
	fx.awaitInterface(nc, running+", reserved: false")
}

// TestNetworkBootInDualStack covers a DUID that only the DHCPv4 client ID reveals as the operating system's.
func TestNetworkBootInDualStack(t *testing.T) {
	t.Parallel()
	fx := newDualStack(t)
	nn := fx.createNetworkNamespace(subnet)
	nn.Status.IPv6Prefix = ip6("/64")
	fx.updateNetworkStatus(nn, subnet)
	fx.requestLeaseWithClientID(dhcpcdClientID)
	m := &dualStackMachine{name: "vm", mac: mac, address: fx.rebootThroughFirmware6(dhcpcdDUID)}
	fx.awaitMoreCommands("lease4-get-page", 2)
	fx.awaitMoreCommands("lease6-get-page", 2)

	fx.createMachine(m)
	fx.awaitPinnedIPv6Address(m, kea.HWAddress(mac))
	expectEqual(t, "the next IPv6 lease", fx.requestLease6WithDUID(dhcpcdDUID), m.address)
}

func TestImportSkipsLeasesInUnknownOrder(t *testing.T) {
	t.Parallel()
	fx := newDualStack(t)
	fx.requestBackdatedLease("00:76:6d", time.Minute)
	fx.requestLeaseWithClientID(firmwareClientID)

	got := runProgram(t, 0, "", "import", "--leases", "--manage", "--kea-url", fx.kea.URL)
	expectContains(t, "the notes", got.stderr, "Kea's records do not show which one is in use", "KeaReservations: 0")
}
