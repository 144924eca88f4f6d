// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"cmp"
	"errors"
	"strings"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
	"github.com/vitistack/provider-kea/internal/servers/snapshot"
)

// monitor tracks the health and the status of a server, and announces changes of the status.
type monitor struct {
	// name identifies the server in errors.
	name     string
	settings func() *settings
	notifier *notifier

	mu     sync.RWMutex // guards the fields below
	health health
	status ServerStatus
	// announced is the status that was last announced.
	announced ServerStatus
	// announcements limits status announcements, because each causes a write to the API server and
	// a server may report something new all the time. The burst of ten covers any outage and
	// recovery. After that, one announcement is allowed every five seconds.
	announcements *rate.Limiter
}

func newMonitor(cfg ServerConfig, current func() *settings, n *notifier) *monitor {
	name := cfg.Name
	url, _, _ := strings.Cut(cfg.Kea.URL, "?")
	if cfg.ShowsURL {
		name += " at " + url
	}
	return &monitor{
		name:          name,
		settings:      current,
		notifier:      n,
		status:        ServerStatus{Name: cfg.Name, URL: url, Initial: true},
		announcements: rate.NewLimiter(rate.Every(5*time.Second), 10),
	}
}

// addedLater records that the server joined a running set, so that its status is never Initial.
func (m *monitor) addedLater() {
	m.setStatus(func(*ServerStatus) { m.health.changed = true })
}

// CheckUsable returns an error unless the mirror of the server is trusted.
func (m *monitor) CheckUsable() error {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if m.health.serves() {
		return nil
	}
	return &notUsedError{server: m.name, err: cmp.Or(m.status.Err, ErrNoAnswer)}
}

// CheckAnswers returns an error unless callers may send commands to the server.
func (m *monitor) CheckAnswers() error {
	if err := m.CheckUsable(); err != nil {
		return err
	}
	m.mu.RLock()
	defer m.mu.RUnlock()
	if m.health.state == Suspect {
		return &notUsedError{server: m.name, err: errSuspect}
	}
	return nil
}

// EnqueueWhenUsable enqueues resources during a snapshot. If the server is returning, they wait for
// the end of the snapshot, because a reconcile would still get the error of the outage.
func (m *monitor) EnqueueWhenUsable(topics ...mirror.Topic) {
	if m.CheckUsable() != nil {
		m.notifier.EnqueueOnReturn(topics...)
		return
	}
	m.notifier.Notify(mirror.TopicsChanged(topics...))
}

// HA returns the high-availability relationships of the server.
func (m *monitor) HA() []kea.HAStatus { return m.currentStatus().HA }

// Since returns when the server last became usable or unusable.
func (m *monitor) Since() time.Time { return m.currentStatus().Since }

func (m *monitor) currentStatus() ServerStatus {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.status
}

// updateStatus calls update with m.mu held, and announces the status.
func (m *monitor) updateStatus(update func(*ServerStatus)) {
	m.setStatus(update)
	m.announce()
}

// setStatus is updateStatus without the announcement, for a caller that holds a lock.
func (m *monitor) setStatus(update func(*ServerStatus)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	before := m.status
	update(&m.status)
	m.status.Err = snapshot.KeepIfSameText(before.Err, m.status.Err)
	m.status.SaveErr = snapshot.KeepIfSameText(before.SaveErr, m.status.SaveErr)
	m.status.State = reported(m.health.state)
	m.status.Since = m.health.since
	m.status.Initial = !m.health.changed
}

// announce notifies the listener if the status differs from the last announced status.
func (m *monitor) announce() {
	m.mu.Lock()
	changed := !sameStatus(m.announced, m.status) && m.announcements.Allow()
	if changed {
		m.announced = m.status
	}
	m.mu.Unlock()
	if changed {
		m.notifier.Notify(mirror.Changes{Servers: true})
	}
}

// commandEnded records whether a caller's command was answered, and reports whether the server has
// become Suspect.
func (m *monitor) commandEnded(answered bool) (suspect bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if answered {
		m.health.commandAnswered()
		return false
	}
	return m.health.commandFailed()
}

// answered records a successful heartbeat, and reports whether the server must answer for longer
// before it is read. A server that was unusable although it answered stays Down.
// balanced means that new connections still reach several processes.
func (m *monitor) answered(balanced bool) (flapping bool) {
	now := time.Now()
	m.mu.Lock()
	defer m.mu.Unlock()
	_, wasBalanced := errors.AsType[severalProcessesError](m.status.Err)
	balancerRemoved := wasBalanced && !balanced
	if m.health.state == Suspect || isUnreachable(m.status.Err) || balancerRemoved {
		m.health.answered(now)
	}
	return m.health.flapping(now, m.settings().interval)
}

// failed records why the server is unusable. If the cause changes, the resources that wait for the server are
// enqueued, unless the server stays unreachable. Other resources keep their last observed state.
func (m *monitor) failed(err error) {
	var newCause bool
	m.updateStatus(func(st *ServerStatus) {
		m.health.failed(time.Now(), m.settings().interval)
		newCause = causeChanged(st.Err, err)
		st.Err = err
	})
	if newCause {
		m.notifier.Notify(m.notifier.takeOnReturn())
	}
}

// causeChanged reports whether a server that was already unusable is unusable for a different reason.
func causeChanged(before, now error) bool {
	if before == nil || text(before) == text(now) {
		return false
	}
	staysUnreachable := isUnreachable(before) && isUnreachable(now)
	return !staysUnreachable
}

// recovered records a successful snapshot.
func (m *monitor) recovered(lastRead time.Time, reservations int, interval time.Duration) {
	m.updateStatus(func(st *ServerStatus) {
		m.health.read(time.Now())
		st.Err = nil
		st.LastRead = lastRead
		st.Reservations = reservations
		st.SnapshotInterval = interval
	})
}
