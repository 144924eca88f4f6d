// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/vitistack/provider-kea/internal/composition/expand"
	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
)

// A limit of 10% admits fleetLimit removals in a fleet of fleetSize machines.
const fleetSize, fleetLimit = 60, 6

// TestRemovalAfterMistake checks that no machine of a fleet loses its reservation without a confirmation, whatever
// its status contains, and that unrelated removals continue.
func TestRemovalAfterMistake(t *testing.T) {
	static := Network("static", "10.1.0.0/24", 0, Allocation("static", ""))
	for name, tc := range map[string]struct {
		provider string
		network  vitistack.NetworkNamespace
		cause    string
	}{
		"UnknownProvider":           {"kubevirt", Network("net", "10.0.0.0/24", 0), `"kubevirt" is not in --accepted-providers`},
		"UnknownServer":             {"", Network("net", "10.0.0.0/24", 0, Allocation("dhcp", "kae")), `unknown DHCP server "kae"`},
		"BecameStatic":              {"", Network("net", "10.0.0.0/24", 0, Allocation("static", "")), "net has become static"},
		"BecameStaticOtherProvider": {"ipam", Network("net", "10.0.0.0/24", 0, Allocation("static", "")), "net has become static"},
		"ManualWithoutAllocation":   {"kea", Network("net", "10.0.0.0/24", 0, ProvisionedBy("manual")), "net has become static"},
		"FellIntoStatic":            {"kea", static, "has left NetworkNamespace net"},
		"FellIntoOtherServer":       {"", Network("lab", "10.1.0.0/24", 0, Allocation("dhcp", "other")), "has left NetworkNamespace net"},
		"UnknownProviderAndFell":    {"kubevirt", static, "has left NetworkNamespace net"},
	} {
		for state, conditions := range map[string][]metav1.Condition{
			"WithoutStatus": nil,
			"Unedited":      {{Type: vitistack.ConditionReady, ObservedGeneration: 2}},
			"Edited":        {{Type: vitistack.ConditionReady, ObservedGeneration: 1}},
			"AlreadyHeld":   {{Type: expand.ConditionRemovalsHeld, Status: metav1.ConditionTrue}},
		} {
			t.Run(name+"/"+state, func(t *testing.T) {
				machine := func(nc *vitistack.NetworkConfiguration) {
					nc.Generation = 2
					nc.Spec.Provider = tc.provider
					nc.Status.Conditions = conditions
				}
				confirmed := tc.network
				confirmed.Annotations = map[string]string{annotationConfirmRemovals: "true"}
				r := newGuardedReconciler(t, 10)

				if removed, message := planFleet(t, r, tc.network, machine); removed != 0 || !strings.Contains(message, tc.cause) {
					t.Errorf("%d removals with the message %q, want none with %q", removed, message, tc.cause)
				}
				if removed, _ := planFleet(t, r, static, InNetwork("static"), Created("other", 0)); removed != fleetLimit {
					t.Errorf("%d unrelated removals, want %d", removed, fleetLimit)
				}
				if removed, _ := planFleet(t, r, confirmed, machine); removed != fleetSize {
					t.Errorf("%d removals with the annotation, want %d", removed, fleetSize)
				}
				if removed, _ := planFleet(t, newGuardedReconciler(t, 100), tc.network, machine); removed != 0 {
					t.Errorf("%d removals without a limit, want none", removed)
				}
			})
		}
	}
}

// TestInterfaceLostWithoutEdit drops a MAC address without a new generation, as a CRD without that field does.
func TestInterfaceLostWithoutEdit(t *testing.T) {
	loseCard := func(nc *vitistack.NetworkConfiguration) {
		nc.Status.Conditions = []metav1.Condition{{Type: vitistack.ConditionReady}}
		nc.Status.NetworkInterfaces = []vitistack.NetworkConfigurationInterface{Reported()}
		nc.Spec.NetworkInterfaces = Interfaces(MAC2)
	}
	for _, nn := range []vitistack.NetworkNamespace{
		Network("net", "10.0.0.0/24", 0),
		Network("static", "10.1.0.0/24", 0, Allocation("static", "")),
	} {
		const cause = MAC1 + " has disappeared"
		if removed, message := planFleet(t, newGuardedReconciler(t, 10), nn, loseCard); removed != 0 || !strings.Contains(message, cause) {
			t.Errorf("%s: %d removals with the message %q, want none with %q", nn.Name, removed, message, cause)
		}
	}
}

