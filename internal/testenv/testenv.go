// SPDX-License-Identifier: Apache-2.0

// Package testenv provides real servers for tests: ISC Kea, PostgreSQL and MariaDB with Kea's
// schema, Prometheus, and a Kubernetes control plane. The scripts in hack/ install any missing
// programs.
//
// A test that cannot start its server fails, with the remedy in the message. It is not skipped,
// because the suite would then pass on a broken machine.
//
// The Start functions are for tests, and stop the server when the test ends. The New functions are
// for TestMain, and return a function that stops the server.
package testenv

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

// Root returns the repository's root directory. It searches upwards for hack/kea rather than
// go.mod, because some tests are in nested modules.
func Root() string {
	dir, err := os.Getwd()
	if err != nil {
		panic(err)
	}
	for ; ; dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "hack", "kea")); err == nil {
			return dir
		}
		if dir == filepath.Dir(dir) {
			panic("cannot find the repository's hack/kea above the working directory")
		}
	}
}

// NeedsServer marks a test that uses a server. The Start functions call it. make test-unit skips such a test,
// and make test never takes its result from Go's test cache, which does not track other programs.
func NeedsServer(tb testing.TB) {
	tb.Helper()
	if os.Getenv("UNIT_TESTS_ONLY") != "" {
		tb.Skip("UNIT_TESTS_ONLY skips the tests that need a server: run make test")
	}
	_ = os.Getenv("TEST_RUN") // Reading the variable makes it part of the cache key, and make changes it for each run.
}

// AllTests reports whether ALL_TESTS is set, as it is in .ci/run.
func AllTests() bool { return os.Getenv("ALL_TESTS") != "" }

// SkipUnlessAllTests marks a slow test of a tool, or a test that repeats a feature at scale or in another variant.
func SkipUnlessAllTests(tb testing.TB) {
	tb.Helper()
	if !AllTests() {
		tb.Skip("set ALL_TESTS=1 to run this test")
	}
}

// SkipsRepetitions reports whether SKIP_REPETITIONS is set, as it is in .ci/run except weekly and for a release.
func SkipsRepetitions() bool { return os.Getenv("SKIP_REPETITIONS") != "" }

// SkipRepetition marks a test that covers the same code as another test, which .ci/run does run.
func SkipRepetition(tb testing.TB) {
	tb.Helper()
	if SkipsRepetitions() {
		tb.Skip("set SKIP_REPETITIONS= to run this test")
	}
}

// hackBin returns the directory that `hack/<script> bin` prints. The script's progress is passed to
// stderr, because the first call on a machine takes minutes.
func hackBin(script string) (string, error) {
	if dir, known := binDirs.Load(script); known {
		return dir.(string), nil
	}
	var out bytes.Buffer
	cmd := exec.Command(hack(script), "bin")
	cmd.Stdout = &out
	cmd.Stderr = os.Stderr
	if err := cmd.Run(); err != nil {
		return "", fmt.Errorf("cannot get the programs: run hack/%s bin to see the cause: %w", script, err)
	}
	dir := strings.TrimSpace(out.String())
	binDirs.Store(script, dir)
	return dir, nil
}

// binDirs caches the result of hackBin for each script.
var binDirs sync.Map

func hack(script string) string {
	return filepath.Join(Root(), "hack", script)
}

// FreeAddress returns an unused address on 127.0.0.1; see freePort.
func FreeAddress() (string, error) {
	port, err := freePort()
	return loopback(port), err
}

// portRange is the number of ports that freePort picks from.
const portRange = 12000

// claims are the sockets that hold the ports which freePort has returned.
var claims sync.Map

// freePort returns an unused TCP port on 127.0.0.1. It picks the port at random below the kernel's
// ephemeral range, so that an outgoing connection cannot take it first. It also binds the same UDP
// port until the process exits, which keeps tests in other processes from picking it. Otherwise a
// test could end up talking to another test's Kea.
func freePort() (int, error) {
	for range 100 {
		port := 20000 + rand.IntN(portRange)
		claim, err := net.ListenPacket("udp", loopback(port))
		if err != nil {
			continue
		}
		claims.Store(port, claim)
		l, err := net.Listen("tcp", loopback(port))
		if err != nil {
			continue
		}
		if err := l.Close(); err != nil {
			return 0, fmt.Errorf("cannot release port %d: %w", port, err)
		}
		return port, nil
	}
	return 0, errors.New("cannot find a free port on 127.0.0.1")
}

// freeDHCPPort returns a free UDP port. freePort holds its own UDP port, so the result is the matching port one
// range below. No other test can take that port, even while Kea restarts.
func freeDHCPPort() (int, error) {
	for {
		port, err := freePort()
		if err != nil {
			return 0, err
		}
		if free, err := net.ListenPacket("udp4", loopback(port-portRange)); err == nil { // Another program may have it.
			return port - portRange, free.Close()
		}
	}
}

func loopback(port int) string {
	return fmt.Sprintf("127.0.0.1:%d", port)
}
