// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"strings"
	"testing"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// subnet is the subnet that every fixture's Kea has, with subnet-id 1.
const subnet = "10.123.0.0/24"

// A fixture contains one test's own Kea, namespace and ClusterProviderConfig. The configuration is
// named after the namespace.
type fixture struct {
	*environment

	t         testing.TB
	kea       *testenv.Kea
	namespace string
	// family is the family of kea.
	family kea.Family
	// keaClient sends commands to Kea directly, without the provider.
	keaClient *kea.Client
	// httpClient replaces the default client of ask.
	httpClient *http.Client
}

// newFixture creates a fixture with a Kea that has the given options, and a provider configuration
// with the given changes.
func newFixture(t testing.TB, o testenv.KeaOptions, change ...func(*v1alpha1.ClusterProviderConfig)) *fixture {
	t.Helper()
	fx := shared.newFixture(t, testenv.StartKea(t, o))
	fx.connectToKea(fx.kea, o.Username, o.Password)
	config := fx.newConfig()
	for _, c := range change {
		c(config)
	}
	fx.createObject(config)
	return fx
}

// newBareFixture creates a fixture with neither a Kea nor a provider configuration. Its config()
// points to the URL.
func newBareFixture(t testing.TB, url string) *fixture {
	t.Helper()
	return shared.newFixture(t, &testenv.Kea{URL: url})
}

// newFixture creates a fixture with a namespace but no provider configuration.
func (env *environment) newFixture(t testing.TB, k *testenv.Kea) *fixture {
	t.Helper()
	fx := &fixture{environment: env, t: t, kea: k}
	fx.createNamespace()
	return fx
}

// createNamespace must follow the start of Kea, so that Kea still runs when a failed test prints its resources.
func (fx *fixture) createNamespace() {
	fx.t.Helper()
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "t-"}}
	fx.createObject(ns)
	fx.namespace = ns.Name
	fx.registerCleanup(fx.newConfigRef())
}

// connectToKea connects at to a Kea.
func (fx *fixture) connectToKea(k *testenv.Kea, username, password string) {
	fx.t.Helper()
	keaClient, err := kea.NewClient(kea.Config{URL: k.URL, Family: fx.family, Username: username, Password: password})
	if err != nil {
		fx.t.Fatal(err)
	}
	fx.keaClient = keaClient
	fx.t.Cleanup(keaClient.Close)
}

// newConfig returns the fixture's initial ClusterProviderConfig. The snapshots are as frequent as the
// API allows.
func (fx *fixture) newConfig() *v1alpha1.ClusterProviderConfig {
	return &v1alpha1.ClusterProviderConfig{
		ObjectMeta: metav1.ObjectMeta{Name: fx.namespace},
		Spec: v1alpha1.ClusterProviderConfigSpec{ProviderConfigSpec: v1alpha1.ProviderConfigSpec{
			Servers:          []v1alpha1.Server{{Name: "kea1", URL: fx.kea.URL}},
			SnapshotInterval: metav1.Duration{Duration: time.Second},
			Timeout:          metav1.Duration{Duration: 5 * time.Second},
			Credentials:      v1alpha1.Credentials{Source: xpv2.CredentialsSourceNone},
			Hosts:            v1alpha1.Hosts{Storage: v1alpha1.HostStorageAuto, Persist: v1alpha1.HostPersistenceNever},
		}},
	}
}

// newReservation returns a KeaReservation for the fixture's Kea without creating it.
func (fx *fixture) newReservation(name string, p v1alpha1.KeaReservationParameters) *v1alpha1.KeaReservation {
	if p.Subnet == "" && p.SubnetID == nil {
		p.Subnet = subnet
	}
	r := &v1alpha1.KeaReservation{ObjectMeta: metav1.ObjectMeta{Namespace: fx.namespace, Name: name}}
	r.Spec.ForProvider = p
	r.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: v1alpha1.ClusterProviderConfigKind, Name: fx.namespace}
	return r
}

// newNumberedReservation returns the n-th KeaReservation with a fixed address, without creating it.
func (fx *fixture) newNumberedReservation(n int) *v1alpha1.KeaReservation {
	return fx.newReservation(fmt.Sprintf("vm%d", n), v1alpha1.KeaReservationParameters{
		HWAddress: macOf(n),
		IPAddress: fmt.Sprintf("10.123.0.%d", n),
	})
}

func macOf(n int) string { return fmt.Sprintf("00:02:12:34:%02x:%02x", 0x57+n/256, n%256) }

// newConfigRef names the fixture's ClusterProviderConfig.
func (fx *fixture) newConfigRef() *v1alpha1.ClusterProviderConfig {
	return &v1alpha1.ClusterProviderConfig{ObjectMeta: metav1.ObjectMeta{Name: fx.namespace}}
}

func (fx *fixture) createObject(o client.Object) {
	fx.t.Helper()
	if err := fx.client.Create(fx.t.Context(), o); err != nil {
		fx.t.Fatalf("cannot create %T %s: %v", o, o.GetName(), err)
	}
}

// updateObject updates an object, and retries on a conflict.
func updateObject[T client.Object](fx *fixture, o T, change func(T)) {
	fx.t.Helper()
	testenv.Eventually(fx.t, "edit "+o.GetName(), func(ctx context.Context) error {
		if err := fx.client.Get(ctx, client.ObjectKeyFromObject(o), o); err != nil {
			return err
		}
		change(o)
		return fx.client.Update(ctx, o)
	})
}

