// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
)

// Values for the parameter locked of restoreWithLeases.
const (
	insideExclusively  = true
	outsideExclusively = false
)

// restoreWithLeases calls add to put lost subnets on a server, and fetches their leases from the
// server's partners. Where subnets have an ha-server-name, a returning server fetches only the leases
// of the subnets that it has at that moment (lease_sync_filter.cc in Kea's source), and would give the
// partner's other addresses to a second client. add therefore gets such subnets closed.
//
// The subnets are opened even if the leases cannot be fetched. If the provider exits first, their
// resources open them.
//
// Partners synchronize in turn, inside Set.Exclusively; locked means that the caller is already inside. ha-sync
// blocks Kea's main thread, which also answers the partner unless http-dedicated-listener is on. add does not
// wait for its turn, because a server rejects its partner's lease updates in a subnet that it lacks.
func restoreWithLeases(ctx context.Context, s *servers.Server, lost []managedSubnet, locked bool, add func([]managedSubnet) error) error {
	closed := partnersToSync(ctx, s, lost)
	added := slices.Clone(lost)
	for i, m := range lost {
		if closed[m.Config.ID] != "" {
			owner, _ := ownership.MarkOf(m.Config.UserContext)
			added[i].Config = decide.Closed(m.Config, owner)
		}
	}
	err := add(added)
	if servers.IsUnavailable(err) {
		return err
	}
	if err != nil && len(closed) == 0 {
		return err // No closed subnet is left to open.
	}
	// The server may have left the waiting state while the subnets were added.
	partners := slices.Compact(slices.Sorted(maps.Values(partnersToSync(ctx, s, lost))))
	finish := func() error { return errors.Join(err, syncAndOpen(ctx, s, partners, lost, closed)) }
	if locked || len(partners) == 0 {
		return finish()
	}
	return s.Set().Exclusively(finish)
}

// syncAndOpen fetches the partners' leases, and then opens the lost subnets that were added closed.
func syncAndOpen(ctx context.Context, s *servers.Server, partners []string, lost []managedSubnet, closed map[uint32]string) (err error) {
	for _, partner := range partners {
		if syncErr := s.Client().SyncLeases(ctx, partner); syncErr != nil {
			if servers.IsUnavailable(syncErr) {
				withRestartHandler(s, func(r *restartHandler) { r.syncUnanswered = true })
			}
			sync := kea.ManualCommand{Family: s.Set().Family(), Name: "ha-sync", Arguments: fmt.Sprintf(`{"server-name": %q, "max-period": 60}`, partner)}
			s.Log("Cannot fetch the leases of restored subnets, so Kea may lease an address twice: send ha-sync to the server",
				"partner", partner, "command", sync.Shell(), "reason", kea.Printable(syncErr.Error()))
			continue
		}
		s.Log("Fetched the leases of restored subnets", "partner", partner)
	}
	for _, m := range lost {
		if closed[m.Config.ID] == "" || servers.IsUnavailable(err) {
			continue
		}
		// After a refused addition, the ID may belong to another subnet.
		has, openErr := s.Client().SubnetConfig(ctx, m.Config.ID)
		if openErr == nil && decide.IsClosed(has) {
			openErr = s.Client().UpdateSubnet(ctx, m.Config)
		}
		err = errors.Join(err, openErr)
	}
	return err
}

// partnersToSync returns the partner to fetch each subnet's leases from, by subnet ID. It omits the
// subnets that need no ha-sync, and those for which ha-sync cannot succeed.
func partnersToSync(ctx context.Context, s *servers.Server, subnets []managedSubnet) map[uint32]string {
	var unanswered bool
	withRestartHandler(s, func(r *restartHandler) { unanswered = r.syncUnanswered })
	if unanswered || len(s.HA()) == 0 {
		return nil
	}
	names := map[uint32]string{}
	networks := map[string]kea.SharedNetwork{"": {}}
	for _, m := range subnets {
		if _, read := networks[m.SharedNetwork]; !read {
			networks[m.SharedNetwork], _ = s.Client().SharedNetwork(ctx, m.SharedNetwork) // Joining the network reports the error.
		}
		own, _ := m.Config.UserContext[decide.FieldHAServer].(string)
		if name := cmp.Or(own, networks[m.SharedNetwork].HAServerName); name != "" {
			names[m.Config.ID] = name
		}
	}
	if len(names) == 0 {
		return nil
	}
	relationships := s.HA() // The last known state applies if this one command fails.
	if status, err := s.Client().Status(ctx); err == nil {
		relationships = status.HA
	}
	partners := map[uint32]string{}
	for _, r := range relationships {
		partnerAnswers := r.PeerName != "" && !r.PeerInterrupted && r.State != "partner-down"
		// A waiting server has yet to synchronize by itself.
		if !partnerAnswers || r.State == "waiting" {
			continue
		}
		for id, name := range names {
			if name == r.ServerName || name == r.PeerName {
				partners[id] = r.PeerName
			}
		}
	}
	return partners
}
