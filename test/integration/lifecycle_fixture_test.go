// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// Values that the life-cycle suite writes.
const (
	firstFile, secondFile, handMadeFile = "first.efi", "second.efi", "by-hand.efi"
	handMadeServer                      = "10.0.0.5"
	// refusalText is part of Kea's reason for refusing refusedOption.
	refusalText = "time.example"
)

var (
	// observe is the management policy that allows no change in Kea.
	observe  = xpv2.ManagementPolicies{xpv2.ManagementActionObserve}
	isPaused = is{Type: xpv2.TypeSynced, Status: corev1.ConditionFalse, Reason: xpv2.ReasonReconcilePaused}
)

// A suite is the fixture of one life-cycle case for one kind.
type suite struct {
	*fixture
	dialect

	kind lifecycleKind
}

// newSuite starts a Kea and creates a provider configuration for it.
func newSuite(t *testing.T, env *environment, kind lifecycleKind) *suite {
	t.Helper()
	if kind.family == kea.DHCPv6 {
		k := testenv.StartKea(t, testenv.KeaOptions{DHCPv6: true})
		return &suite{env.newFixture6(t, k, k.URL, keatest.New(t, keatest.Options{}).URL), kind.dialect, kind}
	}
	fx := env.newFixture(t, testenv.StartKea(t, testenv.KeaOptions{}))
	fx.look(fx.kea, "", "")
	fx.create(fx.config())
	return &suite{fx, kind.dialect, kind}
}

// serversIn returns the servers and the host settings of the suite's family for modification.
func (s *suite) serversIn(spec *v1alpha1.ClusterProviderConfigSpec) (*[]v1alpha1.Server, *v1alpha1.HostPersistence) {
	if s.family == kea.DHCPv6 {
		return &spec.DHCP6.Servers, &spec.DHCP6.Hosts.Persist
	}
	return &spec.Servers, &spec.Hosts.Persist
}

// persist makes the servers of the suite's family save their configuration.
func (s *suite) persist(spec *v1alpha1.ClusterProviderConfigSpec) {
	_, persist := s.serversIn(spec)
	*persist = v1alpha1.HostPersistenceConfigWrite
}

// opaqueName is how messages name the opaque option.
func (s *suite) opaqueName() string { return fmt.Sprintf("option %d", s.opaqueOption.Code) }

// marked returns the user-context of another cluster's object of the suite's kind.
func (s *suite) marked(resource string) map[string]any {
	return ownership.WithMark(nil, ownership.Owner{Cluster: "another", Resource: resource, Kind: s.kind.markerKind}, nil)
}

// A change modifies a resource.
type change func(*suite, lifecycle.Resource)

func bootFile(name string) change {
	return func(s *suite, r lifecycle.Resource) { s.kind.setBootFile(r, name) }
}

func optionData(options ...v1alpha1.OptionData) change {
	return func(s *suite, r lifecycle.Resource) { s.kind.setOptions(r, options) }
}

func annotation(key, value string) change {
	return func(_ *suite, r lifecycle.Resource) { meta.AddAnnotations(r, map[string]string{key: value}) }
}

func adopt(value string) change  { return annotation(v1alpha1.AnnotationKeyAdopt, value) }
func paused(value string) change { return annotation(meta.AnnotationKeyReconciliationPaused, value) }

func policies(actions ...xpv2.ManagementAction) change {
	return func(_ *suite, r lifecycle.Resource) { r.SetManagementPolicies(actions) }
}

// inOtherNamespace moves a new resource to a new namespace, which sorts after the fixture's.
func inOtherNamespace(s *suite, r lifecycle.Resource) {
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "u-"}}
	s.create(ns)
	r.SetNamespace(ns.Name)
	(&fixture{environment: s.environment, t: s.t, namespace: ns.Name}).cleanUpAfterTest(s.clusterConfig())
}

// add creates a resource for the suite's object, with firstFile as its boot file.
func (s *suite) add(name string, changes ...change) lifecycle.Resource {
	s.t.Helper()
	r := s.kind.resource(s.fixture, name)
	for _, c := range append([]change{bootFile(firstFile)}, changes...) {
		c(s, r)
	}
	s.create(r)
	return r
}

// addReady is add followed by a wait for Ready.
func (s *suite) addReady(name string, changes ...change) lifecycle.Resource {
	s.t.Helper()
	r := s.add(name, changes...)
	s.await(r, isReady, isSynced)
	return r
}

