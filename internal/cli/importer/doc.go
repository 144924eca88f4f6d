// SPDX-License-Identifier: Apache-2.0

// Package importer turns one read of Kea into manifests of every kind.
//
// The manifests describe Kea as it is: managing them adds ownership markers and changes nothing
// else. Each kind builds its specs, and confirms with its own decision that the provider would accept
// them without a change. Every other object is skipped with a note.
package importer
