// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"encoding/json"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
)

// subnetFields is the table of a subnet's settings. Each row has the member's name in Kea, which is
// also its name in the ownership marker, and the fields of the spec and the status.
//
// Pools and options are lists that are managed entry by entry, so convert.go converts them. The
// prefix, the ID and the shared network identify or place the subnet and are not settings.
func subnetFields(spec *Spec, status *Status) []field {
	return []field{
		duration("valid-lifetime", spec.ValidLifetime, &status.ValidLifetime),
		duration("min-valid-lifetime", spec.MinValidLifetime, &status.MinValidLifetime),
		duration("max-valid-lifetime", spec.MaxValidLifetime, &status.MaxValidLifetime),
		duration(kea.MemberPreferredLifetime, spec.PreferredLifetime, &status.PreferredLifetime),
		duration("renew-timer", spec.RenewTimer, &status.RenewTimer),
		duration("rebind-timer", spec.RebindTimer, &status.RebindTimer),
		text("next-server", spec.NextServer, &status.NextServer),
		text("server-hostname", spec.ServerHostname, &status.ServerHostname),
		text("boot-file-name", spec.BootFileName, &status.BootFileName),
		relay("relay", spec.Relay, &status.Relay),
		text("interface", spec.Interface, &status.Interface),
		classes("client-classes", spec.ClientClasses, &status.ClientClasses),
		classes("evaluate-additional-classes", spec.EvaluateAdditionalClasses, &status.EvaluateAdditionalClasses),
		flag("authoritative", spec.Authoritative, &status.Authoritative),
		flag("match-client-id", spec.MatchClientID, &status.MatchClientID),
		flag("reservations-in-subnet", spec.ReservationsInSubnet, &status.ReservationsInSubnet),
		flag("reservations-out-of-pool", spec.ReservationsOutOfPool, &status.ReservationsOutOfPool),
		flag("reservations-global", spec.ReservationsGlobal, &status.ReservationsGlobal),
		flag("ddns-send-updates", spec.DDNSSendUpdates, &status.DDNSSendUpdates),
		flag("ddns-override-no-update", spec.DDNSOverrideNoUpdate, &status.DDNSOverrideNoUpdate),
		flag("ddns-override-client-update", spec.DDNSOverrideClientUpdate, &status.DDNSOverrideClientUpdate),
		flag("ddns-update-on-renew", spec.DDNSUpdateOnRenew, &status.DDNSUpdateOnRenew),
		text("ddns-replace-client-name", spec.DDNSReplaceClientName, &status.DDNSReplaceClientName),
		text("ddns-generated-prefix", spec.DDNSGeneratedPrefix, &status.DDNSGeneratedPrefix),
		text("ddns-qualifying-suffix", spec.DDNSQualifyingSuffix, &status.DDNSQualifyingSuffix),
		text("ddns-conflict-resolution-mode", spec.DDNSConflictResolutionMode, &status.DDNSConflictResolutionMode),
		duration("ddns-ttl", spec.DDNSTTL, &status.DDNSTTL),
		fraction("ddns-ttl-percent", spec.DDNSTTLPercent, &status.DDNSTTLPercent),
		duration("ddns-ttl-min", spec.DDNSTTLMin, &status.DDNSTTLMin),
		duration("ddns-ttl-max", spec.DDNSTTLMax, &status.DDNSTTLMax),
		text(kea.MemberHAServer, spec.HAServerName, &status.HAServerName),
		text(kea.MemberComment, spec.Comment, &status.Comment),
	}
}

// fields6 are the rows of subnetFields that a KeaSubnet6 has.
var fields6 = []string{kea.MemberValidLifetime, kea.MemberPreferredLifetime, "renew-timer", "rebind-timer", "relay", "interface", kea.MemberHAServer}

// hasField reports whether the kind that manages a prefix has a row of subnetFields.
func hasField(prefix netip.Prefix, name string) bool {
	if prefix.Addr().Is6() {
		return slices.Contains(fields6, name)
	}
	return name != kea.MemberPreferredLifetime
}

// A field connects a member of Kea's configuration to a spec and a status.
type field struct {
	name string
	// fromSpec and fromStatus set the member, unless the field is omitted.
	fromSpec, fromStatus func(kea.Members)
	// toStatus sets the status field, unless the member is missing.
	toStatus func(kea.Members)
}

// newField returns a field whose value has the type T in Kea. spec and status are nil if omitted.
func newField[T any](name string, spec, status *T, observe func(T)) field {
	setter := func(value *T) func(kea.Members) {
		return func(m kea.Members) {
			if value != nil {
				m.Set(name, *value)
			}
		}
	}
	return field{
		name:       name,
		fromSpec:   setter(spec),
		fromStatus: setter(status),
		toStatus: func(m kea.Members) {
			var value T
			if m.Get(name, &value) {
				observe(value)
			}
		},
	}
}

func flag(name string, spec *bool, status **bool) field {
	return newField(name, spec, *status, func(v bool) { *status = &v })
}

func text(name string, spec, status *string) field {
	var last *string
	if *status != "" {
		last = status
	}
	return newField(name, spec, last, func(v string) { *status = convert.ValidUTF8(v) })
}

func classes(name string, spec []string, status *[]string) field {
	list := func(names []string) *[]string {
		if names == nil {
			return nil
		}
		return &names
	}
	return newField(name, list(kea.ClassNames(spec)), list(*status), func(v []string) { *status = convert.AllValidUTF8(v) })
}

// duration converts to whole seconds.
func duration(name string, spec *metav1.Duration, status **metav1.Duration) field {
	seconds := func(d *metav1.Duration) *int64 {
		if d == nil {
			return nil
		}
		return new(int64(d.Duration / time.Second))
	}
	return newField(name, seconds(spec), seconds(*status), func(v int64) {
		*status = &metav1.Duration{Duration: time.Duration(v) * time.Second}
	})
}

// fraction writes a number as Kea returns it, so that the two compare equal: with six significant
// digits, and always with a decimal point, without which Kea rejects it as an integer.
func fraction(name string, spec *float64, status **float64) field {
	number := func(f *float64) *json.RawMessage {
		if f == nil {
			return nil
		}
		digits := strconv.FormatFloat(*f, 'g', 6, 64)
		if !strings.ContainsAny(digits, ".e") {
			digits += ".0"
		}
		return new(json.RawMessage(digits))
	}
	return newField(name, number(spec), number(*status), func(v json.RawMessage) {
		if f, err := strconv.ParseFloat(string(v), 64); err == nil {
			*status = &f
		}
	})
}

func relay(name string, spec *v1alpha1.SubnetRelay, status **v1alpha1.SubnetRelayObservation) field {
	type addresses struct {
		IPAddresses []string `json:"ip-addresses"`
	}
	var want *addresses
	if spec != nil && spec.IPAddresses != nil {
		want = (*addresses)(spec)
	}
	return newField(name, want, (*addresses)(*status), func(v addresses) { *status = (*v1alpha1.SubnetRelayObservation)(&v) })
}
