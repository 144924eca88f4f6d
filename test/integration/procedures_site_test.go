// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	crds "github.com/vitistack/crds/pkg/v1alpha1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// The network and the devices of a site. They are also the keys of a siteState.
const (
	sitePrefix = "10.70.0.0/24"
	// siteSubnet has the ID that the provider derives from sitePrefix.
	siteSubnet = "subnet 172359808"

	vm1, vm2 = "52:54:00:70:00:01", "52:54:00:70:00:02"
	// printer has a KeaReservation from a manifest, and camera has a hand-made reservation in Kea.
	printer, camera = "52:54:00:70:00:03", "52:54:00:70:00:04"
	// guest has no reservation.
	guest = "52:54:00:70:00:05"
)

var siteMachines = map[string]string{"vm1": vm1, "vm2": vm2}

// A site is a NetworkNamespace whose subnet the provider has created, with two running machines and
// a printer, on a Kea that also has hand-made configuration. A user has edited the generated
// KeaSubnet and one generated KeaReservation.
type site struct {
	*fixture

	t     *testing.T
	relay *testenv.Relay
	plane *testenv.ControlPlane
	// ownCluster is nil in the shared cluster, whose provider a test cannot stop.
	ownCluster *cluster
}

// newSite creates a site in the given cluster, or in the shared cluster if own is nil.
func newSite(t *testing.T, own *cluster) *site {
	t.Helper()
	s := &site{t: t, ownCluster: own, plane: shared.plane}
	env := &shared.environment
	if own != nil {
		s.plane = own.plane
		env = own.environment
	}
	s.fixture = &fixture{environment: env, t: t}
	s.startKea(testenv.KeaOptions{})
	s.createNamespace()
	s.applyManifests()
	s.bootMachines(sitePrefix)
	s.awaitManagedSite()
	s.updateObject(s.awaitKeaSubnet(), func(n *v1alpha1.KeaSubnet) {
		n.Spec.ForProvider.OptionData = append(n.Spec.ForProvider.OptionData, v1alpha1.OptionData{
			Name: "domain-name-servers",
			Data: "10.0.0.53",
		})
	})
	s.updateObject(s.awaitReservationOf(vm1), func(r *v1alpha1.KeaReservation) { r.Spec.ForProvider.Hostname = new("vm1") })
	s.awaitManagedSite()
	return s
}

// startKea starts a Kea with the hand-made configuration, and makes it the site's Kea.
func (s *site) startKea(o testenv.KeaOptions) {
	s.t.Helper()
	o.Subnets = []testenv.Subnet{testenv.DefaultSubnet()}
	o.Subnets[0].Reservations = []jsonObject{{
		"hw-address":     camera,
		"ip-address":     "10.123.0.9",
		"hostname":       "camera",
		"boot-file-name": "camera.0",
	}}
	o.Subnets[0].Pools = []string{"10.123.0.50-10.123.0.99", "10.123.0.150-10.123.0.250"}
	o.Subnets[0].Extra = jsonObject{"option-data": []jsonObject{{"name": "routers", "data": "10.123.0.1"}}}
	o.Extra = jsonObject{"client-classes": []jsonObject{
		{"name": "ipxeclients"}, {"name": "ueficlients"},
		{
			"name":                    "biosclients",
			"test":                    "member('ALL')",
			"only-in-additional-list": true,
			"option-data":             []jsonObject{{"name": "boot-file-name", "data": "bios.0"}},
		},
	}}
	s.relay = testenv.NewRelay(s.t, 1)
	s.relay.Configure(0, &o)
	s.kea = testenv.StartKea(s.t, o)
	s.connectToKea(s.kea, "", "")
}

// applyManifests creates the objects that a site keeps in Git.
func (s *site) applyManifests() {
	s.t.Helper()
	s.applyOwnKinds()
	s.applyNetwork()
	for name, hw := range siteMachines {
		s.createObject(s.newNetworkConfiguration(name, hw))
	}
}

