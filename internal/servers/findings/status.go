// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// Warnings returns the problems that a provider configuration reports in its status. It uses only
// the fields of Server that need no copy of the reservations or leases.
func Warnings(s *Server) []string {
	var out []string
	for _, c := range checks {
		if !c.inStatus || !c.appliesTo(s.Family) || firstReason(c.skipReasons, s) != "" {
			continue
		}
		for _, f := range c.run(s) {
			if f.Severity == Warning || f.Severity == Error {
				out = append(out, f.String())
			}
		}
	}
	for _, f := range checkSockets(s) {
		if f.Severity == Warning { // Problems returns the errors.
			out = append(out, f.WithItems())
		}
	}
	return out
}

// Problems returns the errors that the Healthy condition reports for a server. all contains every server of the
// provider configuration. A difference between two servers is reported for the second.
func Problems(s *Server, all []*Server) (out []string) {
	var found []Finding
	checked := s.among(all)
	for _, c := range checks {
		if c.inHealthy && c.appliesTo(s.Family) && firstReason(c.skipReasons, s) == "" {
			found = append(found, c.run(checked)...)
		}
	}
	if s == all[0] && s.Storage == kea.TargetMemory { // A partner may read the same hosts-database.
		found = append(found, checkPartners(all)...)
	}
	readable := slices.DeleteFunc(slices.Clone(all), func(s *Server) bool { return s.Err != nil || s.Configuration == nil })
	for _, p := range pairsOf(readable) {
		if p.b == s {
			found = slices.Concat(found, compareSubnets(p), compareSubnetIDs(p))
		}
	}
	for _, f := range found {
		if f.Severity == Error {
			out = append(out, f.ForCondition())
		}
	}
	return out
}
