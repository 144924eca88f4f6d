// SPDX-License-Identifier: Apache-2.0

package testenv

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"
)

// Hook libraries that tests use.
const (
	HookHostCmds   = "libdhcp_host_cmds.so"
	HookSubnetCmds = "libdhcp_subnet_cmds.so"
	HookLeaseCmds  = "libdhcp_lease_cmds.so"
	HookHA         = "libdhcp_ha.so"
	HookHostCache  = "libdhcp_host_cache.so"
	HookClassCmds  = "libdhcp_class_cmds.so"
	HookPgSQL      = "libdhcp_pgsql.so"
	HookMySQL      = "libdhcp_mysql.so"
)

// KeaOptions configures a Kea. The zero value means Kea's default settings, with hosts in memory, leases
// in a file, plain HTTP without authentication, and one subnet. A test that changes a setting says why.
type KeaOptions struct {
	// DHCPv6 starts kea-dhcp6 instead of kea-dhcp4. Both daemons can use the same database.
	DHCPv6 bool

	// Subnets replace the default one, DefaultSubnet or DefaultSubnet6.
	Subnets []Subnet

	// Hooks replace the default host_cmds, subnet_cmds and lease_cmds. An
	// empty, non-nil list loads none of them.
	Hooks []string

	// HookParameters are the parameters of hooks, by library.
	HookParameters map[string]any

	// MaxResponseDelay is how long a server of a pair waits for its partner before it considers the
	// connection interrupted. Zero keeps Kea's default of one minute. With a few seconds, a busy
	// machine can cause a failover.
	MaxResponseDelay time.Duration

	// MaxUnackedClients is how many clients must go unanswered, after MaxResponseDelay, before a standby or
	// a load-balancing server may take over. Nil keeps Kea's default of 10.
	MaxUnackedClients *int

	// NoDedicatedListener makes the partner of a server use the server's control socket, which Kea's main
	// thread serves.
	NoDedicatedListener bool

	// MaxFiles limits Kea's open files. Zero keeps the limit of the test.
	MaxFiles int

	// Username and Password turn basic authentication on.
	Username, Password string

	// SecondPassword is another password that Kea accepts for Username.
	SecondPassword string

	// TLS enables HTTPS for the API.
	TLS *KeaTLS

	// Postgres or MariaDB is the hosts-database. Without one, hosts are in memory.
	Postgres *Postgres
	MariaDB  *MariaDB

	// HostsUnique sets ip-reservations-unique, which defaults to true.
	HostsUnique *bool

	// Interfaces to serve DHCP on. The default is a free port of the loopback interface. An empty, non-nil
	// list selects no interface.
	Interfaces []string

	// DHCPPort and RelayPort replace port 67 or 547 for requests and for responses to relays. Zero
	// keeps the default.
	DHCPPort, RelayPort int

	// SharedNetworks contains extra settings for shared networks, by name.
	SharedNetworks map[string]map[string]any

	// Address is the listen address of the API. The default is 127.0.0.1.
	Address string

	// SocketOnly replaces the HTTP control socket with a Unix socket, whose URL is in Kea.URL.
	SocketOnly bool

	// Port of the API. Zero picks a free one.
	Port int

	// Extra is merged into Dhcp4 or Dhcp6 last and overrides other settings.
	Extra map[string]any
}

// A Subnet that Kea serves.
type Subnet struct {
	ID            int
	Prefix        string
	Pools         []string
	SharedNetwork string           // the name of the subnet's shared network, if any
	Reservations  []map[string]any // static reservations, in the format of Kea's configuration
	Extra         map[string]any   // merged in last, and overrides other settings
}

// KeaTLS names PEM files.
type KeaTLS struct {
	CA, Cert, Key string

	// RequireClientCertificate rejects clients without a certificate signed by CA.
	RequireClientCertificate bool
}

const (
	hostsDatabase = "hosts-database"
	socketFile    = "socket"
)

// hostsDatabaseOf returns a hosts-database configuration, with extra merged in.
func hostsDatabaseOf(kind, host string, port int, name, user string, extra map[string]any) map[string]any {
	out := map[string]any{"type": kind, "host": host, "port": port, "name": name, "user": user}
	maps.Copy(out, extra)
	return out
}

