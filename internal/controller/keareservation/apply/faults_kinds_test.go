// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/vitistack/provider-kea/internal/kea/keatest"
)

// outageTime is the duration of a lasting fault. It exceeds the time that the provider needs to detect that a
// server is down.
const outageTime = 45 * time.Second

// fault is a failure of one command, or of a server from that command on.
type fault struct {
	name, what string
	// lasts is how long the fault affects all commands to the server. With 0, it affects only one command.
	lasts time.Duration
	// database means that the fault applies only to servers with a database.
	database bool
	// begin is called just before the command, and end when the fault is over. Both may be nil.
	begin, end func(*keatest.Server)
	// answer responds to an affected command. If it is nil, Kea responds.
	answer func(*interceptedCommand) (*http.Response, error)
}

var faults = []fault{
	{name: "refused", what: "The connection is refused.", answer: refused},
	{name: "down", what: "Connections are refused for 45 s.", lasts: outageTime, answer: refused},
	{
		name: "hang",
		what: "Kea neither executes the command nor responds.",
		answer: func(m *interceptedCommand) (*http.Response, error) {
			<-m.request.Context().Done()
			return nil, m.request.Context().Err()
		},
	},
	{
		name:   "stopped",
		what:   "Kea is frozen for 45 s, and then executes the queued commands.",
		lasts:  outageTime,
		answer: stopped,
		end:    resume,
	},
	{
		name: "answer lost",
		what: "Kea executes the command, and the connection breaks.",
		answer: func(m *interceptedCommand) (*http.Response, error) {
			_, _ = m.forward()
			return nil, io.EOF
		},
	},
	{name: "401", what: "Kea rejects the credentials.", answer: status(http.StatusUnauthorized)},
	{name: "401 for a time", what: "Kea rejects the credentials for 45 s.", lasts: outageTime, answer: status(http.StatusUnauthorized)},
	{name: "403", what: "Kea forbids the command.", answer: status(http.StatusForbidden)},
	{name: "500", what: "Kea returns HTTP 500.", answer: status(http.StatusInternalServerError)},
	{name: "500 for a time", what: "Kea returns HTTP 500 for 45 s.", lasts: outageTime, answer: status(http.StatusInternalServerError)},
	{
		name: "cut JSON",
		what: "Kea executes the command, and the response is truncated.",
		answer: func(m *interceptedCommand) (*http.Response, error) {
			resp, err := m.forward()
			if err != nil {
				return nil, err
			}
			body, err := io.ReadAll(resp.Body)
			return m.reply(http.StatusOK, string(body[:len(body)/2])), err
		},
	},
	{name: "wrong JSON", what: "Another service responds with JSON.", answer: text(`{"message": "welcome"}`)},
	{name: "result 1", what: "Kea refuses the command.", answer: text(`[{"result": 1, "text": "out of memory"}]`)},
	{
		name:  "result 1 to writes",
		what:  "Kea refuses all writes for 45 s, as with a standby database.",
		lasts: outageTime,
		answer: func(m *interceptedCommand) (*http.Response, error) {
			if !m.writes() {
				return m.forward()
			}
			return m.reply(http.StatusOK, `[{"result": 1, "text": "cannot execute DELETE in a read-only transaction"}]`), nil
		},
	},
	{name: "result 2", what: "Kea does not know the command.", answer: text(`[{"result": 2, "text": "'it' command not supported."}]`)},
	{name: "result 3", what: "Kea reports an empty result.", answer: text(`[{"result": 3, "text": "0 IPv4 host(s) found."}]`)},
	{name: "result 5", what: "Kea reports a fatal error.", answer: text(`[{"result": 5, "text": "fatal"}]`)},
	{name: "restart", what: "Kea restarts just before the command, and loses its in-memory data.", begin: (*keatest.Server).Restart},
	{
		name: "crash",
		what: "Kea executes the command, and restarts before it responds.",
		answer: func(m *interceptedCommand) (*http.Response, error) {
			_, _ = m.forward()
			m.at.kea.Restart()
			return nil, io.EOF
		},
	},
	{name: "reload", what: "Kea reloads its configuration just before the command.", begin: (*keatest.Server).Reload},
	{
		name:     "database lost",
		what:     "Kea loses its database for 45 s and keeps running (serve-retry-continue).",
		lasts:    outageTime,
		database: true,
		begin:    (*keatest.Server).LoseDatabase,
		end:      (*keatest.Server).RestoreDatabase,
	},
	{
		name:     "read-only",
		what:     "A reload makes the database read-only for 45 s.",
		lasts:    outageTime,
		database: true,
		begin:    readOnly(true),
		end:      readOnly(false),
	},
	{
		name: "provider killed",
		what: "Kea executes the command, and the provider restarts before it receives the response.",
		answer: func(m *interceptedCommand) (*http.Response, error) {
			_, _ = m.forward()
			m.at.fx.api.RefusesWrites.Store(true)
			m.at.fx.kill()
			return nil, context.Canceled
		},
	},
}

func readOnly(is bool) func(*keatest.Server) {
	return func(s *keatest.Server) { s.Configure(func(o *keatest.Options) { o.DatabaseReadOnly = is }) }
}

func refused(*interceptedCommand) (*http.Response, error) { return nil, io.EOF }

