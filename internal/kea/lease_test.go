// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"net/netip"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
)

// TestLastStored checks that a lease with a time in the future does not hide the lease that Kea has just stored.
func TestLastStored(t *testing.T) {
	server := keatest.New(t, keatest.Options{})
	stored := time.Now().Truncate(time.Second)
	for address, cltt := range map[string]time.Time{"10.123.0.100": stored, "10.123.0.101": stored.Add(time.Hour)} {
		server.AddLease(kea.Lease{IPAddress: netip.MustParseAddr(address), SubnetID: 1, CLTT: cltt, ValidLifetime: time.Hour})
	}
	client, err := kea.NewClient(server.ClientConfig())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	var last time.Time
	for page, err := range client.LeasePages(t.Context(), 10) {
		if err != nil {
			t.Fatal(err)
		}
		last = page.LastStored
	}
	if !last.Equal(stored) {
		t.Errorf("LastStored is %s, want %s", last, stored)
	}
}
