// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/yaml"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// The DHCP options that the recipes use (RFC 2132, RFC 3004 and RFC 4578).
const (
	optionRouters      = 3
	optionRequested    = 50
	optionRequestList  = 55
	optionVendorClass  = 60
	optionBootFile     = 67
	optionUserClass    = 77
	optionArchitecture = 93
)

// A recipe applies manifests of the manual to a Kea that serves a relay.
type recipe struct {
	*fixture

	relay *testenv.Relay
}

// newRecipe starts a Kea with additional global settings.
func newRecipe(t *testing.T, settings jsonObject) recipe {
	t.Helper()
	o := testenv.KeaOptions{Extra: settings}
	relay := testenv.NewRelay(t, 1)
	relay.Configure(0, &o)
	return recipe{newFixture(t, o), relay}
}

func (r recipe) parseManifest(manifest string, into any) {
	r.t.Helper()
	if err := yaml.UnmarshalStrict([]byte(manifest), into); err != nil {
		r.t.Fatalf("%v\n%s", err, manifest)
	}
}

func (r recipe) createSubnetFromManifest(manifest string) *v1alpha1.KeaSubnet {
	r.t.Helper()
	n := &v1alpha1.KeaSubnet{}
	r.parseManifest(manifest, n)
	n.Namespace = r.namespace
	n.Spec.ProviderConfigReference = r.newNumberedReservation(0).Spec.ProviderConfigReference
	r.createObject(n)
	return n
}

func (r recipe) createReservationFromManifest(manifest string) *v1alpha1.KeaReservation {
	r.t.Helper()
	var documented v1alpha1.KeaReservation
	r.parseManifest(manifest, &documented)
	created := r.newReservation(documented.Name, documented.Spec.ForProvider)
	r.createObject(created)
	return created
}

// awaitOffer returns the offer for a device. It repeats the request, because Kea drops packets while
// it applies a command.
func (r recipe) awaitOffer(hw string, subnet netip.Addr, sends ...testenv.DHCPOption) (offer testenv.DHCPAnswer) {
	r.t.Helper()
	testenv.Eventually(r.t, "an offer for "+hw, func(context.Context) (err error) {
		offer, err = r.relay.Discover(hw, subnet, 5*time.Second, sends...)
		return err
	})
	return offer
}

func (r recipe) awaitLease(hw string, subnet netip.Addr, sends ...testenv.DHCPOption) (address netip.Addr) {
	r.t.Helper()
	testenv.Eventually(r.t, "a lease for "+hw, func(context.Context) (err error) {
		address, err = r.relay.Lease(hw, subnet, 5*time.Second, sends...)
		return err
	})
	return address
}

