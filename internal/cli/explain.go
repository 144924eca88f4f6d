// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"context"
	"errors"
	"os"

	"github.com/vitistack/provider-kea/internal/cli/explain"
	"github.com/vitistack/provider-kea/internal/cli/plan"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/connection/environment"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers"
)

// ExplainCommand shows why a machine gets its address.
type ExplainCommand struct {
	Machine string   `arg:"" help:"MAC address, reserved or leased IP address, hostname, owner as NAMESPACE/NAME, or identifier as TYPE=VALUE with the type client-id, duid, circuit-id or flex-id."`
	Subnet  []string `placeholder:"PREFIX|ID" help:"Show what the machine gets in this subnet. Repeat the flag for several subnets. The default is the subnets of its reservations and leases."`

	Providers ProviderFlags `embed:""`
	Target    targetFlags   `embed:""`
	Output    outputFlags   `embed:""`
}

// Run prints the answer to standard output, and its notes to standard error.
func (c *ExplainCommand) Run(ctx context.Context, kinds lifecycle.Kinds) error {
	q, err := explain.ParseQuestion(c.Machine)
	if err != nil {
		return err
	}
	if q.Subnets, err = parseSubnetFlags(c.Subnet); err != nil {
		return err
	}
	t, err := c.Target.resolve(ctx, clusterIfNamed)
	if err != nil {
		return err
	}
	if q.Address.Is6() && t.DHCP6 == nil {
		return errors.New("cannot explain an IPv6 address without a kea-dhcp6 server: add --kea-dhcp6-url URL")
	}
	var sets []*servers.Set
	for _, target := range t.Daemons() {
		set, err := readAnyKea(ctx, target)
		if err != nil {
			return err
		}
		defer set.Close()
		sets = append(sets, set)
	}
	report, err := explain.Explain(kinds, sets, q)
	if err != nil {
		return err
	}
	if t.Kube != nil && !report.IsManaged() {
		if err := c.noteMachines(ctx, t, q, report); err != nil {
			return err
		}
	}
	if c.Output.isJSON() {
		err = printJSON(os.Stdout, report)
	} else {
		err = report.Print(os.Stdout)
	}
	for _, note := range report.Notes {
		notef("%s", note)
	}
	if t.Kube == nil && !report.IsManaged() {
		notef("No cluster was checked. If this machine has a NetworkConfiguration, add --kubeconfig FILE to see whether the provider skips it.")
	}
	if err == nil && !report.Complete {
		return statusIncomplete
	}
	return err
}

// noteMachines reads the NetworkConfigurations, and adds the notes about the machine. It fails only
// for an invalid flag, because the rest of the report needs no permission to read VitiStack's objects.
func (c *ExplainCommand) noteMachines(ctx context.Context, t *connection.CommandTarget, q explain.Question, report *explain.Report) error {
	stack, err := plan.ReadVitiStack(ctx, t.Kube)
	if err == nil {
		err = c.Providers.defaultToInstalled(ctx, t)
	}
	if err != nil {
		report.NoteUnreadMachines(err)
		return nil
	}
	policy, err := c.Providers.policy(environment.StrictDefaults(os.Getenv))
	if err != nil {
		return err
	}
	report.NoteMachines(q, stack, expand.Policy{AcceptedProviders: policy.AcceptedProviders, Strict: policy.StrictProvider})
	return nil
}
