// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"context"
	"errors"
	"math"
	"reflect"
	"slices"
	"time"
)

// Status is a server's response to status-get. If PID has changed, or Uptime or Reload is less than
// the time since the previous status, Kea has reloaded its configuration and lost the unsaved host
// reservations in its memory.
type Status struct {
	PID int
	// Uptime is the time since the start, in whole seconds.
	Uptime time.Duration
	// Reload is the time since the configuration was last loaded, in whole seconds.
	Reload time.Duration
	// HA lists up to 64 high-availability relationships. It is empty without the HA hook.
	HA []HAStatus
	// Disabled is why Kea ignores all clients, or empty.
	Disabled DisabledBy
	// SocketErrors describe the first DHCP sockets that Kea could not open.
	SocketErrors []string
}

// DisabledBy is the cause for which the DHCP service is disabled.
type DisabledBy string

// Causes in dhcp-state of status-get.
const (
	DisabledByUser     DisabledBy = "user"
	DisabledByDatabase DisabledBy = "database"
	// DisabledByProgram means high availability, or the provider while it adds subnets.
	DisabledByProgram DisabledBy = "program"
)

// HAStatus is one high-availability relationship, seen from this server.
type HAStatus struct {
	// Mode is hot-standby, load-balancing or passive-backup.
	Mode string
	// ServerName is the name of this server in the relationship.
	ServerName string
	// Role is this server's role: primary, secondary, standby or backup.
	Role string
	// State is this server's state, such as hot-standby, partner-down or syncing.
	State string
	// Scopes names the servers whose share of the clients this server answers.
	Scopes []string
	// PeerName and PeerState are the partner's name and last known state. They are empty in
	// passive-backup mode.
	PeerName, PeerState string
	// PeerInterrupted is true if this server has lost contact with its partner.
	PeerInterrupted bool
}

// Equal reports whether two statuses are the same.
func (r HAStatus) Equal(other HAStatus) bool { return reflect.DeepEqual(r, other) }

// AllScopes returns the scopes of the relationship. A standby has no scope of its own. The result is empty
// for a backup server, whose status does not name the other servers.
func (r HAStatus) AllScopes() []string {
	switch {
	case r.Role == "standby":
		return []string{r.PeerName}
	case r.Role != "primary" && r.Role != "secondary":
		return nil
	case r.Mode == "load-balancing":
		return []string{r.ServerName, r.PeerName}
	default:
		return []string{r.ServerName}
	}
}

// Serves reports whether this server answers the clients of a scope.
func (r HAStatus) Serves(scope string) bool { return slices.Contains(r.Scopes, scope) }

// ReachesPeer reports whether the partner answers this server's heartbeats. The partner's state is
// unavailable after one failure, whereas PeerInterrupted waits for max-response-delay.
func (r HAStatus) ReachesPeer() bool { return !r.PeerInterrupted && r.PeerState != "unavailable" }

// HAClassPrefix starts the classes that the high-availability hook assigns.
const HAClassPrefix = "HA_"

// HAClass returns the class that the high-availability hook assigns to the clients of a server.
func HAClass(serverName string) string { return HAClassPrefix + serverName }

// ListCommands returns the commands that the server knows, those of loaded hooks included
// (list-commands).
func (c *Client) ListCommands(ctx context.Context) ([]string, error) {
	var out []string
	if err := c.run(ctx, request{Command: "list-commands"}, &out); err != nil {
		return nil, err
	}
	return out, nil
}

// Version returns the server's short version, such as "3.0.3" (version-get).
func (c *Client) Version(ctx context.Context) (string, error) {
	short, _, err := c.version(ctx)
	return short, err
}

// Status returns the server's status (status-get).
func (c *Client) Status(ctx context.Context) (Status, error) {
	var w wireStatus
	if err := c.run(ctx, request{Command: "status-get"}, &w); err != nil {
		return Status{}, err
	}
	return w.status(), nil
}

