// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"context"
	"encoding/json"
	"testing"
	"testing/synctest"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller/keareservation"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// A fixture runs the external clients against a fake Kea, in a synctest bubble.
type fixture struct {
	t      *testing.T
	server *keatest.Server
	client *kea.Client
	// rivals are the other resources of the kind.
	rivals rivals
	// unconfirmed is lifecycle.Scope.Unconfirmed.
	unconfirmed error
	// reservations is lifecycle.Env.Reservations.
	reservations lifecycle.ReservationFinder
}

// rivals is a lifecycle.Finder that finds the same resources for every topic.
type rivals []lifecycle.Resource

func (all rivals) With(mirror.Topic) []lifecycle.Resource { return all }

// newFixture returns a fixture whose Kea has the subnet 10.0.0.0/24 with the ID 1 in its file.
func newFixture(t *testing.T) *fixture {
	t.Helper()
	server := keatest.NewOffline(t, keatest.Options{Subnets: []keatest.SubnetConfig{keatest.Subnet(1, "10.0.0.0/24")}})
	client, err := kea.NewClient(server.ClientConfig())
	if err != nil {
		t.Fatal(err)
	}
	return &fixture{t: t, server: server, client: client}
}

// newResource returns the resource ns/a of a kind, given the members of its spec.forProvider in JSON.
func (fx *fixture) newResource(kind lifecycle.Kind, forProvider string) lifecycle.Resource {
	fx.t.Helper()
	r := kind.Info().New()
	r.SetNamespace("ns")
	r.SetName("a")
	fx.updateSpec(r, forProvider)
	return r
}

// updateSpec sets members of a resource's spec.forProvider.
func (fx *fixture) updateSpec(r lifecycle.Resource, forProvider string) {
	fx.t.Helper()
	if err := json.Unmarshal([]byte(`{"spec": {"forProvider": {`+forProvider+`}}}`), r); err != nil {
		fx.t.Fatal(err)
	}
}

// createResource is newResource for a resource that has created its object.
func (fx *fixture) createResource(kind lifecycle.Kind, forProvider string) lifecycle.Resource {
	fx.t.Helper()
	r := fx.newResource(kind, forProvider)
	if _, err := fx.connect(r).Create(fx.t.Context(), r); err != nil {
		fx.t.Fatal(err)
	}
	return r
}

// connect returns the external client of a resource in a provider that has just started, and that does not restore
// anything in the background.
func (fx *fixture) connect(r lifecycle.Resource) lifecycle.ExternalClient {
	fx.t.Helper()
	sets := lifecycle.Kinds{keareservation.V4}.NewFamilies().DHCP4
	fx.t.Cleanup(sets.Wait)
	set, _, err := sets.Open(fx.t.Context(), connection.DefaultRef, servers.Config{
		Storage:  servers.StorageAuto,
		Interval: 30 * time.Second,
		Cluster:  "c1",
		Servers:  []servers.ServerConfig{{Name: "kea1", Kea: fx.server.ClientConfig()}},
	}, "1")
	if err != nil {
		fx.t.Fatal(err)
	}
	synctest.Wait()
	scope := lifecycle.Scope{
		Servers:     set,
		Unconfirmed: fx.unconfirmed,
		CheckNew:    func() error { return nil },
		Admits:      func(lifecycle.Resource) bool { return true },
	}
	external, err := Kinds.Of(r).Connect(fx.t.Context(), lifecycle.Env{
		Sets:         sets,
		All:          fx.rivals,
		Recorder:     event.NewNopRecorder(),
		Reservations: fx.reservations,
		OpenScope:    func(context.Context, lifecycle.Resource) (lifecycle.Scope, error) { return scope, nil },
	}, r)
	if err != nil {
		fx.t.Fatal(err)
	}
	return external
}

// getContent describes Kea's subnets and reservations.
func (fx *fixture) getContent() map[string]string {
	fx.t.Helper()
	content, err := keatest.Content(fx.t.Context(), fx.client)
	if err != nil {
		fx.t.Fatal(err)
	}
	return content
}
