// SPDX-License-Identifier: Apache-2.0

package option_test

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/insomniacslk/dhcp/dhcpv6"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
	"github.com/vitistack/provider-kea/internal/testenv"
	"github.com/vitistack/provider-kea/internal/testenv/relay6"
)

const (
	inform          = `{"name": "inform", "space": "aps", "data": "10.0.0.1"}`
	informDef       = `{"name": "inform", "code": 1, "space": "aps", "type": "ipv4-address"}`
	vendorOption    = `{"name": "vendor-encapsulated-options"}`
	vendorOptionDef = `{"name": "vendor-encapsulated-options", "code": 43, "type": "empty", "encapsulate": "aps"}`

	// These are parts of warnings.
	useHex       = "replace the entry with the containing option, with csvFormat: false"
	addOption43  = "add {name: vendor-encapsulated-options} to the same optionData list"
	ignoresClass = "ignores clientClasses on a sub-option"
	ignoresNever = "ignores neverSend on a sub-option"
)

// A containerCase lists the JSON entries of option-def and option-data at each level of Kea's configuration.
type containerCase struct {
	globalDefs, classDefs []string
	global, class, subnet []string
	code                  byte
	// received is the option's data in hexadecimal.
	received string
	// problem is a part of a warning, or "" if there is no problem.
	problem string
}

// TestContainersAgainstKea checks that a sub-option has a problem only if the client does not receive it as written.
func TestContainersAgainstKea(t *testing.T) {
	t.Parallel()
	type list = []string
	const sent = "01040a000001"
	for name, tc := range map[string]containerCase{
		"SuboptionInSubnet": {classDefs: list{vendorOptionDef}, class: list{vendorOption}, subnet: list{inform}, code: 43, problem: useHex},
		"GlobalSuboption":   {classDefs: list{vendorOptionDef}, class: list{vendorOption}, global: list{inform}, code: 43, problem: useHex},
		"GlobalContainer":   {globalDefs: list{vendorOptionDef}, global: list{vendorOption}, subnet: list{inform}, code: 43, problem: addOption43},
		"DefinedInClass":    {classDefs: list{vendorOptionDef}, subnet: list{vendorOption, inform}, code: 43, problem: useHex},
		"BothInClass":       {classDefs: list{vendorOptionDef}, class: list{vendorOption, inform}, code: 43, received: sent},
		"BothInSubnet":      {globalDefs: list{vendorOptionDef}, subnet: list{vendorOption, inform}, code: 43, received: sent},
		"BothGlobal":        {globalDefs: list{vendorOptionDef}, global: list{vendorOption, inform}, code: 43, received: sent},
		"Remedy": {
			classDefs: list{vendorOptionDef},
			class:     list{vendorOption},
			subnet:    list{`{"code": 43, "csv-format": false, "data": "` + sent + `", "client-classes": ["aps"]}`},
			code:      43,
			received:  sent,
		},
		"ContainerHasData": {
			globalDefs: list{`{"name": "outer", "code": 222, "type": "uint8", "encapsulate": "aps"}`},
			subnet:     list{inform},
			code:       222,
			problem:    useHex,
		},
		"SuboptionPerClass": {
			globalDefs: list{vendorOptionDef},
			subnet: list{
				vendorOption,
				`{"name": "inform", "space": "aps", "data": "10.0.0.1", "client-classes": ["red"]}`,
				`{"name": "inform", "space": "aps", "data": "10.0.0.2", "client-classes": ["aps"]}`,
			},
			code:     43,
			received: sent,
			problem:  ignoresClass,
		},
		"BytesPerClass": {
			globalDefs: list{vendorOptionDef},
			subnet: list{
				`{"code": 43, "csv-format": false, "data": "01040a000001", "client-classes": ["red"]}`,
				`{"code": 43, "csv-format": false, "data": "01040a000002", "client-classes": ["aps"]}`,
			},
			code:     43,
			received: "01040a000002",
		},
		"SuboptionNeverSent": {
			globalDefs: list{vendorOptionDef},
			subnet:     list{vendorOption, `{"name": "inform", "space": "aps", "data": "10.0.0.1", "never-send": true}`},
			code:       43,
			received:   sent,
			problem:    ignoresNever,
		},
		"EnterpriseSpacePerClass": {
			class: list{`{"code": 125, "data": "4491"}`},
			subnet: list{
				`{"code": 2, "space": "vendor-4491", "data": "10.0.0.1", "always-send": true, "client-classes": ["red"]}`,
				`{"code": 2, "space": "vendor-4491", "data": "10.0.0.2", "always-send": true, "client-classes": ["aps"]}`,
				`{"code": 1, "space": "vendor-4491", "data": "1", "always-send": true, "never-send": true}`,
			},
			code:     125,
			received: "0000118b0602040a000002",
		},
		"Nested": {
			globalDefs: list{
				`{"name": "outer", "code": 222, "type": "uint8", "encapsulate": "site"}`,
				`{"name": "inner", "code": 2, "space": "site", "type": "empty", "encapsulate": "aps"}`,
			},
			subnet:   list{`{"name": "outer", "data": "5"}`, `{"name": "inner", "space": "site"}`, inform},
			code:     222,
			received: "050206" + sent,
		},
		"StandardContainer": {
			subnet:   list{`{"code": 122}`, `{"code": 1, "space": "cablelabs-client-conf", "data": "10.0.0.1"}`},
			code:     122,
			received: sent,
		},
		"EnterpriseSpace": {
			class:    list{`{"code": 125, "data": "4491"}`},
			subnet:   list{`{"code": 2, "space": "vendor-4491", "data": "10.0.0.1", "always-send": true}`},
			code:     125,
			received: "0000118b0602040a000001",
		},
	} {
		t.Run(name, func(t *testing.T) {
			o := tc.keaOptions("10.123.0.0/24", "10.123.0.128/26")
			relay := testenv.NewRelay(t, 1)
			relay.Configure(0, &o)
			url := testenv.StartKea(t, o).URL
			offer, err := relay.Offer("02:00:00:00:00:01", netip.MustParseAddr("10.123.0.0"), testenv.Patience, tc.code)
			if err != nil {
				t.Fatal(err)
			}
			tc.expectResult(t, offer.Options[tc.code], kea.Config{URL: url})
		})
	}
}

