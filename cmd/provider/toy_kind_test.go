// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"context"
	"errors"

	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/charts"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kube/gate"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/imports"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// A KeaToy is a resource of a kind that only the tests have. It manages a host without an address in subnet 1,
// and borrows the fields of a KeaReservation.
type KeaToy struct {
	v1alpha1.KeaReservation `json:",inline"`
}

func (r *KeaToy) DeepCopyObject() runtime.Object { return &KeaToy{*r.DeepCopy()} }

type KeaToyList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []KeaToy `json:"items"`
}

func (l *KeaToyList) DeepCopyObject() runtime.Object {
	out := &KeaToyList{TypeMeta: l.TypeMeta, ListMeta: *l.DeepCopy()}
	for _, r := range l.Items {
		out.Items = append(out.Items, KeaToy{*r.DeepCopy()})
	}
	return out
}

var toyInfo = lifecycle.Info{
	Name:       "KeaToy",
	CRD:        gate.Managed(v1alpha1.SchemeGroupVersion.WithResource("keatoys").GroupResource()),
	Definition: bytes.ReplaceAll(bytes.ReplaceAll(charts.CRD(v1alpha1.KeaReservationGroupResource), []byte("KeaReservation"), []byte("KeaToy")), []byte("keareservation"), []byte("keatoy")),
	New:        func() lifecycle.Resource { return &KeaToy{} },
	NewList:    func() client.ObjectList { return &KeaToyList{} },

	Family: kea.DHCPv4,
	Object: lifecycle.Reservation,
}

type toyKind struct{}

func (toyKind) Info() *lifecycle.Info                                    { return &toyInfo }
func (toyKind) ExternalName(r lifecycle.Resource) (string, error)        { return r.GetName(), nil }
func (toyKind) Subnet(lifecycle.Resource) (kea.SubnetRef, error)         { return kea.SubnetRef{ID: 1}, nil }
func (toyKind) NewRestartHandler(*servers.Server) servers.RestartHandler { return toyRestartHandler{} }
func (toyKind) Forget(lifecycle.Resource, *servers.Set)                  {}
func (toyKind) Assume(lifecycle.Resource, lifecycle.Marked)              {}

func (toyKind) Check(context.Context, *imports.Source) ([]imports.Problem, error) { return nil, nil }

func (k toyKind) ExternalKey(r lifecycle.Resource) mirror.Topic {
	return mirror.DeviceTopic(k.Describe(r).Device)
}

func (k toyKind) Topics(r lifecycle.Resource) []mirror.Topic { return []mirror.Topic{k.ExternalKey(r)} }

func (toyKind) Past(lifecycle.Resource) lifecycle.CommonPast {
	return lifecycle.CommonPast{WriteStarted: true}
}

func (toyKind) Describe(r lifecycle.Resource) lifecycle.Object {
	return lifecycle.Object{Subnet: kea.SubnetRef{ID: 1}, SubnetID: 1, Device: kea.HWAddress(r.(*KeaToy).Spec.ForProvider.HWAddress)}
}

func (k toyKind) Stored(r lifecycle.Resource, m lifecycle.Marked) lifecycle.Resource {
	if k.Describe(r).Device == m.Device {
		return nil
	}
	stored := &KeaToy{}
	stored.Spec.ForProvider.HWAddress = m.Device.Value
	return stored
}

// toyHosts returns the hosts without an address on the first server.
func toyHosts(set *servers.Set) (out []kea.Reservation) {
	for _, h := range set.Mirror.AllHosts(set.All()[0].Name)[kea.TargetMemory] {
		if !h.IPAddress.IsValid() {
			out = append(out, h.Reservation())
		}
	}
	return out
}

func (k toyKind) Marked(_ context.Context, set *servers.Set) (out []lifecycle.Marked, _ error) {
	for _, h := range toyHosts(set) {
		if owner, _ := ownership.OwnerOf(&h); owner.Kind == toyInfo.Name {
			out = append(out, lifecycle.Marked{SubnetID: h.SubnetID, Device: h.Identifier, Owner: owner})
		}
	}
	return out, nil
}

func (k toyKind) Orphans(ctx context.Context, set *servers.Set, exists lifecycle.Exists) (out []lifecycle.Orphan, _ error) {
	marked, _ := k.Marked(ctx, set)
	for _, m := range marked {
		if found, err := exists(m.Owner.Resource, m.Object); err != nil {
			return nil, err
		} else if !found {
			out = append(out, lifecycle.Orphan{Object: m.Object, Resource: m.Owner.Resource})
		}
	}
	return out, nil
}

func (toyKind) Import(_ context.Context, from *imports.Source) (out imports.Result, _ error) {
	for _, h := range toyHosts(from.Set) {
		if imports.CheckUnowned(from.Kind, h.UserContext) == nil {
			spec := &v1alpha1.KeaReservationParameters{SubnetID: new(int64(h.SubnetID)), HWAddress: h.Identifier.Value}
			if err := from.Validate(spec); err != nil {
				return out, err
			}
			out.Specs = append(out.Specs, imports.Spec{Name: h.Hostname, ForProvider: spec})
		}
	}
	return out, nil
}

func (k toyKind) Connect(ctx context.Context, env lifecycle.Env, r lifecycle.Resource) (lifecycle.ExternalClient, error) {
	scope, err := env.OpenScope(ctx, r)
	if err != nil {
		return nil, err
	}
	set := scope.Servers
	server := scope.Servers.All()[0]
	device := k.Describe(r).Device
	return managed.TypedExternalClientFns[lifecycle.Resource]{
		ObserveFn: func(ctx context.Context, r lifecycle.Resource) (managed.ExternalObservation, error) {
			_, err := server.Client().Reservation(ctx, kea.TargetMemory, 1, device)
			if errors.Is(err, kea.ErrNotFound) {
				return managed.ExternalObservation{}, nil
			}
			lifecycle.SetConditions(r, xpv2.Available())
			return managed.ExternalObservation{ResourceExists: true, ResourceUpToDate: true}, err
		},
		CreateFn: func(ctx context.Context, r lifecycle.Resource) (managed.ExternalCreation, error) {
			lifecycle.SetConditions(r, xpv2.Available())
			if set.DryRun != nil {
				set.DryRun.Write.Add(server.Name, nil)
				return managed.ExternalCreation{}, nil
			}
			marker := ownership.WithMark(nil, ownership.Owner{Cluster: set.Cluster, Resource: lifecycle.Name(r), Kind: toyInfo.Name}, nil)
			return managed.ExternalCreation{}, server.Client().AddReservation(ctx, kea.TargetMemory, kea.Reservation{
				SubnetID:    1,
				Identifier:  device,
				UserContext: marker,
			})
		},
		DisconnectFn: func(context.Context) error {
			scope.Close()
			return nil
		},
	}, nil
}

// toyRestartHandler restores nothing.
type toyRestartHandler struct{}

func (toyRestartHandler) BeforeSnapshot(_ context.Context, listed []kea.Subnet, _ bool) ([]kea.Subnet, error) {
	return listed, nil
}
func (toyRestartHandler) AfterRestart(context.Context, *mirror.Snapshot) error { return nil }
func (toyRestartHandler) NeedsSave() bool                                      { return false }
