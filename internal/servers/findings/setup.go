// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
)

// Kea does not start with a new socket unless both of these conditions are met.
const (
	loginFiles = "store a user name in /etc/kea/crossplane-user and a password in /etc/kea/crossplane-password, readable by Kea"
	freePort   = "choose another port if ss -ltn lists this one, because the check with -t opens no port"
)

// A Setup contains everything that a server's configuration lacks for the provider.
type Setup struct {
	Daemon string `json:"daemon"`
	Server string `json:"server"`
	// Remedy says where Paste belongs. Paste has several lines in the syntax of Kea's configuration file.
	Remedy string `json:"remedy"`
	Paste  string `json:"paste"`
}

// SetupOf returns false if the server lacks nothing, if its configuration is unknown, or if it must be upgraded first.
func SetupOf(s *Server) (Setup, bool) {
	if s.Err != nil || !s.hasDocument() || kea.IsTooOld(s.Capabilities.Version) {
		return Setup{}, false
	}
	lines := slices.Concat(s.socketLines(), s.hookLines())
	if !s.looksUp(kea.TypeHWAddress) {
		lines = append(lines, s.pasteIdentifiers(kea.TypeHWAddress)+",")
	}
	return Setup{
		Daemon: Daemon(s.Family),
		Server: s.Name,
		Paste:  strings.Join(lines, "\n"),
		Remedy: fmt.Sprintf("paste this at the start of %q in %s, delete the old entries with the same names, check the file with %s -t, and restart Kea",
			s.Family.Name("Dhcp4"), s.file(), s.Family.Daemon()),
	}, len(lines) > 0
}

// lacksHTTPSocket reports whether the provider has no known way to connect.
func (s *Server) lacksHTTPSocket() bool { return s.usesSocket() && s.servesNoHTTP() }

// behindAgent reports whether the server was read over HTTP although Kea itself serves no HTTP.
func (s *Server) behindAgent() bool {
	return !s.usesSocket() && s.servesNoHTTP() && len(s.Configuration.Document.Sockets) > 0
}

func (s *Server) servesNoHTTP() bool {
	isHTTP := func(c kea.ControlSocket) bool { return strings.HasPrefix(c.Type, "http") }
	return s.hasDocument() && !slices.ContainsFunc(s.Configuration.Document.Sockets, isHTTP)
}

// pasteSocket avoids the usual ports of the Control Agent and of high-availability listeners, 8000 and 8001.
func (s *Server) pasteSocket() string {
	port := [...]int{kea.DHCPv4: 8004, kea.DHCPv6: 8006}[s.Family]
	if agent, err := url.Parse(s.URL); err == nil && agent.Port() == strconv.Itoa(port) {
		port += 10
	}
	return fmt.Sprintf(pasteSocket, port, pasteLogin)
}

func pasteLibraries(names ...string) string {
	entries := make([]string, len(names))
	for i, name := range names {
		entries[i] = fmt.Sprintf(pasteLibrary, quote(name))
	}
	return strings.Join(entries, ", ")
}

func (s *Server) socketLines() []string {
	if !s.lacksHTTPSocket() {
		return nil
	}
	lines := []string{
		`// Delete "control-socket" too, and ` + loginFiles + ".",
		"// For the HTTP socket, " + freePort + ".",
		`"control-sockets": [`,
	}
	for _, c := range s.Configuration.Document.Sockets {
		lines = append(lines, `  {"socket-type": "unix", "socket-name": `+quote(c.Path)+"},")
	}
	return append(lines, "  "+s.pasteSocket(), "],")
}

// hookLines repeats the libraries that are loaded, but not their parameters, which may be credentials.
func (s *Server) hookLines() []string {
	if len(s.Capabilities.MissingHooks) == 0 {
		return nil
	}
	lines := []string{`"hooks-libraries": [`}
	missing := slices.Clone(s.Capabilities.MissingHooks)
	for _, h := range s.Configuration.Document.Hooks {
		missing = slices.DeleteFunc(missing, func(name string) bool { return strings.HasSuffix(h.Library, name) })
		if h.HasParameters {
			lines = append(lines, "  // Move your entry for "+quote(h.Library)+" here, with its parameters and a final comma.")
		} else {
			lines = append(lines, "  "+pasteLibraries(h.Library)+",")
		}
	}
	if len(missing) == 0 {
		return nil // The account may not send the commands.
	}
	return append(lines, "  "+pasteLibraries(missing...), "],")
}
