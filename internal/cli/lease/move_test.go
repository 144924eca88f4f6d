// SPDX-License-Identifier: Apache-2.0

package lease

import (
	"errors"
	"fmt"
	"net/netip"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
)

// A moveFixture is a fake Kea with one lease of the deleted subnet.
type moveFixture struct {
	kea   *keatest.Server
	lease kea.Lease
	out   strings.Builder
}

func newMoveFixture(t *testing.T) *moveFixture {
	t.Helper()
	fx := &moveFixture{kea: keatest.New(t, keatest.Options{}), lease: newLease("10.70.1.1", oldID)}
	fx.lease.CLTT = time.Now().Add(-time.Minute).Truncate(time.Second).UTC()
	fx.kea.SetSubnets(keatest.Subnet(newID, "10.70.0.0/23"))
	fx.kea.AddLease(fx.lease)
	return fx
}

// move runs the command, and calls afterPlan once, when the command has read the leases of both subnets.
func (fx *moveFixture) move(t *testing.T, afterPlan func()) error {
	t.Helper()
	const readsUntilPlan = 3 // The check of the arguments reads the old subnet too.
	config := fx.kea.ClientConfig()
	once := sync.OnceFunc(afterPlan)
	config.Observe = func(string, time.Duration, error) {
		if fx.kea.Commands()["lease4-get-all"] == readsUntilPlan {
			once()
		}
	}
	client, err := kea.NewClient(config)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	printer := &Printer{Out: &fx.out, Fail: func(err error) { fmt.Fprintln(&fx.out, err) }, Progress: func(string) {}}
	run := Run{Servers: []Server{{Name: "kea1", Client: client}}, Printer: printer}
	return run.Move(t.Context(), oldID, netip.MustParsePrefix("10.70.0.0/23"))
}

func TestLeaseChangesDuringMove(t *testing.T) {
	renamed := func(l *kea.Lease) { l.Hostname = "renewed" }
	inNewSubnet := func(l *kea.Lease) { l.SubnetID = newID }
	otherAddress := func(l *kea.Lease) { l.IPAddress = l.IPAddress.Next() }
	for name, tc := range map[string]struct {
		changes []leaseOption
		// want is a pattern for the whole output.
		want string
	}{
		"Renewed":      {[]leaseOption{renamed}, `^kea1: moved 10.70.1.1, .*"renewed".*\n$`},
		"OtherClient":  {[]leaseOption{otherMAC, inNewSubnet}, `^$`},
		"OtherAddress": {[]leaseOption{otherAddress, inNewSubnet}, `^kea1: moved 10.70.1.1,.*\nkea1: deleted 10.70.1.1,.*, because the client has a newer lease\n$`},
	} {
		t.Run(name, func(t *testing.T) {
			fx := newMoveFixture(t)
			changed := fx.lease
			changed.CLTT = changed.CLTT.Add(time.Second)
			for _, change := range tc.changes {
				change(&changed)
			}
			err := fx.move(t, func() { fx.kea.AddLease(changed) })
			if err != nil || !regexp.MustCompile(tc.want).MatchString(fx.out.String()) {
				t.Errorf("got %v and %q, want %q", err, &fx.out, tc.want)
			}
		})
	}
}

func TestMoveWithFaults(t *testing.T) {
	for name, tc := range map[string]struct {
		fault       keatest.Fault
		wantErr     error
		want        string
		wantUpdates int
	}{
		"RejectedOnce": {keatest.Fault{Kind: keatest.Reject, Times: 1}, nil, "moved 10.70.1.1", 2},
		"Rejected":     {keatest.Fault{Kind: keatest.Reject}, ErrIncomplete, "kea1: cannot move the lease of 10.70.1.1", maxPasses},
		"Forbidden":    {keatest.Fault{Kind: keatest.Forbidden}, ErrIncomplete, "kea1: Kea forbids lease4-update", 1},
	} {
		t.Run(name, func(t *testing.T) {
			fx := newMoveFixture(t)
			tc.fault.Command = "lease4-update"
			err := fx.move(t, func() { fx.kea.Fail(tc.fault) })
			if !errors.Is(err, tc.wantErr) || strings.Count(fx.out.String(), tc.want) != 1 {
				t.Errorf("got %v and %q, want %v and %q", err, &fx.out, tc.wantErr, tc.want)
			}
			if got := fx.kea.Commands()["lease4-update"]; got != tc.wantUpdates {
				t.Errorf("Kea got %d updates, want %d", got, tc.wantUpdates)
			}
		})
	}
}
