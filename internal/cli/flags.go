// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"fmt"
	"os"

	"k8s.io/utils/ptr"

	"github.com/vitistack/provider-kea/internal/cli/importer"
	"github.com/vitistack/provider-kea/internal/cli/manifest"
	"github.com/vitistack/provider-kea/internal/composition"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/connection/environment"
	"github.com/vitistack/provider-kea/internal/kea"
)

// CompositionFlags configure how VitiStack's objects are expanded into managed resources.
type CompositionFlags struct {
	Providers ProviderFlags `embed:""`

	ManageSubnets         *bool  `group:"vitistack" env:"MANAGE_SUBNETS" help:"Create a KeaSubnet for every NetworkNamespace that Kea serves, not only for those with the annotation kea.crossplane.io/subnet: managed. The default is true if KEA_URL, KEA_BASE_URL or KEA_HOST is set, and false otherwise."`
	DefaultProviderConfig string `group:"vitistack" default:"ClusterProviderConfig/default" env:"DEFAULT_PROVIDER_CONFIG" help:"Provider configuration, as Kind/name, for NetworkNamespaces without the annotation kea.crossplane.io/provider-config."`
}

// Policy returns the settings in effect. ManageSubnets defaults to true for users of kea-operator's
// variables, because kea-operator always creates missing subnets.
func (f CompositionFlags) Policy(settings environment.Settings) (composition.Policy, error) {
	ref, err := connection.ParseRef(f.DefaultProviderConfig)
	if err != nil {
		return composition.Policy{}, fmt.Errorf("cannot use --default-provider-config %q: %w", f.DefaultProviderConfig, err)
	}
	policy, err := f.Providers.policy(settings.StrictDefaults)
	if err != nil {
		return composition.Policy{}, err
	}
	policy.DefaultConfig = ref
	policy.ManageSubnets = ptr.Deref(f.ManageSubnets, settings.HasServers())
	return policy, nil
}

// DialFlags are the flags for connections to Kea servers.
type DialFlags struct {
	AllowedKeaHosts  []string `group:"network" default:"*" env:"ALLOWED_KEA_HOSTS" help:"Comma-separated list of the hosts that namespaced ProviderConfigs may connect to. An entry is *, a host name, *.example.com, an IP address or a CIDR prefix. Loopback, link-local and cloud metadata addresses are blocked, even with *, unless you list them by address or prefix. ClusterProviderConfigs are not restricted."`
	SecretNamespaces []string `group:"network" env:"SECRET_NAMESPACES" placeholder:"NAMESPACE" help:"Comma-separated list of the namespaces whose Secrets the provider reads. ProviderConfigs in other namespaces are refused, even if they name no Secret. The default is all namespaces."`
	UseProxy         bool     `group:"network" name:"use-proxy-from-environment" env:"USE_PROXY_FROM_ENVIRONMENT" help:"Connect to Kea through the proxy set in HTTP_PROXY, HTTPS_PROXY and NO_PROXY. The proxy resolves host names, so it must block the addresses that tenants are not allowed to reach."`
}

// Parse returns the settings for all connections.
func (f *DialFlags) Parse(env connection.Environment) (connection.DialSettings, error) {
	hosts, err := connection.ParseAllowedHosts(f.AllowedKeaHosts)
	if err != nil {
		return connection.DialSettings{}, fmt.Errorf("cannot use --allowed-kea-hosts: %w", err)
	}
	namespaces, err := connection.ParseSecretNamespaces(f.SecretNamespaces)
	if err != nil {
		return connection.DialSettings{}, fmt.Errorf("cannot use SECRET_NAMESPACES or --secret-namespaces: %w", err)
	}
	return connection.DialSettings{TenantHosts: hosts, SecretNamespaces: namespaces, Proxy: f.UseProxy, Environment: env}, nil
}

// parseSubnetFlags parses the values of --subnet.
func parseSubnetFlags(values []string) (out []kea.SubnetRef, _ error) {
	for _, text := range values {
		ref, err := importer.ParseSubnet(text)
		if err != nil {
			return nil, fmt.Errorf("cannot use --subnet: %w", err)
		}
		out = append(out, ref)
	}
	return out, nil
}

// LoadSettings parses the KEA_* variables, and checks the certificate files and the rules of the CRD.
func LoadSettings() (environment.Settings, error) {
	settings, err := environment.Parse(os.Getenv)
	if err != nil {
		return settings, err
	}
	return settings, checkSettings(settings)
}

// checkSettings runs the checks that need a file or a CRD.
func checkSettings(settings environment.Settings) error {
	if _, err := settings.Connection.ReadFiles(); err != nil {
		return err
	}
	// If the API server rejected a field, an existing ClusterProviderConfig would keep all its old settings.
	for _, variable := range []struct {
		name   string
		fields manifest.ConfigFields
	}{
		{"KEA_ACCESS", manifest.ConfigFields{Access: settings.Access}},
		{"KEA_SUBNET_TEMPLATE", manifest.ConfigFields{SubnetTemplate: settings.SubnetTemplate}},
		{"KEA_DHCP6_SUBNET_TEMPLATE", manifest.ConfigFields{DHCP6SubnetTemplate: settings.DHCP6SubnetTemplate}},
		{"KEA_FORMER_CLUSTER_UIDS", manifest.ConfigFields{FormerClusterUIDs: settings.FormerClusterUIDs}},
	} {
		if err := variable.fields.Validate(); err != nil {
			return fmt.Errorf("cannot use %s: %w", variable.name, err)
		}
	}
	return nil
}
