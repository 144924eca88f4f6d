// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"net/netip"
	"regexp"
	"time"
)

// idleLeases is the number of lease times in which an idle program is measured. They last for ten minutes, which
// covers the periodic reconciles of kea-operator.
const idleLeases = 3

// idleCost is the cost of machines that only renew their leases.
type idleCost struct {
	// writes are the API writes of one lease time.
	writes          map[string]float64
	commandsPerHour map[string]float64
}

func parsedAddressOf(machine int) netip.Addr { return netip.MustParseAddr(addressOf(machine)) }

// idleProvider restarts the provider at the speed of the renewals, and returns its cost at normal speed.
func (w *world) idleProvider(n int) idleCost {
	w.b.Helper()
	w.stopProvider()
	defer w.startRenewals(w.relay, 0, n, parsedAddressOf)()
	w.flags = []string{w.speed.pollFlag()}
	w.startProvider()
	out := w.idle()
	out.commandsPerHour = w.speed.atNormalSpeed(out.commandsPerHour)
	return out
}

var receivedCommand = regexp.MustCompile(`COMMAND_RECEIVED Received command '([^']+)'`)

// idle measures the running program. It counts the commands in Kea's log, which both programs have in common.
func (w *world) idle() idleCost {
	w.b.Helper()
	w.sleep(w.speed.lease() / 2) // The program learns of the short leases.
	period := idleLeases * w.speed.lease()
	before := w.cost()
	logged := len(w.kea.Log())
	w.sleep(period)
	now := w.cost()
	out := idleCost{writes: now.since(before).writes, commandsPerHour: map[string]float64{}}
	for request := range out.writes {
		out.writes[request] /= idleLeases
	}
	for _, match := range receivedCommand.FindAllStringSubmatch(w.kea.Log()[logged:], -1) {
		out.commandsPerHour[match[1]] += float64(time.Hour) / float64(period)
	}
	return out
}