func TestRecipeNetworkBoot(t *testing.T) {
	t.Parallel()
	var classes jsonObject
	if err := json.Unmarshal([]byte("{"+manualCode(t, "network-boot.md", `"client-classes"`)+"}"), &classes); err != nil {
		t.Fatal(err)
	}
	example, err := os.ReadFile(filepath.Join(testenv.Root(), "examples", "network-boot.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{"matchClientId", "rescue.ipxe"} {
		for line := range strings.Lines(manualCode(t, "network-boot.md", text)) {
			if !strings.Contains(string(example), line) {
				t.Errorf("examples/network-boot.yaml lacks the guide's line %q", line)
			}
		}
	}
	r := newRecipe(t, classes)
	subnetManifest, reservationManifest, _ := strings.Cut(string(example), "---\n")
	r.awaitConditions(r.createSubnetFromManifest(subnetManifest), isReady)
	const inPool, outsidePool, ownScript = "52:54:00:64:05:03", "52:54:00:64:05:02", "52:54:00:64:05:01"
	plain := r.newReservation("node2", reservationParams{Subnet: "10.64.5.0/24", HWAddress: outsidePool, IPAddress: "10.64.5.11"})
	r.createObject(plain)
	r.awaitConditions(plain, isReady)
	r.awaitConditions(r.createReservationFromManifest(reservationManifest), isReady)

	network := addr("10.64.5.0")
	architecture := func(code byte) testenv.DHCPOption {
		return testenv.DHCPOption{Code: optionArchitecture, Data: []byte{0, code}}
	}
	ipxe := testenv.DHCPOption{Code: optionUserClass, Data: []byte("iPXE")}
	type received struct{ NextServer, BootFile, VendorClass string }
	for firmware, tc := range map[string]struct {
		sends             []testenv.DHCPOption
		file, vendorClass string
	}{
		"BIOS":             {sends: []testenv.DHCPOption{architecture(0)}, file: "undionly.kpxe"},
		"UEFI type 7":      {sends: []testenv.DHCPOption{architecture(7)}, file: "ipxe.efi"},
		"UEFI type 9":      {sends: []testenv.DHCPOption{architecture(9)}, file: "ipxe.efi"},
		"UEFI HTTP":        {sends: []testenv.DHCPOption{architecture(16)}, file: "http://10.64.5.2/ipxe.efi", vendorClass: "HTTPClient"},
		"iPXE on BIOS":     {sends: []testenv.DHCPOption{architecture(0), ipxe}, file: "http://10.64.5.2/boot.ipxe"},
		"iPXE on UEFI":     {sends: []testenv.DHCPOption{architecture(7), ipxe}, file: "http://10.64.5.2/boot.ipxe"},
		"Operating system": {},
	} {
		for _, hw := range []string{inPool, outsidePool, ownScript} {
			want := received{"10.64.5.2", tc.file, tc.vendorClass}
			if hw == ownScript {
				want.BootFile = strings.Replace(tc.file, "boot.ipxe", "rescue.ipxe", 1)
			}
			offer := r.awaitOffer(hw, network, append(tc.sends, testenv.DHCPOption{Code: optionRequestList, Data: []byte{optionBootFile}})...)
			got := received{offer.NextServer.String(), string(offer.Options[optionBootFile]), string(offer.Options[optionVendorClass])}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("%s with %s: -want, +got:\n%s", firmware, hw, diff)
			}
		}
	}
	for _, clientID := range []string{"firmware", "operating system"} {
		if got := r.awaitLease(outsidePool, network, testenv.DHCPOption{Code: optionClientID, Data: []byte(clientID)}); got != addr("10.64.5.11") {
			t.Errorf("the %s leased %s, want the reserved address 10.64.5.11", clientID, got)
		}
	}
}

// TestRecipeBootFileInClass follows the guide's advice for a site whose class sets the field boot-file-name.
func TestRecipeBootFileInClass(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		class     jsonObject
		wantField string
	}{
		"Field":  {jsonObject{"boot-file-name": "site.ipxe"}, "site.ipxe"},
		"Option": {jsonObject{"option-data": []jsonObject{{"name": "boot-file-name", "data": "site.ipxe"}}}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			tc.class["name"] = "ipxe"
			tc.class["test"] = "member('ALL')"
			r := newRecipe(t, jsonObject{"client-classes": []jsonObject{tc.class}})
			own := []v1alpha1.OptionData{{Name: "boot-file-name", Data: "rescue.ipxe", ClientClasses: []string{"ipxe"}}}
			r.createReadyReservation(r.newReservation("node", reservationParams{HWAddress: mac, IPAddress: "10.123.0.10", OptionData: own}))
			offer := r.awaitOffer(mac, addr("10.123.0.1"), testenv.DHCPOption{Code: optionRequestList, Data: []byte{optionBootFile}})
			expectEqual(t, "the option", string(offer.Options[optionBootFile]), "rescue.ipxe")
			expectEqual(t, "the field", offer.BootFile, tc.wantField)
		})
	}
}

func TestRecipeVirtualIP(t *testing.T) {
	t.Parallel()
	r := newRecipe(t, nil)
	network := r.adoptSubnet("web", subnetParams{Subnet: subnet})
	r.awaitConditions(network, isReady)
	vip := r.createReservationFromManifest(manualCode(t, "reservations.md", "name: ingress-vip"))
	r.awaitConditions(vip, isReady)
	expectNoWarning(t, vip)
	address := addr(vip.Status.AtProvider.IPAddress)

	r.updateObject(network, func(n *v1alpha1.KeaSubnet) {
		n.Spec.ForProvider.OptionData = []v1alpha1.OptionData{{Name: "routers", Data: address.String()}}
	})
	r.awaitConditions(network, isReady, isSynced)
	expectNoWarning(t, network)
	offer := r.awaitOffer(mac, address, testenv.DHCPOption{Code: optionRequested, Data: address.AsSlice()})
	if offer.Address == address {
		t.Errorf("Kea offers the virtual IP address %s to a client that requests it", address)
	}
	expectEqual(t, "the router", string(offer.Options[optionRouters]), string(address.AsSlice()))
}

