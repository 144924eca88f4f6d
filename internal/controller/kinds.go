// SPDX-License-Identifier: Apache-2.0

// Package controller lists the kinds of managed resource. Each kind is a package below this one.
package controller

import (
	"github.com/vitistack/provider-kea/internal/controller/keareservation"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// Kinds is the only list of kinds. Subnets come first, because Kea refuses a reservation in a subnet that it
// does not have.
var Kinds = lifecycle.Kinds{keasubnet.V4, keasubnet.V6, keareservation.V4, keareservation.V6}
