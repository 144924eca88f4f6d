// SPDX-License-Identifier: Apache-2.0

package convert

import (
	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
)

// OptionOf returns an option of a spec in the form to send to Kea.
func OptionOf(o v1alpha1.OptionData) kea.OptionData {
	out := optionFromStatus(v1alpha1.OptionObservation(o))
	// Kea would treat surrounding spaces as part of a class name, which then matches no client.
	out.ClientClasses = kea.ClassNames(o.ClientClasses)
	return out.Whole()
}

// ObservedOption returns an option from Kea for the status.
func ObservedOption(o kea.OptionData) v1alpha1.OptionObservation {
	return v1alpha1.OptionObservation{
		Name: Printable(o.Name), Code: new(int32(o.Code)), Space: Printable(o.Space), Data: Printable(o.Data),
		AlwaysSend: o.AlwaysSend, NeverSend: o.NeverSend, CSVFormat: o.CSVFormat, ClientClasses: AllPrintable(o.ClientClasses),
	}
}

// optionFromStatus is the inverse of ObservedOption.
func optionFromStatus(o v1alpha1.OptionObservation) kea.OptionData {
	out := kea.OptionData{
		Name: o.Name, Space: o.Space, Data: o.Data,
		AlwaysSend: o.AlwaysSend, NeverSend: o.NeverSend, CSVFormat: o.CSVFormat, ClientClasses: o.ClientClasses,
	}
	if o.Code != nil {
		out.Code = uint16(*o.Code) //nolint:gosec // The API server limits the code, or Kea returned it.
	}
	return out
}
