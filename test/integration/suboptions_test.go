// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestSuboptionOfClassContainer adopts a subnet and a reservation with a sub-option whose container only a client
// class sends. The resources warn whether or not their spec lists the sub-option.
func TestSuboptionOfClassContainer(t *testing.T) {
	t.Parallel()
	const problem = "is not sent, because no option"
	inform := []jsonObject{{"name": "inform", "space": "aps", "data": "10.0.0.1"}}
	s := newRelayedSite(t, testenv.KeaOptions{
		Subnets: []testenv.Subnet{
			{
				ID:           1,
				Prefix:       subnet,
				Extra:        jsonObject{"option-data": inform},
				Reservations: []jsonObject{{"hw-address": macOf(1), "ip-address": addressOf(11), "option-data": inform}},
			},
			{ID: 2, Prefix: "10.124.0.0/24", Extra: jsonObject{"pools": []jsonObject{{"pool": "10.124.0.64/26", "option-data": inform}}}},
		},
		Extra: jsonObject{
			"option-def": []jsonObject{{"name": "inform", "code": 1, "space": "aps", "type": "ipv4-address"}},
			"client-classes": []jsonObject{{
				"name":        "aps",
				"test":        "member('ALL')",
				"option-def":  []jsonObject{{"name": "vendor-encapsulated-options", "code": 43, "type": "empty", "encapsulate": "aps"}},
				"option-data": []jsonObject{{"name": "vendor-encapsulated-options"}},
			}},
		},
	})
	awaitOffer(t, s.relay, macOf(1), addressOf(11), 43, "")
	doctor := strings.Join(strings.Fields(runProgram(t, 0, "", "doctor", "--kea-url", s.kea.URL).stdout), " ")
	expectEqual(t, "the number of warnings in "+doctor, strings.Count(doctor, problem), 3)

	adopted := s.adoptSubnet("adopted", subnetParams{Subnet: subnet})
	withPool := s.adoptSubnet("with-pool", subnetParams{Subnet: "10.124.0.0/24"})
	for _, r := range []conditionedObject{adopted, withPool, s.adoptReservation(1, reservationParams{})} {
		s.awaitConditions(r, isReady, hasWarning(v1alpha1.ReasonOptionProblem, problem))
	}

	setOption := func(o v1alpha1.OptionData) {
		s.updateObject(adopted, func(n *v1alpha1.KeaSubnet) { n.Spec.ForProvider.OptionData = []v1alpha1.OptionData{o} })
	}
	setOption(v1alpha1.OptionData{Name: "inform", Space: "aps", Data: "10.0.0.1"})
	s.awaitConditions(adopted, isReady, hasWarning(v1alpha1.ReasonOptionProblem, problem))

	setOption(v1alpha1.OptionData{Name: "vendor-encapsulated-options", CSVFormat: new(false), Data: "01040a000001"})
	s.awaitConditions(adopted, isReady, isSynced)
	expectNoWarning(t, adopted)
	awaitOffer(t, s.relay, macOf(1), addressOf(11), 43, "\x01\x04\x0a\x00\x00\x01")
}

// TestSuboptionOfClass runs doctor on a Kea without option-def.
func TestSuboptionOfClass(t *testing.T) {
	t.Parallel()
	k := testenv.StartKea(t, testenv.KeaOptions{Extra: jsonObject{"client-classes": []jsonObject{{
		"name":        "modems",
		"option-data": []jsonObject{{"code": 1, "space": "cablelabs-client-conf", "data": "10.0.0.1"}},
	}}}})
	doctor := strings.Join(strings.Fields(runProgram(t, 0, "", "doctor", "--kea-url", k.URL).stdout), " ")
	expectContains(t, "doctor's output", doctor, "class modems: ", "is not sent", "add {name: cablelabs-client-conf}")
}
