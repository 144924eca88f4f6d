// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/composition/expand"
	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
)

// TestStatusOfInvalidMACs checks that a mistyped address causes phase Error while the other
// interfaces keep their addresses. A non-Ethernet interface must not, because consumers give up on
// a machine in phase Error.
func TestStatusOfInvalidMACs(t *testing.T) {
	const (
		infiniBand = "80:00:02:08:fe:80:00:00:00:00:00:00:00:02:c9:03:00:00:00:01"
		invalid    = `cannot read "` + infiniBand + `" as a hardware address: it has 20 bytes, but an Ethernet address has 6`
	)
	networks := []vitistack.NetworkNamespace{Network("net", "10.0.0.0/24", 0)}
	type want struct {
		phase, message string
		addresses      []string // one for each interface
	}
	cases := map[string]struct {
		reason   string
		macs     []string
		reserved bool // whether MAC1 has a reservation
		networks []vitistack.NetworkNamespace
		want     want
	}{
		"AmongReserved": {
			reason:   "A non-Ethernet interface does not prevent phase Ready",
			macs:     []string{infiniBand, MAC1},
			reserved: true,
			networks: networks,
			want:     want{"Ready", "reserved in Kea: 1 of 2; eth0: " + invalid, []string{"", "10.0.0.5"}},
		},
		"AmongWaiting": {
			reason:   "A non-Ethernet interface does not change phase Reconciling to Error",
			macs:     []string{MAC1, infiniBand},
			networks: networks,
			want:     want{"Reconciling", "eth0: " + MAC1 + " is waiting for its reservation to be created; eth1: " + invalid, []string{"", ""}},
		},
		"OtherSpelling": {
			reason:   "MAC addresses in the notations of firmware and switches are accepted",
			macs:     []string{"020000000001", "0200-0000-0001"},
			reserved: true,
			networks: networks,
			want:     want{"Ready", "reserved in Kea: 2 of 2", []string{"10.0.0.5", "10.0.0.5"}},
		},
		"TooShort": {
			reason:   "A 5-byte MAC address causes phase Error, and the other interface keeps its address",
			macs:     []string{MAC1, "02:00:00:00:01"},
			reserved: true,
			networks: networks,
			want:     want{"Error", `reserved in Kea: 1 of 2; eth1: cannot read "02:00:00:00:01" as a hardware address: it has 5 bytes, but an Ethernet address has 6`, []string{"10.0.0.5", ""}},
		},
		"TooLong": {
			reason:   "A 7-byte MAC address causes phase Error",
			macs:     []string{MAC1, "02:00:00:00:00:00:01"},
			reserved: true,
			networks: networks,
			want:     want{"Error", `reserved in Kea: 1 of 2; eth1: cannot read "02:00:00:00:00:00:01" as a hardware address: it has 7 bytes, but an Ethernet address has 6`, []string{"10.0.0.5", ""}},
		},
		"Mistyped": {
			reason:   "A MAC address with non-hexadecimal characters causes phase Error",
			macs:     []string{MAC1, "0264100002zz"},
			reserved: true,
			networks: networks,
			want:     want{"Error", `reserved in Kea: 1 of 2; eth1: cannot read "0264100002zz" as a hardware address: write six bytes in hexadecimal, as in 00:02:12:34:56:78`, []string{"10.0.0.5", ""}},
		},
		"Group": {
			reason:   "A multicast MAC address causes phase Error",
			macs:     []string{MAC1, "01:00:5e:00:00:01"},
			reserved: true,
			networks: networks,
			want:     want{"Error", "reserved in Kea: 1 of 2; eth1: cannot use 01:00:5e:00:00:01: it is a multicast or broadcast address. Set macAddress to the interface's unicast MAC address, whose first byte is even", []string{"10.0.0.5", ""}},
		},
		"Zero": {
			reason:   "An all-zero MAC address is treated as not yet set",
			macs:     []string{MAC1, "00:00:00:00:00:00"},
			reserved: true,
			networks: networks,
			want:     want{"Reconciling", "reserved in Kea: 1 of 2; eth1: waiting for macAddress to be set", []string{"10.0.0.5", ""}},
		},
		"Empty": {
			reason:   "An empty MAC address causes phase Reconciling, because it may be set later",
			macs:     []string{MAC1, ""},
			reserved: true,
			networks: networks,
			want:     want{"Reconciling", "reserved in Kea: 1 of 2; eth1: waiting for macAddress to be set", []string{"10.0.0.5", ""}},
		},
		"EmptyToo": {
			reason:   "A non-Ethernet interface and an interface without a MAC address are reported separately",
			macs:     []string{infiniBand, MAC1, ""},
			reserved: true,
			networks: networks,
			want:     want{"Reconciling", "reserved in Kea: 1 of 3; eth2: waiting for macAddress to be set; eth0: " + invalid, []string{"", "10.0.0.5", ""}},
		},
		"Duplicate": {
			reason:   "Two interfaces with one address share a reservation",
			macs:     []string{MAC1, infiniBand, MAC1},
			reserved: true,
			networks: networks,
			want:     want{"Ready", "reserved in Kea: 2 of 3; eth1: " + invalid, []string{"10.0.0.5", "", "10.0.0.5"}},
		},
		"Only": {
			reason:   "A machine with only a non-Ethernet interface is in phase Error",
			macs:     []string{infiniBand},
			networks: networks,
			want:     want{"Error", "eth0: " + invalid, []string{""}},
		},
		"OnlyTwo": {
			reason:   "The message names every interface with an unusable MAC address",
			macs:     []string{infiniBand, "nonsense"},
			networks: networks,
			want: want{
				"Error", "eth0: " + invalid + `; eth1: cannot read "nonsense" as a hardware address: write six bytes in hexadecimal, as in 00:02:12:34:56:78`,
				[]string{"", ""},
			},
		},
		"NoNetwork": {
			reason: "An unusable MAC address is reported even while the NetworkNamespace is missing",
			macs:   []string{MAC1, infiniBand},
			want:   want{"Reconciling", "waiting for a NetworkNamespace in namespace ns; eth1: " + invalid, []string{"", ""}},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			vm := Machine("vm", tc.macs)
			s := &expand.Situation{Machine: vm, Networks: tc.networks}
			if tc.reserved {
				child := Reservation(vm, At("10.0.0.0/24"), MAC1, WithAddress)
				s.Named = Named(child)
				s.Owned = []expand.Child{child}
			}
			st := statusOf(planned(s, nil), "", Epoch)
			got := want{phase: st.Phase, message: st.Message}
			for _, in := range st.NetworkInterfaces {
				got.addresses = append(got.addresses, strings.Join(in.IPv4Addresses, ","))
			}
			if diff := cmp.Diff(tc.want, got, cmp.AllowUnexported(want{})); diff != "" {
				t.Errorf("\n%s\nstatusOf(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
