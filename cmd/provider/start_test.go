// SPDX-License-Identifier: Apache-2.0

package main

import (
	"testing"
	"time"

	"github.com/alecthomas/kong"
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
