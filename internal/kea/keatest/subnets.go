// SPDX-License-Identifier: Apache-2.0

package keatest

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"net/netip"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
)

// subnet is a stored subnet, in the form that Kea returns, with the name of its shared network.
type subnet struct {
	kea.SubnetConfig

	network string
}

// copied are the members without a field in kea.SubnetConfig that Kea returns for every subnet,
// with their default values.
var copied = map[kea.Family]map[string]json.RawMessage{
	kea.DHCPv4: {
		"4o6-interface":       json.RawMessage(`""`),
		"4o6-interface-id":    json.RawMessage(`""`),
		"4o6-subnet":          json.RawMessage(`""`),
		"allocator":           json.RawMessage(`"iterative"`),
		"cache-threshold":     json.RawMessage("0.25"),
		"calculate-tee-times": json.RawMessage("false"),
		"store-extended-info": json.RawMessage("false"),
		"t1-percent":          json.RawMessage("0.5"),
		"t2-percent":          json.RawMessage("0.875"),
	},
	kea.DHCPv6: {
		"allocator":           json.RawMessage(`"iterative"`),
		"pd-allocator":        json.RawMessage(`"iterative"`),
		"pd-pools":            json.RawMessage("[]"),
		"cache-threshold":     json.RawMessage("0.25"),
		"calculate-tee-times": json.RawMessage("true"),
		"store-extended-info": json.RawMessage("false"),
		"t1-percent":          json.RawMessage("0.5"),
		"t2-percent":          json.RawMessage("0.8"),
	},
}

// spurious are the members of a subnet that only the daemon of the other family accepts.
var spurious = map[kea.Family][]string{
	kea.DHCPv4: strings.Fields("preferred-lifetime min-preferred-lifetime max-preferred-lifetime interface-id rapid-commit"),
	kea.DHCPv6: strings.Fields("next-server server-hostname boot-file-name authoritative match-client-id offer-lifetime"),
}

// optionalMembers are the members without a field in kea.SubnetConfig that Kea returns only if they
// are set.
var optionalMembers = strings.Fields(`cache-max-age offer-lifetime hostname-char-set hostname-char-replacement
	ddns-send-updates ddns-override-no-update ddns-override-client-update ddns-update-on-renew
	ddns-replace-client-name ddns-generated-prefix ddns-qualifying-suffix ddns-conflict-resolution-mode
	ddns-ttl ddns-ttl-percent ddns-ttl-min ddns-ttl-max`)

// loadSubnets resets the subnets and shared networks to those in the server's options.
func (s *Server) loadSubnets() {
	s.subnets = nil
	s.networks = map[string]bool{}
	for name := range s.options.SharedNetworks {
		s.networks[name] = true
	}
	for _, n := range s.options.Subnets {
		config := kea.SubnetConfig{
			ID:                    n.ID,
			Prefix:                n.Prefix,
			OptionData:            n.OptionData,
			ReservationsGlobal:    n.ReservationsGlobal,
			ReservationsInSubnet:  n.ReservationsInSubnet,
			ReservationsOutOfPool: n.ReservationsOutOfPool,
		}
		for _, p := range n.Pools {
			config.Pools = append(config.Pools, kea.PoolConfig{Range: p, OptionData: s.options.PoolOptions[p]})
		}
		config, err := s.options.canonicalSubnet(config)
		if err != nil {
			panic("keatest: " + err.Error())
		}
		s.putSubnet(subnet{config, n.SharedNetwork})
		if n.SharedNetwork != "" {
			s.networks[n.SharedNetwork] = true
		}
	}
}

