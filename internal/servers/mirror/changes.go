// SPDX-License-Identifier: Apache-2.0

package mirror

import (
	"net/netip"
	"strconv"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
)

// A Topic names something in Kea that resources can depend on: a device, an address or a subnet.
type Topic string

// Each kind of topic has its own prefix.
const (
	deviceTopics  = "id/"
	addressTopics = "ip/"
	subnetTopics  = "subnet/"
	configTopics  = "subnet-config/"
)

// AnySubnet changes whenever any subnet changes. It enqueues the resources whose messages list or
// name other subnets.
const AnySubnet Topic = subnetTopics

// DeviceTopic returns the topic of a device's reservations and leases, such as
// id/hw-address/00:02:12:34:56:78.
func DeviceTopic(id kea.Identifier) Topic {
	return Topic(deviceTopics + id.Type.String() + "/" + id.Value)
}

// AddressTopic returns the topic that changes with the holder of an address, such as ip/10.0.0.1.
func AddressTopic(a netip.Addr) Topic { return Topic(addressTopics + a.String()) }

// PrefixTopic returns the topic of a subnet by its prefix: subnet/10.0.0.0/24.
func PrefixTopic(p netip.Prefix) Topic { return Topic(subnetTopics + p.String()) }

// SubnetIDTopic returns the topic of a subnet by its subnet-id: subnet/12.
func SubnetIDTopic(id uint32) Topic {
	return Topic(subnetTopics + strconv.FormatUint(uint64(id), 10))
}

// ConfigTopic returns the topic of a subnet's configuration, such as subnet-config/10.0.0.0/24.
// Only KeaSubnets and pending allocations depend on it.
func ConfigTopic(p netip.Prefix) Topic { return Topic(configTopics + p.String()) }

// IsDevice reports whether the topic is a device.
func (t Topic) IsDevice() bool { return strings.HasPrefix(string(t), deviceTopics) }

// Linked returns the topic under which a resource depends on a device without naming it, because its
// identifier embeds the device's MAC address. A change of the device's topic implies this topic.
func (t Topic) Linked() Topic { return "linked/" + t }

// Shared returns the topic under which a resource waits for other resources to agree to share an address.
func (t Topic) Shared() Topic { return "shared/" + t }

// IsSubnet reports whether the topic is a subnet, which many resources can depend on.
func (t Topic) IsSubnet() bool { return strings.HasPrefix(string(t), subnetTopics) }

// Changes identifies the resources that a change in Kea affects. The zero value affects none.
type Changes struct {
	// Everything is set if every resource is affected: the set of servers has changed, a server
	// cannot list its subnets, or there are too many topics.
	Everything bool
	// Topics maps each changed topic to the resource whose write caused the change. That resource is
	// not enqueued. The value is empty for an external change.
	Topics map[Topic]string
	// Servers is set if the reported status of a server has changed.
	Servers bool
	// Restarted is set if a server has been read for the first time since Kea started or reloaded.
	Restarted bool
	// Renewed contains the DHCPv6 leases that were renewed. A renewal shows which DUID a machine uses. No managed
	// resource depends on it, so Merge ignores this field.
	Renewed []kea.Lease
}

// TopicsChanged returns an external change of the given topics.
func TopicsChanged(topics ...Topic) Changes {
	var c Changes
	for _, t := range topics {
		c.add(t, "")
	}
	return c
}

// Empty reports whether there is no change.
func (c *Changes) Empty() bool {
	if c.Everything || c.Servers || c.Restarted {
		return false
	}
	return len(c.Topics) == 0 && len(c.Renewed) == 0
}

// Concerns reports whether the changes may affect which addresses of a subnet are free.
func (c *Changes) Concerns(subnet netip.Prefix) bool {
	if c.Everything || c.Servers {
		return true
	}
	_, changed := c.Topics[PrefixTopic(subnet)]
	_, configured := c.Topics[ConfigTopic(subnet)]
	if changed || configured {
		return true
	}
	for t := range c.Topics {
		if text, ok := strings.CutPrefix(string(t), addressTopics); ok {
			if a, err := netip.ParseAddr(text); err == nil && subnet.Contains(a) {
				return true
			}
		}
	}
	return false
}

// Merge adds other changes.
func (c *Changes) Merge(o Changes) {
	c.Everything = c.Everything || o.Everything
	c.Servers = c.Servers || o.Servers
	c.Restarted = c.Restarted || o.Restarted
	for t, cause := range o.Topics {
		c.add(t, cause)
	}
}

// maxTopics limits the number of topics in Changes, and so the memory that a server can use up by
// listing different hosts each time. Beyond the limit, Everything is set.
const maxTopics = 100_000

func (c *Changes) add(t Topic, cause string) {
	before, known := c.Topics[t]
	if known && before != cause {
		cause = ""
	}
	if !known && len(c.Topics) == maxTopics {
		c.Everything = true
		c.Topics = nil
	}
	if c.Topics == nil {
		c.Topics = map[Topic]string{}
	}
	c.Topics[t] = cause
}

func (c *Changes) device(id kea.Identifier, cause string) {
	if !id.IsZero() {
		c.add(DeviceTopic(id), cause)
	}
}

func (c *Changes) address(a netip.Addr, cause string) {
	if a.IsValid() {
		c.add(AddressTopic(a), cause)
	}
}

// subnet adds a subnet that was added, deleted or changed on a server.
func (c *Changes) subnet(sub kea.Subnet) { c.subnetBy(sub, "") }

func (c *Changes) subnetBy(sub kea.Subnet, cause string) {
	if sub.Prefix.IsValid() {
		c.add(PrefixTopic(sub.Prefix), cause)
	}
	c.add(SubnetIDTopic(sub.ID), cause)
	c.add(AnySubnet, cause)
}

// addHost adds a reservation that was changed externally. The caller must hold the lock.
func (m *Mirror) addHost(c *Changes, h *kea.Host) {
	m.addDevice(c, h.Identifier, "")
	for _, a := range h.Addresses() {
		c.address(a, "")
	}
}