// applyOwnKinds creates the objects in Git that have one of the provider's kinds.
func (s *site) applyOwnKinds() {
	s.t.Helper()
	s.createObject(s.newConfig())
	s.createObject(s.newPrinterReservation("printer"))
}

func (s *site) applyNetwork() {
	s.t.Helper()
	s.annotateNetwork(s.createNetworkNamespace(sitePrefix), expand.AnnotationSubnet, expand.SubnetManaged)
}

func (s *site) annotateNetwork(nn *crds.NetworkNamespace, key, value string) {
	s.t.Helper()
	s.updateObject(nn, func(nn *crds.NetworkNamespace) { nn.Annotations[key] = value })
}

func (s *site) newPrinterReservation(name string) *v1alpha1.KeaReservation {
	return s.newReservation(name, reservationParams{Subnet: sitePrefix, HWAddress: printer, IPAddress: "10.70.0.2", Hostname: new("printer")})
}

// bootMachines gives both machines a lease in a network.
func (s *site) bootMachines(prefix string) {
	s.t.Helper()
	s.awaitSubnetWithPrefix(prefix)
	for _, hw := range []string{vm1, vm2} {
		if _, err := s.relay.Lease(hw, netip.MustParsePrefix(prefix).Addr(), testenv.Patience); err != nil {
			s.t.Fatal(err)
		}
	}
}

func (s *site) getNetworkNamespace() *crds.NetworkNamespace {
	s.t.Helper()
	nn := &crds.NetworkNamespace{}
	if err := s.client.Get(s.t.Context(), s.newObjectKey("net"), nn); err != nil {
		s.t.Fatal(err)
	}
	return nn
}

func (s *site) awaitKeaSubnet() *v1alpha1.KeaSubnet { return s.awaitSubnetWithPrefix(sitePrefix) }

// awaitReservationOf waits until a device has a KeaReservation that is not being deleted.
func (s *site) awaitReservationOf(hw string) (found *v1alpha1.KeaReservation) {
	s.t.Helper()
	testenv.Eventually(s.t, "a KeaReservation of "+hw, func(ctx context.Context) error {
		all := &v1alpha1.KeaReservationList{}
		err := s.client.List(ctx, all, client.InNamespace(s.namespace))
		for i, r := range all.Items {
			if r.Spec.ForProvider.HWAddress == hw && r.DeletionTimestamp == nil {
				found = &all.Items[i]
				return nil
			}
		}
		return errors.Join(err, errors.New("there is none"))
	})
	return found
}

func (s *site) updateConfig(change func(*v1alpha1.ClusterProviderConfigSpec)) {
	s.t.Helper()
	s.updateObject(s.newConfigRef(), func(c *v1alpha1.ClusterProviderConfig) { change(&c.Spec) })
}

// awaitManagedSite waits until every network and machine has its resource, and Kea matches every resource.
func (s *site) awaitManagedSite() {
	s.t.Helper()
	want := []condition{isReady, isSynced, {Type: v1alpha1.TypeReplicated, Status: corev1.ConditionTrue}}
	testenv.Eventually(s.t, "the site to be managed", func(ctx context.Context) error {
		networks := &crds.NetworkNamespaceList{}
		machines := &vitistack.NetworkConfigurationList{}
		subnets := &v1alpha1.KeaSubnetList{}
		reservations := &v1alpha1.KeaReservationList{}
		var errs []error
		for _, l := range []client.ObjectList{networks, machines, subnets, reservations} {
			errs = append(errs, s.client.List(ctx, l, client.InNamespace(s.namespace)))
		}
		check := func(r conditionedObject) {
			if err := compareConditions(r, want); err != nil || r.GetDeletionTimestamp() != nil {
				errs = append(errs, fmt.Errorf("%s (deleted at %v): %w", r.GetName(), r.GetDeletionTimestamp(), err))
			}
		}
		for i := range subnets.Items {
			check(&subnets.Items[i])
		}
		for i := range reservations.Items {
			check(&reservations.Items[i])
		}
		for _, nn := range networks.Items {
			if !slices.ContainsFunc(subnets.Items, func(n v1alpha1.KeaSubnet) bool { return n.Spec.ForProvider.Subnet == nn.Status.IPv4Prefix }) {
				errs = append(errs, errors.New("the network has no KeaSubnet"))
			}
		}
		for _, nc := range machines.Items {
			controls := func(r v1alpha1.KeaReservation) bool { return metav1.IsControlledBy(&r, &nc) }
			if nc.Status.Phase != vitistack.PhaseReady || !slices.ContainsFunc(reservations.Items, controls) {
				errs = append(errs, fmt.Errorf("%s is not Ready or has no KeaReservation: %s", nc.Name, nc.Status.Message))
			}
		}
		return errors.Join(errs...)
	})
}

