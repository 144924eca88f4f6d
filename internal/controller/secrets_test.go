// SPDX-License-Identifier: Apache-2.0

package controller_test

import (
	"fmt"
	"net/netip"
	"reflect"
	"strings"
	"testing"

	reservations "github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	subnets "github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
)

const (
	secret        = "s3cr3t"
	urlWithSecret = "http://user:" + secret + "@boot.example.com/ipxe?token=" + secret
)

// fillWithSecrets puts a secret into each text, list of texts, list of options and user-context of a struct. A new field
// gets the secret without a change of this test.
func fillWithSecrets[T kea.Reservation | kea.SubnetConfig | kea.PoolConfig](object *T) {
	for _, field := range reflect.ValueOf(object).Elem().Fields() {
		switch value := field.Addr().Interface().(type) {
		case *string:
			*value = urlWithSecret
		case *[]string:
			*value = []string{urlWithSecret}
		case *[]kea.OptionData:
			*value = []kea.OptionData{{Code: 224, Data: secret}, {Code: 67, Data: urlWithSecret}}
		case *map[string]any:
			*value = map[string]any{"token": secret, kea.MemberComment: secret}
		}
	}
}

// TestDifferencesHideSecrets checks the differences from which conditions, events, plans and the log take their values.
func TestDifferencesHideSecrets(t *testing.T) {
	var host kea.Reservation
	fillWithSecrets(&host)
	pool := kea.PoolConfig{Range: kea.Pool{First: netip.MustParseAddr("10.0.0.10"), Last: netip.MustParseAddr("10.0.0.20")}}
	fillWithSecrets(&pool)
	empty := kea.SubnetConfig{ID: 1, Prefix: netip.MustParsePrefix("10.0.0.0/24")}
	subnet := empty
	fillWithSecrets(&subnet)
	subnet.Pools = []kea.PoolConfig{pool}
	subnet.Extra = kea.Members{"pd-pools": []byte(`[{"user-context":{"token":"` + secret + `"}}]`)}

	for name, differences := range map[string][]kea.Difference{
		"NewReservation":     reservations.FieldDifferences(nil, host, reservations.Desired{}),
		"EmptiedReservation": reservations.FieldDifferences(&host, kea.Reservation{}, reservations.Desired{}),
		"CopiedSubnet":       subnets.FieldDifferences(subnets.Step{Want: subnet}),
		"FilledSubnet":       subnets.FieldDifferences(subnets.Step{Old: &empty, Want: subnet}),
		"EmptiedSubnet":      subnets.FieldDifferences(subnets.Step{Old: &subnet, Want: empty}),
	} {
		text := fmt.Sprintf("%#v", differences)
		if strings.Contains(text, secret) || !strings.Contains(text, "http://(hidden)@boot.example.com/ipxe?(hidden)") {
			t.Errorf("%s: want the URLs without a secret, got %s", name, text)
		}
	}
}
