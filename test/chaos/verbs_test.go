// SPDX-License-Identifier: Apache-2.0

package chaos

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

// A verb is the action of a step.
type verb struct {
	args  int
	fault bool // faults run concurrently with the other steps, and never wait for them
	do    func(fx *fixture, args []string) error
}

var verbs map[string]verb

func init() { // A variable initializer would be an initialization cycle.
	verbs = map[string]verb{
		"machine":   {args: 2, do: (*fixture).createMachine},
		"devices":   {args: 2, do: (*fixture).setDevices},
		"move":      {args: 2, do: (*fixture).move},
		"reserve":   {args: 4, do: (*fixture).createReservation},
		"reserve6":  {args: 4, do: (*fixture).createReservation6},
		"contend":   {args: 3, do: (*fixture).contend},
		"readdress": {args: 2, do: (*fixture).setAddress},
		"hostname":  {args: 2, do: (*fixture).setHostname},
		"delete":    {args: 1, do: (*fixture).deleteObject},
		"lease":     {args: 1, do: leaseIn(kea.DHCPv4)},
		"lease6":    {args: 1, do: leaseIn(kea.DHCPv6)},
		"remove":    {args: 2, do: onReservation(remove)},
		"rename":    {args: 2, do: onReservation(rename)},

		"boot":     {args: 2, do: (*fixture).boot},
		"register": {args: 1, do: onBooted((*fixture).register)},
		"reboot":   {args: 1, do: onBooted((*fixture).reboot)},

		"allocate": {args: 4, do: (*fixture).allocate},
		"occupy":   {args: 3, do: (*fixture).occupy},
		"vacate":   {args: 2, do: (*fixture).vacate},

		"subnet":         {args: 2, do: (*fixture).createSubnet},
		"subnet-machine": {args: 2, do: onSubnet((*fixture).addMachine)},
		"subnet-reserve": {args: 2, do: onSubnet((*fixture).addReservation)},
		"subnet-edit":    {args: 2, do: onSubnet((*fixture).editSubnet)},
		"subnet-refuse":  {args: 1, do: onSubnet((*fixture).breakSubnet)},
		"subnet-rename":  {args: 2, do: onSubnet((*fixture).renameSubnet)},
		"subnet-delete":  {args: 1, do: onSubnet((*fixture).deleteSubnet)},
		"subnet-drift":   {args: 2, do: inKea(driftSubnet)},
		"subnet-remove":  {args: 2, do: inKea(removeSubnet)},

		"kill":   {args: 1, fault: true, do: onTarget(kill)},
		"start":  {args: 1, fault: true, do: onTarget(target.start)},
		"freeze": {args: 1, fault: true, do: onFreezer(freezer.freeze)},
		"thaw":   {args: 1, fault: true, do: onFreezer(freezer.thaw)},
		"cut":    {args: 1, fault: true, do: onLink((*link).cut)},
		"sever":  {args: 1, fault: true, do: onLink((*link).sever)},
		"mend":   {args: 1, fault: true, do: onLink((*link).mend)},
	}
}

// do executes a step.
func (fx *fixture) do(s step) error {
	v := verbs[s.verb]
	if len(s.args) != v.args {
		return fmt.Errorf("%s: got %d arguments, want %d", s, len(s.args), v.args)
	}
	if err := v.do(fx, s.args); err != nil {
		return fmt.Errorf("%s: %w", s, err)
	}
	return nil
}

func onTarget(do func(target) error) func(*fixture, []string) error {
	return func(fx *fixture, args []string) error {
		t, found := fx.targets[args[0]]
		if !found {
			return fmt.Errorf("cannot find %s", args[0])
		}
		return do(t)
	}
}

func kill(t target) error {
	t.kill()
	return nil
}

func onFreezer(do func(freezer)) func(*fixture, []string) error {
	return onTarget(func(t target) error {
		f, ok := t.(freezer)
		if !ok {
			return errors.New("this target cannot be frozen")
		}
		do(f)
		return nil
	})
}

func onLink(do func(*link)) func(*fixture, []string) error {
	return func(fx *fixture, args []string) error {
		l, found := fx.links[args[0]]
		if !found {
			return fmt.Errorf("cannot find a connection %s", args[0])
		}
		do(l)
		return nil
	}
}

