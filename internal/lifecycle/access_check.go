// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"errors"
	"net/netip"

	"github.com/vitistack/provider-kea/internal/connection"
)

// An AccessCheck reports whether spec.access keeps a namespace's resources of a kind out of a subnet. Unlike a
// resource's status, it also covers a resource that is paused, or that does not exist yet.
type AccessCheck func(k ControllerKind, namespace string, config connection.Ref, subnet netip.Prefix) (refused bool, _ error)

// ErrRightsUnknown means that the labels of a namespace are not known yet.
var ErrRightsUnknown = errors.New("cannot check spec.access")

// Refuses calls the check. A nil check refuses nothing.
func (check AccessCheck) Refuses(k ControllerKind, namespace string, config connection.Ref, subnet netip.Prefix) (bool, error) {
	if check == nil {
		return false, nil
	}
	return check(k, namespace, config, subnet)
}
