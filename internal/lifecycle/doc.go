// SPDX-License-Identifier: Apache-2.0

// Package lifecycle contains the rules that all kinds of managed resource share. The kinds and the commands use
// these rules, and package runner runs the kinds' controllers.
//
//   - A kind implements [Kind], which includes its external client.
//   - A [Scope] gives an external client the servers of its ProviderConfig and the rights of its namespace.
//   - [CommonPast] and [NextManagement] determine whether a resource may overwrite, restore or delete its object.
//   - [Rivals] decides between resources that name the same object, and [HandOver] completes a rename.
package lifecycle
