// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"net/netip"
	"sync"

	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// awaitingAddress contains the devices that cannot be given an address at the moment. It is safe for
// concurrent use.
type awaitingAddress struct {
	mu sync.Mutex // guards devices
	// devices contains the topics of the devices, by subnet.
	devices map[netip.Prefix]map[mirror.Topic]struct{}
}

// RemoveAddressWaiter records that a device no longer waits for a free address in a subnet.
func (set *Set) RemoveAddressWaiter(device mirror.Topic, subnet netip.Prefix) {
	a := &set.awaitingAddress
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.devices[subnet], device)
	if len(a.devices[subnet]) == 0 {
		delete(a.devices, subnet)
	}
}

// AddAddressWaiter records that a device waits for a free address in a subnet. The device is notified
// once, when an address of the subnet, the subnet itself or the status of a server changes.
func (set *Set) AddAddressWaiter(device mirror.Topic, subnet netip.Prefix) {
	a := &set.awaitingAddress
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.devices == nil {
		a.devices = map[netip.Prefix]map[mirror.Topic]struct{}{}
	}
	if a.devices[subnet] == nil {
		a.devices[subnet] = map[mirror.Topic]struct{}{}
	}
	a.devices[subnet][device] = struct{}{}
}

// AddressesReleased notifies the devices that wait for an address in the subnet of a given address.
func (set *Set) AddressesReleased(addresses ...netip.Addr) {
	var released mirror.Changes
	for _, a := range addresses {
		released.Merge(mirror.TopicsChanged(mirror.AddressTopic(a)))
	}
	due := set.awaitingAddress.take(released)
	if set.notify != nil && !due.Empty() {
		set.notify(due)
	}
}

// take returns the waiting devices that changes concern. These devices no longer wait.
func (a *awaitingAddress) take(c mirror.Changes) mirror.Changes {
	a.mu.Lock()
	defer a.mu.Unlock()
	var due []mirror.Topic
	for subnet, devices := range a.devices {
		if !c.Concerns(subnet) {
			continue
		}
		for device := range devices {
			due = append(due, device)
		}
		delete(a.devices, subnet)
	}
	return mirror.TopicsChanged(due...)
}
