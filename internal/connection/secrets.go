// SPDX-License-Identifier: Apache-2.0

package connection

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
)

// Keys of a Secret with credentials.
const (
	keyUsername = "username"
	keyPassword = "password"
)

// Secret is the result of reading a Secret.
type Secret struct {
	Data map[string][]byte
	// Err is the error of the API server; nil if the Secret was read.
	Err error
}

// Secrets are the Secrets of a provider configuration, by name. Those that do not exist are left out.
type Secrets map[types.NamespacedName]Secret

// SecretError names a Secret or key that cannot be used, and the remedy. It never contains the content of a Secret.
type SecretError struct {
	err error
	// Kept means that the server is still used with the former content; see Sets.Resolve.
	Kept bool
}

// Error implements error.
func (e *SecretError) Error() string { return e.err.Error() }

// Unwrap returns the error of the API server, if that refused to read the Secret.
func (e *SecretError) Unwrap() error { return e.err }

func isSecretError(err error) bool {
	_, ok := errors.AsType[*SecretError](err)
	return ok
}

// isKept reports whether an error is a SecretError of a server that is still used.
func isKept(err error) bool {
	secret, ok := errors.AsType[*SecretError](err)
	return ok && secret.Kept
}

// secretName returns the name of a Secret. A ProviderConfig may read Secrets of its own namespace only, since its
// author need not have the right to read others. An invalid name is an error here, because the API's client would
// return one that looks temporary.
func secretName(r v1alpha1.SecretReference, namespace string) (types.NamespacedName, error) {
	switch {
	case len(validation.IsDNS1123Subdomain(r.Name)) > 0 || (r.Namespace != "" && len(validation.IsDNS1123Label(r.Namespace)) > 0):
		return types.NamespacedName{}, fmt.Errorf("cannot read Secret %q: no Secret can have this name: correct the reference to it",
			strings.TrimPrefix(r.Namespace+"/"+r.Name, "/"))
	case namespace == "":
		return types.NamespacedName{Namespace: r.Namespace, Name: r.Name}, nil
	case r.Namespace != "" && r.Namespace != namespace:
		return types.NamespacedName{}, fmt.Errorf("cannot read Secret %s/%s: a ProviderConfig reads Secrets of its own namespace only: "+
			"leave namespace out, or use a ClusterProviderConfig", r.Namespace, r.Name)
	default:
		return types.NamespacedName{Namespace: namespace, Name: r.Name}, nil
	}
}

// nameOf returns the name of a Secret that has been read.
func nameOf(r v1alpha1.SecretReference, namespace string) types.NamespacedName {
	n, _ := secretName(r, namespace)
	return n
}

// lookup returns the value of a key of a Secret, and whether the Secret has the key.
func (s Secrets) lookup(r v1alpha1.SecretReference, namespace, key string) ([]byte, bool, error) {
	n, err := secretName(r, namespace)
	if err != nil {
		return nil, false, err
	}
	secret, ok := s[n]
	switch {
	case !ok:
		return nil, false, fmt.Errorf("cannot get Secret %s: create it, or correct the reference to it", n)
	case secret.Err != nil:
		return nil, false, fmt.Errorf("cannot get Secret %s: %w", n, secret.Err)
	}
	v, ok := secret.Data[key]
	return v, ok, nil
}

// value returns the value of a key of a Secret. An empty value is an error.
func (s Secrets) value(r v1alpha1.SecretReference, namespace, key string) ([]byte, error) {
	v, found, err := s.lookup(r, namespace, key)
	if err == nil && (!found || len(v) == 0) {
		err = fmt.Errorf("cannot find a value of key %s in Secret %s: add it%s", key, nameOf(r, namespace), s.otherKeys(r, namespace, key))
	}
	return v, err
}

// maxKeys limits the number of a Secret's keys in a message.
const maxKeys = 5

// otherKeys returns the end of a message, with the keys that a Secret has in place of the missing one.
func (s Secrets) otherKeys(r v1alpha1.SecretReference, namespace, key string) string {
	var has []string
	for k, v := range s[nameOf(r, namespace)].Data {
		if k != key && len(v) > 0 {
			has = append(has, k)
		}
	}
	if len(has) == 0 || len(has) > maxKeys {
		return ""
	}
	slices.Sort(has)
	return "; it has " + strings.Join(has, " and ")
}

