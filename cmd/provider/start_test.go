// SPDX-License-Identifier: Apache-2.0

package main

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/alecthomas/kong"

	"github.com/vitistack/provider-kea/internal/connection/environment"
)

func TestFlags(t *testing.T) {
	cases := map[string]struct {
		reason string
		args   []string
		check  func(*startCommand) bool
		failed bool
	}{
		"Defaults": {
			reason: "By default, management policies are enabled and the poll interval is 30m.",
			check:  func(c *startCommand) bool { return c.EnableManagementPolicies && c.Poll == 30*time.Minute },
		},
		"Flags": {
			reason: "The flags of start are accepted without the command name.",
			args:   []string{"--debug", "--poll=1m"},
			check:  func(c *startCommand) bool { return c.Debug && c.Poll == time.Minute },
		},
		"Negated": {
			reason: "The prefix --no- disables a flag that is enabled by default.",
			args:   []string{"--no-enable-management-policies"},
			check:  func(c *startCommand) bool { return !c.EnableManagementPolicies },
		},
		"ChangeLogs": {
			reason: "Change logs are turned on as in other providers.",
			args:   []string{"--enable-changelogs"},
			check: func(c *startCommand) bool {
				return c.EnableChangeLogs && c.ChangeLogsSocketPath == "/var/run/changelogs/changelogs.sock"
			},
		},
		"Shard": {
			reason: "Without a selector, every provider configuration is reconciled.",
			check:  func(c *startCommand) bool { return c.ProviderConfigSelector == "" },
		},
		"Unknown":    {reason: "An unknown flag is an error.", args: []string{"--pol=1m"}, failed: true},
		"NoDuration": {reason: "A --poll value that is not a duration is an error.", args: []string{"--poll=often"}, failed: true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			c := &commandLine{}
			p, err := kong.New(c)
			if err != nil {
				t.Fatal(err)
			}
			_, err = p.Parse(tc.args)
			if (err != nil) != tc.failed {
				t.Fatalf("%s\nParse(%q): %v", tc.reason, tc.args, err)
			}
			if err == nil && !tc.check(&c.Start) {
				t.Errorf("%s\nParse(%q): %+v", tc.reason, tc.args, c.Start)
			}
		})
	}
}

func TestAcceptedProviders(t *testing.T) {
	const flag = "--accepted-providers="
	for name, tc := range map[string]struct {
		args     []string
		variable *string
		want     []string
		err      string
	}{
		"Default":       {want: []string{"example", "proxmox"}},
		"List":          {args: []string{flag + "proxmox, DC-West,"}, want: []string{"proxmox", "dc-west"}},
		"Repeated":      {args: []string{flag + "a", flag + "b"}, want: []string{"a", "b"}},
		"EmptyFlag":     {args: []string{flag}},
		"Variable":      {variable: new("a,b"), want: []string{"a", "b"}},
		"EmptyVariable": {variable: new("")},
		"Both":          {args: []string{flag + "a"}, variable: new("b"), want: []string{"a"}},
		"Spaces":        {args: []string{flag + "a b"}, err: "separate the values with commas"},
		"Static":        {args: []string{flag + "static-ip-operator"}, err: "remove the value"},
	} {
		t.Run(name, func(t *testing.T) {
			if tc.variable != nil {
				t.Setenv("ACCEPTED_PROVIDERS", *tc.variable)
			}
			c := &commandLine{}
			if _, err := kong.Must(c).Parse(tc.args); err != nil {
				t.Fatal(err)
			}
			policy, err := c.Start.Composition.Policy(environment.Settings{})
			if (err != nil) != (tc.err != "") {
				t.Fatalf("got the error %v, want %q", err, tc.err)
			}
			if err != nil && !strings.Contains(err.Error(), tc.err) {
				t.Errorf("got the error %q, want %q", err, tc.err)
			}
			if !slices.Equal(policy.AcceptedProviders, tc.want) {
				t.Errorf("got %q, want %q", policy.AcceptedProviders, tc.want)
			}
		})
	}
}
