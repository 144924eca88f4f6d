// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"fmt"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/imports"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

func objectsCode(t lifecycle.ObjectType) string { return string(t) + "-problems" }

// ObjectChecks returns the check of each kind's objects in a set that servers.ReadOnce returned.
func ObjectChecks(ctx context.Context, kinds lifecycle.Kinds, set *servers.Set) (out []findings.SetCheck) {
	from := imports.NewSource(set, nil)
	for _, k := range kinds.In(set.Family()) {
		out = append(out, findings.SetCheck{
			Code:    objectsCode(k.Info().Object),
			Success: fmt.Sprintf("a %s would report no further problem", k.Info().Name),
			Run:     func([]*findings.Server) []findings.Finding { return checkKind(ctx, k, &from) },
		})
	}
	return out
}

func checkKind(ctx context.Context, k lifecycle.Kind, from *imports.Source) []findings.Finding {
	object := k.Info().Object
	problems, err := k.Check(ctx, from)
	var harmful, harmless []string
	for _, p := range problems {
		text := kea.Printable(p.Subject + ": " + p.Message)
		if p.Harmful {
			harmful = append(harmful, text)
		} else {
			harmless = append(harmless, text)
		}
	}
	out := slices.Concat(
		findings.Listing(harmful, "problem", findings.Finding{
			Severity: findings.Error,
			Message:  fmt.Sprintf("%ss have settings that harm clients", object),
		}),
		findings.Listing(harmless, "problem", findings.Finding{
			Severity: findings.Warning,
			Message:  fmt.Sprintf("%ss may not work as intended", object),
		}),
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
	return out
}
