// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"reflect"
	"strings"
	"testing"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/cli/manifest"
	"github.com/vitistack/provider-kea/internal/controller/keareservation"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
	"github.com/vitistack/provider-kea/internal/lifecycle/imports"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// edgeTexts returns texts on both sides of each limit of the CRDs' text fields.
func edgeTexts() []string {
	out := []string{
		"never", "check-with-dhcid", "a.b.", "a..b", "-a", "a-", "a_b", "a b", "a,b", "a/b", "a\tb", "a\x00b", "a\u0085b", "büro", "caf\xe9",
		strings.Repeat("é", 32), strings.Repeat("é", 128),
		strings.Repeat("a.", 126) + "a", strings.Repeat("a.", 126) + "aa",
	}
	for _, limit := range []int{47, 63, 64, 127, 128, 1024} {
		out = append(out, strings.Repeat("a", limit), strings.Repeat("a", limit+1))
	}
	return out
}

func repeated[T any](n int, item func(i int) T) []T {
	out := make([]T, n)
	for i := range out {
		out[i] = item(i)
	}
	return out
}

func edgeClassLists() [][]string {
	out := [][]string{{"a b"}, {"a,b"}, {"a\x01b"}, {"caf\xe9"}, {strings.Repeat("é", 128)}, {strings.Repeat("a", 129)}}
	for _, n := range []int{16, 17, 64, 65} {
		out = append(out, repeated(n, func(i int) string { return fmt.Sprint("c", i) }))
	}
	return out
}

func edgeOptionLists() [][]kea.OptionData {
	var out [][]kea.OptionData
	for _, o := range []kea.OptionData{
		{Code: 254, Data: "a"}, {Code: 255, Data: "a"}, {Name: "a b", Data: "a"},
		{Code: 1, Space: "vendor-1", Data: "a"}, {Code: 1, Space: "dhcp6", Data: "a"}, {Code: 1, Space: "a-", Data: "a"},
		{Code: 224, Data: "a\x00b"}, {Code: 224, Data: "a\x1bb"}, {Code: 224, Data: "caf\xe9"},
		{Code: 224, Data: strings.Repeat("a", 4096)}, {Code: 224, Data: strings.Repeat("a", 4097)},
		{Code: 224, Data: "0AFF", CSVFormat: new(false)}, {Code: 224, Data: "xy", CSVFormat: new(false)},
	} {
		out = append(out, []kea.OptionData{o})
	}
	for _, classes := range edgeClassLists() {
		out = append(out, []kea.OptionData{{Code: 224, Data: "a", ClientClasses: classes}})
	}
	for _, n := range []int{16, 17, 64, 65} {
		out = append(out, repeated(n, func(i int) kea.OptionData { return kea.OptionData{Code: uint16(i + 1), Space: "s", Data: "a"} }))
	}
	return out
}

// edgeSubnets returns subnets with one setting each. It finds the settings in the spec's type, so
// that it covers a new field without a change.
func edgeSubnets(t *testing.T) (out []kea.SubnetConfig) {
	add := func(members kea.Members) {
		s, err := members.Subnet()
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, s)
	}
	for field := range reflect.TypeFor[subnetParams]().Fields() {
		var values []any
		var sample any
		switch field.Type.String() {
		case "*string":
			sample = "a"
			values = repeated(len(edgeTexts()), func(i int) any { return edgeTexts()[i] })
		case "[]string":
			sample = []string{"a"}
			values = repeated(len(edgeClassLists()), func(i int) any { return edgeClassLists()[i] })
		case "*v1.Duration":
			sample = "1s"
			values = []any{0, 1, 4294967294, 4294967295}
		case "*float64":
			sample = 0.5
			values = []any{0.0009, 0.001, json.RawMessage("1000.0"), 1000.5}
		default:
			continue
		}
		if field.Name == "NextServer" {
			values = []any{"0.0.0.0", "255.255.255.255"} // Kea accepts only addresses.
		}
		jsonName, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		_, manages, err := keasubnet.SubnetSpec(reencode[keasubnet.Spec](t, jsonObject{jsonName: sample}))
		if err != nil {
			t.Fatal(err)
		}
		for _, member := range manages {
			for _, value := range values {
				members := kea.Members{}
				members.Set(member, value)
				add(members)
			}
		}
	}
	for _, text := range []string{
		`{"renew-timer": 3, "rebind-timer": 2}`, `{"rebind-timer": 3, "valid-lifetime": 2}`, `{"renew-timer": 2, "valid-lifetime": 2}`,
		`{"ddns-ttl-min": 3, "ddns-ttl-max": 2}`, `{"ddns-ttl": 3, "ddns-ttl-max": 2}`,
	} {
		members, _ := kea.ParseMembers([]byte(text))
		add(members)
	}
	host := func(i int) netip.Addr { return netip.AddrFrom4([4]byte{10, 123, 0, byte(i + 1)}) }
	pool := func(i int) kea.PoolConfig { return kea.PoolConfig{Range: kea.Pool{First: host(i), Last: host(i)}} }
	for _, n := range []int{16, 17, 32, 33} {
		out = append(out, kea.SubnetConfig{RelayAddresses: repeated(n, host)}, kea.SubnetConfig{Pools: repeated(n, pool)})
	}
	for _, options := range edgeOptionLists() {
		out = append(out, kea.SubnetConfig{OptionData: options}, kea.SubnetConfig{Pools: []kea.PoolConfig{{Range: pool(1).Range, OptionData: options}}})
	}
	for _, classes := range edgeClassLists() {
		out = append(out, kea.SubnetConfig{Pools: []kea.PoolConfig{{
			Range:             pool(1).Range,
			ClientClasses:     classes,
			AdditionalClasses: classes,
		}}})
	}
	return out
}

