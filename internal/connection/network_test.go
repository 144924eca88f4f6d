// SPDX-License-Identifier: Apache-2.0

package connection

import (
	"errors"
	"net/netip"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers"
)

// TestUnusedProxy checks that connection errors name the proxy flag when the environment sets a
// proxy that the provider does not use.
func TestUnusedProxy(t *testing.T) {
	const (
		proxy  = "http://user:hunter2@proxy.example.com:3128"
		advice = " sets a proxy for this server, but the provider uses it only with the flag --use-proxy-from-environment"
	)
	cases := map[string]struct {
		reason string
		env    map[string]string
		url    string
		used   bool
		want   string
	}{
		"None": {reason: "No advice is given if the environment sets no proxy.", url: "http://kea.example.com:8000"},
		"HTTP": {
			reason: "The advice names the variable and omits the proxy's password.",
			env:    map[string]string{"HTTP_PROXY": proxy},
			url:    "http://kea.example.com:8000",
			want:   "HTTP_PROXY" + advice,
		},
		"LowerCase": {
			reason: "The advice names a lowercase variable in lowercase.",
			env:    map[string]string{"https_proxy": proxy},
			url:    "https://kea.example.com:8000",
			want:   "https_proxy" + advice,
		},
		"OtherOne": {
			reason: "No advice is given if the proxy is for another URL scheme.",
			env:    map[string]string{"HTTPS_PROXY": proxy},
			url:    "http://kea.example.com:8000",
		},
		"NoProxy": {
			reason: "No advice is given if NO_PROXY excludes the server.",
			env:    map[string]string{"HTTP_PROXY": proxy, "NO_PROXY": ".example.com"},
			url:    "http://kea.example.com:8000",
		},
		"Loopback": {
			reason: "No advice is given for a loopback address, which is never proxied.",
			env:    map[string]string{"HTTP_PROXY": proxy},
			url:    "http://127.0.0.1:8000",
		},
		"Used": {
			reason: "No advice is given if the flag is set.",
			env:    map[string]string{"HTTP_PROXY": proxy},
			url:    "http://kea.example.com:8000",
			used:   true,
		},
		"Unreadable": {reason: "No advice is given for an invalid URL.", env: map[string]string{"HTTP_PROXY": proxy}, url: "http://kea:x"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			for _, v := range []string{"HTTP_PROXY", "http_proxy", "HTTPS_PROXY", "https_proxy", "NO_PROXY", "no_proxy"} {
				t.Setenv(v, tc.env[v])
			}
			cfg := servers.Config{Servers: []servers.ServerConfig{{Name: "kea1", Kea: kea.Config{URL: tc.url}}}}
			DialSettings{Proxy: tc.used}.Apply(Ref{Kind: v1alpha1.ClusterProviderConfigKind, Name: "kea"}, &cfg)
			if got := cfg.Servers[0].Kea.Advice; got != tc.want {
				t.Errorf("%s\nApply(...): the advice is %q, want %q", tc.reason, got, tc.want)
			}
		})
	}
}

