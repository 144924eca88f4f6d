// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"

	"github.com/alecthomas/kong"

	"github.com/vitistack/provider-kea/internal/cli"
	"github.com/vitistack/provider-kea/internal/connection/environment"
)

// helpGroups contains the heading for each value of the tag "group".
var helpGroups = kong.Groups{
	"servers":    "Kea servers:",
	"login":      "Login and TLS:",
	"network":    "Network access:",
	"vitistack":  "VitiStack:",
	"reconciles": "Reconciliation:",
	"replicas":   "Replicas:",
	"monitoring": "Logs and monitoring:",
	"helm":       "Commands that the Helm chart runs:",
}

type helpCommand struct {
	Command []string `arg:"" optional:"" help:"Command to describe. The default is the list of commands."`
}

// Run prints the same text as --help, and exits.
func (c *helpCommand) Run(ctx *kong.Context) error {
	_, err := parse(ctx.Kong, append(c.Command, "--help"))
	return err
}

// arguments returns the command line to parse. A user who types only the program's name gets the
// help, because the default command would start a second provider in the user's current cluster.
func arguments() []string {
	if len(os.Args) > 1 {
		return os.Args[1:]
	}
	if cli.ProgramName() == cli.PluginName {
		return []string{"--help"}
	}
	if isTypedInTerminal() && !isInContainer() && !hasKeaVariables() {
		return []string{"--help"}
	}
	return nil
}

// isInContainer recognizes a pod, and the main process of any other container. Both can have a terminal.
func isInContainer() bool {
	return os.Getenv("KUBERNETES_SERVICE_HOST") != "" || os.Getpid() == 1
}

// hasKeaVariables reports whether the KEA_* variables name a server, or contain an error that start reports.
func hasKeaVariables() bool {
	settings, err := environment.Parse(os.Getenv)
	return err != nil || settings.HasServers()
}
