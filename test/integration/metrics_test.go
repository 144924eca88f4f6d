// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

// lastScrape is the most recent response of a provider's metrics endpoint.
type lastScrape struct {
	mu      sync.Mutex // guards the fields, and is held during a request
	limit   *rate.Limiter
	started time.Time
	text    string
}

// getMetrics returns metrics that were collected after the call began. Requests are rate limited and
// shared by concurrent calls, because collecting the metrics of all tests is expensive.
func (p *provider) getMetrics(ctx context.Context) (string, error) {
	called := time.Now()
	last := &p.lastScrape
	last.mu.Lock()
	defer last.mu.Unlock()
	if last.started.After(called) {
		return last.text, nil
	}
	if err := last.limit.Wait(ctx); err != nil {
		return "", err
	}
	started := time.Now()
	text, err := httpGet(ctx, "http://"+p.metrics+"/metrics")
	if err == nil {
		last.started = started
		last.text = text
	}
	return text, err
}

// getCommandCounts counts the commands that the provider has sent to the servers of a provider configuration,
// according to its metrics.
func (p *provider) getCommandCounts(ctx context.Context, config string) (map[string]int, error) {
	text, err := p.getMetrics(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot read the provider's metrics: %w", err)
	}
	out := map[string]int{}
	for line := range strings.Lines(text) {
		sample, isCount := strings.CutPrefix(line, `provider_kea_command_duration_seconds_count{command="`)
		if !isCount || !strings.Contains(sample, `,config="`+config+`"`) {
			continue
		}
		command, _, _ := strings.Cut(sample, `"`)
		_, value, _ := strings.Cut(sample, "} ")
		n, err := strconv.Atoi(strings.TrimSpace(value))
		if err != nil {
			return nil, fmt.Errorf("cannot read the provider's metrics: %w", err)
		}
		out[command] += n
	}
	return out, nil
}
