// SPDX-License-Identifier: Apache-2.0

// Package doctor builds and prints the report of the doctor command. Package findings contains the
// checks of the Kea servers, and cluster.go those of the cluster.
package doctor

import (
	"cmp"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// A Result is the overall outcome of the checks.
type Result string

// Results.
const (
	// Passed means that every check ran and found no error.
	Passed Result = "passed"
	// Failed means that every server was read and a check found an error.
	Failed Result = "failed"
	// Incomplete means that a server could not be read, or that a check could not run and no check
	// found an error.
	Incomplete Result = "incomplete"
)

// A Report contains the findings of all checks. Its JSON form is the output for scripts.
type Report struct {
	Result   Result             `json:"result"`
	Summary  Summary            `json:"summary"`
	Findings []findings.Finding `json:"findings"`
	// Addresses contains the usage of each IPv4 subnet, the fullest first.
	Addresses []SubnetUsage `json:"addresses"`
	// Setup has an entry for each server whose configuration lacks something for the provider.
	Setup []findings.Setup `json:"setup,omitempty"`
	// Caution applies to every remedy that needs a restart or reload of Kea.
	Caution string `json:"caution,omitempty"`
}

const restartCaution = "a restart or reload erases the subnets and reservations that other tools, such as kea-operator, have added only to Kea's memory. " +
	"To keep them, copy Kea's file, and save the configuration. " +
	"If the provider does not manage this Kea yet, send config-write before you edit the file. " +
	"Otherwise, set hosts.persist: ConfigWrite in the provider configuration. " +
	"After a manual save without that setting, a deleted reservation would return from the file, " +
	"and take its address from the machine that has reused it. " +
	"The provider does not save in every case, so check the file, and add the missing objects by hand. " +
	"A save removes comments, and replaces each <?include?> with its content. " +
	"A manual save also empties some options, such as option 43, so set their data again. The check \"restart\" lists these options."

// Summary counts the findings by severity.
type Summary struct {
	Error   int `json:"error"`
	Warning int `json:"warning"`
	Info    int `json:"info"`
	OK      int `json:"ok"`
	Skipped int `json:"skipped"`
}

// Servers returns the input of the checks for a target and the set that its Read method returned.
func Servers(t *connection.CommandTarget, set *servers.Set) []*findings.Server {
	spec := &t.Spec.ProviderConfigSpec
	var out []*findings.Server
	for _, server := range set.All() {
		s := server.ForChecks()
		s.Persist = t.Servers.Persist
		i := slices.IndexFunc(t.Servers.Servers, func(c servers.ServerConfig) bool { return c.Name == s.Name })
		c := t.Servers.Servers[i]
		s.URL = c.Kea.URL
		s.HasLogin = c.Kea.Username != "" && c.Kea.Password != ""
		s.Curl = curlOptions(c.Kea, t.Network.Environment)
		s.PlainPassword = slices.ContainsFunc(spec.Servers, func(o v1alpha1.Server) bool {
			return o.Name == s.Name && t.Network.SendsPasswordInClear(spec, &o)
		})
		out = append(out, s)
	}
	return out
}

// curlOptions returns the settings of a server that flags or variables have given. A certificate from a Secret
// gets a placeholder.
func curlOptions(server kea.Config, given connection.Environment) (out kea.CurlOptions) {
	isGiven := server.Username == strings.TrimSpace(given.Username)
	if isGiven && !strings.Contains(server.Username, ":") { // A password may follow a colon.
		out.Username = server.Username
	}
	if server.TLS == nil || !strings.HasPrefix(server.URL, "https:") {
		return out
	}
	out.ServerName = server.TLS.ServerName
	out.Insecure = server.TLS.InsecureSkipVerify
	if server.TLS.RootCAs != nil {
		out.CAFile = cmp.Or(given.CAFile, "CA_FILE")
	}
	if len(server.TLS.Certificates) > 0 {
		out.CertFile = cmp.Or(given.CertFile, "CERT_FILE")
		out.KeyFile = cmp.Or(given.KeyFile, "KEY_FILE")
	}
	return out
}

// A Daemon contains what was read from the servers of one family.
type Daemon struct {
	Servers  []*findings.Server
	Findings []findings.Finding
}

// NewDaemon checks some servers.
func NewDaemon(servers []*findings.Server, more ...findings.SetCheck) Daemon {
	return Daemon{servers, findings.Check(servers, more...)}
}

// mayNeedRestart reports whether a remedy may change the configuration of a running server.
func (d Daemon) mayNeedRestart() bool {
	wasRead := func(s *findings.Server) bool { return s.Err == nil }
	asksForChange := func(f findings.Finding) bool {
		// Every site without ConfigWrite has the warning "restart", whose remedy needs no restart.
		isOtherWarning := f.Severity == findings.Warning && f.Code != "restart"
		return f.Severity == findings.Error || isOtherWarning || f.Paste != ""
	}
	return slices.ContainsFunc(d.Servers, wasRead) && slices.ContainsFunc(d.Findings, asksForChange)
}

// NewReport joins the findings about the servers and the cluster.
func NewReport(daemons []Daemon, usage Usage, cluster []findings.Finding) Report {
	r := Report{Addresses: usage.subnets()}
	var all []*findings.Server
	for _, d := range daemons {
		r.Findings = append(r.Findings, d.Findings...)
		all = append(all, d.Servers...)
		if d.mayNeedRestart() {
			r.Caution = restartCaution
		}
	}
	r.Findings = append(r.Findings, cluster...)
	for _, s := range all {
		if setup, lacks := findings.SetupOf(s); lacks {
			r.Setup = append(r.Setup, setup)
		}
	}
	counts := map[findings.Severity]int{}
	for _, f := range r.Findings {
		counts[f.Severity]++
	}
	r.Summary = Summary{
		Error:   counts[findings.Error],
		Warning: counts[findings.Warning],
		Info:    counts[findings.Info],
		OK:      counts[findings.OK],
		Skipped: counts[findings.Skipped],
	}
	switch {
	case slices.ContainsFunc(all, func(s *findings.Server) bool { return s.Err != nil || s.SnapshotErr != nil }):
		r.Result = Incomplete
	case r.Summary.Error > 0:
		r.Result = Failed
	case r.Summary.Skipped > 0:
		r.Result = Incomplete
	default:
		r.Result = Passed
	}
	return r
}
