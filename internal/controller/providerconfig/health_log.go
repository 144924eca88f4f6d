// SPDX-License-Identifier: Apache-2.0

package providerconfig

import (
	"strings"
	"sync"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
)

// healthLog logs changes in the health of provider configurations and their servers. It compares
// with its own last line and not with the stored status, so that the log of a new process also shows
// existing problems.
type healthLog struct {
	log logging.Logger
	// logged maps a connection.Ref to its health. The queue serializes access to each entry.
	logged sync.Map
}

// health is the part of a status whose changes are logged.
type health struct {
	// err is a problem of the whole configuration, such as a missing Secret.
	err     string
	servers map[string]serverHealth
}

type serverHealth struct{ state, haState, problem, warnings string }

// record logs what changed since the previous call for the provider configuration.
func (l *healthLog) record(ref connection.Ref, servers []v1alpha1.ServerStatus, err error) {
	stored, _ := l.logged.Load(ref)
	previous, _ := stored.(health)
	current := health{servers: map[string]serverHealth{}}
	if err != nil {
		current.err = err.Error()
	}
	switch {
	case current.err == previous.err:
	case err != nil:
		l.log.Info("Provider configuration failed", "providerConfig", ref.Path(), "error", current.err)
	default:
		l.log.Info("Provider configuration recovered", "providerConfig", ref.Path(), "previousError", previous.err)
	}
	for _, s := range servers {
		h := serverHealth{string(s.State), s.HAState, s.Message, strings.Join(s.Warnings, "; ")}
		if last := previous.servers[s.Name]; s.State == v1alpha1.ServerReturning && h.problem == last.problem {
			h = last // The server is back, but reports the old error until it is read again.
		}
		current.servers[s.Name] = h
		if h != previous.servers[s.Name] {
			l.logServer(ref, s.Name, h)
		}
	}
	l.logged.Store(ref, current)
}

func (l *healthLog) logServer(ref connection.Ref, name string, h serverHealth) {
	fields := []any{"providerConfig", ref.Path(), "server", name}
	for _, f := range [][2]string{{"state", h.state}, {"haState", h.haState}, {"error", h.problem}, {"warnings", h.warnings}} {
		if f[1] != "" {
			fields = append(fields, f[0], f[1])
		}
	}
	switch {
	case h.problem != "":
		l.log.Info("Kea server is unhealthy", fields...)
	case h.warnings != "":
		l.log.Info("Kea server is healthy, but has warnings", fields...)
	default:
		l.log.Info("Kea server is healthy", fields...)
	}
}

// forget drops a provider configuration that this process no longer serves.
func (l *healthLog) forget(ref connection.Ref) { l.logged.Delete(ref) }
