// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"slices"
	"strings"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
)

// What all kinds have in common between the API and Kea.

// Name returns how a mark of ownership names a resource.
func Name(r Resource) string { return r.GetNamespace() + "/" + r.GetName() }

// Allows reports whether the management policies of a resource allow an action.
func Allows(r Resource, a xpv2.ManagementAction) bool {
	p := r.GetManagementPolicies()
	// None at all mean pause, and do not come here.
	return slices.Contains(p, xpv2.ManagementActionAll) || slices.Contains(p, a)
}

// ObserveOnly reports whether the management policies of a resource allow no change in Kea.
func ObserveOnly(r Resource) bool {
	return !Allows(r, xpv2.ManagementActionCreate) && !Allows(r, xpv2.ManagementActionUpdate) && !Allows(r, xpv2.ManagementActionDelete)
}

// OptionOf returns an option as Kea takes it.
func OptionOf(o v1alpha1.OptionData) kea.OptionData {
	out := kea.OptionData{
		Name: o.Name, Space: o.Space, Data: o.Data, AlwaysSend: o.AlwaysSend, NeverSend: o.NeverSend, CSVFormat: o.CSVFormat,
		// As those of a reservation: Kea takes a blank for a part of the name here, and the device is never in that class.
		ClientClasses: kea.ClassNames(o.ClientClasses),
	}
	if o.Code != nil {
		out.Code = uint16(*o.Code) //nolint:gosec // The API bounds it to 1..254.
	}
	return out.Whole()
}

// ObservedOption returns an option as the status has it.
func ObservedOption(o kea.OptionData) v1alpha1.OptionObservation {
	code := int32(o.Code)
	return v1alpha1.OptionObservation{
		Name: Printable(o.Name), Code: &code, Space: Printable(o.Space), Data: Printable(o.Data),
		AlwaysSend: o.AlwaysSend, NeverSend: o.NeverSend, CSVFormat: o.CSVFormat, ClientClasses: AllPrintable(o.ClientClasses),
	}
}

// Replacement stands for bytes that are not UTF-8.
const Replacement = "\uFFFD"

// Printable returns text from Kea, which may be any bytes, as text that the Kubernetes API takes.
func Printable(s string) string { return strings.ToValidUTF8(s, Replacement) }

// AllPrintable returns a list of texts from Kea as one that the Kubernetes API takes.
func AllPrintable(in []string) []string {
	if len(in) == 0 {
		return nil
	}
	out := make([]string, 0, len(in))
	for _, s := range in {
		out = append(out, Printable(s))
	}
	return out
}

// Unavailable returns a Ready condition that says why not. The message may have text from Kea in it.
func Unavailable(reason, message string) xpv2.Condition {
	c := xpv2.Unavailable()
	c.Reason = xpv2.ConditionReason(reason)
	return c.WithMessage(kea.Printable(message, kea.MaxMessage))
}
