// SPDX-License-Identifier: Apache-2.0

package chaos

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/netip"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/controller"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// pinned is the expected reservation of a device, and the expected state of its resource.
type pinned struct {
	config, name string // of the provider configuration, and of the resource or the machine
	id           identity
	subnetID     uint32
	addresses    []netip.Addr
	hostname     string
	state        string // the state of a resource that is not Ready
}

// mustBeInKea reports whether the provider must have written the reservation.
func (p pinned) mustBeInKea() bool {
	if p.hostname != "" {
		return true // A hostname is written even before the device has an address.
	}
	return p.addresses != nil && p.state == ""
}

// pinned returns the expected reservations of all devices in a family.
func (f fleet) pinned(family kea.Family, l *ledger) []pinned {
	var out []pinned
	for name, m := range f.machines {
		for _, d := range m.devices {
			if p, ok := f.pinnedInMachine(family, name, d); ok {
				out = append(out, p)
			}
		}
	}
	for name, r := range f.reservations {
		if r.family != family {
			continue
		}
		p := pinned{config: r.config, name: name, id: r.id, subnetID: 1, hostname: r.hostname}
		for _, n := range r.addresses {
			p.addresses = append(p.addresses, addressIn(family, n))
		}
		if f.waitsForOwner(r) {
			p.state = string(v1alpha1.ReasonAddressConflict)
		} else if r.rangeFirst != 0 {
			p.addresses, p.state = l.allocation(f, name)
		} else if r.addresses == nil {
			p.addresses, p.state = f.leasedTo(family, r.id)
		}
		out = append(out, p)
	}
	for _, s := range f.liveSubnets(family) {
		for _, d := range slices.Concat(s.machines, s.reservations) {
			out = append(out, pinned{
				config:    s.config,
				name:      s.network.memberName(d),
				id:        byMAC(d),
				subnetID:  s.network.id(),
				addresses: []netip.Addr{s.network.addressOf(d)},
			})
		}
	}
	for i, p := range out {
		if family != kea.DHCPv4 || p.state != string(v1alpha1.ReasonAwaitingLease) {
			continue
		}
		poolIsFull := !l.available(f, addressRange{p.config, poolFirst}, p.id).IsValid()
		if poolIsFull {
			out[i].state = string(v1alpha1.ReasonNoLeaseToPin)
		}
	}
	if family == kea.DHCPv4 {
		for _, m := range f.registered() {
			out = append(out, pinned{
				config:    m.config,
				name:      m.name(),
				id:        byMAC(m.device),
				subnetID:  bootSubnetID,
				addresses: []netip.Addr{m.address},
			})
		}
	}
	return out
}

// pinnedInMachine returns the expected reservation of a machine's device, if the machine's provider
// configuration serves the family.
func (f fleet) pinnedInMachine(family kea.Family, name string, device int) (pinned, bool) {
	namespace, _, _ := strings.Cut(name, "/")
	p := pinned{config: f.configs[namespace], name: name, id: byMAC(device), subnetID: 1}
	duid := identity{kea.TypeDUID, device}
	leasesShareDUID := f.leased[kea.DHCPv4][device] == duid && f.leased[kea.DHCPv6][device] == duid
	if family == kea.DHCPv6 && leasesShareDUID {
		p.id = duid
	}
	p.addresses, p.state = f.leasedTo(family, p.id)
	return p, family == kea.DHCPv4 || slices.Contains(configs6, p.config)
}

// leasedTo returns the address that is leased to an identity. If there is no such lease, it returns
// the state of a resource that waits for the lease.
func (f fleet) leasedTo(family kea.Family, id identity) (addresses []netip.Addr, state string) {
	if f.hasLease(family, id) {
		return []netip.Addr{addressIn(family, id.device)}, ""
	}
	return nil, string(v1alpha1.ReasonAwaitingLease)
}

// hasLease reports whether a device has a lease that contains the identifier of id.
func (f fleet) hasLease(family kea.Family, id identity) bool {
	inLease, found := f.leased[family][id.device]
	if !found {
		return false
	}
	if family == kea.DHCPv4 && id.by == kea.TypeHWAddress {
		return true // Every DHCPv4 lease contains the hardware address.
	}
	return inLease == id
}