func status(code int) func(*interceptedCommand) (*http.Response, error) {
	return func(m *interceptedCommand) (*http.Response, error) {
		return m.reply(code, fmt.Sprintf(`{"result": %d, "text": "%s"}`, code, http.StatusText(code))), nil
	}
}

func text(body string) func(*interceptedCommand) (*http.Response, error) {
	return func(m *interceptedCommand) (*http.Response, error) { return m.reply(http.StatusOK, body), nil }
}

// interceptedCommand is a command on its way to Kea.
type interceptedCommand struct {
	at      *pipe
	command string
	body    []byte
	request *http.Request
	by      *injection
}

// forward passes the command to Kea.
func (m *interceptedCommand) forward() (*http.Response, error) { return m.at.kea.RoundTrip(m.request) }

func (m *interceptedCommand) reply(code int, body string) *http.Response {
	return &http.Response{StatusCode: code, Body: io.NopCloser(strings.NewReader(body)), Request: m.request}
}

func (m *interceptedCommand) writes() bool { return isWrite(m.command) }

func isWrite(command string) bool {
	return command == "reservation-add" || command == "reservation-update" || command == "reservation-del"
}

// stopped queues a command until Kea resumes. Kea then executes the command even if the client has given up.
func stopped(m *interceptedCommand) (*http.Response, error) {
	answered := make(chan *http.Response, 1)
	late := m.request.Clone(context.Background())
	late.Body = io.NopCloser(bytes.NewReader(m.body))
	m.by.mu.Lock()
	m.by.queue = append(m.by.queue, func() {
		resp, err := m.at.kea.RoundTrip(late) //nolint:bodyclose // The client closes the body if it is still waiting.
		if err == nil {
			answered <- resp
		}
	})
	m.by.mu.Unlock()
	select {
	case <-m.request.Context().Done():
		return nil, m.request.Context().Err()
	case resp := <-answered:
		return resp, nil
	}
}

// resume does nothing. A fault needs an end function so that the injection executes the queued commands.
func resume(*keatest.Server) {}

// place identifies a command of a run: the n-th command with that name that a server receives.
type place struct {
	server  int
	command string
	nth     int
}

// injection injects a fault into the command at a place. Without a fault, it only counts the commands.
type injection struct {
	fault *fault
	at    place

	mu       sync.Mutex // guards the fields below
	counts   map[place]int
	injected bool
	until    time.Time
	queue    []func()
	// counting is set while a fault can begin. total counts each server's commands since counting started.
	counting bool
	total    map[int]int
	// stray contains the commands that would write a reservation of another owner.
	stray []string
}

func newInjection(f *fault, at place) *injection {
	return &injection{fault: f, at: at, counts: map[place]int{}, total: map[int]int{}}
}

// roundTrip passes a command to Kea, unless the fault answers it.
func (i *injection) roundTrip(p *pipe, command string, body []byte, r *http.Request) (*http.Response, error) {
	m := &interceptedCommand{at: p, command: command, body: body, request: r, by: i}
	first, affected := i.record(m)
	if first {
		i.begin(p)
	}
	if !affected || i.fault.answer == nil {
		return m.forward()
	}
	return i.fault.answer(m)
}

// record counts a command. It reports whether the fault begins with this command, and whether the fault
// affects the command.
func (i *injection) record(m *interceptedCommand) (first, affected bool) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.total[m.at.n]++
	if isWrite(m.command) && !bytes.Contains(m.body, []byte("02:00:00:01:00:")) && !bytes.Contains(m.body, []byte(probe)) {
		i.stray = append(i.stray, string(m.body))
	}
	if i.counting {
		i.counts[place{m.at.n, m.command, 0}]++
	}
	if i.fault == nil || i.at.server != m.at.n {
		return false, false
	}
	isTarget := i.at.command == m.command && i.at.nth == i.counts[place{m.at.n, m.command, 0}]
	first = isTarget && i.counting && !i.injected
	if first {
		i.injected = true
		i.until = time.Now().Add(i.fault.lasts)
	}
	return first, first || time.Now().Before(i.until)
}

// probe is the identifier of a host that does not exist. The provider deletes that host to check whether Kea
// has a database.
const probe = "63726f7373706c616e652d70726f76696465722d6b6561"

// begin applies the fault to Kea, and schedules its end.
func (i *injection) begin(p *pipe) {
	if i.fault.begin != nil {
		i.fault.begin(p.kea)
	}
	if i.fault.end == nil {
		return
	}
	time.AfterFunc(i.fault.lasts, func() {
		i.fault.end(p.kea)
		i.mu.Lock()
		queue := i.queue
		i.queue = nil
		i.mu.Unlock()
		for _, execute := range queue {
			execute()
		}
	})
}

// startCounting starts the period in which commands are counted and a fault can begin.
func (i *injection) startCounting() {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.counting = true
	clear(i.total)
}

func (i *injection) stopCounting() {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.counting = false
}

// commandOf returns the name of a command.
func commandOf(body []byte) (string, error) {
	var c struct {
		Name string `json:"command"`
	}
	err := json.Unmarshal(body, &c)
	return c.Name, err
}

// over reports whether the fault has ended.
func (i *injection) over() bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	return time.Now().After(i.until)
}
