// SPDX-License-Identifier: Apache-2.0

package keatest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"sync/atomic"
	"time"
)

// times counts the timestamps that newTime has issued across all servers.
var times atomic.Int64

// newTime returns a sample timestamp in Kea's format. Each is unique, even if the clock stands
// still.
func newTime(now time.Time) string {
	t := now.UTC().Truncate(time.Second).Add(time.Duration(times.Add(1)) * time.Microsecond)
	return t.Format("2006-01-02 15:04:05.000000")
}

// messages are the statistics that Kea resets at startup but not on a reload. keatest leaves them
// at 0.
var messages = []string{
	"pkt6-advertise-received", "pkt6-advertise-sent", "pkt6-received", "pkt6-reply-sent", "pkt6-request-received", "pkt6-sent", "v6-ia-na-lease-reuses",
	"pkt4-ack-received", "pkt4-ack-sent", "pkt4-decline-received", "pkt4-discover-received", "pkt4-inform-received", "pkt4-nak-received",
	"pkt4-nak-sent", "pkt4-offer-received", "pkt4-offer-sent", "pkt4-received", "pkt4-release-received", "pkt4-request-received", "pkt4-sent",
}

// statisticGet returns result code 0 and an empty map for an unknown statistic, as Kea does.
func (s *Server) statisticGet(raw json.RawMessage) answer {
	var args struct {
		Name string `json:"name"`
	}
	if err := json.Unmarshal(raw, &args); err != nil || args.Name == "" {
		return failure("missing mandatory 'name' parameter.")
	}
	out := object{}
	if slices.Contains(messages, args.Name) && !s.options.ofOtherFamily(args.Name) {
		out[args.Name] = []any{[]any{0, s.instance}}
	}
	unit := "addresses"
	if s.options.DHCPv6 {
		unit = "nas"
	}
	if args.Name == "cumulative-assigned-"+unit {
		out[args.Name] = []any{[]any{0, cmp.Or(s.grantedAt, s.instance)}} // Only the timestamp is simulated.
	}
	var (
		id   uint32
		what string
	)
	if _, err := fmt.Sscanf(args.Name, "subnet[%d].%s", &id, &what); err != nil || s.subnetByID(id) == nil {
		return success("", out)
	}
	switch what {
	case "assigned-" + unit:
		out[args.Name] = []any{[]any{
			len(s.leasesWhere(func(l lease) bool { return l.SubnetID == id })),
			cmp.Or(s.assigned[id], s.instance),
		}}
	case "total-" + unit:
		out[args.Name] = []any{[]any{0, cmp.Or(s.subnetsAt, s.instance)}} // Only the timestamp is simulated.
	}
	return success("", out)
}

// leasesChanged gives a subnet's assigned-addresses statistic a new timestamp.
func (s *Server) leasesChanged(subnet uint32) {
	s.assigned[subnet] = newTime(s.options.Now())
}
