// SPDX-License-Identifier: Apache-2.0

package revertmodel

import (
	"slices"

	"pgregory.net/rapid"
)

// A move adds steps to a history. No move depends on an earlier move, so rapid can shorten a failing history.
type move func(*Builder)

// Histories generates histories of an object with the given settings. After the adoption, a history has up to maxChanges
// changes of the spec, with restarts and outages between them. It then reverts the remaining edits, because only a revert
// shows whether a hand-made value was kept.
func Histories(setup Setup, settings []Setting, maxChanges int) *rapid.Generator[History] {
	edits := edits(settings)
	incidents := incidents(setup.Layout)
	changes := rapid.Custom(func(t *rapid.T) []move {
		return append(incidents.Draw(t, "incidents"), drawChange(t, edits))
	})
	return rapid.Custom(func(t *rapid.T) History {
		b := NewBuilder(setup, drawHandMade(t, settings))
		if isRare(t, "refused attempt") {
			b.Refuse(MisspellOption, edits.Draw(t, "attempt").of(Values{}))
		}
		first := edits.Draw(t, "first spec").of(Values{})
		if isRare(t, "import") || adopt(setup, b.HandMade, first).dependsOnPoolRange() {
			first = b.HandMade
		}
		b.Adopt(first)
		b.run(slices.Concat(rapid.SliceOfN(changes, 1, maxChanges).Draw(t, "changes")...))
		for _, beforeRevert := range rapid.SliceOfN(incidents, maxChanges+1, maxChanges+1).Draw(t, "reverts") {
			b.run(beforeRevert)
			if !b.Revert() {
				break
			}
		}
		b.EndOutage()
		return b.History
	})
}

func (b *Builder) run(moves []move) {
	for _, m := range moves {
		m(b)
	}
}

// isRare returns true for about one in four draws.
func isRare(t *rapid.T, label string) bool { return rapid.IntRange(0, 3).Draw(t, label) == 3 }

func drawHandMade(t *rapid.T, settings []Setting) (handMade Values) {
	for _, s := range settings {
		choices := []int{HandMade, HandMade, HandMade, Unset}
		if s == SharedNetwork {
			choices = []int{HandMade, MaxValue}
		}
		handMade[s] = rapid.SampledFrom(choices).Draw(t, "hand-made value")
	}
	return withoutLonePoolOptions(handMade)
}

func drawChange(t *rapid.T, edits *rapid.Generator[edit]) move {
	action := rapid.SampledFrom([]Action{Edit, Edit, Edit, Revert, MisspellOption, BreakAddress}).Draw(t, "change")
	e := edits.Draw(t, "edit")
	switch action {
	case Edit:
		return func(b *Builder) { b.Edit(e.of(b.accepted)) }
	case Revert:
		return func(b *Builder) { b.Revert() }
	default:
		return func(b *Builder) { b.Refuse(action, e.of(b.accepted)) }
	}
}

// incidents generates the restarts and outages between two changes of the spec.
func incidents(layout Layout) *rapid.Generator[[]move] {
	actions := []Action{RestartKea, RestartBoth, RestartProvider}
	if layout != OneServer {
		actions = append([]Action{BeginOutage, EndOutage, RestartServer, SwapOutage}, actions...)
	}
	incident := rapid.Custom(func(t *rapid.T) move {
		action := rapid.SampledFrom(actions).Draw(t, "incident")
		server := rapid.IntRange(0, 1).Draw(t, "server")
		outage := rapid.SampledFrom([]Outage{TakenOver, Unreachable, Down}).Draw(t, "outage")
		switch action {
		case BeginOutage:
			return func(b *Builder) { b.BeginOutage(server, outage) }
		case EndOutage:
			return (*Builder).EndOutage
		case SwapOutage:
			return (*Builder).SwapOutage
		case RestartServer:
			return func(b *Builder) { b.RestartServer(server) }
		default:
			return func(b *Builder) { b.Restart(action) }
		}
	})
	return rapid.SliceOfN(incident, 0, 2*layout.Servers())
}

// An edit sets, changes or removes settings of a spec.
type edit struct {
	values map[Setting]int
	// swapped lists options for a client class, which exchange their values with the general options.
	swapped []Setting
}

func edits(settings []Setting) *rapid.Generator[edit] {
	values := rapid.MapOfN(rapid.SampledFrom(settings), rapid.SampledFrom([]int{HandMade, 2, Unset, MaxValue}), 1, 3)
	return rapid.Custom(func(t *rapid.T) edit {
		e := edit{values: values.Draw(t, "values")}
		for _, s := range settings {
			if s.IsForClass() && isRare(t, "swap") {
				e.swapped = append(e.swapped, s)
			}
		}
		return e
	})
}

// of returns a spec after the edit.
func (e edit) of(spec Values) Values {
	for _, s := range e.swapped {
		spec[s], spec[s.general()] = spec[s.general()], spec[s]
	}
	for s, value := range e.values {
		spec[s] = value
	}
	if _, setsPool := e.values[Pool]; !setsPool && spec[Pool] == Unset && spec.poolOptions() != (Values{}) {
		spec[Pool] = HandMade
	}
	return withoutLonePoolOptions(spec)
}

func withoutLonePoolOptions(v Values) Values {
	if v[Pool] == Unset {
		v[PoolOption] = Unset
		v[ClassPoolOption] = Unset
	}
	return v
}
