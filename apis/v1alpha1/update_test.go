// SPDX-License-Identifier: Apache-2.0

package v1alpha1_test

import (
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

const (
	wantSameSubnet   = "subnet can be changed only to a prefix that contains the current prefix or ipAddress: for a different network, delete this KeaReservation and create a new one"
	wantSameSubnetID = "subnetId is immutable: for a different subnet, delete this KeaReservation and create a new one"
	wantSameMAC      = "hwAddress is immutable: for a different client, create another KeaReservation"
	wantWider        = "subnet can be changed only to a prefix that contains the current prefix: for a different network, create another KeaSubnet"
	wantSameNetID    = "subnetId is immutable: to use another ID, delete this KeaSubnet and create a new one"
)

func TestKeaReservationUpdate(t *testing.T) {
	const (
		byPrefix  = `{subnet: 10.123.0.0/24, hwAddress: "00:02:12:ab:cd:ef", ipAddress: 10.123.0.50, hostname: vm01}`
		byID      = `{subnetId: 1, hwAddress: "00:02:12:ab:cd:ef"}`
		noAddress = `{subnet: 10.123.0.0/24, hwAddress: "00:02:12:ab:cd:ef"}`
	)
	type args struct{ before, after string }
	cases := map[string]struct {
		reason string
		args   args
		want   string
		more   bool
	}{
		"Same":           {reason: "Nothing changes.", args: args{byPrefix, byPrefix}},
		"Mutable":        {reason: "Everything else may change.", args: args{byPrefix, `{subnet: 10.123.0.0/24, hwAddress: "00:02:12:ab:cd:ef", ipAddress: 10.123.0.51, hostname: vm02, nextServer: 10.0.0.5}`}},
		"IPAddressFound": {reason: "It is filled in from the lease.", args: args{byID, `{subnetId: 1, hwAddress: "00:02:12:ab:cd:ef", ipAddress: 10.123.0.50}`}},
		"IPAddressGone":  {reason: "It is then filled in again.", args: args{byPrefix, `{subnet: 10.123.0.0/24, hwAddress: "00:02:12:ab:cd:ef"}`}},
		"Upper":          {reason: "The same address written otherwise.", args: args{byID, `{subnetId: 1, hwAddress: "00:02:12:AB:CD:EF"}`}},
		"Dashes":         {reason: "The same address written otherwise.", args: args{byID, `{subnetId: 1, hwAddress: "00-02-12-AB-cd-ef"}`}},
		"Dots":           {reason: "The same address written otherwise.", args: args{byID, `{subnetId: 1, hwAddress: "0002.12AB.cdef"}`}},
		"OtherMAC":       {reason: "Another device is another reservation.", args: args{byID, `{subnetId: 1, hwAddress: "00:02:12:ab:cd:ee"}`}, want: wantSameMAC},
		"BadMAC":         {reason: "Both are wrong with it.", args: args{byID, `{subnetId: 1, hwAddress: "0002.12ab.cd"}`}, want: wantMAC, more: true},
		"OtherSubnet":    {reason: "Another subnet is another reservation.", args: args{byPrefix, `{subnet: 10.124.0.0/24, hwAddress: "00:02:12:ab:cd:ef"}`}, want: wantSameSubnet},
		"WiderSubnet":    {reason: "The network has become wider.", args: args{byPrefix, `{subnet: 10.122.0.0/15, hwAddress: "00:02:12:ab:cd:ef"}`}},
		"NarrowerSubnet": {reason: "It has become narrower, and has the address.", args: args{byPrefix, `{subnet: 10.123.0.0/26, hwAddress: "00:02:12:ab:cd:ef", ipAddress: 10.123.0.50}`}},
		"WithoutAddress": {reason: "The address is no longer in it.", args: args{byPrefix, `{subnet: 10.123.0.128/25, hwAddress: "00:02:12:ab:cd:ef", ipAddress: 10.123.0.150}`}, want: wantSameSubnet},
		"NarrowerNoIP":   {reason: "Without an address nothing says that it is the same device's place.", args: args{noAddress, `{subnet: 10.123.0.0/26, hwAddress: "00:02:12:ab:cd:ef"}`}, want: wantSameSubnet},
		"OtherSubnetID":  {reason: "Another subnet is another reservation.", args: args{byID, `{subnetId: 2, hwAddress: "00:02:12:ab:cd:ef"}`}, want: wantSameSubnetID},
		"PrefixToID":     {reason: "It might be another subnet.", args: args{byPrefix, byID}, want: wantSameSubnet, more: true},
		"IDToPrefix":     {reason: "It might be another subnet.", args: args{byID, byPrefix}, want: wantSameSubnetID, more: true},
		"NoSubnet":       {reason: "It would be nowhere.", args: args{byID, `{hwAddress: "00:02:12:ab:cd:ef"}`}, want: wantOneSubnet, more: true},
		"SecondSubnet":   {reason: "The two might differ.", args: args{byID, `{subnetId: 1, subnet: 10.123.0.0/24, hwAddress: "00:02:12:ab:cd:ef"}`}, want: wantOneSubnet, more: true},
		"BadAddress":     {reason: "The rules for new ones hold.", args: args{byPrefix, `{subnet: 10.123.0.0/24, hwAddress: "00:02:12:ab:cd:ef", ipAddress: 10.123.0.255}`}, want: wantBroadcast},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			u := reservation(t, c.args.before)
			if err := kube.Create(t.Context(), u); err != nil {
				t.Fatal(err)
			}
			setSpec(t, u, "forProvider: "+c.args.after)
			judge(t, kube.Update(t.Context(), u, client.DryRunAll), check{reason: c.reason, want: c.want, more: c.more})
		})
	}
}