func TestAllowedHosts(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		reason   string
		patterns []string
		host     string
		// addresses maps each address of the host to whether a connection is allowed.
		addresses map[string]bool
		// refused means that the host is rejected by its URL alone.
		refused bool
	}{
		"Default": {
			reason:   "The default pattern allows all addresses except loopback, unspecified, link-local and cloud metadata addresses.",
			patterns: []string{"*"},
			host:     "kea.example.com",
			addresses: map[string]bool{
				"10.0.0.1":               true,
				"2001:db8::1":            true,
				"100.64.0.1":             true,
				"fd00::1":                true,
				"127.0.0.1":              false,
				"127.9.9.9":              false,
				"::1":                    false,
				"0.0.0.0":                false,
				"::":                     false,
				"169.254.169.254":        false,
				"169.254.1.1":            false,
				"fe80::1":                false,
				"fe80::1%eth0":           false,
				"febf::1":                false,
				"fd00:ec2::254":          false,
				"fd20:ce::254":           false,
				"100.100.100.200":        false,
				"168.63.129.16":          false,
				"192.0.0.192":            false,
				"::ffff:169.254.169.254": false,
				"::ffff:127.0.0.1":       false,
				"64:ff9b::a9fe:a9fe":     false,
				"64:ff9b::a00:1":         true,
			},
		},
		"MetadataByURL": {
			reason:    "A metadata address in the URL is refused before connecting.",
			patterns:  []string{"*"},
			host:      "169.254.169.254",
			addresses: map[string]bool{"169.254.169.254": false},
			refused:   true,
		},
		"MetadataAsIPv6": {
			reason:    "An IPv4-mapped metadata address in the URL is refused before connecting.",
			patterns:  []string{"*"},
			host:      "::ffff:a9fe:a9fe",
			addresses: map[string]bool{"::ffff:a9fe:a9fe": false},
			refused:   true,
		},
		"ListedAddress": {
			reason:    "A loopback address is allowed only if it is listed.",
			patterns:  []string{"*", "127.0.0.1"},
			host:      "localhost",
			addresses: map[string]bool{"127.0.0.1": true, "127.0.0.2": false, "::1": false, "10.0.0.1": true},
		},
		"Name": {
			reason:    "A listed host name matches regardless of case and a trailing dot.",
			patterns:  []string{"Kea.example.com"},
			host:      "kea.Example.com.",
			addresses: map[string]bool{"10.0.0.1": true, "169.254.169.254": false},
		},
		"OtherName": {
			reason:    "A subdomain of a listed host name is refused.",
			patterns:  []string{"kea.example.com"},
			host:      "evil.kea.example.com",
			addresses: map[string]bool{"10.0.0.1": false},
			refused:   true,
		},
		"Wildcard": {
			reason:    "A wildcard matches subdomains at any depth.",
			patterns:  []string{"*.kea.example.com"},
			host:      "a.b.kea.example.com",
			addresses: map[string]bool{"10.0.0.1": true},
		},
		"WildcardItself": {
			reason:    "A wildcard does not match a name that only ends with the same characters.",
			patterns:  []string{"*.example.com"},
			host:      "badexample.com",
			addresses: map[string]bool{"10.0.0.1": false},
			refused:   true,
		},
		"Prefix": {
			reason:    "An address inside a listed prefix is allowed.",
			patterns:  []string{"10.0.0.0/8"},
			host:      "10.1.2.3",
			addresses: map[string]bool{"10.1.2.3": true},
		},
		"OtherAddress": {
			reason:    "An address outside the listed prefixes is refused.",
			patterns:  []string{"10.0.0.0/8"},
			host:      "192.0.2.1",
			addresses: map[string]bool{"192.0.2.1": false},
			refused:   true,
		},
		"PrefixOfName": {
			reason:    "If prefixes are listed, a host name is checked by its resolved addresses.",
			patterns:  []string{"10.0.0.0/8"},
			host:      "kea",
			addresses: map[string]bool{"10.0.0.1": true, "192.0.2.1": false},
		},
		"NumberIsNoAddress": {
			reason:    "A host written as a decimal number is checked by its resolved address.",
			patterns:  []string{"*"},
			host:      "2852039166",
			addresses: map[string]bool{"169.254.169.254": false},
		},
		"None": {
			reason:    "Without a pattern nothing is allowed.",
			host:      "kea.example.com",
			addresses: map[string]bool{"10.0.0.1": false},
			refused:   true,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h, err := ParseAllowedHosts(tc.patterns)
			if err != nil {
				t.Fatal(err)
			}
			cfg := servers.Config{Servers: []servers.ServerConfig{{
				Name: "kea1",
				Kea:  kea.Config{URL: "http://" + bracketed(tc.host) + ":8000"},
			}}}
			DialSettings{TenantHosts: h}.Apply(Ref{Kind: v1alpha1.ProviderConfigKind, Namespace: "ns", Name: "kea"}, &cfg)
			s := cfg.Servers[0]
			if _, forbidden := errors.AsType[*kea.ForbiddenError](s.Err); forbidden != tc.refused {
				t.Errorf("%s\nrefused because of the URL: %v, want %t", tc.reason, s.Err, tc.refused)
			}
			for a, want := range tc.addresses {
				if err := s.Kea.CheckAddress(netip.MustParseAddr(a)); (err == nil) != want {
					t.Errorf("%s\nCheckAddress(%s): %v, want allowed %t", tc.reason, a, err, want)
				}
			}
		})
	}
}

