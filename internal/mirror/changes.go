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

// Kinds of topics are what they begin with.
const (
	deviceTopics  = "id/"
	addressTopics = "ip/"
	subnetTopics  = "subnet/"
	configTopics  = "subnet-config/"
)

// AnySubnet changes whenever a subnet does. It is for resources that name one which no server has: their message
// lists which there are.
const AnySubnet Topic = subnetTopics

// DeviceTopic returns the topic of a device, whose reservations and leases it concerns: id/hw-address/00:02:12:34:56:78.
func DeviceTopic(id kea.Identifier) Topic {
	return Topic(deviceTopics + id.Type.String() + "/" + id.Value)
}

// AddressTopic returns the topic of an address, whose holder it concerns: ip/10.0.0.1.
func AddressTopic(a netip.Addr) Topic { return Topic(addressTopics + a.String()) }

// PrefixTopic returns the topic of a subnet by its prefix: subnet/10.0.0.0/24.
func PrefixTopic(p netip.Prefix) Topic { return Topic(subnetTopics + p.String()) }

// SubnetIDTopic returns the topic of a subnet by its subnet-id: subnet/12.
func SubnetIDTopic(id uint32) Topic {
	return Topic(subnetTopics + strconv.FormatUint(uint64(id), 10))
}

// ConfigTopic returns the topic of the configuration of a subnet, by its prefix, which is for those who manage it:
// subnet-config/10.0.0.0/24.
func ConfigTopic(p netip.Prefix) Topic { return Topic(configTopics + p.String()) }

// IsDevice reports whether the topic is a device.
func (t Topic) IsDevice() bool { return strings.HasPrefix(string(t), deviceTopics) }

// IsSubnet reports whether the topic is a subnet, which many resources can depend on.
func (t Topic) IsSubnet() bool { return strings.HasPrefix(string(t), subnetTopics) }

// Changes says which resources a change in Kea concerns. The zero value is none.
type Changes struct {
	// Everything is set where every resource is concerned: where there is another set of servers, where
	// the subnets of one cannot be listed, or too much has changed.
	Everything bool
	// Topics are those that have changed. The value is the resource whose own write was the cause, and
	// which need not hear of it; empty if the cause came from elsewhere.
	Topics map[Topic]string
	// Servers is set if the reported status of a server has changed.
	Servers bool
}

// TopicsChanged returns changes of some topics that came from elsewhere.
func TopicsChanged(topics ...Topic) Changes {
	var c Changes
	for _, t := range topics {
		c.add(t, "")
	}
	return c
}

// Empty reports whether there is no change.
func (c *Changes) Empty() bool { return !c.Everything && !c.Servers && len(c.Topics) == 0 }

// Merge adds other changes.
func (c *Changes) Merge(o Changes) {
	c.Everything = c.Everything || o.Everything
	c.Servers = c.Servers || o.Servers
	for t, cause := range o.Topics {
		c.add(t, cause)
	}
}

// maxTopics is how many topics are listed one by one. More are as good as everything, and a server that lists
// others each time must not make them more and more.
const maxTopics = 100_000

func (c *Changes) add(t Topic, cause string) {
	before, known := c.Topics[t]
	if known && before != cause {
		cause = ""
	}
	if !known && len(c.Topics) == maxTopics {
		c.Everything, c.Topics = true, nil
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

// subnet adds a subnet that has come or gone on a server, or of which settings have changed.
func (c *Changes) subnet(sub kea.Subnet) { c.subnetBy(sub, "") }

func (c *Changes) subnetBy(sub kea.Subnet, cause string) {
	if sub.Prefix.IsValid() {
		c.add(PrefixTopic(sub.Prefix), cause)
	}
	c.add(SubnetIDTopic(sub.ID), cause)
	c.add(AnySubnet, cause)
}

// host adds a reservation that was changed from outside.
func (c *Changes) host(h *kea.Host) {
	c.device(h.Identifier, "")
	c.address(h.IPAddress, "")
}
