// SPDX-License-Identifier: Apache-2.0

package imports

import (
	"fmt"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
)

// AddOptions adds the options of a reservation, a subnet or a pool. where follows each option's
// name in an Omission.
func (b *SpecBuilder[P]) AddOptions(all []kea.OptionData, where string, definitions []kea.OptionDefinition, add func(*P, v1alpha1.OptionData)) {
	for _, observed := range all {
		imported := importOption(observed.AsSent())
		problem := optionProblem(convert.OptionOf(imported), observed, all, definitions)
		if imported.Data != observed.Data && problem == "" {
			b.Omit("the extra values of "+kea.OptionName(observed)+where, "Kea sends only "+quoteShort(imported.Data))
		}
		b.Add(kea.OptionName(observed)+where, observed.Data, problem, func(spec *P) { add(spec, imported) })
	}
}

// importOption returns an option without the attributes that have Kea's defaults. It has a code only
// if it has no name.
func importOption(o kea.OptionData) v1alpha1.OptionData {
	unless := func(flag *bool, keaDefault bool) *bool {
		if flag == nil || *flag == keaDefault {
			return nil
		}
		return flag
	}
	out := v1alpha1.OptionData{
		Name:          o.Name,
		Data:          o.Data,
		ClientClasses: o.ClientClasses,
		AlwaysSend:    unless(o.AlwaysSend, false),
		NeverSend:     unless(o.NeverSend, false),
		CSVFormat:     unless(o.CSVFormat, true),
	}
	if o.Name == "" {
		out.Code = new(int32(o.Code))
	}
	if o.Space != kea.DefaultSpace {
		out.Space = o.Space
	}
	return out
}

// optionProblem explains why the provider would refuse or rewrite an observed option if a spec
// contained it as want, or returns "". all are the options of the same object.
func optionProblem(want, observed kea.OptionData, all []kea.OptionData, definitions []kea.OptionDefinition) string {
	if observed.Opaque() {
		return "Kea does not return the option's content: to import it, " + option.DefineAsBinary
	}
	if problem := TextProblem(observed.Name, observed.Space, observed.Data); problem != "" {
		return problem
	}
	if problem := ClassesProblem(observed.ClientClasses); problem != "" {
		return problem
	}
	if !option.Wanted(observed, []kea.OptionData{want}) {
		return fmt.Sprintf("the provider would rewrite the data %s as %s", quoteShort(observed.Data), quoteShort(want.Data))
	}
	for _, problem := range option.Check([]kea.OptionData{want}, all, definitions) {
		if problem.Severity != option.Warning {
			return problem.Message
		}
	}
	return ""
}