func (fx *fixture) deleteObject(o client.Object, opts ...client.DeleteOption) {
	fx.t.Helper()
	if err := fx.client.Delete(fx.t.Context(), o, opts...); err != nil && !kerrors.IsNotFound(err) {
		fx.t.Fatalf("cannot delete %T %s: %v", o, o.GetName(), err)
	}
}

// awaitDeletion waits until an object has been deleted.
func (fx *fixture) awaitDeletion(o client.Object) {
	fx.t.Helper()
	testenv.Eventually(fx.t, o.GetName()+" to be gone", func(ctx context.Context) error {
		err := fx.client.Get(ctx, client.ObjectKeyFromObject(o), o)
		if kerrors.IsNotFound(err) {
			return nil
		}
		return errors.Join(err, errors.New("it is still there"))
	})
}

// condition describes an expected condition. An empty Reason matches any reason.
type condition struct {
	Type    xpv2.ConditionType
	Status  corev1.ConditionStatus
	Reason  xpv2.ConditionReason
	Message string // a substring of the message
}

// conditionedObject is a resource with Crossplane's conditions.
type conditionedObject interface {
	client.Object
	GetCondition(ct xpv2.ConditionType) xpv2.Condition
}

// awaitConditions waits until an object has the expected conditions for its current generation.
func (fx *fixture) awaitConditions(o conditionedObject, want ...condition) {
	fx.t.Helper()
	var last error
	testenv.Eventually(fx.t, fmt.Sprintf("%s to have %+v", o.GetName(), want), func(ctx context.Context) error {
		if err := fx.client.Get(ctx, client.ObjectKeyFromObject(o), o); err != nil {
			return errors.Join(last, err)
		}
		last = compareConditions(o, want)
		return last
	})
}

// compareConditions reports the conditions that are unexpected or belong to an earlier generation.
func compareConditions(o conditionedObject, want []condition) error {
	var errs []error
	for _, w := range want {
		c := o.GetCondition(w.Type)
		if c.Status != w.Status || (w.Reason != "" && c.Reason != w.Reason) || !strings.Contains(c.Message, w.Message) || c.ObservedGeneration != o.GetGeneration() {
			errs = append(errs, fmt.Errorf("%s is %s %s %q, observed at %d of %d",
				w.Type, c.Status, c.Reason, c.Message, c.ObservedGeneration, o.GetGeneration()))
		}
	}
	return errors.Join(errs...)
}

var (
	isReady  = condition{Type: xpv2.TypeReady, Status: corev1.ConditionTrue}
	isSynced = condition{Type: xpv2.TypeSynced, Status: corev1.ConditionTrue}
)

// formatConditions formats the Ready and Synced conditions without their times and generations.
func formatConditions(o conditionedObject) string {
	var b strings.Builder
	for _, ct := range []xpv2.ConditionType{xpv2.TypeReady, xpv2.TypeSynced} {
		if c := o.GetCondition(ct); c.Reason != "" {
			fmt.Fprintf(&b, "  %T %s=%s %s: %s\n", o, ct, c.Status, c.Reason, c.Message)
		}
	}
	return b.String()
}

// getHost returns a device's reservation in Kea's memory, or nil.
func (fx *fixture) getHost(hw string) *kea.Reservation {
	fx.t.Helper()
	return fx.getHostIn(kea.TargetMemory, hw)
}

func (fx *fixture) getHostIn(place kea.OperationTarget, hw string) *kea.Reservation {
	fx.t.Helper()
	r, err := fx.keaClient.Reservation(fx.t.Context(), place, 1, kea.HWAddress(hw))
	if errors.Is(err, kea.ErrNotFound) {
		return nil
	}
	if err != nil {
		fx.t.Fatalf("cannot read the reservation of %s: %v", hw, err)
	}
	return &r
}

// awaitHost waits until Kea's memory has the device's reservation with an address.
func (fx *fixture) awaitHost(hw, ip string) {
	fx.t.Helper()
	testenv.Eventually(fx.t, fmt.Sprintf("Kea to hold %s for %s", ip, hw), func(ctx context.Context) error {
		r, err := fx.keaClient.Reservation(ctx, kea.TargetMemory, 1, kea.HWAddress(hw))
		if err == nil && r.IPAddress.String() != ip {
			err = fmt.Errorf("it holds %s", r.IPAddress)
		}
		return err
	})
}

// createHost adds a reservation to Kea without the provider.
func (fx *fixture) createHost(r kea.Reservation) {
	fx.t.Helper()
	r.SubnetID = 1
	if err := fx.keaClient.AddReservation(fx.t.Context(), kea.TargetMemory, r); err != nil {
		fx.t.Fatal(err)
	}
}

// createLease gives a device a lease that it obtained just now.
func (fx *fixture) createLease(hw, ip string) {
	fx.t.Helper()
	fx.sendMapCommand("lease4-add", map[string]any{"ip-address": ip, "hw-address": hw, "subnet-id": 1, "valid-lft": 3600})
}

// sendMapCommand sends a command that kea.Client has no method for, and fails the test on an error.
func (fx *fixture) sendMapCommand(name string, arguments map[string]any) {
	fx.t.Helper()
	fx.sendCommand(name, arguments)
}

// addr parses an address.
func addr(s string) netip.Addr { return netip.MustParseAddr(s) }

// newObjectKey names an object of the fixture's namespace.
func (fx *fixture) newObjectKey(name string) types.NamespacedName {
	return types.NamespacedName{Namespace: fx.namespace, Name: name}
}
