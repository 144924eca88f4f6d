// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/apply"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/selection"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// setWarnings reports settings that Kea honors but that are probably mistakes.
func setWarnings(mg *Reservation, o apply.Observation) {
	var reasons []xpv2.ConditionReason
	var messages []string
	add := func(reason xpv2.ConditionReason, message string) {
		reasons = append(reasons, reason)
		messages = append(messages, message)
	}
	if reservesRouter(mg, o) {
		add(v1alpha1.ReasonRouterAddress, fmt.Sprintf(
			"%s is the address of the subnet's router: choose another spec.forProvider.ipAddress, unless this device is the router", o.Address()))
	}
	if lost := mg.Status.LostOptions; len(lost) > 0 {
		add(v1alpha1.ReasonOptionProblem, lifecycle.LossMessage(lifecycle.Reservation, lost))
	}
	for _, w := range o.Cautions {
		add(xpv2.ConditionReason(w.Reason), w.Message)
	}
	lifecycle.SetWarnings(mg.Resource, cmp.Or(reasons...), messages)
}

// reservesRouter reports whether the address is one of the subnet's routers. The gateway in the
// status covers the time after a start in which the subnet's options have not been read.
func reservesRouter(mg *Reservation, o apply.Observation) bool {
	address := o.Address()
	if !address.Is4() {
		return false
	}
	return slices.Contains(o.Options.Routers, address.As4()) || mg.Status.Gateway == address.String()
}

// keepTransitions keeps the last transition time of conditions that are the same as before the
// reconcile. Restoring a lost reservation therefore does not change the status.
func keepTransitions(mg *Reservation, before []xpv2.Condition) {
	for i, now := range lifecycle.ConditionsOf(mg.Resource).Conditions {
		for _, was := range before {
			if was.Type == now.Type && was.Equal(now) {
				lifecycle.ConditionsOf(mg.Resource).Conditions[i] = was
			}
		}
	}
}

// ready returns the Ready condition, which is True if the address is reserved and Kea honors the
// reservation. It returns false if a create follows that will determine the condition.
func ready(mg *Reservation, o apply.Observation, m moment) (xpv2.Condition, bool) {
	info := decide.InfoOf(o.State)
	switch {
	case lifecycle.ObserveOnly(mg) && (hasReservedAddress(o) || o.BlockingClass != ""):
		return observeOnlyReady(o), true
	case o.State == decide.Reserved:
		return reserved(o.Message), true
	case info.Reason != "":
		return lifecycle.Unavailable(info.Reason, joinNonEmpty(": ", o.Message, remedy(mg, o.State))), true
	case o.Ignored != "":
		return lifecycle.Unavailable(string(v1alpha1.ReasonIgnoredByKea), o.Ignored), true
	case hasReservedAddress(o) && acceptsAddresses(mg, o.Observed.Addresses()):
		// Other fields differ, but the address is reserved.
		return reserved(differs(o)), true
	case m == beforeWrite && mayCreate(mg, o):
		return xpv2.Condition{}, false
	default:
		return xpv2.Unavailable().WithMessage(kea.Printable(differs(o))), true
	}
}

// withBlockingClass adds to the message of a Ready resource that its spec blocks the client.
func withBlockingClass(ready xpv2.Condition, class string) xpv2.Condition {
	if class == "" || ready.Status != corev1.ConditionTrue {
		return ready
	}
	return ready.WithMessage(kea.Printable(joinNonEmpty("; ", "the client is blocked: "+selection.Denial(class), ready.Message)))
}

// hasReservedAddress reports whether Kea has a reservation with an address for the device.
func hasReservedAddress(o apply.Observation) bool {
	return o.Observed != nil && o.Observed.IPAddress.IsValid()
}

// remedy returns the remedy for a state. If a NetworkConfiguration controls the resource, the
// subnet comes from VitiStack and has to be corrected there.
func remedy(mg *Reservation, s decide.State) string {
	family := mg.Family
	controller := metav1.GetControllerOf(mg)
	generated := controller != nil && controller.Kind == "NetworkConfiguration"
	if s == decide.SubnetNotFound && generated {
		return "add the subnet to Kea, or correct " + decide.NamesOf(family).PrefixField + " of the machine's NetworkNamespace"
	}
	if s == decide.AwaitingLease && lifecycle.ObserveOnly(mg) {
		return "this resource only observes Kea, so it neither reserves nor allocates an address: to reserve an address, remove spec.managementPolicies"
	}
	return decide.Remedy(s, family)
}

// mayCreate reports whether the reservation is missing and the management policies allow creating
// it.
func mayCreate(mg *Reservation, o apply.Observation) bool {
	return !o.Exists && lifecycle.Allows(mg, xpv2.ManagementActionCreate)
}

// observeOnlyReady returns the Ready condition of an observe-only resource. The message lists the
// differences that full management would correct.
func observeOnlyReady(o apply.Observation) xpv2.Condition {
	if o.Ignored != "" {
		return lifecycle.Unavailable(string(v1alpha1.ReasonIgnoredByKea), o.Ignored)
	}
	if o.FieldDifference() == "" {
		return reserved("")
	}
	return reserved(differs(o))
}

func differs(o apply.Observation) string {
	if d := o.Difference(); d != "" {
		return "Kea differs: " + d
	}
	return "the reservation does not exist in Kea yet"
}

func reserved(message string) xpv2.Condition {
	c := xpv2.Available()
	c.Reason = v1alpha1.ReasonReserved
	return c.WithMessage(kea.Printable(message))
}

func joinNonEmpty(separator string, parts ...string) string {
	var out []string
	for _, p := range parts {
		if p != "" {
			out = append(out, p)
		}
	}
	return strings.Join(out, separator)
}

// acceptsAddresses reports whether the spec has these addresses or no address.
func acceptsAddresses(mg *Reservation, addresses []netip.Addr) bool {
	wanted := mg.Addresses
	return len(wanted) == 0 || slices.Equal(wanted, addresses)
}

// replicated returns the condition that reports whether every server has the desired reservation.
// For an observe-only resource, any reservation of the device counts.
func replicated(mg *Reservation, o apply.Observation) xpv2.Condition {
	if decide.InfoOf(o.State).Blocked && !lifecycle.ObserveOnly(mg) {
		if o.State.LacksLease() || o.State == decide.AwaitingServer {
			return lifecycle.NotReplicated().WithMessage("no address is reserved yet; see the Ready condition")
		}
		return lifecycle.NotReplicated().WithMessage("the spec cannot be applied to any server; see the Ready condition")
	}
	var missing []string
	for _, s := range o.Servers {
		switch {
		case decide.InfoOf(s.State).UpToDate:
		case s.Exists && lifecycle.ObserveOnly(mg):
		case s.State == decide.SubnetNotFound && o.Subnet.ID != 0:
			// Servers of a hub-and-spoke setup may lack a subnet that others have.
		default:
			missing = append(missing, joinNonEmpty(": ", s.Name, s.Message))
		}
	}
	return lifecycle.Replicated(missing)
}
