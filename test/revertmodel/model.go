// SPDX-License-Identifier: Apache-2.0

// Package revertmodel generates histories of an adopted object, and predicts its settings in Kea from the four rules in
// docs/reference/kea.md, "Removed settings". It shares no code with the provider. test/apifaults plays the histories
// against the fake Kea, and test/integration plays a sample against the real Kea.
package revertmodel

// A Setting is a part of an object that a spec can omit.
type Setting int

// The settings. A spec can have PoolOption only together with Pool.
const (
	Router Setting = iota
	DNSServer
	// ClassDNSServer is the same option for a client class.
	ClassDNSServer
	BootFile
	Hostname
	Lifetime
	Pool
	PoolOption
	settingCount
)

var settingNames = [settingCount]string{"router", "dns", "classDNS", "bootFile", "hostname", "lifetime", "pool", "poolOption"}

// Values contains a number for the value of each setting, or Unset.
type Values [settingCount]int

// Numbers of values. A spec can also have the numbers up to MaxValue.
const (
	Unset    = 0
	HandMade = 1
	MaxValue = 3
)

// Storage is where Kea has the hand-made object, and what the provider saves.
type Storage string

// The kinds of storage.
const (
	File        Storage = "File"
	ConfigWrite Storage = "ConfigWrite"
	Memory      Storage = "Memory"
	Database    Storage = "Database"
	// FileAndDatabase means that the provider moves the object from the file to a hosts database.
	FileAndDatabase Storage = "FileAndDatabase"
)

// HasDatabase reports whether the provider writes the object to a hosts database.
func (s Storage) HasDatabase() bool { return s == Database || s == FileAndDatabase }

// A model is the state of an adopted object.
type model struct {
	storage Storage
	// spec is the last spec that was not refused.
	spec Values
	kea  Values
	// returning contains the value that each setting of the spec gets when it leaves the spec.
	returning Values
	// returningPoolOption is the option that returns together with the pool.
	returningPoolOption int
	// forgotten marks the returning values that nothing stores any more.
	forgotten [settingCount]bool
}

// adopt applies the first spec. Rule 4: its settings are removed when they leave the spec.
func adopt(storage Storage, handMade, spec Values) model {
	m := model{storage: storage, spec: spec, kea: handMade}
	for s, value := range spec {
		if value != Unset {
			m.kea[s] = value
		}
	}
	return m
}

// edit applies another spec. It returns false, and changes nothing, if the edit is an exception to the rules.
func (m *model) edit(spec Values) bool {
	after := m.kea
	for s, value := range spec {
		switch {
		case value != Unset:
			after[s] = value
		case m.spec[s] != Unset && m.forgotten[s]:
			return false // Exception: see restartBoth.
		case m.spec[s] != Unset:
			after[s] = m.returning[s]
		}
	}
	if poolLeaves := m.spec[Pool] != Unset && spec[Pool] == Unset; poolLeaves && after[PoolOption] != m.returningPoolOption {
		return false // Exception: a pool is removed or returns as a whole, with its hand-made settings.
	}
	for s, value := range spec {
		if enters := value != Unset && m.spec[s] == Unset; !enters {
			continue
		}
		m.returning[s] = m.kea[s] // Rule 1: reverting an edit restores what Kea had.
		if after == m.kea {
			m.returning[s] = Unset // Rule 4: the setting is added unchanged, in an edit of its own.
		}
	}
	if m.spec[Pool] == Unset && spec[Pool] != Unset {
		m.returningPoolOption = Unset
		if m.returning[Pool] != Unset {
			m.returningPoolOption = m.kea[PoolOption]
		}
	}
	m.spec = spec
	m.kea = after
	return true
}

// restartBoth restarts Kea and the provider together. Rule 2: no restart changes a setting. Exception: an object that is
// only in Kea's memory is restored from the status, which must not show the replaced values.
func (m *model) restartBoth() {
	if m.storage != Memory {
		return
	}
	for s, value := range m.spec {
		if value != Unset && m.returning[s] != Unset {
			m.forgotten[s] = true
		}
	}
}
