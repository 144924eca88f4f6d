// SPDX-License-Identifier: Apache-2.0

// Package logs keeps the log readable when the same thing happens to thousands of resources.
package logs

import (
	"sync"
	"time"
)

// A Logger writes structured lines. crossplane-runtime's logger and logr's logger implement it.
type Logger interface {
	Info(msg string, keysAndValues ...any)
}

// A Summarizer logs the first lines of a series and counts the rest. A series consists of the lines
// with the same message and key, and ends after a period in which no line was counted. A Summarizer
// is safe for concurrent use.
type Summarizer struct {
	log    Logger
	burst  int
	period time.Duration

	mu     sync.Mutex // guards series and its elements
	series map[seriesID]*series
}

type seriesID struct{ key, msg string }

type series struct {
	logged, counted int
	// last returns the fields of the last counted line.
	last func() []any
}

// Defaults for a series whose first lines are worth reading.
const (
	DefaultBurst  = 10
	DefaultPeriod = 10 * time.Second
)

// NewSummarizer returns a Summarizer that logs burst lines of a series, and then one summary per
// period.
func NewSummarizer(log Logger, burst int, period time.Duration) *Summarizer {
	return &Summarizer{log: log, burst: burst, period: period, series: map[seriesID]*series{}}
}

// Log logs a line or counts it for the next summary.
func (s *Summarizer) Log(key, msg string, keysAndValues ...any) {
	s.LogLazily(key, msg, func() []any { return keysAndValues })
}

// LogLazily is Log for fields that are expensive. It calls keysAndValues only for a line that is written,
// possibly later and on another goroutine.
func (s *Summarizer) LogLazily(key, msg string, keysAndValues func() []any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	id := seriesID{key, msg}
	current, ok := s.series[id]
	if !ok {
		current = &series{}
		s.series[id] = current
		time.AfterFunc(s.period, func() { s.endPeriod(id) })
	}
	if current.logged < s.burst {
		current.logged++
		s.log.Info(msg, keysAndValues()...)
		return
	}
	current.counted++
	current.last = keysAndValues
}

// Flush logs the pending summaries.
func (s *Summarizer) Flush() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for id := range s.series {
		s.summarize(id)
	}
}

// FlushSeries logs the pending summary of one series.
func (s *Summarizer) FlushSeries(key, msg string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.summarize(seriesID{key, msg})
}

func (s *Summarizer) endPeriod(id seriesID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.summarize(id) {
		time.AfterFunc(s.period, func() { s.endPeriod(id) })
	} else {
		delete(s.series, id)
	}
}

// summarize logs the number of counted lines with the fields of the last one, and reports whether
// there were any. The caller holds mu.
func (s *Summarizer) summarize(id seriesID) bool {
	current := s.series[id]
	if current == nil || current.counted == 0 {
		return false
	}
	s.log.Info(id.msg+" (summary)", append([]any{"count", current.counted}, current.last()...)...)
	current.counted = 0
	return true
}
