// SPDX-License-Identifier: Apache-2.0

package findings

// This file contains all text that doctor prints for pasting. TestDoctorSnippets in cmd/provider applies each
// constant to a real Kea, and fails if a constant has no case or if Paste is set from another text.

// Parts of Kea's configuration. Some are formats for fmt.Sprintf.
const (
	pasteSocket        = `{"socket-type": "http", "socket-address": "0.0.0.0", "socket-port": %d, %s}`
	pasteLogin         = `"authentication": {"type": "basic", "directory": "/etc/kea", "clients": [{"user-file": "crossplane-user", "password-file": "crossplane-password"}]}`
	pasteTLS           = `"socket-type": "https", "trust-anchor": "/etc/kea/ca.crt", "cert-file": "/etc/kea/tls.crt", "key-file": "/etc/kea/tls.key", "cert-required": false`
	pasteLibrary       = `{"library": %s}`
	pasteInterfaces    = `"interfaces": [%q]`
	pasteLeaseFile     = `"lease-database": {"type": "memfile", "persist": true}`
	pasteLeaseChecks   = `"sanity-checks": {"lease-checks": "warn"}`
	pasteOption43      = `{"name": "vendor-encapsulated-options", "code": 43, "type": "binary"}`
	pasteIdentifiers   = `"host-reservation-identifiers": %s`
	pasteInSubnet      = `"reservations-in-subnet": true`
	pasteOutOfPool     = `"reservations-out-of-pool": false`
	pasteGlobal        = `"reservations-global": true`
	pasteMatchClientID = `"match-client-id": false`
	pasteMACSources    = `"mac-sources": %s`
	pasteHAServerName  = `"user-context": {"ha-server-name": %s}`
)

// Kea's commands, which doctor prints inside a shell command.
const (
	pasteVersionGet       = "version-get"
	pasteEnable           = "dhcp-enable"
	pasteDelete           = "reservation-del"
	pasteReset            = "ha-reset"
	pasteScopes           = "ha-scopes"
	pasteMaintenanceStart = "ha-maintenance-start"
)

// pasteSelect is an SQL statement for a hosts-database.
const pasteSelect = "SELECT * FROM hosts WHERE %s;"
