// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

func (s *situation) observeHandMadeForms() {
	s.handMadeForms = s.desired.Past.HandMadeForms
	for _, v := range s.available {
		if v.Config != nil {
			encode := func() []byte { return []byte(v.Config.Members().String()) }
			s.handMadeForms = s.handMadeForms.Observing(v.Server, v.Config.UserContext, encode)
		}
	}
}

// baseOn returns the subnet that the spec is applied to on a server that has the subnet.
func (s *situation) baseOn(v *View) kea.SubnetConfig {
	base := Reopened(*v.Config)
	base.UserContext = s.handMadeForms.Recalling(v.Server, base.UserContext, s.owner)
	return base
}

// changedHandMadeForms returns the forms once the spec is applied.
func (s *situation) changedHandMadeForms() ownership.HandMadeForms {
	forms := s.handMadeForms
	for _, v := range s.available {
		config, _, _ := s.before(v)
		before := s.desired.Past.History.Managed(config.UserContext, s.owner)
		forms = forms.Changing(before, ownership.ManagedIn(s.wants[v.Server].UserContext))
	}
	return forms
}
