// SPDX-License-Identifier: Apache-2.0

package apifaults

import (
	"net/netip"
	"strings"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keareservation"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/ownership"
)

const mac = "00:02:12:34:56:78"

var reservations = kind{
	name:          v1alpha1.KeaReservationKind,
	newList:       func() resource.ManagedList { return &v1alpha1.KeaReservationList{} },
	newController: controllerOf(keareservation.V4),
	commandPrefix: "reservation-",
	owned:         ownedReservations,
	scripts:       reservationScripts(),
}

func reservationScripts() []script {
	return []script{{
		name:  "Create",
		what:  "A reservation is created.",
		act:   reserve("a", address("10.123.0.50")),
		want:  "ns/a 10.123.0.50",
		ready: v1alpha1.ReasonReserved,
	}, {
		name:   "Pin",
		what:   "A leased address is pinned.",
		before: lease("10.123.0.50"),
		act:    reserve("a"),
		want:   "ns/a 10.123.0.50",
		ready:  v1alpha1.ReasonReserved,
	}, {
		name:   "Expected",
		what:   "A NetworkConfiguration creates the resource with the leased address.",
		before: lease("10.123.0.50"),
		act:    reserve("a", withExpectedAddress("10.123.0.50")),
		want:   "ns/a 10.123.0.50",
		ready:  v1alpha1.ReasonReserved,
	}, {
		name:   "ExpectedAnother",
		what:   "The device has leased a different address in the meantime.",
		before: lease("10.123.0.51"),
		act:    reserve("a", withExpectedAddress("10.123.0.50")),
		want:   "ns/a 10.123.0.51",
		ready:  v1alpha1.ReasonReserved,
	}, {
		name:   "Adopt",
		what:   "An unowned reservation is adopted.",
		before: reserveByHand,
		act:    reserve("a", withExternalName),
		want:   "ns/a 10.123.0.60 by-hand",
		ready:  v1alpha1.ReasonReserved,
	}, {
		name:   "AdoptAndRemove",
		what:   "An adopted hostname is removed from the spec, and stays removed when Kea loads its file.",
		before: reserveByHand,
		act: steps(
			reserve("a", withExternalName, hostname(new("by-hand"))), awaitRecovery,
			update(hostname(nil)), awaitRecovery,
			restartKeas,
		),
		want:  "ns/a 10.123.0.60",
		ready: v1alpha1.ReasonReserved,
	}, {
		name:  "AlreadyExists",
		what:  "The first write of a resource without an external name finds an unowned reservation.",
		act:   steps(reserveByHand, reserve("a", address("10.123.0.60"))),
		ready: v1alpha1.ReasonAlreadyExists,
		never: "reservation-update",
	}, {
		name:   "AdoptAnnotated",
		what:   "The adopt annotation changes the address of an unowned reservation.",
		before: reserveByHand,
		act:    reserve("a", address("10.123.0.50"), withAdoptAnnotation),
		want:   "ns/a 10.123.0.50 by-hand",
		ready:  v1alpha1.ReasonReserved,
	}, {
		name:   "Update",
		what:   "The hostname changes.",
		before: reserve("a", address("10.123.0.50")),
		act:    update(hostname(new("b"))),
		want:   "ns/a 10.123.0.50 b",
		ready:  v1alpha1.ReasonReserved,
	}, {
		name:   "MoveAddress",
		what:   "The address changes.",
		before: reserve("a", address("10.123.0.50")),
		act:    update(address("10.123.0.51")),
		want:   "ns/a 10.123.0.51",
		ready:  v1alpha1.ReasonReserved,
	}, {
		name:   "Refusal",
		what:   "Kea refuses a new option, and keeps the reservation.",
		before: reserve("a", address("10.123.0.50")),
		act:    update(withRefusedOptions),
		want:   "ns/a 10.123.0.50",
		ready:  v1alpha1.ReasonRefused,
	}, {
		name:   "Rename",
		what:   "The resource is deleted, and a new resource without an address inherits the reservation.",
		before: reserve("a", address("10.123.0.50")),
		act:    steps(deleteA, reserve("b")),
		want:   "ns/b 10.123.0.50",
		ready:  v1alpha1.ReasonReserved,
		never:  "reservation-del",
	}, {
		name:   "RenameAndDelete",
		what:   "The new resource is deleted 10 s after a rename.",
		before: reserve("a", address("10.123.0.50")),
		act:    steps(deleteA, reserve("b"), settle, deleteB),
	}, {
		name:   "Delete",
		what:   "The reservation is deleted.",
		before: reserve("a", address("10.123.0.50")),
		act:    deleteA,
	}, {
		name:    "CatchUp",
		what:    "A server returns after missing an update.",
		servers: 2,
		before:  steps(reserve("a", address("10.123.0.50")), whileKea2IsDown(update(address("10.123.0.51")))),
		act:     kea2Returns,
		want:    "ns/a 10.123.0.51",
		ready:   v1alpha1.ReasonReserved,
	}}
}