// TestRecipeWithoutSubnetReference creates a reservation before its subnet.
func TestRecipeWithoutSubnetReference(t *testing.T) {
	t.Parallel()
	r := newRecipe(t, nil)
	subnetManifest, reservationManifest, _ := strings.Cut(manualCode(t, "subnets.md", "kind: KeaSubnet"), "---\n")
	early := r.createReservationFromManifest(reservationManifest)
	r.awaitConditions(early, condition{Type: xpv2.TypeReady, Status: corev1.ConditionFalse, Reason: v1alpha1.ReasonSubnetNotFound})
	r.createSubnetFromManifest(subnetManifest)
	r.awaitConditions(early, isReady)
	want := addr(early.Spec.ForProvider.IPAddress)
	if got := r.awaitOffer(early.Spec.ForProvider.HWAddress, want).Address; got != want {
		t.Errorf("the machine is offered %s, want %s", got, want)
	}
}

func TestRecipeQuota(t *testing.T) {
	t.Parallel()
	r := newRecipe(t, nil)
	quota := &corev1.ResourceQuota{}
	r.parseManifest(strings.Replace(manualCode(t, "tenants.md", "kind: ResourceQuota"), `"50"`, `"1"`, 1), quota)
	quota.Namespace = r.namespace
	r.createObject(quota)
	testenv.Eventually(t, "Kubernetes to count the quota's resources", func(ctx context.Context) error {
		if err := r.client.Get(ctx, r.newObjectKey(quota.Name), quota); err != nil || len(quota.Status.Used) < len(quota.Spec.Hard) {
			return errors.Join(err, fmt.Errorf("its status is %+v", quota.Status))
		}
		return nil
	})
	allocating := func(n int) *v1alpha1.KeaReservation {
		return r.newReservation(fmt.Sprint("vm", n), reservationParams{Subnet: subnet, HWAddress: macOf(n), Allocate: &v1alpha1.Allocation{}})
	}
	first := allocating(1)
	r.createObject(first)
	r.awaitConditions(first, isReady)
	if err := r.client.Create(t.Context(), allocating(2)); !apierrors.IsForbidden(err) || !strings.Contains(err.Error(), "exceeded quota") {
		t.Errorf("creating a KeaReservation beyond the quota: got %v, want an exceeded quota", err)
	}
}

// TestRecipeDDNS receives the request that kea-dhcp4 sends to kea-dhcp-ddns.
func TestRecipeDDNS(t *testing.T) {
	t.Parallel()
	ddns, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = ddns.Close() })
	r := newRecipe(t, jsonObject{
		"dhcp-ddns":              jsonObject{"enable-updates": true, "server-port": netip.MustParseAddrPort(ddns.LocalAddr().String()).Port()},
		"ddns-qualifying-suffix": "example.com",
	})
	named := r.newReservation("vm", reservationParams{Subnet: subnet, HWAddress: mac, IPAddress: "10.123.0.50", Hostname: new("www")})
	r.createObject(named)
	r.awaitConditions(named, isReady)
	r.awaitLease(mac, addr("10.123.0.0"), testenv.DHCPOption{Code: optionHostname, Data: []byte("own-name")})

	stopReport := testenv.ReportLongWait(func() string { return "a DNS update in " + t.Name() })
	defer stopReport()
	if err := ddns.SetReadDeadline(time.Now().Add(testenv.Patience)); err != nil {
		t.Fatal(err)
	}
	packet := make([]byte, 4096)
	n, err := ddns.Read(packet)
	if err != nil {
		t.Fatal(err)
	}
	type nameChange struct {
		FQDN    string `json:"fqdn"`
		Address string `json:"ip-address"`
	}
	const lengthPrefix = 2
	var got nameChange
	if err := json.Unmarshal(packet[lengthPrefix:n], &got); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(nameChange{"www.example.com.", "10.123.0.50"}, got); diff != "" {
		t.Errorf("the DNS update: -want, +got:\n%s", diff)
	}
}
