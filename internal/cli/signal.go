// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"os"
	"os/signal"
	"syscall"
)

// Exit statuses after a signal. As in a shell, they are 128 plus the signal's number.
const (
	statusInterrupted = 130
	statusTerminated  = 143
)

// ExitOnSignal makes Ctrl-C and SIGTERM exit the program at once. Canceling a context would not
// interrupt the parsing of files, and the commands would report the cancellation as a failure of Kea.
// No command needs to clean up, and the Helm chart's commands can be repeated.
func ExitOnSignal() {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	go func() {
		received := <-signals
		newProgressLine().clear()
		if received == os.Interrupt {
			os.Exit(statusInterrupted)
		}
		os.Exit(statusTerminated)
	}()
}
