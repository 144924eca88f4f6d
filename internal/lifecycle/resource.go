// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/internal/kea"
)

// Name returns "namespace/name", which identifies a resource in the ownership marker.
func Name(r Resource) string { return r.GetNamespace() + "/" + r.GetName() }

// Allows reports whether the management policies of a resource allow an action. As in
// crossplane-runtime, an empty list allows every action unless it pauses the resource (see isPaused).
func Allows(r Resource, a xpv2.ManagementAction) bool {
	p := r.GetManagementPolicies()
	return len(p) == 0 || slices.Contains(p, xpv2.ManagementActionAll) || slices.Contains(p, a)
}

// isPaused reports whether a resource is paused. An empty list of management policies pauses a
// resource only if management policies are enabled, which the Synced condition then shows.
func isPaused(r Resource) bool {
	return meta.IsPaused(r) || len(r.GetManagementPolicies()) == 0 && r.GetCondition(xpv2.TypeSynced).Reason == xpv2.ReasonReconcilePaused
}

// ObserveOnly reports whether the management policies of a resource allow no change in Kea.
func ObserveOnly(r Resource) bool {
	return !Allows(r, xpv2.ManagementActionCreate) && !Allows(r, xpv2.ManagementActionUpdate) && !Allows(r, xpv2.ManagementActionDelete)
}

// Unavailable returns a Ready=False condition. It sanitizes and truncates the message, which can
// contain text from Kea.
func Unavailable(reason, message string) xpv2.Condition {
	c := xpv2.Unavailable()
	c.Reason = xpv2.ConditionReason(reason)
	return c.WithMessage(kea.Printable(message, kea.MaxMessage))
}
