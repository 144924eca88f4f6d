// SPDX-License-Identifier: Apache-2.0

package lease

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

// maxHostname is the length of the longest domain name (RFC 1035, section 2.3.4).
const maxHostname = 255

// A Printer prints each result at once, so that an interrupted command leaves a record of its changes. It is
// safe for concurrent use.
type Printer struct {
	// Out receives the results.
	Out io.Writer
	// Fail reports a failure.
	Fail func(error)
	// Progress replaces the progress line. An empty text clears the line.
	Progress func(text string)

	mu       sync.Mutex // guards the fields below, and the output
	failed   bool
	writeErr error
}

func (p *Printer) step(s Server, verb string, st step) {
	text := verb + " " + describe(st.lease, time.Now())
	if st.reason != "" {
		text += ", because " + st.reason
	}
	p.line(s, text)
}

func (p *Printer) line(s Server, text string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.Progress("")
	_, err := fmt.Fprintln(p.Out, kea.Printable(s.Name+": "+text))
	p.writeErr = cmp.Or(p.writeErr, err)
}

func (p *Printer) failure(s Server, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.failed = true
	p.Progress("")
	p.Fail(fmt.Errorf("%s on server %s: %w", s.Family.Daemon(), s.Name, err))
}

func (p *Printer) progress(text string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.Progress(text)
}

// result clears the progress line, and returns the outcome of the command.
func (p *Printer) result() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.Progress("")
	switch {
	case p.failed:
		return ErrIncomplete
	case p.writeErr != nil:
		return fmt.Errorf("cannot print the results: %w", p.writeErr)
	default:
		return nil
	}
}

// describe returns a lease's address, client, hostname and expiry. It quotes the hostname, which the client chooses.
func describe(l kea.Lease, now time.Time) string {
	parts := append([]string{l.Subject()}, describeClient(l)...)
	if l.Hostname != "" {
		parts = append(parts, fmt.Sprintf("hostname %q", kea.PrintableUpTo(l.Hostname, maxHostname)))
	}
	parts = append(parts, describeExpiry(l, now))
	return strings.Join(parts, ", ")
}

func describeClient(l kea.Lease) (out []string) {
	if l.State == kea.LeaseStateDeclined {
		return []string{"declined"}
	}
	if !l.HWAddress.IsZero() {
		out = append(out, l.HWAddress.Value)
	}
	if l.ClientID != "" {
		out = append(out, "client-id "+l.ClientID)
	}
	if l.DUID != "" {
		out = append(out, "duid "+l.DUID)
	}
	return out
}

func describeExpiry(l kea.Lease, now time.Time) string {
	end, ends := l.Expires()
	switch {
	case l.State == kea.LeaseStateReleased:
		return "released"
	case !ends:
		return "never expires"
	case now.Before(end):
		return "expires " + end.UTC().Format(time.RFC3339)
	default:
		return "expired " + end.UTC().Format(time.RFC3339)
	}
}
