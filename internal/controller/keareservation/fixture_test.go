// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"net/netip"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

// apiMAC is the hardware address of the KeaReservation that wanted returns.
const apiMAC = "00:02:12:34:56:78"

func ip(s string) netip.Addr { return netip.MustParseAddr(s) }

func address(a string) func(*v1alpha1.KeaReservation) {
	return func(mg *v1alpha1.KeaReservation) { mg.Spec.ForProvider.IPAddress = a }
}
