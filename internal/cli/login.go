// SPDX-License-Identifier: Apache-2.0

package cli

import "github.com/vitistack/provider-kea/internal/connection/environment"

// loginFlags replace the variables for Kea's login and for TLS.
type loginFlags struct {
	Username     string `group:"login" placeholder:"NAME" help:"User name for Kea's basic authentication. Replaces KEA_BASIC_AUTH_USERNAME."`
	PasswordFile string `group:"login" placeholder:"FILE" help:"File that contains the password. Replaces KEA_BASIC_AUTH_PASSWORD."`

	CAFile                string `group:"login" name:"ca-file" placeholder:"FILE" help:"PEM file with the CA certificates that verify the servers. The default is the system's CAs."`
	CertFile              string `group:"login" placeholder:"FILE" help:"PEM file with the client certificate."`
	KeyFile               string `group:"login" placeholder:"FILE" help:"PEM file with the private key of the client certificate."`
	TLSServerName         string `group:"login" name:"tls-server-name" placeholder:"NAME" help:"Name to expect in the servers' certificates. The default is the host of each URL."`
	InsecureSkipTLSVerify bool   `group:"login" name:"insecure-skip-tls-verify" help:"Do not verify the servers' certificates. Anyone on the network path can then read the password."`
}

func (f loginFlags) connectionFlags() environment.Flags {
	return environment.Flags{
		Username:     f.Username,
		PasswordFile: f.PasswordFile,
		CAFile:       f.CAFile,
		CertFile:     f.CertFile,
		KeyFile:      f.KeyFile,
		ServerName:   f.TLSServerName,
		Insecure:     f.InsecureSkipTLSVerify,
	}
}
