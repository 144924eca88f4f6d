// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"strings"

	"github.com/vitistack/provider-kea/internal/composition"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller/providerconfig"
)

// ProviderFlags select NetworkConfigurations by their spec.provider.
type ProviderFlags struct {
	AcceptedProviders []string `group:"vitistack" env:"ACCEPTED_PROVIDERS" placeholder:"VALUE" help:"Comma-separated list of the values of a NetworkConfiguration's spec.provider that are treated like an empty field, so that these machines get reservations. The list replaces the default, and can be empty. Removing a value deletes the reservations of its machines after confirmation. The default is example,proxmox, but plan and explain default to the installed provider's list."`
	StrictProvider    bool     `group:"vitistack" env:"STRICT_PROVIDER" help:"Report an error for NetworkConfigurations without spec.provider and NetworkNamespaces without spec.ipAllocation. By default, both kinds are assumed to use Kea. The machines of --accepted-providers are skipped. Existing reservations are kept."`
}

// defaultAcceptedProviders name no source of addresses. kea-operator's README sets example, and
// VitiStack's proxmox-operator sets proxmox.
var defaultAcceptedProviders = []string{"example", "proxmox"}

// providerPattern is the pattern of spec.provider in VitiStack's CRD, in lower case.
var providerPattern = regexp.MustCompile(`^[a-z0-9_-]+$`)

// HasList reports whether AcceptedProviders replaces the default. Kong leaves the field nil for an empty variable.
func (f *ProviderFlags) HasList() bool {
	_, hasVariable := os.LookupEnv("ACCEPTED_PROVIDERS")
	return hasVariable || f.AcceptedProviders != nil
}

// policy returns a Policy that contains only the settings of these flags.
func (f *ProviderFlags) policy(strictDefaults bool) (composition.Policy, error) {
	texts := defaultAcceptedProviders
	if f.HasList() {
		texts = f.AcceptedProviders
	}
	accepted := []string{}
	for _, text := range texts {
		value := strings.ToLower(strings.TrimSpace(text))
		switch {
		case value == "":
			continue
		case value == vitistack.ProviderStatic:
			return composition.Policy{}, invalidProvider(text, "that operator assigns the addresses itself, so remove the value")
		case !providerPattern.MatchString(value):
			return composition.Policy{}, invalidProvider(text, "use only letters, digits, - and _, and separate the values with commas")
		}
		accepted = append(accepted, value)
	}
	return composition.Policy{AcceptedProviders: accepted, StrictProvider: f.StrictProvider || strictDefaults}, nil
}

func invalidProvider(value, remedy string) error {
	return fmt.Errorf("cannot use %q in ACCEPTED_PROVIDERS or --accepted-providers: %s", value, remedy)
}

// defaultToInstalled sets AcceptedProviders to the installed provider's list, unless the user has set the flag.
func (f *ProviderFlags) defaultToInstalled(ctx context.Context, t *connection.CommandTarget) (err error) {
	if !f.HasList() {
		f.AcceptedProviders, err = providerconfig.ReadAcceptedProviders(ctx, t.Kube, t.Ref)
	}
	return err
}
