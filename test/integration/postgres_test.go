// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"os"
	"sync"
	"testing"

	"github.com/vitistack/provider-kea/internal/testenv"
)

var postgresOnce struct {
	sync.Mutex
	db   *testenv.Postgres
	stop func()
}

// createDatabase creates an empty hosts-database on the PostgreSQL server that all tests share.
func createDatabase(t testing.TB) *testenv.Postgres {
	t.Helper()
	postgresOnce.Lock()
	defer postgresOnce.Unlock()
	if postgresOnce.db == nil {
		dir, err := os.MkdirTemp("", "provider-kea-postgres")
		if err != nil {
			t.Fatal(err)
		}
		db, stop, err := testenv.NewPostgres(dir)
		if err != nil {
			t.Fatal(err)
		}
		postgresOnce.db = db
		postgresOnce.stop = func() {
			stop()
			_ = os.RemoveAll(dir)
		}
	}
	return postgresOnce.db.NewDatabase(t)
}

func stopPostgres() {
	if postgresOnce.stop != nil {
		postgresOnce.stop()
	}
}
