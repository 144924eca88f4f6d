// SPDX-License-Identifier: Apache-2.0

// Command provider runs provider-kea, a Crossplane provider that manages DHCPv4 host reservations
// and subnets in ISC Kea.
package main

import (
	"fmt"
	"os"
	"runtime"

	"github.com/alecthomas/kong"
	ctrl "sigs.k8s.io/controller-runtime"
)

type cli struct {
	Kubeconfig  kubeconfigFlag   `placeholder:"FILE" help:"Path of the kubeconfig file. The default is KUBECONFIG, then the pod's service account, then ~/.kube/config."`
	ShowVersion kong.VersionFlag `name:"version" help:"Print the version and exit."`

	Start   startCommand   `cmd:"" default:"withargs" help:"Run the controllers (the default)."`
	Orphans orphansCommand `cmd:"" help:"List the reservations or subnets in Kea whose owning resource no longer exists. Changes nothing."`
	Version versionCommand `cmd:"" help:"Print the version and exit."`

	Helm helmCommands `embed:""`
}

type versionCommand struct{}

// Run prints the versions of the provider and of Go.
func (versionCommand) Run() error {
	_, err := fmt.Fprintln(os.Stdout, versionLine())
	return err
}

func versionLine() string { return "provider-kea " + programVersion() + " " + runtime.Version() }

func main() {
	if err := prepareEnvironment(); err != nil {
		fmt.Fprintln(os.Stderr, "provider: error:", err)
		os.Exit(1)
	}
	ctx := kong.Parse(&cli{},
		kong.Vars{"version": versionLine()},
		kong.Name("provider"),
		kong.Description("A Crossplane provider that manages DHCPv4 host reservations and subnets in ISC Kea.\n\n"+
			"Configure the Kea servers with a ClusterProviderConfig, or with KEA_URL and the other environment variables in docs/kea-operator.md."),
		kong.ShortUsageOnError(),
		kong.BindToProvider(ctrl.SetupSignalHandler),
	)
	ctx.FatalIfErrorf(ctx.Run())
}
