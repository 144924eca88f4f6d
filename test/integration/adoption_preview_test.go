// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"encoding/hex"
	"fmt"
	"maps"
	"strings"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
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

// TestReplacedSecretsAreHidden replaces a private option and a boot file with a login, in a subnet and in a reservation.
func TestReplacedSecretsAreHidden(t *testing.T) {
	t.Parallel()
	const oldSecret, newSecret = "0ld0s3cr3t", "n3w0s3cr3t"
	bootFile := func(secret string) string { return "http://user:" + secret + "@boot.example.com/ipxe" }
	privateOption := func(secret string) []jsonObject {
		return []jsonObject{{"code": 224, "data": "'" + secret + "'", "csv-format": false}}
	}
	n := shared.newTestNetwork(t, kea.DHCPv4, func(n testNetwork, o *testenv.KeaOptions) {
		inFile := jsonObject{"boot-file-name": bootFile(oldSecret), "option-data": privateOption(oldSecret)}
		host := n.newHandMadeHost(reservedMachine, 10)
		maps.Copy(host, inFile)
		o.Subnets = []testenv.Subnet{n.newFileSubnet(host)}
		o.Subnets[0].Extra = inFile
	})
	fields := jsonObject{
		"bootFileName": bootFile(newSecret),
		"optionData":   []jsonObject{{"code": 224, "data": "'" + newSecret + "'", "csvFormat": false}},
	}
	const hiddenLogin = "http://(hidden)@boot.example.com"
	expectHidden := func(what, text string) {
		t.Helper()
		for _, secret := range []string{oldSecret, newSecret} {
			if strings.Contains(text, secret) || strings.Contains(text, hex.EncodeToString([]byte(secret))) {
				t.Errorf("%s shows the secret %s:\n%s", what, secret, text)
			}
		}
	}
	awaitHidden := func(r lifecycle.Resource, want condition) {
		t.Helper()
		n.awaitConditions(r, want)
		expectHidden("a condition of "+r.GetName(), fmt.Sprint(lifecycle.ConditionsOf(r).Conditions))
	}

	observer := n.newMachineReservation("observer", reservedMachine, fields)
	observer.SetManagementPolicies(observeOnly)
	awaitHidden(n.createResource(observer), condition{Type: xpv2.TypeReady, Status: corev1.ConditionTrue, Message: hiddenLogin})
	n.deleteObjectAndWait(observer)

	subnet := n.createResource(n.newNetworkSubnet("subnet", fields))
	awaitHidden(subnet, isNotReady(v1alpha1.ReasonAlreadyExists, hiddenLogin))
	vm := n.createResource(n.newMachineReservation("vm", reservedMachine, fields))
	awaitHidden(vm, isNotReady(v1alpha1.ReasonAlreadyExists, hiddenLogin))
	awaitHidden(n.updateFields(vm, n.addressField(11)), isNotReady(v1alpha1.ReasonAddressDiffers, hiddenLogin))

	n.updateFields(vm, n.addressField(10))
	for _, r := range []lifecycle.Resource{subnet, vm} {
		n.updateObject(r, func(r lifecycle.Resource) { named(r) })
		expectHidden("the event of "+r.GetName(), n.awaitEvent(r.GetName(), string(lifecycle.ReasonAdopted), hiddenLogin).Message)
	}
	expectHidden("the log", strings.Join(n.provider.getLogLinesWith(n.namespace), "\n"))
}
