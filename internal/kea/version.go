// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"strconv"
	"strings"
)

// IsTooOld reports whether a version is older than Kea 3.0. It returns false for an unknown version.
func IsTooOld(version string) bool {
	major, _, known := parseVersion(version)
	return known && major < 3
}

// IsAtLeast reports whether a version belongs to a release series or to a later series. It returns false
// for an unknown version.
func IsAtLeast(version string, major, minor int) bool {
	hasMajor, hasMinor, known := parseVersion(version)
	if hasMajor == major {
		return known && hasMinor >= minor
	}
	return known && hasMajor > major
}

// parseVersion returns the series of a version such as "3.0.3" or "3.3.0-git".
func parseVersion(version string) (major, minor int, known bool) {
	majorText, rest, _ := strings.Cut(version, ".")
	minorText, _, _ := strings.Cut(rest, ".")
	major, err := strconv.Atoi(majorText)
	minor, _ = strconv.Atoi(minorText)
	return major, minor, err == nil
}
