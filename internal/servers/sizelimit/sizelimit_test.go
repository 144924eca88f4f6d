// SPDX-License-Identifier: Apache-2.0

package sizelimit_test

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/sizelimit"
)

const limit = 8 << 10

// content is the part that reservations and subnets have in common.
type content struct {
	options     []kea.OptionData
	userContext map[string]any
}

func text(data string, n int) content {
	return content{options: []kea.OptionData{{Name: "root-path", Data: strings.Repeat(data, n)}}}
}

func (c content) withMarker(bytes int) content {
	c.userContext = map[string]any{kea.MarkerKey: strings.Repeat("x", bytes)}
	return c
}

func (c content) withOption43(data string) content {
	c.options = append(c.options, kea.OptionData{Code: 43, CSVFormat: new(false), Data: data})
	return c
}

func (c content) reservation() kea.Reservation {
	return kea.Reservation{OptionData: c.options, UserContext: c.userContext}
}

func (c content) subnet() kea.SubnetConfig {
	a := netip.MustParseAddr("10.0.0.1")
	return kea.SubnetConfig{
		Pools:       []kea.PoolConfig{{Range: kea.Pool{First: a, Last: a}, OptionData: c.options}},
		UserContext: c.userContext,
	}
}

func TestCheck(t *testing.T) {
	const large = 2 * limit
	for name, tc := range map[string]struct {
		reason  string
		want    content
		inKea   content
		refused bool
	}{
		"Small":   {reason: "An object below the limit is accepted.", want: text("x", limit/2)},
		"Large":   {reason: "An object above the limit is refused.", want: text("x", limit), refused: true},
		"Escaped": {reason: "A byte above 0x7f counts as six.", want: text("ü", limit/10), refused: true},
		"Marker":  {reason: "The user-context counts.", want: text("x", limit/2).withMarker(limit / 2), refused: true},
		"Shrinks": {reason: "A large object may shrink.", want: text("x", large-1), inKea: text("x", large)},
		"Grows":   {reason: "A large object may not grow.", want: text("x", large+1), inKea: text("x", large), refused: true},
		"Adopted": {reason: "A large object may get a marker.", want: text("x", large).withMarker(1000), inKea: text("x", large)},
		"LargeMarker": {
			reason:  "The marker of a large object is limited.",
			want:    text("x", large).withMarker(64 << 10),
			inKea:   text("x", large),
			refused: true,
		},
		"Opaque": {
			reason: "Data that Kea does not return is no growth.",
			want:   text("x", large).withOption43("0102"),
			inKea:  text("x", large).withOption43(""),
		},
	} {
		t.Run(name, func(t *testing.T) {
			for kind, err := range map[string]error{
				"reservation": sizelimit.CheckReservation(tc.want.reservation(), limit, []kea.Reservation{tc.inKea.reservation()}),
				"subnet":      sizelimit.CheckSubnet(tc.want.subnet(), limit, []kea.SubnetConfig{tc.inKea.subnet()}),
			} {
				if refused := err != nil; refused != tc.refused {
					t.Errorf("%s For a %s, got %v", tc.reason, kind, err)
				}
			}
		})
	}
}

func TestLargeReservationGetsAddress(t *testing.T) {
	inKea := text("x", 2*limit).reservation()
	want := inKea
	want.SetAddresses(netip.MustParseAddr("10.0.0.1"))
	if err := sizelimit.CheckReservation(want, limit, []kea.Reservation{inKea}); err != nil {
		t.Error(err)
	}
}