func bracketed(host string) string {
	if a, err := netip.ParseAddr(host); err == nil && a.Is6() {
		return "[" + host + "]"
	}
	return host
}

// TestAllowedHostsOfClusterProviderConfigs checks that the allowlist does not apply to
// ClusterProviderConfigs, whose authors also control the list.
func TestAllowedHostsOfClusterProviderConfigs(t *testing.T) {
	t.Parallel()
	cfg := servers.Config{Servers: []servers.ServerConfig{{Name: "kea1", Kea: kea.Config{URL: "http://127.0.0.1:8000"}}}}
	DialSettings{Proxy: true}.Apply(Ref{Kind: v1alpha1.ClusterProviderConfigKind, Name: "kea"}, &cfg)
	if s := cfg.Servers[0]; s.Err != nil || s.Kea.CheckAddress != nil || !s.Kea.Proxy {
		t.Errorf("the server is %+v", s)
	}
}

func TestParseAllowedHosts(t *testing.T) {
	t.Parallel()
	for _, wrong := range []string{"", "http://kea", "kea:8000", "*kea.example.com", "10.0.0.0/33", "a.*.example.com"} {
		if _, err := ParseAllowedHosts([]string{wrong}); err == nil {
			t.Errorf("ParseAllowedHosts(%q): want an error", wrong)
		}
	}
}

func TestSendsPasswordInClear(t *testing.T) {
	t.Parallel()
	login := v1alpha1.Credentials{Source: xpv2.CredentialsSourceSecret, SecretRef: &v1alpha1.SecretReference{Name: "login"}}
	cases := map[string]struct {
		reason string
		url    string
		common v1alpha1.Credentials
		own    *v1alpha1.Credentials
		want   bool
	}{
		"Plain": {reason: "A password is sent in clear text over http.", url: "http://kea.example.com:8000", common: login, want: true},
		"Own": {
			reason: "A server's own password is sent in clear text over http.",
			url:    "http://10.0.0.1:8000",
			own:    &login,
			want:   true,
		},
		"NotSent": {
			reason: "A server with credentials source None is sent no password.",
			url:    "http://10.0.0.1:8000",
			common: login,
			own:    &v1alpha1.Credentials{Source: xpv2.CredentialsSourceNone},
		},
		"FromEnv": {
			reason: "A password from the environment is sent in clear text over http.",
			url:    "http://10.0.0.1:8000",
			common: v1alpha1.Credentials{Source: xpv2.CredentialsSourceEnvironment},
			want:   true,
		},
		"TLS":  {reason: "A password is not sent in clear text over https.", url: "https://kea.example.com:8000", common: login},
		"None": {reason: "No password is sent if no credentials are configured.", url: "http://kea.example.com:8000"},
		"Loopback": {
			reason: "A password sent to a loopback address does not leave the machine.",
			url:    "http://127.0.0.1:8000",
			common: login,
		},
		"Local": {reason: "A password sent to localhost does not leave the machine.", url: "http://localhost:8000", common: login},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := v1alpha1.Server{Name: "kea1", URL: tc.url, Credentials: tc.own}
			if got := (DialSettings{Environment: Environment{Username: "kea"}}).SendsPasswordInClear(&v1alpha1.ProviderConfigSpec{Credentials: tc.common}, &server); got != tc.want {
				t.Errorf("%s\ngot %t", tc.reason, got)
			}
		})
	}
}
