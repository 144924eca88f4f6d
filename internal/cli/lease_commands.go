// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"strings"

	"github.com/vitistack/provider-kea/internal/cli/explain"
	"github.com/vitistack/provider-kea/internal/cli/plan"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// This file adds a command's server flags to the lease commands in its report. Without the flags, a pasted command
// would delete the lease of that address on the servers of the default provider configuration.

// arguments returns the flags that select the servers and the login. They contain no secret.
func (f *targetFlags) arguments() (out []string) {
	add := func(name string, values ...string) {
		for _, value := range values {
			if value != "" {
				out = append(out, name, value)
			}
		}
	}
	add("--kubeconfig", kubeconfigPath())
	add("--context", string(kubeContext))
	add("--provider-config", f.ProviderConfig)
	add("--kea-url", f.KeaURL...)
	add("--kea-dhcp6-url", f.KeaDHCP6URL...)
	add("--username", f.Login.Username)
	add("--password-file", f.Login.PasswordFile)
	add("--ca-file", f.Login.CAFile)
	add("--cert-file", f.Login.CertFile)
	add("--key-file", f.Login.KeyFile)
	add("--tls-server-name", f.Login.TLSServerName)
	if f.Login.InsecureSkipTLSVerify {
		out = append(out, "--insecure-skip-tls-verify")
	}
	return out
}

// complete makes the lease commands in a message ready to paste, also for a user who has only the kubectl plugin.
func complete(message string, arguments []string) string {
	message = kea.WithServerFlags(message, arguments)
	if ProgramName() == PluginName {
		return strings.ReplaceAll(message, "provider lease ", PluginName+" lease ")
	}
	return message
}

func completeAll(messages, arguments []string) {
	for i, message := range messages {
		messages[i] = complete(message, arguments)
	}
}

func (f *targetFlags) completeDoctorCommands(all []findings.Finding) {
	arguments := f.arguments()
	for i := range all {
		all[i].Message = complete(all[i].Message, arguments)
		completeAll(all[i].Items, arguments)
	}
}

func (f *targetFlags) completePlanCommands(report *plan.Report) {
	arguments := f.arguments()
	for i := range report.Entries {
		report.Entries[i].Message = complete(report.Entries[i].Message, arguments)
		completeAll(report.Entries[i].Warnings, arguments)
	}
}

func (f *targetFlags) completeExplainCommands(report *explain.Report) {
	arguments := f.arguments()
	for _, device := range report.Devices {
		for _, answer := range device.Answers {
			for i, r := range answer.Reservations {
				answer.Reservations[i].Reason = complete(r.Reason, arguments)
			}
		}
	}
}
