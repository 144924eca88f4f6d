// SPDX-License-Identifier: Apache-2.0

package connection

import (
	"fmt"
	"net/netip"
	"net/url"
	"os"
	"slices"
	"strings"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"golang.org/x/net/http/httpproxy"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers"
)

// DialSettings are the provider-wide settings for connections to Kea.
type DialSettings struct {
	// TenantHosts restricts the hosts that a ProviderConfig may connect to. It does not apply to
	// ClusterProviderConfigs.
	TenantHosts AllowedHosts
	// SecretNamespaces restricts the Secrets that are read, and the ProviderConfigs that may connect.
	SecretNamespaces SecretNamespaces
	// Proxy enables the proxy set in HTTP_PROXY, HTTPS_PROXY and NO_PROXY.
	Proxy bool
	// MayWrite, if set, is called before each command that modifies Kea. See kea.Config.
	MayWrite func() error
	// Environment contains the servers and credentials from the KEA_* variables.
	Environment Environment
}

const askToList = "use an allowed host, or ask your platform administrator to add this one to the provider's flag --allowed-kea-hosts"

// The settings that TLS errors refer to. The variables apply only to the environment's servers.
var (
	tlsFields = kea.TLSNames{CA: "tls.caSecretRef", ServerName: "tls.serverName", ClientCertificate: "tls.clientCertificateSecretRef"}

	tlsFieldsAndVariables = kea.TLSNames{
		CA:                tlsFields.CA + ", KEA_TLS_SECRET_NAME, or KEA_TLS_CA_FILE with KEA_TLS_ENABLED=true",
		ServerName:        tlsFields.ServerName + ", or KEA_TLS_SERVER_NAME with KEA_TLS_ENABLED=true",
		ClientCertificate: tlsFields.ClientCertificate + ", KEA_TLS_SECRET_NAME, or KEA_TLS_CERT_FILE and KEA_TLS_KEY_FILE with KEA_TLS_ENABLED=true",
	}
)

// Apply adds the network settings to the servers of a provider configuration. A ProviderConfig's
// hosts are checked twice: now by URL, and on each connection by the address that the name resolves
// to.
func (n DialSettings) Apply(ref Ref, cfg *servers.Config) {
	cfg.Servers = slices.Clone(cfg.Servers)
	for i := range cfg.Servers {
		s := &cfg.Servers[i]
		s.Kea.Proxy = n.Proxy
		s.Kea.MayWrite = n.MayWrite
		if !n.Proxy {
			s.Kea.Advice = unusedProxy(s.Kea.URL)
		}
		if ref.Namespace != "" {
			n.TenantHosts.restrict(s)
			s.ShowsURL = true
		}
		inEnvironment := ref.Namespace == "" && n.Environment.lists(s.Kea.URL)
		s.Kea.DisableKeepAlives = inEnvironment && n.Environment.DisableKeepAlives
		s.Kea.TLSNames = tlsFields
		if inEnvironment {
			s.Kea.TLSNames = tlsFieldsAndVariables
		}
		if s.Kea.Username == "" {
			s.Kea.LoginHint = "no login was sent: set spec.credentials"
			if inEnvironment {
				s.Kea.LoginHint += ", or KEA_BASIC_AUTH_USERNAME and KEA_BASIC_AUTH_PASSWORD"
			}
		}
	}
}

// unusedProxy returns a hint for connection errors if the environment sets a proxy for the server,
// and "" otherwise. The hint omits the proxy's URL, which may contain a password.
func unusedProxy(server string) string {
	u, err := url.Parse(server)
	if err != nil {
		return "" // The Kea client reports the invalid URL.
	}
	if proxy, err := httpproxy.FromEnvironment().ProxyFunc()(u); proxy == nil || err != nil {
		return ""
	}
	name := strings.ToUpper(u.Scheme) + "_PROXY"
	if os.Getenv(name) == "" {
		name = strings.ToLower(name)
	}
	return fmt.Sprintf("%s sets a proxy for this server, but the provider uses it only with the flag --use-proxy-from-environment", name)
}

// restrict sets the server's error if its host is not allowed, and installs the check of its
// resolved addresses.
func (h AllowedHosts) restrict(s *servers.ServerConfig) {
	u, err := url.Parse(s.Kea.URL)
	if err != nil {
		return // The Kea client reports the invalid URL.
	}
	host := u.Hostname()
	if !h.MayAllow(host) {
		s.Err = &kea.ForbiddenError{Reason: fmt.Sprintf("a ProviderConfig may not connect to the host %s: %s", host, askToList)}
	}
	s.Kea.CheckAddress = func(a netip.Addr) error {
		if h.Allows(host, a) {
			return nil
		}
		return &kea.ForbiddenError{Reason: fmt.Sprintf("the host %s resolves to an address that a ProviderConfig may not connect to: %s", host, askToList)}
	}
}

// SendsPasswordInClear reports whether a password is sent to a remote server over plain HTTP.
func (n DialSettings) SendsPasswordInClear(spec *v1alpha1.ProviderConfigSpec, server *v1alpha1.Server) bool {
	if !n.hasLogin(credentialsOf(spec, server)) {
		return false
	}
	u, err := url.Parse(server.URL)
	if err != nil || u.Scheme != "http" {
		return false
	}
	return !isLoopback(u.Hostname())
}

