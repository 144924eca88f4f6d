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
	wantNestedPrefix = "subnet can be changed only to a prefix that contains the current prefix or lies inside it: for a different network, create another KeaSubnet"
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
		"Same": {reason: "An update without changes is accepted.", args: args{byPrefix, byPrefix}},
		"Mutable": {
			reason: "ipAddress, hostname and nextServer are mutable.",
			args:   args{byPrefix, `{subnet: 10.123.0.0/24, hwAddress: "00:02:12:ab:cd:ef", ipAddress: 10.123.0.51, hostname: vm02, nextServer: 10.0.0.5}`},
		},
		"IPAddressFound": {
			reason: "ipAddress may be added, because the provider fills it in from the lease.",
			args:   args{byID, `{subnetId: 1, hwAddress: "00:02:12:ab:cd:ef", ipAddress: 10.123.0.50}`},
		},
		"IPAddressGone": {
			reason: "ipAddress may be removed, because the provider fills it in again.",
			args:   args{byPrefix, `{subnet: 10.123.0.0/24, hwAddress: "00:02:12:ab:cd:ef"}`},
		},
		"Upper": {
			reason: "hwAddress may change to the same address in uppercase.",
			args:   args{byID, `{subnetId: 1, hwAddress: "00:02:12:AB:CD:EF"}`},
		},
		"Dashes": {
			reason: "hwAddress may change to the same address with hyphens.",
			args:   args{byID, `{subnetId: 1, hwAddress: "00-02-12-AB-cd-ef"}`},
		},
		"Dots": {
			reason: "hwAddress may change to the same address with dots.",
			args:   args{byID, `{subnetId: 1, hwAddress: "0002.12AB.cdef"}`},
		},
		"OtherMAC": {
			reason: "hwAddress cannot change to a different address.",
			args:   args{byID, `{subnetId: 1, hwAddress: "00:02:12:ab:cd:ee"}`},
			want:   wantSameMAC,
		},
		"BadMAC": {
			reason: "A malformed new hwAddress violates both the format rule and the immutability rule.",
			args:   args{byID, `{subnetId: 1, hwAddress: "0002.12ab.cd"}`},
			want:   wantMAC,
			more:   true,
		},
		"OtherSubnet": {
			reason: "subnet cannot change to an unrelated prefix.",
			args:   args{byPrefix, `{subnet: 10.124.0.0/24, hwAddress: "00:02:12:ab:cd:ef"}`},
			want:   wantSameSubnet,
		},
		"WiderSubnet": {
			reason: "subnet may change to a prefix that contains the current prefix.",
			args:   args{byPrefix, `{subnet: 10.122.0.0/15, hwAddress: "00:02:12:ab:cd:ef"}`},
		},
		"NarrowerSubnet": {
			reason: "subnet may change to a narrower prefix that contains the current ipAddress.",
			args:   args{byPrefix, `{subnet: 10.123.0.0/26, hwAddress: "00:02:12:ab:cd:ef", ipAddress: 10.123.0.50}`},
		},
		"WithoutAddress": {
			reason: "subnet cannot change to a narrower prefix that excludes the current ipAddress.",
			args:   args{byPrefix, `{subnet: 10.123.0.128/25, hwAddress: "00:02:12:ab:cd:ef", ipAddress: 10.123.0.150}`},
			want:   wantSameSubnet,
		},
		"NarrowerNoIP": {
			reason: "Without ipAddress, subnet cannot change to a narrower prefix.",
			args:   args{noAddress, `{subnet: 10.123.0.0/26, hwAddress: "00:02:12:ab:cd:ef"}`},
			want:   wantSameSubnet,
		},
		"OtherSubnetID": {
			reason: "subnetId is immutable.",
			args:   args{byID, `{subnetId: 2, hwAddress: "00:02:12:ab:cd:ef"}`},
			want:   wantSameSubnetID,
		},
		"PrefixToID": {
			reason: "subnet cannot be replaced with subnetId, which could name another subnet.",
			args:   args{byPrefix, byID},
			want:   wantSameSubnet,
			more:   true,
		},
		"IDToPrefix": {
			reason: "subnetId cannot be replaced with subnet, which could name another subnet.",
			args:   args{byID, byPrefix},
			want:   wantSameSubnetID,
			more:   true,
		},
		"NoSubnet": {
			reason: "An update must keep either subnet or subnetId.",
			args:   args{byID, `{hwAddress: "00:02:12:ab:cd:ef"}`},
			want:   wantOneSubnet,
			more:   true,
		},
		"SecondSubnet": {
			reason: "subnet cannot be added to a reservation that has subnetId.",
			args:   args{byID, `{subnetId: 1, subnet: 10.123.0.0/24, hwAddress: "00:02:12:ab:cd:ef"}`},
			want:   wantOneSubnet,
			more:   true,
		},
		"BadAddress": {
			reason: "The ipAddress rules also apply to updates.",
			args:   args{byPrefix, `{subnet: 10.123.0.0/24, hwAddress: "00:02:12:ab:cd:ef", ipAddress: 10.123.0.255}`},
			want:   wantBroadcast,
		},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			u := reservation(t, c.args.before)
			if err := kube.Create(t.Context(), u); err != nil {
				t.Fatal(err)
			}
			setSpec(t, u, "forProvider: "+c.args.after)
			checkResponse(t, kube.Update(t.Context(), u, client.DryRunAll), check{reason: c.reason, want: c.want, more: c.more})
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
		"Wider": {
			reason: "subnet may change to a prefix that contains the current prefix.",
			args:   args{plain, `{subnet: 10.64.2.0/23}`},
		},
		"Narrower": {
			reason: "subnet may change to any part of the current prefix, so that a widening can be reverted.",
			args:   args{plain, `{subnet: 10.64.3.128/25}`},
		},
		"Elsewhere": {
			reason: "Devices with reservations would get their old addresses in the new network.",
			args:   args{plain, `{subnet: 10.64.4.0/24}`},
			want:   wantNestedPrefix,
		},
		"HostBits": {
			reason: "Kea accepts host bits, so a spec can be copied from its configuration.",
			args:   args{plain, `{subnet: 10.64.3.0/23}`},
		},
		"SetID": {reason: "subnetId may be added, which is the remedy if the computed ID is in use.", args: args{plain, withID}},
		"OtherID": {
			reason: "subnetId is immutable, because leases and reservations refer to the ID.",
			args:   args{withID, `{subnet: 10.64.3.0/24, subnetId: 6}`},
			want:   wantSameNetID,
		},
		"NoID": {
			reason: "subnetId cannot be removed, because a later update could then set another ID.",
			args:   args{withID, plain},
			want:   wantSameNetID,
		},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			u := subnet(t, c.args.before)
			create(t, u)
			setSpec(t, u, "forProvider: "+c.args.after)
			checkResponse(t, kube.Update(t.Context(), u, client.DryRunAll), check{reason: c.reason, want: c.want})
		})
	}
}

