// SPDX-License-Identifier: Apache-2.0

package kea

import "strings"

// refusalOfTypeEmpty is part of Kea's refusal of comma-separated values for an option of type empty, such as option 43.
// That refusal quotes no data.
const refusalOfTypeEmpty = "invalid option data field type"

var dnsOption = [...]string{DHCPv4: "domain-name-servers", DHCPv6: "dns-servers"}

// OptionAdvice returns a remedy to append to Kea's refusal of an option that it cannot parse, and "" for other errors.
func OptionAdvice(family Family, err error) string {
	const inBytes = `set csvFormat: false and write the data in hexadecimal (0a000005 for 10.0.0.5) or as text in single quotes (data: "'text'")`
	text := err.Error()
	switch {
	case strings.Contains(text, "having code"), strings.Contains(text, "string of hexadecimal digits"):
		return ": Kea has no definition of the option: " + inBytes + ", or define it in Kea (option-def)"
	case strings.Contains(text, "definition for the option"):
		return ": Kea has no option of that name: use the name from Kea's manual, for example " + dnsOption[family] + ", or define the option in Kea (option-def)"
	case strings.Contains(text, refusalOfTypeEmpty):
		return ": the option does not accept comma-separated values: " + inBytes
	case strings.Contains(text, "out of range for type smallint"):
		return ": PostgreSQL stores only option codes up to 32767"
	default:
		return ""
	}
}
