// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

// PlainPassword is the finding for a server that receives the password unencrypted.
var PlainPassword = Finding{
	Severity: Warning,
	Message:  "the password is sent unencrypted over HTTP",
	Remedy:   "enable TLS in Kea with certificate files that Kea can read, and " + useHTTPS,
	Paste:    pasteTLS,
}

const useHTTPS = "use https:// and the CA in all clients of the socket, including high-availability peers"

func isUnauthorized(err error) bool {
	_, unauthorized := errors.AsType[*kea.UnauthorizedError](err)
	return unauthorized
}

func checkConnection(s *Server) []Finding {
	if s.Err == nil || kea.IsTLSFailure(s.Err) || isUnauthorized(s.Err) {
		return report(OK, "%s accepts connections", s.URL)
	}
	if kea.IsProxyRefusal(s.Err) {
		return report(Error, "%v", s.Err) // The error names the remedy, and curl might bypass the proxy.
	}
	_, unreachable := errors.AsType[*kea.UnreachableError](s.Err)
	if _, malformed := errors.AsType[*kea.MalformedError](s.Err); !unreachable && !malformed {
		return report(Error, "%v (URL %s)", s.Err, s.URL)
	}
	return []Finding{{
		Severity: Error,
		Message:  s.Err.Error(),
		Remedy:   "test the URL from this machine",
		Paste:    s.shellCommand(pasteVersionGet, ""),
	}}
}

func checkTLS(s *Server) []Finding {
	u, err := url.Parse(s.URL)
	switch {
	case err == nil && kea.IsTLSFailure(s.Err):
		return report(Error, "%v", s.Err)
	case err != nil, s.Err != nil && !isUnauthorized(s.Err):
		return report(Skipped, NotRead)
	case s.usesSocket():
		return report(OK, "a Unix socket needs no encryption")
	case u.Scheme == "https":
		return report(OK, "the connection is encrypted")
	case s.PlainPassword && s.behindAgent():
		f := PlainPassword
		f.Remedy = "enable TLS in the Control Agent, and " + useHTTPS
		f.Paste = ""
		return []Finding{f}
	case s.PlainPassword:
		return []Finding{PlainPassword}
	default:
		return report(Info, "the connection is not encrypted")
	}
}

func checkLogin(s *Server) []Finding {
	rejected, unauthorized := errors.AsType[*kea.UnauthorizedError](s.Err)
	loginMissing := unauthorized && rejected.Status == http.StatusUnauthorized && !s.HasLogin
	switch {
	case loginMissing && rejected.Hint != "":
		return report(Error, "Kea requires a user name and a password (HTTP 401); %s", rejected.Hint)
	case unauthorized:
		return []Finding{{
			Severity: Error,
			Message:  s.Err.Error(),
			Remedy:   "test the credentials; curl asks for the password",
			Paste:    s.shellCommand(pasteVersionGet, ""),
		}}
	case s.Err != nil:
		return report(Skipped, NotRead)
	case s.usesSocket():
		return report(OK, "file permissions protect a Unix socket")
	case s.HasLogin:
		return report(OK, "Kea accepts the credentials")
	default:
		return report(Info, "Kea accepts commands without a password")
	}
}

const upgradeKea = "upgrade to Kea 3.0 or newer"

// VersionCaution returns the warning for a result that was derived from an unsupported version of Kea, or "".
func VersionCaution(version string) string {
	if !kea.IsTooOld(version) {
		return ""
	}
	return "Kea " + version + " is not supported, and the result may be wrong, because settings with older names, such as client-class, are ignored: " + upgradeKea
}

func checkVersion(s *Server) []Finding {
	if kea.IsTooOld(s.Capabilities.Version) {
		return []Finding{{Severity: Error, Message: "Kea " + s.Capabilities.Version + " is not supported", Remedy: upgradeKea}}
	}
	return report(OK, "Kea %s", s.Capabilities.Version)
}

