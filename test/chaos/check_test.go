// SPDX-License-Identifier: Apache-2.0

package chaos

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/vitistack"
)

// pinned is the reservation that a device must have in Kea.
type pinned struct {
	config, name string // of the provider configuration, and of the resource or the machine
	id           kea.Identifier
	subnetID     uint32
	address      netip.Addr // the zero value for none
	hostname     string
	state        string // the state of a resource without an address
}

// pinned returns the expected reservations of all devices.
func (f fleet) pinned(l *ledger) []pinned {
	var out []pinned
	for name, m := range f.machines {
		namespace, _, _ := strings.Cut(name, "/")
		for _, d := range m.devices {
			p := pinned{config: f.configs[namespace], name: name, id: byMAC(d).identifier(), subnetID: 1, state: string(v1alpha1.ReasonAwaitingLease)}
			if f.leased[d] {
				p.address = addressOf(d)
			}
			out = append(out, p)
		}
	}
	for name, r := range f.reservations {
		p := pinned{config: r.config, name: name, id: r.id.identifier(), subnetID: 1, address: addressOf(r.address), hostname: r.hostname}
		if r.rangeFirst != 0 {
			p.address, p.state = l.allocation(f, name)
		}
		out = append(out, p)
	}
	for _, s := range f.liveSubnets() {
		for _, d := range slices.Concat(s.machines, s.reservations) {
			out = append(out, pinned{config: s.config, name: s.network.memberName(d), id: byMAC(d).identifier(), subnetID: s.network.id(), address: s.network.addressOf(d)})
		}
	}
	return out
}

// violations describes how the servers differ from the fleet, or returns "" if they match. Each Kea
// server must have exactly the expected reservations and subnets, with the provider's marker, and
// everything that the provider does not manage must be unchanged. Exactly the expected resources
// must exist, and their status must report this state.
func (fx *fixture) violations(ctx context.Context) string {
	var out []string
	compare := func(what string, want, got []string, err error) {
		if err != nil {
			out = append(out, fmt.Sprintf("cannot read %s: %v", what, err))
		} else if diff := difference(want, got); diff != "" {
			out = append(out, fmt.Sprintf("%s, -want +got:%s", what, diff))
		}
	}
	all := fx.fleet.pinned(fx.ledger)
	for _, s := range fx.keas {
		got, err := s.hosts(ctx, all)
		compare("the reservations of "+s.name, s.wanted(all), got, err)
		got, err = s.subnets(ctx, fx.fleet)
		compare("the subnets of "+s.name, fx.fleet.wantedSubnets(s), got, err)
	}
	got, err := fx.resources(ctx)
	compare("KeaReservations", wantedResources(all), got, err)
	got, err = fx.keaSubnets(ctx)
	compare("KeaSubnets", fx.fleet.wantedKeaSubnets(), got, err)
	got, err = fx.networkConfigurations(ctx)
	compare("NetworkConfigurations", fx.fleet.wantedMachines(), got, err)
	got, err = fx.configurations(ctx)
	compare("ClusterProviderConfigs", []string{mysqlConfig + " Healthy True", pairConfig + " Healthy True", postgresConfig + " Healthy True"}, got, err)
	return strings.Join(out, "\n")
}

// difference returns the lines that occur more often in one list than in the other.
func difference(want, got []string) string {
	counts := map[string]int{}
	for _, line := range got {
		counts[line]++
	}
	for _, line := range want {
		counts[line]--
	}
	var b strings.Builder
	for _, line := range slices.Sorted(maps.Keys(counts)) {
		if n := counts[line]; n != 0 {
			sign := map[bool]string{true: "+", false: "-"}[n > 0]
			fmt.Fprintf(&b, "\n  %s %s", sign, line)
		}
	}
	return b.String()
}

// wanted returns the lines that server.hosts must return.
func (s *server) wanted(all []pinned) []string {
	out := slices.Clone(s.foreign)
	for _, p := range all {
		if p.config == s.config && p.address.IsValid() {
			out = append(out, fmt.Sprintf("%s %d %s %s ours", p.id, p.subnetID, p.address, p.hostname))
		}
	}
	return out
}

// hosts describes each reservation of a server in one line. It omits unmanaged hostnames.
func (s *server) hosts(ctx context.Context, all []pinned) ([]string, error) {
	managed := map[kea.Identifier]bool{}
	for _, p := range all {
		managed[p.id] = p.hostname != ""
	}
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	var out []string
	for page, err := range s.client.ReservationPages(ctx, 1000) {
		if err != nil {
			return nil, err
		}
		for _, r := range page.Reservations() {
			out = append(out, describe(r, managed[r.Identifier]))
		}
	}
	return out, nil
}

// describe formats a reservation as one line. It includes every field of a reservation that the
// provider does not own.
func describe(r kea.Reservation, managesHostname bool) string {
	if _, ours := r.UserContext["crossplane"]; !ours {
		all, err := json.Marshal(r)
		if err != nil {
			return err.Error()
		}
		return string(all)
	}
	if !managesHostname {
		r.Hostname = ""
	}
	return fmt.Sprintf("%s %d %s %s ours", r.Identifier, r.SubnetID, r.IPAddress, r.Hostname)
}