// login returns the user name and the password of basic authentication, once for each way in which Kea may have read
// them.
func (s Secrets) login(r v1alpha1.SecretReference, namespace string) ([]kea.Login, error) {
	username, err := s.value(r, namespace, keyUsername)
	if err != nil {
		return nil, err
	}
	// Kea has no user without a name, but accepts an empty password.
	if lineOf(username) == "" {
		return nil, fmt.Errorf("cannot use key %s in Secret %s: it has an end of line and nothing else: set it to the user's name", keyUsername, nameOf(r, namespace))
	}
	password, found, err := s.lookup(r, namespace, keyPassword)
	if err == nil && !found {
		err = fmt.Errorf("cannot find key %s in Secret %s: add it, with an empty value for an empty password%s",
			keyPassword, nameOf(r, namespace), s.otherKeys(r, namespace, keyUsername))
	}
	if err != nil {
		return nil, err
	}
	return loginsOf(username, password), nil
}

// byteOrderMark is put before a text by Windows programs.
const byteOrderMark = "\uFEFF"

// textOf returns the text in a value of a Secret. Editors and shells of Windows save a text with a byte-order mark or
// in UTF-16. PowerShell's Unicode.GetBytes, with which people make base64, writes UTF-16 without a mark.
func textOf(v []byte) string {
	var order binary.ByteOrder
	switch {
	case bytes.HasPrefix(v, []byte{0xFF, 0xFE}):
		order, v = binary.LittleEndian, v[2:]
	case bytes.HasPrefix(v, []byte{0xFE, 0xFF}):
		order, v = binary.BigEndian, v[2:]
	case len(v) > 1 && v[0] != 0 && v[1] == 0:
		order = binary.LittleEndian
	default:
		return strings.TrimPrefix(string(v), byteOrderMark)
	}
	units := make([]uint16, 0, len(v)/2)
	for ; len(v) > 1; v = v[2:] {
		units = append(units, order.Uint16(v))
	}
	return string(utf16.Decode(units))
}

// lineOf returns a text without its last end of line, which editors and echo add to a file.
func lineOf(v []byte) string {
	text := textOf(v)
	line, ended := strings.CutSuffix(text, "\n")
	if ended {
		line = strings.TrimSuffix(line, "\r")
	}
	return line
}

// loginsOf returns the logins that Kea may have made of a user name and a password, the likeliest first: the plain
// texts; those from its configuration, where Kea takes each byte for a letter of Latin-1; and those from a user-file
// or password-file, of which Kea takes the first word.
func loginsOf(username, password []byte) []kea.Login {
	out := []kea.Login{{Username: lineOf(username), Password: lineOf(password)}}
	for _, read := range []func([]byte) string{
		func(v []byte) string { return kea.ReadFromFile(lineOf(v)) },
		func(v []byte) string { return kea.ReadFromFile(firstWord(string(v))) },
	} {
		if l := (kea.Login{Username: read(username), Password: read(password)}); l != out[len(out)-1] && l != out[0] {
			out = append(out, l)
		}
	}
	return out
}

func firstWord(s string) string {
	if words := strings.Fields(s); len(words) > 0 {
		return words[0]
	}
	return ""
}

// oddities returns a hint on unusual features of a user name or password, for a login that Kea refuses. It quotes
// neither.
func oddities(username, password string) string {
	var out []string
	for _, v := range []struct{ name, text string }{{keyUsername, username}, {keyPassword, password}} {
		if o := oddity(v.text); o != "" {
			out = append(out, "the "+v.name+" "+o)
		}
	}
	return strings.Join(out, "; ")
}

func oddity(s string) string {
	isLetter := func(r rune) bool { return r > unicode.MaxASCII }
	switch {
	case !utf8.ValidString(s):
		return "is no text in UTF-8"
	case len(s) > 1 && strings.ContainsRune(`"'`, rune(s[0])) && s[0] == s[len(s)-1]:
		return "is in quotes, which belong to it"
	case isEncoded(s):
		return "looks like one that was encoded with base64 twice: encode it once, or write it in stringData"
	case strings.HasPrefix(s, "-n "):
		return "begins with -n, as the echo of some shells writes it: use printf"
	case strings.ContainsAny(s, "\r\n"):
		return "has several lines"
	case strings.TrimSpace(s) != s:
		return "begins or ends with a blank"
	case strings.ContainsFunc(s, isLetter):
		return "has letters outside ASCII, which Kea may read otherwise: use one without"
	default:
		return ""
	}
}

// isEncoded reports whether a text is the base64 encoding of another text. A password of letters and digits can be
// valid base64 as well, but does not decode to a text.
func isEncoded(s string) bool {
	v, err := base64.StdEncoding.DecodeString(s)
	text := textOf(v)
	return err == nil && len(v) > 2 && utf8.ValidString(text) && !strings.ContainsFunc(strings.TrimSpace(text), func(r rune) bool { return !unicode.IsPrint(r) })
}
