// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestLeaseDatabase checks against the real Kea how config-get reports an SQL lease database.
func TestLeaseDatabase(t *testing.T) {
	t.Parallel()
	db := testenv.StartPostgres(t)
	server := testenv.StartKea(t, testenv.KeaOptions{Postgres: db, Extra: map[string]any{"lease-database": db.HostsDatabase(nil)}})
	c, err := kea.NewClient(kea.Config{URL: server.URL})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	config, err := c.Configuration(t.Context())
	want := kea.LeaseDatabase{Type: "postgresql", Name: db.Database, IsLocal: true, Host: "localhost", Port: db.Port}
	if got := config.Globals.LeaseDatabase; err != nil || got != want {
		t.Errorf("got %+v and the error %v, want %+v", got, err, want)
	}
}
