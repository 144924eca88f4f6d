// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/connection/environment"
	"github.com/vitistack/provider-kea/internal/controller/providerconfig"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
)

// resolveStored resolves a target whose servers come from a provider configuration in the cluster.
func (f *targetFlags) resolveStored(ctx context.Context, use clusterUse) (*connection.CommandTarget, error) {
	t, err := f.readConfig(ctx, use)
	if err != nil {
		return nil, err
	}
	return t, f.resolveLogin(ctx, t)
}

// resolveLogin gives the servers of a provider configuration their login and certificates.
func (f *targetFlags) resolveLogin(ctx context.Context, t *connection.CommandTarget) (err error) {
	flags := f.connectionFlags()
	takesFlags := usesEnvironment(t)
	switch {
	case takesFlags && !environment.NamesServers(os.Getenv):
		err = f.replaceEnvironment(t, flags)
	case takesFlags, len(flags.Names()) == 0:
		_, t.Network, err = f.parseSettings(flags)
	default:
		err = fmt.Errorf("cannot use %s, because %s has its own login and TLS settings: remove these flags, or name the servers with --kea-url",
			strings.Join(flags.Names(), ", "), t.Ref.Path())
	}
	if err != nil {
		return err
	}
	if err := providerconfig.ResolveTarget(ctx, t.Kube, t); err != nil {
		return err
	}
	if takesFlags {
		nameFlagsInHints(t)
	}
	return nil
}

func usesEnvironment(t *connection.CommandTarget) bool {
	return t.Ref.Namespace == "" && t.Spec.Credentials.Source == xpv2.CredentialsSourceEnvironment
}

// readConfig reads the provider configuration in --provider-config, or else the default.
func (f *targetFlags) readConfig(ctx context.Context, use clusterUse) (*connection.CommandTarget, error) {
	byDefault := f.ProviderConfig == ""
	if names := (environment.Flags{URLs: f.KeaURL, DHCP6URLs: f.KeaDHCP6URL}).Names(); len(names) > 0 {
		if byDefault {
			return nil, errors.New("no kea-dhcp4 server is selected for --kea-dhcp6-url: add --kea-url URL")
		}
		return nil, fmt.Errorf("cannot combine --provider-config with %s: the provider configuration contains the servers", strings.Join(names, ", "))
	}
	ref, err := parseConfigFlag(f.selectedConfig())
	if err != nil {
		return nil, err
	}
	kube, err := newClient()
	switch {
	case byDefault && use != clusterAlways && errors.Is(err, errNoCluster):
		return nil, errors.New("no Kea server is selected: add --kea-url URL, set KEA_URL, or add --kubeconfig FILE to use " + ref.Path())
	case err != nil:
		return nil, err
	case byDefault:
		notef("Using %s. To select other servers, add --provider-config or --kea-url.", ref.Path())
	}
	return providerconfig.ReadTarget(ctx, kube, ref)
}

// replaceEnvironment gives the servers of a provider configuration the user's login and certificates, because
// the provider's environment is available only in its pod.
func (f *targetFlags) replaceEnvironment(t *connection.CommandTarget, flags environment.Flags) error {
	urlOf := func(s v1alpha1.Server) string { return s.URL }
	flags.URLs = convert.Each(t.Spec.Servers, urlOf)
	if t.Spec.DHCP6 != nil {
		flags.DHCP6URLs = convert.Each(t.Spec.DHCP6.Servers, urlOf)
	}
	_, network, err := f.parseSettings(flags)
	if err != nil {
		return err
	}
	t.Spec.TLS = cmp.Or(network.Environment.TLS, t.Spec.TLS)
	network.Environment.TLS = t.Spec.TLS
	if !network.Environment.HasCredentials() {
		t.Spec.Credentials.Source = xpv2.CredentialsSourceNone // Kea's refusal then shows which flags are missing.
	}
	t.Network = network
	return nil
}

// parseConfigFlag parses the value of --provider-config. It returns the zero Ref for "".
func parseConfigFlag(value string) (connection.Ref, error) {
	if value == "" {
		return connection.Ref{}, nil
	}
	kind, name, _ := strings.Cut(value, "/")
	namespace := ""
	if kind == v1alpha1.ProviderConfigKind {
		namespace, name, _ = strings.Cut(name, "/")
	}
	ref, err := connection.ParseRef(kind + "/" + name)
	lacksNamespace := kind == v1alpha1.ProviderConfigKind && namespace == ""
	if err != nil || lacksNamespace {
		return connection.Ref{}, fmt.Errorf("cannot use --provider-config %q: write ClusterProviderConfig/<name> or ProviderConfig/<namespace>/<name>", value)
	}
	return ref.In(namespace), nil
}