func TestKeaSubnetUpdate(t *testing.T) {
	const plain, withID = `{subnet: 10.64.3.0/24}`, `{subnet: 10.64.3.0/24, subnetId: 5}`
	type args struct{ before, after string }
	cases := map[string]struct {
		reason string
		args   args
		want   string
	}{
		"Wider":     {reason: "The network has become wider.", args: args{plain, `{subnet: 10.64.2.0/23}`}},
		"Narrower":  {reason: "Devices may be in the part that goes.", args: args{plain, `{subnet: 10.64.3.0/25}`}, want: wantWider},
		"Elsewhere": {reason: "Devices with reservations would get their old addresses in the new network.", args: args{plain, `{subnet: 10.64.4.0/24}`}, want: wantWider},
		"HostBits":  {reason: "Kea accepts host bits, so a spec can be copied from its configuration.", args: args{plain, `{subnet: 10.64.3.0/23}`}},
		"SetID":     {reason: "That is the way out if the computed one is in use.", args: args{plain, withID}},
		"OtherID":   {reason: "Leases and reservations are under the first one.", args: args{withID, `{subnet: 10.64.3.0/24, subnetId: 6}`}, want: wantSameNetID},
		"NoID":      {reason: "It might be set to another one then.", args: args{withID, plain}, want: wantSameNetID},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			u := subnet(t, c.args.before)
			create(t, u)
			setSpec(t, u, "forProvider: "+c.args.after)
			judge(t, kube.Update(t.Context(), u, client.DryRunAll), check{reason: c.reason, want: c.want})
		})
	}
}

// TestProviderConfigRefUpdate: another configuration is another Kea, and what the
// first one holds would stay there.
func TestProviderConfigRefUpdate(t *testing.T) {
	const device, network = `{subnetId: 1, hwAddress: "00:02:12:ab:cd:ef"}`, `{subnet: 10.64.3.0/24}`
	cases := map[string]struct {
		reason     string
		kind, spec string
		status     map[string]any
		want       string
	}{
		"NotHeld":       {reason: "A mistake can be mended before Kea holds anything.", kind: v1alpha1.KeaReservationKind, spec: device},
		"Held":          {reason: "Afterwards it cannot.", kind: v1alpha1.KeaReservationKind, spec: device, status: map[string]any{"ipAddress": "10.123.0.50"}, want: "providerConfigRef is immutable once the reservation exists in Kea"},
		"SubnetNotHeld": {reason: "As above.", kind: v1alpha1.KeaSubnetKind, spec: network},
		"SubnetHeld":    {reason: "As above.", kind: v1alpha1.KeaSubnetKind, spec: network, status: map[string]any{"subnetId": int64(5)}, want: "providerConfigRef is immutable once the subnet exists in Kea"},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			u := fromYAML(t, c.kind, "forProvider: "+c.spec)
			create(t, u)
			if c.status != nil {
				u.Object["status"] = map[string]any{"atProvider": c.status}
				if err := kube.Status().Update(t.Context(), u); err != nil {
					t.Fatal(err)
				}
			}
			setSpec(t, u, "{providerConfigRef: {kind: ClusterProviderConfig, name: other}, forProvider: "+c.spec+"}")
			judge(t, kube.Update(t.Context(), u, client.DryRunAll), check{reason: c.reason, want: c.want})
		})
	}
}