// ReconnectSettings returns the database settings that keep Kea running during an outage. By default, Kea exits.
func ReconnectSettings() map[string]any {
	return map[string]any{
		"on-fail":             "serve-retry-continue",
		"max-reconnect-tries": 1000,
		"reconnect-wait-time": 500,
		"retry-on-startup":    true,
	}
}

// DefaultSubnet returns the subnet that a Kea serves unless KeaOptions.Subnets is set.
func DefaultSubnet() Subnet {
	return Subnet{ID: 1, Prefix: "10.123.0.0/24", Pools: []string{"10.123.0.100 - 10.123.0.200"}}
}

// DefaultSubnet6 is the DefaultSubnet of kea-dhcp6.
func DefaultSubnet6() Subnet {
	return Subnet{ID: 1, Prefix: "2001:db8:123::/64", Pools: []string{"2001:db8:123::100 - 2001:db8:123::200"}}
}

// The files in Kea.Dir that contain KeaOptions.Username and KeaOptions.Password.
const (
	UserFile     = "user"
	PasswordFile = "password"
)

const secondPasswordFile = "second-password"

// writeKeaConfig writes the configuration of a Kea whose API is at port, and its credentials.
func writeKeaConfig(file string, o KeaOptions, port int) error {
	dir := filepath.Dir(file)
	b, err := json.MarshalIndent(map[string]any{"Dhcp" + o.version(): daemonConfig(o, dir, port)}, "", "  ")
	if err != nil {
		return fmt.Errorf("cannot write Kea's configuration as JSON: %w", err)
	}
	err = errors.Join(
		os.WriteFile(file, b, 0o600),
		os.WriteFile(filepath.Join(dir, UserFile), []byte(o.Username), 0o600),
		os.WriteFile(filepath.Join(dir, PasswordFile), []byte(o.Password), 0o600),
		os.WriteFile(filepath.Join(dir, secondPasswordFile), []byte(o.SecondPassword), 0o600))
	if err != nil {
		return fmt.Errorf("cannot write Kea's configuration: %w", err)
	}
	return nil
}

func daemonConfig(o KeaOptions, dir string, port int) map[string]any {
	subnets, networks := subnets(o)
	out := map[string]any{
		"interfaces-config":    o.interfacesConfig(),
		"control-sockets":      []any{controlSocket(o, dir, port)},
		"hooks-libraries":      hooks(o),
		"subnet" + o.version(): subnets,
		"shared-networks":      networks,
		"loggers": []any{map[string]any{ // Kea.Log reads the standard output.
			"name":           "kea-dhcp" + o.version(),
			"severity":       "INFO",
			"output-options": []any{map[string]any{"output": "stdout", "flush": true}},
		}},
	}
	if p := o.Postgres; p != nil {
		out[hostsDatabase] = p.HostsDatabase(nil)
	}
	if m := o.MariaDB; m != nil {
		out[hostsDatabase] = m.HostsDatabase(nil)
	}
	if o.HostsUnique != nil {
		out["ip-reservations-unique"] = *o.HostsUnique
	}
	maps.Copy(out, o.Extra)
	return out
}

func (o KeaOptions) interfacesConfig() map[string]any {
	switch {
	case o.Interfaces != nil:
		return map[string]any{"interfaces": o.Interfaces}
	case o.DHCPv6:
		return map[string]any{"interfaces": []string{"lo/::1"}}
	default:
		return loopbackInterface()
	}
}

// loopbackInterface returns the interfaces-config of a kea-dhcp4 that serves a Relay. Kea's default
// socket type, raw, needs root.
func loopbackInterface() map[string]any {
	return map[string]any{"interfaces": []string{"lo/127.0.0.1"}, "dhcp-socket-type": "udp"}
}