// onReservation returns the function of a verb with the arguments KEA IDENTITY, with which an
// administrator changes a device's reservation directly in Kea.
func onReservation(do func(ctx context.Context, s *server, id kea.Identifier)) func(*fixture, []string) error {
	return func(fx *fixture, args []string) error {
		s, err := fx.findServer(args[0])
		if err != nil {
			return err
		}
		id, err := parseIdentity(args[1])
		if err != nil {
			return err
		}
		ctx, cancel := context.WithTimeout(fx.t.Context(), requestTimeout)
		defer cancel()
		do(ctx, s, id.identifier())
		return nil
	}
}

// requestTimeout limits a request to a server that may be unavailable.
const requestTimeout = time.Second

// leaseIn implements "lease IDENTITY" and "lease6 IDENTITY".
func leaseIn(family kea.Family) func(*fixture, []string) error {
	return func(fx *fixture, args []string) error { return fx.lease(family, args[0]) }
}

// lease adds a device's lease to every available Kea server of a family. settleLeases adds it to the
// other servers later.
func (fx *fixture) lease(family kea.Family, device string) error {
	id, err := parseIdentity(device)
	if err != nil {
		return err
	}
	fx.fleet.leased[family][id.device] = id
	for _, s := range fx.serversIn(family) {
		_ = s.lease(fx.t.Context(), 1, id, addressIn(family, id.device))
	}
	return nil
}

// remove deletes a device's reservation, if it exists.
func remove(ctx context.Context, s *server, id kea.Identifier) {
	_ = s.client.DeleteReservation(ctx, s.store, 1, id)
}

// rename changes the hostname of a device's reservation, if it exists.
func rename(ctx context.Context, s *server, id kea.Identifier) {
	r, err := s.client.Reservation(ctx, s.store, 1, id)
	if err != nil {
		return
	}
	r.Hostname = "renamed"
	_ = s.client.UpdateReservation(ctx, s.store, r)
}

// lease adds a device's lease, unless the lease exists.
func (s *server) lease(ctx context.Context, subnetID uint32, id identity, address netip.Addr) error {
	ip := address.String()
	result, err := s.command(ctx, "lease4-get", map[string]any{"ip-address": ip})
	if err != nil || result == 0 {
		return err
	}
	lease := id.inLease(s.family)
	lease["ip-address"] = ip
	lease["subnet-id"] = subnetID
	lease["valid-lft"] = int(cmp.Or(s.leaseTime, 24*time.Hour).Seconds())
	result, err = s.command(ctx, "lease4-add", lease)
	if err == nil && result != 0 {
		err = fmt.Errorf("cannot add a lease: result %d", result)
	}
	return err
}

// release deletes a lease.
func (s *server) release(ctx context.Context, address netip.Addr) error {
	result, err := s.command(ctx, "lease4-del", map[string]any{"ip-address": address.String()})
	if err == nil && result != 0 && result != 3 { // Result 3 means that there is no lease.
		err = fmt.Errorf("cannot delete a lease: result %d", result)
	}
	return err
}

// settleLeases adds the missing leases of the fixed subnets to every Kea server of the given families.
func (fx *fixture) settleLeases(families ...kea.Family) error {
	return fx.try(func(ctx context.Context) error {
		for _, family := range families {
			for device, id := range fx.fleet.leased[family] {
				for _, s := range fx.serversIn(family) {
					if err := s.lease(ctx, 1, id, addressIn(family, device)); err != nil {
						return fmt.Errorf("cannot lease %s on %s: %w", addressIn(family, device), s.name, err)
					}
				}
			}
		}
		return nil
	})
}

// command sends a command that kea.Client does not offer. It takes the command's DHCPv4 name.
func (s *server) command(ctx context.Context, name string, arguments map[string]any) (result int, err error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	body, err := json.Marshal(map[string]any{
		"command":   s.family.Name(name),
		"service":   []string{s.family.Name("dhcp4")},
		"arguments": arguments,
	})
	if err != nil {
		return 0, err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, s.URL, bytes.NewReader(body))
	if err != nil {
		return 0, err
	}
	req.Header.Set("Content-Type", "application/json")
	req.Close = true // An idle connection would keep Kea busy when it stops.
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return 0, err
	}
	defer func() { _ = resp.Body.Close() }()
	var answers []struct {
		Result int `json:"result"`
	}
	if err := json.NewDecoder(resp.Body).Decode(&answers); err != nil {
		return 0, err
	}
	if len(answers) != 1 {
		return 0, errors.New("cannot read Kea's answer: expected exactly one result")
	}
	return answers[0].Result, nil
}
