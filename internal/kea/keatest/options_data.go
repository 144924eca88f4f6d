// SPDX-License-Identifier: Apache-2.0

package keatest

import (
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
)

const typeEmpty = "empty"

// builtIn returns the subset of Kea's standard options that a Server knows by name.
func (o *Options) builtIn() []OptionDef {
	const addresses, str = "ipv4-address", "string"
	if o.DHCPv6 {
		return []OptionDef{
			{Name: "preference", Code: 7, Type: "uint8"},
			{Name: "vendor-opts", Code: 17, Type: "uint32"},
			{Name: "dns-servers", Code: 23, Type: "ipv6-address"},
			{Name: "domain-search", Code: 24, Type: "fqdn"},
			{Name: "sntp-servers", Code: 31, Type: "ipv6-address"},
			{Name: "bootfile-url", Code: 59, Type: str},
			{Name: "s46-cont-mape", Code: 94, Type: typeEmpty, Encapsulate: "s46-cont-mape-options"},
		}
	}
	return []OptionDef{
		{Name: "routers", Code: 3, Type: addresses},
		{Name: "time-servers", Code: 4, Type: addresses},
		{Name: "domain-name-servers", Code: 6, Type: addresses},
		{Name: "log-servers", Code: 7, Type: addresses},
		{Name: "domain-name", Code: 15, Type: str},
		{Name: "interface-mtu", Code: 26, Type: "uint16"},
		{Name: "ntp-servers", Code: 42, Type: addresses},
		{Name: "vendor-encapsulated-options", Code: 43, Type: typeEmpty, Encapsulate: "vendor-encapsulated-options-space"},
		{Name: "tftp-server-name", Code: 66, Type: str},
		{Name: "boot-file-name", Code: 67, Type: str},
		{Name: "dhcp-agent-options", Code: 82, Type: typeEmpty, Encapsulate: "dhcp-agent-options-space"},
		{Name: "domain-search", Code: 119, Type: "fqdn"},
		{Name: "vivso-suboptions", Code: 125, Type: "uint32"},
	}
}

// definition returns the definition of an option; false if there is none.
func (o *Options) definition(d kea.OptionData) (OptionDef, bool) {
	space := d.Space
	if space == "" {
		space = o.family().Space()
	}
	for _, def := range append(o.builtIn(), o.OptionDefs...) {
		if def.Space == "" {
			def.Space = o.family().Space()
		}
		if def.Space == space && def.isNamedBy(d) {
			return def, true
		}
	}
	return OptionDef{}, false
}

// isNamedBy reports whether an option has the definition's name. An option without a name must have its code.
func (def OptionDef) isNamedBy(d kea.OptionData) bool {
	if d.Name != "" {
		return def.Name == d.Name
	}
	return def.Code == d.Code
}

// canonicalOption normalizes an option as Kea does when it stores the option. It fills in the name,
// the code, the space and the flags, and converts hexadecimal data to upper case.
func (o *Options) canonicalOption(d *kea.OptionData) error {
	if d.Space == "" {
		d.Space = o.family().Space()
	}
	def, defined := o.definition(*d)
	switch {
	case defined:
		d.Name = def.Name
		d.Code = def.Code
	case d.Code == 0:
		return fmt.Errorf("definition for the option '%s.%s' does not exist", d.Space, d.Name)
	case d.CSVFormat != nil && *d.CSVFormat:
		return fmt.Errorf("definition for the option '%s.%s' having code '%d' does not exist", d.Space, d.Name, d.Code)
	}
	for _, flag := range []**bool{&d.AlwaysSend, &d.NeverSend} {
		if *flag == nil {
			*flag = new(bool)
		}
	}
	csv := defined
	if d.CSVFormat != nil {
		csv = *d.CSVFormat
	}
	return canonicalData(d, def, csv)
}

// canonicalData normalizes an option's data as Kea does when it stores the option.
func canonicalData(d *kea.OptionData, def OptionDef, csv bool) error {
	if csv && def.Type == typeEmpty {
		if d.Data != "" {
			return fmt.Errorf("option data does not match option definition (space: %s, code: %d): attempt to write invalid option data field type into the option buffer: 0", d.Space, d.Code)
		}
		csv = false
	}
	d.CSVFormat = &csv
	if !csv {
		raw, err := kea.DecodeOptionBytes(d.Data)
		if err != nil {
			return fmt.Errorf("option data is not a valid string of hexadecimal digits: %s", d.Data)
		}
		d.Data = strings.ToUpper(hex.EncodeToString(raw))
	}
	if *d.NeverSend && d.Data == "" {
		d.CSVFormat = nil
	}
	return nil
}

// optionObject returns an option as Kea reports it. Kea omits the content of an option of type empty.
func (o *Options) optionObject(d kea.OptionData) object {
	out := object{"code": d.Code, "space": d.Space, "always-send": *d.AlwaysSend, "never-send": *d.NeverSend}
	if d.Name != "" {
		out[memberName] = d.Name
	}
	if len(d.ClientClasses) > 0 {
		out["client-classes"] = d.ClientClasses
	}
	if d.CSVFormat != nil {
		out["csv-format"] = *d.CSVFormat
		out["data"] = d.Data
	}
	if def, _ := o.definition(d); def.Type == typeEmpty && d.CSVFormat != nil {
		out["data"] = ""
	}
	for name, raw := range d.Extra {
		out[name] = raw
	}
	return out
}

// optionObjects returns options as Kea reports them in a configuration.
func (o *Options) optionObjects(in []kea.OptionData) []object {
	out := make([]object, 0, len(in))
	for _, d := range in {
		if err := o.canonicalOption(&d); err != nil {
			panic("keatest: " + err.Error())
		}
		out = append(out, o.optionObject(d))
	}
	return out
}

// refusalOf returns the error that Kea would get when reading a host from a database, or "".
func (o *Options) refusalOf(r kea.Reservation) string {
	if r.Identifier.Type == kea.TypeDUID && len(r.Identifier.Value) < len("01:02:03") {
		return "identifier is too short, at least 3 is required"
	}
	for _, d := range r.OptionData {
		why := d.Unreadable()
		isCustom := slices.ContainsFunc(o.OptionDefs, func(def OptionDef) bool { return def.Code == d.Code })
		if isCustom && strings.HasPrefix(d.Data, ",") {
			why = "begins with a comma"
		}
		if why != "" {
			return fmt.Sprintf("option %d %s", d.Code, why)
		}
	}
	return ""
}
