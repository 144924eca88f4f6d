// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"context"
	"errors"
	"os"
	"slices"

	"github.com/vitistack/provider-kea/internal/cli/manifest"
	"github.com/vitistack/provider-kea/internal/cli/plan"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/connection/environment"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// PlanCommand shows what the provider would change in Kea.
type PlanCommand struct {
	Filename  []string `short:"f" sep:"none" placeholder:"FILE|DIR|-" help:"File or directory with manifests, or - for standard input. The flag can be repeated. Without it, the cluster's resources and NetworkConfigurations are planned."`
	Recursive bool     `short:"R" help:"Also read the subdirectories of a directory."`
	Namespace string   `short:"n" placeholder:"NAME" help:"Namespace of the manifests that do not set one. The default is the namespace of the kubeconfig context if a cluster is used, and otherwise default. Without -f, only this namespace is shown."`

	Prune  bool   `help:"Also plan the deletion of the managed resources that the files do not mention, in --namespace or else in all namespaces."`
	FailOn string `enum:"changes,blocked" default:"changes" help:"What causes exit status 1: changes for any pending change, or blocked for blocked resources only."`

	ShowAdoptions bool `help:"List every adoption. By default, one line counts the adoptions that only add an ownership marker, or also copy the object to another server."`

	EnableManagementPolicies bool `default:"true" negatable:"" env:"ENABLE_MANAGEMENT_POLICIES" help:"Honor spec.managementPolicies."`

	Composition CompositionFlags `embed:""`
	Target      targetFlags      `embed:""`
	Output      outputFlags      `embed:""`
}

// Run prints the plan.
func (c *PlanCommand) Run(ctx context.Context, kinds lifecycle.Kinds) error {
	use := clusterIfNamed
	makePlan := c.planFiles
	if len(c.Filename) == 0 {
		use = clusterAlways
		makePlan = c.planCluster
		if c.Recursive {
			return errors.New("cannot use -R without -f: add -f DIR")
		}
		if c.Prune {
			return errors.New("cannot use --prune without -f: name all your manifests with -f")
		}
	}
	t, err := c.Target.resolve(ctx, use)
	if err != nil {
		return err
	}
	o := plan.Options{Kinds: kinds, Config: t.Ref, ManagementPolicies: c.EnableManagementPolicies, Prune: c.Prune, Namespace: c.Namespace}
	if t.Kube != nil {
		LimitGarbage()
		if o.Cluster, err = plan.ReadCluster(ctx, t, kinds); err != nil {
			return err
		}
	}
	report, err := makePlan(ctx, t, o)
	if invalid, ok := errors.AsType[*manifest.InvalidError](err); ok {
		for _, p := range invalid.Problems[:min(len(invalid.Problems), maxProblems)] {
			notef("%s", kea.Printable(p.String()))
		}
	}
	if err != nil {
		return err
	}
	return c.print(report)
}

// planFiles reads the files before Kea, so that invalid input costs Kea nothing.
func (c *PlanCommand) planFiles(ctx context.Context, t *connection.CommandTarget, o plan.Options) (*plan.Report, error) {
	manifests, err := c.readFiles(o.Kinds, o.Cluster)
	if err != nil {
		return nil, err
	}
	isDHCPv6 := func(m manifest.Object) bool { return o.Kinds.Of(m.Resource).Info().Family == kea.DHCPv6 }
	if !c.Prune && !slices.ContainsFunc(manifests.Objects, isDHCPv6) {
		t.DHCP6 = nil // The plan must not depend on servers that it does not need.
	}
	return withServers(ctx, t, o, func(o plan.Options) (*plan.Report, error) { return plan.Files(ctx, o, manifests) })
}

func (c *PlanCommand) planCluster(ctx context.Context, t *connection.CommandTarget, o plan.Options) (*plan.Report, error) {
	if err := c.Composition.Providers.defaultToInstalled(ctx, t); err != nil {
		return nil, err
	}
	settings := environment.Settings{Connection: t.Network.Environment, StrictDefaults: environment.StrictDefaults(os.Getenv)}
	policy, err := c.Composition.Policy(settings)
	if err != nil {
		return nil, err
	}
	stack, err := plan.ReadVitiStack(ctx, t.Kube)
	if err != nil {
		return nil, err
	}
	return withServers(ctx, t, o, func(o plan.Options) (*plan.Report, error) {
		return plan.Resources(ctx, o, stack, policy, c.Namespace)
	})
}

// withServers reads Kea and makes a plan.
func withServers(ctx context.Context, t *connection.CommandTarget, o plan.Options, makePlan func(plan.Options) (*plan.Report, error)) (_ *plan.Report, err error) {
	if o.Servers, err = readTarget(ctx, t); err != nil {
		return nil, err
	}
	defer o.Servers.Close()
	if t.DHCP6 != nil {
		if o.Servers6, err = readTarget(ctx, t.DHCP6); err != nil {
			return nil, err
		}
		defer o.Servers6.Close()
	}
	line := newProgressLine()
	defer line.clear()
	line.show("Planning")
	return makePlan(o)
}

// maxProblems limits the problems that are printed, because one mistake in a template can repeat
// in every document.
const maxProblems = 50

func (c *PlanCommand) readFiles(kinds lifecycle.Kinds, cluster *plan.Cluster) (manifests manifest.Manifests, err error) {
	o := manifest.Options{
		Kinds:            kinds,
		Recursive:        c.Recursive,
		Stdin:            os.Stdin,
		Namespace:        c.Namespace,
		EnforceNamespace: c.Namespace != "",
	}
	if cluster != nil {
		o.Stored = cluster.Stored
		if o.Namespace, err = ContextNamespace(c.Namespace, "--namespace"); err != nil {
			return manifests, err
		}
	}
	line := newProgressLine()
	defer line.clear()
	line.show("Reading the manifests")
	return manifest.Read(c.Filename, o)
}

func (c *PlanCommand) print(report *plan.Report) (err error) {
	for _, note := range report.Notes {
		notef("%s", note)
	}
	if c.Output.isJSON() {
		err = printJSON(os.Stdout, report)
	} else {
		err = report.Print(os.Stdout, plan.PrintOptions{ShowAdoptions: c.ShowAdoptions})
	}
	switch {
	case err != nil:
		return err
	case !report.Complete:
		return statusIncomplete
	case report.Summary[plan.Blocked] > 0:
		return statusFindings
	case c.FailOn == "changes" && report.HasChanges():
		return statusFindings
	default:
		return nil
	}
}