func wantedResources(all []pinned) []string {
	var out []string
	for _, p := range all {
		namespace, _, _ := strings.Cut(p.name, "/")
		state := "Ready"
		if !p.address.IsValid() {
			state = p.state
		}
		out = append(out, fmt.Sprintf("%s %s %s %s %s", namespace, p.id.ExternalName(), p.config, textOf(p.address), state))
	}
	return out
}

func (fx *fixture) resources(ctx context.Context) ([]string, error) {
	all := &v1alpha1.KeaReservationList{}
	if err := fx.client.List(ctx, all); err != nil {
		return nil, err
	}
	var out []string
	for i := range all.Items {
		r := &all.Items[i]
		out = append(out, fmt.Sprintf("%s %s %s %s %s", r.Namespace, externalNameOf(r.Spec.ForProvider.HWAddress, r.Spec.ForProvider.Identifier),
			r.Spec.ProviderConfigReference.Name, r.Spec.ForProvider.IPAddress, state(r)))
	}
	return out, nil
}

// state returns "Ready", or the reason why a KeaReservation is not ready.
func state(r *v1alpha1.KeaReservation) string {
	wanted := []xpv2.ConditionType{xpv2.TypeSynced, xpv2.TypeReady}
	if r.Spec.ProviderConfigReference.Name == pairConfig && r.Spec.ForProvider.IPAddress != "" {
		wanted = append(wanted, v1alpha1.TypeReplicated)
	}
	return readiness(r, wanted...)
}

// readiness returns "Ready" if the wanted conditions are true, or else the first one that is not.
func readiness(r resource.Conditioned, wanted ...xpv2.ConditionType) string {
	for _, t := range wanted {
		if c := r.GetCondition(t); c.Status != corev1.ConditionTrue {
			if t == xpv2.TypeReady && (c.Reason == v1alpha1.ReasonAwaitingLease || c.Reason == v1alpha1.ReasonNoFreeAddress) {
				return string(c.Reason)
			}
			return fmt.Sprintf("%s %s %s: %s", t, c.Status, c.Reason, c.Message)
		}
	}
	return "Ready"
}

func (f fleet) wantedMachines() []string {
	var out []string
	for name, m := range f.machines {
		phase := vitistack.PhaseReady
		var addresses []string
		for _, d := range m.devices {
			address := ""
			if f.leased[d] {
				address = addressOf(d).String()
			} else {
				phase = vitistack.PhaseReconciling
			}
			addresses = append(addresses, macOf(d)+"="+address)
		}
		out = append(out, fmt.Sprintf("%s %s %s", name, phase, sortedList(addresses)))
	}
	for _, s := range f.liveSubnets() {
		for _, d := range s.machines {
			out = append(out, fmt.Sprintf("%s %s %s=%s", s.network.memberName(d), vitistack.PhaseReady, macOf(d), s.network.addressOf(d)))
		}
	}
	return out
}

func (fx *fixture) networkConfigurations(ctx context.Context) ([]string, error) {
	all := &vitistack.NetworkConfigurationList{}
	if err := fx.client.List(ctx, all); err != nil {
		return nil, err
	}
	var out []string
	for i := range all.Items {
		nc := &all.Items[i]
		var addresses []string
		for _, s := range nc.Status.NetworkInterfaces {
			addresses = append(addresses, s.MacAddress+"="+strings.Join(s.IPv4Addresses, ","))
		}
		phase := nc.Status.Phase
		if phase != vitistack.PhaseReady && phase != vitistack.PhaseReconciling {
			phase += ": " + nc.Status.Message
		}
		out = append(out, fmt.Sprintf("%s %s %s", nameOf(nc), phase, sortedList(addresses)))
	}
	return out, nil
}

func (fx *fixture) configurations(ctx context.Context) ([]string, error) {
	var out []string
	for _, name := range configs {
		c := &v1alpha1.ClusterProviderConfig{}
		if err := fx.client.Get(ctx, types.NamespacedName{Name: name}, c); err != nil {
			return nil, err
		}
		healthy := c.GetCondition(v1alpha1.TypeHealthy)
		line := fmt.Sprintf("%s Healthy %s", name, healthy.Status)
		if healthy.Status != corev1.ConditionTrue {
			line += ": " + healthy.Message
		}
		out = append(out, line)
	}
	return out, nil
}

func sortedList(s []string) string {
	slices.Sort(s)
	return strings.Join(s, " ")
}

// checkTimeout limits each read of a Kea server for a check.
const checkTimeout = 5 * time.Second

// recovery is how long the provider may take to converge after all faults have ended. A leader
// failover takes 17 s, and the HA pair needs about 10 s.
const recovery = 4 * time.Minute

// settled is how long all checks must keep passing. It covers several snapshots.
const settled = 4 * time.Second

// await waits until all checks pass and keep passing. It returns the violated checks if that does
// not happen in time.
func (fx *fixture) await() string {
	var since time.Time
	deadline := time.Now().Add(recovery)
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for ; ; <-tick.C {
		// A delayed request may have created the webhook after its removal.
		_ = fx.webhook.start()
		for _, s := range fx.fleet.subnets {
			fx.syncLeases(s)
		}
		_ = fx.releaseEnded() // A server may still be starting.
		wrong := fx.violations(fx.t.Context())
		switch {
		case wrong != "":
			since = time.Time{}
		case since.IsZero():
			since = time.Now()
		case time.Since(since) > settled:
			return ""
		}
		if time.Now().After(deadline) {
			return cmp.Or(wrong, "The checks did not pass for long enough.")
		}
	}
}
