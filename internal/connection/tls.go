// SPDX-License-Identifier: Apache-2.0

package connection

import (
	"bytes"
	"crypto"
	"crypto/tls"
	"crypto/x509"
	"encoding/asn1"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
)

// setTLS sets the TLS settings of a client. If t is nil, it leaves Go's defaults.
func setTLS(out *kea.Config, t *v1alpha1.TLS, namespace string, s Secrets) error {
	if t == nil {
		return nil
	}
	out.TLS = newTLSConfig(*t)
	if t.CASecretRef != nil {
		ca, err := s.value(t.CASecretRef.SecretReference, namespace, t.CASecretRef.Key)
		if err != nil {
			return err
		}
		where := fmt.Sprintf("key %s of Secret %s", t.CASecretRef.Key, nameOf(t.CASecretRef.SecretReference, namespace))
		if err := setCA(out, ca, where); err != nil {
			return err
		}
	}
	if ref := t.ClientCertificateSecretRef; ref != nil {
		cert, err := s.value(*ref, namespace, corev1.TLSCertKey)
		if err != nil {
			return err
		}
		key, err := s.value(*ref, namespace, corev1.TLSPrivateKeyKey)
		if err != nil {
			return err
		}
		pair, err := pairOf(cert, key)
		if err != nil {
			return fmt.Errorf("cannot use the client certificate in Secret %s: %w", nameOf(*ref, namespace), err)
		}
		out.TLS.Certificates = []tls.Certificate{pair}
	}
	return nil
}

// newTLSConfig returns a TLS configuration without certificates.
func newTLSConfig(t v1alpha1.TLS) *tls.Config {
	return &tls.Config{
		MinVersion:         tls.VersionTLS12,
		ServerName:         t.ServerName,
		InsecureSkipVerify: t.InsecureSkipVerify, //nolint:gosec // The user opted in explicitly.
	}
}

// setCA sets the CA certificates in out.TLS. where describes their origin for error messages.
func setCA(out *kea.Config, ca []byte, where string) error {
	pool, unused, err := poolOf(ca)
	if err != nil {
		return fmt.Errorf("cannot read the CA certificates in %s: %w", where, err)
	}
	out.TLS.RootCAs = pool
	if unused != nil {
		out.CAHint = fmt.Sprintf("in %s, %v", where, unused)
	}
	return nil
}

// pemContent contains the usable blocks of a PEM file.
type pemContent struct {
	certificates []*x509.Certificate
	keys         []any
	// problem describes the first unusable block and how to fix it, or is nil. It never quotes the
	// file.
	problem error
}

// boundary matches the BEGIN or END line of a PEM block and the surrounding whitespace.
var boundary = regexp.MustCompile(`\s*(-----(?:BEGIN|END) [A-Z0-9 ]+-----)\s*`)

// readPEM parses each block of a PEM file separately, so that a bad block does not hide the rest.
func readPEM(v []byte) (out pemContent) {
	const begin = "-----BEGIN "
	// Concatenated files can have a byte-order mark in the middle.
	text := strings.ReplaceAll(textOf(v), byteOrderMark, "")
	// pem.Decode requires each boundary on its own line. Restore the line breaks that get lost when
	// files are concatenated without a newline, indented in YAML or pasted into a single-line
	// field.
	rest := boundary.ReplaceAll([]byte(text), []byte("\n$1\n"))
	blocks := bytes.Count(rest, []byte(begin))
	for n := 1; n <= blocks; n++ {
		block, after := pem.Decode(rest)
		err := errDamaged
		// pem.Decode skips a damaged block without an error.
		if block != nil && bytes.Count(after, []byte(begin)) == blocks-n {
			err = out.add(block)
			rest = after
		} else {
			_, rest, _ = bytes.Cut(rest, []byte(begin))
		}
		if err != nil && out.problem == nil {
			out.problem = fmt.Errorf("PEM block %d %w", n, err)
		}
	}
	nothingUsable := len(out.certificates)+len(out.keys) == 0
	mayBeOtherFormat := blocks == 0 || errors.Is(out.problem, errDamaged)
	if nothingUsable && mayBeOtherFormat {
		out.problem = notPEM(v, text)
	}
	return out
}

var errDamaged = errors.New("is damaged: copy the whole file again")

// add adds the certificate or the private key of a block.
func (p *pemContent) add(b *pem.Block) error {
	switch {
	case b.Type == "PKCS7" || isPKCS7(b.Bytes): // Some CAs label PKCS#7 as CERTIFICATE.
		return errPKCS7
	case b.Type == "CERTIFICATE" || b.Type == "TRUSTED CERTIFICATE" || b.Type == "X509 CERTIFICATE":
		var first asn1.RawValue // A TRUSTED CERTIFICATE has trust settings after the certificate.
		_, _ = asn1.Unmarshal(b.Bytes, &first)
		c, err := x509.ParseCertificate(first.FullBytes)
		if err != nil {
			return errors.New("is a certificate that cannot be parsed: copy the file again, or remove the block")
		}
		p.certificates = append(p.certificates, c)
		return nil
	case b.Type == "ENCRYPTED PRIVATE KEY" || b.Headers["DEK-Info"] != "":
		return keyError{errors.New("is an encrypted private key: remove the passphrase with openssl pkey -in FILE -out NEW")}
	case strings.HasSuffix(b.Type, "PRIVATE KEY"):
		for _, parse := range []func([]byte) (any, error){
			x509.ParsePKCS8PrivateKey,
			func(der []byte) (any, error) { return x509.ParsePKCS1PrivateKey(der) },
			func(der []byte) (any, error) { return x509.ParseECPrivateKey(der) },
		} {
			if key, err := parse(b.Bytes); err == nil {
				p.keys = append(p.keys, key)
				return nil
			}
		}
		return keyError{errors.New("is a private key of an unsupported type: use an RSA or ECDSA key")}
	case strings.HasSuffix(b.Type, " PARAMETERS"):
		return nil // openssl ecparam writes this block, but the key contains the parameters too.
	case strings.HasSuffix(b.Type, "CERTIFICATE REQUEST"):
		return errors.New("is a certificate signing request: use the certificate that the CA issues for it")
	default:
		return errors.New("is neither a certificate nor a private key")
	}
}

