// SPDX-License-Identifier: Apache-2.0

// Package ownership decides which resource may manage a host reservation or a subnet in Kea. It
// does no I/O.
//
// The ownership marker is stored in the object's user-context:
//
//	{"crossplane": {"cluster": "<UID>", "resource": "<namespace>/<name>", "manages": ["<field>"]}}
//
// [MarkOf] reads the marker and [WithMark] writes it. A [Grant] contains the rights of a namespace.
// [Claimant.Decide] combines the marker and the rights into one [Verdict] for every kind.
package ownership
