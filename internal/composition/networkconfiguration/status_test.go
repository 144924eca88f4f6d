// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"errors"
	"testing"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kea"
)

func routed(in *vitistack.NetworkConfigurationInterface) {
	in.IPv4Gateway = "10.0.0.1"
	in.DNS = []string{"10.0.0.2"}
}

func inSubnet(prefix string) InterfaceOption {
	return func(in *vitistack.NetworkConfigurationInterface) { in.IPv4Subnet = prefix }
}

func TestStatusOfOneDevice(t *testing.T) {
	type want struct {
		phase   string
		message string
		status  vitistack.NetworkConfigurationInterface
	}
	networks := []vitistack.NetworkNamespace{Network("net", "10.0.0.0/24", 0)}
	here := At("10.0.0.0/24")
	gives := func(r *v1alpha1.KeaReservation) {
		r.Status.AtProvider.Gateway = "10.0.0.1"
		r.Status.AtProvider.DNSServers = []string{"10.0.0.2"}
	}
	unsynced := func(r *v1alpha1.KeaReservation) {
		r.SetConditions(xpv2.Creating(), xpv2.ReconcileError(errors.New("dial tcp: connection refused")))
	}
	stale := WithStatus(Reported(Addressed("10.0.0.5"), Confirmed, routed))

	cases := map[string]struct {
		reason   string
		nc       []MachineOption
		networks []vitistack.NetworkNamespace
		child    []ReservationOption
		none     bool
		failed   error
		want     want
	}{
		"Reserved": {
			reason: "The reserved address is reported with the subnet's gateway and DNS servers",
			child:  []ReservationOption{WithAddress, gives},
			want:   want{"Ready", "reserved in Kea: 1 of 1", Reported(Addressed("10.0.0.5"), Confirmed, routed)},
		},
		"UserWroteGateway": {
			reason: "The spec's gateway and DNS servers are reported if Kea provides none",
			nc: []MachineOption{func(nc *vitistack.NetworkConfiguration) {
				nc.Spec.NetworkInterfaces[0].IPv4Gateway = "10.0.0.1"
				nc.Spec.NetworkInterfaces[0].DNS = []string{"10.0.0.2"}
			}},
			child: []ReservationOption{WithAddress},
			want:  want{"Ready", "reserved in Kea: 1 of 1", Reported(Addressed("10.0.0.5"), Confirmed, routed)},
		},
		"AwaitingLease": {
			reason: "Waiting for a lease is not an error, and a stale address is cleared",
			nc:     []MachineOption{stale},
			child:  []ReservationOption{Unready(v1alpha1.ReasonAwaitingLease, "no lease")},
			want:   want{"Reconciling", "eth0: " + MAC1 + " is waiting for a DHCP lease", Reported()},
		},
		"Conflict": {
			reason: "The status repeats the KeaReservation's message",
			nc:     []MachineOption{stale},
			child:  []ReservationOption{Unready(v1alpha1.ReasonAddressConflict, "10.0.0.5 belongs to aa:bb")},
			want:   want{"Reconciling", "eth0: " + MAC1 + ": 10.0.0.5 belongs to aa:bb", Reported()},
		},
		"ConflictInUse": {
			reason: "A leased address is reported despite an address conflict",
			child:  []ReservationOption{Unready(v1alpha1.ReasonAddressConflict, "10.0.0.5 belongs to aa:bb"), Leased("10.0.0.5"), gives},
			want:   want{"Reconciling", "eth0: " + MAC1 + ": 10.0.0.5 belongs to aa:bb", Reported(Addressed("10.0.0.5"), routed)},
		},
		"ConflictLater": {
			reason: "A leased address is still reported, but not as reserved, once another host has reserved it",
			nc:     []MachineOption{stale},
			child:  []ReservationOption{Unready(v1alpha1.ReasonAddressConflict, "10.0.0.5 belongs to aa:bb"), Leased("10.0.0.5"), gives},
			want:   want{"Reconciling", "eth0: " + MAC1 + ": 10.0.0.5 belongs to aa:bb", Reported(Addressed("10.0.0.5"), routed)},
		},
		"OwnedByAnother": {
			reason: "The last address is kept with reason OwnedByAnother, because the owner may be the replaced KeaReservation",
			nc:     []MachineOption{stale},
			child:  []ReservationOption{Unready(v1alpha1.ReasonOwnedByAnother, "it is marked as KeaReservation ns/old"), gives},
			want:   want{"Reconciling", "eth0: " + MAC1 + ": it is marked as KeaReservation ns/old", Reported(Addressed("10.0.0.5"), routed)},
		},
		"OtherLease": {
			reason: "The leased address is reported until the machine gets the reserved address",
			nc:     []MachineOption{stale},
			child:  []ReservationOption{WithAddress, Leased("10.0.0.7"), gives},
			want: want{
				"Ready", "reserved in Kea: 1 of 1; eth0: the leased address 10.0.0.7 differs from the reserved address 10.0.0.5: see the KeaReservation's LeaseConfirmed condition",
				Reported(Addressed("10.0.0.7"), routed),
			},
		},
		"SubnetGone": {
			reason: "The last address is kept while Kea lacks the subnet, because the subnet may return",
			nc:     []MachineOption{stale},
			child:  []ReservationOption{Unready(v1alpha1.ReasonSubnetNotFound, "Kea has no subnet 10.0.0.0/24")},
			want:   want{"Reconciling", "eth0: " + MAC1 + ": Kea has no subnet 10.0.0.0/24", Reported(Addressed("10.0.0.5"), routed)},
		},
		"IgnoredByKea": {
			reason: "The last address is kept, but not reported as reserved, if Kea ignores the reservation",
			nc:     []MachineOption{stale},
			child:  []ReservationOption{WithAddress, gives, Unready(v1alpha1.ReasonIgnoredByKea, "reservations-in-subnet is false")},
			want:   want{"Reconciling", "eth0: " + MAC1 + ": reservations-in-subnet is false", Reported(Addressed("10.0.0.5"), routed)},
		},
		"IgnoredByKeaFromTheStart": {
			reason: "An address that Kea never served is not reported",
			child:  []ReservationOption{WithAddress, gives, Unready(v1alpha1.ReasonIgnoredByKea, "reservations-in-subnet is false")},
			want:   want{"Reconciling", "eth0: " + MAC1 + ": reservations-in-subnet is false", Reported(routed)},
		},
		"OpaqueOption": {
			reason: "The address is reported as reserved even if an opaque option blocks an update",
			nc:     []MachineOption{stale},
			child:  []ReservationOption{WithAddress, gives, Unready(v1alpha1.ReasonOpaqueOption, "option 43 would be erased")},
			want: want{
				"Reconciling", "reserved in Kea: 1 of 1; eth0: " + MAC1 + ": option 43 would be erased",
				Reported(Addressed("10.0.0.5"), Confirmed, routed),
			},
		},
		"Refused": {
			reason: "After a refused update, the address that Kea has reserved is reported",
			nc:     []MachineOption{WithStatus(Reported(Addressed("10.0.0.4"), Confirmed, routed))},
			child:  []ReservationOption{WithAddress, gives, Unready(v1alpha1.ReasonRefused, "Kea refused it")},
			want: want{
				"Reconciling", "reserved in Kea: 1 of 1; eth0: " + MAC1 + ": Kea refused it",
				Reported(Addressed("10.0.0.5"), Confirmed, routed),
			},
		},
		"RefusedAndGone": {
			reason: "The address is cleared if Kea refused the write and has no reservation",
			nc:     []MachineOption{stale},
			child:  []ReservationOption{Unready(v1alpha1.ReasonRefused, "Kea refused it")},
			want:   want{"Reconciling", "eth0: " + MAC1 + ": Kea refused it", Reported()},
		},
		"RefusedUnsynced": {
			reason: "The address of a refused KeaReservation that is not synced is not reported as reserved",
			nc:     []MachineOption{stale},
			child: []ReservationOption{WithAddress, Unready(v1alpha1.ReasonRefused, "Kea refused it"), func(r *v1alpha1.KeaReservation) {
				r.SetConditions(xpv2.ReconcileError(errors.New("no")))
			}},
			want: want{
				"Reconciling", "eth0: " + MAC1 + ": KeaReservation vm-020000000001 is not synced: see its Synced condition",
				Reported(Addressed("10.0.0.5"), routed),
			},
		},
		"ReadyUnsynced": {
			reason: "A sync error of a ready KeaReservation does not change the status",
			nc:     []MachineOption{stale},
			child: []ReservationOption{WithAddress, gives, func(r *v1alpha1.KeaReservation) {
				r.SetConditions(xpv2.ReconcileError(errors.New("no")))
			}},
			want: want{"Ready", "reserved in Kea: 1 of 1", Reported(Addressed("10.0.0.5"), Confirmed, routed)},
		},
		"Unsynced": {
			reason: "The last address is kept, but not reported as reserved, while Kea is unreachable",
			nc:     []MachineOption{stale},
			child:  []ReservationOption{unsynced},
			want: want{
				"Reconciling", "eth0: " + MAC1 + ": KeaReservation vm-020000000001 is not synced: see its Synced condition",
				Reported(Addressed("10.0.0.5"), routed),
			},
		},
		"NotLookedAt": {
			reason: "The address that kea-operator reported is kept until the new KeaReservation has a status",
			nc:     []MachineOption{stale},
			want: want{
				"Reconciling", "eth0: " + MAC1 + " is waiting for its reservation to be created",
				Reported(Addressed("10.0.0.5"), routed),
			},
		},
		"OtherSubnet": {
			reason: "An address in the former network is kept until the new KeaReservation has a status",
			nc:     []MachineOption{WithStatus(Reported(Addressed("10.9.0.5"), Confirmed, routed, inSubnet("10.9.0.0/24")))},
			want:   want{"Reconciling", "eth0: " + MAC1 + " is waiting for its reservation to be created", Reported(Addressed("10.9.0.5"), routed, inSubnet("10.9.0.0/24"))},
		},
		"OtherSubnetLeft": {
			reason: "An address in the former network is cleared once the new KeaReservation waits for a lease",
			nc:     []MachineOption{WithStatus(Reported(Addressed("10.9.0.5"), Confirmed, routed, inSubnet("10.9.0.0/24")))},
			child:  []ReservationOption{Waiting},
			want:   want{"Reconciling", "eth0: " + MAC1 + " is waiting for a DHCP lease", Reported()},
		},
		"Recreated": {
			reason: "The status does not change while a KeaReservation that a user deleted is recreated",
			nc:     []MachineOption{stale},
			child:  []ReservationOption{WithAddress, gives, Terminating},
			want:   want{"Ready", "reserved in Kea: 1 of 1", Reported(Addressed("10.0.0.5"), Confirmed, routed)},
		},
		"Wider": {
			reason:   "The address is kept when its network becomes wider",
			nc:       []MachineOption{stale},
			networks: []vitistack.NetworkNamespace{Network("net", "10.0.0.0/23", 0)},
			child:    []ReservationOption{WithAddress, gives},
			want:     want{"Ready", "reserved in Kea: 1 of 1", Reported(Addressed("10.0.0.5"), Confirmed, routed, inSubnet("10.0.0.0/23"))},
		},
		"WiderUnsynced": {
			reason:   "The address is kept when its network becomes wider while Kea is unreachable",
			nc:       []MachineOption{stale},
			networks: []vitistack.NetworkNamespace{Network("net", "10.0.0.0/23", 0)},
			child:    []ReservationOption{unsynced},
			want: want{
				"Reconciling", "eth0: " + MAC1 + ": KeaReservation vm-020000000001 is not synced: see its Synced condition",
				Reported(Addressed("10.0.0.5"), routed, inSubnet("10.0.0.0/23")),
			},
		},
		"CannotApply": {
			reason: "A failure to apply the KeaReservation is reported",
			none:   true,
			failed: errors.New("cannot apply KeaReservation vm-020000000001: forbidden"),
			want:   want{"Reconciling", "eth0: cannot apply KeaReservation vm-020000000001: forbidden", Reported()},
		},
		"NetworkGone": {
			reason:   "The reserved address is reported even while the NetworkNamespace is missing",
			nc:       []MachineOption{stale},
			networks: []vitistack.NetworkNamespace{},
			child:    []ReservationOption{WithAddress, gives},
			want: want{
				"Reconciling", "reserved in Kea: 1 of 1; waiting for a NetworkNamespace in namespace ns",
				Reported(Addressed("10.0.0.5"), Confirmed, routed),
			},
		},
		"Moving": {
			reason:   "The address in the old subnet is reported until there is one in the new subnet",
			nc:       []MachineOption{stale},
			networks: []vitistack.NetworkNamespace{Network("net", "10.1.0.0/24", 0)},
			child:    []ReservationOption{WithAddress, gives},
			want: want{
				"Reconciling", "reserved in Kea: 1 of 1; eth0: " + MAC1 + " is waiting for its reservation to be created",
				Reported(Addressed("10.0.0.5"), Confirmed, routed),
			},
		},
		"MovingWithHostBits": {
			reason:   "During a move, the old prefix is reported with its host bits unchanged",
			nc:       []MachineOption{WithStatus(Reported(Addressed("10.0.0.5"), inSubnet("10.0.0.7/24")))},
			networks: []vitistack.NetworkNamespace{Network("net", "10.1.0.0/24", 0)},
			child:    []ReservationOption{WithAddress},
			want: want{
				"Reconciling", "reserved in Kea: 1 of 1; eth0: " + MAC1 + " is waiting for its reservation to be created",
				Reported(Addressed("10.0.0.5"), Confirmed, inSubnet("10.0.0.7/24")),
			},
		},
		"MovingWithoutAddress": {
			reason:   "No address is reported for a KeaReservation that never had an address",
			networks: []vitistack.NetworkNamespace{Network("net", "10.1.0.0/24", 0)},
			child:    []ReservationOption{Waiting},
			want:     want{"Reconciling", "eth0: " + MAC1 + " is waiting for its reservation to be created", Reported(inSubnet("10.1.0.0/24"))},
		},
		"MovingInUse": {
			reason:   "During a move, a leased address without a reservation is still reported",
			networks: []vitistack.NetworkNamespace{Network("net", "10.1.0.0/24", 0)},
			child:    []ReservationOption{Unready(v1alpha1.ReasonAddressConflict, "10.0.0.5 belongs to aa:bb"), Leased("10.0.0.5")},
			want:     want{"Reconciling", "eth0: " + MAC1 + " is waiting for its reservation to be created", Reported(Addressed("10.0.0.5"))},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if tc.networks == nil {
				tc.networks = networks
			}
			vm := Machine("vm", []string{MAC1}, tc.nc...)
			s := &expand.Situation{Machine: vm, Networks: tc.networks}
			if !tc.none {
				child := Reservation(vm, here, MAC1, tc.child...)
				s.Named = Named(child)
				s.Owned = []expand.Child{child}
			}
			got := statusOf(planned(s, tc.failed), "", Epoch)
			if diff := cmp.Diff(tc.want, want{got.Phase, got.Message, got.NetworkInterfaces[0]}, cmp.AllowUnexported(want{})); diff != "" {
				t.Errorf("\n%s\nstatusOf(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestStatusOf(t *testing.T) {
	networks := []vitistack.NetworkNamespace{Network("net", "10.0.0.0/24", 0)}
	later := Epoch.Add(time.Hour)
	ready := func(status metav1.ConditionStatus, reason, message string, since time.Time) metav1.Condition {
		return metav1.Condition{
			Type:               "Ready",
			Status:             status,
			Reason:             reason,
			Message:            message,
			ObservedGeneration: 3,
			LastTransitionTime: metav1.NewTime(since),
		}
	}
	generation := func(nc *vitistack.NetworkConfiguration) { nc.Generation = 3 }
	foreign := metav1.Condition{Type: "Attached", Status: "True", Reason: "Other"}

	type want struct {
		phase, status, message string
		created                time.Time
		conditions             []metav1.Condition
		interfaces             int
	}
	cases := map[string]struct {
		reason string
		nc     *vitistack.NetworkConfiguration
		want   want
	}{
		"NothingToDo": {
			reason: "A machine without interfaces is Ready",
			nc:     Machine("vm", nil, generation),
			want: want{
				phase:      "Ready",
				status:     "Success",
				message:    "no network interfaces, nothing to reserve",
				created:    later,
				conditions: []metav1.Condition{ready("True", "Configured", "no network interfaces, nothing to reserve", later)},
			},
		},
		"NoMAC": {
			reason: "An interface without a MAC address causes phase Reconciling",
			nc:     Machine("vm", []string{""}, generation),
			want: want{
				phase:      "Reconciling",
				status:     "InProgress",
				message:    "eth0: waiting for macAddress to be set",
				created:    later,
				interfaces: 1,
				conditions: []metav1.Condition{ready("False", "Reconciling", "eth0: waiting for macAddress to be set", later)},
			},
		},
		"Unchanged": {
			reason: "Timestamps and other controllers' conditions are preserved when nothing changes",
			nc: Machine("vm", nil, generation, func(nc *vitistack.NetworkConfiguration) {
				nc.Status.Created = metav1.NewTime(Epoch)
				nc.Status.Conditions = []metav1.Condition{foreign, ready("True", "Configured", "no network interfaces, nothing to reserve", Epoch)}
			}),
			want: want{
				phase:      "Ready",
				status:     "Success",
				message:    "no network interfaces, nothing to reserve",
				created:    Epoch,
				conditions: []metav1.Condition{foreign, ready("True", "Configured", "no network interfaces, nothing to reserve", Epoch)},
			},
		},
		"InvalidMAC": {
			reason: "An invalid MAC address causes phase Error, and every interface is still listed",
			nc:     Machine("vm", []string{"nonsense", ""}, generation),
			want: want{
				phase:      "Error",
				status:     "Failed",
				created:    later,
				interfaces: 2,
				message:    `eth0: cannot read "nonsense" as a hardware address: write six bytes in hexadecimal, as in 00:02:12:34:56:78; eth1: waiting for macAddress to be set`,
				conditions: []metav1.Condition{ready("False", "Error",
					`eth0: cannot read "nonsense" as a hardware address: write six bytes in hexadecimal, as in 00:02:12:34:56:78; eth1: waiting for macAddress to be set`, later)},
			},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			s := &expand.Situation{Machine: tc.nc, Networks: networks}
			st := statusOf(planned(s, nil), "", later)
			got := want{
				phase:      st.Phase,
				status:     st.Status,
				message:    st.Message,
				created:    st.Created.UTC(),
				conditions: st.Conditions,
				interfaces: len(st.NetworkInterfaces),
			}
			if diff := cmp.Diff(tc.want, got, cmp.AllowUnexported(want{})); diff != "" {
				t.Errorf("\n%s\nstatusOf(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestStatusOfDuplicates checks that a blocked machine never reports the address of the other
// machine with its hardware address, and keeps an address of its own.
func TestStatusOfDuplicates(t *testing.T) {
	here := At("10.0.0.0/24")
	other := Machine("other", []string{MAC1}, Created("ns", -5))
	otherHasAddress := []expand.OtherChild{{Child: Reservation(other, here, MAC1, WithAddress), Owner: other}}
	refused := []ReservationOption{Unready(v1alpha1.ReasonOwnedByAnother, "it is marked as KeaReservation ns/other"), Leased("10.0.0.5")}
	for name, tc := range map[string]struct {
		reason string
		shows  []vitistack.NetworkConfigurationInterface
		others []expand.OtherChild
		child  []ReservationOption
		want   []string
	}{
		"Blocked":       {"A blocked machine without an address reports no address.", nil, otherHasAddress, nil, nil},
		"BlockedShown":  {"A blocked machine keeps the address that it already reports.", []vitistack.NetworkConfigurationInterface{Reported(Addressed("10.0.0.6"))}, otherHasAddress, nil, []string{"10.0.0.6"}},
		"Yielding":      {"A yielding machine does not report the other machine's lease.", nil, otherHasAddress, refused, nil},
		"SameKea":       {"The other machine's lease is not reported if two provider configurations connect to the same Kea.", nil, nil, refused, nil},
		"SameKeaShown":  {"A machine keeps its own address if another provider configuration's machine owns the reservation.", []vitistack.NetworkConfigurationInterface{Reported(Addressed("10.0.0.6"))}, nil, refused, []string{"10.0.0.6"}},
		"SameKeaHolder": {"The machine that owns the reservation reports the reserved address.", nil, nil, []ReservationOption{WithAddress, Leased("10.0.0.5")}, []string{"10.0.0.5"}},
	} {
		t.Run(name, func(t *testing.T) {
			vm := Machine("vm", []string{MAC1}, WithStatus(tc.shows...))
			s := &expand.Situation{
				Machine:  vm,
				Networks: []vitistack.NetworkNamespace{Network("net", "10.0.0.0/24", 0)},
				Others:   tc.others,
				Rivals:   []expand.Rival{{Machine: other, Assignment: expand.Assignment{Ours: true, Target: At("10.0.0.0/24")}}},
			}
			if tc.others == nil {
				s.Rivals[0].Assignment.Target.Config = ClusterConfig("alias")
			}
			if tc.child != nil {
				s.Owned = []expand.Child{Reservation(vm, here, MAC1, tc.child...)}
			}
			got := statusOf(planned(s, nil), "", Epoch).NetworkInterfaces[0].IPv4Addresses
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\nipv4Addresses: -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestMessageOf(t *testing.T) {
	many := []string{"1", "2", "3", "4", "5", "6", "7", "8", "9", "10"}
	want := "reserved in Kea: 2 of 12; 1; 2; 3; 4; 5; 6; 7; 8; and 2 more"
	if diff := cmp.Diff(want, messageOf(many, 2, 12)); diff != "" {
		t.Errorf("A message has room for so much\nmessageOf(...): -want, +got:\n%s", diff)
	}
}

// planned returns the plan of a machine with one attachment. failed is the error for MAC1, or nil.
func planned(s *expand.Situation, failed error) []*familyPlan {
	p := expand.Policy{Config: ClusterConfig("default")}.Decide(s)
	return []*familyPlan{{AttachmentPlan: p, situation: s, failed: failures{kea.HWAddress(MAC1): failed}, err: failed}}
}
