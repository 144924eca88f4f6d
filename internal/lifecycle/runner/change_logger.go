// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"

	changelogs "github.com/crossplane/crossplane-runtime/v2/apis/changelogs/proto/v1alpha1"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"

	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// namingChangeLogger adds the external name to the entry of a resource's first write, which precedes the annotation.
type namingChangeLogger struct {
	managed.ChangeLogger

	kind lifecycle.ControllerKind
}

// Log implements managed.ChangeLogger. The runtime passes a copy of the resource.
func (l namingChangeLogger) Log(ctx context.Context, mg resource.Managed, operation changelogs.OperationType, changeErr error, details managed.AdditionalDetails) error {
	if name, err := l.kind.ExternalName(mg.(lifecycle.Resource)); err == nil {
		meta.SetExternalName(mg, name)
	}
	return l.ChangeLogger.Log(ctx, mg, operation, changeErr, details)
}
