// SPDX-License-Identifier: Apache-2.0

package reservation

import (
	"fmt"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
)

// Bytes that a hosts-database keeps: of all client classes with a comma between each two, and of an option that is
// not written as values (contract suite, Columns and LongOption).
const (
	maxClassBytes = 255
	maxRawBytes   = 253
)

// checkDatabase finds values that Kea cannot keep in its hosts-database. It would refuse them, perhaps after it has
// deleted the old reservation, or could not read them again, so that the device would get no answer.
func checkDatabase(s *situation) *finding {
	for _, c := range s.changes {
		for _, step := range c.steps {
			if step.Action == Remove || step.Store.Place != kea.TargetDatabase {
				continue
			}
			if why := unfitForDatabase(step.Want); why != "" {
				return &finding{state: Refused, server: c.server.name(), steps: s.restoreLastGood(), message: s.on(c.server) + why}
			}
		}
	}
	return nil
}

// inMemory says which reservations may have more than a hosts-database keeps.
const inMemory = "reservations in memory (spec.hosts.storage of the provider configuration)"

// unfitForDatabase says why Kea would not keep a reservation in a hosts-database; "" if it would, as far as it can be
// told beforehand.
func unfitForDatabase(r kea.Reservation) string {
	if n := len(strings.Join(r.ClientClasses, ",")); n > maxClassBytes {
		return fmt.Sprintf("clientClasses have %d bytes with their commas, and Kea's hosts-database keeps %d; %s may have more", n, maxClassBytes, inMemory)
	}
	for _, o := range r.OptionData {
		if n := rawBytes(o); n > maxRawBytes {
			return fmt.Sprintf("%s has %d bytes, and Kea's hosts-database keeps %d of what is written as bytes; values of an option that Kea has a definition of (option-def), and %s, may have more",
				kea.OptionName(o), n, maxRawBytes, inMemory)
		}
		if (o.CSVFormat == nil || *o.CSVFormat) && strings.Contains(o.Data, `\,`) {
			return fmt.Sprintf("Kea would cut %s at the escaped comma when it reads the option from its hosts-database; "+
				"set csvFormat: false and put the text in single quotes", kea.OptionName(o))
		}
		if why := o.Unreadable(); why != "" {
			return fmt.Sprintf("Kea could not read the reservation again from its hosts-database, as %s %s", kea.OptionName(o), why)
		}
	}
	return ""
}

// rawBytes returns how many bytes an option has that is not written as values: as text in quotes, or as hexadecimal
// digits. 0 for one that is, or may be, as Kea has a definition of it.
func rawBytes(o kea.OptionData) int {
	data := strings.TrimSpace(o.Data)
	switch {
	case o.CSVFormat == nil || *o.CSVFormat:
		return 0
	case strings.HasPrefix(data, "'"):
		return len(strings.Trim(data, "'"))
	case strings.ContainsAny(data, ": "):
		return len(strings.FieldsFunc(data, func(r rune) bool { return r == ':' || r == ' ' }))
	default:
		return (len(strings.TrimPrefix(data, "0x")) + 1) / 2
	}
}