// canonicalSubnet returns a subnet as Kea stores it, including the values copied from the global
// configuration.
func (o *Options) canonicalSubnet(n kea.SubnetConfig) (kea.SubnetConfig, error) {
	n = n.AsKept()
	lists := [][]kea.OptionData{n.OptionData}
	for _, p := range n.Pools {
		lists = append(lists, p.OptionData)
	}
	for _, list := range lists {
		for i := range list {
			if err := o.canonicalOption(&list[i]); err != nil {
				return n, err
			}
		}
	}
	lifetime := uint32(defaultLifetime.Seconds())
	for _, seconds := range []**uint32{&n.ValidLifetime, &n.MinValidLifetime, &n.MaxValidLifetime} {
		*seconds = cmp.Or(*seconds, &lifetime)
	}
	extra := maps.Clone(copied[o.family()])
	maps.Copy(extra, n.Extra)
	n.Extra = extra
	return n, nil
}

// putSubnet adds or replaces a subnet. Like Kea, it keeps the subnets sorted by ID.
func (s *Server) putSubnet(n subnet) {
	s.subnets = slices.DeleteFunc(s.subnets, func(other subnet) bool { return other.ID == n.ID })
	s.subnets = append(s.subnets, n)
	slices.SortFunc(s.subnets, func(a, b subnet) int { return cmp.Compare(a.ID, b.ID) })
}

// subnetByID returns the subnet with an ID, or nil.
func (s *Server) subnetByID(id uint32) *subnet {
	for i := range s.subnets {
		if s.subnets[i].ID == id {
			return &s.subnets[i]
		}
	}
	return nil
}

// subnetOf returns the first subnet that contains an address, or nil.
func (s *Server) subnetOf(ip netip.Addr) *subnet {
	for i := range s.subnets {
		if s.subnets[i].Prefix.Contains(ip) {
			return &s.subnets[i]
		}
	}
	return nil
}

func (s *Server) subnetList(json.RawMessage) answer {
	list := make([]object, 0, len(s.subnets))
	for _, n := range s.subnets {
		var network any
		if n.network != "" {
			network = n.network
		}
		list = append(list, object{"id": n.ID, "subnet": n.Prefix.String(), "shared-network-name": network})
	}
	if len(list) == 0 {
		return empty("0 IPv4 subnets found", object{"subnets": list})
	}
	return success(fmt.Sprintf("%d IPv4 subnets found", len(list)), object{"subnets": list})
}

func (s *Server) subnetGet(raw json.RawMessage) answer {
	var args struct {
		ID     *uint32 `json:"id"`
		Subnet *string `json:"subnet"`
	}
	if err := json.Unmarshal(raw, &args); err != nil {
		return failure("bad arguments: %v", err)
	}
	if (args.ID == nil) == (args.Subnet == nil) {
		return failure("invalid number of arguments for the 'subnet4-get' command. Expecting 'id' or 'subnet'")
	}
	for _, n := range s.subnets {
		matchesID := args.ID != nil && n.ID == *args.ID
		matchesPrefix := args.Subnet != nil && n.Prefix.String() == *args.Subnet
		if matchesID || matchesPrefix {
			text := fmt.Sprintf("Info about IPv4 subnet %s (id %d) returned", n.Prefix, n.ID)
			member := s.options.family().Name(memberSubnets)
			return success(text, object{member: []object{s.options.subnetObject(n.SubnetConfig)}})
		}
	}
	if args.ID != nil {
		return empty(fmt.Sprintf("No subnet with id %d found", *args.ID), nil)
	}
	return empty(fmt.Sprintf("No %s subnet found", *args.Subnet), nil)
}

// subnetObject returns a subnet as subnet4-get reports it: without the name of its shared network,
// and without inherited values other than the copied ones.
func (o *Options) subnetObject(n kea.SubnetConfig) object {
	raw, err := n.MarshalJSON()
	if err != nil {
		panic("keatest: " + err.Error())
	}
	var members map[string]json.RawMessage
	var lists struct {
		Pools []map[string]json.RawMessage `json:"pools"`
	}
	if err := errors.Join(json.Unmarshal(raw, &members), json.Unmarshal(raw, &lists)); err != nil {
		panic("keatest: " + err.Error())
	}
	out := objectOf(members)
	pools := make([]object, 0, len(n.Pools))
	for i, p := range n.Pools {
		pool := objectOf(lists.Pools[i])
		pool[memberOptionData] = o.optionObjects(p.OptionData)
		pools = append(pools, pool)
	}
	relays := make([]string, 0, len(n.RelayAddresses))
	for _, ip := range n.RelayAddresses {
		relays = append(relays, ip.String())
	}
	out["pools"] = pools
	out[memberOptionData] = o.optionObjects(n.OptionData)
	out["relay"] = object{"ip-addresses": relays}
	return out
}

