// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

const codeAccess = "access"

// CheckAccess reports whether a stored ClusterProviderConfig has spec.access. It returns no finding for
// any other target.
func CheckAccess(t *connection.CommandTarget) []findings.Finding {
	if !t.Stored || t.Ref.Kind != v1alpha1.ClusterProviderConfigKind {
		return nil
	}
	f := findings.Finding{Severity: findings.OK, Message: "spec.access lists which namespaces may use which subnets"}
	if len(t.Spec.Access) == 0 {
		f = connection.UnrestrictedAccess
	}
	f.Code = codeAccess
	return []findings.Finding{f}
}
