// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"encoding/json"
	"strings"

	"k8s.io/apimachinery/pkg/types"
)

// countReconciles counts how often the fixture's provider has reconciled a KeaReservation, according to
// its log. controller_runtime_reconcile_total includes the reconciles of all tests.
func (fx *fixture) countReconciles(name string) int {
	fx.t.Helper()
	n := 0
	for _, line := range fx.provider.getLogLinesWith(fx.namespace) {
		var told struct {
			Controller string
			Request    types.NamespacedName
		}
		if strings.Contains(line, `"Reconciling"`) && json.Unmarshal([]byte(line), &told) == nil &&
			strings.HasPrefix(told.Controller, "managed/") && told.Request == fx.newObjectKey(name) {
			n++
		}
	}
	return n
}
