// SPDX-License-Identifier: Apache-2.0

package importer

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/convert"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
)

// Options control an import.
type Options struct {
	// Subnets limits the import to these subnets and their reservations. Nil means all subnets.
	Subnets []kea.SubnetRef
	// Namespace is the namespace of the manifests, or "" for none.
	Namespace      string
	ProviderConfig xpv2.ProviderConfigReference
	// Manage omits managementPolicies, which otherwise allows only Observe.
	Manage bool
	// Existing contains the cluster's resources that use the servers. Their objects are skipped.
	Existing []lifecycle.Resource
}

// Covers reports whether the selected subnets may belong to a family. An ID selects a subnet in both.
func (o Options) Covers(family kea.Family) bool {
	return o.Subnets == nil || slices.ContainsFunc(o.Subnets, func(ref kea.SubnetRef) bool {
		return !ref.Prefix.IsValid() || family.Has(ref.Prefix.Addr())
	})
}

// ParseSubnet parses a prefix, whose host bits it ignores, or a subnet ID.
func ParseSubnet(text string) (kea.SubnetRef, error) {
	if prefix, err := netip.ParsePrefix(text); err == nil {
		return kea.SubnetRef{Prefix: prefix.Masked()}, nil
	}
	if id, err := strconv.ParseUint(text, 10, 32); err == nil && id > 0 {
		return kea.SubnetRef{ID: uint32(id)}, nil
	}
	return kea.SubnetRef{}, fmt.Errorf("%q is not a subnet: write a prefix such as 10.20.0.0/24 or 2001:db8::/64, or a subnet ID such as 1", text)
}

// A Result contains the manifests, sorted by subnet and address.
type Result struct {
	Subnets       []*Manifest[v1alpha1.KeaSubnetParameters]
	Reservations  []*Manifest[v1alpha1.KeaReservationParameters]
	Reservations6 []*Manifest[v1alpha1.KeaReservation6Parameters]
	Notes         []Note
	// Families contains the families of which at least one server was read.
	Families []kea.Family
	// Unread contains an error for each server that could not be read. The manifests then describe
	// only the other servers.
	Unread []error
}

// A Note reports something in Kea that the manifests do not contain.
type Note struct {
	Kind NoteKind
	// Subject and Reason can contain text from Kea. String makes them printable.
	Subject, Reason string
}

// NoteKind is the first word of a printed Note.
type NoteKind string

// Kinds of notes.
const (
	// Skipped means that an object has no manifest.
	Skipped NoteKind = "skipped"
	// Omitted means that a manifest lacks a setting, which the provider then keeps in Kea.
	Omitted NoteKind = "omitted"
	// Caution means that the manifests are complete, but that the reader should know something.
	Caution NoteKind = "caution"
)

// String returns the note as one line that is safe to print.
func (n Note) String() string {
	return kea.Printable(fmt.Sprintf("%s: %s: %s", n.Kind, n.Subject, n.Reason), kea.MaxMessage)
}

// importer is the state of the import of one family's servers.
type importer struct {
	Options

	set *servers.Set
	// servers are the servers that were read.
	servers  []*server
	managers managers
	result   *Result
}

// Import returns the manifests for the sets that servers.ReadOnce has read, of which there is at most
// one for each family. It sends only the commands that read subnets and shared networks.
func Import(ctx context.Context, sets []*servers.Set, o Options) (Result, error) {
	var result Result
	var all []*importer
	for _, set := range sets {
		im := &importer{Options: o, set: set, managers: managersOf(set.Family(), o.Existing), result: &result}
		if im.addServers(); len(im.servers) > 0 {
			all, result.Families = append(all, im), append(result.Families, set.Family())
		}
	}
	if len(all) == 0 {
		return result, nil
	}
	for _, ref := range o.Subnets {
		if !slices.ContainsFunc(all, func(im *importer) bool { return im.mayHave(ref) }) {
			return Result{Unread: result.Unread}, fmt.Errorf("no server that was read has %s: correct --subnet, or omit it to import all subnets", ref)
		}
	}
	for _, im := range all {
		if err := im.run(ctx); err != nil {
			return Result{Unread: result.Unread}, err
		}
	}
	return result, nil
}

// addServers adds the servers that were read, and reports the others.
func (im *importer) addServers() {
	for _, status := range im.set.Servers() {
		if status.Err != nil {
			im.result.Unread = append(im.result.Unread, fmt.Errorf("cannot read server %s: %w", im.inFamily(status.Name), status.Err))
		}
	}
	for _, s := range im.set.All() {
		if s.CheckUsable() == nil {
			im.servers = append(im.servers, newServer(im.set, s))
		}
	}
}