// awaitBlockedDeletion waits until the deletion of a resource reports an obstacle, and returns the message.
func (s *site) awaitBlockedDeletion(r conditionedObject, obstacle string) string {
	s.t.Helper()
	s.awaitConditions(r, condition{Type: xpv2.TypeSynced, Status: corev1.ConditionFalse, Message: obstacle})
	return r.GetCondition(xpv2.TypeSynced).Message
}

// A siteState describes each subnet and each reservation in Kea, without its ownership marker. The entry
// of a device includes the offer that the device gets from Kea.
type siteState map[string]string

// getState reads the site's Kea, and asks it for offers.
func (s *site) getState(ctx context.Context) (siteState, error) {
	subnets, err := s.keaClient.Subnets(ctx)
	if err != nil {
		return nil, err
	}
	out := siteState{}
	for _, sub := range subnets {
		var content struct{ Subnet4, Hosts []jsonObject }
		for command, id := range map[string]string{"subnet4-get": "id", "reservation-get-all": "subnet-id"} {
			a, err := s.trySendCommand(ctx, command, jsonObject{id: sub.ID})
			if err := errors.Join(err, json.Unmarshal(a.Arguments, &content)); err != nil {
				return nil, fmt.Errorf("%s: %s: %w", command, a.Text, err)
			}
		}
		out[fmt.Sprint("subnet ", sub.ID)] = formatWithoutMarker(content.Subnet4[0])
		for _, h := range content.Hosts {
			hw, _ := h["hw-address"].(string)
			address, options, err := s.requestOffer(hw, sub.Prefix)
			if err != nil {
				return nil, err
			}
			out[hw] = fmt.Sprint(formatWithoutMarker(h), " is offered ", address, " with ", options)
		}
		if sub.Prefix.Overlaps(netip.MustParsePrefix(sitePrefix)) {
			if _, out[guest], err = s.requestOffer(guest, sub.Prefix); err != nil {
				return nil, err
			}
		}
	}
	return out, nil
}

// requestOffer returns the offered address, and the routers, DNS servers, hostname, lease time and boot file.
func (s *site) requestOffer(hw string, subnet netip.Prefix) (netip.Addr, string, error) {
	const retryAfter = 5 * time.Second // Kea drops packets while it applies a command.
	a, err := s.relay.Offer(hw, subnet.Addr(), retryAfter, 3, 6, 12, 67)
	if err != nil {
		return netip.Addr{}, "", fmt.Errorf("%s gets no offer in %s: %w", hw, subnet, err)
	}
	lifetime, err := s.getFullLifetime(a)
	seconds := int(lifetime.Seconds())
	return a.Address, fmt.Sprintf("%d %d %s %08x %s", a.Options[3], a.Options[6], a.Options[12], seconds, a.Options[67]), err
}

