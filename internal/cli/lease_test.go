// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/servers"
)

// TestOnlyLeaseCreatesClients checks that the other commands get their clients from servers.ReadOnce, which
// makes them read-only.
func TestOnlyLeaseCreatesClients(t *testing.T) {
	createsClient := regexp.MustCompile(`\b(kea\.NewClient|servers\.New)\(`)
	var got []string
	err := filepath.WalkDir(".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.Name() == "plantest" {
			return filepath.SkipDir
		}
		if !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return nil
		}
		source, err := os.ReadFile(path)
		if createsClient.Match(source) {
			got = append(got, path)
		}
		return err
	})
	if err != nil || !slices.Equal(got, []string{"lease.go"}) {
		t.Errorf("%v create clients (%v), want only lease.go", got, err)
	}
}

func TestOnlyLeaseCanWrite(t *testing.T) {
	server := keatest.New(t, keatest.Options{})
	target := &connection.CommandTarget{}
	target.Servers.Servers = []servers.ServerConfig{{Name: "kea1", Kea: server.ClientConfig()}}
	writer := leaseFlags{}.newServers(target)[0].Client
	defer writer.Close()
	dryRun := leaseFlags{DryRun: true}.newServers(target)[0].Client
	set, err := target.Read(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer set.Close()

	for client, want := range map[*kea.Client]bool{writer: false, dryRun: true, set.All()[0].Client(): true} {
		if err := client.WriteConfig(t.Context()); errors.Is(err, kea.ErrReadOnlyClient) != want {
			t.Errorf("got %v, want a read-only client: %t", err, want)
		}
	}
}
