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

var hasTwoLeases = is{Type: v1alpha1.TypeLeaseConfirmed, Status: "False", Reason: v1alpha1.ReasonTwoLeases}

// createLease obtains a DHCPv4 lease with a client ID.
func (fx *dualStack) createLease(clientID string) string {
	fx.t.Helper()
	data, err := hex.DecodeString(strings.ReplaceAll(clientID, ":", ""))
	if err != nil {
		fx.t.Fatal(err)
	}
	address, err := fx.relay.Lease(mac, addr("10.123.0.1"), testenv.Patience, testenv.DHCPOption{Code: 61, Data: data})
	if err != nil {
		fx.t.Fatal(err)
	}
	return address.String()
}

// createOldLease is createLease for a lease that began some time ago.
func (fx *dualStack) createOldLease(clientID string, age time.Duration) string {
	fx.t.Helper()
	address := fx.createLease(clientID)
	end := time.Now().Add(defaultLifetime - age)
	fx.mustAsk("lease4-update", object{"ip-address": address, "hw-address": mac, "client-id": clientID, "expire": end.Unix()})
	return address
}

// createLease6 obtains a DHCPv6 lease through a relay that adds the MAC address.
func (fx *dualStack) createLease6(duid string) netip.Addr {
	fx.t.Helper()
	address, err := fx.relay6.Lease(relay6.Device{DUID: duid, IAID: 1, Option79: mac}, addr(ip6("1")), testenv.Patience)
	if err != nil {
		fx.t.Fatal(err)
	}
	return address
}

// createRebootedMachine6 returns the IPv6 address of a machine that has booted through its firmware a
// minute after its operating system obtained that address.
func (fx *dualStack) createRebootedMachine6(duid string) netip.Addr {
	fx.t.Helper()
	address := fx.createLease6(duid)
	end := time.Now().Add(defaultLifetime - time.Minute)
	fx.ask6("lease6-update", object{"ip-address": address, "duid": duid, "iaid": 1, "hw-address": mac, "expire": end.Unix()})
	fx.createLease6(firmwareDUID)
	equal(fx.t, "the address after the reboot", fx.createLease6(duid), address)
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
	r := fx.reservation(nc.Name+"-"+strings.ReplaceAll(mac, ":", ""), params{})
	fx.await(r, isReady, hasTwoLeases)
	return r
}

// TestNetworkBootBeforePinning covers a machine whose firmware's lease looks newer than the lease in use.
func TestNetworkBootBeforePinning(t *testing.T) {
	t.Parallel()
	fx := newDualStack(t)
	running := fx.createOldLease(networkdClientID, time.Minute)
	firmware := fx.createLease(firmwareClientID)
	equal(t, "the address after the reboot", fx.createLease(networkdClientID), running)
	running6 := fx.createRebootedMachine6(networkdDUID)

	imported := runFor(t, 0, "", "import", "--leases", "--manage", "--kea-url", fx.kea.URL)
	contains(t, "the manifests", imported.stdout, "ipAddress: "+running)
	contains(t, "the notes", imported.stderr, "skipped: lease "+firmware, "the machine uses its lease of "+running)

	imported = runFor(t, 0, "", "import", "--leases", "--manage", "--kea-url", fx.kea.URL, "--kea-dhcp6-url", fx.kea6.URL)
	contains(t, "the IPv6 manifests", imported.stdout, running6.String())
	contains(t, "the IPv6 notes", imported.stderr, "the machine uses its lease of "+running6.String(), "KeaReservation6s: 1")

	fx.awaitSent("lease4-get-page", 2)
	fx.awaitSent("lease6-get-page", 2)
	r := fx.created(fx.reservation("vm", params{HWAddress: mac}))
	equal(t, "the pinned address", r.Spec.ForProvider.IPAddress, running)
	equal(t, "the next lease", fx.createLease(networkdClientID), running)

	r6 := fx.reservation6("vm", mac)
	fx.create(r6)
	fx.await(r6, is{Type: xpv2.TypeReady, Status: "True"})
	equal(t, "the pinned IPv6 address", fmt.Sprint(r6.Spec.ForProvider.IPAddresses), fmt.Sprint([]netip.Addr{running6}))
	equal(t, "the next IPv6 lease", fx.createLease6(networkdDUID), running6)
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
			fx.networkNamespace(subnet)
			running := fx.createOldLease(networkdClientID, tc.age)
			nc := fx.networkConfiguration("vm", mac)
			fx.create(nc)
			fx.awaitInterface(nc, running+", reserved: true")

			firmware := fx.createLease(firmwareClientID)
			r := fx.awaitTwoLeases(nc)
			if tc.showsFirmware {
				fx.awaitInterface(nc, firmware+", reserved: false")
			} else {
				equal(t, "the lease in the status", r.Status.AtProvider.Lease.IPAddress, running)
			}

			equal(t, "the address after the reboot", fx.createLease(networkdClientID), running)
			fx.awaitInterface(nc, running+", reserved: true")
		})
	}
}

// TestFirmwareHasReservedAddress checks that the status does not prefer an address because it is reserved.
func TestFirmwareHasReservedAddress(t *testing.T) {
	t.Parallel()
	fx := newDualStack(t)
	fx.networkNamespace(subnet)
	firmware := fx.createLease(firmwareClientID)
	nc := fx.networkConfiguration("vm", mac)
	fx.create(nc)
	fx.awaitInterface(nc, firmware+", reserved: true")

	running := fx.createOldLease(networkdClientID, time.Minute)
	fx.awaitTwoLeases(nc)
	fx.awaitInterface(nc, running+", reserved: false")
}

// TestNetworkBootInDualStack covers a DUID that only the DHCPv4 client ID reveals as the operating system's.
func TestNetworkBootInDualStack(t *testing.T) {
	t.Parallel()
	fx := newDualStack(t)
	nn := fx.networkNamespace(subnet)
	nn.Status.IPv6Prefix = ip6("/64")
	fx.setPrefix(nn, subnet)
	fx.createLease(dhcpcdClientID)
	m := &dualStackMachine{name: "vm", mac: mac, address: fx.createRebootedMachine6(dhcpcdDUID)}
	fx.awaitSent("lease4-get-page", 2)
	fx.awaitSent("lease6-get-page", 2)

	fx.add(m)
	fx.awaitPinned(m, kea.HWAddress(mac))
	equal(t, "the next IPv6 lease", fx.createLease6(dhcpcdDUID), m.address)
}

func TestImportSkipsLeasesInUnknownOrder(t *testing.T) {
	t.Parallel()
	fx := newDualStack(t)
	fx.createOldLease("00:76:6d", time.Minute)
	fx.createLease(firmwareClientID)

	got := runFor(t, 0, "", "import", "--leases", "--manage", "--kea-url", fx.kea.URL)
	contains(t, "the notes", got.stderr, "Kea's records do not show which one is in use", "KeaReservations: 0")
}