// checkControlSockets reports the settings that Kea accepts since 3.1.0 only with the option -X
// (BasicHttpAuthConfig::parse and HttpCommandConfig in Kea's source).
func checkControlSockets(s *Server) []Finding {
	var out []Finding
	if s.lacksHTTPSocket() {
		out = append(out, Finding{
			Severity: Error,
			Message:  "Kea has no HTTP control socket, and the provider cannot use a Unix socket",
			Remedy:   "add an HTTP socket to " + s.file() + "; if a Control Agent serves this Kea, check its URL instead",
			Paste:    s.pasteSocket(),
			InSetup:  true,
		})
	}
	if s.behindAgent() {
		out = append(out, Finding{
			Severity: Warning,
			Message:  "Kea has no HTTP control socket of its own, and Kea 3.1.8 and newer have no Control Agent",
			Remedy:   "before you upgrade Kea, add an HTTP socket to " + s.file() + " and use its URL; " + loginFiles + "; " + freePort,
			Paste:    s.pasteSocket(),
		})
	}
	if s.Configuration.ClearTextLogin {
		out = append(out, Finding{
			Severity: Warning,
			Message:  "a control socket has a clear-text user or password, which Kea 3.1 and newer reject at startup",
			Remedy: "before you upgrade Kea, move each user and password in control-sockets of " + s.file() + " to its own file, which Kea must be able to read; " +
				"keep one entry in clients for each login",
			Paste: pasteLogin,
		})
	}
	if s.Configuration.UnprotectedSocket {
		out = append(out, Finding{
			Severity: Warning,
			Message:  "an HTTP control socket has neither authentication nor TLS, which Kea 3.1 and newer reject at startup",
			Remedy: "before you upgrade Kea, add authentication to the socket in " + s.file() + "; " + loginFiles +
				"; first give the login to all clients of the socket, including high-availability peers (basic-auth-user and basic-auth-password-file)",
			Paste: pasteLogin,
		})
	}
	return out
}

func checkHooks(s *Server) []Finding {
	withoutHook := map[string]string{
		kea.HookHostCmds:   "the provider cannot use the server",
		kea.HookSubnetCmds: s.either("KeaSubnets do not work, and KeaReservations", "KeaSubnet6s do not work, and KeaReservation6s") + " must set subnetId",
		kea.HookLeaseCmds:  s.either("KeaReservations must set ipAddress", "KeaReservation6s must set ipAddresses") + ", and report no leases",
	}
	var items []string
	for _, hook := range s.Capabilities.MissingHooks {
		items = append(items, "without "+hook+", "+withoutHook[hook])
	}
	out := Listing(items, "hook", Finding{
		Severity: Error,
		Message:  "required hook libraries are not loaded",
		Remedy:   "install them, add them to hooks-libraries in " + s.file() + " and reload Kea; if they are loaded, allow the account their commands",
		Paste:    pasteLibraries(s.Capabilities.MissingHooks...),
		InSetup:  s.hasDocument() && s.hookLines() != nil,
	})
	if s.Capabilities.HostCache && s.Storage == kea.TargetDatabase {
		out = append(out, Finding{
			Severity: Warning,
			Message:  kea.HookHostCache + " is loaded, so updates in the hosts-database fail after Kea restarts",
			Remedy:   "remove the library from hooks-libraries unless another hook library needs it",
		})
	}
	return out
}

func checkConfiguration(s *Server) []Finding {
	_, tooLarge := errors.AsType[*kea.LimitError](s.ConfigurationErr)
	switch {
	case tooLarge:
		return report(Error, "the provider allocates no address and does not save Kea's file: %v", s.ConfigurationErr)
	case s.ConfigurationErr != nil:
		return report(Warning, "cannot check whether Kea is configured to ignore reservations: %v", s.ConfigurationErr)
	case s.Configuration == nil:
		return report(Skipped, "the configuration was not read")
	default:
		return nil
	}
}

// checkClock rounds to minutes, because the seconds vary between answers.
func checkClock(s *Server) []Finding {
	if s.ClockAhead.Abs() <= time.Minute {
		return nil
	}
	direction := "ahead of"
	if s.ClockAhead < 0 {
		direction = "behind"
	}
	return []Finding{{
		Severity: Warning,
		Message: fmt.Sprintf("the clock of Kea, or of a proxy in front of Kea, is about %d min %s the provider's",
			s.ClockAhead.Abs().Round(time.Minute)/time.Minute, direction),
		Remedy: "synchronize the clocks with NTP",
	}}
}

func checkSnapshot(s *Server) []Finding {
	switch {
	case s.SnapshotErr != nil:
		return report(Error, "%v", s.SnapshotErr)
	case s.HostsErr != nil:
		return report(Skipped, "%s", whyNoHosts(s))
	}
	read := Count(len(s.Hosts[kea.TargetMemory])+len(s.Hosts[kea.TargetDatabase]), "reservation")
	if s.SubnetsErr == nil {
		read = Count(len(s.Subnets), "subnet") + ", " + read
	}
	if s.LeasesErr == nil {
		read += ", " + Count(len(s.Leases), "lease")
	}
	if s.SubnetsErr == nil && len(s.Subnets) == 0 {
		return report(Info, "read %s; Kea serves no client until it has a subnet", read)
	}
	if slices.Contains(s.Capabilities.MissingHooks, kea.HookHostCmds) {
		read += " from the configuration"
	}
	return report(OK, "read %s", read)
}