// addDependent creates the kind's dependent resource, if it has one. The returned function waits until
// Kea has the dependent's object.
func (s *suite) addDependent() (awaitInKea func()) {
	s.t.Helper()
	if s.kind.dependent == nil {
		return func() {}
	}
	r, check := s.kind.dependent(s.fixture)
	s.create(r)
	s.await(r, isReady, isSynced)
	return func() {
		s.t.Helper()
		testenv.Eventually(s.t, "the dependent object in Kea", check)
	}
}

func (s *suite) update(r lifecycle.Resource, changes ...change) {
	s.t.Helper()
	edit(s.fixture, r, func(r lifecycle.Resource) {
		for _, c := range changes {
			c(s, r)
		}
	})
}

// patchSpec applies a merge patch to the spec. Unlike update, it can send an empty list.
func (s *suite) patchSpec(r lifecycle.Resource, spec string) {
	s.t.Helper()
	if err := s.client.Patch(s.t.Context(), r, client.RawPatch(types.MergePatchType, []byte(`{"spec":`+spec+`}`))); err != nil {
		s.t.Fatal(err)
	}
}

// configure changes the provider configuration and waits until the provider has applied the change.
func (s *suite) configure(change func(*v1alpha1.ClusterProviderConfigSpec)) {
	s.t.Helper()
	pc := s.clusterConfig()
	edit(s.fixture, pc, func(pc *v1alpha1.ClusterProviderConfig) { change(&pc.Spec) })
	s.await(pc, isReady)
	if s.family == kea.DHCPv6 {
		s.await(pc, is{Type: v1alpha1.TypeDHCP6Ready, Status: corev1.ConditionTrue})
	}
}

// reconcile requests a reconcile and waits for its result.
func (s *suite) reconcile(r lifecycle.Resource) {
	s.t.Helper()
	token := r.GetResourceVersion()
	s.update(r, annotation(meta.AnnotationKeyReconcileRequestedAt, token))
	testenv.Eventually(s.t, "a reconcile of "+r.GetName(), func(ctx context.Context) error {
		err := s.client.Get(ctx, client.ObjectKeyFromObject(r), r)
		if err == nil && r.GetLastHandledReconcileAt() != token {
			err = errors.New("the request has not been handled")
		}
		return err
	})
}

func (s *suite) deleteAndWait(r lifecycle.Resource) {
	s.t.Helper()
	s.delete(r)
	s.awaitGone(r)
}

// putInKea adds or replaces the object without the provider.
func (s *suite) putInKea(o keaObject) {
	s.t.Helper()
	if err := s.kind.write(s.t.Context(), s.at, o); err != nil {
		s.t.Fatal(err)
	}
}

// editInKea changes the object without the provider.
func (s *suite) editInKea(change func(*keaObject)) {
	s.t.Helper()
	o := s.inKea()
	change(&o)
	s.putInKea(o)
}

func (s *suite) inKea() keaObject {
	s.t.Helper()
	o, err := s.kind.read(s.t.Context(), s.at)
	if err != nil {
		s.t.Fatalf("cannot read the object from Kea: %v", err)
	}
	return o
}

// state is what the suite expects of the object in Kea. The zero value is a missing object.
type state struct{ owner, bootFile, nextServer string }

// ownedBy is the state of an object that a resource created.
func ownedBy(r lifecycle.Resource, bootFile string) state {
	return state{owner: lifecycle.Name(r), bootFile: bootFile}
}

// adoptedBy is the state of an object with the unmanaged setting of handMade.
func adoptedBy(r lifecycle.Resource, bootFile string) state {
	return state{lifecycle.Name(r), bootFile, handMadeServer}
}

// handMade returns an object that an administrator created.
func handMade(bootFile string) keaObject {
	return keaObject{bootFile: bootFile, nextServer: handMadeServer}
}

func (s *suite) compare(ctx context.Context, at *kea.Client, want state) error {
	o, err := s.kind.read(ctx, at)
	if err != nil && !errors.Is(err, kea.ErrNotFound) {
		return err
	}
	owner, _ := ownership.MarkOf(o.userContext)
	got := state{owner.Resource, o.bootFile, strings.TrimPrefix(o.nextServer, "0.0.0.0")}
	if got != want || (err != nil) != (want == state{}) {
		return fmt.Errorf("Kea has %+v (exists: %t), want %+v", got, err == nil, want)
	}
	return nil
}

