// SPDX-License-Identifier: Apache-2.0

package revertmodel

// A Script is a history that a short run of random histories may miss.
type Script struct {
	Name    string
	Storage Storage
	Layout  Layout
	steps   func(*Builder)
}

// Scripts apply to subnets and reservations of both IP families.
var Scripts = []Script{{
	Name:    "FileLoadedWhilePartnerIsAway",
	Storage: File,
	Layout:  HotStandby,
	steps: func(b *Builder) {
		b.Adopt(b.HandMade)
		b.Edit(b.HandMade.with(Values{Router: 2, DNSServer: 2}))
		b.Revert()
		b.BeginOutage(standby, Unreachable)
		b.RestartServer(primary)
		b.EndOutage()
		withoutBootFile := b.HandMade
		withoutBootFile[BootFile] = Unset
		b.Edit(withoutBootFile)
	},
}, {
	Name:    "StandbyMissesRepeatedValue",
	Storage: File,
	Layout:  HotStandby,
	steps: func(b *Builder) {
		b.Adopt(Values{})
		b.BeginOutage(standby, TakenOver)
		b.Edit(Values{DNSServer: HandMade, BootFile: 2})
		b.EndOutage()
		b.Revert()
	},
}, {
	Name:    "ServersRestartApart",
	Storage: File,
	Layout:  HotStandby,
	steps: func(b *Builder) {
		b.Adopt(Values{})
		b.Edit(Values{DNSServer: HandMade, BootFile: 2})
		b.BeginOutage(standby, Unreachable)
		b.RestartServer(primary)
		b.EndOutage()
		b.RestartServer(standby)
		b.Revert()
	},
}, {
	Name:    "OverrideLimitedToClass",
	Storage: File,
	Layout:  OneServer,
	steps: func(b *Builder) {
		b.Adopt(Values{})
		b.Edit(Values{DNSServer: 2})
		b.Edit(Values{ClassDNSServer: 2})
		b.Revert()
	},
}, {
	Name:    "RepeatedValueOutlastsRestart",
	Storage: File,
	Layout:  OneServer,
	steps: func(b *Builder) {
		b.Adopt(Values{})
		b.Edit(Values{DNSServer: HandMade, BootFile: 2})
		b.Restart(RestartKea)
		b.Revert()
	},
}}

// The servers of a pair.
const primary, standby = 0, 1

// with returns the values with other numbers for the settings that both have.
func (v Values) with(other Values) Values {
	for s := range settingCount {
		if v[s] != Unset && other[s] != Unset {
			v[s] = other[s]
		}
	}
	return v
}

// On returns the setup and the history for an object, in which all settings are hand-made.
func (s Script) On(object Object) (Setup, History) {
	setup := Setup{Object: object, Storage: s.Storage, Layout: s.Layout}
	b := NewBuilder(setup, setup.AllHandMade())
	s.steps(b)
	return setup, b.History
}