// TestProviderConfigRefUpdate checks that providerConfigRef is immutable once the object exists in Kea.
// A change would leave the object behind on the previous servers.
func TestProviderConfigRefUpdate(t *testing.T) {
	const device, network = `{subnetId: 1, hwAddress: "00:02:12:ab:cd:ef"}`, `{subnet: 10.64.3.0/24}`
	cases := map[string]struct {
		reason     string
		kind, spec string
		status     map[string]any
		want       string
	}{
		"NotHeld": {
			reason: "providerConfigRef may change before the reservation exists in Kea.",
			kind:   v1alpha1.KeaReservationKind,
			spec:   device,
		},
		"Held": {
			reason: "providerConfigRef is immutable once the reservation exists in Kea.",
			kind:   v1alpha1.KeaReservationKind,
			spec:   device,
			status: map[string]any{"ipAddress": "10.123.0.50"},
			want:   "providerConfigRef is immutable once the reservation exists in Kea",
		},
		"SubnetNotHeld": {
			reason: "providerConfigRef may change before the subnet exists in Kea.",
			kind:   v1alpha1.KeaSubnetKind,
			spec:   network,
		},
		"SubnetHeld": {
			reason: "providerConfigRef is immutable once the subnet exists in Kea.",
			kind:   v1alpha1.KeaSubnetKind,
			spec:   network,
			status: map[string]any{"subnetId": int64(5)},
			want:   "providerConfigRef is immutable once the subnet exists in Kea",
		},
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
			checkResponse(t, kube.Update(t.Context(), u, client.DryRunAll), check{reason: c.reason, want: c.want})
		})
	}
}
