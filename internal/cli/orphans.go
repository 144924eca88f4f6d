// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller/providerconfig"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// OrphansCommand lists the reservations or subnets in Kea whose resources no longer exist.
type OrphansCommand struct {
	ProviderConfig string `placeholder:"KIND/[NAMESPACE/]NAME" help:"Provider configuration to check: ClusterProviderConfig/name or ProviderConfig/namespace/name. The default is all of them."`
	Subnets        bool   `xor:"list" help:"List orphaned subnets instead of orphaned reservations."`
	Held           bool   `xor:"list" help:"List the reservations that spec.release.delay holds, with their time of release, instead of orphaned reservations."`

	Login   loginFlags `embed:""`
	Network DialFlags  `embed:""`
}

// Run prints a table of the orphans.
func (c *OrphansCommand) Run(ctx context.Context, kinds lifecycle.Kinds) error {
	only, err := c.ref()
	if err != nil {
		return err
	}
	settings, err := LoadSettings()
	if err != nil {
		return err
	}
	network, err := c.Network.Parse(settings.Connection)
	if err != nil {
		return err
	}
	kube, err := newClient()
	if err != nil {
		return err
	}
	lister := providerconfig.OrphanLister{Kube: kube, Network: network, Kinds: kinds}
	targets, err := lister.Targets(ctx, only)
	if err != nil {
		return err
	}
	if names := c.Login.connectionFlags().Names(); len(names) > 0 && !slices.ContainsFunc(targets, usesEnvironment) {
		return fmt.Errorf("cannot use %s, because each provider configuration has its own login and TLS settings: remove these flags",
			strings.Join(names, ", "))
	}
	orphans, err := lister.List(ctx, targets, c.resolve)
	return c.print(os.Stdout, os.Stderr, orphans, err)
}

// resolve applies the login flags only to the provider configurations that use the provider's environment.
func (c *OrphansCommand) resolve(ctx context.Context, kube client.Client, t *connection.CommandTarget) error {
	if !usesEnvironment(t) {
		return providerconfig.ResolveTarget(ctx, kube, t)
	}
	t.Kube = kube
	flags := targetFlags{Login: c.Login, Network: c.Network}
	return flags.resolveLogin(ctx, t)
}

// print writes one table to stdout, so that scripts can parse it, and any notes to stderr. listErr is
// the error that came with the orphans.
func (c *OrphansCommand) print(stdout, stderr io.Writer, orphans providerconfig.Orphans, listErr error) error {
	var note string
	subnetsComplete := listErr == nil && orphans.SubnetsErr == nil
	switch {
	case c.Held && len(orphans.Held) == 0 && listErr == nil:
		note = "No held reservations found."
	case c.Held:
		listErr = errors.Join(printOrphans(stdout, orphans.Held, withReleaseTime), listErr)
	case c.Subnets && len(orphans.Subnets) == 0 && subnetsComplete:
		note = "No orphaned subnets found."
	case c.Subnets:
		listErr = errors.Join(printOrphanSubnets(stdout, orphans.Subnets), listErr, orphans.SubnetsErr)
		note = "An orphaned subnet keeps serving its clients, and may have been left in Kea on purpose. Deleting it ends its leases."
	case len(orphans.Reservations) > 0 || listErr != nil:
		listErr = errors.Join(printOrphans(stdout, orphans.Reservations, withoutReleaseTime), listErr)
	case len(orphans.Subnets) == 0:
		note = "No orphans found."
	}
	if !c.Subnets && !c.Held {
		if len(orphans.Subnets) > 0 {
			note = "Kea has orphaned subnets. Add --subnets to list them."
		}
		if len(orphans.Held) > 0 {
			note = strings.TrimSpace(note + "\nKea has held reservations, which the provider will release. Add --held to list them.")
		}
	}
	if note == "" {
		return listErr
	}
	_, err := fmt.Fprintln(stderr, note)
	return errors.Join(listErr, err)
}

// ref returns the provider configuration in the flag; the zero Ref means all.
func (c *OrphansCommand) ref() (connection.Ref, error) { return parseConfigFlag(c.ProviderConfig) }

// releaseColumn selects whether a table of reservations has the column RELEASE-AT.
type releaseColumn bool

const (
	withoutReleaseTime releaseColumn = false
	withReleaseTime    releaseColumn = true
)

// printOrphans prints a table with a line for each reservation. The column KIND appears only if there
// are DHCPv6 orphans, so that scripts written for IPv4 keep working.
func printOrphans(to io.Writer, orphans []providerconfig.Orphan, release releaseColumn) error {
	w := tabwriter.NewWriter(to, 0, 0, 3, ' ', 0)
	showsKind := slices.ContainsFunc(orphans, func(o providerconfig.Orphan) bool { return o.Kind.Family == kea.DHCPv6 })
	optionalColumns := func(releaseAt, kind string) (text string) {
		if release == withReleaseTime {
			text += "\t" + releaseAt
		}
		if showsKind {
			text += "\t" + kind
		}
		return text
	}
	_, err := fmt.Fprintln(w, "PROVIDER-CONFIG\tNAMESPACE/NAME\tHW-ADDRESS\tADDRESS\tSUBNET-ID\tSERVER\tSTORE"+optionalColumns("RELEASE-AT", "KIND"))
	for _, o := range orphans {
		address := "-"
		if len(o.Addresses) > 0 {
			address = o.Addresses[0].String()
		}
		// Anyone who may write to Kea can choose the text of a marker.
		resource := kea.PrintableUpTo(o.Resource, maxResource)
		device := kea.Printable(o.Device.ExternalName())
		_, rowErr := fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%d\t%s\t%s%s\n",
			configName(o.Config), resource, device, address, o.SubnetID, o.Store.Server, o.Store.Place,
			optionalColumns(o.HeldUntil.UTC().Format(time.RFC3339), o.Kind.Name))
		err = errors.Join(err, rowErr)
	}
	if err = errors.Join(err, w.Flush()); err != nil {
		return fmt.Errorf("cannot print the orphans: %w", err)
	}
	return nil
}

// printOrphanSubnets prints a table with a line for each subnet on each server.
func printOrphanSubnets(to io.Writer, orphans []providerconfig.Orphan) error {
	w := tabwriter.NewWriter(to, 0, 0, 3, ' ', 0)
	_, err := fmt.Fprintln(w, "PROVIDER-CONFIG\tNAMESPACE/NAME\tSUBNET\tSUBNET-ID\tSERVER\tRESERVATIONS\tLEASES")
	for _, o := range orphans {
		_, rowErr := fmt.Fprintf(w, "%s\t%s\t%s\t%d\t%s\t%d\t%d\n",
			configName(o.Config), kea.PrintableUpTo(o.Resource, maxResource), o.Subnet.Prefix, o.SubnetID, o.Store.Server, o.Reservations, o.Leases)
		err = errors.Join(err, rowErr)
	}
	if err = errors.Join(err, w.Flush()); err != nil {
		return fmt.Errorf("cannot print the orphaned subnets: %w", err)
	}
	return nil
}

// maxResource is the length of the longest namespace and name, with the slash.
const maxResource = 63 + 1 + 253

// configName returns a provider configuration in the format of --provider-config.
func configName(ref connection.Ref) string {
	if ref.Namespace == "" {
		return ref.Kind + "/" + ref.Name
	}
	return ref.Kind + "/" + ref.Namespace + "/" + ref.Name
}
