// SPDX-License-Identifier: Apache-2.0

package revertmodel

import (
	"fmt"
	"net/netip"
)

type jsonObject = map[string]any

// An Object translates the values of a subnet or a reservation into JSON for Kea and for a spec.
type Object struct {
	Prefix netip.Prefix
	// MAC is empty for a subnet.
	MAC string
}

// reservedHost is the offset of a reservation's address in the prefix.
const reservedHost = 10

// Settings returns the settings that the object can have in a storage.
func (o Object) Settings(storage Storage) []Setting {
	settings := []Setting{DNSServer, BootFile}
	if !storage.HasDatabase() { // A hosts database does not store the classes of an option.
		settings = append(settings, ClassDNSServer)
	}
	if o.Prefix.Addr().Is4() {
		settings = append(settings, Router)
	}
	if o.MAC != "" {
		return append(settings, Hostname)
	}
	return append(settings, Lifetime, Pool, PoolOption)
}

// Address returns the address at an offset in the prefix.
func (o Object) Address(offset int) string {
	a := o.Prefix.Addr()
	for range offset {
		a = a.Next()
	}
	return a.String()
}

// Text returns a value as Kea prints it. For a pool, that is its first address.
func (o Object) Text(s Setting, value int) string {
	switch s {
	case BootFile:
		return fmt.Sprintf("tftp://boot.example.com/%d.efi", value)
	case Hostname:
		return fmt.Sprint("host", value)
	case Lifetime:
		return fmt.Sprint(5000 + 1000*value)
	case Router:
		return o.Address(value)
	case DNSServer:
		return o.Address(50 + value)
	case ClassDNSServer:
		return o.Address(55 + value)
	case PoolOption:
		return o.Address(60 + value)
	default:
		return o.Address(poolStart(value))
	}
}

const poolSize = 20

// poolStart returns the offset of a pool. The second pool overlaps the first, and the third does not.
func poolStart(value int) int { return []int{0, 100, 110, 200}[value] }

// OptionName returns the name of a setting's option, or "" if the setting is no option.
func (o Object) OptionName(s Setting) string {
	if s == ClassDNSServer {
		s = DNSServer
	}
	if o.Prefix.Addr().Is4() {
		return map[Setting]string{Router: "routers", DNSServer: "domain-name-servers", PoolOption: "ntp-servers"}[s]
	}
	return map[Setting]string{DNSServer: "dns-servers", BootFile: "bootfile-url", PoolOption: "sntp-servers"}[s]
}

// names are the names of the members in Kea or in a spec.
type names struct{ options, classes, bootFile string }

func (o Object) encode(v Values, n names) jsonObject {
	out := jsonObject{}
	option := func(s Setting) jsonObject { return jsonObject{"name": o.OptionName(s), "data": o.Text(s, v[s])} }
	var options []jsonObject
	for _, s := range []Setting{Router, DNSServer, BootFile} {
		if v[s] != Unset && o.OptionName(s) != "" {
			options = append(options, option(s))
		}
	}
	if v[ClassDNSServer] != Unset {
		forClass := option(ClassDNSServer)
		forClass[n.classes] = []string{"VENDOR_CLASS_lab"}
		options = append(options, forClass)
	}
	if options != nil {
		out[n.options] = options
	}
	if v[BootFile] != Unset && o.OptionName(BootFile) == "" {
		out[n.bootFile] = o.Text(BootFile, v[BootFile])
	}
	if v[Hostname] != Unset {
		out["hostname"] = o.Text(Hostname, v[Hostname])
	}
	if v[Pool] != Unset {
		pool := jsonObject{"pool": o.Text(Pool, v[Pool]) + " - " + o.Address(poolStart(v[Pool])+poolSize-1)}
		if v[PoolOption] != Unset {
			pool[n.options] = []jsonObject{option(PoolOption)}
		}
		out["pools"] = []jsonObject{pool}
	}
	return out
}

// InKea returns the object in the format of Kea's configuration file, without a subnet's ID.
func (o Object) InKea(v Values) map[string]any {
	out := o.encode(v, names{options: "option-data", classes: "client-classes", bootFile: "boot-file-name"})
	if v[Lifetime] != Unset {
		out["valid-lifetime"] = 5000 + 1000*v[Lifetime]
	}
	switch {
	case o.MAC == "":
		out["subnet"] = o.Prefix.String()
		return out
	case o.Prefix.Addr().Is4():
		out["ip-address"] = o.Address(reservedHost)
	default:
		out["ip-addresses"] = []string{o.Address(reservedHost)}
	}
	out["hw-address"] = o.MAC
	return out
}

// ForProvider returns spec.forProvider after a step that is no restart.
func (o Object) ForProvider(step Step) map[string]any {
	out := o.encode(step.Spec, names{options: "optionData", classes: "clientClasses", bootFile: "bootFileName"})
	out["subnet"] = o.Prefix.String()
	if step.Spec[Lifetime] != Unset {
		out["validLifetime"] = o.Text(Lifetime, step.Spec[Lifetime]) + "s"
	}
	if step.Action == MisspellOption {
		options, _ := out["optionData"].([]jsonObject)
		out["optionData"] = append(options, jsonObject{"name": "dns-server", "data": o.Address(53)})
	}
	if o.MAC == "" {
		if step.Action == BreakAddress {
			pools, _ := out["pools"].([]jsonObject)
			out["pools"] = append(pools, jsonObject{"pool": o.Address(30) + " - " + o.Address(20)})
		}
		return out
	}
	address := o.Address(reservedHost)
	if step.Action == BreakAddress {
		address = o.Address(TakenHost)
	}
	out["hwAddress"] = o.MAC
	if o.Prefix.Addr().Is4() {
		out["ipAddress"] = address
	} else {
		out["ipAddresses"] = []string{address}
	}
	return out
}

// TakenHost is the offset of an address that Kea must reserve for another machine.
const TakenHost = 90

// Parse returns the number of a setting's value, or Unset for any other text.
func (o Object) Parse(s Setting, text string) int {
	for value := HandMade; value <= MaxValue; value++ {
		if text == o.Text(s, value) {
			return value
		}
	}
	return Unset
}

// IsInPool reports whether an address is in the pool with a number.
func (o Object) IsInPool(value int, a netip.Addr) bool {
	first := netip.MustParseAddr(o.Address(poolStart(value)))
	last := netip.MustParseAddr(o.Address(poolStart(value) + poolSize - 1))
	return !a.Less(first) && !last.Less(a)
}
