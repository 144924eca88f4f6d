// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"slices"
	"strconv"

	kerrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/vitistack/provider-kea/internal/cli/lease"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
)

// LeaseCommand contains the only commands that write to Kea.
type LeaseCommand struct {
	Delete leaseDeleteCommand `cmd:"" example:"lease delete 10.1.20.15 --dry-run" help:"Delete leases and their DNS records on every selected server. Writes to Kea."`
	Move   leaseMoveCommand   `cmd:"" example:"lease move 71 10.70.0.0/23 --dry-run" help:"Move the leases of a deleted subnet into the subnet that has replaced it, on every selected server. A client with a lease in both subnets keeps the newer lease. Writes to Kea."`
}

type leaseFlags struct {
	DryRun bool `help:"Print the changes without making them."`
}

type leaseDeleteCommand struct {
	Addresses []string `arg:"" name:"address" help:"Leased IPv4 or IPv6 address, or delegated prefix such as 2001:db8:100::/56."`

	Flags  leaseFlags  `embed:""`
	Target targetFlags `embed:""`
}

// Run prints a line for each address and server.
func (c *leaseDeleteCommand) Run(ctx context.Context) error {
	subjects, err := lease.ParseSubjects(c.Addresses)
	if err != nil {
		return err
	}
	var families []kea.Family
	for _, s := range subjects {
		families = append(families, s.Family())
	}
	run, err := c.Flags.newRun(ctx, &c.Target, families)
	if err != nil {
		return err
	}
	return run.Delete(ctx, subjects)
}

type leaseMoveCommand struct {
	OldID  string `arg:"" name:"old-id" help:"ID of the deleted subnet."`
	Prefix string `arg:"" help:"Prefix of the subnet that has replaced it."`

	Flags  leaseFlags  `embed:""`
	Target targetFlags `embed:""`
}

// Run prints a line for each lease and server.
func (c *leaseMoveCommand) Run(ctx context.Context) error {
	oldID, err := strconv.ParseUint(c.OldID, 10, 32)
	if err != nil || oldID == 0 {
		return fmt.Errorf("%q is not a subnet ID: give the number of the deleted subnet, such as 71", c.OldID)
	}
	prefix, err := netip.ParsePrefix(c.Prefix)
	if err != nil {
		return fmt.Errorf("%q is not a prefix: give the prefix of the remaining subnet, such as 10.70.0.0/23", c.Prefix)
	}
	run, err := c.Flags.newRun(ctx, &c.Target, []kea.Family{kea.FamilyOf(prefix.Addr())})
	if err != nil {
		return err
	}
	return run.Move(ctx, uint32(oldID), prefix.Masked())
}

// newRun selects the servers of some families. It sends no command to Kea.
func (f leaseFlags) newRun(ctx context.Context, flags *targetFlags, families []kea.Family) (lease.Run, error) {
	t, err := flags.resolve(ctx, clusterIfNamed)
	if kerrors.IsForbidden(err) {
		return lease.Run{}, fmt.Errorf("%w: changing leases requires Kea's credentials, so ask an administrator to run this command", err)
	}
	if err != nil {
		return lease.Run{}, err
	}
	if slices.Contains(families, kea.DHCPv6) && t.DHCP6 == nil {
		return lease.Run{}, errors.New("cannot change IPv6 leases without a kea-dhcp6 server: add --kea-dhcp6-url URL, or select a provider configuration with spec.dhcp6")
	}
	run := lease.Run{DryRun: f.DryRun, Printer: newLeasePrinter()}
	for _, daemon := range t.Daemons() {
		if slices.Contains(families, daemon.Family) {
			run.Servers = append(run.Servers, f.newServers(daemon)...)
		}
	}
	return run, nil
}

// newServers creates the only clients of the commands that can write (TestOnlyLeaseCreatesClients).
func (f leaseFlags) newServers(t *connection.CommandTarget) (out []lease.Server) {
	for _, config := range t.Servers.Servers {
		s := lease.Server{Name: config.Name, Family: t.Family, Err: config.Err}
		if s.Err == nil {
			config.Kea.ReadOnly = f.DryRun
			config.Kea.AllowSocket = !t.Stored
			s.Client, s.Err = kea.NewClient(config.Kea)
		}
		out = append(out, s)
	}
	return out
}

func newLeasePrinter() *lease.Printer {
	return &lease.Printer{
		Out:      os.Stdout,
		Fail:     func(err error) { notef("%s: error: %s", ProgramName(), kea.Printable(err.Error())) },
		Progress: newProgressLine().show,
	}
}