// expect checks the current state of the object in Kea.
func (s *suite) expect(want state) {
	s.t.Helper()
	if err := s.compare(s.t.Context(), s.at, want); err != nil {
		s.t.Fatal(err)
	}
}

// eventually waits for a state of the object in Kea.
func (s *suite) eventually(want state) {
	s.t.Helper()
	testenv.Eventually(s.t, "the expected state in Kea", func(ctx context.Context) error { return s.compare(ctx, s.at, want) })
}

// expectAfterSnapshots checks the state of the object after the provider has had several snapshots to change it.
func (s *suite) expectAfterSnapshots(want state) {
	s.t.Helper()
	s.awaitSnapshots(3)
	s.expect(want)
}

// written counts the commands that the provider has sent to create and update objects of the kind.
func (s *suite) written() int {
	s.t.Helper()
	n, err := s.count(s.t.Context(), s.kind.writeCommands...)
	if err != nil {
		s.t.Fatal(err)
	}
	return n
}

// awaitInFile waits until Kea's configuration file contains a boot file, or no longer contains it.
func (s *suite) awaitInFile(bootFile string, contained bool) {
	s.t.Helper()
	text := s.inFile(bootFile)
	testenv.Eventually(s.t, fmt.Sprintf("%s in Kea's file: %t", text, contained), func(context.Context) error {
		content, err := os.ReadFile(s.kea.Config)
		if err == nil && (len(content) == 0 || strings.Contains(string(content), text) != contained) {
			err = errors.New("the file has not been written")
		}
		return err
	})
}

// awaitResourceEvent waits for an event about a resource.
func (s *suite) awaitResourceEvent(r lifecycle.Resource, reason, text string) {
	s.t.Helper()
	testenv.Eventually(s.t, "the event "+reason, func(ctx context.Context) error {
		events := &corev1.EventList{}
		err := s.client.List(ctx, events, client.InNamespace(r.GetNamespace()), client.MatchingFields{
			"reason":              reason,
			"involvedObject.name": r.GetName(),
		})
		if err == nil && (len(events.Items) == 0 || !strings.Contains(events.Items[0].Message, text)) {
			err = fmt.Errorf("the events are %v", events.Items)
		}
		return err
	})
}

// awaitMetric waits for the value of a metric. labels may contain %q for the provider configuration.
func (s *suite) awaitMetric(name, labels string, value int) {
	s.t.Helper()
	line := fmt.Sprintf("\n%s{%s} %d\n", name, fmt.Sprintf(labels, s.namespace), value)
	testenv.Eventually(s.t, "the metric "+strings.TrimSpace(line), func(ctx context.Context) error {
		text, err := s.provider.scrape(ctx)
		if err == nil && !strings.Contains(text, line) {
			err = errors.New("it is missing or has another value")
		}
		return err
	})
}

func (s *suite) daemonLabel() string {
	return fmt.Sprintf("daemon=%q", connection.DaemonLabel(s.family))
}

// awaitOrphans waits for a number of orphans in the status and in the metric.
func (s *suite) awaitOrphans(want int) {
	s.t.Helper()
	s.awaitMetric(s.kind.orphansMetric, "config=%q,"+s.daemonLabel(), want)
	testenv.Eventually(s.t, fmt.Sprintf("%d orphans in the status", want), func(ctx context.Context) error {
		pc := s.clusterConfig()
		err := s.client.Get(ctx, client.ObjectKeyFromObject(pc), pc)
		if got := s.kind.orphans(pc.Status); err == nil && got != int64(want) {
			err = fmt.Errorf("there are %d", got)
		}
		return err
	})
}

// listOrphans runs the orphans command and returns its standard output, with single spaces.
func (s *suite) listOrphans() string {
	s.t.Helper()
	file := filepath.Join(s.t.TempDir(), "kubeconfig")
	if err := os.WriteFile(file, shared.plane.Kubeconfig, 0o600); err != nil {
		s.t.Fatal(err)
	}
	args := append([]string{"orphans", "--provider-config=ClusterProviderConfig/" + s.namespace}, s.kind.orphanFlags...)
	cmd := exec.CommandContext(s.t.Context(), shared.program, args...)
	stderr := &strings.Builder{}
	cmd.Env = append(os.Environ(), "KUBECONFIG="+file)
	cmd.Stderr = stderr
	out, err := cmd.Output()
	if err != nil {
		s.t.Fatalf("provider orphans: %v\n%s", err, stderr)
	}
	return strings.Join(strings.Fields(string(out)), " ")
}
