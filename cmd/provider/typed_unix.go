// SPDX-License-Identifier: Apache-2.0

//go:build unix

package main

import (
	"os"

	"golang.org/x/sys/unix"
)

// isTypedInTerminal reports whether the program leads the terminal's foreground process group, as a
// command of an interactive shell does. A command of a script or of make inherits the terminal, but
// stays in the process group of its parent.
func isTypedInTerminal() bool {
	foreground, err := unix.IoctlGetInt(unix.Stdin, unix.TIOCGPGRP)
	return err == nil && foreground == os.Getpid()
}
