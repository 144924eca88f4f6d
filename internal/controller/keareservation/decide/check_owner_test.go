// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

func TestDecideOwner(t *testing.T) {
	t.Parallel()
	const vm02Text = "belongs to KeaReservation other/vm02"
	sibling := ownership.Owner{Cluster: me.Cluster, Resource: "ns/vm03"}
	blocked := func(message string, servers ...string) plan {
		return plan{State: decide.OwnedByAnother, Message: message, Address: "10.123.0.50", Servers: servers}
	}
	runDecide(t, map[string]decideCase{
		"Other": {
			reason:  "A reservation with another resource's marker is not changed.",
			views:   []decide.View{view("memory@kea1", has(host(ip(51), ownedBy(vm02))))},
			desired: desiredAt(ip(50)),
			want:    blocked("the reservation of 00:02:12:34:56:78 in 10.123.0.0/24 "+vm02Text, "kea1 OwnedByAnother"),
		},
		"Sibling": {
			reason:  "A reservation owned by another resource in the same namespace is reported as OwnedBySibling.",
			views:   []decide.View{view("memory@kea1", has(host(ip(51), ownedBy(sibling))))},
			desired: desiredAt(ip(50)),
			want: plan{
				State:   decide.OwnedBySibling,
				Message: "the reservation of 00:02:12:34:56:78 in 10.123.0.0/24 belongs to KeaReservation " + sibling.Resource,
				Address: "10.123.0.50",
				Servers: []string{"kea1 OwnedBySibling"},
			},
		},
		"Inherited": {
			reason: "A reservation inherited from a deleted resource is taken over with its address, even if spec.access forbids takeover.",
			views:  []decide.View{view("memory@kea1", has(host(ip(51), ownedBy(sibling))))},
			desired: desiredAt(none, func(i *decide.Desired) {
				i.Grant = ownership.Grant{Limited: true, Rules: []ownership.Rule{{}}, Inherits: []string{sibling.Resource}}
			}),
			want: plan{
				State:   decide.Pending,
				Message: "the ownership marker is missing or differs",
				Address: "10.123.0.51",
				Steps:   []string{"update memory@kea1 10.123.0.51"},
				Servers: []string{"kea1 Pending"},
			},
		},
		"OtherCluster": {
			reason:  "A resource with the same name in another cluster is another owner, and the message does not name that resource.",
			views:   []decide.View{view("memory@kea1", has(host(ip(50), ownedBy(ownership.Owner{Cluster: "c2", Resource: me.Resource}))))},
			desired: desiredAt(ip(50)),
			want: blocked("the reservation of 00:02:12:34:56:78 in 10.123.0.0/24 belongs to a KeaReservation of another cluster",
				"kea1 OwnedByAnother"),
		},
		"Unreadable": {
			reason: "An unreadable marker is treated as an unknown owner.",
			views: []decide.View{view("memory@kea1", has(host(ip(50), func(r *kea.Reservation) {
				r.UserContext = map[string]any{"crossplane": "?"}
			})))},
			desired: desiredAt(ip(50)),
			want: blocked("the reservation of 00:02:12:34:56:78 in 10.123.0.0/24 belongs to an owner this provider does not know",
				"kea1 OwnedByAnother"),
		},
		"Adopted": {
			reason:  "The adopt annotation takes over another resource's reservation.",
			views:   []decide.View{view("memory@kea1", has(host(ip(50), ownedBy(vm02))))},
			desired: desiredAt(ip(50), adopt),
			want: plan{
				State:   decide.Pending,
				Message: "the ownership marker is missing or differs",
				Address: "10.123.0.50",
				Steps:   []string{"update memory@kea1 10.123.0.50"},
				Servers: []string{"kea1 Pending"},
			},
		},
		"UnreadableAdopted": {
			reason: "The adopt annotation takes over a reservation with an unreadable marker.",
			views: []decide.View{view("memory@kea1", has(host(ip(50), func(r *kea.Reservation) {
				r.UserContext = map[string]any{"crossplane": "?"}
			})))},
			desired: desiredAt(ip(50), adopt),
			want: plan{
				State:   decide.Pending,
				Message: "the ownership marker is missing or differs",
				Address: "10.123.0.50",
				Steps:   []string{"update memory@kea1 10.123.0.50"},
				Servers: []string{"kea1 Pending"},
			},
		},
		"FormerCluster": {
			reason:  "A marker with the resource's name and a former UID of the cluster counts as the resource's own.",
			views:   []decide.View{view("memory@kea1", has(host(ip(51), ownedBy(ownership.Owner{Cluster: "c0", Resource: me.Resource}))))},
			desired: desiredAt(ip(50), withFormerClusters("c0")),
			want: plan{
				State:   decide.Pending,
				Message: "ip-address 10.123.0.51, wanted 10.123.0.50; the ownership marker is missing or differs",
				Address: "10.123.0.50",
				Steps:   []string{"update memory@kea1 10.123.0.50"},
				Servers: []string{"kea1 Pending"},
			},
		},
		"OtherOfFormerCluster": {
			reason:  "A marker with a former UID of the cluster and another resource's name belongs to another owner.",
			views:   []decide.View{view("memory@kea1", has(host(ip(50), ownedBy(ownership.Owner{Cluster: "c0", Resource: vm02.Resource}))))},
			desired: desiredAt(ip(50), withFormerClusters("c0")),
			want: blocked("the reservation of 00:02:12:34:56:78 in 10.123.0.0/24 belongs to a KeaReservation of another cluster",
				"kea1 OwnedByAnother"),
		},
		"OtherThanFormerCluster": {
			reason:  "A marker with a cluster UID that is not listed as a former UID belongs to another owner.",
			views:   []decide.View{view("memory@kea1", has(host(ip(50), ownedBy(ownership.Owner{Cluster: "c2", Resource: me.Resource}))))},
			desired: desiredAt(ip(50), withFormerClusters("c0")),
			want: blocked("the reservation of 00:02:12:34:56:78 in 10.123.0.0/24 belongs to a KeaReservation of another cluster",
				"kea1 OwnedByAnother"),
		},
		"OnOneOfTwo": {
			reason:  "Another owner on one server blocks the write on all servers, and the message names that server.",
			views:   []decide.View{view("memory@kea1"), view("memory@kea2", has(host(ip(50), ownedBy(vm02))))},
			desired: desiredAt(ip(50)),
			want:    blocked("on server kea2: the reservation of 00:02:12:34:56:78 in 10.123.0.0/24 "+vm02Text, "kea1 Pending", "kea2 OwnedByAnother"),
		},
		"InCopy": {
			reason: "A copy in memory that another resource owns is not removed.",
			views: []decide.View{
				view("database@kea1", has(host(ip(50), ownedBy(me)))), view("memory@kea1", notPrimary, has(host(ip(50), ownedBy(vm02)))),
			},
			desired: desiredAt(ip(50)),
			want:    blocked("the reservation of 00:02:12:34:56:78 in 10.123.0.0/24 "+vm02Text, "kea1 OwnedByAnother"),
		},
	})
}
