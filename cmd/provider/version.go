// SPDX-License-Identifier: Apache-2.0

package main

import "runtime/debug"

// version is set by the linker in release builds. Use programVersion, which works in every build.
var version string

func programVersion() string {
	info, _ := debug.ReadBuildInfo()
	return versionOf(version, info)
}

// versionOf returns set if it is not empty, then the module version in info (which Go derives from
// go install or from the commit), and "dev" otherwise. info may be nil.
func versionOf(set string, info *debug.BuildInfo) string {
	switch {
	case set != "":
		return set
	case info != nil && info.Main.Version != "" && info.Main.Version != "(devel)":
		return info.Main.Version
	default:
		return "dev"
	}
}
