// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

// Numbers of new connections that checkSingleProcess opens. A balancer that chooses randomly
// between two servers passes a check of n connections with a probability of 2⁻ⁿ, and a round-robin
// balancer never passes.
const (
	// snapshotConnections is for each snapshot, and finds a server that was added to a balancer.
	snapshotConnections = 2
	// probeConnections is for the probe that precedes the first write.
	probeConnections = 8
	// confirmConnections is for confirming a finding, and for accepting the URL again.
	confirmConnections = 16
)

// checkSingleProcess returns errSeveralProcesses if new connections to the server's URL reach
// different kea-dhcp4 processes. Heartbeats cannot detect a balancer that chooses a server per
// connection, because they reuse one connection.
func (s *Server) checkSingleProcess(ctx context.Context, connections int) error {
	unpooled := s.current.Load().unpooled
	if unpooled == nil {
		return nil
	}
	if !s.balanced && !s.reachesSeveral(ctx, append(slices.Repeat([]*kea.Client{unpooled}, connections), s.Client())) {
		return nil
	}
	// Confirm with new connections only. The first difference may have been a restart, or a
	// kept-alive connection to a server that is being replaced.
	if s.balanced = s.reachesSeveral(ctx, slices.Repeat([]*kea.Client{unpooled}, confirmConnections)); s.balanced {
		return errSeveralProcesses
	}
	s.Client().Close() // Its connections may lead to a process that new connections no longer reach.
	return nil
}

// reachesSeveral asks each client which process it reaches, and reports whether the answers differ.
// It asks concurrently, so that a least-connections balancer also spreads the connections. Clients
// that get no answer are ignored: detecting an outage is the heartbeat's job.
func (s *Server) reachesSeveral(ctx context.Context, clients []*kea.Client) bool {
	hasInstance := s.currentInstance() != ""
	instances, processes := make([]string, len(clients)), make([]process, len(clients))
	var wg sync.WaitGroup
	for i, client := range clients {
		wg.Go(func() {
			if hasInstance {
				instances[i], _ = client.Instance(ctx)
				return
			}
			asked := time.Now()
			if st, err := client.Status(ctx); err == nil {
				processes[i] = processOf(st, asked, time.Now())
			}
		})
	}
	wg.Wait()
	instances = slices.DeleteFunc(instances, func(instance string) bool { return instance == "" })
	processes = slices.DeleteFunc(processes, func(p process) bool { return p.asked.IsZero() })
	return len(slices.Compact(instances)) > 1 || slices.ContainsFunc(processes, func(p process) bool { return p.differs(processes[0]) })
}
