// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"net/netip"

	"sigs.k8s.io/controller-runtime/pkg/client"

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

// AccessCheck returns a check that reads the manager's cache.
func (n *Namespaces) AccessCheck() AccessCheck { return accessCheck(n.cache, n.labelsOf) }

// accessCheck returns a check that reads caches. A missing provider configuration refuses nothing.
func accessCheck(cache client.Reader, labels labeler) AccessCheck {
	return func(k ControllerKind, namespace string, config connection.Ref, subnet netip.Prefix) (bool, error) {
		ctx := context.Background()
		pc, err := configOf(ctx, cache, config)
		if isConfigMissing(err) {
			return false, nil
		}
		if err != nil {
			return false, err
		}
		grant, err := labels.grantOf(ctx, k, pc, namespace)
		if err != nil {
			return false, fmt.Errorf("%w: %w", ErrRightsUnknown, err)
		}
		_, allowed := grant.Allows(subnet)
		return !allowed, nil
	}
}
