// SPDX-License-Identifier: Apache-2.0

package providerconfig

import (
	"errors"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/logs/logstest"
	"github.com/vitistack/provider-kea/internal/servers"
)

func TestHealthLog(t *testing.T) {
	const config = " providerConfig=ClusterProviderConfig/default "
	log := &logstest.Recorder{}
	l := &healthLog{log: log}
	record := func(s servers.ServerStatus, err error) {
		s.Name = "kea1"
		l.record(connection.DefaultRef, statusOf(kea.DHCPv4, []servers.ServerStatus{s}).servers, err)
	}
	up := servers.ServerStatus{State: servers.Up}

	record(up, nil)
	record(servers.ServerStatus{State: servers.Up, LastRead: time.Now(), Reservations: 5}, nil)
	log.Expect(t, "Kea server is healthy"+config+"server=kea1 state=Up")

	for _, state := range []servers.Health{servers.Down, servers.Down, servers.Returning} {
		record(servers.ServerStatus{State: state, Err: errors.New("connection refused")}, nil)
	}
	record(up, nil)
	log.Expect(t, "Kea server is unhealthy"+config+"server=kea1 state=Down error=connection refused", "Kea server is healthy"+config+"server=kea1 state=Up")

	for range 2 {
		record(up, errors.New("no Secret"))
	}
	record(up, nil)
	log.Expect(t, "Provider configuration failed"+config+"error=no Secret", "Provider configuration recovered"+config+"previousError=no Secret")

	record(servers.ServerStatus{State: servers.Up, MissingHooks: []string{kea.HookLeaseCmds}}, nil)
	if got := log.Lines("unhealthy" + config + "server=kea1 state=Up error=" + kea.HookLeaseCmds); len(got) != 1 {
		t.Errorf("the log does not name the missing hook: %q", log.Lines(""))
	}
}
