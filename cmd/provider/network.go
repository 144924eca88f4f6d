// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"

	"github.com/vitistack/provider-kea/internal/connection"
)

// networkFlags are the flags for connections to Kea servers.
type networkFlags struct {
	AllowedKeaHosts []string `default:"*" env:"ALLOWED_KEA_HOSTS" help:"Comma-separated list of the hosts that namespaced ProviderConfigs may connect to. An entry is *, a host name, *.example.com, an IP address or a CIDR prefix. Loopback, link-local and cloud metadata addresses are blocked, even with *, unless you list them by address or prefix. ClusterProviderConfigs are not restricted."`
	UseProxy        bool     `name:"use-proxy-from-environment" env:"USE_PROXY_FROM_ENVIRONMENT" help:"Connect to Kea through the proxy set in HTTP_PROXY, HTTPS_PROXY and NO_PROXY. The proxy resolves host names, so it must block the addresses that tenants are not allowed to reach."`
}

func (f *networkFlags) parse(env connection.Environment) (connection.Network, error) {
	hosts, err := connection.ParseAllowedHosts(f.AllowedKeaHosts)
	if err != nil {
		return connection.Network{}, fmt.Errorf("cannot use --allowed-kea-hosts: %w", err)
	}
	return connection.Network{TenantHosts: hosts, Proxy: f.UseProxy, Environment: env}, nil
}
