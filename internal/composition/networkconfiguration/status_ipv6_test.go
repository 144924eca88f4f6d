// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"errors"
	"net/netip"
	"slices"
	"strings"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kea"
)

func TestIPv6Status(t *testing.T) {
	t.Parallel()
	const prefix, reserved, leased, duid = "2001:db8:1::/64", "2001:db8:1::5", "2001:db8:1::9", "00:02:00:00:ab:11:00:01"
	vm := Machine("vm", []string{MAC1})
	child := func(duid string, o ...ReservationOption) *v1alpha1.KeaReservation6 {
		return Reservation6(vm, At(prefix), MAC1, duid, o...)
	}
	unsynced := func(r *v1alpha1.KeaReservation) {
		r.SetConditions(xpv2.Creating(), xpv2.ReconcileError(errors.New("connection refused")))
	}
	awaiting := Unready(v1alpha1.ReasonAwaitingLease, "no active lease")
	twoAddresses := child("", WithAddress, Leased(leased))
	twoAddresses.Status.AtProvider.IPAddresses = []string{reserved, leased}
	byDUID := &kea.Lease{IPAddress: netip.MustParseAddr(leased), DUID: duid}
	byMAC := &kea.Lease{IPAddress: byDUID.IPAddress, DUID: "00:03:00:01:" + MAC1, HWAddress: kea.HWAddress(MAC1)}
	const found = expand.SubnetFound

	for name, tc := range map[string]struct {
		prefix string
		subnet expand.SubnetState
		child  *v1alpha1.KeaReservation6
		// lease is the interface's DHCPv6 lease, or nil.
		lease  *kea.Lease
		failed error
		// shown is the address in the previous status.
		shown string

		condition, message string
		addresses          []string
	}{
		"Reserved": {
			subnet:    found,
			child:     child("", WithAddress),
			condition: "True Reserved",
			message:   "1 of 1",
			addresses: []string{reserved},
		},
		"TwoAddresses": {subnet: found, child: twoAddresses, condition: "True Reserved", addresses: []string{reserved, leased}},
		"OtherLease": {
			subnet:    found,
			child:     child("", WithAddress, Leased(leased)),
			condition: "True Reserved",
			message:   "KeaReservation6's LeaseConfirmed",
			addresses: []string{leased},
		},
		"ChangedDUID": {
			subnet:    found,
			child:     child("", WithAddress, Leased(reserved)),
			lease:     byDUID,
			condition: "False NotReserved",
			message:   "moves to the new DUID",
			addresses: []string{leased},
		},
		"ChangedToMAC": {
			subnet:    found,
			child:     child(duid, WithAddress),
			lease:     byMAC,
			condition: "False NotReserved",
			message:   "delete KeaReservation6",
			addresses: []string{leased},
		},
		"FirmwareLease": {
			subnet:    found,
			child:     child(duid, WithAddress, Leased(reserved)),
			lease:     byMAC,
			condition: "True Reserved",
			addresses: []string{reserved},
		},
		"NoLeaseToPin": {
			subnet:    found,
			child:     child("", Unready(v1alpha1.ReasonNoLeaseToPin, "no pool")),
			shown:     reserved,
			condition: "False NotReserved",
			message:   "no pool",
		},
		"OtherHost": {
			subnet:    found,
			child:     child("", WithAddress, Unready(v1alpha1.ReasonOtherReservation, "Kea prefers")),
			shown:     reserved,
			condition: "False NotReserved",
			message:   "Kea prefers",
		},
		"WouldLose": {
			subnet:    found,
			child:     child("", Unready(v1alpha1.ReasonWouldLoseAddress, "pool")),
			shown:     leased,
			condition: "False NotReserved",
			message:   "pool",
			addresses: []string{leased},
		},
		"AwaitingLease": {
			subnet:    found,
			child:     child("", awaiting),
			shown:     reserved,
			condition: "False AwaitingLease",
			message:   "label kea.crossplane.io/network-configuration=vm and the annotation kea.crossplane.io/mac-address=" + MAC1,
		},
		"AwaitingDUID": {
			subnet:    found,
			child:     child(duid, awaiting),
			condition: "False AwaitingLease",
			message:   "eth0: " + MAC1 + " is waiting for a DHCPv6 lease for duid " + duid,
		},
		"ClonedDUID": {
			subnet:    found,
			child:     child(duid, Leased(leased), Unready(v1alpha1.ReasonOwnedByAnother, "owned by vm2")),
			condition: "False NotReserved",
			message:   "owned by vm2",
		},
		"BeingCreated":  {subnet: found},
		"CannotCreate":  {subnet: found, failed: errors.New("exceeded quota"), condition: "False NotReserved", message: "exceeded quota"},
		"SubnetMissing": {subnet: expand.SubnetMissing, condition: "False SubnetNotFound", message: "kea-dhcp6 has no subnet " + prefix},
		"ServerNotRead": {subnet: expand.SubnetUnknown, condition: "Unknown AwaitingServer", message: "ClusterProviderConfig default"},
		"InvalidPrefix": {
			prefix:    "nonsense",
			subnet:    expand.SubnetMissing,
			condition: "False NotReserved",
			message:   `status.ipv6Prefix of NetworkNamespace net is "nonsense"`,
		},
		"RestartInOutage": {
			subnet:    expand.SubnetUnknown,
			child:     child("", WithAddress),
			condition: "True Reserved",
			addresses: []string{reserved},
		},
		"Unsynced": {
			subnet:    found,
			child:     child("", unsynced),
			shown:     reserved,
			condition: "False NotReserved",
			message:   "KeaReservation6 vm-020000000001 is not synced",
			addresses: []string{reserved},
		},
		"Moving": {
			prefix:    "2001:db8:2::/64",
			subnet:    expand.SubnetMissing,
			child:     child("", WithAddress),
			condition: "False SubnetNotFound",
			addresses: []string{reserved},
		},
	} {
		t.Run(name, func(t *testing.T) {
			nc := vm.DeepCopy()
			nn := Network("net", "10.0.0.0/24", 0, DualStack(prefix))
			if tc.prefix != "" {
				nn.Status.IPv6Prefix = tc.prefix
			}
			if tc.shown != "" {
				before := Reported()
				before.IPv6Addresses = []string{tc.shown}
				before.IPv6Subnet = prefix
				WithStatus(before)(nc)
			}
			ipv4 := &expand.Situation{
				Machine:  nc,
				Networks: []vitistack.NetworkNamespace{nn},
				Owned:    []expand.Child{Reservation(nc, At("10.0.0.0/24"), MAC1, WithAddress)},
			}
			s := &expand.Situation{Machine: nc, Networks: ipv4.Networks, IPv6: &expand.IPv6Situation{IPv4: ipv4, Subnet: tc.subnet}}
			if tc.child != nil {
				s.Owned = []expand.Child{tc.child}
			}
			if tc.lease != nil {
				s.IPv6.Leases = map[kea.Identifier][]kea.Lease{kea.HWAddress(MAC1): {*tc.lease}}
			}
			status := statusOf(planned(ipv4, nil), "", Epoch)
			after := addIPv6(&status, planned(s, tc.failed), Epoch)

			var condition, message string
			if c := meta.FindStatusCondition(status.Conditions, vitistack.ConditionIPv6Reserved); c != nil {
				condition = string(c.Status) + " " + c.Reason
				message = c.Message
			}
			if condition != tc.condition || !strings.Contains(message, tc.message) || (after > 0) != (condition == "") {
				t.Errorf("IPv6Reserved is %q with %q, postponed by %s; want %q with %q",
					condition, message, after, tc.condition, tc.message)
			}
			in := status.NetworkInterfaces[0]
			wrongSubnet := len(tc.addresses) > 0 && in.IPv6Subnet != prefix
			if !slices.Equal(in.IPv6Addresses, tc.addresses) || wrongSubnet {
				t.Errorf("the interface has %v in %q, want %v in %s", in.IPv6Addresses, in.IPv6Subnet, tc.addresses, prefix)
			}
			if status.Phase != vitistack.PhaseReady || !in.DHCPReserved {
				t.Errorf("IPv6 affects IPv4: the phase is %s, and dhcpReserved is %t", status.Phase, in.DHCPReserved)
			}
		})
	}
}
