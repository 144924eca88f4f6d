// SPDX-License-Identifier: Apache-2.0

package importer

import (
	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/cli/manifest"
	"github.com/vitistack/provider-kea/internal/controller/convert"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// A reservationKind turns the common form of a spec into a KeaReservation or a KeaReservation6.
type reservationKind struct {
	name string
	// validate applies the API server's rules.
	validate func(convert.ReservationSpec) error
	resource func(convert.ReservationSpec) lifecycle.Resource
	// add adds a manifest to the importer's result.
	add func(im *importer, name string, spec convert.ReservationSpec)
}

var reservationKinds = [...]reservationKind{
	kea.DHCPv4: {
		name:     v1alpha1.KeaReservationKind,
		validate: func(s convert.ReservationSpec) error { return manifest.ValidateParameters(s.KeaReservationParameters) },
		resource: func(s convert.ReservationSpec) lifecycle.Resource {
			return &v1alpha1.KeaReservation{Spec: v1alpha1.KeaReservationSpec{ForProvider: s.KeaReservationParameters}}
		},
		add: func(im *importer, name string, s convert.ReservationSpec) {
			im.result.Reservations = append(im.result.Reservations, newManifest(im.Options, v1alpha1.KeaReservationKind, name, s.KeaReservationParameters))
		},
	},
	kea.DHCPv6: {
		name:     v1alpha1.KeaReservation6Kind,
		validate: func(s convert.ReservationSpec) error { return manifest.ValidateParameters(s.Parameters6()) },
		resource: func(s convert.ReservationSpec) lifecycle.Resource {
			return &v1alpha1.KeaReservation6{Spec: v1alpha1.KeaReservation6Spec{ForProvider: s.Parameters6()}}
		},
		add: func(im *importer, name string, s convert.ReservationSpec) {
			im.result.Reservations6 = append(im.result.Reservations6, newManifest(im.Options, v1alpha1.KeaReservation6Kind, name, s.Parameters6()))
		},
	},
}

// kind returns the kind of the reservations on the importer's servers.
func (im *importer) kind() *reservationKind { return &reservationKinds[im.set.Family()] }
