// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"context"
	"fmt"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/compose"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/mirror"
	"github.com/vitistack/provider-kea/internal/vitistack"
)

// situationOf reads the situation of a NetworkConfiguration from the caches. The objects in the
// result must not be modified.
func (r *reconciler) situationOf(ctx context.Context, nc *vitistack.NetworkConfiguration, networks networksOf) (*compose.Situation, error) {
	return r.policy.SituationOf(caches{r, ctx, networks}, nc)
}

// caches is the compose.Source of one reconcile.
type caches struct {
	r        *reconciler
	ctx      context.Context
	networks networksOf
}

func (c caches) Networks(namespace string) ([]vitistack.NetworkNamespace, error) {
	return c.networks.in(c.ctx, namespace)
}

func (c caches) Machine(namespace, name string) (*vitistack.NetworkConfiguration, error) {
	nc := &vitistack.NetworkConfiguration{}
	switch err := c.r.vitistack.Get(c.ctx, client.ObjectKey{Namespace: namespace, Name: name}, nc, client.UnsafeDisableDeepCopy); {
	case kerrors.IsNotFound(err):
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("cannot get NetworkConfiguration %s/%s: %w", namespace, name, err)
	}
	return nc, nil
}

func (c caches) Reservation(namespace, name string) (*v1alpha1.KeaReservation, error) {
	observed := &v1alpha1.KeaReservation{}
	switch err := c.r.kube.Get(c.ctx, client.ObjectKey{Namespace: namespace, Name: name}, observed, client.UnsafeDisableDeepCopy); {
	case kerrors.IsNotFound(err):
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("cannot get KeaReservation %s: %w", name, err)
	}
	return observed, nil
}

func (c caches) MachinesWith(mac kea.Identifier) []*vitistack.NetworkConfiguration {
	return c.r.machines.withMAC(mac)
}

func (c caches) ReservationsWith(mac kea.Identifier) []*v1alpha1.KeaReservation {
	return c.r.reservations.With(mirror.DeviceTopic(mac))
}

func (c caches) ControlledBy(nc *vitistack.NetworkConfiguration) []*v1alpha1.KeaReservation {
	return c.r.reservations.ControlledBy(nc.Namespace, nc.UID)
}

func (c caches) MarkedBy(at *compose.Target, mac kea.Identifier) string { return c.r.markedBy(at, mac) }

// networksOf memoizes the NetworkNamespaces of each namespace for one reconcile.
type networksOf struct {
	reader client.Reader
	known  map[string][]vitistack.NetworkNamespace
}

func newNetworksOf(reader client.Reader) networksOf {
	return networksOf{reader: reader, known: map[string][]vitistack.NetworkNamespace{}}
}

func (n networksOf) in(ctx context.Context, namespace string) ([]vitistack.NetworkNamespace, error) {
	if known, ok := n.known[namespace]; ok {
		return known, nil
	}
	l := &vitistack.NetworkNamespaceList{}
	if err := n.reader.List(ctx, l, client.InNamespace(namespace), client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("cannot list NetworkNamespaces: %w", err)
	}
	n.known[namespace] = l.Items
	return l.Items, nil
}