// ownedReservations describes reservations by owner, address and hostname.
func ownedReservations(fx *fixture, server int) (out []string) {
	for _, r := range fx.keas[server].Reservations(kea.TargetMemory) {
		if owner, _ := ownership.MarkOf(r.UserContext); owner.Cluster == cluster {
			words := []string{owner.Resource}
			for _, a := range r.Addresses() {
				words = append(words, a.String())
			}
			for _, prefix := range r.DelegatedPrefixes() {
				words = append(words, prefix.String())
			}
			out = append(out, strings.TrimSpace(strings.Join(append(words, r.Hostname), " ")))
		}
	}
	return out
}

// reserve returns a step that creates a KeaReservation or a KeaReservation6, depending on the fixture.
func reserve(name string, changes ...func(resource.Managed)) func(*fixture) {
	return func(fx *fixture) {
		var mg resource.ModernManaged = &v1alpha1.KeaReservation{
			Spec: v1alpha1.KeaReservationSpec{ForProvider: v1alpha1.KeaReservationParameters{Subnet: "10.123.0.0/24", HWAddress: mac}},
		}
		if fx.kind.family == kea.DHCPv6 {
			mg = &v1alpha1.KeaReservation6{
				Spec: v1alpha1.KeaReservation6Spec{ForProvider: v1alpha1.KeaReservation6Parameters{
					Subnet:    "2001:db8:123::/64",
					HWAddress: mac,
				}},
			}
		}
		for _, change := range changes {
			change(mg)
		}
		fx.create(name, mg)
	}
}

func address(a string) func(resource.Managed) {
	return func(mg resource.Managed) {
		r := keareservation.Parse(mg.(lifecycle.Resource))
		r.SetAddresses([]netip.Addr{ip(inFamily(r.Family, a))})
	}
}

func hostname(name *string) func(resource.Managed) {
	return func(mg resource.Managed) {
		switch mg := mg.(type) {
		case *v1alpha1.KeaReservation:
			mg.Spec.ForProvider.Hostname = name
		case *v1alpha1.KeaReservation6:
			mg.Spec.ForProvider.Hostname = name
		}
	}
}

func withRefusedOptions(mg resource.Managed) {
	switch mg := mg.(type) {
	case *v1alpha1.KeaReservation:
		mg.Spec.ForProvider.OptionData = refusedOptions
	case *v1alpha1.KeaReservation6:
		mg.Spec.ForProvider.OptionData = []v1alpha1.OptionData6{v1alpha1.OptionData6(refusedOptions[0])}
	}
}

// withExpectedAddress sets the fields that the NetworkConfiguration controller sets when it creates
// the resource for a device with a lease.
func withExpectedAddress(a string) func(resource.Managed) {
	return func(mg resource.Managed) {
		address(a)(mg)
		mg.SetFinalizers([]string{managed.FinalizerName})
		meta.SetExternalName(mg, mac)
		meta.SetExternalCreatePending(mg, time.Now())
		inSpec := keareservation.Parse(mg.(lifecycle.Resource)).Addresses[0]
		meta.AddAnnotations(mg, map[string]string{v1alpha1.AnnotationKeyExpectedAddress: inSpec.String()})
	}
}

// lease returns a step that gives the device a lease of one hour on all servers.
func lease(a string) func(*fixture) { return leaseFor(a, time.Hour) }

func leaseFor(a string, lifetime time.Duration) func(*fixture) {
	return func(fx *fixture) {
		l := kea.Lease{
			HWAddress:     kea.HWAddress(mac),
			IPAddress:     fx.ip(a),
			SubnetID:      1,
			CLTT:          time.Now().Truncate(time.Second),
			ValidLifetime: lifetime,
		}
		if l.IPAddress.Is6() {
			l.DUID = "00:03:00:01:" + mac
		}
		for _, k := range fx.keas {
			k.AddLease(l)
		}
	}
}

// reserveByHand puts an unowned reservation for the device into each server's configuration file.
func reserveByHand(fx *fixture) {
	for _, k := range fx.keas {
		k.PutReservation(kea.TargetMemory, kea.Reservation{
			SubnetID:   1,
			Identifier: kea.HWAddress(mac),
			IPAddress:  fx.ip("10.123.0.60"),
			Hostname:   "by-hand",
		})
		k.KeepInFile()
	}
}
