// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/imports"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

func objectsCode(t lifecycle.ObjectType) string { return string(t) + "-problems" }

// CheckObjects runs the checks of the kinds on the objects in a set that servers.ReadOnce returned. It omits the
// problems that the earlier findings report.
func CheckObjects(ctx context.Context, kinds lifecycle.Kinds, set *servers.Set, earlier []findings.Finding) (out []findings.Finding) {
	reported := map[string]bool{}
	for _, f := range earlier {
		for _, item := range f.Items {
			subject, _, _ := strings.Cut(item, ": ")
			reported[subject] = reported[subject] || f.Code == findings.CodeSelection
		}
	}
	from := imports.NewSource(set, nil)
	for _, k := range kinds.In(set.Family()) {
		for _, f := range checkKind(ctx, k, &from, reported) {
			f.Code, f.Daemon = objectsCode(k.Info().Object), findings.Daemon(set.Family())
			out = append(out, f)
		}
	}
	return out
}

func checkKind(ctx context.Context, k lifecycle.Kind, from *imports.Source, reported map[string]bool) []findings.Finding {
	object := k.Info().Object
	problems, err := k.Check(ctx, from)
	items := map[bool][]string{}
	for _, p := range slices.DeleteFunc(problems, func(p imports.Problem) bool { return reported[p.SameAs] }) {
		items[p.Harmful] = append(items[p.Harmful], kea.Printable(p.Subject+": "+p.Message, kea.MaxMessage))
	}
	out := slices.Concat(
		findings.Listing(items[true], "problem", findings.Finding{Severity: findings.Error, Message: fmt.Sprintf("%ss have settings that harm clients", object)}),
		findings.Listing(items[false], "problem", findings.Finding{Severity: findings.Warning, Message: fmt.Sprintf("%ss may not work as intended", object)}),
	)
	skipped := func(message string) {
		out = append(out, findings.Finding{Severity: findings.Skipped, Message: message})
	}
	if err != nil {
		skipped(err.Error())
	}
	for _, s := range from.Set.All() {
		switch {
		case s.CheckUsable() != nil:
			skipped(s.Name + ": " + findings.NotRead)
		case object == lifecycle.Subnet && !from.Set.Mirror.Settings(s.Name).SubnetsKnown:
			skipped(s.Name + ": the subnets could not be read")
		case object == lifecycle.Reservation && s.Result().DatabaseErr != nil:
			skipped(s.Name + ": " + s.Result().DatabaseErr.Error())
		}
	}
	if len(out) == 0 {
		return []findings.Finding{{Severity: findings.OK, Message: fmt.Sprintf("a %s would report no further problem", k.Info().Name)}}
	}
	return out
}
