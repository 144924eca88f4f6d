// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"sync"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/internal/composition/expand"
)

// maxSkipReasons bounds the memory of skipLog, because tenants choose the values.
const maxSkipReasons = 1000

// skipLog explains why NetworkConfigurations are left to another provider. It logs each cause once.
type skipLog struct {
	mu     sync.Mutex // guards logged
	logged map[skipReason]bool
}

// A skipReason is the value of spec.provider, or the name of a NetworkNamespace.
type skipReason struct{ provider, network string }

// record logs why a NetworkConfiguration is not assigned to the provider.
func (l *skipLog) record(log logging.Logger, policy expand.Policy, s *expand.Situation) {
	name := client.ObjectKeyFromObject(s.Machine).String()
	if policy.SkipsProvider(s.Machine) {
		if provider := expand.ProviderOf(s.Machine); l.isNew(skipReason{provider: provider}) {
			log.Info("Skipping NetworkConfigurations of another provider: spec.provider must be kea or empty, or in --accepted-providers without --strict-provider",
				"provider", provider, "resource", name)
		}
		return
	}
	if nn := s.Attachment().Network; nn != nil {
		if network := client.ObjectKeyFromObject(nn).String(); l.isNew(skipReason{network: network}) {
			log.Info("Skipping NetworkConfigurations in a network that Kea does not serve: spec.ipAllocation must have type dhcp, and its provider must be kea or empty",
				"networkNamespace", network, "resource", name)
		}
	}
}

func (l *skipLog) isNew(reason skipReason) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.logged[reason] {
		return false
	}
	if l.logged == nil || len(l.logged) >= maxSkipReasons {
		l.logged = map[skipReason]bool{}
	}
	l.logged[reason] = true
	return true
}
