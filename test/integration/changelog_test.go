// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"fmt"
	"net"
	"sync"
	"testing"

	changelogs "github.com/crossplane/crossplane-runtime/v2/apis/changelogs/proto/v1alpha1"
	"github.com/google/go-cmp/cmp"
	"google.golang.org/grpc"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// A changeLog is a change log service, like Crossplane's sidecar.
type changeLog struct {
	changelogs.UnimplementedChangeLogServiceServer

	server *grpc.Server

	mu      sync.Mutex
	entries []*changelogs.ChangeLogEntry
}

// startChangeLog serves a changeLog on a Unix socket.
func startChangeLog(socket string) (*changeLog, error) {
	l, err := net.Listen("unix", socket)
	if err != nil {
		return nil, err
	}
	c := &changeLog{server: grpc.NewServer()}
	changelogs.RegisterChangeLogServiceServer(c.server, c)
	go func() { _ = c.server.Serve(l) }()
	return c, nil
}

// SendChangeLog implements the service.
func (c *changeLog) SendChangeLog(_ context.Context, r *changelogs.SendChangeLogRequest) (*changelogs.SendChangeLogResponse, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.entries = append(c.entries, r.GetEntry())
	return &changelogs.SendChangeLogResponse{}, nil
}

// getEntries returns the entries about the resources of a namespace, in the order of their arrival.
func (c *changeLog) getEntries(namespace string) []*changelogs.ChangeLogEntry {
	c.mu.Lock()
	defer c.mu.Unlock()
	var out []*changelogs.ChangeLogEntry
	for _, e := range c.entries {
		if e.GetSnapshot().GetFields()["metadata"].GetStructValue().GetFields()["namespace"].GetStringValue() == namespace {
			out = append(out, e)
		}
	}
	return out
}

// TestChangeLog checks that the change log service receives every change of a host reservation, including a
// restore.
func TestChangeLog(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{})
	r := fx.createReadyReservation(fx.newStaticReservation("vm01", "10.123.0.50"))
	fx.updateObject(r, withAddress("10.123.0.51"))
	fx.awaitConditions(r, isReady, isSynced)
	fx.kea.Restart(t)
	fx.awaitHost(mac, "10.123.0.51")
	fx.deleteObjectAndWait(r)

	var got []string
	for _, e := range shared.changes.getEntries(fx.namespace) {
		got = append(got, fmt.Sprint(e.GetOperation(), " ", e.GetProvider(), " ", e.GetApiVersion(), " ", e.GetKind(), " ",
			e.GetName(), " ", e.GetExternalName(), e.GetErrorMessage()))
	}
	const what = " provider-kea:dev kea.crossplane.io/v1alpha1 KeaReservation vm01 " + mac
	want := []string{"OPERATION_TYPE_CREATE" + what, "OPERATION_TYPE_UPDATE" + what, "OPERATION_TYPE_UPDATE" + what, "OPERATION_TYPE_DELETE" + what}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("entries: -want, +got:\n%s", diff)
	}
}
