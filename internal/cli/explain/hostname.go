// SPDX-License-Identifier: Apache-2.0

package explain

import (
	"regexp"
	"strings"
)

// maxNamesakes limits the machines that are explained for a hostname. Thousands can call themselves localhost.
const maxNamesakes = 20

var (
	hostnamePattern = regexp.MustCompile(`^\w[\w.-]*$`)
	// mistypedAddress matches an incomplete IPv4 address, or an incomplete MAC address with hyphens.
	mistypedAddress = regexp.MustCompile(`^[\d.]+$|^([[:xdigit:]]{1,2}-){4,}[[:xdigit:]]*$`)
)

func isHostname(text string) bool {
	return hostnamePattern.MatchString(text) && !mistypedAddress.MatchString(text)
}

// matchesHostname reports whether asked is a hostname or its first label. Case and a final dot do not matter.
func matchesHostname(asked, hostname string) bool {
	asked = strings.TrimSuffix(asked, ".")
	firstLabel, _, _ := strings.Cut(hostname, ".")
	return strings.EqualFold(asked, firstLabel) || strings.EqualFold(asked, strings.TrimSuffix(hostname, "."))
}
