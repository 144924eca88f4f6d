// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"flag"
	"fmt"
	"os"

	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/config"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

// kubeconfigFlag is the value of --kubeconfig.
type kubeconfigFlag string

// AfterApply passes the value to controller-runtime, which reads it from Go's flag package.
func (k kubeconfigFlag) AfterApply() error { return flag.Set(config.KubeconfigFlagName, string(k)) }

// kubeconfigPath returns the value of --kubeconfig.
func kubeconfigPath() string { return flag.Lookup(config.KubeconfigFlagName).Value.String() }

// loadRESTConfig finds the cluster. Call it before ctrl.SetLogger, because controller-runtime
// otherwise logs a failure with a stack trace.
func loadRESTConfig() (*rest.Config, error) {
	cfg, err := ctrl.GetConfig()
	switch {
	case clientcmd.IsEmptyConfig(err):
		return nil, errors.New("cannot find a cluster: set --kubeconfig or KUBECONFIG to an existing kubeconfig file, or run the provider in a pod")
	case err != nil:
		return nil, fmt.Errorf("cannot load the kubeconfig: %w", err)
	}
	return cfg, nil
}

// leaseNamespace returns the namespace of the leader election's Lease. In a pod the default is "",
// which means the pod's namespace. Elsewhere it is the namespace of the current kubeconfig context.
func leaseNamespace(configured string) (string, error) {
	if configured != "" || os.Getenv("KUBERNETES_SERVICE_HOST") != "" {
		return configured, nil
	}
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.ExplicitPath = kubeconfigPath()
	namespace, _, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, &clientcmd.ConfigOverrides{}).Namespace()
	if err != nil {
		return "", fmt.Errorf("cannot determine the namespace for leader election (set --leader-election-namespace): %w", err)
	}
	return namespace, nil
}

func newScheme() (*runtime.Scheme, error) {
	s := runtime.NewScheme() // VitiStack's kinds are added when their controller is set up.
	for _, add := range []func(*runtime.Scheme) error{clientgoscheme.AddToScheme, v1alpha1.AddToScheme} {
		if err := add(s); err != nil {
			return nil, fmt.Errorf("cannot build the scheme: %w", err)
		}
	}
	return s, nil
}

// newClient returns a client without a cache, for the commands other than start.
func newClient() (client.Client, error) {
	cfg, err := loadRESTConfig()
	if err != nil {
		return nil, err
	}
	ctrl.SetLogger(klog.NewKlogr())
	s, err := newScheme()
	if err != nil {
		return nil, err
	}
	c, err := client.New(cfg, client.Options{Scheme: s})
	if err != nil {
		return nil, fmt.Errorf("cannot create a Kubernetes API client: %w", err)
	}
	return c, nil
}
