// SPDX-License-Identifier: Apache-2.0

package importer

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle/imports"
)

// ownHooks are the hook libraries that only give access to objects, and so change no response.
var ownHooks = []string{kea.HookHostCmds, kea.HookSubnetCmds, kea.HookLeaseCmds, "libdhcp_pgsql.so", "libdhcp_mysql.so", "libdhcp_stat_cmds.so"}

// addServerDependencies adds the parts of the servers' configurations that no kind describes.
func addServerDependencies(out *imports.Result, from imports.Source) {
	for _, s := range from.Servers {
		d := s.Document()
		if d == nil {
			out.Note(imports.Caution, "server "+s.Name, "its configuration could not be read, so the list of dependencies is incomplete")
			continue
		}
		for _, level := range append([]kea.Level{d.Global}, d.Classes...) {
			for _, definition := range level.Definitions {
				out.Depend(imports.OptionDefinitions, definition.Name)
			}
		}
		for _, class := range d.Classes {
			out.Depend(imports.ClientClasses, class.Name)
		}
		for _, hook := range d.Hooks {
			if name := path.Base(hook.Library); !slices.Contains(ownHooks, name) {
				out.Depend(imports.HookLibraries, name)
			}
		}
		if d.Global.HasUserContext() {
			out.Depend(imports.UserContexts, "the global level")
		}
		if d.UpdatesDNS {
			out.Depend(imports.Settings, "dhcp-ddns")
		}
	}
}

// noteDependencies adds the notes for a result's dependencies, and returns their number.
func noteDependencies(out *imports.Result) (count int) {
	const namesPerLine = 12
	for _, t := range slices.Sorted(maps.Keys(out.Dependencies)) {
		count += len(out.Dependencies[t])
		for names := range slices.Chunk(slices.Sorted(maps.Keys(out.Dependencies[t])), namesPerLine) {
			out.Note(imports.Depends, string(t), strings.Join(names, ", "))
		}
	}
	return count
}