func objectOf(members map[string]json.RawMessage) object {
	out := object{}
	for name, raw := range members {
		out[name] = raw
	}
	return out
}

// levelObject returns the members that are set at one level of the configuration.
func (o *Options) levelObject(l Level) object {
	out := object{memberOptionData: o.optionObjects(l.OptionData)}
	for name, v := range map[string]*bool{
		"reservations-global":      l.ReservationsGlobal,
		"reservations-in-subnet":   l.ReservationsInSubnet,
		"reservations-out-of-pool": l.ReservationsOutOfPool,
	} {
		if v != nil {
			out[name] = *v
		}
	}
	return out
}

// parseSubnet parses a subnet and rejects the same input as Kea's parser.
func (o *Options) parseSubnet(raw json.RawMessage) (kea.SubnetConfig, error) {
	var n kea.SubnetConfig
	var members map[string]json.RawMessage
	if err := errors.Join(json.Unmarshal(raw, &n), json.Unmarshal(raw, &members)); err != nil {
		return n, err
	}
	delete(n.Extra, kea.MemberComment) // Kea accepts it, but keeps only a comment in the user-context.
	for name := range members {
		unknown := n.Extra[name] != nil && copied[o.family()][name] == nil && !slices.Contains(optionalMembers, name)
		if unknown || slices.Contains(spurious[o.family()], name) {
			return n, fmt.Errorf("spurious '%s' parameter", name)
		}
	}
	next, err := netip.ParseAddr(cmp.Or(n.NextServer, "0.0.0.0"))
	switch {
	case members["reservations"] != nil:
		return n, errors.New("must not specify host reservations with 'subnet4-add'. Use 'reservation-add' to add a reservation to a subnet")
	case n.ID == 0 || n.ID == math.MaxUint32:
		return n, fmt.Errorf("subnet configuration failed: The 'id' value (%d) is not within expected range: (1 - 4294967294)", n.ID)
	case err != nil || !next.Is4():
		return n, fmt.Errorf("subnet configuration failed: invalid parameter next-server : %s(<string>:1:128)", n.NextServer)
	}
	if n, err = o.canonicalSubnet(n); err != nil {
		return n, fmt.Errorf("%w (<string>:1:138)", err)
	}
	if *n.MinValidLifetime > *n.ValidLifetime || *n.ValidLifetime > *n.MaxValidLifetime {
		return n, fmt.Errorf("subnet configuration failed: the value of min-valid-lifetime (%d) is not less than (default) valid-lifetime (%d)",
			*n.MinValidLifetime, *n.ValidLifetime)
	}
	if p := n.PreferredLifetime; p != nil && (*n.MinPreferredLifetime > *p || *p > *n.MaxPreferredLifetime) {
		return n, fmt.Errorf("subnet configuration failed: the value of (default) preferred-lifetime (%d) is not between min-preferred-lifetime (%d) and max-preferred-lifetime (%d)",
			*p, *n.MinPreferredLifetime, *n.MaxPreferredLifetime)
	}
	return n, checkPools(n)
}

func checkPools(n kea.SubnetConfig) error {
	for i, p := range n.Pools {
		fault := ""
		switch {
		case p.Range.Last.Less(p.Range.First):
			return fmt.Errorf("Failed to create pool defined by: %s (<string>:1:132)", p.Range)
		case !n.Prefix.Contains(p.Range.First) || !n.Prefix.Contains(p.Range.Last):
			fault = "does not match the prefix of a subnet"
		case i > 0 && p.Range.First.Compare(n.Pools[i-1].Range.Last) <= 0:
			fault = "overlaps with an existing pool in the subnet"
		default:
			continue
		}
		return fmt.Errorf("subnet configuration failed: a pool of type V4, with the following address range: %s-%s %s: %s to which it is being added (<string>:1:77)",
			p.Range.First, p.Range.Last, fault, n.Prefix)
	}
	return nil
}

