// SPDX-License-Identifier: Apache-2.0

package kea

import "errors"

// ErrReadOnlyClient is returned for a command that a client with Config.ReadOnly did not send.
var ErrReadOnlyClient = errors.New("the client is read-only")

// readCommands are the commands that a read-only client may send, by their DHCPv4 names. It is an
// allow-list, so that a new command counts as a write until it is added here.
var readCommands = map[string]bool{
	"list-commands":              true,
	"version-get":                true,
	"status-get":                 true,
	commandConfigGet:             true,
	commandStatisticGet:          true,
	"class-list":                 true,
	"class-get":                  true,
	"subnet4-list":               true,
	"subnet4-get":                true,
	"network4-get":               true,
	commandGet:                   true,
	commandHostPage:              true,
	"reservation-get-all":        true,
	"reservation-get-by-address": true,
	"reservation-get-by-id":      true,
	"lease4-get":                 true,
	"lease4-get-page":            true,
	"lease4-get-all":             true,
	"lease4-get-by-hw-address":   true,
	"lease4-get-by-client-id":    true,
	"lease4-get-by-duid":         true,
}

// ReadOnly returns a client that behaves as if Config.ReadOnly were set. It shares the connections
// and the accepted login with c.
func (c *Client) ReadOnly() *Client {
	view := *c
	view.readOnly = true
	return &view
}
