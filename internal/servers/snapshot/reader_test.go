// SPDX-License-Identifier: Apache-2.0

package snapshot

import (
	"cmp"
	"context"
	"errors"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/memory"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// noHooks are hooks that do nothing.
type noHooks struct{}

func (noHooks) SubnetsListed(_ context.Context, listed []kea.Subnet, _ bool) ([]kea.Subnet, error) {
	return listed, nil
}
func (noHooks) SharedDatabase() (shared, readElsewhere bool)         { return false, false }
func (noHooks) PageRead(context.Context, Page) error                 { return nil }
func (noHooks) ConfigurationChanged(*kea.Configuration, bool)        {}
func (noHooks) AfterRestart(context.Context, *mirror.Snapshot) error { return nil }

// newTestReader returns a reader that has probed a server with a client that can write.
func newTestReader(t *testing.T, k *keatest.Server, o Options) *Reader {
	t.Helper()
	client, err := kea.NewClient(k.ClientConfig())
	if err != nil {
		t.Fatal(err)
	}
	o.Client = client
	o.Storage = cmp.Or(o.Storage, StorageAuto)
	r := NewReader(NewSource("kea1", mirror.New("c1"), memory.Share{}, func() Options { return o }, func(mirror.Changes) {}), noHooks{})
	if _, err := r.Probe(t.Context()); err != nil {
		t.Fatal(err)
	}
	return r
}

func TestReaderCannotWrite(t *testing.T) {
	k := keatest.NewOffline(t, keatest.Options{})
	r := newTestReader(t, k, Options{})
	if err := r.client().WriteConfig(t.Context()); !errors.Is(err, kea.ErrReadOnlyClient) || k.Commands()["config-write"] != 0 {
		t.Errorf("WriteConfig: %v, and Kea got %v; want it refused before it is sent", err, k.Commands())
	}
}

// TestStorageWithoutConfiguration checks how a hosts-database is detected if the account may not
// send config-get.
func TestStorageWithoutConfiguration(t *testing.T) {
	found := func(context.Context) (bool, error) { return true, nil }
	for name, tc := range map[string]struct {
		options Options
		rows    bool
		want    kea.OperationTarget
		unknown bool
	}{
		"Rows":      {rows: true, want: kea.TargetDatabase},
		"Empty":     {want: kea.TargetMemory, unknown: true},
		"Declared":  {options: Options{Storage: StorageDatabase}, want: kea.TargetDatabase, unknown: true},
		"WithProbe": {options: Options{ProbeDatabase: found}, want: kea.TargetDatabase},
	} {
		t.Run(name, func(t *testing.T) {
			k := keatest.NewOffline(t, keatest.Options{
				Subnets:   []keatest.SubnetConfig{keatest.Subnet(1, "10.1.0.0/24")},
				Database:  keatest.NewDatabase(),
				Forbidden: []string{"config-get"},
			})
			if tc.rows {
				k.PutReservation(kea.TargetDatabase, kea.Reservation{SubnetID: 1, Identifier: kea.HWAddress("02:00:00:00:00:01")})
			}
			r := newTestReader(t, k, tc.options)
			o, err := r.Read(t.Context())
			if err != nil {
				t.Fatalf("Read: %v", err)
			}
			if got := r.Result(); o.Settings.Primary != tc.want || got.DatabaseUnknown != tc.unknown || got.ConfigurationErr == nil {
				t.Errorf("Read: storage %q, result %+v; want storage %q and DatabaseUnknown %t",
					o.Settings.Primary, got, tc.want, tc.unknown)
			}
			if n := k.Commands()["reservation-del"]; n > 0 {
				t.Errorf("reservation-del was sent %d times", n)
			}
		})
	}
}
