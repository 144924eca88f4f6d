// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
)

func TestDisableKeepAlives(t *testing.T) {
	t.Parallel()
	const commands = 3
	var connections atomic.Int32
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `[{"result": 0, "arguments": {"subnets": [{"id": 1, "subnet": "10.0.0.0/24"}]}}]`)
	}))
	server.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		if state == http.StateNew {
			connections.Add(1)
		}
	}
	server.Start()
	defer server.Close()
	client, err := kea.NewClient(kea.Config{URL: server.URL, DisableKeepAlives: true})
	if err != nil {
		t.Fatal(err)
	}
	for range commands {
		if _, err := client.Subnets(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	if got := connections.Load(); got != commands {
		t.Errorf("%d commands used %d connections", commands, got)
	}
}

// TestDisconnected checks that only a connection that the server closes unannounced is reported.
func TestDisconnected(t *testing.T) {
	t.Parallel()
	var announce atomic.Bool
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if announce.Load() {
			w.Header().Set("Connection", "close")
		}
		_, _ = io.WriteString(w, `[{"result": 0, "arguments": {"pid": 1}}]`)
	}))
	defer server.Close()
	disconnects := make(chan struct{}, 10)
	client, err := kea.NewClient(kea.Config{URL: server.URL, Disconnected: func() { disconnects <- struct{}{} }})
	if err != nil {
		t.Fatal(err)
	}
	sendCommand := func() {
		if _, err := client.Status(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	sendCommand()
	client.Close()
	announce.Store(true)
	sendCommand()
	announce.Store(false)
	kea.LeaveIdleConnection(t, client)
	if len(disconnects) > 0 {
		t.Fatal("a connection that the client closed was reported")
	}
	server.CloseClientConnections()
	<-disconnects
}
