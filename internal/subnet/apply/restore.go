// SPDX-License-Identifier: Apache-2.0

package apply

import "github.com/vitistack/provider-kea/internal/servers"

// A managedSubnet is a subnet as it is restored on a server.
type managedSubnet = servers.ManagedSubnet

// changeSubnets runs one change of subnets at a time.
func changeSubnets(set *servers.Set, change func() error) error { return set.ChangeSubnets(change) }

// keepSubnet records a subnet to restore. written means that it was just sent to Kea.
func keepSubnet(s *servers.Server, m managedSubnet, written bool) { s.KeepSubnet(m, written) }

// keptSubnet returns the subnet that is restored under an ID.
func keptSubnet(s *servers.Server, id uint32) (managedSubnet, bool) { return s.KeptSubnet(id) }

// forgetSubnet stops restoring a subnet. removed means that it is being deleted from Kea.
func forgetSubnet(s *servers.Server, id uint32, removed bool) { s.ForgetSubnet(id, removed) }

// isSubnetSaved reports whether Kea's configuration file contains the subnet in its current form.
func isSubnetSaved(s *servers.Server, id uint32) bool { return s.IsSubnetSaved(id) }
