// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"fmt"
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestAlreadyExistsNamesReplacedValues checks the message that asks for consent to an adoption.
func TestAlreadyExistsNamesReplacedValues(t *testing.T) {
	t.Parallel()
	runForEachFamily(t, func(t *testing.T, family kea.Family) {
		n := shared.newTestNetwork(t, family, func(n testNetwork, o *testenv.KeaOptions) {
			o.Subnets = []testenv.Subnet{n.newFileSubnet(n.newHandMadeHost(reservedMachine, 10))}
		})
		otherDNS := jsonObject{"optionData": []jsonObject{n.dnsOption(editedDNS)}}
		replaces := func(old, replacement string) condition {
			return isNotReady(v1alpha1.ReasonAlreadyExists, fmt.Sprintf("%s (new: %s)", old, replacement))
		}
		n.createResource(n.newNetworkSubnet("subnet", otherDNS, poolField(n.address(100)+" - "+n.address(120))),
			replaces(n.address(subnetDNS), n.address(editedDNS)),
			replaces(n.address(100)+"-"+n.address(110), n.address(100)+"-"+n.address(120)))
		vm := n.createResource(n.newMachineReservation("vm", reservedMachine, otherDNS), replaces(n.address(hostDNS), n.address(editedDNS)))

		alsoReplaced := fmt.Sprintf("%s (new: %s)", n.address(hostDNS), n.address(editedDNS))
		n.awaitConditions(n.updateFields(vm, n.addressField(11)), isNotReady(v1alpha1.ReasonAddressDiffers, alsoReplaced))
	})
}
