// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	extclient "k8s.io/apiextensions-apiserver/pkg/client/clientset/clientset"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/client-go/kubernetes"

	"github.com/vitistack/provider-kea/internal/cli/doctor"
	"github.com/vitistack/provider-kea/internal/composition/networkconfiguration"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kube/gate"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// DoctorCommand checks whether the provider will work with Kea servers, and with a cluster.
type DoctorCommand struct {
	Target targetFlags `embed:""`
	Output outputFlags `embed:""`

	ServiceAccount string `placeholder:"NAMESPACE/NAME" help:"ServiceAccount of the provider, whose permissions are checked. Implies a cluster. The default is every ServiceAccount named provider-kea."`
}

// Run prints the report.
func (c *DoctorCommand) Run(ctx context.Context, kinds lifecycle.Kinds) error {
	account, err := c.account()
	if err != nil {
		return err
	}
	use := clusterIfNamed
	if c.ServiceAccount != "" {
		use = clusterAlways
	}
	t, err := c.Target.resolve(ctx, use)
	if err != nil {
		return err
	}
	var daemons []doctor.Daemon
	var usage doctor.Usage
	for _, target := range t.Daemons() {
		set, err := readAnyKea(ctx, target)
		if err != nil {
			return err
		}
		defer set.Close()
		checks := doctor.ObjectChecks(ctx, kinds, set)
		if target.Family == kea.DHCPv4 {
			usage = doctor.UsageOf(set)
			checks = slices.Insert(checks, 0, usage.Check())
		}
		daemons = append(daemons, doctor.NewDaemon(doctor.Servers(target, set), checks...))
	}
	var cluster []findings.Finding
	if t.Kube != nil {
		if cluster, err = checkCluster(ctx, kinds, account, t); err != nil {
			return err
		}
	}
	report := doctor.NewReport(daemons, usage, cluster)
	if c.Output.isJSON() {
		err = printJSON(os.Stdout, report)
	} else {
		err = report.Print(os.Stdout)
		if t.Kube == nil {
			notef("No cluster was checked. Add --kubeconfig FILE to check its CRDs and permissions.")
		}
	}
	switch {
	case err != nil:
		return err
	case report.Result == doctor.Incomplete:
		return statusIncomplete
	case report.Result == doctor.Failed:
		return statusFindings
	default:
		return nil
	}
}

// account returns the ServiceAccount in the flag, or the zero value.
func (c *DoctorCommand) account() (types.NamespacedName, error) {
	namespace, name, _ := strings.Cut(c.ServiceAccount, "/")
	isValid := len(validation.IsDNS1123Label(namespace)) == 0 && len(validation.IsDNS1123Subdomain(name)) == 0
	if c.ServiceAccount != "" && !isValid {
		return types.NamespacedName{}, fmt.Errorf("cannot use --service-account %q: write <namespace>/<name>", c.ServiceAccount)
	}
	return types.NamespacedName{Namespace: namespace, Name: name}, nil
}

func checkCluster(ctx context.Context, kinds lifecycle.Kinds, account types.NamespacedName, t *connection.CommandTarget) ([]findings.Finding, error) {
	cfg, err := LoadRESTConfig()
	if err != nil {
		return nil, err
	}
	cfg.Timeout = 30 * time.Second
	needs := []gate.Need{gate.ToConnect(gate.ProviderConfigs, gate.ClusterProviderConfigs)}
	for _, namespace := range t.Network.SecretNamespaces.ToWatch() {
		needs = append(needs, gate.ToWatchSecrets(namespace))
	}
	for _, k := range kinds {
		needs = append(needs, gate.ToManage(k.Info().CRD))
	}
	c := doctor.Cluster{
		Kinds:   kinds,
		Account: account,
		Needs:   slices.Concat(needs, []gate.Need{gate.ToGetNamespaces, gate.ToWatchNamespaces}, networkconfiguration.Needs()),
	}
	for _, k := range kinds {
		if k.Info().IsRequired(&t.Spec.ProviderConfigSpec) {
			continue
		}
		isOwn := func(crd gate.CRD) bool { return crd.GroupResource() == k.Info().CRD.GroupResource() }
		c.Needs = slices.DeleteFunc(c.Needs, func(n gate.Need) bool { return slices.ContainsFunc(n.CRDs, isOwn) })
	}
	if c.Kube, err = kubernetes.NewForConfig(cfg); err == nil {
		c.CRDs, err = extclient.NewForConfig(cfg)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot create a Kubernetes API client: %w", err)
	}
	return append(c.Check(ctx), doctor.CheckAccess(t)...), nil
}
