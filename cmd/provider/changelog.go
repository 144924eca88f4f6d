// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"

	changelogs "github.com/crossplane/crossplane-runtime/v2/apis/changelogs/proto/v1alpha1"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

// newChangeLogger returns a logger that sends every change to a service on a Unix socket, usually
// Crossplane's change log sidecar. An entry contains the KeaReservation as it was before the
// change, which includes no secrets.
func newChangeLogger(socket string) (managed.ChangeLogger, error) {
	// The socket is local, so it needs no encryption. gRPC reconnects when the service restarts. A
	// worker waits up to ten seconds for its entry to be sent, and then drops the entry.
	conn, err := grpc.NewClient("unix://"+socket, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return nil, fmt.Errorf("cannot use --changelogs-socket-path %q: specify the absolute path of a Unix socket: %w", socket, err)
	}
	return managed.NewGRPCChangeLogger(changelogs.NewChangeLogServiceClient(conn), managed.WithProviderVersion("provider-kea:"+programVersion())), nil
}
