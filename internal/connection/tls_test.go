// SPDX-License-Identifier: Apache-2.0

package connection

import (
	"bytes"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/testenv"
)

func block(kind string, der []byte) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
}

// TestCACertificates checks which CA file formats are accepted, and the errors for the others.
func TestCACertificates(t *testing.T) {
	t.Parallel()
	a := testenv.NewCA(t, "a")
	b := testenv.NewCA(t, "b")
	old := testenv.NewCA(t, "old", testenv.Expired)
	noNewline := strings.TrimSuffix(a.PEM, "\n")
	middle := a.PEM[:len(a.PEM)/2] + "!" + a.PEM[len(a.PEM)/2:]
	const signedData = "\x30\x0d\x06\x09\x2a\x86\x48\x86\xf7\x0d\x01\x07\x02\xa0\x00"
	utf16 := []byte{0xff, 0xfe}
	for _, c := range []byte(a.PEM) {
		utf16 = append(utf16, c, 0)
	}
	cases := map[string]struct {
		reason string
		value  string
		names  []string
		says   string
	}{
		"Two": {reason: "All certificates of a bundle are read.", value: a.PEM + b.PEM, names: []string{"a", "b"}},
		"Mark": {
			reason: "A byte-order mark before each certificate is ignored.",
			value:  "\ufeff" + a.PEM + "\ufeff" + b.PEM,
			names:  []string{"a", "b"},
		},
		"NoNewline": {
			reason: "Certificates without a newline between them are read.",
			value:  noNewline + b.PEM,
			names:  []string{"a", "b"},
		},
		"CRLF": {
			reason: "CRLF line endings are accepted.",
			value:  strings.ReplaceAll(a.PEM+b.PEM, "\n", "\r\n"),
			names:  []string{"a", "b"},
		},
		"UTF-16": {reason: "A UTF-16 file is accepted.", value: string(utf16), names: []string{"a"}},
		"Text": {
			reason: "Text that openssl writes before the certificate is ignored.",
			value:  "Certificate:\n  Data:\n" + a.PEM,
			names:  []string{"a"},
		},
		"Expired": {
			reason: "An expired CA certificate is loaded and reported.",
			value:  old.PEM,
			names:  []string{"old"},
			says:   `the certificate of "CN=old" has expired`,
		},
		"Damaged": {
			reason: "A damaged block is reported, and the other certificates are used.",
			value:  a.PEM + middle + b.PEM,
			names:  []string{"a", "b"},
			says:   "block 2 is damaged",
		},
		"Unreadable": {
			reason: "A certificate that Go cannot parse is reported, and the other certificates are used.",
			value:  block("CERTIFICATE", []byte{1}) + b.PEM,
			names:  []string{"b"},
			says:   "block 1 is a certificate that cannot be parsed",
		},
		"KeyBeside": {reason: "A private key next to the certificate is ignored.", value: a.PEM + a.KeyPEM, names: []string{"a"}},
		"Key":       {reason: "A private key without a certificate is rejected.", value: a.KeyPEM, says: "the data is a private key"},
		"EncryptedKey": {
			reason: "An encrypted private key is reported as a private key, not as encrypted.",
			value:  block("ENCRYPTED PRIVATE KEY", []byte{1}),
			says:   "the data is a private key",
		},
		"DER": {
			reason: "A DER certificate is rejected with an error that names the format.",
			value:  string(a.Raw),
			says:   "the certificate is in DER format",
		},
		"PKCS7": {
			reason: "A PKCS#7 PEM block is rejected with an error that names the format.",
			value:  block("PKCS7", []byte{1}),
			says:   "block 1 is PKCS#7",
		},
		"PKCS7DER": {
			reason: "PKCS#7 in DER format is rejected with the command that converts it.",
			value:  signedData,
			says:   "the data is PKCS#7 (.p7b): extract the certificates with openssl pkcs7 -inform der",
		},
		"PKCS7Named": {
			reason: "PKCS#7 data in a CERTIFICATE block is recognized as PKCS#7.",
			value:  block("CERTIFICATE", []byte(signedData)),
			says:   "block 1 is PKCS#7",
		},
		"PKCS12": {
			reason: "PKCS#12 data is rejected with an error that names the format.",
			value:  "\x30\x05\x02\x01\x03\x30\x00",
			says:   "the data is PKCS#12",
		},
		"Twice": {
			reason: "Data that was encoded with base64 twice is reported as such.",
			value:  base64.StdEncoding.EncodeToString([]byte(a.PEM)),
			says:   "the data was encoded with base64 twice",
		},
		"Escaped": {
			reason: "Escaped line breaks, as copied from JSON, are reported as such.",
			value:  strings.ReplaceAll(a.PEM, "\n", `\n`),
			says:   `the data contains a literal \n instead of line breaks`,
		},
		"OneLine": {
			reason: "Certificates with spaces instead of line breaks are read.",
			value:  strings.ReplaceAll(a.PEM+b.PEM, "\n", " "),
			names:  []string{"a", "b"},
		},
		"Indented": {
			reason: "Indented certificates are read.",
			value:  "  " + strings.ReplaceAll(a.PEM+b.PEM, "\n", "\n  "),
			names:  []string{"a", "b"},
		},
		"Trusted": {
			reason: "A TRUSTED CERTIFICATE block is read without its trust settings.",
			value:  block("TRUSTED CERTIFICATE", slices.Concat(a.Raw, []byte{0x30, 0})),
			names:  []string{"a"},
		},
		"Cut": {
			reason: "A truncated certificate is reported as damaged.",
			value:  a.PEM[:len(a.PEM)/2],
			says:   "the PEM data is damaged",
		},
		"Request": {
			reason: "A certificate signing request is rejected.",
			value:  block("CERTIFICATE REQUEST", []byte{1}),
			says:   "is a certificate signing request",
		},
		"SomethingElse": {reason: "Data that is not in PEM format is rejected.", value: "s3cret", says: "the data is not in PEM format"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var names []string
			for _, c := range readPEM([]byte(tc.value)).certificates {
				names = append(names, c.Subject.CommonName)
			}
			if diff := cmp.Diff(tc.names, names); diff != "" {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
			pool, unused, err := poolOf([]byte(tc.value))
			if err == nil {
				err = unused
			}
			if !hasText(err, tc.says) || (pool == nil) != (len(tc.names) == 0) {
				t.Errorf("%s\npoolOf(...): %v, %v, want %q", tc.reason, pool, err, tc.says)
			}
		})
	}
}

