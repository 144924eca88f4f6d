// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"errors"
	"fmt"
	"syscall"
	"testing"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestFrozenLeader suspends a leader that has work in its queue, and resumes it after a successor has done
// that work and more. The old leader must start nothing new, write to no KeaReservation, and exit. Commands
// that it was about to send may still reach Kea, and the successor reverts them.
func TestFrozenLeader(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	t.Parallel()
	const fleet = 60
	c := borrowCluster(t)
	c.startProvider()
	fx := c.newConfiguredFixture(t, nil)
	all := make([]*v1alpha1.KeaReservation, fleet)
	for i := range all {
		all[i] = fx.newNumberedReservation(i + 1)
		fx.createObject(all[i])
	}
	fx.awaitEachReservation("Ready", all, hasConditions(isReady, isSynced))
	// move sets each reservation to its original address plus an offset.
	move := func(by int) error {
		for i, r := range all {
			patch := fmt.Sprintf(`{"spec":{"forProvider":{"ipAddress":"10.123.0.%d"}}}`, 1+i+by)
			if err := fx.client.Patch(t.Context(), r, client.RawPatch(types.MergePatchType, []byte(patch))); err != nil {
				return err
			}
		}
		return nil
	}
	awaitMoved := func() {
		t.Helper()
		for _, r := range all {
			fx.awaitHost(r.Spec.ForProvider.HWAddress, r.Spec.ForProvider.IPAddress)
		}
		fx.awaitEachReservation("Ready", all, hasConditions(isReady, isSynced))
	}

	// Suspend the first provider while it applies changes and more changes arrive.
	frozen := c.provider
	before := fx.countHostWritesInKeaLog()
	moved := make(chan error, 1)
	go func() { moved <- move(fleet) }()
	testenv.Eventually(t, "the first changes", func(context.Context) error {
		if fx.countHostWritesInKeaLog() == before {
			return errors.New("there are none yet")
		}
		return nil
	})
	if err := errors.Join(frozen.cmd.Process.Signal(syscall.SIGSTOP), <-moved); err != nil {
		t.Fatal(err)
	}
	c.startProvider()
	// The suspended provider cannot serve its metrics.
	fx.provider = c.provider
	t.Cleanup(func() { _ = frozen.cmd.Process.Signal(syscall.SIGCONT) }) // A suspended process cannot shut down.
	awaitMoved()
	if err := move(2 * fleet); err != nil {
		t.Fatal(err)
	}
	awaitMoved()
	fx.awaitAllReservationsIdle()

	writes := fx.countHostWritesInKeaLog()
	versions := fx.getReservationVersions()
	if err := frozen.cmd.Process.Signal(syscall.SIGCONT); err != nil {
		t.Fatal(err)
	}
	_ = frozen.cmd.Wait() // The provider exits because it has lost its Lease.
	fx.awaitSnapshots(2)
	const aboutToBeSent = 3 // See servers.minWindow.
	if n := fx.countHostWritesInKeaLog() - writes; n > 2*aboutToBeSent {
		t.Errorf("there were %d changes in Kea since the first one went on", n)
	}
	awaitMoved()
	fx.expectReservationsUnchanged("while the first one went on", versions)
}
