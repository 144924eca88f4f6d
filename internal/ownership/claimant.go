// SPDX-License-Identifier: Apache-2.0

package ownership

import (
	"fmt"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// A Claimant is a resource that wants to manage an object in Kea.
type Claimant struct {
	// Owner is the resource's own marker.
	Owner Owner
	Grant Grant
	// Takeover is the limit that Grant sets in the object's subnet.
	Takeover Takeover
	// Adopt is true if the resource asks to take over objects that belong to other resources.
	Adopt bool
	// Protected lists resources of this cluster, as "namespace/name", whose objects Adopt does not take.
	Protected []string
	// Managed is true if the resource managed the object at its last observation. A missing marker is
	// then drift, and needs no permission to adopt.
	Managed bool
	// CreateOnly is true if the resource has not asked for an existing object, and so adopts none.
	CreateOnly bool
}

// A Verdict states whether a claimant may manage an object, and why.
type Verdict int

// The first three verdicts allow the claimant to manage the object.
const (
	// Own means that the marker names the claimant or a resource that it inherits from.
	Own Verdict = iota
	// Unowned means that the object has no marker and the claimant may adopt it.
	Unowned
	// TakenOver means that the object belongs to another resource and the claimant takes it over.
	TakenOver
	// OwnedBySibling means that the object belongs to another resource in the claimant's namespace.
	// The claimant inherits the object when that resource is deleted.
	OwnedBySibling
	// OwnedByAnother means that the object belongs to a resource in another namespace or cluster,
	// and that the grant would allow a takeover.
	OwnedByAnother
	// TakeoverDenied means that the object belongs to a resource in another namespace or cluster,
	// and that the grant allows only the adoption of unowned objects.
	TakeoverDenied
	// AdoptionDenied means that the grant allows no adoption of existing objects.
	AdoptionDenied
	// OwnedByOtherKind means that the object is a database row that a resource of the other DHCP
	// family owns. A takeover would erase that family's half of the row.
	OwnedByOtherKind
	// AlreadyExists means that the object has no marker, and that the claimant could adopt it but has not asked to.
	AlreadyExists
)

// AdoptionMessage returns the message for AlreadyExists. object is "reservation" or "subnet", and changes are those
// that the adoption would make.
func AdoptionMessage(problem, object, externalName string, changes []kea.Difference) string {
	if replaced := ReplacedByAdoption(changes); replaced != "" {
		problem += ", and the spec would replace " + replaced
	}
	return problem + fmt.Sprintf(": to adopt the %[1]s, set the annotation crossplane.io/external-name: %[2]q on this resource, "+
		"which then applies its spec to the %[1]s, and whose deletion deletes the %[1]s; to leave the %[1]s unchanged, delete this resource",
		object, externalName)
}

// ReplacedByAdoption lists the values that some changes would replace, and leaves room in the message for a remedy.
func ReplacedByAdoption(changes []kea.Difference) string {
	return kea.PrintableUpTo(kea.ReplacedValues(changes, "new:"), kea.MaxMessage/2)
}

// Allowed reports whether the claimant may manage the object.
func (v Verdict) Allowed() bool { return v <= TakenOver }

// Decide returns the verdict on an object with the given user-context.
func (c Claimant) Decide(userContext map[string]any) Verdict {
	owner, marked := MarkOf(userContext)
	if !marked {
		return c.decideUnmarked()
	}
	protected := owner.Cluster == c.Owner.Cluster && slices.Contains(c.Protected, owner.Resource)
	switch {
	case c.Grant.IsOwn(owner, c.Owner):
		return Own
	case owner.Kind != c.Owner.Kind && owner.Resource != "":
		return OwnedByOtherKind
	case c.Adopt && c.Takeover == TakeAny && !protected:
		return TakenOver
	case c.Grant.SameNamespace(owner, c.Owner):
		return OwnedBySibling
	case c.Takeover == TakeAny:
		return OwnedByAnother
	case c.Takeover == TakeUnmarked:
		return TakeoverDenied
	default:
		return AdoptionDenied
	}
}

// decideUnmarked returns the verdict on an object without a marker.
func (c Claimant) decideUnmarked() Verdict {
	switch {
	case c.Managed:
		return Unowned
	case c.Takeover == TakeNothing:
		return AdoptionDenied
	case c.CreateOnly:
		return AlreadyExists
	default:
		return Unowned
	}
}
