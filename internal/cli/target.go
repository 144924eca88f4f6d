// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"cmp"
	"context"
	"errors"
	"os"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/connection/environment"
	"github.com/vitistack/provider-kea/internal/controller/providerconfig"
)

// targetFlags select the Kea servers of doctor, explain, import, lease, list and plan.
type targetFlags struct {
	KeaURL         []string `group:"servers" name:"kea-url" sep:"none" placeholder:"URL" help:"URL of a kea-dhcp4 server's control socket: http://, https:// or unix:///path. Repeat the flag for each server. The default is the servers in the KEA_* variables, or else in ClusterProviderConfig/default."`
	KeaDHCP6URL    []string `group:"servers" name:"kea-dhcp6-url" sep:"none" placeholder:"URL" help:"URL of a kea-dhcp6 server's control socket. Repeat the flag for each server. Replaces KEA_DHCP6_URL."`
	ProviderConfig string   `group:"servers" placeholder:"KIND/[NAMESPACE/]NAME" help:"Read the servers and their credentials from a provider configuration in the cluster: ClusterProviderConfig/name or ProviderConfig/namespace/name."`

	Login   loginFlags `embed:""`
	Network DialFlags  `embed:""`
}

// clusterUse says whether a command needs a cluster.
type clusterUse bool

const (
	// clusterIfNamed uses no cluster for the servers of flags or variables, except with --kubeconfig or --context.
	clusterIfNamed clusterUse = false
	// clusterAlways uses a cluster in any case.
	clusterAlways clusterUse = true
)

// resolve returns the servers that the flags and variables select. It sends no command to Kea.
func (f *targetFlags) resolve(ctx context.Context, use clusterUse) (*connection.CommandTarget, error) {
	t, err := f.selectTarget(ctx, use)
	if err != nil {
		return nil, err
	}
	for _, daemon := range t.Daemons() {
		daemon.Servers.LeaseCommand = f.leaseCommand()
	}
	return t, nil
}

func (f *targetFlags) selectTarget(ctx context.Context, use clusterUse) (*connection.CommandTarget, error) {
	if f.selectedConfig() != "" {
		return f.resolveStored(ctx, use)
	}
	settings, network, err := f.parseSettings(f.connectionFlags())
	if err != nil {
		return nil, err
	}
	t := &connection.CommandTarget{Ref: connection.DefaultRef, Spec: settings.Spec(), Network: network}
	if err := resolveUnstored(ctx, t, use); err != nil {
		return nil, err
	}
	nameFlagsInHints(t)
	return t, nil
}

// selectedConfig returns the path of the provider configuration that contains the servers, or "" if flags or variables
// name the servers.
func (f *targetFlags) selectedConfig() string {
	if len(f.KeaURL) > 0 || environment.NamesServers(os.Getenv) {
		return f.ProviderConfig
	}
	return cmp.Or(f.ProviderConfig, connection.DefaultRef.Path())
}

// parseSettings combines the variables with the flags.
func (f *targetFlags) parseSettings(flags environment.Flags) (environment.Settings, connection.DialSettings, error) {
	settings, err := environment.ParseWithFlags(os.Getenv, connection.ReadSecretFile, flags)
	if err != nil {
		return settings, connection.DialSettings{}, err
	}
	if err := checkSettings(settings); err != nil {
		return settings, connection.DialSettings{}, flags.Rename(os.Getenv, err)
	}
	for _, ignored := range settings.IgnoredConnectionSettings() {
		notef("Ignoring %s because %s.", ignored.Name, ignored.Reason)
	}
	network, err := f.Network.Parse(settings.Connection)
	return settings, network, err
}

func (f *targetFlags) connectionFlags() environment.Flags {
	flags := f.Login.connectionFlags()
	flags.URLs = f.KeaURL
	flags.DHCP6URLs = f.KeaDHCP6URL
	return flags
}

// resolveUnstored resolves a target whose servers come from flags or variables.
func resolveUnstored(ctx context.Context, t *connection.CommandTarget, use clusterUse) error {
	isClusterNamed := kubeconfigPath() != "" || kubeContext != ""
	if use == clusterAlways || isClusterNamed {
		kube, err := newClient()
		if err != nil {
			return err
		}
		return providerconfig.ResolveTarget(ctx, kube, t)
	}
	if t.Network.Environment.TLSSecret.Name != "" {
		return errors.New("KEA_TLS_SECRET_NAME names a Secret, which requires a cluster: add --kubeconfig FILE, or unset the variable and use --ca-file, --cert-file and --key-file")
	}
	t.Resolve("", connection.Secrets{})
	return nil
}

// nameFlagsInHints makes connection errors name flags instead of a provider configuration's fields.
func nameFlagsInHints(t *connection.CommandTarget) {
	if t.DHCP6 != nil {
		nameFlagsInHints(t.DHCP6)
	}
	for i := range t.Servers.Servers {
		c := &t.Servers.Servers[i].Kea
		c.TLSNames.CA = "--ca-file"
		c.TLSNames.ServerName = "--tls-server-name"
		c.TLSNames.ClientCertificate = "--cert-file and --key-file"
		switch {
		case c.Username == "":
			c.LoginHint = "no login was sent: add --username, and add --password-file or set KEA_BASIC_AUTH_PASSWORD"
		case c.Password == "":
			c.LoginHint = "no password was given: add --password-file or set KEA_BASIC_AUTH_PASSWORD"
		}
	}
}
