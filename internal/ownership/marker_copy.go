// SPDX-License-Identifier: Apache-2.0

package ownership

// This file maintains HandMadeForm.Kept and HandMadeForm.Managed, which copy the parts of a marker that Kea's file lacks.

// ObservingMarker returns the forms after a server has shown its object with a marker. replaced returns the marker's
// hand-made values.
func (f HandMadeForms) ObservingMarker(server string, userContext map[string]any, replaced Values) HandMadeForms {
	form, isRecorded := f[server]
	if !isRecorded {
		return f
	}
	form.Managed = nil
	form.Kept = nil
	for _, field := range ManagedIn(userContext) {
		if replaced(field) != "" {
			form.Kept = append(form.Kept, replaced.entry(replaced.exact(field)))
		}
	}
	return f.with(server, form)
}

// Blocking returns the forms with the fields that a marker lists, for as long as the spec is blocked.
func (f HandMadeForms) Blocking(server string, managed []string) HandMadeForms {
	form := f[server]
	form.Managed = managed
	return f.with(server, form)
}

// Unblocking returns the forms without any list of managed fields, including the lists of servers that cannot be reached
// or have left the provider configuration.
func (f HandMadeForms) Unblocking() HandMadeForms {
	for server, form := range f {
		if len(form.Managed) > 0 {
			f = f.Blocking(server, nil)
		}
	}
	return f
}

// KeptFields returns the fields in which a server's object has the hand-made value that its marker has kept.
func (f HandMadeForms) KeptFields(server string, values Values) (fields []string) {
	for _, entry := range f[server].Kept {
		if field := fieldOf(entry); entry == values.entry(field) {
			fields = append(fields, field)
		}
	}
	return fields
}
