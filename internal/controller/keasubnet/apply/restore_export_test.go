// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers"
)

// KeepSubnet records a subnet to restore, as observing its resource does.
func KeepSubnet(s *servers.Server, c kea.SubnetConfig, network string) {
	keepSubnet(s, managedSubnet{Config: c, SharedNetwork: network})
}

// KeptSubnet returns the subnet that is restored under an ID.
var KeptSubnet = keptSubnet
