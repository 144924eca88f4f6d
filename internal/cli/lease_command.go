// SPDX-License-Identifier: Apache-2.0

package cli

import "github.com/vitistack/provider-kea/internal/kea"

// leaseCommand returns the command for the lease remedies in a report. It repeats the user's flags, and also works for
// a user who has only the kubectl plugin.
func (f *targetFlags) leaseCommand() kea.LeaseCommand {
	command := kea.LeaseCommand{Flags: f.arguments()}
	if ProgramName() == PluginName {
		command.Program = PluginName
	}
	return command
}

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
	add("--provider-config", f.selectedConfig())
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
