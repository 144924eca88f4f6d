// SPDX-License-Identifier: Apache-2.0

package option

import (
	"fmt"
	"net/netip"

	"github.com/vitistack/provider-kea/internal/kea"
)

// MissingDefaultRoute explains that classless static routes keep clients from using their routers, or returns "".
func MissingDefaultRoute(routes kea.Routing, routers []netip.Addr) string {
	incomplete := routes.WithoutDefaultRoute()
	if len(incomplete) == 0 || len(routers) == 0 {
		return ""
	}
	return fmt.Sprintf("%s has no default route, and clients that get this option ignore the option routers: add the route 0.0.0.0/0 - %s",
		kea.OptionName(incomplete[0]), routers[0])
}
