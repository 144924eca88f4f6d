// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"net/http"
	"sync/atomic"
	"time"
)

// clock tracks how far the server's clock is ahead of the local one, because leases expire by the
// server's clock. It is safe for concurrent use.
type clock struct{ ahead atomic.Int64 }

// leastAhead is the smallest offset that is not ignored. The Date header has a resolution of one
// second, and responses take time to arrive.
const leastAhead = 5 * time.Second

// set updates the offset from a response's Date header. sent and received are the local times of
// the request and the response.
func (c *clock) set(date string, sent, received time.Time) {
	serverTime, err := http.ParseTime(date)
	if err != nil {
		return
	}
	ahead := time.Duration(0)
	if serverTime.After(received) {
		ahead = serverTime.Sub(received)
	} else if serverTime.Before(sent) {
		ahead = serverTime.Sub(sent)
	}
	if ahead.Abs() < leastAhead {
		ahead = 0
	}
	// Ignore jitter between responses.
	if ahead == 0 || (ahead-c.get()).Abs() >= leastAhead {
		c.ahead.Store(int64(ahead))
	}
}

func (c *clock) get() time.Duration { return time.Duration(c.ahead.Load()) }

// ClockAhead returns how far the server's clock is ahead of the local clock. It is negative if the
// server is behind, and 0 if the clocks differ by less than 5 seconds.
func (c *Client) ClockAhead() time.Duration { return c.clock.get() }
