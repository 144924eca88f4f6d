// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller"
	"github.com/vitistack/provider-kea/internal/controller/providerconfig"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestDHCP6Servers follows spec.dhcp6 through a wrong URL, an outage and its removal. IPv4 must keep
// working throughout.
func TestDHCP6Servers(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{})
	kea6 := testenv.StartKea(t, testenv.KeaOptions{DHCPv6: true})
	kea6Client, err := kea.NewClient(kea.Config{URL: kea6.URL, Family: kea.DHCPv6})
	if err != nil {
		t.Fatal(err)
	}
	defer kea6Client.Close()
	inKea6 := func(ctx context.Context) error {
		_, err := kea6Client.Reservation(ctx, kea.TargetMemory, 1, kea.HWAddress(mac))
		return err
	}
	config := fx.newConfigRef()
	noDHCP6 := condition{Type: xpv2.TypeSynced, Status: corev1.ConditionFalse, Message: connection.ErrNoDHCP6.Error()}

	t.Log("Without spec.dhcp6, a KeaReservation6 reports the cause and can be deleted.")
	r6 := fx.newReservation6("static-ipv6", mac, ip6("50"))
	fx.createObject(r6)
	fx.awaitConditions(r6, noDHCP6)
	fx.deleteObjectAndWait(r6)

	t.Log("A URL that reaches the other daemon is reported.")
	fx.updateDHCP6URL(fx.kea.URL)
	r6 = fx.newReservation6("static-ipv6", mac, ip6("50"))
	fx.createObject(r6)
	fx.awaitConditions(config, isReady, isHealthy, dhcp6NotReady(v1alpha1.ReasonUnexpectedAnswer, "the server is kea-dhcp4"), dhcp6NotReady("", "list the same URL"))
	fx.awaitConditions(r6, condition{Type: xpv2.TypeSynced, Status: corev1.ConditionFalse, Message: "the server is kea-dhcp4"})
	fx.awaitNoHosts()
	fx.updateObject(config, func(c *v1alpha1.ClusterProviderConfig) {
		c.Spec.Servers[0].URL = kea6.URL
		c.Spec.DHCP6.Servers[0].URL = kea6.URL
	})
	fx.awaitConditions(config, isDHCP6Ready, condition{
		Type:    xpv2.TypeReady,
		Status:  corev1.ConditionFalse,
		Reason:  v1alpha1.ReasonUnexpectedAnswer,
		Message: "the server is kea-dhcp6",
	})
	fx.updateObject(config, func(c *v1alpha1.ClusterProviderConfig) { c.Spec.Servers[0].URL = fx.kea.URL })
	fx.awaitConditions(config, isReady, isHealthy, isDHCP6Ready)
	fx.awaitConditions(r6, isReady, isSynced)
	status := config.Status.DHCP6
	oneServerUp := len(status.Servers) == 1 && status.Servers[0].State == v1alpha1.ServerUp
	if !oneServerUp || status.Serving != "1/1" || status.Servers[0].Version == "" {
		t.Errorf("status.dhcp6 is %+v, want one server that is Up", status)
	}

	t.Log("While kea-dhcp6 is down, IPv4 reservations are created and deleted.")
	kea6.Kill()
	fx.awaitConditions(config, isReady, isHealthy, dhcp6NotReady(v1alpha1.ReasonUnreachable, "server kea1"))
	r4 := fx.createReadyReservation(fx.newNumberedReservation(11))
	fx.awaitHost(macOf(11), "10.123.0.11")
	fx.deleteObjectAndWait(r4)
	fx.awaitNoHosts()
	metrics, err := fx.provider.getMetrics(t.Context())
	for _, want := range []string{`config_up{config=%q,daemon=""} 1`, `config_up{config=%q,daemon="dhcp6"} 0`, `server_up{config=%q,daemon="dhcp6",server="kea1"} 0`} {
		want = fmt.Sprintf("provider_kea_"+want, fx.namespace)
		if !strings.Contains(metrics, want) {
			t.Errorf("the metrics lack %s (error: %v)", want, err)
		}
	}
	kea6.Start(t)
	testenv.Eventually(t, "the reservation to be restored", inKea6)

	t.Log("Removing spec.dhcp6 keeps the reservation, and its deletion waits.")
	fx.updateObject(config, func(c *v1alpha1.ClusterProviderConfig) { c.Spec.DHCP6 = nil })
	fx.awaitConditions(config, isReady, isHealthy, dhcp6NotReady(v1alpha1.ReasonDHCP6Removed, "restore spec.dhcp6"))
	fx.awaitConditions(r6, noDHCP6)
	fx.deleteObject(r6)
	fx.awaitConditions(r6, noDHCP6)
	if err := inKea6(t.Context()); err != nil {
		t.Errorf("the reservation is no longer in kea-dhcp6: %v", err)
	}

	t.Log("Restoring spec.dhcp6 completes the deletion, and orphans are found.")
	system := &corev1.Namespace{}
	if err := fx.client.Get(t.Context(), client.ObjectKey{Name: metav1.NamespaceSystem}, system); err != nil {
		t.Fatal(err)
	}
	marker := map[string]any{"cluster": string(system.UID), "resource": fx.namespace + "/gone", "kind": v1alpha1.KeaReservation6Kind}
	orphan := kea.Reservation{
		SubnetID:    1,
		Identifier:  kea.HWAddress(otherMAC),
		IPAddress:   addr("2001:db8:123::51"),
		UserContext: map[string]any{"crossplane": marker},
	}
	if err := kea6Client.AddReservation(t.Context(), kea.TargetMemory, orphan); err != nil {
		t.Fatal(err)
	}
	fx.updateDHCP6URL(kea6.URL)
	fx.awaitDeletion(r6)
	if inKea6(t.Context()) == nil {
		t.Error("the deleted reservation is still in kea-dhcp6")
	}
	r6 = fx.newReservation6("static-ipv6", mac, ip6("50"))
	fx.createObject(r6)
	fx.awaitConditions(r6, isReady)
	lister := providerconfig.OrphanLister{Kinds: controller.Kinds, Kube: fx.client}
	targets, err := lister.Targets(t.Context(), connection.Ref{Kind: v1alpha1.ClusterProviderConfigKind, Name: config.Name})
	if err != nil {
		t.Fatal(err)
	}
	orphans, err := lister.List(t.Context(), targets, providerconfig.ResolveTarget)
	got := orphans.Reservations
	onlyTheOrphan := len(got) == 1 && got[0].Kind.Name == v1alpha1.KeaReservation6Kind && got[0].Device == orphan.Identifier
	if err != nil || !onlyTheOrphan {
		t.Errorf("the orphans are %+v (error: %v), want the KeaReservation6 of %s", got, err, otherMAC)
	}
	testenv.Eventually(t, "one orphan in status.dhcp6", func(ctx context.Context) error {
		err := fx.client.Get(ctx, client.ObjectKeyFromObject(config), config)
		if err != nil {
			return err
		}
		status := config.Status
		if status.DHCP6 == nil || status.DHCP6.Orphans != 1 || status.Orphans != 0 {
			return fmt.Errorf("status.dhcp6 is %+v, and status.orphans is %d", status.DHCP6, status.Orphans)
		}
		return nil
	})

	t.Log("A KeaReservation6 protects its configuration.")
	fx.deleteObject(config)
	fx.awaitConditions(config, condition{Type: "Terminating", Status: corev1.ConditionTrue, Message: "1 KeaReservation6 uses this configuration"})
	fx.deleteObject(r6)
	fx.awaitDeletion(config)
}

