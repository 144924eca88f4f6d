// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"fmt"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// Size limits of a hosts-database: for the comma-separated client classes, and for a DHCPv4
// option written as raw bytes (contract tests Columns and LongOption).
const (
	maxClassBytes = 255
	maxRawBytes   = 253
)

// checkDatabase finds values that Kea cannot store in its hosts-database. Kea would either reject
// them, possibly after deleting the old reservation, or fail to read them back and stop answering
// the device.
func checkDatabase(s *situation) *finding {
	for _, c := range s.changes {
		for _, step := range c.steps {
			if step.Action == Remove || step.Store.Place != kea.TargetDatabase {
				continue
			}
			if why := unfitForDatabase(step.Want, s.desired.Family, c.server.primary.Settings); why != "" {
				return &finding{state: Refused, server: c.server.name(), steps: s.restoreLastGood(), message: s.on(c.server) + why}
			}
		}
	}
	return nil
}

// inMemory names the reservations to which the limits do not apply.
func inMemory(f kea.Family) string {
	return "reservations in memory (" + NamesOf(f).HostsField + ".storage of the provider configuration)"
}

// unfitForDatabase explains why a hosts-database cannot store a reservation. It returns "" if no
// problem is known in advance.
func unfitForDatabase(r kea.Reservation, f kea.Family, settings mirror.Settings) string {
	if n := len(strings.Join(r.ClientClasses, ",")); n > maxClassBytes {
		return fmt.Sprintf("clientClasses take %d bytes including separators, but Kea's hosts-database stores at most %d; the limit does not apply to %s",
			n, maxClassBytes, inMemory(f))
	}
	for _, o := range r.OptionData {
		if len(o.ClientClasses) > 0 && settings.DropsOptionClasses {
			return fmt.Sprintf("Kea would send %s regardless of its client classes, which a hosts-database stores only with Kea 3.1 or newer: "+
				"set the option on the subnet, upgrade Kea, or use %s", kea.OptionName(o), inMemory(f))
		}
		if n := rawBytes(o); n > maxRawBytes && f == kea.DHCPv4 {
			return fmt.Sprintf("%s has %d bytes, but Kea's hosts-database stores at most %d bytes of raw data; the limit does not apply to options written as values (see option-def) or to %s",
				kea.OptionName(o), n, maxRawBytes, inMemory(f))
		}
		mayBeCSV := o.CSVFormat == nil || *o.CSVFormat
		if mayBeCSV && strings.Contains(o.Data, `\,`) {
			return fmt.Sprintf("Kea would cut %s at the escaped comma when it reads the option from its hosts-database; "+
				"set csvFormat: false and put the text in single quotes", kea.OptionName(o))
		}
		if why := o.Unreadable(); why != "" {
			return fmt.Sprintf("Kea would be unable to read the reservation back from its hosts-database, because %s %s", kea.OptionName(o), why)
		}
	}
	return ""
}

// rawBytes returns the size of an option that is written as quoted text or hexadecimal digits. It
// returns 0 if Kea may parse the data as values.
func rawBytes(o kea.OptionData) int {
	if o.CSVFormat == nil || *o.CSVFormat {
		return 0
	}
	raw, _ := kea.DecodeOptionBytes(o.Data) // Kea rejects invalid digits itself.
	return len(raw)
}
