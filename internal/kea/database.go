// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"context"
	"errors"
	"regexp"
)

// The probe host cannot exist: it has the highest subnet-id that Kea accepts (4294967295 means "no
// subnet") and an identifier that no client sends. Deleting it returns result code 3 if there is a
// database, and 1 if there is none.
const (
	probeSubnetID = 4294967294
	probeFlexID   = "63726f7373706c616e652d70726f76696465722d6b6561" // crossplane-provider-kea
)

// noDatabase matches Kea's error for a server without a database ("no hosts-database configured" in
// 3.0, "no hosts-databases configured" in 3.3). It fails safe: any other text, such as an outage, a
// read-only database or a future wording, is treated as an error.
var noDatabase = regexp.MustCompile(`(?i)no hosts?[- ]databases? configured`)

// ProbeDatabase reports whether the server has a writable hosts-database.
//
// It sends a write command (reservation-del for a host that cannot exist), which the account may
// not be allowed to run and which logs an ERROR in Kea if there is no database. Use it only when
// Capabilities.HostBackend and Configuration.HostDatabases are not enough. They cannot reveal a
// lost connection: with on-fail: serve-retry-continue, Kea then answers reads as if the database
// were empty, and answers the probe as if none were configured. ProbeDatabase therefore checks that
// answer against the configuration whenever a host backend is loaded.
//
// It returns a *RejectedError if the database is disconnected or read-only. With
// Capabilities.HostCache it can return true without a database, because the cache accepts the
// delete.
func (c *Client) ProbeDatabase(ctx context.Context) (bool, error) {
	err := c.deleteProbe(ctx)
	var rejected *RejectedError
	switch {
	case err == nil:
		return true, nil
	case !errors.As(err, &rejected) || !noDatabase.MatchString(rejected.Text):
		return false, err
	}
	_, extended, err := c.version(ctx)
	if err != nil {
		return false, err
	}
	if !hasHostBackend(extended) {
		return false, nil
	}
	configuration, err := c.Configuration(ctx)
	if err != nil {
		return false, err
	}
	if len(configuration.HostDatabases) > 0 {
		return false, &RejectedError{
			Command: commandDelete,
			Text:    "a hosts-database is configured, but Kea has lost its connection: check the database server",
		}
	}
	return false, nil
}

// deleteProbe returns nil if there is a database that Kea can write to.
func (c *Client) deleteProbe(ctx context.Context) error {
	err := c.run(ctx, request{
		Command: commandDelete,
		Arguments: map[string]any{
			memberSubnetID:       probeSubnetID,
			memberIdentifierType: memberFlexID,
			memberIdentifier:     probeFlexID,
			memberTarget:         TargetDatabase,
		},
	}, nil)
	if errors.Is(err, ErrNotFound) {
		return nil
	}
	return err
}

// readOnly matches Kea's error for a database with readonly: true ("… configured to operate in read
// only mode" in 3.0). The contract tests verify the text.
var readOnly = regexp.MustCompile(`(?i)read[- ]?only`)

// IsReadOnly reports whether Kea refused a command because its hosts-database is read-only.
func IsReadOnly(err error) bool {
	var rejected *RejectedError
	return errors.As(err, &rejected) && readOnly.MatchString(rejected.Text)
}
