// SPDX-License-Identifier: Apache-2.0

package option

import (
	"encoding/hex"
	"slices"
	"strconv"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
)

// satisfies reports whether an observed option matches the desired option in data, flags and client
// classes. A field that the desired option omits has Kea's default.
func satisfies(observed, want kea.OptionData) bool {
	if observed.Name == "" && want.CSVFormat == nil {
		want.CSVFormat = observed.CSVFormat // Kea reads the data of an option without a definition as bytes.
	}
	sameData := normalData(observed) == normalData(want) || normalData(observed.AsSent()) == normalData(want)
	return sameData && sameFlags(observed, want) && sameFormat(observed, want)
}

// sameFormat reports whether two options agree on csv-format. An unset csv-format matches either value.
func sameFormat(a, b kea.OptionData) bool {
	if a.CSVFormat == nil || b.CSVFormat == nil {
		return true
	}
	return *a.CSVFormat == *b.CSVFormat
}

// sameClasses reports whether two options are for the same client classes.
func sameClasses(a, b kea.OptionData) bool { return slices.Equal(a.ClientClasses, b.ClientClasses) }

// sameFlags reports whether two options have the same client classes, always-send and never-send.
func sameFlags(a, b kea.OptionData) bool {
	return sameClasses(a, b) && isSet(a.AlwaysSend) == isSet(b.AlwaysSend) && isSet(a.NeverSend) == isSet(b.NeverSend)
}

func isSet(b *bool) bool { return b != nil && *b }

// Same reports whether an observed and a desired entry are for the same option, regardless of their
// data. Entries of a vendor option must also be for the same vendor.
func Same(observed, want kea.OptionData) bool {
	return sameCode(observed, want) && enterprise(observed) == enterprise(want)
}

// sameEntry reports whether two entries are for the same option and the same client classes.
func sameEntry(observed, want kea.OptionData) bool {
	return Same(observed, want) && sameClasses(observed, want)
}

// sameCode reports whether two entries have the same option code. Kea returns both name and code,
// but the desired option may have only one of them. Two entries that have neither are equal.
func sameCode(observed, want kea.OptionData) bool {
	if space(observed) != space(want) {
		return false
	}
	if want.Code != 0 && observed.Code != 0 {
		return observed.Code == want.Code
	}
	if want.Name != "" {
		return observed.Name == want.Name
	}
	return observed.Name == "" && observed.Code == want.Code
}

// These options appear once per vendor. Their data starts with the vendor's enterprise number (RFC
// 3925, and RFC 8415, sections 21.16 and 21.17).
const (
	codeVendorClass, nameVendorClass   = 124, "vivco-suboptions"
	codeVendorInfo, nameVendorInfo     = 125, "vivso-suboptions"
	codeVendorClass6, nameVendorClass6 = 16, "vendor-class"
	codeVendorInfo6, nameVendorInfo6   = 17, "vendor-opts"
)

// isPerVendor reports whether an option appears once per vendor.
func isPerVendor(o kea.OptionData) bool {
	if !isTopLevel(o) {
		return false
	}
	is := func(code uint16, name string) bool { return o.Code == code || o.Name == name }
	if isDHCPv6(o) {
		return is(codeVendorClass6, nameVendorClass6) || is(codeVendorInfo6, nameVendorInfo6)
	}
	return is(codeVendorClass, nameVendorClass) || is(codeVendorInfo, nameVendorInfo)
}

// enterprise returns the enterprise number of a vendor option; 0 for other options.
func enterprise(o kea.OptionData) uint64 {
	if !isPerVendor(o) {
		return 0
	}
	const fourBytes = 8
	data := normalData(o)
	if inBytes(o) {
		n, _ := strconv.ParseUint(data[:min(len(data), fourBytes)], 16, 32)
		return n
	}
	first, _, _ := strings.Cut(data, ",")
	n, _ := strconv.ParseUint(first, 10, 32)
	return n
}

// Wanted reports whether an observed option equals one of the desired options.
func Wanted(o kea.OptionData, want []kea.OptionData) bool {
	return slices.ContainsFunc(want, func(w kea.OptionData) bool { return Same(o, w) && satisfies(o, w) })
}

func inBytes(o kea.OptionData) bool { return o.CSVFormat != nil && !*o.CSVFormat }

func space(o kea.OptionData) string {
	if o.Space == "" {
		return kea.DefaultSpace
	}
	return o.Space
}

// normalData returns an option's data in a canonical spelling. Values have no spaces around commas,
// and bytes are lowercase hexadecimal digits without a prefix or separators (Kea ARM, "Standard
// DHCPv4 Options").
func normalData(o kea.OptionData) string {
	if inBytes(o) {
		if raw, err := kea.DecodeOptionBytes(o.Data); err == nil {
			return hex.EncodeToString(raw)
		}
	}
	parts := strings.Split(o.Data, ",")
	for i := range parts {
		parts[i] = strings.TrimSpace(parts[i])
	}
	return strings.Join(parts, ",")
}

// Named returns the observed entries for which want has an entry.
func Named(observed, want []kea.OptionData) []kea.OptionData {
	return Unnamed(observed, Unnamed(observed, want))
}

// Unnamed returns the observed entries for which want has no entry.
func Unnamed(observed, want []kea.OptionData) []kea.OptionData {
	return slices.DeleteFunc(slices.Clone(observed), func(o kea.OptionData) bool {
		return slices.ContainsFunc(want, func(w kea.OptionData) bool { return sameEntry(o, w) })
	})
}
