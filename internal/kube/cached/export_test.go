// SPDX-License-Identifier: Apache-2.0

package cached

// Len returns the number of recorded writes.
func (w *Writes) Len() int { return len(w.of) }

// ForgetShared drops the values that Share remembers. Share must not be running.
func ForgetShared() { recent = recentValues{} }
