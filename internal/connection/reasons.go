// SPDX-License-Identifier: Apache-2.0

package connection

import (
	"errors"
	"fmt"
	"slices"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	kerrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/memory"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/snapshot"
)

// NotFoundError reports that a provider configuration does not exist.
type NotFoundError struct {
	Ref Ref
	// OtherKind is the kind of a provider configuration with the same name, or "".
	OtherKind string
}

// Error names the remedy.
func (e NotFoundError) Error() string {
	if e.OtherKind != "" {
		return fmt.Sprintf("cannot find %s, but a %[2]s has that name: to use it, set spec.providerConfigRef.kind to %[2]s", e.Ref, e.OtherKind)
	}
	return fmt.Sprintf("cannot find %s: create it, or correct spec.providerConfigRef", e.Ref)
}

// A cause gives some errors the reason of a condition.
type cause struct {
	reason  xpv2.ConditionReason
	matches func(error) bool
}

// causes lists why a provider configuration can be unusable, in order of precedence.
var causes = []cause{
	{v1alpha1.ReasonProviderConfigNotFound, hasType[NotFoundError]},
	{v1alpha1.ReasonDHCP6Removed, wraps(ErrNoDHCP6)},
	{v1alpha1.ReasonHostNotAllowed, hasType[*kea.ForbiddenError]},
	{v1alpha1.ReasonSecretUnusable, hasType[*SecretError]},
	{v1alpha1.ReasonNoPermission, kerrors.IsForbidden},
	{v1alpha1.ReasonServersNotServing, wraps(kea.ErrNoLeaseManager)},
	{v1alpha1.ReasonNoHostDatabase, wraps(snapshot.ErrNoDatabase)},
	{v1alpha1.ReasonDatabaseReadOnly, wraps(snapshot.ErrDatabaseReadOnly)},
	{v1alpha1.ReasonUnreachable, hasType[*kea.UnreachableError]},
	{v1alpha1.ReasonUnauthorized, hasType[*kea.UnauthorizedError]},
	{v1alpha1.ReasonHookMissing, hasType[*kea.UnsupportedError]},
	{v1alpha1.ReasonLimitExceeded, hasType[*kea.LimitError]},
	{v1alpha1.ReasonLimitExceeded, hasType[*snapshot.LimitError]},
	{v1alpha1.ReasonLimitExceeded, memory.IsExceeded},
	{v1alpha1.ReasonUnreachable, wraps(servers.ErrNoAnswer)},
	{v1alpha1.ReasonUnexpectedAnswer, servers.IsUnavailable},
}

func hasType[E error](err error) bool {
	_, ok := errors.AsType[E](err)
	return ok
}

func wraps(target error) func(error) bool {
	return func(err error) bool { return errors.Is(err, target) }
}

// ReasonOf returns the reason of a condition for an error of a provider configuration or its servers. It returns ""
// for any other error.
func ReasonOf(err error) xpv2.ConditionReason {
	if i := slices.IndexFunc(causes, func(c cause) bool { return c.matches(err) }); i >= 0 {
		return causes[i].reason
	}
	return ""
}

// IsReason reports whether ReasonOf can return a reason.
func IsReason(reason xpv2.ConditionReason) bool {
	return slices.ContainsFunc(causes, func(c cause) bool { return c.reason == reason })
}

// urlReasons are the reasons that a wrong URL can cause.
var urlReasons = []xpv2.ConditionReason{"", v1alpha1.ReasonUnreachable, v1alpha1.ReasonUnauthorized, v1alpha1.ReasonUnexpectedAnswer}

// ErrorWithURL returns a server's error, which may be nil, for a reader who may see the server's URL.
func ErrorWithURL(st servers.ServerStatus) error {
	if st.Err == nil || st.URL == "" || !slices.Contains(urlReasons, ReasonOf(st.Err)) {
		return st.Err
	}
	return fmt.Errorf("%w (URL %s)", st.Err, st.URL)
}
