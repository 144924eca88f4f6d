// SPDX-License-Identifier: Apache-2.0

package providerconfig

import (
	"errors"
	"fmt"
	"slices"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kube/gate"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers"
)

// reportedServers returns the stored status of the servers of one DHCP version.
func reportedServers(family kea.Family, pc config) []v1alpha1.ServerStatus {
	if family == kea.DHCPv4 {
		return pc.GetServers()
	}
	if st := pc.GetStatus().DHCP6; st != nil {
		return st.Servers
	}
	return nil
}

// dhcp6Status returns status.dhcp6, which it adds if necessary.
func dhcp6Status(pc config) *v1alpha1.DHCP6Status {
	st := pc.GetStatus()
	if st.DHCP6 == nil {
		st.DHCP6 = &v1alpha1.DHCP6Status{}
	}
	return st.DHCP6
}

// setDHCP6Status stores the status of the kea-dhcp6 servers in its own conditions and fields.
func setDHCP6Status(pc config, st status) {
	st.ready.Type = v1alpha1.TypeDHCP6Ready
	st.healthy.Type = v1alpha1.TypeDHCP6Healthy
	pc.SetConditions(st.ready.WithObservedGeneration(pc.GetGeneration()), st.healthy.WithObservedGeneration(pc.GetGeneration()))
	out := dhcp6Status(pc)
	out.Servers = st.servers
	out.Serving = st.serving
}

// clearDHCP6Status removes the DHCPv6 status of a provider configuration without spec.dhcp6. If
// resources for DHCPv6 still use the configuration, DHCP6Ready remains and explains what to do.
func clearDHCP6Status(pc config, kinds lifecycle.Kinds, users int64) {
	st := pc.GetStatus()
	st.DHCP6 = nil
	st.Conditions = slices.DeleteFunc(st.Conditions, func(c xpv2.Condition) bool {
		if c.Type == v1alpha1.TypeDHCP6Ready {
			return users == 0
		}
		return c.Type == v1alpha1.TypeDHCP6Healthy
	})
	if users == 0 {
		return
	}
	c, _ := notReady(v1alpha1.ReasonDHCP6Removed, fmt.Sprintf("spec.dhcp6 is not set, but %[1]s use this configuration (%[2]d): "+
		"their objects remain in Kea, but the provider cannot update, restore or delete them; restore spec.dhcp6, "+
		"and to stop using DHCPv6, delete the %[1]s before you remove spec.dhcp6", kinds.List("s", "and"), users))
	c.Type = v1alpha1.TypeDHCP6Ready
	pc.SetConditions(c.WithObservedGeneration(pc.GetGeneration()))
}

// kindNotServed returns the message for a configuration with spec.dhcp6 while the provider cannot
// reconcile a kind that uses those servers.
func kindNotServed(kind *lifecycle.Info) string {
	return fmt.Sprintf("the provider cannot reconcile %ss: if the CustomResourceDefinition %s is missing, %s; otherwise, %s",
		kind.Name, kind.CRD.GroupResource(), kind.CRD.Remedy, gate.RemedyForOwnKinds)
}

// explainSameURLs adds a hint to the error of each server that is the other daemon and whose
// URL is listed for both daemons. The API accepts such a URL, because a Control Agent serves both.
func explainSameURLs(family kea.Family, spec *v1alpha1.ProviderConfigSpec, statuses []servers.ServerStatus) {
	if spec.DHCP6 == nil {
		return
	}
	own := spec.Servers
	other := spec.DHCP6.Servers
	if family == kea.DHCPv6 {
		own, other = other, own
	}
	for i := range statuses {
		st := &statuses[i]
		j := slices.IndexFunc(own, func(s v1alpha1.Server) bool { return s.Name == st.Name })
		if j < 0 || !errors.Is(st.Err, kea.ErrOtherDaemon) {
			continue
		}
		if slices.ContainsFunc(other, func(s v1alpha1.Server) bool { return s.URL == own[j].URL }) {
			st.Err = fmt.Errorf("%w; spec.servers and spec.dhcp6.servers list the same URL, but each daemon has its own control socket", st.Err)
		}
	}
}