func (im *importer) run(ctx context.Context) error {
	im.selectPrefixes()
	im.noteServers()
	if im.set.Family() == kea.DHCPv4 { // No kind describes an IPv6 subnet.
		im.noteSubnetCommands()
		if err := im.importSubnets(ctx); err != nil {
			return err
		}
	}
	return im.importReservations(ctx)
}

// mayHave reports whether any server may have a subnet.
func (im *importer) mayHave(ref kea.SubnetRef) bool {
	return slices.ContainsFunc(im.servers, func(s *server) bool { return s.mayHave(ref) })
}

// selectPrefixes also selects the prefix of each selected ID, because the network may have another
// ID on another server.
func (im *importer) selectPrefixes() {
	selected := slices.Clone(im.Subnets)
	for _, ref := range im.Subnets {
		for _, s := range im.servers {
			if prefix, found := s.prefixes[ref.ID]; found {
				selected = append(selected, kea.SubnetRef{Prefix: prefix})
			}
		}
	}
	im.Subnets = selected
}

// inFamily marks a subject that belongs to kea-dhcp6, whose server names and subnet IDs may equal
// those of kea-dhcp4.
func (im *importer) inFamily(subject string) string {
	if family := im.set.Family(); family != kea.DHCPv4 {
		return subject + " of " + family.Daemon()
	}
	return subject
}

// selects reports whether the options select a subnet. The zero prefix is an unknown prefix.
func (im *importer) selects(id uint32, prefix netip.Prefix) bool {
	return im.Subnets == nil || slices.ContainsFunc(im.Subnets, func(ref kea.SubnetRef) bool {
		return ref == kea.SubnetRef{Prefix: prefix} || ref == kea.SubnetRef{ID: id}
	})
}

func (im *importer) note(kind NoteKind, subject, reason string) {
	im.result.Notes = append(im.result.Notes, Note{Kind: kind, Subject: im.inFamily(subject), Reason: reason})
}

func (im *importer) noteOmissions(subject string, omitted []convert.Omission) {
	for _, o := range omitted {
		im.note(Omitted, o.Setting+" of "+subject, o.Reason)
	}
}

// noteUnmarkable warns about a managed object with an option that Kea does not return.
func (im *importer) noteUnmarkable(subject string, options []kea.OptionData) {
	if i := slices.IndexFunc(options, kea.OptionData.Opaque); i >= 0 && im.Manage {
		im.note(Caution, subject, "it gets no ownership marker, because the write would erase "+kea.OptionName(options[i])+
			"; deleting the resource still deletes the object and that option, which no manifest contains")
	}
}

// noteServers reports the content that the servers did not return.
func (im *importer) noteServers() {
	for _, s := range im.servers {
		read, on := s.Result(), " on server "+s.Name
		for _, row := range read.UnreadableRows {
			im.note(Skipped, "host_id "+row.Rows()+" of the hosts-database"+on, "Kea cannot read the row: "+row.Remedy)
		}
		if read.Unparsable > 0 {
			im.note(Skipped, fmt.Sprintf("%d reservations or leases%s", read.Unparsable, on), "they cannot be parsed: check that the server is a supported version of "+im.set.Family().Daemon())
		}
		if read.DatabaseUnknown {
			im.note(Caution, "server "+s.Name, "it may have an empty hosts-database, to which the provider would move the managed reservations")
		}
	}
}

// noteSubnetCommands reports the servers that did not return everything about their subnets.
func (im *importer) noteSubnetCommands() {
	for _, s := range im.servers {
		switch read := s.Result(); {
		case !s.listsSubnets:
			im.note(Skipped, "all subnets", fmt.Sprintf("server %s does not load %s: add it to hooks-libraries", s.Name, kea.HookSubnetCmds))
		case read.Configuration == nil:
			im.note(Omitted, "lifetimes and timers of the subnets outside shared networks on server "+s.Name,
				fmt.Sprintf("the global values are unknown, so inherited values cannot be recognized: %v", read.ConfigurationErr))
		}
	}
}

// checkUnowned returns an error if a user-context has an ownership marker. kind applies to a marker
// that names no kind.
func checkUnowned(kind string, userContext map[string]any) error {
	hold, held := ownership.HoldOf(userContext)
	switch owner, marked := ownership.MarkOf(userContext); {
	case !marked:
		return nil
	case owner.Resource == "":
		return fmt.Errorf("it has an unreadable ownership marker in %q of its user-context", kea.MarkerKey)
	case held:
		return fmt.Errorf("it is held for the deleted %s %s until %s: to keep the reservation, create that resource again",
			cmp.Or(owner.Kind, kind), owner.Resource, hold.Until.UTC().Format(time.RFC3339))
	default:
		return fmt.Errorf("it already belongs to %s %s", cmp.Or(owner.Kind, kind), owner.Resource)
	}
}
