// SPDX-License-Identifier: Apache-2.0

package importer

import (
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/cli/manifest"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/imports"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// Options control an import.
type Options struct {
	Kinds lifecycle.Kinds
	// Subnets limits the import to these subnets and their reservations. Nil means all subnets.
	Subnets []kea.SubnetRef
	// Namespace is the namespace of the manifests, or "" for none.
	Namespace      string
	ProviderConfig xpv2.ProviderConfigReference
	// Manage omits managementPolicies, which otherwise allows only Observe.
	Manage bool
	// SelfContained, IncludeManaged and Leases are described in imports.Source.
	SelfContained, IncludeManaged, Leases bool
	// Existing contains the cluster's resources that use the servers. Their objects count as managed.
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

// A Result contains the manifests, in the order of the kinds.
type Result struct {
	Manifests []*Manifest
	Notes     []imports.Note
	// Managed counts the objects that are skipped because resources manage them.
	Managed int
	// Kinds contains the names of the kinds for which at least one server was read.
	Kinds []string
	// Unread contains an error for each server that could not be read. The manifests then describe
	// only the other servers.
	Unread []error
	// Partial means that a server was read without its hosts-database.
	Partial bool
	// Unparsable counts the reservations and leases that the servers returned, but the provider could not read.
	Unparsable int
	// Dependencies counts the names in the notes of the kind imports.Depends.
	Dependencies int

	// names contains the exported resources.
	names map[manifest.Key]bool
	// policies contains the management policies of the existing resources. guessed lists the exported
	// resources that are not among them.
	policies map[manifest.Key]xpv2.ManagementPolicies
	guessed  []string
}

// A Manifest is a managed resource as a user writes it. Unlike the API types, it encodes no status
// and no empty fields.
type Manifest struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Metadata   struct {
		Name        string            `json:"name"`
		Namespace   string            `json:"namespace,omitempty"`
		Labels      map[string]string `json:"labels,omitempty"`
		Annotations map[string]string `json:"annotations,omitempty"`
	} `json:"metadata"`
	Spec struct {
		ManagementPolicies xpv2.ManagementPolicies      `json:"managementPolicies,omitempty"`
		ProviderConfigRef  xpv2.ProviderConfigReference `json:"providerConfigRef"`
		ForProvider        any                          `json:"forProvider"`
	} `json:"spec"`

	// Cluster is the cluster UID in the object's ownership marker, or "".
	Cluster string `json:"-"`
}

// Import returns the manifests for the sets that servers.ReadOnce has read, of which there is at most
// one for each family. It sends commands only to servers whose configuration could not be read.
func Import(ctx context.Context, sets []*servers.Set, o Options) (Result, error) {
	result := Result{names: map[manifest.Key]bool{}, policies: map[manifest.Key]xpv2.ManagementPolicies{}}
	for _, r := range o.Existing {
		result.policies[manifest.KeyOf(r)] = r.GetManagementPolicies()
	}
	var sources []imports.Source
	var read []*imports.Server
	for _, set := range sets {
		for _, status := range set.Servers() {
			if status.Err != nil {
				result.Unread = append(result.Unread, fmt.Errorf("cannot read server %s: %w",
					ofDaemon(set.Family(), status.Name), connection.ErrorWithURL(status)))
			}
		}
		if from := imports.NewSource(set, o.Subnets); len(from.Servers) > 0 {
			sources = append(sources, from)
			read = append(read, from.Servers...)
		}
	}
	for _, ref := range o.Subnets {
		if len(read) > 0 && !slices.ContainsFunc(read, func(s *imports.Server) bool { return s.MayHave(ref) }) {
			return result, fmt.Errorf("no server that was read has %s: correct --subnet, or omit it to import all subnets", ref)
		}
	}
	for _, from := range sources {
		all := unreadContent(from)
		for _, s := range from.Servers {
			result.Unparsable += s.Result().Unparsable
			if s.Result().DatabaseErr != nil {
				result.Partial = true
			}
		}
		before := len(result.Manifests)
		for _, k := range o.Kinds.In(from.Set.Family()) {
			imported, err := result.addKind(ctx, k, from, o)
			if err != nil {
				return Result{Unread: result.Unread}, err
			}
			all.Merge(imported)
		}
		if len(result.Manifests) > before {
			addServerDependencies(&all, from)
			result.Dependencies += noteDependencies(&all)
		}
		result.addNotes(from.Set.Family(), all.Notes)
		result.Managed += all.Managed
	}
	result.addCautions(o)
	return result, nil
}

// addKind adds the manifests of one kind, and returns the notes and dependencies.
func (r *Result) addKind(ctx context.Context, k lifecycle.Kind, from imports.Source, o Options) (imports.Result, error) {
	validate, err := manifest.ParameterValidator(k)
	if err != nil {
		return imports.Result{}, err
	}
	from.Kind = k.Info().Name
	from.Validate = validate
	from.Managers = managersOf(k, o.Existing)
	from.Manage = o.Manage
	from.SelfContained = o.SelfContained
	from.IncludeManaged = o.IncludeManaged
	from.Leases = o.Leases
	imported, err := k.Import(ctx, &from)
	r.Kinds = append(r.Kinds, from.Kind)
	for _, spec := range imported.Specs {
		m := newManifest(o, from.Kind, spec)
		if problem := r.restoreName(m, spec.Owner); problem != "" {
			imported.Note(imports.Skipped, from.Kind+" "+spec.Name, problem)
			continue
		}
		r.Manifests = append(r.Manifests, m)
	}
	noteFileEntries(&imported, k, from)
	imported.Specs = nil
	return imported, err
}

// noteFileEntries adds a caution if the resources will adopt objects that Kea's configuration file may contain.
func noteFileEntries(imported *imports.Result, k lifecycle.Kind, from imports.Source) {
	// Self-contained manifests are meant for another Kea.
	if !from.Manage || from.SelfContained || from.Servers[0].Persists() {
		return
	}
	adopted := 0
	for _, spec := range imported.Specs {
		if spec.InMemory && spec.Owner.Resource == "" {
			adopted++
		}
	}
	if adopted > 0 {
		imported.Note(imports.Caution, findings.Count(adopted, string(k.Info().Object)), k.Info().ReturnFromFile())
	}
}

// restoreName turns a manifest into that of the object's owner, if there is one. It returns why that is impossible, or "".
func (r *Result) restoreName(m *Manifest, owner ownership.Owner) string {
	if owner.Resource == "" {
		return ""
	}
	namespace, name, _ := strings.Cut(owner.Resource, "/")
	key := manifest.Key{Kind: m.Kind, Namespace: namespace, Name: name}
	switch {
	case len(validation.IsDNS1123Label(namespace)) > 0 || len(validation.IsDNS1123Subdomain(name)) > 0:
		return fmt.Sprintf("its ownership marker names %q, which is not a valid namespace and name", owner.Resource)
	case r.names[key]:
		return "the ownership marker of another object also names " + owner.Resource + ": export the two objects separately with --subnet"
	}
	policies, known := r.policies[key]
	if !known {
		r.guessed = append(r.guessed, m.Kind+" "+owner.Resource)
	}
	if slices.Contains(policies, xpv2.ManagementActionAll) {
		policies = nil
	}
	m.Metadata.Namespace = namespace
	m.Metadata.Name = name
	m.Spec.ManagementPolicies = policies
	m.Metadata.Labels = expand.LabelsToAdopt(name)
	r.names[key] = true
	m.Cluster = owner.Cluster
	return ""
}

// addCautions adds the notes about applying the manifests elsewhere.
func (r *Result) addCautions(o Options) {
	caution := func(subject, reason string) {
		r.Notes = append(r.Notes, imports.Note{Kind: imports.Caution, Subject: subject, Reason: reason})
	}
	if o.IncludeManaged {
		caution("--include-managed", "the output lacks every object that Kea has lost in a restart: for a backup, use kubectl as described in docs/backup.md")
	}
	if len(r.names) > 0 {
		caution("managed objects", "each spec contains all settings in Kea, so applying the original manifest afterwards resets the settings that it omits: "+
			"remove the resources whose manifests you still have")
		caution("managed objects", "the output includes orphans and the objects of other clusters and provider configurations, and every manifest refers to "+
			o.ProviderConfig.Kind+"/"+o.ProviderConfig.Name+": remove the resources that are not yours")
	}
	byCluster := map[string][]string{}
	for _, m := range r.Manifests {
		if m.Cluster != "" {
			byCluster[m.Cluster] = append(byCluster[m.Cluster], m.Kind+" "+m.Metadata.Namespace+"/"+m.Metadata.Name)
		}
	}
	for _, uid := range slices.Sorted(maps.Keys(byCluster)) {
		caution("cluster "+uid, "it owns "+findings.FirstFew(byCluster[uid])+": to reclaim its objects in a new cluster, add this UID to "+
			"spec.formerClusterUIDs of the ClusterProviderConfig, but never while its provider still runs")
	}
	if len(r.guessed) > 0 {
		caution("managed objects", "the management policies of "+findings.FirstFew(r.guessed)+" are unknown, so deleting such a resource also deletes "+
			"its object in Kea: to keep an object, set managementPolicies without Delete")
	}
	hasUnownedObjects := len(r.Manifests) > len(r.names)
	if o.SelfContained && !o.Manage && hasUnownedObjects {
		caution("--self-contained", "the resources only observe Kea: add --manage to create the objects in another Kea")
	}
}

func newManifest(o Options, kind string, spec imports.Spec) *Manifest {
	m := &Manifest{APIVersion: v1alpha1.SchemeGroupVersion.String(), Kind: kind}
	m.Metadata.Name = spec.Name
	m.Metadata.Namespace = o.Namespace
	if spec.ExternalName != "" && !o.SelfContained { // Self-contained manifests are meant for another Kea.
		m.Metadata.Annotations = map[string]string{meta.AnnotationKeyExternalName: spec.ExternalName}
	}
	m.Spec.ProviderConfigRef = o.ProviderConfig
	m.Spec.ForProvider = spec.ForProvider
	if !o.Manage {
		m.Spec.ManagementPolicies = xpv2.ManagementPolicies{xpv2.ManagementActionObserve}
	}
	return m
}

func (r *Result) addNotes(family kea.Family, notes []imports.Note) {
	for _, n := range notes {
		n.Subject = ofDaemon(family, n.Subject)
		r.Notes = append(r.Notes, n)
	}
}

// ofDaemon marks a subject that belongs to kea-dhcp6, whose server names and subnet IDs may equal
// those of kea-dhcp4.
func ofDaemon(family kea.Family, subject string) string {
	if family != kea.DHCPv4 {
		return subject + " of " + family.Daemon()
	}
	return subject
}

// unreadContent reports the content that the servers did not return.
func unreadContent(from imports.Source) (out imports.Result) {
	for _, s := range from.Servers {
		read := s.Result()
		on := " on server " + s.Name
		for _, row := range read.UnreadableRows {
			out.Note(imports.Skipped, "host_id "+row.Rows()+" of the hosts-database"+on, "Kea cannot read the row: "+row.Remedy)
		}
		if read.Oversized > 0 {
			out.Note(imports.Skipped, findings.Count(read.Oversized, "reservation")+on, kea.ErrHostTooLarge.Error())
		}
		if malformed := read.Unparsable - read.Oversized; malformed > 0 {
			out.Note(imports.Skipped, fmt.Sprintf("%d reservations or leases%s", malformed, on),
				"they cannot be parsed: check that the server is a supported version of "+from.Set.Family().Daemon())
		}
		if read.DatabaseErr != nil {
			out.Note(imports.Skipped, "the hosts-database"+on, read.DatabaseErr.Error())
		}
		missing := read.Capabilities.MissingHooks
		lacksRequiredHook := slices.ContainsFunc(missing, func(hook string) bool { return hook != kea.HookLeaseCmds })
		if caution := findings.VersionCaution(read.Capabilities.Version); caution != "" {
			out.Note(imports.Caution, "server "+s.Name, caution)
		} else if lacksRequiredHook && s.Configuration != nil {
			out.Note(imports.Caution, "server "+s.Name,
				"it was read with config-get, because it lacks "+strings.Join(missing, ", ")+": load the libraries before you apply the manifests")
		}
		if read.DatabaseUnknown {
			out.Note(imports.Caution, "server "+s.Name, "it may have an empty hosts-database, to which the provider would move the managed reservations")
		}
	}
	return out
}

// managersOf returns imports.Source.Managers for a kind. Of several resources, the oldest manages an object.
func managersOf(k lifecycle.Kind, existing []lifecycle.Resource) map[imports.Key]string {
	oldest := map[imports.Key]lifecycle.Resource{}
	names := map[imports.Key]string{}
	for _, r := range existing {
		if lifecycle.KindName(r) != k.Info().Name {
			continue
		}
		if lifecycle.ObserveOnly(r) || k.Past(r).AlreadyExists {
			continue
		}
		// A subnet can be known by both its prefix and its ID.
		o := k.Describe(r)
		for _, subnet := range []kea.SubnetRef{o.Subnet, {ID: o.SubnetID}} {
			if subnet == (kea.SubnetRef{}) {
				continue
			}
			key := imports.Key{Subnet: subnet, Device: o.Device}
			if other := oldest[key]; other == nil || lifecycle.Older(r, other) {
				oldest[key] = r
				names[key] = lifecycle.Name(r)
			}
		}
	}
	return names
}
