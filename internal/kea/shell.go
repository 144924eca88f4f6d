// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"cmp"
	"fmt"
	"net"
	"net/url"
	"regexp"
	"strings"
)

// ShellQuote returns text as one word for a POSIX shell.
func ShellQuote(text string) string { return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'" }

// A ManualCommand is a Kea command that a message asks an administrator to send.
type ManualCommand struct {
	Family Family
	// Name is the command's name in DHCPv4.
	Name string
	// Arguments is a JSON object, or empty.
	Arguments string
}

// DeleteReservationCommand returns the command that deletes a reservation from one store.
func DeleteReservationCommand(f Family, place OperationTarget, r *Reservation) ManualCommand {
	selector := fmt.Sprintf(`"identifier-type": %q, "identifier": %q`, r.Identifier.Type, r.Identifier.Value)
	if r.Identifier.IsZero() {
		selector = fmt.Sprintf(`"ip-address": %q`, r.IPAddress)
	}
	arguments := fmt.Sprintf(`{"subnet-id": %d, %s, "operation-target": %q}`, r.SubnetID, selector, place)
	return ManualCommand{Family: f, Name: commandDelete, Arguments: arguments}
}

// Shell returns a shell command that takes the server's URL and login from the variables that the provider
// reads. A resource's messages use this form, because tenants may not see the URL.
func (c ManualCommand) Shell() string {
	return c.curl(`--user "$KEA_BASIC_AUTH_USERNAME" `, `"${`+c.URLVariable()+shellEnd)
}

// URLVariable returns the variable from which the result of Shell takes the URL.
func (c ManualCommand) URLVariable() string {
	if c.Family == DHCPv6 {
		return "KEA_DHCP6_URL"
	}
	return "KEA_URL"
}

// shellEnd is the last text of every command from Shell.
const shellEnd = `:?}"`

// leaseDeletionInList matches a command from LeaseCommand.Delete, and the separator before the next message.
var leaseDeletionInList = regexp.MustCompile(`( lease delete [^;\n]+); `)

// BreakAfterCommands starts a new line after each command from Shell or LeaseCommand.Delete in a list of messages
// that "; " separates. The shell would otherwise run the next message as a command too.
func BreakAfterCommands(messages string) string {
	messages = leaseDeletionInList.ReplaceAllString(messages, "$1\n")
	return strings.ReplaceAll(messages, shellEnd+"; ", shellEnd+"\n")
}

// CurlOptions contains the login and the TLS settings of a shell command. Every field is optional.
type CurlOptions struct {
	Username                  string
	CAFile, CertFile, KeyFile string
	// ServerName is the name in the server's certificate, if that is not the URL's host.
	ServerName string
	Insecure   bool
}

// ShellFor returns a shell command that sends the command to a URL.
func (c ManualCommand) ShellFor(serverURL string, o CurlOptions) string {
	if path, isSocket := SocketPath(serverURL); isSocket {
		return fmt.Sprintf("printf %%s %s | socat -t 60 - %s", ShellQuote(c.body()), ShellQuote("UNIX-CONNECT:"+path))
	}
	options := ""
	add := func(name, value string) {
		if value != "" {
			options += name + " " + ShellQuote(value) + " "
		}
	}
	add("--user", o.Username)
	add("--cacert", o.CAFile)
	add("--cert", o.CertFile)
	add("--key", o.KeyFile)
	if o.Insecure {
		options += "--insecure "
	}
	if u, err := url.Parse(serverURL); err == nil && o.ServerName != "" {
		// curl verifies the name in the URL.
		port := cmp.Or(u.Port(), "443")
		add("--connect-to", "::"+net.JoinHostPort(u.Hostname(), port))
		u.Host = net.JoinHostPort(o.ServerName, port)
		serverURL = u.String()
	}
	return c.curl(options, ShellQuote(serverURL))
}

// curl returns a curl command, which prompts for the password. options and target are shell text.
func (c ManualCommand) curl(options, target string) string {
	return fmt.Sprintf("curl %s-H 'Content-Type: application/json' -d %s %s", options, ShellQuote(c.body()), target)
}

func (c ManualCommand) body() string {
	arguments := ""
	if c.Arguments != "" {
		arguments = `, "arguments": ` + c.Arguments
	}
	return fmt.Sprintf(`{"command": %q, "service": [%q]%s}`, c.Family.Name(c.Name), c.Family.Name("dhcp4"), arguments)
}
