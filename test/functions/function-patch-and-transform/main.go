// SPDX-License-Identifier: Apache-2.0

// Command function-patch-and-transform is a stand-in for the composition function of that name, because
// the tests pull no images. The stand-in supports the part
// of the input pt.fn.crossplane.io/v1beta1 Resources that examples/composition uses, handles it like the
// real function, and rejects everything else.
//
// It is only for tests. Elsewhere, use the real function:
// https://github.com/crossplane-contrib/function-patch-and-transform
package main

import (
	"fmt"

	"github.com/alecthomas/kong"
	"github.com/crossplane/function-sdk-go"
)

// command contains the standard flags of a composition function.
type command struct {
	Debug       bool   `help:"Log more." short:"d"`
	Network     string `default:"tcp" help:"Network to listen on."`
	Address     string `default:":9443" help:"Address to listen on."`
	TLSCertsDir string `env:"TLS_SERVER_CERTS_DIR" help:"Folder of tls.key, tls.crt and the clients' ca.crt."`
	Insecure    bool   `help:"Serve without TLS."`
}

// Run serves the function until the process is stopped.
func (c *command) Run() error {
	log, err := function.NewLogger(c.Debug)
	if err != nil {
		return fmt.Errorf("cannot make a logger: %w", err)
	}
	return function.Serve(&fn{log: log},
		function.WithMetricsServer(""), // Disabled, because another program may be using the port.
		function.Listen(c.Network, c.Address),
		function.MTLSCertificates(c.TLSCertsDir),
		function.Insecure(c.Insecure))
}

func main() {
	ctx := kong.Parse(&command{}, kong.Description("A stand-in for function-patch-and-transform, for tests."))
	ctx.FatalIfErrorf(ctx.Run())
}
