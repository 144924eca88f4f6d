// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"bytes"
	"io"

	"github.com/vitistack/provider-kea/internal/memory"
)

// Estimates of the memory that a response takes until it is decoded, in bytes.
const (
	// byteMemory covers the buffer, which grows by doubling, and the decoded strings.
	byteMemory = 3
	// objectMemory and valueMemory cover the decoded structures. "{}," has only three bytes.
	objectMemory = 256
	valueMemory  = 32
	// unclaimedMemory is what a response may take without a claim, so that heartbeats and the results of
	// writes are read even if the budget is used up.
	unclaimedMemory = 64 << 10
)

// A response is the body of an HTTP response, with the claim on its memory.
type response struct {
	buffer *bytes.Buffer
	claim  *memory.Claim
}

// newResponse returns a response that the caller must release. Its buffer may contain an earlier response.
func newResponse(share memory.Share) response {
	return response{buffer: newBuffer(), claim: share.NewClaim()}
}

func (r response) release() {
	recycle(r.buffer)
	r.claim.Release()
}

// read replaces the content with a body, and claims the memory for decoding it. announced is the Content-Length.
func (r response) read(body io.Reader, announced int64) error {
	// Preallocate from Content-Length, but do not trust it beyond firstBuffer.
	const firstBuffer = 1 << 20
	expected := int(min(max(0, announced), firstBuffer))
	if err := r.need(expected * byteMemory); err != nil {
		return err
	}
	r.buffer.Reset()
	r.buffer.Grow(expected + bytes.MinRead)
	if _, err := r.buffer.ReadFrom(&claimingReader{body: body, response: r, expected: expected}); err != nil {
		return err
	}
	raw := r.buffer.Bytes()
	objects := bytes.Count(raw, []byte("{"))
	values := bytes.Count(raw, []byte(","))
	return r.need(len(raw)*byteMemory + objects*objectMemory + values*valueMemory)
}

// need resizes the claim.
func (r response) need(n int) error { return r.claim.Resize(max(0, n-unclaimedMemory)) }

// claimingReader enlarges the claim of a response while its body arrives.
type claimingReader struct {
	body     io.Reader
	response response
	// expected is the number of bytes that were claimed in advance.
	expected, received int
}

// Read implements io.Reader.
func (c *claimingReader) Read(p []byte) (int, error) {
	n, err := c.body.Read(p)
	c.received += n
	if exceeded := c.response.need(max(c.expected, c.received) * byteMemory); exceeded != nil {
		return n, exceeded
	}
	return n, err
}
