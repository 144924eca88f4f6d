// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/subnet"
)

// observationOf returns a subnet as the status has it. When Kea and the provider restart together, the values that the spec does not
// name are nowhere else: lastConfig reads them back.
func observationOf(s kea.SubnetConfig) v1alpha1.KeaSubnetObservation {
	haServer, _ := s.UserContext[subnet.FieldHAServer].(string)
	out := v1alpha1.KeaSubnetObservation{
		SubnetID: new(int64(s.ID)), Subnet: s.Prefix.Masked().String(), OptionData: observedOptions(s.OptionData),
		ValidLifetime: duration(s.ValidLifetime), MinValidLifetime: duration(s.MinValidLifetime), MaxValidLifetime: duration(s.MaxValidLifetime),
		RenewTimer: duration(s.RenewTimer), RebindTimer: duration(s.RebindTimer),
		NextServer: s.NextServer, ServerHostname: lifecycle.Printable(s.ServerHostname), BootFileName: lifecycle.Printable(s.BootFileName),
		ClientClasses: lifecycle.AllPrintable(s.ClientClasses), EvaluateAdditionalClasses: lifecycle.AllPrintable(s.AdditionalClasses),
		MatchClientID: s.MatchClientID, ReservationsGlobal: s.ReservationsGlobal,
		ReservationsInSubnet: s.ReservationsInSubnet, ReservationsOutOfPool: s.ReservationsOutOfPool,
		HAServerName: lifecycle.Printable(haServer),
	}
	if len(s.RelayAddresses) > 0 {
		out.Relay = &v1alpha1.SubnetRelayObservation{}
		for _, a := range s.RelayAddresses {
			out.Relay.IPAddresses = append(out.Relay.IPAddresses, a.String())
		}
	}
	for _, p := range s.Pools {
		out.Pools = append(out.Pools, v1alpha1.SubnetPoolObservation{
			First: p.Range.First.String(), Last: p.Range.Last.String(), OptionData: observedOptions(p.OptionData),
			ClientClasses: lifecycle.AllPrintable(p.ClientClasses), EvaluateAdditionalClasses: lifecycle.AllPrintable(p.AdditionalClasses),
		})
	}
	return out
}

// lastConfig returns the configuration that a status has, without the values that cannot be read there.
func lastConfig(last v1alpha1.KeaSubnetObservation) kea.SubnetConfig {
	out := kea.SubnetConfig{
		ValidLifetime: seconds(last.ValidLifetime), MinValidLifetime: seconds(last.MinValidLifetime), MaxValidLifetime: seconds(last.MaxValidLifetime),
		RenewTimer: seconds(last.RenewTimer), RebindTimer: seconds(last.RebindTimer), OptionData: lastOptions(last.OptionData),
		NextServer: last.NextServer, ServerHostname: last.ServerHostname, BootFileName: last.BootFileName,
		ClientClasses: last.ClientClasses, AdditionalClasses: last.EvaluateAdditionalClasses,
		MatchClientID: last.MatchClientID, ReservationsGlobal: last.ReservationsGlobal,
		ReservationsInSubnet: last.ReservationsInSubnet, ReservationsOutOfPool: last.ReservationsOutOfPool,
	}
	if last.HAServerName != "" {
		out.UserContext = map[string]any{subnet.FieldHAServer: last.HAServerName}
	}
	if last.Relay != nil {
		out.RelayAddresses, _ = addresses(last.Relay.IPAddresses...)
	}
	for _, pool := range last.Pools {
		if ends, err := addresses(pool.First, pool.Last); err == nil {
			out.Pools = append(out.Pools, kea.PoolConfig{
				Range: kea.Pool{First: ends[0], Last: ends[1]}, OptionData: lastOptions(pool.OptionData),
				ClientClasses: pool.ClientClasses, AdditionalClasses: pool.EvaluateAdditionalClasses,
			})
		}
	}
	return out
}

func observedOptions(options []kea.OptionData) (out []v1alpha1.OptionObservation) {
	for _, o := range options {
		out = append(out, lifecycle.ObservedOption(o))
	}
	return out
}

// lastOptions returns the options of a status that have their whole content there.
func lastOptions(options []v1alpha1.OptionObservation) (out []kea.OptionData) {
	for _, o := range options {
		if observed := lifecycle.OptionOf(v1alpha1.OptionData(o)); !observed.Opaque() && !strings.Contains(observed.Data, lifecycle.Replacement) {
			out = append(out, observed)
		}
	}
	return out
}

func duration(seconds *uint32) *metav1.Duration {
	if seconds == nil {
		return nil
	}
	return &metav1.Duration{Duration: time.Duration(*seconds) * time.Second}
}

func seconds(d *metav1.Duration) *uint32 {
	if d == nil {
		return nil
	}
	return new(uint32(d.Duration / time.Second)) //nolint:gosec // The API bounds it, or this provider wrote it.
}
