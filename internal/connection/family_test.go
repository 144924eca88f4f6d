// SPDX-License-Identifier: Apache-2.0

package connection

import (
	"net/netip"
	"testing"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/types"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers"
)

// TestResolveDHCP6 checks which settings the kea-dhcp6 servers share with the kea-dhcp4 servers.
func TestResolveDHCP6(t *testing.T) {
	const url4, url6 = "http://kea1.example.com:8000", "http://kea1.example.com:8006"
	secret := func(name string) *v1alpha1.Credentials {
		return &v1alpha1.Credentials{
			Source:    xpv2.CredentialsSourceSecret,
			SecretRef: &v1alpha1.SecretReference{Namespace: "ns", Name: name},
		}
	}
	environment := &v1alpha1.Credentials{Source: xpv2.CredentialsSourceEnvironment}
	onlyExampleOrg, err := ParseAllowedHosts([]string{"*.example.org"})
	if err != nil {
		t.Fatal(err)
	}
	for name, tc := range map[string]struct {
		shared, own *v1alpha1.Credentials
		namespace   string
		network     DialSettings
		// want4 and want6 are the user names, or "" if the server is unusable.
		want4, want6 string
	}{
		"SharedSecret":  {shared: secret("a"), want4: "a", want6: "a"},
		"OwnSecret":     {shared: secret("a"), own: secret("b"), want4: "a", want6: "b"},
		"MissingSecret": {shared: secret("a"), own: secret("missing"), want4: "a"},
		"ForbiddenHost": {shared: secret("a"), namespace: "ns", network: DialSettings{TenantHosts: onlyExampleOrg}},
		"Environment": {
			shared:  environment,
			network: DialSettings{Environment: Environment{URLs: []string{url4}, DHCP6URLs: []string{url6}, Username: "env"}},
			want4:   "env",
			want6:   "env",
		},
		"NotInEnvironment": {
			shared:  environment,
			network: DialSettings{Environment: Environment{URLs: []string{url4}, Username: "env"}},
			want4:   "env",
		},
	} {
		t.Run(name, func(t *testing.T) {
			target := &CommandTarget{Ref: Ref{Namespace: tc.namespace}, Network: tc.network}
			spec := &target.Spec.ProviderConfigSpec
			spec.Servers = []v1alpha1.Server{{Name: "kea1", URL: url4}}
			spec.Credentials = *tc.shared
			spec.Hosts = v1alpha1.Hosts{Storage: v1alpha1.HostStorageDatabase, Shared: true, DHCP4Only: true}
			spec.Timeout.Duration = time.Minute
			spec.DHCP6 = &v1alpha1.DHCP6{
				Servers: []v1alpha1.Server{{Name: "kea1", URL: url6, Credentials: tc.own}},
				Hosts:   v1alpha1.DHCP6Hosts{Storage: v1alpha1.HostStorageMemory},
			}
			secrets := Secrets{}
			for _, n := range SecretNames(spec, tc.namespace) {
				if n != (types.NamespacedName{Namespace: "ns", Name: "missing"}) {
					secrets[n] = Secret{Data: map[string][]byte{keyUsername: []byte(n.Name), keyPassword: nil}}
				}
			}
			target.Resolve("cluster", secrets)

			type summary struct {
				Family            kea.Family
				URL, Username     string
				Timeout           time.Duration
				Storage           servers.Storage
				Shared, DHCP4Only bool
			}
			var got []summary
			for _, c := range []servers.Config{target.Servers, target.DHCP6.Servers} {
				k := c.Servers[0].Kea
				if c.Servers[0].Err != nil {
					k.Username = ""
				}
				got = append(got, summary{k.Family, k.URL, k.Username, k.Timeout, c.Storage, c.Shared, c.DHCP4Only})
			}
			want := []summary{
				{kea.DHCPv4, url4, tc.want4, time.Minute, servers.StorageDatabase, true, true},
				{kea.DHCPv6, url6, tc.want6, time.Minute, servers.StorageMemory, false, false},
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("-want +got:\n%s", diff)
			}
		})
	}
}

// TestResolveRelease checks that spec.release applies to both families, and that an edit changes the
// fingerprint, which reconfigures a running set.
func TestResolveRelease(t *testing.T) {
	list := []v1alpha1.Server{{Name: "kea1", URL: "http://kea1.example.com:8000"}}
	spec := &v1alpha1.ProviderConfigSpec{Servers: list, DHCP6: &v1alpha1.DHCP6{Servers: list}}
	for _, family := range []kea.Family{kea.DHCPv4, kea.DHCPv6} {
		var previous string
		for _, want := range []servers.Release{{}, {Delay: time.Hour}, {Delay: time.Hour, ExpireLease: true}} {
			spec.Release.Delay.Duration = want.Delay
			spec.Release.ExpireLease = want.ExpireLease
			cfg, fingerprint := Resolve(SpecOf(family, spec), "", nil)
			if cfg.Release != want || fingerprint == previous {
				t.Errorf("%s: got %+v with the fingerprint %s, want %+v with a new fingerprint", family, cfg.Release, fingerprint, want)
			}
			previous = fingerprint
		}
	}
}

// TestGrantOfIPVersions checks that a prefix grants only subnets of its own IP version.
func TestGrantOfIPVersions(t *testing.T) {
	for name, tc := range map[string]struct {
		subnets      []string
		want4, want6 bool
	}{
		"Omitted":   {nil, true, true},
		"AllIPv4":   {[]string{"0.0.0.0/0"}, true, false},
		"AllIPv6":   {[]string{"::/0"}, false, true},
		"Both":      {[]string{"10.64.0.0/16", "2001:0DB8:64:0::/48"}, true, true},
		"OtherIPv6": {[]string{"2001:db8:65::/48"}, false, false},
	} {
		grant := GrantOf([]v1alpha1.Access{{Subnets: tc.subnets}}, nil, nil)
		_, got4 := grant.Allows(netip.MustParsePrefix("10.64.3.0/24"))
		_, got6 := grant.Allows(netip.MustParsePrefix("2001:db8:64:3::/64"))
		if got4 != tc.want4 || got6 != tc.want6 {
			t.Errorf("%s: IPv4 allowed: %t, IPv6 allowed: %t; want %t and %t", name, got4, got6, tc.want4, tc.want6)
		}
	}
}