// checkNew rejects an ID or a prefix that is in use by a subnet other than the one being replaced.
func (s *Server) checkNew(n kea.SubnetConfig, replaced uint32) error {
	for _, other := range s.subnets {
		switch {
		case other.ID == replaced:
		case other.ID == n.ID:
			return fmt.Errorf("ID of the new IPv4 subnet '%d' is already in use", n.ID)
		case other.Prefix == n.Prefix:
			return fmt.Errorf("subnet with the prefix of '%s' already exists", n.Prefix)
		}
	}
	return nil
}

// subnetLists is the list of subnets in the arguments of a command, under the name of each family.
type subnetLists struct {
	Subnets4 []json.RawMessage `json:"subnet4"`
	Subnets6 []json.RawMessage `json:"subnet6"`
}

func (l subnetLists) of(f kea.Family) []json.RawMessage {
	if f == kea.DHCPv6 {
		return l.Subnets6
	}
	return l.Subnets4
}

// oneSubnet reads the arguments of a command that takes one subnet.
func (o *Options) oneSubnet(raw json.RawMessage) (kea.SubnetConfig, error) {
	var args subnetLists
	if err := json.Unmarshal(raw, &args); err != nil || len(args.of(o.family())) != 1 {
		return kea.SubnetConfig{}, errors.New("invalid number of subnets specified")
	}
	n, err := o.parseSubnet(args.of(o.family())[0])
	if o.DHCPv6 { // network6-add does not set this default.
		n.RapidCommit = cmp.Or(n.RapidCommit, new(false))
	}
	return n, err
}

func (s *Server) subnetAdd(raw json.RawMessage) answer {
	n, err := s.options.oneSubnet(raw)
	if err == nil {
		err = s.checkNew(n, 0)
	}
	if err != nil {
		return failure("%s", err)
	}
	s.putSubnet(subnet{SubnetConfig: n})
	return s.subnetChanged("IPv4 subnet added", n)
}

func (s *Server) subnetUpdate(raw json.RawMessage) answer {
	n, err := s.options.oneSubnet(raw)
	if err != nil {
		return failure("%s", err)
	}
	old := s.subnetByID(n.ID)
	if old == nil {
		return failure("Can't find subnet '%d' to update", n.ID)
	}
	if err := s.checkNew(n, n.ID); err != nil {
		return failure("%s", err)
	}
	old.SubnetConfig = n
	return s.subnetChanged("IPv4 subnet updated", n)
}

func (s *Server) subnetDel(raw json.RawMessage) answer {
	var args struct {
		ID uint32 `json:"id"`
	}
	if err := json.Unmarshal(raw, &args); err != nil {
		return failure("bad arguments: %v", err)
	}
	n := s.subnetByID(args.ID)
	if n == nil {
		return empty(fmt.Sprintf("no subnet with id %d found", args.ID), nil)
	}
	deleted := n.SubnetConfig
	s.subnets = slices.DeleteFunc(s.subnets, func(n subnet) bool { return n.ID == args.ID })
	s.memory.remove(func(r kea.Reservation) bool { return r.SubnetID == args.ID })
	return s.subnetChanged(fmt.Sprintf("IPv4 subnet %s (id %d) deleted", deleted.Prefix, deleted.ID), deleted)
}

// subnetChanged records that the statistics were recounted, as Kea does after every subnet command.
func (s *Server) subnetChanged(text string, n kea.SubnetConfig) answer {
	s.subnetsAt = newTime(s.options.Now())
	return success(text, object{"subnets": []object{{"id": n.ID, "subnet": n.Prefix.String()}}})
}