// TestClientCertificate checks common ways of filling in tls.crt and tls.key, including mistakes.
func TestClientCertificate(t *testing.T) {
	t.Parallel()
	root := testenv.NewCA(t, "root")
	between := root.Issue(t, "between", testenv.Authority)
	own := between.Issue(t, "own")
	other := testenv.NewCA(t, "other")
	otherSEC1, err := x509.MarshalECPrivateKey(other.Key)
	if err != nil {
		t.Fatal(err)
	}
	encrypted := string(pem.EncodeToMemory(&pem.Block{
		Type:    "EC PRIVATE KEY",
		Headers: map[string]string{"Proc-Type": "4,ENCRYPTED", "DEK-Info": "AES-256-CBC,00"},
		Bytes:   []byte{1},
	}))
	cases := map[string]struct {
		reason   string
		crt, key string
		sent     []*testenv.Certificate
		says     string
	}{
		"Usual": {
			reason: "A certificate with its matching key is accepted.",
			crt:    own.PEM,
			key:    own.KeyPEM,
			sent:   []*testenv.Certificate{own},
		},
		"Swapped": {
			reason: "Swapped tls.crt and tls.key values are accepted.",
			crt:    own.KeyPEM,
			key:    own.PEM,
			sent:   []*testenv.Certificate{own},
		},
		"OneFile": {
			reason: "A combined certificate and key file is accepted in both keys.",
			crt:    own.PEM + own.KeyPEM,
			key:    own.PEM + own.KeyPEM,
			sent:   []*testenv.Certificate{own},
		},
		"Chain": {
			reason: "The whole certificate chain is sent.",
			crt:    own.PEM + between.PEM + root.PEM,
			key:    own.KeyPEM,
			sent:   []*testenv.Certificate{own, between, root},
		},
		"Reversed": {
			reason: "The leaf certificate is sent first even if the chain is reversed.",
			crt:    root.PEM + between.PEM + own.PEM,
			key:    own.KeyPEM,
			sent:   []*testenv.Certificate{own, root, between},
		},
		"Mark": {
			reason: "A byte-order mark in tls.crt and tls.key is ignored.",
			crt:    byteOrderMark + own.PEM,
			key:    byteOrderMark + own.KeyPEM,
			sent:   []*testenv.Certificate{own},
		},
		"OtherKey": {
			reason: "A key that does not match the certificate is rejected.",
			crt:    own.PEM,
			key:    other.KeyPEM,
			says:   "tls.key does not match the certificate",
		},
		"Curve": {
			reason: "An EC PARAMETERS block before the key does not hide a key mismatch.",
			crt:    own.PEM,
			key:    block("EC PARAMETERS", []byte{1}) + block("EC PRIVATE KEY", otherSEC1),
			says:   "tls.key does not match the certificate",
		},
		"NoKey": {
			reason: "A certificate in tls.key is reported as a missing private key.",
			crt:    own.PEM,
			key:    own.PEM,
			says:   "put the private key into tls.key",
		},
		"NoCrt": {
			reason: "A private key in tls.crt is reported as a missing certificate.",
			crt:    own.KeyPEM,
			key:    own.KeyPEM,
			says:   "put the certificate into tls.crt",
		},
		"Encrypted": {
			reason: "A key with legacy PEM encryption is rejected.",
			crt:    own.PEM,
			key:    encrypted,
			says:   "tls.key: PEM block 1 is an encrypted private key",
		},
		"PKCS8": {
			reason: "An encrypted PKCS#8 key is rejected.",
			crt:    own.PEM,
			key:    block("ENCRYPTED PRIVATE KEY", []byte{1}),
			says:   "tls.key: PEM block 1 is an encrypted private key",
		},
		"NoPEM": {
			reason: "A tls.crt that is not in PEM format is rejected.",
			crt:    "s3cret",
			key:    own.KeyPEM,
			says:   "tls.crt: the data is not in PEM format",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got, err := pairOf([]byte(tc.crt), []byte(tc.key))
			if !hasText(err, tc.says) {
				t.Fatalf("%s\npairOf(...): %v, want %q", tc.reason, err, tc.says)
			}
			if len(got.Certificate) != len(tc.sent) {
				t.Fatalf("%s\npairOf(...): %d certificates, want %d", tc.reason, len(got.Certificate), len(tc.sent))
			}
			for i, s := range tc.sent {
				if !bytes.Equal(got.Certificate[i], s.Raw) {
					t.Errorf("%s\ncertificate %d is another one", tc.reason, i)
				}
			}
		})
	}
}
