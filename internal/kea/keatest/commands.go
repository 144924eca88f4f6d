// SPDX-License-Identifier: Apache-2.0

package keatest

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
)

// request is a command as a client sends it.
type request struct {
	Command   string          `json:"command"`
	Service   []string        `json:"service"`
	Arguments json.RawMessage `json:"arguments"`
}

// command describes one Kea command. run is called with the server's lock held.
type command struct {
	hook string
	run  func(*Server, json.RawMessage) answer
}

func commands() map[string]command {
	all := map[string]command{
		"list-commands":              {"", (*Server).listCommands},
		"version-get":                {"", (*Server).versionGet},
		"status-get":                 {"", (*Server).statusGet},
		"statistic-get":              {"", (*Server).statisticGet},
		"config-get":                 {"", (*Server).configGet},
		"config-reload":              {"", (*Server).configReload},
		"config-write":               {"", (*Server).configWrite},
		"dhcp-disable":               {"", (*Server).dhcpDisable},
		"dhcp-enable":                {"", (*Server).dhcpEnable},
		"subnet4-list":               {kea.HookSubnetCmds, (*Server).subnetList},
		"subnet4-get":                {kea.HookSubnetCmds, (*Server).subnetGet},
		"subnet4-add":                {kea.HookSubnetCmds, (*Server).subnetAdd},
		"subnet4-update":             {kea.HookSubnetCmds, (*Server).subnetUpdate},
		"subnet4-del":                {kea.HookSubnetCmds, (*Server).subnetDel},
		"network4-add":               {kea.HookSubnetCmds, (*Server).networkAdd},
		"network4-get":               {kea.HookSubnetCmds, (*Server).networkGet},
		"network4-del":               {kea.HookSubnetCmds, (*Server).networkDel},
		"network4-subnet-add":        {kea.HookSubnetCmds, (*Server).networkSubnetAdd},
		"network4-subnet-del":        {kea.HookSubnetCmds, (*Server).networkSubnetDel},
		"lease6-add":                 {kea.HookLeaseCmds, (*Server).leaseAdd},
		"lease6-del":                 {kea.HookLeaseCmds, (*Server).leaseDel},
		"lease6-get":                 {kea.HookLeaseCmds, (*Server).leaseGet},
		"lease6-get-all":             {kea.HookLeaseCmds, (*Server).leaseGetAll},
		"lease6-get-by-duid":         {kea.HookLeaseCmds, (*Server).leaseGetByDUID},
		"lease6-get-page":            {kea.HookLeaseCmds, (*Server).leaseGetPage},
		"lease4-add":                 {kea.HookLeaseCmds, (*Server).leaseAdd},
		"lease4-del":                 {kea.HookLeaseCmds, (*Server).leaseDel},
		"lease4-get":                 {kea.HookLeaseCmds, (*Server).leaseGet},
		"lease4-get-by-client-id":    {kea.HookLeaseCmds, (*Server).leaseGetByClientID},
		"lease4-get-all":             {kea.HookLeaseCmds, (*Server).leaseGetAll},
		"lease4-get-by-hw-address":   {kea.HookLeaseCmds, (*Server).leaseGetByHWAddress},
		"lease4-get-page":            {kea.HookLeaseCmds, (*Server).leaseGetPage},
		"lease4-update":              {kea.HookLeaseCmds, (*Server).leaseUpdate},
		"reservation-add":            {kea.HookHostCmds, (*Server).reservationAdd},
		"reservation-update":         {kea.HookHostCmds, (*Server).reservationUpdate},
		"reservation-del":            {kea.HookHostCmds, (*Server).reservationDel},
		"reservation-get":            {kea.HookHostCmds, (*Server).reservationGet},
		"reservation-get-all":        {kea.HookHostCmds, (*Server).reservationGetAll},
		"reservation-get-by-address": {kea.HookHostCmds, (*Server).reservationGetByAddress},
		"reservation-get-by-id":      {kea.HookHostCmds, (*Server).reservationGetByID},
		"reservation-get-page":       {kea.HookHostCmds, (*Server).reservationGetPage},
		"class-get":                  {kea.HookClassCmds, (*Server).classGet},
		"class-list":                 {kea.HookClassCmds, (*Server).classList},
		"cache-size":                 {kea.HookHostCache, (*Server).cacheSize},
	}
	for name, c := range maps.Clone(all) {
		if c.hook == kea.HookSubnetCmds {
			all[kea.DHCPv6.Name(name)] = c
		}
	}
	return all
}

// execute runs a command, or reports it as unsupported if its hook library is not loaded.
func (s *Server) execute(req request) answer {
	c, known := commands()[req.Command]
	if !known || !s.options.loads(c.hook) {
		return answer{Result: resultUnsupported, Text: fmt.Sprintf("'%s' command not supported.", req.Command)}
	}
	if s.options.ofOtherFamily(req.Command) {
		return empty("0 found.", nil)
	}
	a := c.run(s, req.Arguments)
	if s.options.ReadOnlyBehind && req.writesToDatabase() && a.Result != resultError {
		return failure(textReadOnly)
	}
	return a
}

// writesToDatabase reports whether a request changes a host in the hosts-database.
func (r request) writesToDatabase() bool {
	writesHost := strings.HasPrefix(r.Command, "reservation-") && writes(r.Command)
	targetsMemory := strings.Contains(string(r.Arguments), `"memory"`)
	return writesHost && !targetsMemory
}

// loads reports whether a hook library is loaded.
func (o *Options) loads(hook string) bool {
	switch hook {
	case kea.HookHostCache:
		return o.HostCache
	case kea.HookClassCmds:
		return o.ClassCommands
	default:
		return !slices.Contains(o.MissingHooks, hook)
	}
}