// WriteConfig makes the server save its configuration, including the host reservations in memory,
// to its configuration file (config-write). Kea rewrites the whole file with defaults expanded and
// secrets in clear text, and loses the content of opaque options (see Configuration.OpaqueOptions).
// It returns a *RejectedError if Kea cannot open the file, and ErrFileTruncated if Kea cannot complete it.
func (c *Client) WriteConfig(ctx context.Context) error {
	var written struct {
		Size int64 `json:"size"`
	}
	if err := c.run(ctx, request{Command: commandConfigWrite, effect: once}, &written); err != nil {
		return err
	}
	if written.Size < 0 {
		return ErrFileTruncated
	}
	return nil
}

// ErrFileTruncated reports a config-write that Kea answers with success and the size -1.
var ErrFileTruncated = errors.New("config-write has left an incomplete file, probably because the disk is full: " +
	"do not restart or reload Kea; free disk space, and wait until the provider has saved the file again")

// version returns the short version and the extended text, which lists the server's build details
// and loaded backends.
func (c *Client) version(ctx context.Context) (short, extended string, err error) {
	var v struct {
		Extended string `json:"extended"`
	}
	err = c.run(ctx, request{Command: "version-get", text: &short}, &v)
	return PrintableUpTo(short, maxName), v.Extended, err
}

// wireStatus is a status as Kea writes it.
type wireStatus struct {
	PID    int   `json:"pid"`
	Uptime int64 `json:"uptime"`
	Reload int64 `json:"reload"`
	HA     []struct {
		Mode    string `json:"ha-mode"`
		Servers struct {
			Local struct {
				ServerName string   `json:"server-name"`
				Role       string   `json:"role"`
				State      string   `json:"state"`
				Scopes     []string `json:"scopes"`
			} `json:"local"`
			Remote struct {
				ServerName  string `json:"server-name"`
				LastState   string `json:"last-state"`
				Interrupted bool   `json:"communication-interrupted"`
			} `json:"remote"`
		} `json:"ha-servers"`
	} `json:"high-availability"`
	State struct {
		Disabled   bool  `json:"globally-disabled"`
		ByUser     bool  `json:"disabled-by-user"`
		ByDatabase []int `json:"disabled-by-db-connection"`
	} `json:"dhcp-state"`
	Sockets struct {
		Errors []string `json:"errors"`
	} `json:"sockets"`
}

func (w wireStatus) status() Status {
	s := Status{
		PID:    w.PID,
		Uptime: time.Duration(w.Uptime) * time.Second,
		Reload: time.Duration(w.Reload) * time.Second,
	}
	switch {
	case w.State.ByUser:
		s.Disabled = DisabledByUser
	case len(w.State.ByDatabase) > 0:
		s.Disabled = DisabledByDatabase
	case w.State.Disabled:
		s.Disabled = DisabledByProgram
	}
	for _, text := range w.Sockets.Errors[:min(len(w.Sockets.Errors), maxSocketErrors)] {
		s.SocketErrors = append(s.SocketErrors, PrintableUpTo(text, maxText))
	}
	name := func(s string) string { return PrintableUpTo(s, maxName) }
	for _, r := range w.HA[:min(len(w.HA), maxRelationships)] {
		const maxScopes = 4 // A relationship has at most two.
		var scopes []string
		for _, scope := range r.Servers.Local.Scopes[:min(len(r.Servers.Local.Scopes), maxScopes)] {
			scopes = append(scopes, name(scope))
		}
		s.HA = append(s.HA, HAStatus{
			Mode:            name(r.Mode),
			ServerName:      name(r.Servers.Local.ServerName),
			Role:            name(r.Servers.Local.Role),
			State:           name(r.Servers.Local.State),
			Scopes:          scopes,
			PeerName:        name(r.Servers.Remote.ServerName),
			PeerState:       name(r.Servers.Remote.LastState),
			PeerInterrupted: r.Servers.Remote.Interrupted,
		})
	}
	return s
}

// SyncLeases makes the server fetch the leases of its high-availability partner (ha-sync). The
// partner serves no client meanwhile. If the server fails, the partner resumes by itself after the
// client's timeout.
func (c *Client) SyncLeases(ctx context.Context, partner string) error {
	args := map[string]any{"server-name": partner, "max-period": int(math.Ceil(c.timeout.Seconds()))}
	return c.run(ctx, request{Command: "ha-sync", Arguments: args, effect: once}, nil)
}