// hasLogin reports whether credentials provide a user name and a password.
func (n DialSettings) hasLogin(c *v1alpha1.Credentials) bool {
	if usesEnvironment(c) {
		return n.Environment.Username != ""
	}
	return c.Source == xpv2.CredentialsSourceSecret
}

// isLoopback reports whether a host is localhost or a loopback address.
func isLoopback(host string) bool {
	if strings.EqualFold(host, "localhost") {
		return true
	}
	a, err := netip.ParseAddr(host)
	return err == nil && a.IsLoopback()
}

// AllowedHosts is the allowlist of hosts for namespaced ProviderConfigs. The zero value allows no
// host.
type AllowedHosts struct {
	all bool
	// names are host names. A name with a leading dot matches all subdomains.
	names    []string
	prefixes []netip.Prefix
}

// localAddresses reach services of the provider's own pod or node, such as cloud metadata endpoints
// that hand out credentials. They must be allowed by address or prefix: "*" and host names do not
// allow them.
var localAddresses = []netip.Prefix{
	netip.MustParsePrefix("0.0.0.0/8"), // this host; 0.0.0.0 connects to loopback
	netip.MustParsePrefix("127.0.0.0/8"),
	netip.MustParsePrefix("169.254.0.0/16"),     // link-local, including most clouds' metadata
	netip.MustParsePrefix("100.100.100.200/32"), // Alibaba Cloud metadata
	netip.MustParsePrefix("168.63.129.16/32"),   // Azure platform services
	netip.MustParsePrefix("192.0.0.192/32"),     // Oracle Cloud metadata
	netip.MustParsePrefix("::/127"),             // unspecified address and loopback
	netip.MustParsePrefix("fe80::/10"),          // link-local
	netip.MustParsePrefix("fd00:ec2::/32"),      // AWS metadata and pod credentials
	netip.MustParsePrefix("fd20:ce::254/128"),   // Google Cloud metadata
	netip.MustParsePrefix("64:ff9b:1::/48"),     // local-use NAT64 (RFC 8215), which can map to any of these
}

// nat64 embeds IPv4 addresses in the last four bytes (RFC 6052).
var nat64 = netip.MustParsePrefix("64:ff9b::/96")

// ParseAllowedHosts parses host patterns. A pattern is "*" for all hosts, a host name,
// "*.example.com" for all subdomains, an IP address or a CIDR prefix.
func ParseAllowedHosts(patterns []string) (AllowedHosts, error) {
	var h AllowedHosts
	for _, p := range patterns {
		p = canonicalHost(strings.TrimSpace(p))
		prefix, err := parsePrefix(p)
		name, wild := strings.CutPrefix(p, "*.")
		switch {
		case p == "*":
			h.all = true
		case err == nil:
			h.prefixes = append(h.prefixes, prefix)
		case len(validation.IsDNS1123Subdomain(name)) > 0:
			return AllowedHosts{}, fmt.Errorf("cannot use the host pattern %q: use *, a host name, *.example.com, an IP address, or a CIDR prefix such as 10.0.0.0/8", p)
		case wild:
			h.names = append(h.names, "."+name)
		default:
			h.names = append(h.names, name)
		}
	}
	return h, nil
}

func parsePrefix(s string) (netip.Prefix, error) {
	if a, err := netip.ParseAddr(s); err == nil {
		a = plainAddr(a)
		return netip.PrefixFrom(a, a.BitLen()), nil
	}
	p, err := netip.ParsePrefix(s)
	if err != nil {
		return p, fmt.Errorf("cannot read the prefix: %w", err)
	}
	return p.Masked(), nil
}

// canonicalHost normalizes a host name for comparison.
func canonicalHost(s string) string { return strings.TrimSuffix(strings.ToLower(s), ".") }

// plainAddr removes the zone from an address, and converts IPv4-mapped and NAT64 addresses to IPv4.
func plainAddr(a netip.Addr) netip.Addr {
	a = a.Unmap().WithZone("")
	if nat64.Contains(a) {
		b := a.As16()
		a = netip.AddrFrom4([4]byte(b[12:]))
	}
	return a
}

// Allows reports whether the provider may connect to a, which is an address of host.
func (h AllowedHosts) Allows(host string, a netip.Addr) bool {
	a = plainAddr(a)
	contains := func(p netip.Prefix) bool { return p.Contains(a) }
	switch {
	case slices.ContainsFunc(h.prefixes, contains):
		return true
	case slices.ContainsFunc(localAddresses, contains):
		return false
	default:
		return h.allowsName(host)
	}
}

// MayAllow reports whether a host can be allowed, judging by its name alone. If the list contains
// prefixes, every name passes, and Allows decides once the name is resolved.
func (h AllowedHosts) MayAllow(host string) bool {
	if a, err := netip.ParseAddr(host); err == nil {
		return h.Allows(host, a)
	}
	return h.allowsName(host) || len(h.prefixes) > 0
}

func (h AllowedHosts) allowsName(host string) bool {
	host = canonicalHost(host)
	return h.all || slices.ContainsFunc(h.names, func(n string) bool {
		if strings.HasPrefix(n, ".") {
			return strings.HasSuffix(host, n)
		}
		return host == n
	})
}