func TestContainersAgainstKea6(t *testing.T) {
	t.Parallel()
	type list = []string
	const (
		ntpServer = `{"name": "ntp-server"}`
		ntpName   = `{"name": "ntp-server-fqdn", "space": "v6-ntp-server-suboptions", "data": "a"}`

		firstTimeServer  = "00010010" + "20010db8000000000000000000000001"
		secondTimeServer = "00010010" + "20010db8000000000000000000000002"
	)
	for name, tc := range map[string]containerCase{
		"SuboptionInSubnet": {class: list{ntpServer}, subnet: list{ntpName}, code: 56, problem: "add {name: ntp-server}"},
		"BothInSubnet":      {subnet: list{ntpServer, ntpName}, code: 56, received: "00030003016100"},
		"Remedy": {
			class:    list{ntpServer},
			subnet:   list{`{"code": 56, "csv-format": false, "data": "00030003016100"}`},
			code:     56,
			received: "00030003016100",
		},
		"SuboptionPerClass": {
			subnet: list{
				ntpServer,
				`{"name": "ntp-server-fqdn", "space": "v6-ntp-server-suboptions", "data": "a", "client-classes": ["red"]}`,
				`{"name": "ntp-server-fqdn", "space": "v6-ntp-server-suboptions", "data": "b", "client-classes": ["aps"]}`,
			},
			code:     56,
			received: "00030003016100",
			problem:  ignoresClass,
		},
		"BytesPerClass": {
			subnet: list{
				`{"code": 56, "csv-format": false, "data": "00030003016100", "client-classes": ["red"]}`,
				`{"code": 56, "csv-format": false, "data": "00030003016200", "client-classes": ["aps"]}`,
			},
			code:     56,
			received: "00030003016200",
		},
		"SuboptionNeverSent": {
			subnet:   list{ntpServer, `{"name": "ntp-server-fqdn", "space": "v6-ntp-server-suboptions", "data": "a", "never-send": true}`},
			code:     56,
			received: "00030003016100",
			problem:  ignoresNever,
		},
		"EnterpriseSpacePerClass": {
			class: list{`{"code": 17, "data": "4491"}`},
			subnet: list{
				`{"code": 33, "space": "vendor-4491", "data": "a", "always-send": true, "client-classes": ["red"]}`,
				`{"code": 33, "space": "vendor-4491", "data": "b", "always-send": true, "client-classes": ["aps"]}`,
			},
			code:     17,
			received: "0000118b0021000162",
		},
		"TwoTimeServers": {
			subnet: list{
				ntpServer,
				`{"name": "ntp-server-address", "space": "v6-ntp-server-suboptions", "data": "2001:db8::1"}`,
				`{"name": "ntp-server-address", "space": "v6-ntp-server-suboptions", "data": "2001:db8::2"}`,
			},
			code:     56,
			received: firstTimeServer,
		},
		"TwoTimeServersAsBytes": {
			subnet:   list{`{"code": 56, "csv-format": false, "data": "` + firstTimeServer + secondTimeServer + `"}`},
			code:     56,
			received: firstTimeServer + secondTimeServer,
		},
		"Nested": {
			subnet: list{
				`{"name": "s46-cont-lw"}`,
				`{"name": "s46-v4v6bind", "space": "s46-cont-lw-options", "data": "10.0.0.1, 2001:db8::/32"}`,
				`{"name": "s46-portparams", "space": "s46-v4v6bind-options", "data": "2, 3/4"}`,
			},
			code:     96,
			received: "005c00110a0000012020010db8" + "005d000402043000",
		},
		"EnterpriseSpace": {
			class:    list{`{"code": 17, "data": "4491"}`},
			subnet:   list{`{"code": 33, "space": "vendor-4491", "data": "a", "always-send": true}`},
			code:     17,
			received: "0000118b0021000161",
		},
	} {
		t.Run(name, func(t *testing.T) {
			o := tc.keaOptions("2001:db8::/64", "2001:db8::100/120")
			relay := relay6.New(t, &o)
			url := testenv.StartKea(t, o).URL
			code := dhcpv6.OptionCode(tc.code)
			device := relay6.Device{DUID: relay6.LinkLayerDUID("02:00:00:00:00:01"), IAID: 1}
			answer, err := relay.Solicit(device, netip.MustParseAddr("2001:db8::1"), testenv.Patience, dhcpv6.OptRequestedOption(code))
			if err != nil {
				t.Fatal(err)
			}
			var received []byte
			for _, container := range answer.GetOption(code) { // Kea sends one option 56 per time server (RFC 5908).
				received = append(received, container.ToBytes()...)
			}
			tc.expectResult(t, received, kea.Config{URL: url, Family: kea.DHCPv6})
		})
	}
}

