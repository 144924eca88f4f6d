// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"

	"k8s.io/utils/ptr"

	"github.com/vitistack/provider-kea/internal/composition"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/connection/environment"
)

// compositionFlags configure how VitiStack's objects are expanded into managed resources.
type compositionFlags struct {
	StrictProvider        bool   `env:"STRICT_PROVIDER" help:"Report an error for NetworkConfigurations without spec.provider and NetworkNamespaces without spec.ipAllocation. Existing reservations are kept. By default, both kinds are assumed to use Kea."`
	ManageSubnets         *bool  `env:"MANAGE_SUBNETS" help:"Create a KeaSubnet for every NetworkNamespace that Kea serves, not only for those with the annotation kea.crossplane.io/subnet: managed. The default is true if KEA_URL, KEA_BASE_URL or KEA_HOST is set, and false otherwise."`
	DefaultProviderConfig string `default:"ClusterProviderConfig/default" env:"DEFAULT_PROVIDER_CONFIG" help:"Provider configuration, as Kind/name, for NetworkNamespaces without the annotation kea.crossplane.io/provider-config."`
}

// policy returns the settings in effect. ManageSubnets defaults to true for users of kea-operator's
// variables, because kea-operator always creates missing subnets.
func (f compositionFlags) policy(settings environment.Settings) (composition.Policy, error) {
	ref, err := connection.ParseRef(f.DefaultProviderConfig)
	if err != nil {
		return composition.Policy{}, fmt.Errorf("cannot use --default-provider-config %q: %w", f.DefaultProviderConfig, err)
	}
	return composition.Policy{
		DefaultConfig: ref, StrictProvider: f.StrictProvider || settings.StrictDefaults, ManageSubnets: ptr.Deref(f.ManageSubnets, settings.HasServers()),
	}, nil
}
