// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"reflect"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// A section contains the findings about the same servers.
type section struct {
	title string
	// passed counts the checks that passed, and findings contains the other results.
	passed   int
	findings []findings.Finding
}

func sectionsOf(all []findings.Finding) (out []section) {
	for _, f := range mergeEqual(all) {
		title := f.title()
		i := slices.IndexFunc(out, func(s section) bool { return s.title == title })
		if i < 0 {
			i = len(out)
			out = append(out, section{title: title})
		}
		if f.Severity == findings.OK {
			out[i].passed++
		} else {
			out[i].findings = append(out[i].findings, f.Finding)
		}
	}
	return out
}

// A sharedFinding is a finding with all servers that have it.
type sharedFinding struct {
	findings.Finding

	servers []string
}

// mergeEqual merges the findings that differ only in their server.
func mergeEqual(all []findings.Finding) (out []sharedFinding) {
	for _, f := range all {
		server := f.Server
		f.Server = ""
		if f.Severity == findings.OK {
			f.Message = "" // The message is not printed.
		}
		i := slices.IndexFunc(out, func(other sharedFinding) bool {
			return reflect.DeepEqual(other.Finding, f) && !slices.Contains(other.servers, server)
		})
		switch {
		case server == "":
			out = append(out, sharedFinding{Finding: f})
		case i < 0:
			out = append(out, sharedFinding{Finding: f, servers: []string{server}})
		default:
			out[i].servers = append(out[i].servers, server)
		}
	}
	return out
}

func (f sharedFinding) title() string {
	all := "All servers"
	noun := "Server"
	if f.Daemon == findings.Daemon(kea.DHCPv6) {
		all = "All DHCPv6 servers"
		noun = "DHCPv6 server"
	}
	switch {
	case slices.Contains(ClusterCodes, f.Code):
		return "Cluster"
	case len(f.servers) == 0:
		return all
	case len(f.servers) == 1:
		return noun + " " + f.servers[0]
	default:
		return noun + "s " + strings.Join(f.servers, ", ")
	}
}

// withUnreadMerged replaces the checks that were skipped because of an unreadable server with their
// number, so that the server's error stays on the screen.
func withUnreadMerged(all []findings.Finding) (out []findings.Finding) {
	type cause struct{ daemon, server, message string }
	positions := map[cause]int{}
	counts := map[cause]int{}
	for _, f := range all {
		if f.Severity == findings.Skipped && strings.HasSuffix(f.Message, findings.NotRead) {
			c := cause{f.Daemon, f.Server, f.Message}
			counts[c]++
			if counts[c] > 1 {
				out[positions[c]].Code = findings.Count(counts[c], "check")
				continue
			}
			positions[c] = len(out)
		}
		out = append(out, f)
	}
	return out
}