// TestIntendedRemoval checks how many machines leave Kea without a confirmation after a deliberate change.
func TestIntendedRemoval(t *testing.T) {
	otherStatic := Network("static", "10.1.0.0/24", 0, Allocation("static", ""))
	otherServer := Network("lab", "10.1.0.0/24", 0, Allocation("dhcp", "other"))
	staticOperator := Provider(vitistack.ProviderStatic)
	removeCard := func(nc *vitistack.NetworkConfiguration) { nc.Spec.NetworkInterfaces = Interfaces(MAC2) }
	removeCardWhileHeld := func(nc *vitistack.NetworkConfiguration) {
		nc.Status.Conditions = []metav1.Condition{{Type: expand.ConditionRemovalsHeld, Status: metav1.ConditionTrue}}
		nc.Generation++
		removeCard(nc)
	}
	for name, tc := range map[string]struct {
		machine MachineOption
		network vitistack.NetworkNamespace
		want    int
	}{
		"StaticIPOperator":               {staticOperator, Network("net", "10.0.0.0/24", 0), fleetSize},
		"StaticIPOperatorInOtherNetwork": {staticOperator, otherStatic, fleetSize},
		"NamesStaticNetwork":             {InNetwork("static"), otherStatic, fleetLimit},
		"RemainingCardIsStatic":          {removeCard, otherStatic, fleetSize},
		"RemainingCardHasOtherServer":    {removeCard, otherServer, fleetSize},
		"CardRemovedWhileHeld":           {removeCardWhileHeld, otherStatic, fleetSize},
	} {
		t.Run(name, func(t *testing.T) {
			if removed, message := planFleet(t, newGuardedReconciler(t, 10), tc.network, tc.machine); removed != tc.want {
				t.Errorf("%d removals with the message %q, want %d", removed, message, tc.want)
			}
		})
	}
}

// TestWaitingRemovalInStaticNetwork checks that a higher limit confirms no removal, unless it disables the limit.
func TestWaitingRemovalInStaticNetwork(t *testing.T) {
	static := Network("static", "10.1.0.0/24", 0, Allocation("static", ""))
	waiting := func(nc *vitistack.NetworkConfiguration) {
		nc.Status.Conditions = []metav1.Condition{{Type: expand.ConditionRemovalsHeld, Status: metav1.ConditionTrue}}
	}
	for percent, want := range map[int]int{10: 0, 99: 0, 100: fleetSize, 1000: fleetSize} {
		if removed, message := planFleet(t, newGuardedReconciler(t, percent), static, InNetwork("static"), waiting); removed != want {
			t.Errorf("%d%%: %d removals with the message %q, want %d", percent, removed, message, want)
		}
	}
}

// TestMessageForNamedStaticNetwork covers a change of the machine, in which no NetworkNamespace has changed.
func TestMessageForNamedStaticNetwork(t *testing.T) {
	static := Network("storage", "10.1.0.0/24", 0, Allocation("static", ""))
	const want = "because the machine is in NetworkNamespace storage, which is static"
	if _, message := planFleet(t, newGuardedReconciler(t, 10), static, InNetwork("storage")); !strings.Contains(message, want) {
		t.Errorf("the message is %q, want it to contain %q", message, want)
	}
}

func newGuardedReconciler(t *testing.T, percent int) *reconciler {
	t.Helper()
	kind := &childKind{guard: newGuard(percent), count: func(connection.Ref) int { return fleetSize }}
	return &reconciler{
		kube:     fake.NewClientBuilder().WithScheme(newScheme(t)).Build(),
		children: map[kea.Family]*childKind{kea.DHCPv4: kind},
		now:      func() time.Time { return Epoch },
	}
}

// planFleet plans machines that have reserved MAC1 in the network "net", while nn is the only network. It returns the
// number of admitted removals, and the last machine's message about unconfirmed removals.
func planFleet(t *testing.T, r *reconciler, nn vitistack.NetworkNamespace, options ...MachineOption) (removed int, message string) {
	t.Helper()
	for i := range fleetSize {
		nc := Machine(fmt.Sprint("vm", i), []string{MAC1}, options...)
		p := r.plan(t.Context(), &expand.Situation{
			Machine:  nc,
			Networks: []vitistack.NetworkNamespace{nn},
			Owned:    []expand.Child{Reservation(nc, At("10.0.0.0/24"), MAC1, WithAddress)},
		})
		removed += len(p.Remove)
		message = p.unconfirmed
	}
	return removed, message
}