// violations describes how the servers differ from the fleet, or returns "" if they match. Each Kea
// server must have exactly the expected reservations and subnets, with the provider's marker, and
// everything that the provider does not manage must be unchanged. Exactly the expected resources
// must exist, and their status must report this state. Only the given families are checked.
func (fx *fixture) violations(ctx context.Context, families []kea.Family) string {
	var out []string
	compare := func(what string, want, got []string, err error) {
		if err != nil {
			out = append(out, fmt.Sprintf("cannot read %s: %v", what, err))
		} else if diff := difference(want, got); diff != "" {
			out = append(out, fmt.Sprintf("%s, -want +got:%s", what, diff))
		}
	}
	for _, family := range families {
		all := fx.fleet.pinned(family, fx.ledger)
		for _, s := range fx.serversIn(family) {
			got, err := s.hosts(ctx, all)
			compare("the reservations of "+s.name, s.wantedHosts(all), got, err)
			got, err = s.subnets(ctx, fx.fleet)
			compare("the subnets of "+s.name, fx.fleet.wantedSubnets(s), got, err)
		}
		got, err := fx.resources(ctx, family)
		compare(family.String()+" reservation resources", wantedResources(all), got, err)
		got, err = fx.keaSubnets(ctx, family)
		compare(family.String()+" subnet resources", fx.fleet.wantedKeaSubnets(family), got, err)
		want, got, err := fx.configurations(ctx, family)
		compare("ClusterProviderConfigs", want, got, err)
	}
	got, err := fx.networkConfigurations(ctx, families)
	compare("NetworkConfigurations", fx.fleet.wantedMachines(families), got, err)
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
		switch {
		case counts[line] > 0:
			fmt.Fprintf(&b, "\n  + %s", line)
		case counts[line] < 0:
			fmt.Fprintf(&b, "\n  - %s", line)
		}
	}
	return b.String()
}

// wantedHosts returns the lines that server.hosts must return.
func (s *server) wantedHosts(all []pinned) []string {
	out := slices.Clone(s.foreign)
	for _, p := range all {
		if p.config == s.config && p.mustBeInKea() {
			out = append(out, fmt.Sprintf("%s %d %s %s ours", p.id.identifier(), p.subnetID, p.addresses, p.hostname))
		}
	}
	return out
}

