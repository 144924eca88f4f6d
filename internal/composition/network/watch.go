// SPDX-License-Identifier: Apache-2.0

package network

import (
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"

	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kube/cached"
	"github.com/vitistack/provider-kea/internal/kube/gate"
)

// ReadLimit is the sync timeout for the caches of NewCache. It is long because a conversion webhook
// can be down for hours, and restarting the controller would only fill the log.
const ReadLimit = 24 * time.Hour

// CRD returns the gate requirement for one of VitiStack's kinds. versions lists the supported
// versions in order of preference. The schema is retained because older CRDs lack some fields.
func CRD(r schema.GroupResource, versions ...string) gate.CRD {
	return gate.CRD{
		GroupVersionResource: r.WithVersion(versions[0]),
		Otherwise:            versions[1:],
		Schema:               true,
		Remedy:               "install VitiStack's CRDs if this cluster uses VitiStack",
	}
}

// NewCache returns a cache of VitiStack's kinds that a controller starts and stops itself. The
// manager's cache would keep listing a kind after its CRD is deleted. version is the API version of
// NetworkNamespaces. repeat is the resync period, and zero disables resyncs.
func NewCache(mgr ctrl.Manager, version string, repeat time.Duration) (cache.Cache, error) {
	// Use a new scheme: a type can be registered under only one version, and the served version can
	// change while the manager runs.
	scheme := runtime.NewScheme()
	if err := vitistack.AddToScheme(scheme); err != nil {
		return nil, fmt.Errorf("cannot add VitiStack's kinds to a scheme: %w", err)
	}
	vitistack.AddNetworkNamespaces(scheme, version)
	c, err := cache.New(mgr.GetConfig(), cache.Options{
		Scheme:           scheme,
		Mapper:           mgr.GetRESTMapper(),
		HTTPClient:       mgr.GetHTTPClient(),
		SyncPeriod:       &repeat,
		DefaultTransform: cached.Share,
	})
	if err != nil {
		return nil, fmt.Errorf("cannot create a cache for VitiStack's kinds: %w", err)
	}
	return c, nil
}
