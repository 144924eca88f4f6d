// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// OptionDefinition describes the data of a DHCP option. It is either built into Kea or an entry
// of option-def in Kea's configuration.
type OptionDefinition struct {
	Code  uint16
	Name  string
	Space string
	// MaxValues is the number of comma-separated values that Kea sends; 0 means no limit. Kea
	// accepts further values and drops them without an error.
	MaxValues int
	// Container is true for an option of type empty, which has no data except its sub-options.
	Container bool
	// Encapsulates is the option space of the sub-options; "" if there is none.
	Encapsulates string

	form form
}

// UnmarshalJSON reads an entry of option-def.
func (d *OptionDefinition) UnmarshalJSON(raw []byte) error {
	var wire struct {
		Code        uint16 `json:"code"`
		Name        string `json:"name"`
		Space       string `json:"space"`
		Type        string `json:"type"`
		Array       bool   `json:"array"`
		RecordTypes string `json:"record-types"`
		Encapsulate string `json:"encapsulate"`
	}
	if err := decode(raw, &wire); err != nil {
		return fmt.Errorf("cannot read an option definition: %w", err)
	}
	*d = OptionDefinition{
		Code:         wire.Code,
		Name:         wire.Name,
		Space:        cmp.Or(wire.Space, DefaultSpace),
		Container:    wire.Type == "empty",
		Encapsulates: wire.Encapsulate,
	}
	if !wire.Array {
		d.MaxValues = strings.Count(wire.RecordTypes, ",") + 1
	}
	if wire.Array && wire.Type == "fqdn" {
		d.form = domainListForm
	}
	return nil
}

// IsDomainList reports whether the option's data is a list of domain names.
func (d OptionDefinition) IsDomainList() bool { return d.form == domainListForm }

// IsAddressList reports whether the option's data is a list of IP addresses.
func (d OptionDefinition) IsAddressList() bool { return d.form == addressListForm }

// Defines reports whether d is the definition of an option.
func (d OptionDefinition) Defines(o OptionData) bool {
	if d.Space != cmp.Or(o.Space, DefaultSpace) {
		return false
	}
	if d.Code == o.Code {
		return true
	}
	return o.Code == 0 && d.Name == o.Name
}

// Definition returns the definition of the option. It searches the entries of option-def first,
// because they may redefine option 43, and then the standard options.
func (o OptionData) Definition(configured []OptionDefinition) (OptionDefinition, bool) {
	for _, list := range [][]OptionDefinition{configured, standardOptions, standardOptions6} {
		if i := slices.IndexFunc(list, func(d OptionDefinition) bool { return d.Defines(o) }); i >= 0 {
			return list[i], true
		}
	}
	return OptionDefinition{}, false
}

// ContainerOf returns the top-level option that consists of the sub-options in a space.
func ContainerOf(space string, configured []OptionDefinition) (OptionDefinition, bool) {
	for _, d := range slices.Concat(configured, standardOptions, standardOptions6) {
		isTopLevel := d.Space == DHCPv4.Space() || d.Space == DHCPv6.Space()
		if !d.Container || d.Encapsulates != space || !isTopLevel {
			continue
		}
		if inForce, _ := (OptionData{Code: d.Code, Space: d.Space}).Definition(configured); inForce == d {
			return d, true
		}
	}
	return OptionDefinition{}, false
}

// form classifies the data of an option.
type form int

const (
	otherForm form = iota
	valueForm
	textForm
	listForm
	domainListForm
	addressListForm
)

