// SPDX-License-Identifier: Apache-2.0

package importer

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strconv"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/convert"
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

// ParseSubnet parses a prefix, whose host bits it ignores, or a subnet ID.
func ParseSubnet(text string) (kea.SubnetRef, error) {
	if prefix, err := netip.ParsePrefix(text); err == nil && prefix.Addr().Is4() {
		return kea.SubnetRef{Prefix: prefix.Masked()}, nil
	}
	if id, err := strconv.ParseUint(text, 10, 32); err == nil && id > 0 {
		return kea.SubnetRef{ID: uint32(id)}, nil
	}
	return kea.SubnetRef{}, fmt.Errorf("%q is not a subnet: write an IPv4 prefix such as 10.20.0.0/24, or a subnet ID such as 1", text)
}

// A Result contains the manifests, sorted by subnet and address.
type Result struct {
	Subnets      []*Manifest[v1alpha1.KeaSubnetParameters]
	Reservations []*Manifest[v1alpha1.KeaReservationParameters]
	Notes        []Note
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

// importer is the state of one import.
type importer struct {
	Options

	set *servers.Set
	// servers are the servers that were read.
	servers  []*server
	managers managers
	result   Result
}

// Import returns the manifests for a set that servers.ReadOnce has read. It sends only the commands
// that read subnets and shared networks.
func Import(ctx context.Context, set *servers.Set, o Options) (Result, error) {
	im := &importer{Options: o, set: set, managers: managersOf(o.Existing)}
	for _, status := range set.Servers() {
		if status.Err != nil {
			im.result.Unread = append(im.result.Unread, fmt.Errorf("cannot read server %s: %w", status.Name, status.Err))
		}
	}
	for _, s := range set.All() {
		if s.CheckUsable() == nil {
			im.servers = append(im.servers, newServer(set, s))
		}
	}
	if len(im.servers) == 0 {
		return im.result, nil
	}
	if err := im.checkSelection(); err != nil {
		return Result{Unread: im.result.Unread}, err
	}
	im.noteServers()
	if err := im.importSubnets(ctx); err != nil {
		return Result{Unread: im.result.Unread}, err
	}
	if err := im.importReservations(ctx); err != nil {
		return Result{Unread: im.result.Unread}, err
	}
	return im.result, nil
}

// checkSelection returns an error if no server has one of the selected subnets.
func (im *importer) checkSelection() error {
	for _, ref := range im.Subnets {
		if !slices.ContainsFunc(im.servers, func(s *server) bool { return s.mayHave(ref) }) {
			return fmt.Errorf("no server that was read has %s: correct --subnet, or omit it to import all subnets", ref)
		}
	}
	// An ID selects a network, which may have another ID on another server.
	selected := slices.Clone(im.Subnets)
	for _, ref := range im.Subnets {
		for _, s := range im.servers {
			if prefix, found := s.prefixes[ref.ID]; found {
				selected = append(selected, kea.SubnetRef{Prefix: prefix})
			}
		}
	}
	im.Subnets = selected
	return nil
}

// selects reports whether the options select a subnet. The zero prefix is an unknown prefix.
func (im *importer) selects(id uint32, prefix netip.Prefix) bool {
	return im.Subnets == nil || slices.ContainsFunc(im.Subnets, func(ref kea.SubnetRef) bool {
		return ref == kea.SubnetRef{Prefix: prefix} || ref == kea.SubnetRef{ID: id}
	})
}

func (im *importer) note(kind NoteKind, subject, reason string) {
	im.result.Notes = append(im.result.Notes, Note{Kind: kind, Subject: subject, Reason: reason})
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
			im.note(Skipped, fmt.Sprintf("%d reservations or leases%s", read.Unparsable, on), "they cannot be parsed: check that the server is a supported version of kea-dhcp4")
		}
		switch {
		case !s.listsSubnets:
			im.note(Skipped, "all subnets", fmt.Sprintf("server %s does not load %s: add it to hooks-libraries", s.Name, kea.HookSubnetCmds))
		case read.Configuration == nil:
			im.note(Omitted, "lifetimes and timers of the subnets outside shared networks"+on,
				fmt.Sprintf("the global values are unknown, so inherited values cannot be recognized: %v", read.ConfigurationErr))
		}
		if read.DatabaseUnknown {
			im.note(Caution, "server "+s.Name, "it may have an empty hosts-database, to which the provider would move the managed reservations")
		}
	}
}

// checkUnowned returns an error if a user-context has an ownership marker.
func checkUnowned(kind string, userContext map[string]any) error {
	switch owner, marked := ownership.MarkOf(userContext); {
	case !marked:
		return nil
	case owner.Resource == "":
		return fmt.Errorf("it has an unreadable ownership marker in %q of its user-context", kea.MarkerKey)
	default:
		return fmt.Errorf("it already belongs to %s %s", kind, owner.Resource)
	}
}
