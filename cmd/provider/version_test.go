// SPDX-License-Identifier: Apache-2.0

package main

import (
	"runtime/debug"
	"testing"
)

func TestVersionOf(t *testing.T) {
	t.Parallel()
	built := func(version string) *debug.BuildInfo {
		return &debug.BuildInfo{Main: debug.Module{Version: version}}
	}
	cases := map[string]struct {
		reason string
		set    string
		info   *debug.BuildInfo
		want   string
	}{
		"Release": {
			reason: "The version that the Makefile sets takes precedence over the module version.",
			set:    "v0.2.0",
			info:   built("v0.1.1-0.20261220165100-027a5f4c0ffe"),
			want:   "v0.2.0",
		},
		"Installed": {reason: "A binary from go install reports the module version.", info: built("v0.1.0"), want: "v0.1.0"},
		"Checkout": {
			reason: "A binary built in a checkout reports the pseudo-version of the commit.",
			info:   built("v0.0.0-20261220165100-027a5f4c0ffe+dirty"),
			want:   "v0.0.0-20261220165100-027a5f4c0ffe+dirty",
		},
		"NoCommit": {reason: "A binary built without Git information reports the version dev.", info: built("(devel)"), want: "dev"},
		"NoModule": {reason: "A binary with an empty module version reports the version dev.", info: built(""), want: "dev"},
		"NoInfo":   {reason: "A binary without build information reports the version dev.", want: "dev"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := versionOf(tc.set, tc.info); got != tc.want {
				t.Errorf("%s\nversionOf(...): %s, want %s", tc.reason, got, tc.want)
			}
		})
	}
}
