// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"testing"
	"time"
)

// This file contains the causes of TestFailures in which a high-availability partner dies. The servers keep
// Kea's default max-unacked-clients, so the survivor does not take over by itself.

func killPrimary(s *failingSite) func() {
	s.kea.Kill()
	s.awaitServingCount("0/2")
	explained := s.runCommand(2, "explain", macOf(1))
	expectContains(s.t.(*testing.T), "explain's output", explained, "no address", "send ha-maintenance-start", `"command": "ha-maintenance-start"`)
	s.awaitSubjectCondition(isUnhealthy(`-d '{"command": "ha-maintenance-start", "service": ["dhcp4"]}' "${KEA_URL:?}"`), conditionPresent)
	expectContains(s.t.(*testing.T), "doctor's output", s.runCommand(2, "doctor"), `"command": "ha-maintenance-start"`)
	return func() { takeOverAndRestart(s) }
}

func killLoadBalancingPartner(s *failingSite) func() {
	s.kea.Kill()
	s.boot = func() error {
		for n := range 8 { // Some of these machines belong to the scope of kea1 (RFC 3074).
			if _, err := s.relay.Offer(macOf(n), addr(addressOf(0)), time.Second); err != nil {
				return err
			}
		}
		return nil
	}
	return func() { takeOverAndRestart(s) }
}

func killBranch(s *failingSite) func() {
	s.kea.Kill()
	return func() { s.kea.Start(s.t) }
}

func killPartnerOfMaintainedServer(s *failingSite) func() {
	s.sendCommand("ha-maintenance-start", jsonObject{})
	s.kea.Kill()
	return func() {
		s.sendCommandToStandby("ha-reset")
		s.kea.Start(s.t)
	}
}

// takeOverAndRestart checks that the remedy in the message works, and then starts the dead server again.
func takeOverAndRestart(s *failingSite) {
	s.sendCommandToStandby("ha-maintenance-start")
	s.awaitBoot()
	s.awaitServingCount("1/2")
	s.awaitSubjectCondition(isUnhealthy("get no answer"), conditionAbsent)
	s.kea.Start(s.t)
}