// keaOptions returns the case's configuration. Every client is a member of the class aps, and no client of red.
func (tc containerCase) keaOptions(prefix, pool string) testenv.KeaOptions {
	array := func(entries []string) json.RawMessage { return fmt.Appendf(nil, "[%s]", strings.Join(entries, ",")) }
	class := map[string]any{"name": "aps", "test": "member('ALL')", "option-data": array(tc.class)}
	if len(tc.classDefs) > 0 { // kea-dhcp6 refuses the key.
		class["option-def"] = array(tc.classDefs)
	}
	return testenv.KeaOptions{
		Subnets: []testenv.Subnet{{ID: 1, Prefix: prefix, Pools: []string{pool}, Extra: map[string]any{"option-data": array(tc.subnet)}}},
		Extra: map[string]any{
			"option-def":     array(append([]string{informDef}, tc.globalDefs...)),
			"option-data":    array(tc.global),
			"client-classes": []map[string]any{class, {"name": "red"}},
		},
	}
}

// expectResult checks what the client received, and the warnings for the options that Kea returns.
func (tc containerCase) expectResult(t *testing.T, received []byte, config kea.Config) {
	t.Helper()
	if got := hex.EncodeToString(received); got != tc.received {
		t.Errorf("the client received %q, want %q", got, tc.received)
	}
	client, err := kea.NewClient(config)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	c, err := client.DetailedConfiguration(t.Context(), false)
	if err != nil {
		t.Fatal(err)
	}
	check := func(options []kea.OptionData, own ...kea.OptionDefinition) option.Problems {
		readable := slices.DeleteFunc(slices.Clone(options), kea.OptionData.Opaque)
		return option.Check(readable, options, slices.Concat(own, c.Globals.OptionDefinitions))
	}
	class := c.Document.Classes[0]
	problems := slices.Concat(
		check(c.Document.Global.Options),
		check(class.Options, class.Definitions...),
		check(c.Document.Subnets[1].OptionData),
	)
	if tc.problem == "" && len(problems) > 0 {
		t.Errorf("Check() = %v, want no problem", problems)
	}
	if warnings := fmt.Sprint(problems.Messages(option.Warning)); !strings.Contains(warnings, tc.problem) {
		t.Errorf("Check() = %v, want a warning with %q", problems, tc.problem)
	}
}

// TestRemedyForUnlistedSuboption checks that a sub-option that only Kea has gets one remedy.
func TestRemedyForUnlistedSuboption(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		observed kea.OptionData
		want     string
	}{
		"ContainerIsKnown": {kea.OptionData{Code: 1, Space: vendorSpace, Data: "a"}, addOption43},
		"ContainerInClass": {kea.OptionData{Code: 1, Space: "aps", Data: "a"}, "then remove the entry from Kea's own configuration"},
		"NeverSend":        {kea.OptionData{Code: 1, Space: "aps", Data: "a", NeverSend: new(true)}, ignoresNever},
	} {
		warnings := option.Check(nil, []kea.OptionData{tc.observed}, []kea.OptionDefinition{}).Messages(option.Warning)
		if len(warnings) != 1 || !strings.Contains(warnings[0], tc.want) || strings.Contains(warnings[0], "replace") {
			t.Errorf("%s: Check() warns %q, want one warning with only the remedy %q", name, warnings, tc.want)
		}
	}
}
