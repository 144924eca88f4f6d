// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"slices"

	"github.com/vitistack/provider-kea/internal/kube/gate"
)

// Needs returns the requirements of the controller beyond those of the KeaReservation controller.
func Needs() []gate.Need {
	return []gate.Need{
		{CRDs: vitistackCRDs(), Permissions: slices.Concat(toServe, toRelease)},
		{Permissions: toDelete},
		toDelete6,
	}
}
