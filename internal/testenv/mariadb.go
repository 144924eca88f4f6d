// SPDX-License-Identifier: Apache-2.0

package testenv

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
)

// MariaDB is a real MariaDB server with Kea's schema. Kea uses it through its MySQL backend.
type MariaDB struct {
	Host     string
	Port     int
	Database string
	User     string // without a password

	dir     string
	process *process
}

// StartMariaDB starts a MariaDB that is stopped when the test ends. Its database is empty.
func StartMariaDB(tb testing.TB) *MariaDB {
	tb.Helper()
	NeedsServer(tb)
	if _, err := hackBin("kea"); err != nil { // hack/kea also installs MariaDB.
		tb.Fatal(err)
	}
	port, err := freePort()
	if err != nil {
		tb.Fatal(err)
	}
	m := &MariaDB{Host: "127.0.0.1", Port: port, Database: "kea", User: "kea", dir: tb.TempDir()}
	m.Start(tb)
	tb.Cleanup(m.Stop)
	return m
}

// HostsDatabase returns the hosts-database configuration for this database, with extra merged in.
func (m *MariaDB) HostsDatabase(extra map[string]any) map[string]any {
	return hostsDatabaseOf("mysql", m.Host, m.Port, m.Database, m.User, extra)
}

// Start starts a server that was stopped, with its data.
func (m *MariaDB) Start(tb testing.TB) {
	tb.Helper()
	proc, err := startDatabase("mariadb", m.dir, m.env())
	if err != nil {
		tb.Fatalf("cannot start MariaDB: %v", err)
	}
	m.process = proc
}

// Stop stops the server and disconnects its clients.
func (m *MariaDB) Stop() {
	m.Resume() // A suspended process cannot exit.
	m.process.stop()
}

// Kill kills the server. Committed transactions are preserved.
func (m *MariaDB) Kill() { m.process.kill() }

// Hang suspends the server until Resume is called.
func (m *MariaDB) Hang() { _ = m.process.cmd.Process.Signal(syscall.SIGSTOP) }

// Resume continues a suspended server.
func (m *MariaDB) Resume() { _ = m.process.cmd.Process.Signal(syscall.SIGCONT) }

// Empty deletes all reservations so that another Kea can reuse the database. Starting a new server
// would take a second.
func (m *MariaDB) Empty(tb testing.TB) {
	tb.Helper()
	m.Exec(tb, "DELETE FROM hosts; ALTER TABLE hosts AUTO_INCREMENT = 1")
}

// Exec runs SQL statements, and fails the test if one of them fails.
func (m *MariaDB) Exec(tb testing.TB, sql string) {
	tb.Helper()
	cmd := exec.Command(hack("kea"), "mysql", m.Database)
	cmd.Env = append(os.Environ(), m.env()...)
	cmd.Stdin = strings.NewReader(sql)
	if out, err := cmd.CombinedOutput(); err != nil {
		tb.Fatalf("cannot run SQL in MariaDB: %v: %s\n%s", err, out, sql)
	}
}

func (m *MariaDB) env() []string { return []string{fmt.Sprintf("MYSQL_PORT=%d", m.Port)} }
