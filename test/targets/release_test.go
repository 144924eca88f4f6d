// SPDX-License-Identifier: Apache-2.0

package targets

import "testing"

// TestReleaseVersion checks which tags the release workflow accepts.
func TestReleaseVersion(t *testing.T) {
	t.Parallel()
	for _, version := range []string{"v0.7.0", "v0.7.0-rc.1"} {
		shell{}.succeeds(t, "make version RELEASE=v0.7.0 VERSION="+version)
	}
	for _, version := range []string{"v0.6.0", "v0.7.1", "v0.7.00", "v0x7x0", "0.7.0", "v0.7.0+build"} {
		shell{}.fails(t, "make release RELEASE=v0.7.0 VERSION="+version, "this commit is version v0.7.0, not "+version)
	}
}
