// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"fmt"
	"strings"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestFields checks that Kea receives the fields of the spec, and that a field is reset when it is removed
// from the spec. An option that the spec never set stays. The contract tests in internal/kea cover how Kea
// stores each value.
func TestFields(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{})
	fx.createHost(kea.Reservation{
		Identifier: kea.HWAddress(mac),
		IPAddress:  addr("10.123.0.60"),
		OptionData: []kea.OptionData{{Code: 222, Data: "cafe", CSVFormat: new(false)}},
	})
	r := fx.createReadyReservation(named(fx.newReservation("vm01", reservationParams{
		HWAddress:      "00-02-12-34-56-78",
		Hostname:       new("vm01.example.com"),
		NextServer:     new("10.0.0.5"),
		ServerHostname: new("boot"),
		BootFileName:   new("aéb.pxe"),
		ClientClasses:  []string{"two", "one"},
		OptionData: []v1alpha1.OptionData{
			{Name: "domain-name-servers", Data: "10.0.0.2"},
			{Code: new(int32(43)), Data: "010107", CSVFormat: new(false)}, // Kea does not return its content.
		},
	})))
	expectEqual(t, "what Kea has", fieldsOf(fx.getHost(mac)), "vm01.example.com|10.0.0.5|boot|aéb.pxe|two,one|222=CAFE,6=10.0.0.2,43=")
	expectEqual(t, "how Kea differs", r.GetCondition(xpv2.TypeReady).Message, "")
	fx.awaitReservationsIdle(r)

	fx.updateObject(r, func(r *v1alpha1.KeaReservation) {
		r.Spec.ForProvider = reservationParams{Subnet: subnet, HWAddress: mac, IPAddress: "10.123.0.60", Hostname: new(""), ClientClasses: []string{}}
	})
	fx.awaitConditions(r, isReady, isSynced)
	expectEqual(t, "what Kea has", fieldsOf(fx.getHost(mac)), "|||||222=CAFE")

	// A refused option is reported although the address stays reserved.
	fx.updateObject(r, func(r *v1alpha1.KeaReservation) {
		r.Spec.ForProvider.OptionData = []v1alpha1.OptionData{{Name: "dns-servers", Data: "10.0.0.2"}}
	})
	fx.awaitConditions(r, condition{
		Type:    xpv2.TypeReady,
		Status:  corev1.ConditionFalse,
		Reason:  v1alpha1.ReasonRefused,
		Message: "definition for the option 'dhcp4.dns-servers' does not exist",
	})
	expectEqual(t, "the address", fx.getHost(mac).IPAddress, addr("10.123.0.60"))
	fx.awaitReservationsIdle(r)
}

// fieldsOf returns a reservation's fields besides the address as one text.
func fieldsOf(r *kea.Reservation) string {
	var options []string
	for _, o := range r.OptionData {
		options = append(options, fmt.Sprintf("%d=%s", o.Code, o.Data))
	}
	return strings.Join([]string{
		r.Hostname, r.NextServer, r.ServerHostname, r.BootFileName, strings.Join(r.ClientClasses, ","), strings.Join(options, ","),
	}, "|")
}
