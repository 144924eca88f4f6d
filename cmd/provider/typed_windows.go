// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"

	"golang.org/x/term"
)

// isTypedInTerminal reports whether the program has a console. Windows has no job control, which
// would distinguish a typed command from a command of a script.
func isTypedInTerminal() bool {
	return term.IsTerminal(int(os.Stdin.Fd())) && term.IsTerminal(int(os.Stdout.Fd()))
}
