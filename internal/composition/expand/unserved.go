// SPDX-License-Identifier: Apache-2.0

package expand

import (
	"fmt"
	"strings"

	"github.com/vitistack/provider-kea/internal/composition/network"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
)

// A Mistake is a change after which the provider no longer serves a machine, although nobody has made the
// machine's addresses static.
type Mistake struct {
	// Cause is a clause that names the value or the network.
	Cause string
	// Remedy is a sentence without its period.
	Remedy string
}

// dropUnserved plans the removal of the KeaReservations of an attachment that the provider does not serve.
func (p Policy) dropUnserved(out *AttachmentPlan, s *Situation) {
	a := s.Attachment()
	for _, r := range s.Owned {
		mac := HWAddressOf(r)
		removedByUser := !a.has(mac) && !droppedWithoutEdit(s.Machine, mac)
		if removedByUser || ProviderOf(s.Machine) == vitistack.ProviderStatic {
			out.drop(r, unguarded)
			continue
		}
		// Unlike drop, this also guards a reservation that has only a hostname, or that awaits a restore.
		if mistake := p.possibleMistake(s, out.Assignment, r); mistake != nil && PastOf(r).MayExist {
			out.addRemoval(Removal{Child: r, Indirect: true, PossibleMistake: mistake})
			continue
		}
		out.drop(r, guarded)
	}
}

// possibleMistake explains why a KeaReservation is no longer needed, or returns nil if the change is deliberate.
func (p Policy) possibleMistake(s *Situation, assignment Assignment, r Child) *Mistake {
	if assignment.Skipped != "" {
		return &Mistake{
			Cause: fmt.Sprintf("spec.provider %q is not in --accepted-providers (Helm: acceptedProviders), which is now %q",
				ProviderOf(s.Machine), strings.Join(p.AcceptedProviders, ",")),
			Remedy: "Correct the value or add it to the list",
		}
	}

	a := s.Attachment() // Without a network, the attachment would be served or skipped.
	former := r.GetLabels()[LabelNetworkNamespace]
	isFromOtherNetwork := former != LabelValue(a.Network.Name)
	switch {
	case isFromOtherNetwork && !a.has(HWAddressOf(r)):
		return nil // The interface disappeared without an edit, and only the machine's other interfaces are in this network.
	case isFromOtherNetwork && NetworkNameOf(s.Machine) == "":
		return &Mistake{
			Cause: fmt.Sprintf("the machine names no network, and has left NetworkNamespace %s for %s, which Kea does not serve",
				former, a.Network.Name),
			Remedy: remedyForFormerNetwork(s.Machine, former),
		}
	case assignment.Unserved != "":
		_, server := network.ServedByKea(a.Network, ProviderOf(s.Machine))
		return &Mistake{
			Cause:  fmt.Sprintf("NetworkNamespace %s names the unknown DHCP server %q in spec.ipAllocation.provider", a.Network.Name, server),
			Remedy: "Set that field to kea if Kea serves the network",
		}
	}
	return nil
}

// remedyForFormerNetwork returns the remedy that brings a machine back to a network. A recreated network is
// the newest, so an interface without an address or a VLAN does not return by itself.
func remedyForFormerNetwork(nc *vitistack.NetworkConfiguration, former string) string {
	remedy := fmt.Sprintf("Restore NetworkNamespace %s with its status", former)
	if len(MACsOf(nc)) > 1 {
		return remedy // spec.networkNamespaceName would also move the other interfaces.
	}
	return remedy + " and name it in spec.networkNamespaceName"
}
