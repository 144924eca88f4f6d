// SPDX-License-Identifier: Apache-2.0

package findings

import "github.com/vitistack/provider-kea/internal/kea"

// Kea does not reveal which objects in its memory come from its configuration file. An object without an
// ownership marker probably does, so these warnings apply when the provider adopts such an object and
// does not save the file.

// ReservationsReturn warns that Kea's configuration file will bring back adopted reservations.
func ReservationsReturn(f kea.Family) string {
	return "if Kea's configuration file contains adopted reservations, each restart or reload brings them back, " +
		"even after their resources are deleted, and they can displace newer reservations: " +
		saveTheFile(f) + ", or remove them from the file after the adoption, " +
		"so that only the provider restores them after a restart"
}

// SubnetsReturn warns that Kea's configuration file will bring back adopted subnets.
func SubnetsReturn(f kea.Family) string {
	return "if Kea's configuration file contains adopted subnets, each restart or reload brings them back, " +
		"even after their resources are deleted: " +
		"remove a subnet from the file when you delete its resource, or " + saveTheFile(f)
}

func saveTheFile(f kea.Family) string {
	s := Server{Family: f}
	return "set spec." + s.hostsField() + ".persist to ConfigWrite, which rewrites the file without its comments"
}