// standardOptions are the options built into kea-dhcp4 (Kea ARM, "Standard DHCPv4 Options"). The
// contract test Reread and the tests of option.Check compare this table with a real Kea.
var standardOptions = slices.Concat(
	define(OptionDefinition{form: textForm, MaxValues: 1}, `12 host-name 14 merit-dump 17 root-path 18 extensions-path
		40 nis-domain 47 netbios-scope 56 dhcp-message 60 vendor-class-identifier 62 nwip-domain-name 64 nisplus-domain-name
		66 tftp-server-name 67 boot-file-name 86 nds-tree-name 87 nds-context 98 uap-servers 100 pcode 101 tcode
		113 netinfo-server-tag 114 v4-captive-portal`),
	// domain-name is a string too, but a comma in it is a mistake that Whole must not hide.
	define(OptionDefinition{form: valueForm, MaxValues: 1}, `1 subnet-mask 2 time-offset 13 boot-size 15 domain-name
		16 swap-server 19 ip-forwarding 20 non-local-source-routing 22 max-dgram-reassembly 23 default-ip-ttl
		24 path-mtu-aging-timeout 26 interface-mtu 27 all-subnets-local 28 broadcast-address 29 perform-mask-discovery
		30 mask-supplier 31 router-discovery 32 router-solicitation-address 34 trailer-encapsulation 35 arp-cache-timeout
		36 ieee802-3-encapsulation 37 default-tcp-ttl 38 tcp-keepalive-interval 39 tcp-keepalive-garbage
		46 netbios-node-type 50 dhcp-requested-address 51 dhcp-lease-time 52 dhcp-option-overload 53 dhcp-message-type
		54 dhcp-server-identifier 57 dhcp-max-message-size 58 dhcp-renewal-time 59 dhcp-rebinding-time
		91 client-last-transaction-time 108 v6-only-preferred 116 auto-config 118 subnet-selection 125 vivso-suboptions
		137 v4-lost 152 base-time 153 start-time-of-state 154 query-start-time 155 query-end-time 156 dhcp-state
		157 data-source 213 v4-access-domain`),
	define(OptionDefinition{form: valueForm, MaxValues: 2}, `79 slp-service-scope 97 uuid-guid 124 vivco-suboptions
		151 status-code 159 v4-portparams`),
	define(OptionDefinition{form: valueForm, MaxValues: 3}, `94 client-ndi`),
	define(OptionDefinition{form: valueForm, MaxValues: 4}, `81 fqdn`),
	define(OptionDefinition{form: valueForm}, `121 classless-static-route`),
	define(OptionDefinition{form: listForm}, `25 path-mtu-plateau-table 55 dhcp-parameter-request-list
		78 slp-directory-agent 93 client-system 117 name-service-search 146 rdnss-selection 212 option-6rd`),
	define(OptionDefinition{form: domainListForm}, `88 bcms-controller-names 119 domain-search 141 sip-ua-cs-domains`),
	define(OptionDefinition{form: addressListForm}, `3 routers 4 time-servers 5 name-servers 6 domain-name-servers
		7 log-servers 8 cookie-servers 9 lpr-servers 10 impress-servers 11 resource-location-servers 21 policy-filter
		33 static-routes 41 nis-servers 42 ntp-servers 44 netbios-name-servers 45 netbios-dd-server 48 font-servers
		49 x-display-manager 65 nisplus-servers 68 mobile-ip-home-agent 69 smtp-server 70 pop-server 71 nntp-server
		72 www-server 73 finger-server 74 irc-server 75 streettalk-server 76 streettalk-directory-assistance-server
		85 nds-servers 89 bcms-controller-address 92 associated-ip 112 netinfo-server-address 136 pana-agent
		138 capwap-ac-v4`),
	define(OptionDefinition{MaxValues: 1}, `61 dhcp-client-identifier 63 nwip-suboptions 77 user-class 90 authenticate
		99 geoconf-civic`),
	define(OptionDefinition{}, `143 v4-sztp-redirect 162 v4-dnr`),
	define(OptionDefinition{Container: true, Encapsulates: "vendor-encapsulated-options-space"}, `43 vendor-encapsulated-options`),
	define(OptionDefinition{Container: true, Encapsulates: "dhcp-agent-options-space"}, `82 dhcp-agent-options`),
	define(OptionDefinition{Container: true, Encapsulates: "cablelabs-client-conf"}, `122 cablelabs-client-conf`),
)

// define returns a copy of template for each code and name in a space-separated list.
func define(template OptionDefinition, codesAndNames string) []OptionDefinition {
	var out []OptionDefinition
	for pair := range slices.Chunk(strings.Fields(codesAndNames), 2) {
		code, err := strconv.ParseUint(pair[0], 10, 8)
		if err != nil {
			panic(err)
		}
		template.Code = uint16(code)
		template.Name = pair[1]
		template.Space = DefaultSpace
		out = append(out, template)
	}
	return out
}