// hosts describes each reservation of a server in one line. It omits unmanaged hostnames.
func (s *server) hosts(ctx context.Context, all []pinned) ([]string, error) {
	managed := map[kea.Identifier]bool{}
	for _, p := range all {
		managed[p.id.identifier()] = p.hostname != ""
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
	return fmt.Sprintf("%s %d %s %s ours",
		r.Identifier, r.SubnetID, slices.SortedFunc(slices.Values(r.Addresses()), netip.Addr.Compare), r.Hostname)
}

func wantedResources(all []pinned) []string {
	var out []string
	for _, p := range all {
		namespace, _, _ := strings.Cut(p.name, "/")
		out = append(out, fmt.Sprintf("%s %s %s %s %s",
			namespace, p.id.identifier().ExternalName(), p.config, p.addresses, cmp.Or(p.state, "Ready")))
	}
	return out
}

// resources describes each KeaReservation or each KeaReservation6 in one line.
func (fx *fixture) resources(ctx context.Context, family kea.Family) (out []string, err error) {
	if family == kea.DHCPv6 {
		all := &v1alpha1.KeaReservation6List{}
		err = fx.client.List(ctx, all)
		for i := range all.Items {
			r := &all.Items[i]
			p := all.Items[i].Spec.ForProvider
			out = append(out, describeResource(r, externalNameOf(p.HWAddress, (*v1alpha1.Identifier)(p.Identifier)), p.IPAddresses...))
		}
		return out, err
	}
	all := &v1alpha1.KeaReservationList{}
	err = fx.client.List(ctx, all)
	for i := range all.Items {
		r := &all.Items[i]
		p := all.Items[i].Spec.ForProvider
		out = append(out, describeResource(r, externalNameOf(p.HWAddress, p.Identifier), p.IPAddress))
	}
	return out, err
}

// describeResource formats a reservation resource, given the device and the addresses in its spec.
func describeResource(r resource.ModernManaged, device string, inSpec ...string) string {
	var addresses []netip.Addr
	for _, text := range inSpec {
		if a, err := netip.ParseAddr(text); err == nil {
			addresses = append(addresses, a)
		}
	}
	config := r.GetProviderConfigReference().Name
	wanted := []xpv2.ConditionType{xpv2.TypeSynced, xpv2.TypeReady}
	if config == pairConfig && addresses != nil {
		wanted = append(wanted, v1alpha1.TypeReplicated)
	}
	return fmt.Sprintf("%s %s %s %s %s", r.GetNamespace(), device, config, addresses, readiness(r, wanted...))
}

// waitingReasons lists the Ready reasons of a resource that waits for an address.
var waitingReasons = []xpv2.ConditionReason{
	v1alpha1.ReasonAwaitingLease,
	v1alpha1.ReasonNoLeaseToPin,
	v1alpha1.ReasonNoFreeAddress,
	v1alpha1.ReasonAddressConflict,
}

// readiness returns "Ready" if the wanted conditions are true. Otherwise it describes the first
// condition that is not true.
func readiness(r resource.Conditioned, wanted ...xpv2.ConditionType) string {
	for _, t := range wanted {
		if c := r.GetCondition(t); c.Status != corev1.ConditionTrue {
			if t == xpv2.TypeReady && slices.Contains(waitingReasons, c.Reason) {
				return string(c.Reason)
			}
			return fmt.Sprintf("%s %s %s: %s", t, c.Status, c.Reason, c.Message)
		}
	}
	return "Ready"
}

func (f fleet) wantedMachines(families []kea.Family) []string {
	var out []string
	for name, m := range f.machines {
		phase := vitistack.PhaseReady
		var addresses []string
		for _, d := range m.devices {
			var own []string
			for _, family := range families {
				if p, ok := f.pinnedInMachine(family, name, d); ok && p.addresses != nil {
					own = append(own, p.addresses[0].String())
				} else if family == kea.DHCPv4 {
					phase = vitistack.PhaseReconciling
				}
			}
			addresses = append(addresses, macOf(d)+"="+strings.Join(own, ","))
		}
		out = append(out, fmt.Sprintf("%s %s %s", name, phase, sortedList(addresses)))
	}
	for _, s := range f.liveSubnets(kea.DHCPv4, kea.DHCPv6) {
		phase := byFamily(s.network, vitistack.PhaseReady, vitistack.PhaseReconciling) // The phase describes only IPv4.
		for _, d := range s.machines {
			line := fmt.Sprintf("%s %s %s=", s.network.memberName(d), phase, macOf(d))
			if slices.Contains(families, s.network.family()) {
				line += s.network.addressOf(d).String()
			}
			out = append(out, line)
		}
	}
	for _, m := range f.registered() {
		out = append(out, fmt.Sprintf("%s %s %s=%s", m.name(), vitistack.PhaseReady, macOf(m.device), m.address))
	}
	return out
}

func (fx *fixture) networkConfigurations(ctx context.Context, families []kea.Family) ([]string, error) {
	all := &vitistack.NetworkConfigurationList{}
	if err := fx.client.List(ctx, all); err != nil {
		return nil, err
	}
	var out []string
	for i := range all.Items {
		nc := &all.Items[i]
		var addresses []string
		for _, s := range nc.Status.NetworkInterfaces {
			own := s.IPv4Addresses
			if slices.Contains(families, kea.DHCPv6) {
				own = slices.Concat(own, s.IPv6Addresses)
			}
			addresses = append(addresses, s.MacAddress+"="+strings.Join(own, ","))
		}
		phase := nc.Status.Phase
		if phase != vitistack.PhaseReady && phase != vitistack.PhaseReconciling {
			phase += ": " + nc.Status.Message
		}
		out = append(out, fmt.Sprintf("%s %s %s", nameOf(nc), phase, sortedList(addresses)))
	}
	return out, nil
}

// configurations describes the wanted and the actual health of the provider configurations.
func (fx *fixture) configurations(ctx context.Context, family kea.Family) (want, got []string, err error) {
	names := configs
	healthy := v1alpha1.TypeHealthy
	if family == kea.DHCPv6 {
		names = configs6
		healthy = v1alpha1.TypeDHCP6Healthy
	}
	for _, name := range names {
		c := &v1alpha1.ClusterProviderConfig{}
		if err := fx.client.Get(ctx, types.NamespacedName{Name: name}, c); err != nil {
			return nil, nil, err
		}
		want = append(want, name+" Ready")
		got = append(got, name+" "+readiness(c, healthy))
	}
	return want, got, nil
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

// stableFor is how long all checks must keep passing. It covers several snapshots.
const stableFor = 4 * time.Second

// await waits until all checks pass and keep passing. It returns the violated checks if that does
// not happen in time.
func (fx *fixture) await(families ...kea.Family) string {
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
		wrong := fx.violations(fx.t.Context(), families)
		switch {
		case wrong != "":
			since = time.Time{}
		case since.IsZero():
			since = time.Now()
		case time.Since(since) > stableFor:
			return ""
		}
		if time.Now().After(deadline) {
			return cmp.Or(wrong, "The checks did not pass for long enough.")
		}
	}
}

// checkNothingStale reconciles every resource of an idle cluster, and checks that neither Kea nor any
// condition changes.
func (fx *fixture) checkNothingStale() string {
	kinds := []schema.GroupVersionKind{vitistack.NetworkConfigurationGroupVersionKind}
	for _, k := range controller.Kinds {
		kinds = append(kinds, v1alpha1.SchemeGroupVersion.WithKind(k.Info().Name))
	}
	changes := func() (n int) {
		for _, name := range replicas {
			log, err := os.ReadFile(fx.targets[name].(*program).log)
			if err != nil {
				fx.t.Fatal(err)
			}
			for line := range strings.Lines(string(log)) {
				// Restores are summarized later, and await has shown that nothing is missing.
				if strings.Contains(line, "Changed Kea") && !strings.Contains(line, "restore") {
					n++
				}
			}
		}
		return n
	}
	before := changes()
	diff := testenv.ReconcileAll(fx.t, fx.client, "", kinds...)
	if diff != "" || changes() != before {
		return fmt.Sprintf("a reconcile made %d changes in Kea, and these changes of conditions:\n%s", changes()-before, diff)
	}
	return ""
}
