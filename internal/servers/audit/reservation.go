// SPDX-License-Identifier: Apache-2.0

package audit

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
)

// Names of the fields that contain a reservation's addresses.
const (
	FieldAddress   = "ip-address"
	FieldAddresses = "ip-addresses"
)

// ReservationDifferences lists the fields in which want differs from observed, except for the user-context.
func ReservationDifferences(observed, want kea.Reservation) []kea.Difference {
	var out []kea.Difference
	add := func(field, observedText, wantText string) {
		if observedText != wantText {
			out = append(out, kea.Difference{Field: field, Observed: kea.WithoutCredentials(observedText), Want: kea.WithoutCredentials(wantText)})
		}
	}
	if observed.IPAddress != want.IPAddress || !slices.Equal(observed.MoreAddresses, want.MoreAddresses) {
		field := FieldAddress
		if observed.IPAddress.Is6() || want.IPAddress.Is6() {
			field = FieldAddresses
		}
		add(field, kea.Join(observed.Addresses()), kea.Join(want.Addresses()))
	}
	add("prefixes", kea.Join(observed.DelegatedPrefixes()), kea.Join(want.DelegatedPrefixes()))
	wanted := want.TextFields()
	for i, f := range observed.TextFields() {
		add(f.Name, *f.Text, *wanted[i].Text)
	}
	add("client-classes", strings.Join(observed.ClientClasses, ","), strings.Join(want.ClientClasses, ","))
	return append(out, option.Differences(observed.OptionData, want.OptionData)...)
}

// Place describes where a server stores a reservation.
func Place(store kea.Store, subnetID uint32) string {
	return fmt.Sprintf("%s, subnet-id %d", store.Place, subnetID)
}
