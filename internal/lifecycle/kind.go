// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"slices"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kube/gate"
	"github.com/vitistack/provider-kea/internal/lifecycle/imports"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// A Kind is a kind of managed resource. Its methods accept only resources of that kind, and do not
// modify them unless their comment says so.
type Kind interface {
	ControllerKind
	CommandKind
}

// ControllerKind contains the methods of a kind that the controllers call. A kind may also implement
// [Publisher], [Expecter], [Pauser], [Restorer], [Reserver] and [Maintainer].
type ControllerKind interface {
	Info() *Info

	// ExternalName returns the external name of a resource's object. It returns an error if the resource's
	// annotation names another object. See [SetExternalName].
	ExternalName(Resource) (string, error)
	// ExternalKey identifies the resource's object in Kea, or is empty if the spec is invalid. When a
	// resource is deleted, the other resources with the same key are enqueued.
	ExternalKey(Resource) mirror.Topic
	// Topics returns the changes in Kea that enqueue a resource, beginning with its external key.
	Topics(Resource) []mirror.Topic
	// Subnet returns the subnet that spec.access must allow.
	Subnet(Resource) (kea.SubnetRef, error)
	// Past returns what the stored resource shows about its earlier reconciles.
	Past(Resource) CommonPast

	// Connect returns the external client of a resource.
	//
	// Kea applies a command before it answers, so the client is synchronous: Create and Update read
	// the result back into the status, and Delete returns nil only when nothing is left to delete.
	// Changes that the client makes to the spec are saved.
	Connect(context.Context, Env, Resource) (ExternalClient, error)
	// NewRestartHandler returns the handler that repairs the kind's objects on a server after a restart of Kea.
	NewRestartHandler(*servers.Server) servers.RestartHandler
	// Forget drops what the servers remember about a resource that no longer uses them.
	Forget(Resource, *servers.Set)

	// Describe returns the object in Kea that a resource has or asks for.
	Describe(Resource) Object
	// Orphans returns the objects whose ownership marker names a resource of this cluster that does not
	// exist. After an error, the result is incomplete.
	Orphans(context.Context, *servers.Set, Exists) ([]Orphan, error)
}

// CommandKind contains the methods of a kind that only the commands plan, import and doctor call.
type CommandKind interface {
	// Marked returns the objects with an ownership marker of any cluster, once for each store.
	Marked(context.Context, *servers.Set) ([]Marked, error)
	// Stored returns a resource as the cluster must have stored it, if the resource owns a marked object. The result
	// has only a spec. It is nil if the given resource, which may be empty, already identifies the object.
	Stored(Resource, Marked) Resource
	// Assume modifies a manifest where the cluster cannot be read: it adds the status that a marked object implies.
	Assume(Resource, Marked)
	// Import returns the specs that describe the objects on some servers.
	Import(context.Context, *imports.Source) (imports.Result, error)
	// Check returns what resources would report about the objects on some servers, except for the problems that
	// package findings reports.
	Check(context.Context, *imports.Source) ([]imports.Problem, error)
}

// Info contains the constant properties of a Kind.
type Info struct {
	// Name is the kind in the API group v1alpha1, such as "KeaSubnet".
	Name string
	CRD  gate.CRD
	// Definition is the CustomResourceDefinition in YAML, with which the commands validate manifests.
	Definition []byte
	New        func() Resource
	NewList    func() client.ObjectList

	// Family selects the servers, and Object is what a resource manages on them.
	Family kea.Family
	Object ObjectType
	// Conditions are the types of condition that the kind has in addition to those of all kinds.
	Conditions []xpv2.ConditionType
	// Allows reports whether an entry of spec.access applies to the kind. If it is nil, all entries do.
	Allows func(v1alpha1.Access) bool

	// RequiredBy is set if the CRD is optional. It reports whether a provider configuration needs the kind.
	RequiredBy func(*v1alpha1.ProviderConfigSpec) bool
}

// IsRequired reports whether a provider configuration needs the kind's CRD and permissions. Installations
// that predate an optional kind have neither.
func (i *Info) IsRequired(spec *v1alpha1.ProviderConfigSpec) bool {
	return i.RequiredBy == nil || i.RequiredBy(spec)
}

// Kinds is a list of kinds, in the order in which their objects are restored, planned and imported.
type Kinds []Kind

// Named returns the kind with a name, or nil.
func (all Kinds) Named(name string) Kind {
	if i := slices.IndexFunc(all, func(k Kind) bool { return k.Info().Name == name }); i >= 0 {
		return all[i]
	}
	return nil
}

// Of returns the kind of a resource, or nil.
func (all Kinds) Of(r Resource) Kind { return all.Named(KindName(r)) }

// In returns the kinds that use the servers of a family.
func (all Kinds) In(f kea.Family) Kinds {
	return slices.DeleteFunc(slices.Clone(all), func(k Kind) bool { return k.Info().Family != f })
}

// List returns the sorted names with a suffix for a message, such as "As, Bs and Cs".
func (all Kinds) List(suffix, conjunction string) (text string) {
	var names []string
	for _, k := range all {
		names = append(names, k.Info().Name)
	}
	slices.Sort(names)
	for i, name := range names {
		switch {
		case i == 0:
		case i == len(names)-1:
			text += " " + conjunction + " "
		default:
			text += ", "
		}
		text += name + suffix
	}
	return text
}

// NewFamilies returns empty sets of servers that restore the objects of the kinds.
func (all Kinds) NewFamilies() connection.Families {
	var users []connection.Kind
	for _, k := range all {
		users = append(users, connection.Kind{Name: k.Info().Name, Family: k.Info().Family, NewRestartHandler: k.NewRestartHandler})
	}
	return connection.NewFamilies(users...)
}
