// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"os/exec"
	"path/filepath"

	"github.com/alecthomas/kong"
	kongcompletion "github.com/jotaen/kong-completion"

	"github.com/vitistack/provider-kea/internal/kea"
)

type completionCommand struct{ kongcompletion.Completion }

// Run prints a command line that also works for a program outside the PATH.
func (c *completionCommand) Run(ctx *kong.Context) error {
	ctx.Model.Name = filepath.Base(os.Args[0]) // "kubectl kea" would replace kubectl's own completion.
	if _, err := exec.LookPath(ctx.Model.Name); err != nil && !c.Code {
		path, err := filepath.Abs(os.Args[0])
		if err != nil {
			return err
		}
		ctx.Model.Name = kea.ShellQuote(path)
	}
	return c.Completion.Run(ctx)
}
