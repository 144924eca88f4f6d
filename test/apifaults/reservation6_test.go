// SPDX-License-Identifier: Apache-2.0

package apifaults

import (
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keareservation"
	"github.com/vitistack/provider-kea/internal/kea"
)

// reservations6 runs the scripts of KeaReservation, whose steps adapt to the fixture's family, and
// an additional script for delegated prefixes.
var reservations6 = kind{
	name:          v1alpha1.KeaReservation6Kind,
	family:        kea.DHCPv6,
	newList:       func() resource.ManagedList { return &v1alpha1.KeaReservation6List{} },
	newController: controllerOf(keareservation.V6),
	commandPrefix: "reservation-",
	owned:         ownedReservations,
	scripts: append(reservationScripts(), script{
		name:   "RestorePrefix",
		what:   "Kea loses an adopted reservation with two addresses and a delegated prefix while the spec changes.",
		before: steps(reserveWithPrefix, reserve("a", withExternalName)),
		act:    steps(stopProvider, restartKeas, update(hostname(new("b")))),
		want:   "ns/a 10.123.0.61 10.123.0.60 2001:db8:9000::/56 without 2001:db8:9000::/64 b",
		ready:  v1alpha1.ReasonReserved,
	}),
}

// toDHCPv6 translates the addresses, the option and the derived subnet ID of the scripts.
var toDHCPv6 = strings.NewReplacer(
	"10.123.0.", "2001:db8:123::",
	prefix, "2001:db8:20::/64",
	"10.20.0.", "2001:db8:20::",
	"routers", "dns-servers",
	"169083008", "304489330",
)

// inFamily translates the DHCPv4 values in a text to a family.
func inFamily(f kea.Family, text string) string {
	if f == kea.DHCPv6 {
		return toDHCPv6.Replace(text)
	}
	return text
}

// reserveWithPrefix adds an unowned reservation that a restart of Kea loses.
func reserveWithPrefix(fx *fixture) {
	r := kea.Reservation{SubnetID: 1, Identifier: kea.HWAddress(mac)}
	r.SetAddresses(fx.ip("10.123.0.61"), fx.ip("10.123.0.60"))
	r.SetDelegatedPrefixes([]kea.DelegatedPrefix{{Prefix: "2001:db8:9000::/56", Excluded: "2001:db8:9000::/64"}})
	for _, k := range fx.keas {
		k.PutReservation(kea.TargetMemory, r)
	}
}

// stopProvider stops the provider, which loses its in-memory state. The fixture starts a new provider
// before the next reconcile.
func stopProvider(fx *fixture) { fx.provider.end() }

func restartKeas(fx *fixture) { restartAndClearFaults(fx.keas...) }