// rulesWithoutDHCP6 returns the rules of the ClusterRole provider-kea without KeaReservation6s.
func rulesWithoutDHCP6(t *testing.T) []rbacv1.PolicyRule {
	t.Helper()
	rules := clusterRole(t).Rules
	for i := range rules {
		rules[i].Resources = slices.DeleteFunc(rules[i].Resources, func(r string) bool {
			return r == v1alpha1.KeaReservation6GroupResource.Resource
		})
	}
	return rules
}

// testDHCP6EnabledLater starts with a provider that has neither the CRD of KeaReservation6 nor any
// permission for it. The provider must ignore DHCPv6 until spec.dhcp6 is set, and then serve the
// kind without a restart.
func (c *cluster) testDHCP6EnabledLater(fx *fixture) {
	c.t.Helper()
	// Deleting a configuration lists every kind, first without the CRD and then without permission.
	deleteUnusedConfig := func() {
		unused := fx.newConfig()
		unused.Name = "unused"
		fx.createObject(unused)
		fx.awaitConditions(unused, isReady)
		fx.deleteObjectAndWait(unused)
	}
	deleteUnusedConfig()
	c.installCRDs("kea.crossplane.io_keareservation6s.yaml")
	deleteUnusedConfig()
	fx.awaitSnapshots(2)
	config := fx.newConfigRef()
	fx.awaitConditions(config, isReady)
	metrics, err := c.provider.getMetrics(c.t.Context())
	if err != nil {
		c.t.Fatal(err)
	}
	// The help texts describe both daemons.
	metrics = regexp.MustCompile(`(?m)^# HELP .*$`).ReplaceAllString(metrics, "")
	for name, text := range map[string]string{
		"the log":        c.provider.getLog(),
		"the metrics":    metrics,
		"the conditions": fmt.Sprint(config.Status.Conditions),
	} {
		for _, word := range []string{"reservation6", "subnet6", "dhcp6"} {
			if i := strings.Index(strings.ToLower(text), word); i >= 0 {
				c.t.Errorf("without spec.dhcp6, %s must not mention DHCPv6: %s", name, text[max(0, i-200):min(len(text), i+200)])
			}
		}
	}
	if config.Status.DHCP6 != nil {
		c.t.Errorf("without spec.dhcp6, status.dhcp6 is %+v", config.Status.DHCP6)
	}

	fx.updateDHCP6URL(testenv.StartKea(c.t, testenv.KeaOptions{DHCPv6: true}).URL)
	fx.awaitConditions(config, isReady, dhcp6NotReady(v1alpha1.ReasonKindNotServed, "cannot reconcile KeaReservation6s"))
	r6 := fx.newReservation6("static-ipv6", mac, ip6("50"))
	fx.createObject(r6)
	c.grantPermissions("keareservation6s", rbacv1.PolicyRule{
		APIGroups: []string{v1alpha1.Group},
		Resources: []string{"keareservation6s", "keareservation6s/status"},
		Verbs:     []string{"get", "list", "watch", "update", "patch", "create", "delete"},
	})
	fx.awaitConditions(r6, isReady, isSynced)
	fx.awaitConditions(config, isDHCP6Ready)
	fx.deleteObjectAndWait(r6)

	// The missing CRD of KeaSubnet6 matters only with a template.
	if strings.Contains(strings.ToLower(c.provider.getLog()), "keasubnet6") || fx.countCommands("subnet6-get") > 0 {
		c.t.Errorf("without dhcp6.subnetTemplate, want no subnet6-get and no KeaSubnet6 in the log:\n%s", c.provider.getLog())
	}
	fx.updateObject(config, func(c *v1alpha1.ClusterProviderConfig) { c.Spec.DHCP6.SubnetTemplate = &v1alpha1.SubnetTemplate6{} })
	fx.awaitConditions(config, isReady, dhcp6NotReady(v1alpha1.ReasonKindNotServed, "cannot reconcile KeaSubnet6s"))

	fx.updateObject(config, func(c *v1alpha1.ClusterProviderConfig) { c.Spec.DHCP6 = nil })
	testenv.Eventually(c.t, "the DHCPv6 status to be removed", func(ctx context.Context) error {
		config := fx.newConfigRef()
		err := fx.client.Get(ctx, client.ObjectKeyFromObject(config), config)
		if err == nil && (config.Status.DHCP6 != nil || strings.Contains(fmt.Sprint(config.Status.Conditions), "DHCP6")) {
			err = fmt.Errorf("the status is %+v", config.Status)
		}
		return err
	})
}
