// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"crypto/tls"
	"crypto/x509"
	"slices"
	"time"
)

// A Certificate describes the certificate that expires first in the chain of one side of a TLS connection.
type Certificate struct {
	// Side is ServerSide or ClientSide.
	Side                string
	Subject             string
	NotBefore, NotAfter time.Time
}

// Values of Certificate.Side.
const (
	ServerSide = "server"
	ClientSide = "client"
)

// Certificates returns the server's certificate from the latest response, and the client's own
// certificate. It omits a server certificate that the client does not verify.
func (c *Client) Certificates() (out []Certificate) {
	for _, certificate := range []*Certificate{c.serverCertificate.Load(), c.clientCertificate} {
		if certificate != nil {
			out = append(out, *certificate)
		}
	}
	return out
}

// serverCertificateOf returns the limiting certificate of the verified chain that lasts longest, or nil.
// A cross-signed CA yields several chains, and any one of them suffices.
func serverCertificateOf(state *tls.ConnectionState) *Certificate {
	if state == nil {
		return nil
	}
	var best *Certificate
	for _, chain := range state.VerifiedChains {
		if c := firstToExpire(ServerSide, chain); best == nil || c.NotAfter.After(best.NotAfter) {
			best = c
		}
	}
	return best
}

// clientCertificateOf returns the limiting certificate of the client's chain, or nil.
func clientCertificateOf(config *tls.Config) *Certificate {
	if config == nil || len(config.Certificates) == 0 {
		return nil
	}
	chain, err := x509.ParseCertificates(slices.Concat(config.Certificates[0].Certificate...))
	if err != nil || len(chain) == 0 {
		return nil // The handshake reports the invalid certificate.
	}
	return firstToExpire(ClientSide, chain)
}

func firstToExpire(side string, chain []*x509.Certificate) *Certificate {
	first := slices.MinFunc(chain, func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) })
	return &Certificate{
		Side:      side,
		Subject:   PrintableUpTo(first.Subject.String(), maxName),
		NotBefore: first.NotBefore,
		NotAfter:  first.NotAfter,
	}
}
