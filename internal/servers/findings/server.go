// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"cmp"
	"fmt"
	"iter"
	"net/netip"
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// A Server contains what was read from one Kea server, and how the provider uses that server. Each
// error is the reason why the fields before it are unknown.
type Server struct {
	Name, URL string
	Family    kea.Family
	// HasLogin is whether a username and a password are sent, and PlainPassword whether they cross
	// a network unencrypted.
	HasLogin, PlainPassword bool
	// Curl applies to the commands in remedies. Its Username is empty if it is unknown or comes from a Secret.
	Curl kea.CurlOptions
	// Persist is whether the provider saves Kea's configuration file. Shared is hosts.shared.
	Persist, Shared bool

	Capabilities kea.Capabilities
	HA           []kea.HAStatus
	ClockAhead   time.Duration
	Disabled     kea.DisabledBy
	// DisabledFor is how long DHCP is known to have been disabled.
	DisabledFor  time.Duration
	SocketErrors []string
	// Packets is nil if the counters are unknown.
	Packets      *Packets
	Certificates []kea.Certificate
	// Err is set if the server could not be read at all.
	Err error

	Configuration    *kea.Configuration
	ConfigurationErr error

	// Storage is where the provider writes reservations. StorageErr is why it cannot write them.
	Storage    kea.OperationTarget
	StorageErr error
	// SharesDatabase is whether another server is known to use the same hosts-database.
	SharesDatabase bool

	// SnapshotErr is set if Kea answers, but the snapshot failed for a reason other than the hook
	// libraries or the storage.
	SnapshotErr error

	Subnets    []kea.Subnet
	SubnetsErr error

	// Hosts contains the reservations of each store.
	Hosts map[kea.OperationTarget][]kea.Host
	// UnreadableRows lists the rows that Kea cannot read. Unparsable is the number of reservations
	// and leases that the provider cannot parse, which includes the Oversized reservations.
	UnreadableRows []*kea.UnreadableError
	Unparsable     int
	Oversized      int
	HostsErr       error
	// DatabaseErr is why Hosts lacks the hosts-database, although HostsErr is nil.
	DatabaseErr error

	// Leases contains the leases at the time ReadAt.
	Leases    []kea.Lease
	ReadAt    time.Time
	LeasesErr error

	// Mirror indexes Subnets, Hosts and Leases.
	Mirror *mirror.Mirror

	// members contains all servers of the provider configuration. See among.
	members []Member
}

// among returns a copy of the server that knows the other servers.
func (s *Server) among(all []*Server) *Server {
	out := *s
	out.members = membersOf(all)
	return &out
}

// AllHosts iterates over the reservations in the order in which Kea looks them up.
func (s *Server) AllHosts() iter.Seq2[kea.OperationTarget, *kea.Host] {
	return func(yield func(kea.OperationTarget, *kea.Host) bool) {
		for _, store := range []kea.OperationTarget{kea.TargetMemory, kea.TargetDatabase} {
			for i := range s.Hosts[store] {
				if !yield(store, &s.Hosts[store][i]) {
					return
				}
			}
		}
	}
}

// hasDocument reports whether the server's configuration was read in full detail.
func (s *Server) hasDocument() bool { return s.Configuration != nil && s.Configuration.Document != nil }

// subnetsWith returns the sorted prefixes of the configured subnets that match.
func (s *Server) subnetsWith(matches func(id uint32, p kea.ConfiguredSubnet) bool) []string {
	var prefixes []netip.Prefix
	for id, p := range s.Configuration.Subnets {
		if matches(id, p) {
			prefixes = append(prefixes, p.Prefix)
		}
	}
	return SortedPrefixes(prefixes)
}

// SortedPrefixes sorts prefixes and returns them as text.
func SortedPrefixes(prefixes []netip.Prefix) []string {
	slices.SortFunc(prefixes, netip.Prefix.Compare)
	out := make([]string, len(prefixes))
	for i, p := range prefixes {
		out[i] = p.String()
	}
	return out
}

// sortedSubnets returns the subnets sorted by address. A subnet precedes the subnets inside it.
func (s *Server) sortedSubnets() []kea.Subnet {
	return slices.SortedFunc(slices.Values(s.Subnets), func(a, b kea.Subnet) int {
		return cmp.Or(a.Prefix.Addr().Compare(b.Prefix.Addr()), cmp.Compare(a.Prefix.Bits(), b.Prefix.Bits()), cmp.Compare(a.ID, b.ID))
	})
}

// Daemon returns the value of Finding.Daemon for a family.
func Daemon(f kea.Family) string { return f.Name("dhcp4") }

// file returns the usual name of the server's configuration file.
func (s *Server) file() string { return s.Family.Daemon() + ".conf" }

// either returns the text for the server's family.
func (s *Server) either(dhcp4, dhcp6 string) string {
	if s.Family == kea.DHCPv6 {
		return dhcp6
	}
	return dhcp4
}

// hostsField returns the path of the server's hosts settings in the spec of a provider configuration.
func (s *Server) hostsField() string { return s.either("hosts", "dhcp6.hosts") }

// ServersSetting names where a user lists the servers of a family. The provider reverts an edit of a list that it
// has generated from its variables.
func ServersSetting(f kea.Family) string {
	if f == kea.DHCPv6 {
		return "spec.dhcp6.servers (with kea.url or KEA_URL: kea.dhcp6.secondaryUrls or KEA_DHCP6_SECONDARY_URLS)"
	}
	return "spec.servers (with kea.url or KEA_URL: kea.secondaryUrl or KEA_SECONDARY_URL)"
}

// shellCommand returns a shell command that sends a command to the server. command is the DHCPv4 name, and
// arguments is JSON or empty. curl prompts for the password.
func (s *Server) shellCommand(command, arguments string) string {
	options := s.Curl
	if s.HasLogin || isUnauthorized(s.Err) {
		options.Username = cmp.Or(options.Username, "USERNAME")
	}
	return kea.ManualCommand{Family: s.Family, Name: command, Arguments: arguments}.ShellFor(s.URL, options)
}

// withCommand adds the Kea command that a finding's remedy asks for.
func (s *Server) withCommand(f Finding, command, arguments string) Finding {
	f.Command = kea.ManualCommand{Family: s.Family, Name: command, Arguments: arguments}
	f.Paste = s.shellCommand(command, arguments)
	return f
}

// describeHost names a reservation in the items of a finding.
func describeHost(h *kea.Host) string {
	text := kea.PrintableUpTo(h.Identifier.String(), maxName)
	separator := " with "
	for _, a := range h.Addresses() {
		text = text + separator + a.String()
		separator = ", "
	}
	return text + " in " + scope(h.SubnetID)
}

func scope(subnetID uint32) string {
	if subnetID == 0 {
		return "the global reservations"
	}
	return fmt.Sprintf("subnet-id %d", subnetID)
}

// selector returns the JSON members that identify a reservation in a command.
func selector(h *kea.Host) string {
	return fmt.Sprintf(`"subnet-id": %d, "identifier-type": %q, "identifier": %s`, h.SubnetID, h.Identifier.Type, quote(h.Identifier.Value))
}

// usesSocket reports whether the server was read through a Unix control socket.
func (s *Server) usesSocket() bool {
	_, isSocket := kea.SocketPath(s.URL)
	return isSocket
}
