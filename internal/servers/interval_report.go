// SPDX-License-Identifier: Apache-2.0

package servers

import "time"

const (
	// intervalPrecision is the precision with which a lengthened snapshot interval is reported.
	intervalPrecision = 10 * time.Second
	// intervalConfirmations is the number of consecutive snapshots that must contradict a report.
	intervalConfirmations = 3
)

// intervalReport is the snapshot interval in a server's status. The real interval varies with each
// snapshot, and each change of the status is a write to the API server.
type intervalReport struct {
	// reported is 0 unless the interval is lengthened.
	reported time.Duration
	// configured and reservations are the values for which the report was made.
	configured   time.Duration
	reservations int
	// contradictions counts the latest snapshots whose interval differed from the report by a factor of two.
	contradictions int
}

// update returns the interval to report after a snapshot. The report changes when the status or the spec
// has changed anyway, and when the report has become wrong.
func (r *intervalReport) update(configured, actual time.Duration, reservations int) time.Duration {
	known := max(r.reported, configured)
	withinFactorOfTwo := actual < 2*known && 2*actual > known
	if withinFactorOfTwo {
		r.contradictions = 0
	} else {
		r.contradictions++
	}
	changedAnyway := configured != r.configured || reservations != r.reservations
	if changedAnyway || r.contradictions >= intervalConfirmations {
		*r = intervalReport{configured: configured, reservations: reservations}
		if actual >= configured+intervalPrecision {
			r.reported = actual.Round(intervalPrecision)
		}
	}
	return r.reported
}
