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

const (
	oldSecret   = "0ld0s3cr3t"
	newSecret   = "n3w0s3cr3t"
	hiddenLogin = "http://(hidden)@boot.example.com"
)

func urlWith(secret string) string {
	return "http://user:" + secret + "@boot.example.com/ipxe?token=" + secret
}

// optionsWith returns a private option and a boot URL. csvFormat is Kea's or the spec's name of that flag.
func optionsWith(family kea.Family, secret, csvFormat string) []jsonObject {
	return []jsonObject{
		{"code": 224, "data": "'" + secret + "'", csvFormat: false},
		{"name": byFamily(family, "boot-file-name", "bootfile-url"), "data": urlWith(secret)},
	}
}

// putOldSecrets puts a secret into every field of Kea's file that can contain one.
func putOldSecrets(n testNetwork, o *testenv.KeaOptions) {
	withSecrets := func(object jsonObject) jsonObject {
		object["user-context"] = jsonObject{"token": oldSecret}
		object["option-data"] = optionsWith(n.family, oldSecret, "csv-format")
		return object
	}
	host := withSecrets(n.newHandMadeHost(reservedMachine, 10))
	subnet := withSecrets(jsonObject{"comment": oldSecret})
	subnet["pools"] = []jsonObject{withSecrets(jsonObject{"pool": n.pool()})}
	if n.family == kea.DHCPv6 {
		subnet["pd-pools"] = []jsonObject{withSecrets(jsonObject{"prefix": "2001:db8:ff00::", "prefix-len": 48, "delegated-len": 56})}
	} else {
		for _, object := range []jsonObject{host, subnet} {
			object["boot-file-name"] = urlWith(oldSecret)
			object["server-hostname"] = "user:" + oldSecret + "@boot"
		}
	}
	o.Subnets = []testenv.Subnet{n.newFileSubnet(host)}
	o.Subnets[0].Extra = subnet
}

func expectNoSecret(t *testing.T, what, text string) {
	t.Helper()
	for _, secret := range []string{oldSecret, newSecret} {
		if strings.Contains(text, secret) || strings.Contains(strings.ToLower(text), hex.EncodeToString([]byte(secret))) {
			t.Errorf("%s shows the secret %s:\n%s", what, secret, text)
		}
	}
}

// TestSecretsAreHidden replaces a secret in every field of a subnet and a reservation, and reads every output: conditions,
// events, the log and plans.
func TestSecretsAreHidden(t *testing.T) {
	t.Parallel()
	runForEachFamily(t, func(t *testing.T, family kea.Family) {
		n := shared.newTestNetwork(t, family, putOldSecrets)
		options := optionsWith(family, newSecret, "csvFormat")
		fields := jsonObject{"optionData": options}
		if family == kea.DHCPv4 {
			fields["bootFileName"] = urlWith(newSecret)
		}
		subnetFields := jsonObject{"comment": newSecret, "pools": []jsonObject{
			{"pool": n.address(100) + " - " + n.address(104), "optionData": options},
			{"pool": n.address(105) + " - " + n.address(110)},
		}}
		maps.Copy(subnetFields, fields)
		awaitHidden := func(r lifecycle.Resource, want condition) {
			t.Helper()
			n.awaitConditions(r, want)
			expectNoSecret(t, "a condition of "+r.GetName(), fmt.Sprint(lifecycle.ConditionsOf(r).Conditions))
		}

		n.expectPlansWithoutSecrets(t, subnetFields, fields)

		observer := n.newMachineReservation("observer", reservedMachine, fields)
		observer.SetManagementPolicies(observeOnly)
		awaitHidden(n.createResource(observer), condition{Type: xpv2.TypeReady, Status: corev1.ConditionTrue, Message: hiddenLogin})
		n.deleteObjectAndWait(observer)

		subnet := n.createResource(n.newNetworkSubnet("subnet", subnetFields))
		awaitHidden(subnet, isNotReady(v1alpha1.ReasonAlreadyExists, kea.Hidden))
		vm := n.createResource(n.newMachineReservation("vm", reservedMachine, fields))
		awaitHidden(vm, isNotReady(v1alpha1.ReasonAlreadyExists, hiddenLogin))
		awaitHidden(n.updateFields(vm, n.addressField(11)), isNotReady(v1alpha1.ReasonAddressDiffers, hiddenLogin))

		n.updateFields(vm, n.addressField(10))
		for _, r := range []lifecycle.Resource{subnet, vm} {
			n.updateObject(r, func(r lifecycle.Resource) { named(r) })
			expectNoSecret(t, "the event of "+r.GetName(), n.awaitEvent(r.GetName(), string(lifecycle.ReasonAdopted), kea.Hidden).Message)
			awaitHidden(r, isReady)
		}

		// Kea quotes an option that it cannot parse.
		asText := jsonObject{"optionData": []jsonObject{{"code": 242, "data": newSecret}}}
		for _, r := range []lifecycle.Resource{subnet, vm} {
			awaitHidden(n.updateFields(r, asText), isNotReady(v1alpha1.ReasonRefused, "Kea has no definition of the option: set csvFormat: false"))
		}
		n.deleteObjectAndWait(vm)
		expectNoSecret(t, "the log", strings.Join(n.provider.getLogLinesWith(n.namespace), "\n"))
	})
}

// expectPlansWithoutSecrets plans the adoption of the subnet and the reservation. The spec splits the pool, which copies its user-context.
func (n testNetwork) expectPlansWithoutSecrets(t *testing.T, subnetFields, reservationFields jsonObject) {
	t.Helper()
	manifests := []string{
		n.encodeManifest(named(n.newNetworkSubnet("subnet", subnetFields))),
		n.encodeManifest(named(n.newMachineReservation("vm", reservedMachine, reservationFields))),
	}
	target := []string{newKubeconfigFlag(t, shared.plane), "--provider-config=ClusterProviderConfig/" + n.namespace}
	for _, format := range []string{"text", "json"} {
		out := runProgram(t, 1, strings.Join(manifests, "\n---\n"), append([]string{"plan", "-f", "-", "-o", format}, target...)...)
		expectContains(t, "the plan", out.stdout, hiddenLogin, "user-context")
		expectNoSecret(t, "the plan", out.stdout+out.stderr)
	}
}
