// SPDX-License-Identifier: Apache-2.0

package keatest

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

func (s *Server) listCommands(json.RawMessage) answer {
	var names []string
	for name, c := range commands() {
		if s.options.loads(c.hook) {
			names = append(names, name)
		}
	}
	names = append(names, s.options.family().Name("subnet4-select-test"))
	slices.Sort(names)
	return success("", names)
}

func (s *Server) versionGet(json.RawMessage) answer {
	extended := Version + " (keatest)\nlease backends:\n- Memfile backend 3.0"
	if s.database.of != nil || s.options.HostBackend {
		extended += "\nhost backends:\n- PostgreSQL backend 29.0"
	}
	return success(Version, object{"extended": extended})
}

func (s *Server) statusGet(json.RawMessage) answer {
	seconds := func(since time.Time) int64 { return int64(s.options.Now().Sub(since) / time.Second) }
	args := object{
		"pid":        s.pid,
		"uptime":     seconds(s.started),
		"reload":     seconds(s.loaded),
		"dhcp-state": object{"globally-disabled": s.options.Now().Before(s.disabledUntil)},
	}
	if len(s.ha) > 0 {
		list := make([]object, 0, len(s.ha))
		for _, h := range s.ha {
			list = append(list, haStatus(h))
		}
		args["high-availability"] = list
	}
	return success("", args)
}

func haStatus(h kea.HAStatus) object {
	servers := object{"local": object{"server-name": h.ServerName, "role": h.Role, "state": h.State, "scopes": h.Scopes}}
	if h.PeerName != "" || h.PeerState != "" {
		servers["remote"] = object{
			"server-name":               h.PeerName,
			"last-state":                h.PeerState,
			"communication-interrupted": h.PeerInterrupted,
			"in-touch":                  !h.PeerInterrupted,
		}
	}
	return object{"ha-mode": h.Mode, "ha-servers": servers}
}

func (s *Server) cacheSize(json.RawMessage) answer {
	n := len(s.cache.find(func(kea.Reservation) bool { return true }))
	return success(fmt.Sprintf("%d entries.", n), object{"size": n})
}

func (s *Server) configReload(json.RawMessage) answer {
	s.reload()
	return success("Configuration successful.", nil)
}

// configWrite saves the subnets and the hosts in memory so that they survive a restart. Like Kea,
// it loses the content of opaque options.
func (s *Server) configWrite(json.RawMessage) answer {
	s.persisted = s.memory.clone()
	for _, h := range s.persisted.hosts {
		s.options.eraseOpaque(h.OptionData)
	}
	s.written = &written{slices.Clone(s.subnets), maps.Clone(s.networks)}
	for i := range s.written.subnets {
		n := &s.written.subnets[i]
		n.SubnetConfig = n.Clone()
		s.options.eraseOpaque(n.OptionData)
		for _, p := range n.Pools {
			s.options.eraseOpaque(p.OptionData)
		}
	}
	return success("Configuration written to kea-dhcp4.json successful", object{"filename": "kea-dhcp4.json", "size": 1})
}

func (o *Options) eraseOpaque(options []kea.OptionData) {
	for i, d := range options {
		if def, _ := o.definition(d); def.Type == typeEmpty {
			options[i].Data = ""
		}
	}
}