// keyError marks a problem with a private key. It can be ignored in a CA bundle.
type keyError struct{ error }

var errPKCS7 = errors.New("is PKCS#7 (.p7b): extract the certificates with openssl pkcs7 -print_certs -in FILE -out NEW")

// isPKCS7 reports whether der is PKCS#7 signed data, the format of .p7b certificate bundles.
func isPKCS7(der []byte) bool {
	var message struct {
		Type asn1.ObjectIdentifier
		Rest asn1.RawValue `asn1:"optional"`
	}
	return isDER(der, &message) && message.Type.Equal(asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 7, 2})
}

// notPEM returns an error that identifies the format of a file without usable PEM blocks, and
// explains how to convert it.
func notPEM(v []byte, text string) error {
	if _, err := x509.ParseCertificate(v); err == nil {
		return errors.New("the certificate is in DER format: convert it to PEM with openssl x509 -inform der -in FILE -out NEW")
	}
	var pfx struct {
		Version int
		Rest    asn1.RawValue
	}
	decoded, err := base64.StdEncoding.DecodeString(strings.Join(strings.Fields(text), ""))
	switch {
	case isDER(v, &pfx) && pfx.Version == 3:
		return errors.New("the data is PKCS#12 (.p12, .pfx): convert it to PEM with openssl pkcs12 -in FILE -out NEW, adding -nokeys for a CA or -nodes for a client certificate")
	case isPKCS7(v):
		return errors.New("the data is PKCS#7 (.p7b): extract the certificates with openssl pkcs7 -inform der -print_certs -in FILE -out NEW")
	case err == nil && bytes.Contains(decoded, []byte("-----BEGIN")):
		return errors.New("the data was encoded with base64 twice: encode it once, or use stringData")
	case strings.Contains(text, "-----BEGIN") && strings.Contains(text, `\n`):
		return errors.New(`the data contains a literal \n instead of line breaks: put it in stringData as a YAML block scalar (|)`)
	case strings.Contains(text, "-----BEGIN"):
		return fmt.Errorf("the PEM data %w", errDamaged)
	default:
		return errors.New("the data is not in PEM format: use a file that contains a -----BEGIN line")
	}
}

func isDER(v []byte, into any) bool {
	_, err := asn1.Unmarshal(v, into)
	return err == nil
}

// poolOf returns the CA certificates in a PEM file. If at least one certificate is readable, a
// problem with another block is returned as unused instead of err, so that the pool is still used.
func poolOf(v []byte) (pool *x509.CertPool, unused, err error) {
	content := readPEM(v)
	if _, isKey := errors.AsType[keyError](content.problem); isKey {
		content.problem = nil
	}
	if len(content.certificates) == 0 {
		if content.problem == nil {
			content.problem = errors.New("the data is a private key: use the CA's certificate instead")
		}
		return nil, nil, content.problem
	}
	pool = x509.NewCertPool()
	for _, c := range content.certificates {
		pool.AddCert(c)
		// Report expiry here: if the server sends its renewed CA in the chain, Go's verification
		// error does not mention the expired CA.
		if content.problem == nil && time.Now().After(c.NotAfter) {
			content.problem = fmt.Errorf("the certificate of %q has expired", c.Subject)
		}
	}
	return pool, content.problem, nil
}

// pairOf builds a client certificate from the values of tls.crt and tls.key. It accepts swapped
// values, and a chain in any order.
func pairOf(crt, key []byte) (tls.Certificate, error) {
	a := readPEM(crt)
	b := readPEM(key)
	certificates := slices.Concat(a.certificates, b.certificates)
	keys := slices.Concat(a.keys, b.keys)
	for _, k := range keys {
		for _, c := range certificates {
			if belongs(k, c) {
				return tls.Certificate{Certificate: chain(c, certificates), PrivateKey: k, Leaf: c}, nil
			}
		}
	}
	switch {
	case a.problem != nil:
		return tls.Certificate{}, fmt.Errorf("tls.crt: %w", a.problem)
	case b.problem != nil:
		return tls.Certificate{}, fmt.Errorf("tls.key: %w", b.problem)
	case len(certificates) == 0:
		return tls.Certificate{}, errors.New("tls.crt and tls.key are both private keys: put the certificate into tls.crt")
	case len(keys) == 0:
		return tls.Certificate{}, errors.New("tls.crt and tls.key are both certificates: put the private key into tls.key")
	default:
		return tls.Certificate{}, errors.New("the private key in tls.key does not match the certificate in tls.crt: use the key that the certificate was issued for")
	}
}

// chain returns c followed by the other certificates in their original order.
func chain(c *x509.Certificate, all []*x509.Certificate) [][]byte {
	out := [][]byte{c.Raw}
	for _, other := range all {
		if !other.Equal(c) {
			out = append(out, other.Raw)
		}
	}
	return out
}

// belongs reports whether a private key matches a certificate.
func belongs(key any, c *x509.Certificate) bool {
	private, ok := key.(interface{ Public() crypto.PublicKey })
	if !ok {
		return false
	}
	public, ok := private.Public().(interface{ Equal(x crypto.PublicKey) bool })
	return ok && public.Equal(c.PublicKey)
}
