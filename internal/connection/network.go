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

// Network has the settings of the provider's operators for connections to Kea.
type Network struct {
	// TenantHosts limits the hosts that a ProviderConfig may name. A ClusterProviderConfig may name any.
	TenantHosts AllowedHosts
	// Proxy sends commands through the proxy that the environment names.
	Proxy bool
	// MayWrite, if set, is called before each command that changes something; see kea.Config.
	MayWrite func() error
	// Environment contains the servers and credentials from the KEA_* variables.
	Environment Environment
}

const askToList = "use one that is allowed, or ask the platform's operators to list it in the provider's flag --allowed-kea-hosts"

// Apply sets the network settings of a provider configuration's servers. A host that is not allowed is refused by its
// URL, and again by each address that its name resolves to when a connection is made.
func (n Network) Apply(ref Ref, cfg *servers.Config) {
	cfg.Servers = slices.Clone(cfg.Servers)
	for i := range cfg.Servers {
		s := &cfg.Servers[i]
		s.Kea.Proxy, s.Kea.MayWrite = n.Proxy, n.MayWrite
		if !n.Proxy {
			s.Kea.Advice = unusedProxy(s.Kea.URL)
		}
		if ref.Namespace != "" {
			n.TenantHosts.restrict(s)
		}
		inEnvironment := ref.Namespace == "" && slices.Contains(n.Environment.URLs, s.Kea.URL)
		s.Kea.DisableKeepAlives = inEnvironment && n.Environment.DisableKeepAlives
		if s.Kea.Username == "" {
			s.Kea.LoginHint = "no login was sent: set spec.credentials"
			if inEnvironment {
				s.Kea.LoginHint += ", or KEA_BASIC_AUTH_USERNAME and KEA_BASIC_AUTH_PASSWORD"
			}
		}
	}
}

// unusedProxy returns a hint that the environment names a proxy for a server and that the proxy is not used; "" if it
// names none. The hint leaves out the proxy's URL, which may contain a password.
func unusedProxy(server string) string {
	u, err := url.Parse(server)
	if err != nil {
		return "" // The client refuses it.
	}
	if proxy, err := httpproxy.FromEnvironment().ProxyFunc()(u); proxy == nil || err != nil {
		return ""
	}
	name := strings.ToUpper(u.Scheme) + "_PROXY"
	if os.Getenv(name) == "" {
		name = strings.ToLower(name)
	}
	return fmt.Sprintf("%s names a proxy for it, which is used only with the provider's flag --use-proxy-from-environment", name)
}

// restrict refuses a server, or its addresses, unless they are allowed.
func (h AllowedHosts) restrict(s *servers.ServerConfig) {
	u, err := url.Parse(s.Kea.URL)
	if err != nil {
		return // The client refuses it.
	}
	host := u.Hostname()
	if !h.MayAllow(host) {
		s.Err = &kea.ForbiddenError{Reason: fmt.Sprintf("a ProviderConfig may not lead to the host %s: %s", host, askToList)}
	}
	s.Kea.CheckAddress = func(a netip.Addr) error {
		if h.Allows(host, a) {
			return nil
		}
		return &kea.ForbiddenError{Reason: fmt.Sprintf("the host %s has an address that a ProviderConfig may not lead to: %s", host, askToList)}
	}
}

// SendsPasswordInClear reports whether a password is sent to a server on another machine over plain http.
func (n Network) SendsPasswordInClear(spec *v1alpha1.ProviderConfigSpec, server *v1alpha1.Server) bool {
	c := credentialsOf(spec, server)
	hasLogin := c.Source == xpv2.CredentialsSourceSecret || usesEnvironment(c) && n.Environment.Username != ""
	u, err := url.Parse(server.URL)
	if err != nil || u.Scheme != "http" || !hasLogin {
		return false
	}
	a, err := netip.ParseAddr(u.Hostname())
	return !strings.EqualFold(u.Hostname(), "localhost") && (err != nil || !a.IsLoopback())
}

// AllowedHosts are the hosts that the ProviderConfigs of tenants may name. The zero value allows none.
type AllowedHosts struct {
	all bool
	// names are host names. A name with a leading dot stands for all names that end with it.
	names    []string
	prefixes []netip.Prefix
}

// localAddresses are allowed only if an address or a prefix lists them; "*" and names do not allow them. They lead to
// services for the provider's own pod or node, such as cloud metadata, which contains credentials.
var localAddresses = []netip.Prefix{
	netip.MustParsePrefix("0.0.0.0/8"), // this host; 0.0.0.0 leads to its loopback
	netip.MustParsePrefix("127.0.0.0/8"),
	netip.MustParsePrefix("169.254.0.0/16"),     // link-local, and the metadata of most clouds
	netip.MustParsePrefix("100.100.100.200/32"), // metadata of Alibaba Cloud
	netip.MustParsePrefix("168.63.129.16/32"),   // of Azure's virtual machines
	netip.MustParsePrefix("192.0.0.192/32"),     // metadata of Oracle Cloud
	netip.MustParsePrefix("::/127"),             // this host, and its loopback
	netip.MustParsePrefix("fe80::/10"),          // link-local
	netip.MustParsePrefix("fd00:ec2::/32"),      // metadata of AWS, and the credentials of its pods
	netip.MustParsePrefix("fd20:ce::254/128"),   // metadata of Google Cloud
	netip.MustParsePrefix("64:ff9b:1::/48"),     // any of these in a network's own NAT64 (RFC 8215)
}

// nat64 embeds IPv4 addresses in the last four bytes (RFC 6052).
var nat64 = netip.MustParsePrefix("64:ff9b::/96")

// ParseAllowedHosts parses patterns: "*" for all hosts, a host name, "*.example.com" for all names below it, an
// address, or a prefix of addresses.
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
			return AllowedHosts{}, fmt.Errorf("cannot use the host pattern %q: write *, a name, *.example.com, an address, or a prefix such as 10.0.0.0/8", p)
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

// canonicalHost returns a host name in the form for comparisons.
func canonicalHost(s string) string { return strings.TrimSuffix(strings.ToLower(s), ".") }

// plainAddr returns an address in its simplest form: IPv4 where possible, without a zone.
func plainAddr(a netip.Addr) netip.Addr {
	a = a.Unmap().WithZone("")
	if nat64.Contains(a) {
		b := a.As16()
		a = netip.AddrFrom4([4]byte(b[12:]))
	}
	return a
}

// Allows reports whether a connection to one of a host's addresses may be made.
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

// MayAllow reports whether some address of a host may be allowed. If prefixes are listed, that is decided for each
// address of a name.
func (h AllowedHosts) MayAllow(host string) bool {
	if a, err := netip.ParseAddr(host); err == nil {
		return h.Allows(host, a)
	}
	return h.allowsName(host) || len(h.prefixes) > 0
}

func (h AllowedHosts) allowsName(host string) bool {
	host = canonicalHost(host)
	return h.all || slices.ContainsFunc(h.names, func(n string) bool {
		return host == n || strings.HasPrefix(n, ".") && strings.HasSuffix(host, n)
	})
}
