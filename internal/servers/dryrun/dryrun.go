// SPDX-License-Identifier: Apache-2.0

// Package dryrun lets the executors of reservations and subnets plan a write without sending it.
//
// If a set of servers has a Run, an executor decides as usual, records the planned write in the Run,
// and applies its result to the mirror, so that later decisions take it into account. It then sends
// no command for a reservation, and only read commands for a subnet.
package dryrun

import (
	"context"
	"net/netip"
	"slices"
	"strings"
	"sync"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/audit"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// A Run is the state of a dry run. Resources must be planned one at a time.
type Run struct {
	// Write is what has been planned for the current resource. The caller resets it.
	Write Write

	mu sync.Mutex // guards subnets while the servers are read in parallel
	// subnets contains the configurations that were read or planned. The mirror does not store them.
	subnets map[subnetKey]kea.SubnetConfig
}

type subnetKey struct {
	server string
	id     uint32
}

// A Write describes the planned change of one reservation or subnet.
type Write struct {
	// Servers receive a command. The list is empty if nothing is written.
	Servers []string
	// Replaces means that a server already has the object, and Adopts that the object does not have
	// the resource's ownership marker yet.
	Replaces, Adopts bool
	Fields           []Field
	// OverridesFile means that the write replaces an unmarked object in Kea's memory, and that the provider
	// does not save Kea's configuration file.
	OverridesFile bool
	// Holds means that a deletion keeps the reservation until spec.release.delay has passed.
	Holds bool
	// Successor is the resource, as "namespace/name", to which a deletion leaves the object.
	Successor string
	// Warnings describe effects on clients that no condition reports after the write.
	Warnings []string
	// Changes identifies the other resources that the write affects.
	Changes mirror.Changes
}

// A Field is the change of one value. Old or New is empty if the field has no value.
type Field struct {
	// Name is Kea's name of the field.
	Name string `json:"field"`
	Old  string `json:"old"`
	New  string `json:"new"`
	// Servers are the servers on which the value changes.
	Servers []string `json:"servers"`
}

// FieldOf returns the field of a difference.
func FieldOf(d kea.Difference) Field { return Field{Name: d.Field, Old: d.Observed, New: d.Want} }

// ReleasedAddresses returns the field that shows the addresses of a deleted reservation, if there are any.
func ReleasedAddresses(addresses []netip.Addr) []Field {
	if len(addresses) == 0 {
		return nil
	}
	name := audit.FieldAddress
	if addresses[0].Is6() {
		name = audit.FieldAddresses
	}
	return []Field{{Name: name, Old: kea.Join(addresses), Servers: []string{}}}
}

// Allocated is the new value of a field with an allocated address. The address that a dry run chooses
// is not shown, because it may be in use by the time the resource is applied.
const Allocated = "(allocated)"

// New returns a Run without planned writes.
func New() *Run { return &Run{subnets: map[subnetKey]kea.SubnetConfig{}} }

// PutSubnet records the configuration of a subnet on a server.
func (r *Run) PutSubnet(server string, c kea.SubnetConfig) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.subnets[subnetKey{server, c.ID}] = c
}

// ReadSubnet returns the configuration of a subnet on a server. A dry run reads each subnet once,
// and returns the planned configuration after a write. r may be nil.
func (r *Run) ReadSubnet(ctx context.Context, server string, client *kea.Client, id uint32) (kea.SubnetConfig, error) {
	if r == nil {
		return client.SubnetConfig(ctx, id)
	}
	r.mu.Lock()
	c, known := r.subnets[subnetKey{server, id}]
	r.mu.Unlock()
	if known {
		return c, nil
	}
	c, err := client.SubnetConfig(ctx, id)
	if err == nil {
		r.PutSubnet(server, c)
	}
	return c, err
}

// Add records the changes on a server, and merges them with equal changes on other servers.
func (w *Write) Add(server string, fields []Field) {
	w.Servers = append(w.Servers, server)
	for _, f := range fields {
		i := slices.IndexFunc(w.Fields, func(o Field) bool {
			sameChange := o.Name == f.Name && o.Old == f.Old && o.New == f.New
			return sameChange && !slices.Contains(o.Servers, server)
		})
		if i < 0 {
			i = len(w.Fields)
			w.Fields = append(w.Fields, f)
		}
		w.Fields[i].Servers = append(w.Fields[i].Servers, server)
	}
}

// OwnerField is the name of the Field that describes a new owner in the ownership marker.
const OwnerField = "owner"

// WithMarker appends the change of the ownership marker between two user-contexts to the other
// changes of an object. The list of managed fields is shown only if nothing else changes.
func WithMarker(fields []Field, before, after map[string]any) []Field {
	from, marked := ownership.MarkOf(before)
	to, _ := ownership.MarkOf(after)
	switch {
	case marked && from.Cluster != to.Cluster:
		return append(fields, Field{Name: OwnerField, Old: from.Resource + " in cluster " + from.Cluster, New: to.Resource})
	case from != to:
		return append(fields, Field{Name: OwnerField, Old: from.Resource, New: to.Resource})
	case len(fields) > 0:
		return fields
	}
	old := strings.Join(ownership.ManagedIn(before), ", ")
	now := strings.Join(ownership.ManagedIn(after), ", ")
	if old == now {
		return nil
	}
	return []Field{{Name: "managed fields", Old: old, New: now}}
}
