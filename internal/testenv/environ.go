// SPDX-License-Identifier: Apache-2.0

package testenv

import (
	"os"
	"slices"
	"strings"
)

// ProviderEnviron returns the environment for a provider that a test starts. It omits the KEA_*
// variables and LOG_LEVEL, so that a test never connects to the developer's own Kea.
func ProviderEnviron() []string {
	return slices.DeleteFunc(os.Environ(), func(variable string) bool {
		return strings.HasPrefix(variable, "KEA_") || strings.HasPrefix(variable, "LOG_LEVEL=")
	})
}
