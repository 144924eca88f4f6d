// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
)

// TestSizeEstimate checks that Size is close to the size of a real Kea's response, and that an object has
// the same size before it is written and after it is read.
func TestSizeEstimate(t *testing.T) {
	t.Parallel()
	s := startReal(t, setup{}, nil)
	repeat := func(o kea.OptionData) (out []kea.OptionData) {
		for code := range uint16(30) {
			o.Code = 224 + code
			out = append(out, o)
		}
		return out
	}
	raw := func(data string) []kea.OptionData { return repeat(kea.OptionData{Data: data, CSVFormat: new(false)}) }
	n := 0
	for name, options := range map[string][]kea.OptionData{
		"Short":   raw("01"),
		"Digits":  raw(strings.Repeat("AB", 20000)), // Both objects exceed 1 MiB.
		"Quoted":  raw("'" + strings.Repeat("ü", 1000) + "'"),
		"Text":    {{Name: "root-path", Data: strings.Repeat("ü\x01\x7f\"/", 1000)}},
		"Classes": repeat(kea.OptionData{Data: "01", CSVFormat: new(false), ClientClasses: []string{strings.Repeat("ü", 100)}}),
	} {
		n++
		t.Run(name, func(t *testing.T) {
			userContext := map[string]any{"comment": strings.Repeat("ü", 100)}
			r := host(kea.HWAddress(fmt.Sprintf("02:00:00:00:00:%02x", n)), "")
			r.OptionData = options
			r.UserContext = userContext
			s.mustAdd(t, kea.TargetMemory, r)
			arguments := fmt.Sprintf(`{"subnet-id": %d, "identifier-type": "hw-address", "identifier": %q}`, r.SubnetID, r.Identifier.Value)
			_, _, response := s.answer(t, "reservation-get", arguments)
			expectSize(t, "reservation", r.Size(), response)
			got, err := s.Reservation(t.Context(), kea.TargetMemory, r.SubnetID, r.Identifier)
			if err != nil || got.Size() != r.Size() {
				t.Errorf("the reservation has %d bytes after it is read, %v; want %d", got.Size(), err, r.Size())
			}

			first := netip.AddrFrom4([4]byte{10, 200, byte(n), 0})
			subnet := kea.SubnetConfig{
				ID:          uint32(100 + n),
				Prefix:      netip.PrefixFrom(first, 24),
				Pools:       []kea.PoolConfig{{Range: kea.Pool{First: first.Next(), Last: first.Next()}, OptionData: options}},
				OptionData:  options,
				UserContext: userContext,
			}
			if err := s.AddSubnet(t.Context(), subnet); err != nil {
				t.Fatal(err)
			}
			_, _, response = s.answer(t, "subnet4-get", fmt.Sprintf(`{"id": %d}`, subnet.ID))
			expectSize(t, "subnet", subnet.Size(), response)
			if _, err := s.SubnetConfig(t.Context(), subnet.ID); err != nil {
				t.Error(err)
			}
		})
	}
}

// expectSize checks that a response exceeds its estimate by at most 1 KiB, and has at least half the size.
func expectSize(t *testing.T, what string, estimate int, response json.RawMessage) {
	t.Helper()
	if len(response) > estimate+1024 || len(response) < estimate/2 {
		t.Errorf("the %s is estimated at %d bytes, but Kea returns %d", what, estimate, len(response))
	}
}