func controlSocket(o KeaOptions, dir string, port int) map[string]any {
	if o.SocketOnly {
		return map[string]any{"socket-type": "unix", "socket-name": filepath.Join(dir, socketFile)}
	}
	out := map[string]any{"socket-type": "http", "socket-address": o.address(), "socket-port": port}
	if o.Username != "" {
		clients := []any{map[string]any{"user-file": UserFile, "password-file": PasswordFile}}
		if o.SecondPassword != "" {
			clients = append(clients, map[string]any{"user-file": UserFile, "password-file": secondPasswordFile})
		}
		out["authentication"] = map[string]any{
			"type":      "basic",
			"realm":     "kea",
			"directory": dir,
			"clients":   clients,
		}
	}
	if t := o.TLS; t != nil {
		out["socket-type"] = "https"
		out["trust-anchor"] = t.CA
		out["cert-file"] = t.Cert
		out["key-file"] = t.Key
		out["cert-required"] = t.RequireClientCertificate
	}
	return out
}

// version returns the digit in the names of the daemon and its settings.
func (o KeaOptions) version() string {
	if o.DHCPv6 {
		return "6"
	}
	return "4"
}

func (o KeaOptions) address() string {
	if o.Address == "" {
		return "127.0.0.1"
	}
	return o.Address
}

// arguments returns the extra command-line arguments for the daemon.
func (o KeaOptions) arguments() (out []string) {
	if o.Username == "" && o.TLS == nil {
		out = append(out, "-X") // Kea 3.1 and newer would refuse the unprotected control socket.
	}
	if o.DHCPPort != 0 {
		out = append(out, "-p", strconv.Itoa(o.DHCPPort))
	}
	if o.RelayPort != 0 {
		out = append(out, "-P", strconv.Itoa(o.RelayPort))
	}
	return out
}

func defaultHooks() []string { return []string{HookHostCmds, HookSubnetCmds, HookLeaseCmds} }

// hooks returns hooks-libraries. The names have no path, so Kea uses its own hooks directory.
func hooks(o KeaOptions) []any {
	libraries := o.Hooks
	if libraries == nil {
		libraries = defaultHooks()
	}
	if o.Postgres != nil {
		libraries = append([]string{HookPgSQL}, libraries...)
	}
	if o.MariaDB != nil {
		libraries = append([]string{HookMySQL}, libraries...)
	}
	out := make([]any, 0, len(libraries))
	for _, l := range libraries {
		hook := map[string]any{"library": l}
		if p, ok := o.HookParameters[l]; ok {
			hook["parameters"] = p
		}
		out = append(out, hook)
	}
	return out
}

// subnets returns the standalone subnets, and the shared networks with their subnets.
func subnets(o KeaOptions) (subnets, networks []any) {
	in := o.Subnets
	if in == nil && o.DHCPv6 {
		in = []Subnet{DefaultSubnet6()}
	} else if in == nil {
		in = []Subnet{DefaultSubnet()}
	}
	subnets = []any{}
	networks = []any{}
	members := map[string][]any{}
	for _, s := range in {
		if s.SharedNetwork == "" {
			subnets = append(subnets, s.config())
			continue
		}
		members[s.SharedNetwork] = append(members[s.SharedNetwork], s.config())
	}
	for name, of := range members {
		network := map[string]any{"name": name, "subnet" + o.version(): of}
		maps.Copy(network, o.SharedNetworks[name])
		networks = append(networks, network)
	}
	return subnets, networks
}

func (s Subnet) config() map[string]any {
	pools := []any{}
	for _, p := range s.Pools {
		pools = append(pools, map[string]any{"pool": p})
	}
	out := map[string]any{"id": s.ID, "subnet": s.Prefix, "pools": pools}
	if len(s.Reservations) > 0 {
		out["reservations"] = s.Reservations
	}
	maps.Copy(out, s.Extra)
	return out
}

// OtherInterface returns the name of a network interface other than the loopback interface.
func OtherInterface(tb testing.TB) string {
	tb.Helper()
	all, err := net.Interfaces()
	i := slices.IndexFunc(all, func(in net.Interface) bool { return in.Flags&net.FlagLoopback == 0 })
	if i < 0 {
		tb.Fatalf("the test needs a second network interface (%v): add one with ip link add type dummy", err)
	}
	return all[i].Name
}
