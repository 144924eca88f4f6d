// SPDX-License-Identifier: Apache-2.0

package environment

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Flags are the command-line flags that replace connection variables in the commands.
type Flags struct {
	URLs, DHCP6URLs                       []string
	Username, PasswordFile                string
	CAFile, CertFile, KeyFile, ServerName string
	Insecure                              bool
}

const (
	usernameVariable = "KEA_BASIC_AUTH_USERNAME"
	passwordVariable = "KEA_BASIC_AUTH_PASSWORD" //nolint:gosec // This is the name of a variable.
)

// replacement is a flag, and the variable that receives its value.
type replacement struct{ flag, variable, value string }

// replacements returns all flags. The value of a flag that is not set is "".
func (f Flags) replacements() []replacement {
	first, others := splitURLs(f.URLs)
	first6, others6 := splitURLs(f.DHCP6URLs)
	insecure := ""
	if f.Insecure {
		insecure = "true"
	}
	return []replacement{
		{"--kea-url", "KEA_URL", first},
		{"--kea-url", "KEA_SECONDARY_URLS", others},
		{"--kea-dhcp6-url", "KEA_DHCP6_URL", first6},
		{"--kea-dhcp6-url", "KEA_DHCP6_SECONDARY_URLS", others6},
		{"--username", usernameVariable, f.Username},
		{"--password-file", passwordVariable, f.PasswordFile},
		{"--ca-file", "KEA_TLS_CA_FILE", f.CAFile},
		{"--cert-file", "KEA_TLS_CERT_FILE", f.CertFile},
		{"--key-file", "KEA_TLS_KEY_FILE", f.KeyFile},
		{"--tls-server-name", "KEA_TLS_SERVER_NAME", f.ServerName},
		{"--insecure-skip-tls-verify", "KEA_TLS_INSECURE", insecure},
	}
}

// splitURLs returns the values of the variables for the first server and for the other servers.
func splitURLs(urls []string) (first, others string) {
	if len(urls) == 0 {
		return "", ""
	}
	return urls[0], strings.Join(urls[1:], ",")
}

// Names returns the names of the flags that are set.
func (f Flags) Names() []string {
	var out []string
	for _, r := range f.replacements() {
		if r.value != "" {
			out = append(out, r.flag)
		}
	}
	return slices.Compact(out)
}

// Rename returns an error that names the flags that are set instead of their variables.
func (f Flags) Rename(getenv func(string) string, err error) error {
	text := err.Error()
	for _, r := range f.replacements() {
		// With --kea-url, a missing setting is also named as a flag.
		suggestsFlag := len(f.URLs) > 0 && r.variable != passwordVariable && getenv(r.variable) == ""
		if r.value != "" || suggestsFlag {
			text = strings.ReplaceAll(text, r.variable, r.flag)
		}
	}
	return errors.New(text)
}

// ParseWithFlags is Parse with flags in place of some variables. A flag whose variable is set too is
// an error, and so is a flag without effect. With --kea-url, a login or TLS variable without effect
// is an error as well, the certificate files need no KEA_TLS_ENABLED, and a login may accompany a
// client certificate.
func ParseWithFlags(getenv func(string) string, readFile func(string) ([]byte, error), f Flags) (Settings, error) {
	values, err := f.values(getenv, readFile)
	if err != nil {
		return Settings{}, err
	}
	v := &variables{
		getenv:               func(name string) string { return cmp.Or(values[name], getenv(name)) },
		loginWithCertificate: len(f.URLs) > 0 || f.Username != "",
		alwaysReadsTLSFiles:  len(f.URLs) > 0 || cmp.Or(f.CAFile, f.CertFile, f.KeyFile, f.ServerName) != "",
		allowsSockets:        true,
	}
	s, err := v.settings()
	errs := []error{err}
	for _, ignored := range s.IgnoredConnectionSettings() {
		if _, isFlag := values[ignored.Name]; isFlag || len(f.URLs) > 0 {
			errs = append(errs, fmt.Errorf("%s has no effect because %s", ignored.Name, ignored.Reason))
		}
	}
	if f.Insecure && s.Connection.CAFile != "" {
		errs = append(errs, errors.New("KEA_TLS_CA_FILE has no effect with --insecure-skip-tls-verify: remove one of them"))
	}
	if err := errors.Join(errs...); err != nil {
		return Settings{}, f.Rename(getenv, err)
	}
	return s, nil
}

// values returns the values that the flags give to variables.
func (f Flags) values(getenv func(string) string, readFile func(string) ([]byte, error)) (map[string]string, error) {
	if err := cmp.Or(
		checkURLFlag(getenv, "--kea-url", f.URLs, "KEA_BASE_URL", "KEA_HOST", "KEA_SECONDARY_URL", "KEA_SECONDARY_URLS"),
		checkURLFlag(getenv, "--kea-dhcp6-url", f.DHCP6URLs, "KEA_DHCP6_SECONDARY_URLS"),
	); err != nil {
		return nil, err
	}
	values := map[string]string{}
	for _, r := range f.replacements() {
		if r.value == "" {
			continue
		}
		if strings.TrimSpace(getenv(r.variable)) != "" {
			return nil, fmt.Errorf("%s and %s are both set: remove the flag, or unset the variable", r.flag, r.variable)
		}
		values[r.variable] = r.value
	}
	if f.PasswordFile != "" {
		password, err := readFile(f.PasswordFile)
		if err != nil {
			return nil, fmt.Errorf("cannot read --password-file: %w", err)
		}
		// A final newline stays, because the client tries the password with and without it.
		values[passwordVariable] = string(password)
	}
	return values, nil
}

// checkURLFlag checks the values of a flag that lists servers, and that none of the variables lists
// more servers.
func checkURLFlag(getenv func(string) string, flag string, urls []string, variables ...string) error {
	if slices.ContainsFunc(urls, func(u string) bool { return strings.TrimSpace(u) == "" || strings.Contains(u, ",") }) {
		return fmt.Errorf("%s must contain exactly one URL: repeat the flag for each server", flag)
	}
	for _, name := range variables {
		if len(urls) > 0 && strings.TrimSpace(getenv(name)) != "" {
			return fmt.Errorf("%s and %s are both set: remove the flag, or unset the variable", flag, name)
		}
	}
	return nil
}

// IgnoredConnectionSettings returns the ignored variables that concern the login or TLS.
func (s Settings) IgnoredConnectionSettings() []Ignored {
	return slices.DeleteFunc(slices.Clone(s.Ignored), func(i Ignored) bool {
		return !strings.HasPrefix(i.Name, "KEA_TLS_") && !strings.HasPrefix(i.Name, "KEA_BASIC_AUTH_")
	})
}
