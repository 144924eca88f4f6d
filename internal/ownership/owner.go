// SPDX-License-Identifier: Apache-2.0

package ownership

import (
	"maps"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

const (
	markKey = kea.MarkerKey
	// managesKey is the list in the marker that names the managed fields.
	managesKey = "manages"
)

// Owner identifies the resource that an object in Kea belongs to.
type Owner struct {
	// Cluster is the UID of the kube-system namespace. Resource is "namespace/name".
	Cluster, Resource string
	// Kind distinguishes a KeaReservation6 from a KeaReservation of the same name, because both
	// daemons return the same user-context for a database row that serves both. See KindOf.
	Kind string
}

// KindOf returns the Owner.Kind of the resources that own the reservations of a family. The markers
// of KeaReservations and of subnets name no kind.
func KindOf(f kea.Family) string {
	if f == kea.DHCPv6 {
		return "KeaReservation6"
	}
	return ""
}

// RebuildHint returns the addition to NameFor for a resource that may not take the object over. It is empty
// for an owner in the same cluster.
func (o Owner) RebuildHint(me Owner) string {
	if o.Resource == "" || o.Cluster == me.Cluster {
		return ""
	}
	return " (in a rebuilt or restored cluster, set formerClusterUIDs in the ClusterProviderConfig)"
}

// NameFor describes the owner in a message for the resource me. It does not name other clusters or
// their resources, which only people with access to Kea may know.
func (o Owner) NameFor(me Owner, kind string) string {
	if o.Kind == KindOf(kea.DHCPv6) {
		kind = o.Kind
	}
	switch {
	case o.Resource == "":
		return "an owner this provider does not know"
	case o.Cluster != me.Cluster:
		return "a " + kind + " of another cluster"
	default:
		return kind + " " + o.Resource
	}
}

// OwnerOf returns the owner of a reservation, or false if r is nil or has no marker.
func OwnerOf(r *kea.Reservation) (Owner, bool) {
	if r == nil {
		return Owner{}, false
	}
	return MarkOf(r.UserContext)
}

// MarkOf returns the owner in a user-context, or false if there is no marker. An unreadable marker
// yields an unknown owner, so that the object is not adopted by accident.
func MarkOf(userContext map[string]any) (Owner, bool) {
	v, ok := userContext[markKey]
	if !ok {
		return Owner{}, false
	}
	fields, _ := v.(map[string]any)
	var o Owner
	o.Cluster, _ = fields["cluster"].(string)
	o.Resource, _ = fields["resource"].(string)
	o.Kind, _ = fields["kind"].(string)
	return o, true
}

// IsOtherIn reports whether a user-context has the marker of another owner.
func (o Owner) IsOtherIn(userContext map[string]any) bool {
	inMarker, marked := MarkOf(userContext)
	return marked && inMarker != o
}

// ManagedFields returns ManagedIn for the user-context of a reservation.
func ManagedFields(r *kea.Reservation) []string { return ManagedIn(r.UserContext) }

// ManagedIn returns the names of the fields that the owner has set. When such a field is removed
// from the spec, it reverts to Kea's default. Fields that anyone else has set are preserved.
func ManagedIn(userContext map[string]any) []string { return ListIn(userContext, managesKey) }

// ListIn returns a list of strings that is stored in the marker under a key.
func ListIn(userContext map[string]any, key string) []string {
	fields, _ := userContext[markKey].(map[string]any)
	list, _ := fields[key].([]any)
	var out []string
	for _, f := range list {
		if s, ok := f.(string); ok {
			out = append(out, s)
		}
	}
	return out
}

// WithMark returns a copy of a user-context with the marker of an owner that manages the named
// fields. Other members of the user-context and of the marker are preserved, except for a Hold.
func WithMark(userContext map[string]any, o Owner, manages []string) map[string]any {
	out, fields := cloneWithMarker(userContext)
	fields["cluster"] = o.Cluster
	fields["resource"] = o.Resource
	if o.Kind != "" {
		fields["kind"] = o.Kind
	}
	for _, key := range [...]string{heldSinceKey, heldUntilKey, expireLeaseKey} {
		delete(fields, key)
	}
	manages = slices.Clone(manages)
	slices.Sort(manages)
	setList(fields, managesKey, manages)
	return out
}

// WithList returns a copy of a marked user-context whose marker stores a list under a key. An empty
// list removes the key. A user-context without a marker is returned unchanged.
func WithList(userContext map[string]any, key string, values []string) map[string]any {
	if _, marked := userContext[markKey].(map[string]any); !marked {
		return userContext
	}
	out, fields := cloneWithMarker(userContext)
	setList(fields, key, values)
	return out
}

// WithMarkOf returns a copy of a user-context with the marker of another user-context, or without a
// marker if the other user-context has none.
func WithMarkOf(userContext, other map[string]any) map[string]any {
	out, _ := cloneWithMarker(userContext)
	delete(out, markKey)
	if marker, marked := other[markKey]; marked {
		out[markKey] = marker
	}
	return out
}

// WithoutOwner returns a copy of a user-context whose marker lists only the fields that a resource manages.
// Without such fields, the copy has no marker.
func WithoutOwner(userContext map[string]any, me Owner) map[string]any {
	out := maps.Clone(userContext)
	delete(out, markKey)
	if manages := managedUnderName(userContext, me); len(manages) > 0 {
		marker := map[string]any{}
		setList(marker, managesKey, manages)
		out[markKey] = marker
	}
	return out
}

// cloneWithMarker returns a copy of a user-context, and the copy's marker for modification.
func cloneWithMarker(userContext map[string]any) (out, marker map[string]any) {
	out = map[string]any{}
	marker = map[string]any{}
	existing, _ := userContext[markKey].(map[string]any)
	maps.Copy(out, userContext)
	maps.Copy(marker, existing)
	out[markKey] = marker
	return out, marker
}

func setList(marker map[string]any, key string, values []string) {
	delete(marker, key)
	if len(values) == 0 {
		return
	}
	list := make([]any, 0, len(values))
	for _, v := range values {
		list = append(list, v)
	}
	marker[key] = list
}

// SameMark reports whether two reservations have the same owner, hold and managed fields.
func SameMark(a, b *kea.Reservation) bool {
	ownerA, _ := OwnerOf(a)
	ownerB, _ := OwnerOf(b)
	holdA, _ := HoldOf(a.UserContext)
	holdB, _ := HoldOf(b.UserContext)
	if ownerA != ownerB || holdA != holdB {
		return false
	}
	managedA := ManagedFields(a)
	managedB := ManagedFields(b)
	slices.Sort(managedA)
	slices.Sort(managedB)
	return slices.Equal(managedA, managedB)
}
