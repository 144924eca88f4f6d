// SPDX-License-Identifier: Apache-2.0

//go:build !linux

package testenv

import (
	"errors"
	"os/exec"
)

// DieWithParent does nothing outside Linux, so a killed test leaves its servers running.
func DieWithParent(*exec.Cmd) {}

func wrapWithDeathSignal(bin, _ string) (string, error) { return bin, nil }

func limitFileSize(int, uint64) error {
	return errors.New("a full disk can be simulated only on Linux")
}