func edgeReservations() (out []kea.Reservation) {
	for i, f := range new(kea.Reservation).TextFields() {
		texts := edgeTexts()
		if f.Name == "next-server" {
			texts = []string{"10.0.0.5", "255.255.255.255"}
		}
		for _, text := range texts {
			var r kea.Reservation
			*r.TextFields()[i].Text = text
			out = append(out, r)
		}
	}
	for _, classes := range edgeClassLists() {
		out = append(out, kea.Reservation{ClientClasses: classes})
	}
	for _, options := range edgeOptionLists() {
		out = append(out, kea.Reservation{OptionData: options})
	}
	return out
}

// reencode converts a value to another type that has the same JSON.
func reencode[T any](t *testing.T, from any) (out T) {
	t.Helper()
	raw, err := json.Marshal(from)
	if err == nil {
		err = json.Unmarshal(raw, &out)
	}
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// literalOptions returns options for a spec without any check.
func literalOptions(options []kea.OptionData) (out []v1alpha1.OptionData) {
	for _, o := range options {
		literal := v1alpha1.OptionData(convert.ObservedOption(o))
		if o.Code == 0 {
			literal.Code = nil
		}
		out = append(out, literal)
	}
	return out
}

// TestImportRules compares the program's own evaluation of the CRDs with the API server, in both
// directions: the API server accepts every imported spec, and the import omits a value only if the
// API server rejects the value or JSON cannot represent it.
func TestImportRules(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	t.Parallel()
	fx := newBareFixture(t, "")
	prefix := netip.MustParsePrefix(subnet)
	check := func(inKea json.Marshaler, imported, literal client.Object, omitted []imports.Omission) {
		t.Helper()
		raw, _ := inKea.MarshalJSON()
		if err := fx.client.Create(t.Context(), imported, client.DryRunAll); err != nil {
			t.Errorf("the import of %.200q is rejected: %v", raw, err)
		}
		if len(omitted) == 0 || strings.Contains(string(raw), `caf\u00e9`) { // Kea's JSON for the invalid UTF-8.
			return
		}
		if err := fx.client.Create(t.Context(), literal, client.DryRunAll); !kerrors.IsInvalid(err) {
			t.Errorf("the import of %.200q omits %v, but the API server answers %v", raw, omitted, err)
		}
	}
	validator := func(k lifecycle.Kind) func(any) error {
		validate, err := manifest.ParameterValidator(k)
		if err != nil {
			t.Fatal(err)
		}
		return validate
	}
	subnets := edgeSubnets(t)
	if len(subnets) < 300 {
		t.Fatalf("got %d subnets, want samples for every field", len(subnets))
	}
	for _, s := range subnets {
		s.ID = 1
		s.Prefix = prefix
		spec, omitted, err := keasubnet.ImportSubnet(s, "", nil, nil, validator(keasubnet.V4))
		if err != nil {
			t.Fatal(err)
		}
		literal := reencode[subnetParams](t, keasubnet.SubnetStatus(s))
		literal.OptionData = literalOptions(s.OptionData)
		for i, p := range s.Pools {
			literal.Pools[i].OptionData = literalOptions(p.OptionData)
		}
		check(s, fx.newSubnet("imported", spec.KeaSubnetParameters), fx.newSubnet("literal", literal), omitted)
	}
	for _, r := range edgeReservations() {
		r.SubnetID = 1
		r.Identifier = kea.HWAddress(mac)
		r.IPAddress = addr("10.123.0.10")
		_, spec, omitted, err := keareservation.ImportReservation(kea.DHCPv4, r, prefix, nil, validator(keareservation.V4))
		if err != nil {
			t.Fatal(err)
		}
		check(r, fx.newReservation("imported", *spec.(*reservationParams)), fx.newReservation("literal", reservationParams{
			HWAddress:      mac,
			Hostname:       &r.Hostname,
			NextServer:     &r.NextServer,
			ServerHostname: &r.ServerHostname,
			BootFileName:   &r.BootFileName,
			ClientClasses:  r.ClientClasses,
			OptionData:     literalOptions(r.OptionData),
		}), omitted)
	}
}
