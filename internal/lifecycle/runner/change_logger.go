// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"

	changelogs "github.com/crossplane/crossplane-runtime/v2/apis/changelogs/proto/v1alpha1"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// changeLogger adds the external name to the entry of a resource's first write, which precedes the annotation. It omits
// the hand-made values that edits have replaced.
type changeLogger struct {
	managed.ChangeLogger

	kind lifecycle.ControllerKind
}

// Log implements managed.ChangeLogger. The runtime passes a copy of the resource.
func (l changeLogger) Log(ctx context.Context, mg resource.Managed, operation changelogs.OperationType, changeErr error, details managed.AdditionalDetails) error {
	if name, err := l.kind.ExternalName(mg.(lifecycle.Resource)); err == nil {
		meta.SetExternalName(mg, name)
	}
	if field := atProviderOf(mg.(lifecycle.Resource)).FieldByName("OtherSettings"); field.IsValid() {
		field.SetString(withoutMarker(field.String()))
	}
	return l.ChangeLogger.Log(ctx, mg, operation, changeErr, details)
}

// withoutMarker returns the otherSettings of a status without the ownership marker.
func withoutMarker(otherSettings string) string {
	const member = "user-context"
	settings, _ := kea.ParseMembers([]byte(otherSettings)) // An empty text has no members.
	userContext := kea.ParseUserContext(string(settings[member]))
	if _, marked := ownership.MarkOf(userContext); !marked {
		return otherSettings
	}
	settings.Set(member, ownership.WithMarkOf(userContext, nil))
	return settings.String()
}
