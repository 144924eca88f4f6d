// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"errors"
	"flag"
	"fmt"
	"os"

	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/util/homedir"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/config"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
)

// KubeconfigFlag is the value of --kubeconfig.
type KubeconfigFlag string

// AfterApply passes the value to controller-runtime, which reads it from Go's flag package.
func (k KubeconfigFlag) AfterApply() error { return flag.Set(config.KubeconfigFlagName, string(k)) }

// kubeconfigPath returns the value of --kubeconfig.
func kubeconfigPath() string { return flag.Lookup(config.KubeconfigFlagName).Value.String() }

// ContextFlag is the value of --context.
type ContextFlag string

var kubeContext ContextFlag

// AfterApply selects the context for all clients.
func (c ContextFlag) AfterApply() error {
	kubeContext = c
	return nil
}

// IgnoreKubeconfigInWorkingDirectory must run before a kubeconfig is loaded. Without a home directory,
// client-go reads .kube/config in the working directory. That file could run a program, or name a cluster
// whose provider configuration sends Kea's password elsewhere.
func IgnoreKubeconfigInWorkingDirectory() {
	if homedir.HomeDir() == "" {
		// If the file did not exist, client-go would create it from .kube/.kubeconfig.
		clientcmd.RecommendedHomeFile = os.DevNull
	}
}

// kubeconfig returns the configuration that kubectl would use.
func kubeconfig() clientcmd.ClientConfig {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.ExplicitPath = kubeconfigPath()
	return clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, &clientcmd.ConfigOverrides{CurrentContext: string(kubeContext)})
}

var errNoCluster = errors.New("cannot find a cluster: set --kubeconfig or KUBECONFIG to an existing kubeconfig file, or run the provider in a pod")

// LoadRESTConfig finds the cluster. Call it before ctrl.SetLogger, because controller-runtime
// otherwise logs a failure with a stack trace.
func LoadRESTConfig() (*rest.Config, error) {
	if err := connection.CheckFileSizes(kubeconfig().ConfigAccess().GetLoadingPrecedence()...); err != nil {
		return nil, fmt.Errorf("cannot load the kubeconfig: %w", err)
	}
	load := ctrl.GetConfig
	if kubeContext != "" {
		load = kubeconfig().ClientConfig // In a pod, controller-runtime would ignore the context.
	}
	cfg, err := load()
	if err == nil {
		cfg.QPS = -1 // As in controller-runtime, the API server limits the requests.
		err = connection.CheckFileSizes(cfg.CAFile, cfg.CertFile, cfg.KeyFile)
	}
	switch {
	case clientcmd.IsEmptyConfig(err):
		return nil, errNoCluster
	case err != nil:
		return nil, fmt.Errorf("cannot load the kubeconfig: %w", err)
	}
	return cfg, nil
}

// NewScheme returns the scheme of the provider's clients.
func NewScheme() (*runtime.Scheme, error) {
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
	cfg, err := LoadRESTConfig()
	if err != nil {
		return nil, err
	}
	ctrl.SetLogger(klog.NewKlogr())
	s, err := NewScheme()
	if err != nil {
		return nil, err
	}
	c, err := client.New(cfg, client.Options{Scheme: s})
	if err != nil {
		return nil, fmt.Errorf("cannot create a Kubernetes API client: %w", err)
	}
	return c, nil
}

// ContextNamespace returns the configured namespace, or else that of the kubeconfig context. flagName is the
// flag that configures the namespace.
func ContextNamespace(configured, flagName string) (string, error) {
	if configured != "" {
		return configured, nil
	}
	namespace, _, err := kubeconfig().Namespace()
	if err != nil {
		return "", fmt.Errorf("cannot determine the namespace (set %s): %w", flagName, err)
	}
	return namespace, nil
}