// getFullLifetime returns the lease time of an offer. In the first quarter of a lease, Kea's lease cache
// offers only the remaining time, which differs between two offers. The result is then the lease's lifetime.
func (s *site) getFullLifetime(offer testenv.DHCPAnswer) (time.Duration, error) {
	offered := time.Duration(binary.BigEndian.Uint32(offer.Options[51])) * time.Second
	l, err := s.keaClient.LeaseOfAddress(s.t.Context(), offer.Address)
	if errors.Is(err, kea.ErrNotFound) {
		return offered, nil
	}
	if err != nil {
		return 0, err
	}
	remaining := time.Until(l.CLTT.Add(l.ValidLifetime))
	if remaining <= offered && offered <= l.ValidLifetime {
		return l.ValidLifetime, nil
	}
	return offered, nil
}

func formatWithoutMarker(o jsonObject) string {
	userContext, _ := o["user-context"].(jsonObject)
	delete(userContext, kea.MarkerKey)
	if len(userContext) == 0 {
		delete(o, "user-context")
	}
	text, _ := json.Marshal(o)
	return string(text)
}

// removed is the expected change of a subnet or reservation that Kea must no longer have.
const removed = ""

// compareWith returns an error unless exactly the given entries have changed, and contain the given texts.
func (before siteState) compareWith(after, changes siteState) error {
	keys := maps.Clone(before)
	maps.Copy(keys, after)
	maps.Copy(keys, changes)
	var errs []error
	for key := range keys {
		want, expected := changes[key]
		got := after[key]
		changed := got != before[key]
		var ok bool
		switch {
		case !expected:
			ok = !changed
		case want == removed:
			ok = changed && got == ""
		default:
			ok = changed && strings.Contains(got, want)
		}
		if !ok {
			errs = append(errs, fmt.Errorf("%s (a change is expected: %t, to %q)\nbefore: %s\nafter:  %s",
				key, expected, want, before[key], got))
		}
	}
	return errors.Join(errs...)
}

// manualPage returns the text of a page in docs.
func manualPage(t testing.TB, page string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(testenv.Root(), "docs", page))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// manualCode returns the first code block or inline code of a page that contains a text.
func manualCode(t testing.TB, page, text string) string {
	t.Helper()
	for _, match := range regexp.MustCompile("(?s)```[^\n]*\n(.*?)```|`([^`]*)`").FindAllStringSubmatch(manualPage(t, page), -1) {
		if code := match[1] + match[2]; strings.Contains(code, text) {
			return code
		}
	}
	t.Fatalf("docs/%s has no code with %q", page, text)
	return ""
}

// getManualCode is like manualCode, but replaces the example's names. replacements are pairs of old and new
// text.
func (s *site) getManualCode(page, text string, replacements ...string) string {
	s.t.Helper()
	return strings.NewReplacer(replacements...).Replace(manualCode(s.t, page, text))
}

// runShell runs shell commands as an administrator whose current namespace is the site's. The commands can
// use kubectl, provider and the repository's package directory.
func (s *site) runShell(commands string) {
	s.t.Helper()
	dir := s.t.TempDir()
	config, err := clientcmd.Load(s.plane.Kubeconfig)
	if err != nil {
		s.t.Fatal(err)
	}
	config.Contexts[config.CurrentContext].Namespace = s.namespace
	kubeconfig := filepath.Join(dir, "kubeconfig")
	if err := errors.Join(clientcmd.WriteToFile(*config, kubeconfig), os.Symlink(shared.program, filepath.Join(dir, "provider")),
		os.Symlink(filepath.Join(testenv.Root(), "package"), filepath.Join(dir, "package"))); err != nil {
		s.t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(s.t.Context(), testenv.Patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-euo", "pipefail", "-c", commands)
	cmd.Dir = dir
	cmd.WaitDelay = time.Second
	cmd.Env = append(testenv.ProviderEnviron(), "KUBECONFIG="+kubeconfig, "HOME="+dir, "PATH="+dir+":"+s.plane.Env.BinaryAssetsDirectory+":"+os.Getenv("PATH"))
	stopReport := testenv.ReportLongWait(func() string { return "these commands in " + s.t.Name() + ": " + commands })
	defer stopReport()
	if out, err := cmd.CombinedOutput(); err != nil {
		s.t.Fatalf("%s: %v\n%s", commands, err, out)
	}
}
