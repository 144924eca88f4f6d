// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"strings"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/subnet"
)

// maxOverlaps bounds status.atProvider.overlappingSubnets.
const maxOverlaps = 256

// setStatus puts a plan into the status of a KeaSubnet.
func setStatus(mg *v1alpha1.KeaSubnet, p subnet.Plan, saved bool) {
	if p.State != subnet.NotAllowed {
		mg.Status.AtProvider = atProvider(mg.Status.AtProvider, p)
	}
	conditions := []xpv2.Condition{ready(p), replicated(p)}
	if p.Observed != nil {
		conditions = append(conditions, persisted(saved))
	}
	for i := range conditions {
		conditions[i] = conditions[i].WithObservedGeneration(mg.GetGeneration())
	}
	mg.SetConditions(conditions...)
	setWarnings(mg, p)
}

// atProvider returns the subnet as Kea has it. One that is another resource's, or that Kea has lost, leaves what was there.
func atProvider(last v1alpha1.KeaSubnetObservation, p subnet.Plan) v1alpha1.KeaSubnetObservation {
	out := last
	if p.Observed != nil && p.State != subnet.OwnedByAnother && p.State != subnet.IDsDiffer {
		out = observationOf(*p.Observed)
		if subnet.IsClosed(*p.Observed) {
			out.ClientClasses = last.ClientClasses // If it is lost now, it must not come back closed.
		}
		out.InheritedFields = p.Inherited
		for _, prefix := range p.Overlaps[:min(len(p.Overlaps), maxOverlaps)] {
			out.OverlappingSubnets = append(out.OverlappingSubnets, prefix.String())
		}
		out.SharedNetworkName = last.SharedNetworkName
		if p.State == subnet.Served {
			out.SharedNetworkName = p.SharedNetwork
		}
	}
	out.Servers = nil
	for _, s := range p.Servers {
		out.Servers = append(out.Servers, v1alpha1.SubnetServerObservation{
			Name: s.Name, State: v1alpha1.SubnetServerState(s.State), Message: kea.Printable(s.Message, kea.MaxMessage),
		})
	}
	return out
}

func ready(p subnet.Plan) xpv2.Condition {
	info := subnet.InfoOf(p.State)
	switch {
	case ineffective(p) != "":
		return lifecycle.Unavailable(string(v1alpha1.ReasonIgnoredByKea), ineffective(p))
	case p.State == subnet.Served:
		return xpv2.Available()
	case p.State == subnet.Pending && p.HalfServed:
		return lifecycle.Unavailable(info.Reason, "one server of a pair lacks it, so that neither serves it: "+p.Difference())
	case p.State == subnet.Pending && p.Observed != nil:
		// Clients are served, only not as the spec says.
		return xpv2.Available().WithMessage(kea.Printable("Kea differs: "+p.Difference(), kea.MaxMessage))
	case p.State == subnet.AwaitingServer && p.Serves:
		return xpv2.Available().WithMessage(kea.Printable("Kea differs: "+p.Message, kea.MaxMessage))
	case p.State == subnet.Pending:
		return lifecycle.Unavailable(info.Reason, "Kea does not have it yet")
	case info.Remedy == "":
		return lifecycle.Unavailable(info.Reason, p.Message)
	default:
		return lifecycle.Unavailable(info.Reason, p.Message+": "+info.Remedy)
	}
}

// replicated returns whether every server has the subnet as wanted.
func replicated(p subnet.Plan) xpv2.Condition {
	c := xpv2.Condition{Type: v1alpha1.TypeReplicated, Status: corev1.ConditionTrue, LastTransitionTime: metav1.Now(), Reason: v1alpha1.ReasonOnEveryServer}
	if p.State != subnet.Served && p.State != subnet.Pending {
		c.Status, c.Reason = corev1.ConditionUnknown, v1alpha1.ReasonNotReserved
		return c
	}
	var missing []string
	for _, s := range p.Servers {
		if s.State != subnet.ServerServed {
			missing = append(missing, s.Name+": "+s.Message)
		}
	}
	if len(missing) == 0 {
		return c
	}
	c.Status, c.Reason = corev1.ConditionFalse, v1alpha1.ReasonServersMissing
	return c.WithMessage(kea.Printable("not served as wanted by "+strings.Join(missing, "; "), kea.MaxMessage))
}

// persisted returns whether Kea keeps the subnet over a restart by itself.
func persisted(saved bool) xpv2.Condition {
	c := xpv2.Condition{Type: v1alpha1.TypePersisted, Status: corev1.ConditionTrue, LastTransitionTime: metav1.Now(), Reason: v1alpha1.ReasonWrittenToFile}
	if saved {
		return c
	}
	c.Status, c.Reason = corev1.ConditionFalse, v1alpha1.ReasonOnlyInMemory
	return c.WithMessage("Kea has it in memory; the provider restores it after a restart of Kea")
}
