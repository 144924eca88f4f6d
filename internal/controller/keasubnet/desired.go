// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"fmt"
	"net/netip"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/subnet"
)

// desiredOf returns the desired state of a KeaSubnet. It returns an error for a spec that the API
// server would refuse.
func desiredOf(mg *v1alpha1.KeaSubnet) (subnet.Desired, error) {
	p, last := mg.Spec.ForProvider, mg.Status.AtProvider
	desired := subnet.Desired{
		Resource: lifecycle.Name(mg), Adopt: isTrue(mg, v1alpha1.AnnotationKeyAdopt),
		ID: lastID(p.SubnetID), SharedNetwork: p.SharedNetworkName,
	}
	var err error
	if desired.Prefix, err = prefixOf(p.Subnet); err != nil {
		return desired, err
	}
	desired.Last.ID, desired.Last.SharedNetwork = lastID(last.SubnetID), last.SharedNetworkName
	desired.Last.Prefix, _ = netip.ParsePrefix(last.Subnet)
	desired.LastConfig = lastConfig(last)
	manage := func(field string, set bool) {
		if set {
			desired.Manages = append(desired.Manages, field)
		}
	}
	want := &desired.Want
	for _, f := range []struct {
		name string
		from *metav1.Duration
		to   **uint32
	}{
		{"valid-lifetime", p.ValidLifetime, &want.ValidLifetime},
		{"min-valid-lifetime", p.MinValidLifetime, &want.MinValidLifetime},
		{"max-valid-lifetime", p.MaxValidLifetime, &want.MaxValidLifetime},
		{"renew-timer", p.RenewTimer, &want.RenewTimer},
		{"rebind-timer", p.RebindTimer, &want.RebindTimer},
	} {
		manage(f.name, f.from != nil)
		*f.to = seconds(f.from)
	}
	for _, f := range []struct {
		name     string
		from, to *string
	}{
		{"next-server", p.NextServer, &want.NextServer},
		{"server-hostname", p.ServerHostname, &want.ServerHostname},
		{"boot-file-name", p.BootFileName, &want.BootFileName},
	} {
		manage(f.name, f.from != nil)
		if f.from != nil {
			*f.to = *f.from
		}
	}
	want.MatchClientID, want.ReservationsGlobal = p.MatchClientID, p.ReservationsGlobal
	want.ReservationsInSubnet, want.ReservationsOutOfPool = p.ReservationsInSubnet, p.ReservationsOutOfPool
	manage("match-client-id", p.MatchClientID != nil)
	manage("reservations-global", p.ReservationsGlobal != nil)
	manage("reservations-in-subnet", p.ReservationsInSubnet != nil)
	manage("reservations-out-of-pool", p.ReservationsOutOfPool != nil)
	want.ClientClasses, want.AdditionalClasses = kea.ClassNames(p.ClientClasses), kea.ClassNames(p.EvaluateAdditionalClasses)
	manage("client-classes", p.ClientClasses != nil)
	manage("evaluate-additional-classes", p.EvaluateAdditionalClasses != nil)
	if p.HAServerName != nil {
		manage(subnet.FieldHAServer, true)
		if *p.HAServerName != "" {
			want.UserContext = map[string]any{subnet.FieldHAServer: *p.HAServerName}
		}
	}
	for _, o := range p.OptionData {
		want.OptionData = append(want.OptionData, lifecycle.OptionOf(o))
	}
	if p.Relay != nil && p.Relay.IPAddresses != nil {
		manage("relay", true)
		if want.RelayAddresses, err = addresses(p.Relay.IPAddresses...); err != nil {
			return desired, fmt.Errorf("cannot use spec.forProvider.relay: %w", err)
		}
	}
	manage("pools", p.Pools != nil)
	for _, pool := range p.Pools {
		ends, err := addresses(pool.First, pool.Last)
		if err != nil {
			return desired, fmt.Errorf("cannot use spec.forProvider.pools: %w", err)
		}
		want.Pools = append(want.Pools, kea.PoolConfig{
			Range:         kea.Pool{First: ends[0], Last: ends[1]},
			ClientClasses: kea.ClassNames(pool.ClientClasses), AdditionalClasses: kea.ClassNames(pool.EvaluateAdditionalClasses),
		})
	}
	return desired, nil
}

func prefixOf(text string) (netip.Prefix, error) {
	prefix, err := netip.ParsePrefix(text)
	if err != nil || !prefix.Addr().Is4() {
		return netip.Prefix{}, fmt.Errorf("cannot use spec.forProvider.subnet %q: it must be an IPv4 prefix", text)
	}
	return prefix.Masked(), nil
}

func addresses(texts ...string) ([]netip.Addr, error) {
	out := make([]netip.Addr, 0, len(texts))
	for _, text := range texts {
		a, err := netip.ParseAddr(text)
		if err != nil || !a.Is4() {
			return nil, fmt.Errorf("%q is not an IPv4 address", text)
		}
		out = append(out, a)
	}
	return out, nil
}

// lastID returns a subnet-id; 0 if there is none.
func lastID(id *int64) uint32 {
	if id == nil {
		return 0
	}
	return uint32(*id) //nolint:gosec // The API bounds it, or this provider wrote it.
}

func isTrue(mg *v1alpha1.KeaSubnet, annotation string) bool {
	yes, _ := strconv.ParseBool(strings.TrimSpace(mg.GetAnnotations()[annotation])) // People write True, too.
	return yes
}
