// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"fmt"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/controller/keareservation"
	"github.com/vitistack/provider-kea/internal/kea"
)

// readyMessage describes the Ready condition of a KeaReservation for the NetworkConfiguration's status.
func readyMessage(r expand.Child, mac kea.Identifier, past keareservation.Past) string {
	ready := r.GetCondition(xpv2.TypeReady)
	if ready.Message != "" {
		return fmt.Sprintf("%s: %s", mac, ready.Message)
	}
	if past.Creating {
		return creatingMessage(mac)
	}
	kind := expand.KindOf(keareservation.Parse(r).Family)
	return fmt.Sprintf("%s: %s %s is not ready: %s", mac, kind, r.GetName(), ready.Reason)
}

// creatingMessage is the single message used from before the KeaReservation exists until Kea has the
// reservation. A message for each intermediate step would cost a status write.
func creatingMessage(mac kea.Identifier) string {
	return fmt.Sprintf("%s is waiting for its reservation to be created", mac)
}
