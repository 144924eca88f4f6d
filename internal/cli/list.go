// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"context"
	"errors"
	"io"
	"os"
	"time"

	"github.com/vitistack/provider-kea/internal/cli/list"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// ListCommand lists the reserved and leased addresses, or the subnets.
type ListCommand struct {
	Table  string   `arg:"" optional:"" name:"addresses|subnets" enum:"addresses,subnets" default:"addresses" help:"What to list. The default is addresses."`
	Subnet []string `placeholder:"PREFIX|ID" help:"List only this subnet. Repeat the flag for several subnets."`

	WithoutReservation bool `xor:"filter" help:"List only the leases that have no reservation."`
	WithoutLease       bool `xor:"filter" help:"List only the reservations that have no lease."`

	Target targetFlags `embed:""`
	Output outputFlags `embed:""`
}

// Run prints the table to standard output, and its notes to standard error.
func (c *ListCommand) Run(ctx context.Context, kinds lifecycle.Kinds) error {
	listsSubnets := c.Table == "subnets"
	if listsSubnets && (c.WithoutReservation || c.WithoutLease) {
		return errors.New("--without-reservation and --without-lease select addresses: omit the flag, or the argument subnets")
	}
	subnets, err := parseSubnetFlags(c.Subnet)
	if err != nil {
		return err
	}
	filter := list.Filter{Subnets: subnets, WithoutReservation: c.WithoutReservation, WithoutLease: c.WithoutLease}
	sources, err := c.read(ctx, kinds)
	if err != nil {
		return err
	}
	if listsSubnets {
		report, err := list.Subnets(sources, filter, time.Now())
		if err != nil {
			return err
		}
		return c.print(report, len(report.Subnets), report.Status)
	}
	report, err := list.Addresses(sources, filter, time.Now())
	if err != nil {
		return err
	}
	return c.print(report, len(report.Addresses), report.Status)
}

func (c *ListCommand) read(ctx context.Context, kinds lifecycle.Kinds) (out []*list.Source, _ error) {
	t, err := c.Target.resolve(ctx, clusterIfNamed)
	if err != nil {
		return nil, err
	}
	for _, target := range t.Daemons() {
		set, err := readAnyKea(ctx, target)
		if err != nil {
			return nil, err
		}
		out = append(out, list.NewSource(kinds, set))
		set.Close()
	}
	return out, nil
}

type listReport interface {
	Print(to io.Writer) error
	PrintJSON(to io.Writer) error
}

func (c *ListCommand) print(report listReport, rows int, status list.Status) error {
	write := report.Print
	if c.Output.isJSON() {
		write = report.PrintJSON
	}
	if err := write(os.Stdout); err != nil {
		return err
	}
	for _, note := range status.Notes {
		notef("%s", note)
	}
	if !status.Complete {
		return statusIncomplete
	}
	if rows == 0 {
		notef("No %s were found.", c.Table)
	}
	return nil
}
