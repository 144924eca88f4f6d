// SPDX-License-Identifier: Apache-2.0

package keatest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

// networkAdd adds a shared network, and then its subnets in the order of their IDs. It stops at the first
// subnet that is refused, and keeps the shared network and the subnets that it has added.
func (s *Server) networkAdd(raw json.RawMessage) answer {
	var args struct {
		Networks []struct {
			subnetLists

			Name string `json:"name"`
		} `json:"shared-networks"`
	}
	if err := json.Unmarshal(raw, &args); err != nil || len(args.Networks) != 1 {
		return failure("invalid number of shared networks specified")
	}
	name := args.Networks[0].Name
	members := []kea.SubnetConfig{}
	for _, raw := range args.Networks[0].of(s.options.family()) {
		n, err := s.options.parseSubnet(raw)
		switch {
		case err != nil:
			return failure("%s", err)
		case slices.ContainsFunc(members, func(m kea.SubnetConfig) bool { return m.ID == n.ID || m.Prefix == n.Prefix }):
			return failure("can't store subnet because of conflict (<string>:1:152) (<string>:1:86)")
		}
		members = append(members, n)
	}
	if s.networks[name] {
		return failure("duplicate network '%s' found in the configuration", name)
	}
	s.networks[name] = true
	slices.SortFunc(members, func(a, b kea.SubnetConfig) int { return cmp.Compare(a.ID, b.ID) })
	for _, n := range members {
		if err := s.checkNew(n, 0); err != nil {
			return failure("%s", err)
		}
		s.putSubnet(subnet{n, name})
	}
	s.subnetsAt = newTime(s.options.Now())
	return success(fmt.Sprintf("A new IPv4 shared network '%s' added", name), object{memberNetworks: []object{{memberName: name}}})
}

// networkGet returns a shared network with its members.
func (s *Server) networkGet(raw json.RawMessage) answer {
	var args struct {
		Name string `json:"name"`
	}
	if err := json.Unmarshal(raw, &args); err != nil {
		return failure("bad arguments: %v", err)
	}
	if !s.networks[args.Name] {
		return empty(fmt.Sprintf("No '%s' shared network found", args.Name), nil)
	}
	text := fmt.Sprintf("Info about IPv4 shared network '%s' returned", args.Name)
	return success(text, object{memberNetworks: []object{s.networkObject(args.Name)}})
}

// networkDel deletes a shared network, and keeps its subnets.
func (s *Server) networkDel(raw json.RawMessage) answer {
	var args struct {
		Name   string `json:"name"`
		Action string `json:"subnets-action"`
	}
	err := json.Unmarshal(raw, &args)
	keepsSubnets := args.Action == "" || args.Action == "keep"
	if err != nil || !keepsSubnets {
		return failure("keatest only keeps the subnets of a shared network")
	}
	if !s.networks[args.Name] {
		return empty(fmt.Sprintf("no shared network with name '%s' found", args.Name), nil)
	}
	delete(s.networks, args.Name)
	for i := range s.subnets {
		if s.subnets[i].network == args.Name {
			s.subnets[i].network = ""
		}
	}
	s.subnetsAt = newTime(s.options.Now())
	return success(fmt.Sprintf("IPv4 shared network '%s' deleted", args.Name), object{memberNetworks: []object{{memberName: args.Name}}})
}

// membership contains the arguments of network4-subnet-add and network4-subnet-del.
type membership struct {
	Name string `json:"name"`
	ID   uint32 `json:"id"`
}

func (s *Server) networkSubnetAdd(raw json.RawMessage) answer {
	var args membership
	if err := json.Unmarshal(raw, &args); err != nil {
		return failure("bad arguments: %v", err)
	}
	n := s.subnetByID(args.ID)
	switch {
	case !s.networks[args.Name]:
		return empty(fmt.Sprintf("no IPv4 shared network with name '%s' found", args.Name), nil)
	case n == nil:
		return empty(fmt.Sprintf("no IPv4 subnet with id '%d' found", args.ID), nil)
	case n.network != "":
		return failure("attempted to add subnet with a duplicated subnet identifier %d", args.ID)
	}
	n.network = args.Name
	return success(fmt.Sprintf("IPv4 subnet %s (id %d) is now part of shared network '%s'", n.Prefix, n.ID, args.Name), nil)
}

func (s *Server) networkSubnetDel(raw json.RawMessage) answer {
	var args membership
	if err := json.Unmarshal(raw, &args); err != nil {
		return failure("bad arguments: %v", err)
	}
	n := s.subnetByID(args.ID)
	if n == nil || args.Name == "" || n.network != args.Name {
		return empty(fmt.Sprintf("The IPv4 subnet with id %d is not part of the shared network with name '%s' found", args.ID, args.Name), nil)
	}
	n.network = ""
	return success(fmt.Sprintf("IPv4 subnet %s (id %d) is now removed from shared network '%s'", n.Prefix, n.ID, args.Name), nil)
}

func (s *Server) dhcpDisable(raw json.RawMessage) answer {
	var args struct {
		Seconds int `json:"max-period"`
	}
	if err := json.Unmarshal(raw, &args); err != nil || args.Seconds <= 0 {
		return failure("'max-period' must be positive integer")
	}
	s.disabledUntil = s.options.Now().Add(time.Duration(args.Seconds) * time.Second)
	return success(fmt.Sprintf("DHCPv4 service disabled for %d seconds", args.Seconds), nil)
}

func (s *Server) dhcpEnable(json.RawMessage) answer {
	s.disabledUntil = time.Time{}
	return success("DHCP service successfully enabled", nil)
}
