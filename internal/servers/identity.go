// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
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

// identity tracks which Kea process a server's URL reaches. Only currentInstance is safe for
// concurrent use; everything else belongs to the loop.
type identity struct {
	settings func() *settings
	// instance is the result of the latest probe.
	instance atomic.Pointer[instance]

	// process answered the latest heartbeat.
	process process
	// balanced is set while new connections reach several Kea processes.
	balanced bool
	// connectErr is why all new connections of the latest check failed although the open connection worked.
	connectErr error
}

// An instance distinguishes a Kea process from others. Neither field suffices: processes that start together on one
// host can have the same start time, and processes in containers have the same PID.
type instance struct {
	// started is the result of kea.Client.Instance. It is "" if Kea does not report it.
	started string
	pid     int
}

// isSame reports whether two instances are known to be one process.
func (i instance) isSame(o instance) bool { return i.started != "" && i == o }

func (id *identity) currentInstance() instance {
	if known := id.instance.Load(); known != nil {
		return *known
	}
	return instance{}
}

// readInstance asks Kea for its start time, and stores it with the PID of the preceding heartbeat.
func (id *identity) readInstance(ctx context.Context) error {
	started, err := id.settings().client.Instance(ctx)
	if err == nil {
		id.instance.Store(&instance{started: started, pid: id.process.pid})
	}
	return err
}

// observe records the answer to a heartbeat. restarted means that Kea has restarted or reloaded
// since the previous heartbeat, and another means that a second process has answered.
func (id *identity) observe(ctx context.Context, st kea.Status, asked, answered time.Time) (restarted, another bool) {
	last := id.process
	now := processOf(st, asked, answered)
	restarted = last.restartedBy(st, asked, answered)
	another = now.isBeside(last) && !id.isSameProcess(ctx, now.pid)
	id.process = now
	return restarted, another
}

// isSameProcess reports whether the process that answers is the known process although its start
// time seems to differ. That happens when Kea's clock is set, because Kea derives its uptime from
// it.
func (id *identity) isSameProcess(ctx context.Context, pid int) bool {
	known := id.currentInstance().started
	if pid != id.process.pid || known == "" {
		return false
	}
	started, err := id.settings().client.Instance(ctx)
	return err == nil && started == known
}

// checkSingleProcess returns a severalProcessesError if new connections to the server's URL reach
// different Kea processes. Heartbeats cannot detect a balancer that chooses a server per
// connection, because they reuse one connection.
func (id *identity) checkSingleProcess(ctx context.Context, connections int) error {
	unpooled := id.settings().unpooled
	if unpooled == nil {
		return nil
	}
	if !id.balanced {
		clients := append(slices.Repeat([]*kea.Client{unpooled}, connections), id.settings().client)
		several, errs := id.reachesSeveral(ctx, clients)
		id.connectErr = connectError(errs[:connections], errs[connections])
		if !several {
			return nil
		}
	}
	// Confirm with new connections only. The first difference may have been a restart, or a
	// kept-alive connection to a server that is being replaced.
	id.balanced, _ = id.reachesSeveral(ctx, slices.Repeat([]*kea.Client{unpooled}, confirmConnections))
	if id.balanced {
		return severalProcessesError{id.settings().client.Family()}
	}
	id.settings().client.Close() // Its connections may lead to a process that new connections no longer reach.
	return nil
}

// connectError returns the error of new connections if all of them failed while the open connection worked.
// An open connection outlives an expired certificate, a firewall change and a deleted DNS record.
func connectError(newConnections []error, openConnection error) error {
	if openConnection != nil || slices.Contains(newConnections, nil) {
		return nil
	}
	return withoutCommand(newConnections[0])
}

// reachesSeveral asks each client which process it reaches, and reports whether the answers differ.
// It asks concurrently, so that a least-connections balancer also spreads the connections. Clients
// that get no answer are ignored: detecting an outage is the heartbeat's job. errs has an entry for each client.
func (id *identity) reachesSeveral(ctx context.Context, clients []*kea.Client) (several bool, errs []error) {
	errs = make([]error, len(clients))
	hasInstance := id.currentInstance().started != ""
	instances := make([]string, len(clients))
	processes := make([]process, len(clients))
	var wg sync.WaitGroup
	for i, client := range clients {
		wg.Go(func() {
			if hasInstance {
				instances[i], errs[i] = client.Instance(ctx)
				return
			}
			asked := time.Now()
			st, err := client.Status(ctx)
			errs[i] = err
			if err == nil {
				processes[i] = processOf(st, asked, time.Now())
			}
		})
	}
	wg.Wait()
	instances = slices.DeleteFunc(instances, func(started string) bool { return started == "" })
	processes = slices.DeleteFunc(processes, func(p process) bool { return p.asked.IsZero() })
	if len(slices.Compact(instances)) > 1 {
		return true, errs
	}
	return slices.ContainsFunc(processes, func(p process) bool { return p.differs(processes[0]) }), errs
}
