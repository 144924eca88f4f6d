// SPDX-License-Identifier: Apache-2.0

package plantest

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/internal/cli/plan"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/dryrun"
)

// Content maps each object in Kea, named like Entry.Object, to the fields that scenarios set.
type Content map[string]map[string]string

// Read returns the content of a server.
func Read(tb testing.TB, c *kea.Client) Content {
	tb.Helper()
	subnets, err := c.Subnets(tb.Context())
	if err != nil {
		tb.Fatal(err)
	}
	out := Content{}
	for _, sub := range subnets {
		config, configErr := c.SubnetConfig(tb.Context(), sub.ID)
		hosts, err := c.ReservationsIn(tb.Context(), sub.ID)
		if err := errors.Join(configErr, err); err != nil {
			tb.Fatal(err)
		}
		fields := commonFields(config.UserContext, config.OptionData)
		fields["id"] = fmt.Sprint(sub.ID)
		if config.RenewTimer != nil {
			fields["renew-timer"] = fmt.Sprint(*config.RenewTimer)
		}
		for _, p := range config.Pools {
			fields["pool"] += p.Range.String()
		}
		out["subnet "+sub.Prefix.String()] = fields
		for _, h := range hosts {
			fields := commonFields(h.UserContext, h.OptionData)
			fields["hostname"] = h.Hostname
			fields["boot-file-name"] = h.BootFileName
			fields["client-classes"] = strings.Join(h.ClientClasses, ",")
			if h.IPAddress.IsValid() {
				fields["ip-address"] = h.IPAddress.String()
			}
			maps.DeleteFunc(fields, func(_, value string) bool { return value == "" })
			out[h.Identifier.ExternalName()+" in "+sub.Prefix.String()] = fields
		}
	}
	return out
}

func commonFields(userContext map[string]any, options []kea.OptionData) map[string]string {
	fields := map[string]string{}
	if owner, marked := ownership.MarkOf(userContext); marked {
		fields["owner"] = owner.Resource
	}
	for _, o := range options {
		fields["option "+o.Name] = o.Data
	}
	return fields
}

// optionCode matches the code in the name of an option that Kea has returned.
var optionCode = regexp.MustCompile(`\d+ \((.*)\)`)

// CheckContent returns an error unless applying the report's changes to before results in after.
// It ignores an object that two resources write, because the report does not list writes in order.
func CheckContent(report *plan.Report, server string, before, after Content) error {
	var errs []error
	want := maps.Clone(before)
	after = maps.Clone(after)
	writers := map[string]int{}
	for _, e := range report.Entries {
		if len(e.Servers) > 0 {
			writers[e.Object]++
		}
	}
	for _, e := range report.Entries {
		if writers[e.Object] > 1 {
			delete(want, e.Object)
			delete(after, e.Object)
			continue
		}
		if !slices.Contains(e.Servers, server) {
			continue
		}
		old, existed := before[e.Object]
		createsExisting := existed && e.Action == plan.Create
		updates := e.Action == plan.Adopt || e.Action == plan.Change
		// With several servers, an update also copies the object to the servers that lack it.
		updatesMissing := !existed && updates && len(e.Servers) == 1
		if createsExisting || updatesMissing {
			errs = append(errs, fmt.Errorf("%s: the action is %s, but Kea had %v", e.Name, e.Action, old))
		}
		fields := map[string]string{}
		maps.Copy(fields, old)
		if !existed {
			fields["owner"] = e.Namespace + "/" + e.Name
		}
		for _, f := range e.Changes {
			name := optionCode.ReplaceAllString(f.Name, "$1")
			if name == "managed fields" || !slices.Contains(f.Servers, server) {
				continue
			}
			if from, _, _ := strings.Cut(f.Old, " in cluster "); from != fields[name] {
				errs = append(errs, fmt.Errorf("%s: the plan changes %s from %q, but Kea had %q", e.Name, name, f.Old, fields[name]))
			}
			if f.New == dryrun.Allocated {
				f.New = cmp.Or(after[e.Object][name], "any address")
			}
			fields[name] = f.New
			if f.New == "" {
				delete(fields, name)
			}
		}
		want[e.Object] = fields
	}
	for object, fields := range want {
		if !maps.Equal(fields, after[object]) {
			errs = append(errs, fmt.Errorf("%s: the plan results in %v, but Kea has %v", object, fields, after[object]))
		}
		delete(after, object)
	}
	for object := range after {
		errs = append(errs, fmt.Errorf("%s was created without being planned", object))
	}
	return errors.Join(errs...)
}

// CheckStatus returns an error unless the Ready condition of a reconciled resource matches its entry.
func CheckStatus(e *plan.Entry, r lifecycle.Resource) error {
	ready := r.GetCondition(xpv2.TypeReady)
	var ok bool
	switch {
	case e.Action == plan.Skipped:
		ok = ready.Reason == ""
	case lifecycle.ObserveOnly(r):
		ok = (e.Action == plan.Blocked) != (ready.Status == corev1.ConditionTrue) || len(e.Warnings) > 0
	case e.Reason == string(xpv2.ReasonUnavailable):
		// The management policies forbid the write. Another resource may take the address later.
		ok = ready.Status == corev1.ConditionFalse
	case e.Reason != "":
		ok = string(ready.Reason) == e.Reason
	default:
		ok = ready.Status == corev1.ConditionTrue
	}
	if !ok {
		return fmt.Errorf("%s: the plan said %s %s, but Ready is %s %s %q",
			e.Name, e.Action, e.Reason, ready.Status, ready.Reason, ready.Message)
	}
	return nil
}
