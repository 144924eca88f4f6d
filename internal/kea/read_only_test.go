// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"errors"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
)

// TestReadOnlyClient checks that no write reaches Kea, including the writes that are safe to repeat.
func TestReadOnlyClient(t *testing.T) {
	k := keatest.NewOffline(t, keatest.Options{})
	writer, err := kea.NewClient(k.ClientConfig())
	if err != nil {
		t.Fatal(err)
	}
	cfg := k.ClientConfig()
	cfg.ReadOnly = true
	configured, err := kea.NewClient(cfg)
	if err != nil {
		t.Fatal(err)
	}
	ctx := t.Context()
	r := kea.Reservation{SubnetID: 1, Identifier: kea.HWAddress("02:00:00:00:00:01")}
	for _, c := range []*kea.Client{configured, writer.ReadOnly()} {
		k.ResetCommands()
		_, probeErr := c.ProbeDatabase(ctx)
		for name, err := range map[string]error{
			"ProbeDatabase":            probeErr,
			"AddReservation":           c.AddReservation(ctx, kea.TargetMemory, r),
			"UpdateReservation":        c.UpdateReservation(ctx, kea.TargetMemory, r),
			"DeleteReservation":        c.DeleteReservation(ctx, kea.TargetMemory, 1, r.Identifier),
			"AddSubnets":               c.AddSubnets(ctx, nil),
			"DissolveTemporaryNetwork": c.DissolveTemporaryNetwork(ctx),
			"WriteConfig":              c.WriteConfig(ctx),
		} {
			if !errors.Is(err, kea.ErrReadOnlyClient) {
				t.Errorf("%s: %v, want ErrReadOnlyClient", name, err)
			}
		}
		if got := k.Commands(); len(got) > 0 {
			t.Errorf("Kea got %v, want nothing", got)
		}
		if _, err := c.Subnets(ctx); err != nil {
			t.Errorf("Subnets: %v", err)
		}
	}
	if err := writer.AddReservation(ctx, kea.TargetMemory, r); err != nil {
		t.Errorf("the client of the read-only view cannot write any more: %v", err)
	}
}
