// SPDX-License-Identifier: Apache-2.0

package environment

import (
	"errors"
	"fmt"
	"math"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
)

const (
	// defaultPort applies to KEA_BASE_URL and KEA_HOST. KEA_URL is a full URL and has no default.
	defaultPort = 8000

	// Limits of the ClusterProviderConfig's schema.
	maxServers   = 8
	maxURLLength = 512
)

// NamesServers reports whether a variable names a kea-dhcp4 server.
func NamesServers(getenv func(string) string) bool {
	return (&variables{getenv: getenv}).primaryVariable() != ""
}

// primaryVariable returns the name of the variable that contains the first server, or "" if none is set.
func (v *variables) primaryVariable() string {
	names := []string{"KEA_URL", "KEA_BASE_URL", "KEA_HOST"}
	for i, name := range names {
		if v.text(name) != "" {
			v.ignore(name+" takes precedence", names[i+1:]...)
			return name
		}
	}
	return ""
}

// serverURLs returns the distinct URLs of all kea-dhcp4 servers.
func (v *variables) serverURLs(primary, scheme string) []string {
	port := v.port()
	if port == 0 && primary != "KEA_URL" {
		port = defaultPort
	}
	return v.urls(scheme, port, "KEA_SECONDARY_URLS", primary, "KEA_SECONDARY_URL")
}

// urls returns the distinct URLs in the variables named by singles, which contain one URL each,
// followed by the URLs in the variable named by list.
func (v *variables) urls(scheme string, port int, list string, singles ...string) []string {
	var urls []string
	add := func(name, value string) {
		u, err := completeURL(value, scheme, port, list)
		if path, isSocket := kea.SocketPath(value); isSocket {
			u = value
			err = v.checkSocket(path)
		}
		if err != nil {
			v.fail("%s is invalid: %w", name, err)
		} else if !slices.Contains(urls, u) {
			urls = append(urls, u)
		}
	}
	for _, name := range singles {
		if value := v.text(name); value != "" {
			add(name, value)
		}
	}
	for _, value := range v.list(list) {
		add(list, value)
	}
	if len(urls) > maxServers {
		v.fail("%s raises the number of servers to %d, but the limit is %d", list, len(urls), maxServers)
	}
	return urls
}

// checkSocket checks the path in the URL of a Unix control socket.
func (v *variables) checkSocket(path string) error {
	switch {
	case !v.allowsSockets:
		return errors.New("only the commands doctor, explain, import, list and plan can use a Unix socket: add an HTTP control socket to Kea, and use its URL")
	case !strings.HasPrefix(path, "/"):
		return errors.New("write three slashes and an absolute path, as in unix:///run/kea/kea4-ctrl-socket")
	default:
		return nil
	}
}

func (v *variables) port() int {
	if isServiceLink(v.text("KEA_PORT")) {
		v.ignore("Kubernetes set it for a Service named kea", "KEA_PORT")
		return 0
	}
	return v.number("KEA_PORT", math.MaxUint16)
}

// isServiceLink reports whether a value has the form that Kubernetes gives to KEA_PORT in every pod
// whose namespace contains a Service named kea.
func isServiceLink(value string) bool {
	return strings.HasPrefix(value, "tcp://") || strings.HasPrefix(value, "udp://")
}

// completeURL adds a missing scheme and port, and removes trailing slashes. A port of 0 is not added.
// The error does not quote the value, which may contain a password.
func completeURL(value, scheme string, port int, listVariable string) (string, error) {
	if strings.Contains(value, "@") {
		return "", errors.New("the URL contains credentials: move them to KEA_BASIC_AUTH_USERNAME and KEA_BASIC_AUTH_PASSWORD")
	}
	if strings.Contains(value, ",") {
		return "", errors.New("the URL contains a comma: list additional servers in " + listVariable)
	}
	if strings.HasPrefix(value, "/") || strings.HasPrefix(value, "unix:") {
		return "", errors.New("name a Unix socket as in unix:///run/kea/kea4-ctrl-socket")
	}
	if a, err := netip.ParseAddr(value); err == nil && a.Is6() {
		value = "[" + value + "]"
	}
	if !strings.Contains(value, "://") {
		value = scheme + "://" + value
	}
	u, err := url.Parse(value)
	if err != nil || !isServerURL(u) {
		return "", errors.New("use a URL such as https://kea1.example.com:8000, without quotes")
	}
	if u.Port() == "" && port != 0 {
		u.Host = net.JoinHostPort(u.Hostname(), strconv.Itoa(port))
	}
	if u.Port() != "" && !isPort(u.Port()) {
		return "", fmt.Errorf("the port must be a number from 1 to %d", math.MaxUint16)
	}
	u.Host = strings.ToLower(u.Host)
	out := strings.TrimRight(u.String(), "/")
	if len(out) > maxURLLength {
		return "", fmt.Errorf("the URL must not be longer than %d characters", maxURLLength)
	}
	return out, nil
}

// isPort reports whether a text is a number from 1 to 65535.
func isPort(text string) bool {
	n, err := strconv.ParseUint(text, 10, 16)
	return err == nil && n > 0
}

// isServerURL rejects URLs that url.Parse accepts but that result from a typing error. For example,
// "http//kea" and "http:/kea" get a second scheme and then have the host "http".
func isServerURL(u *url.URL) bool {
	isScheme := func(s string) bool { return s == "http" || s == "https" }
	host := u.Hostname()
	if !isScheme(u.Scheme) || host == "" || isScheme(host) {
		return false
	}
	hasQuotes := strings.ContainsAny(host, `"'`)
	hasEmptyPort := strings.HasSuffix(u.Host, ":")
	return !hasQuotes && !hasEmptyPort && u.Fragment == ""
}
