// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"fmt"
	"regexp"
	"strconv"
	"sync"
	"time"
)

// lastScrape is the most recent response of a provider's metrics endpoint.
type lastScrape struct {
	mu      sync.Mutex // guards the fields, and is held during a request
	started time.Time
	text    string
}

// scrape returns metrics that were collected after the call began. Concurrent calls share a request,
// because collecting the metrics of all tests is expensive.
func (p *provider) scrape(ctx context.Context) (string, error) {
	called, last := time.Now(), &p.lastScrape
	last.mu.Lock()
	defer last.mu.Unlock()
	if last.started.After(called) {
		return last.text, nil
	}
	started := time.Now()
	text, err := get(ctx, "http://"+p.metrics+"/metrics")
	if err == nil {
		last.started, last.text = started, text
	}
	return text, err
}

// sentCommand is a command to a server of a provider configuration.
type sentCommand struct{ config, server, command string }

// commandMetric matches the number of commands of a kind with one outcome.
var commandMetric = regexp.MustCompile(`(?m)^provider_kea_command_duration_seconds_count\{(.*)\} (\d+)$`)

// label matches a label of a metric.
var label = regexp.MustCompile(`(\w+)="([^"]*)"`)

// commands counts the commands that the provider has sent, as its metrics tell.
func (p *provider) commands(ctx context.Context) (map[sentCommand]int, error) {
	text, err := p.scrape(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot read the provider's metrics: %w", err)
	}
	out := map[sentCommand]int{}
	for _, m := range commandMetric.FindAllStringSubmatch(text, -1) {
		labels := map[string]string{}
		for _, l := range label.FindAllStringSubmatch(m[1], -1) {
			labels[l[1]] = l[2]
		}
		n, err := strconv.Atoi(m[2])
		if err != nil {
			return nil, fmt.Errorf("cannot read the provider's metrics: %w", err)
		}
		out[sentCommand{labels["config"], labels["server"], labels["command"]}] += n
	}
	return out, nil
}
