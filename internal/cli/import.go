// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/vitistack/provider-kea/internal/cli/importer"
	"github.com/vitistack/provider-kea/internal/cli/plan"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers"
)

// ImportCommand prints manifests for the subnets and reservations in Kea.
type ImportCommand struct {
	Subnet    []string `placeholder:"PREFIX|ID" help:"Import only this subnet and its reservations. Repeat the flag for several subnets."`
	Namespace string   `short:"n" placeholder:"NAME" help:"Namespace of the resources. The default is the namespace of a ProviderConfig, or else none."`
	Manage    bool     `help:"Let the provider change and delete the imported objects. Without this flag, the resources only observe Kea."`
	Leases    bool     `help:"Also print a reservation for each active lease that has none. Requires --manage."`

	SelfContained  bool `help:"Copy inherited options, lifetimes and other settings into each subnet's manifest, for use with another Kea."`
	IncludeManaged bool `help:"Also export the objects that the provider manages, under the names of their resources. Use this if you have lost both the cluster and its backups."`

	ConfigRef string `placeholder:"KIND/NAME" help:"Provider configuration that the resources refer to. The default is --provider-config, or else ClusterProviderConfig/default."`
	Output    string `short:"o" enum:"yaml,json" default:"yaml" help:"Output format: yaml, or json for a List."`

	Target targetFlags `embed:""`
}

// Run prints the manifests to standard output, and everything that they lack to standard error.
func (c *ImportCommand) Run(ctx context.Context, kinds lifecycle.Kinds) error {
	if c.Leases && !c.Manage {
		return errors.New("cannot use --leases without --manage, because Kea has no reservation to observe for a lease: add --manage")
	}
	target, err := c.Target.resolve(ctx, clusterIfNamed)
	if err != nil {
		return err
	}
	options, err := c.options(target.Ref)
	if err != nil {
		return err
	}
	options.Kinds = kinds
	options.SelfContained = c.SelfContained
	options.IncludeManaged = c.IncludeManaged
	options.Leases = c.Leases
	isIPv6 := func(ref kea.SubnetRef) bool { return ref.Prefix.Addr().Is6() }
	if target.DHCP6 == nil && slices.ContainsFunc(options.Subnets, isIPv6) {
		return errors.New("cannot use an IPv6 prefix in --subnet without a kea-dhcp6 server: add --kea-dhcp6-url URL, or use a provider configuration with spec.dhcp6")
	}
	if target.Kube != nil {
		if options.Existing, err = existingResources(ctx, target, options); err != nil {
			return err
		}
	}
	var sets []*servers.Set
	serverCount := 0
	for _, t := range target.Daemons() {
		if !options.Covers(t.Family) {
			continue
		}
		set, err := readAnyKea(ctx, t)
		if err != nil {
			return err
		}
		defer set.Close()
		sets = append(sets, set)
		serverCount += len(set.All())
	}
	progress := newProgressLine()
	progress.show("Checking the subnets and reservations")
	result, err := importer.Import(ctx, sets, options)
	progress.clear()

	for _, unread := range result.Unread {
		notef("%s", kea.Printable(unread.Error()))
	}
	switch {
	case err != nil:
		return err
	case len(result.Unread) == serverCount:
		return fmt.Errorf("nothing was imported, because no server could be read: run %s doctor with the same servers", ProgramName())
	case c.Output == "json":
		err = result.WriteJSON(os.Stdout)
	default:
		err = result.WriteYAML(os.Stdout)
	}
	err = errors.Join(err, result.WriteNotes(os.Stderr))
	switch {
	case err != nil:
		return err
	case len(result.Unread) > 0:
		return fmt.Errorf("the import is incomplete, because %d of %d servers could not be read: run %s doctor with the same servers",
			len(result.Unread), serverCount, ProgramName())
	case result.Partial:
		return errors.New("the import is incomplete, because the hosts-database could not be read: load " + kea.HookHostCmds + " in Kea")
	case result.Unparsable > 0:
		return errors.New("the import is incomplete, because some reservations or leases could not be read: see the lines that begin with skipped")
	default:
		return nil
	}
}

// existingResources returns the cluster's resources that use the provider configuration that is read,
// or the one that the manifests refer to.
func existingResources(ctx context.Context, t *connection.CommandTarget, o importer.Options) (out []lifecycle.Resource, _ error) {
	LimitGarbage()
	stored, err := plan.ReadResources(ctx, t, o.Kinds)
	if kerrors.IsForbidden(err) {
		notef("caution: objects without an ownership marker are imported even if a resource manages them: %s",
			kea.Printable(err.Error()))
		return nil, nil
	}
	referenced := connection.Ref{Kind: o.ProviderConfig.Kind, Name: o.ProviderConfig.Name}.In(o.Namespace)
	for _, r := range stored {
		ref := connection.RefOf(r)
		usesReadServers := t.Stored && ref == t.Ref
		if usesReadServers || ref == referenced {
			out = append(out, r)
		}
	}
	return out, err
}

// options returns the options that the flags select. read is the provider configuration of the
// servers.
func (c *ImportCommand) options(read connection.Ref) (importer.Options, error) {
	o := importer.Options{
		Namespace:      c.Namespace,
		Manage:         c.Manage,
		ProviderConfig: xpv2.ProviderConfigReference{Kind: read.Kind, Name: read.Name},
	}
	if c.Namespace != "" && len(validation.IsDNS1123Label(c.Namespace)) > 0 {
		return o, fmt.Errorf("cannot use --namespace %q: write up to 63 lowercase letters, digits and hyphens, such as dhcp", c.Namespace)
	}
	switch {
	case c.ConfigRef != "":
		ref, err := connection.ParseRef(c.ConfigRef)
		if err != nil {
			return o, fmt.Errorf("cannot use --config-ref %q: %w", c.ConfigRef, err)
		}
		o.ProviderConfig = xpv2.ProviderConfigReference{Kind: ref.Kind, Name: ref.Name}
	case read.Namespace == "": // Every namespace can refer to a ClusterProviderConfig.
	case c.Namespace == "":
		o.Namespace = read.Namespace
	case c.Namespace != read.Namespace:
		return o, fmt.Errorf("resources in namespace %s cannot use %s: omit --namespace, or name another provider configuration with --config-ref",
			c.Namespace, read.Path())
	}
	var err error
	o.Subnets, err = parseSubnetFlags(c.Subnet)
	return o, err
}
