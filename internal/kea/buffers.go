// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"bytes"
	"sync"
)

// responseBuffers recycles the buffers that responses are read into. Without it, each snapshot of
// 50,000 reservations and leases would leave 30 MB of garbage.
var responseBuffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

// maxRecycled is the capacity of the largest buffer that is recycled. Heartbeats would keep the
// buffer of a large config-get in use forever.
const maxRecycled = 1 << 20

// newBuffer returns a buffer for a response. The buffer may contain an earlier response.
func newBuffer() *bytes.Buffer { return responseBuffers.Get().(*bytes.Buffer) }

// recycle makes a buffer available to another command, so no result or error may refer to the
// buffer's bytes (TestResultsOutliveResponses).
func recycle(b *bytes.Buffer) {
	if b.Cap() <= maxRecycled {
		responseBuffers.Put(b)
	}
}
