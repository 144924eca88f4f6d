// SPDX-License-Identifier: Apache-2.0

package providerconfig

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	usage "github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/providerconfig"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller/providerconfig/users"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kube/gate"
)

// InUseFinalizer blocks the deletion of a provider configuration that is in use. The name is
// crossplane-runtime's, but its tracking is not used: one ProviderConfigUsage per managed resource
// would account for 25% of all API writes.
const InUseFinalizer = "in-use.crossplane.io"

const (
	// usageDelay coalesces a burst of changes into one status update.
	usageDelay = time.Second
	// recountInterval is the requeue interval while the number of users is unknown.
	recountInterval = 10 * time.Second
	// recheckInterval is the requeue interval while a deleted configuration is in use. Deleting the
	// last user triggers a reconcile without this wait.
	recheckInterval = time.Minute
)

// usageReconciler reports how many resources use a provider configuration, and removes the
// finalizer once a deleted configuration has no users.
type usageReconciler struct {
	configs configs
	// reader reads from the API server.
	reader   client.Reader
	usage    *users.Tracker
	shard    connection.Shard
	recorder event.Recorder
	// installationOf is gate.Gate.InstallationOf.
	installationOf func(context.Context, schema.GroupResource) (gate.Installation, error)
}

// Reconcile updates status.users and the finalizer of one provider configuration.
func (r *usageReconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	ref, pc, err := r.configs.read(ctx, req)
	if err != nil {
		return ctrl.Result{}, err
	}
	if pc == nil || !r.shard.Has(pc.GetLabels()) {
		r.usage.Forget(ref)
		return ctrl.Result{}, nil
	}
	if meta.WasDeleted(pc) {
		return r.release(ctx, ref, pc)
	}
	n, known := r.usage.Count(ref)
	if !known {
		return ctrl.Result{RequeueAfter: recountInterval}, nil
	}
	if n > 0 {
		// Restore the finalizer if someone has removed it.
		if err := r.configs.protect(ctx, pc); err != nil {
			return ctrl.Result{}, err
		}
	}
	return ctrl.Result{}, r.report(ctx, ref, pc, n)
}

// release removes the finalizer of a deleted provider configuration, or reports what blocks the
// deletion.
func (r *usageReconciler) release(ctx context.Context, ref connection.Ref, pc config) (ctrl.Result, error) {
	if !meta.FinalizerExists(pc, InUseFinalizer) {
		return ctrl.Result{}, nil
	}
	mayGainUser := r.usage.Close(ref, pc.GetUID())
	if mayGainUser {
		return ctrl.Result{RequeueAfter: usageDelay}, nil
	}
	by, err := r.usage.InUse(ctx, r.reader, ref, pc)
	n, known := r.usage.Count(ref)
	switch {
	case kerrors.IsForbidden(err):
		message := "cannot check whether the configuration is in use, because the provider may not list " +
			r.usage.Kinds().List("s", "and") + ", or get namespaces: " + gate.ApplyClusterRole
		return ctrl.Result{RequeueAfter: permissionDelay}, r.report(ctx, ref, pc, pc.GetUsers(), terminating(pc, message))
	case err != nil:
		return ctrl.Result{}, err
	case len(by) > 0 && !known:
		return ctrl.Result{RequeueAfter: recountInterval}, r.report(ctx, ref, pc, pc.GetUsers(), r.inUse(ctx, ref, pc, by))
	case len(by) > 0:
		return ctrl.Result{RequeueAfter: recheckInterval}, r.report(ctx, ref, pc, n, r.inUse(ctx, ref, pc, by))
	}
	if err := r.configs.release(ctx, pc); err != nil {
		return ctrl.Result{}, fmt.Errorf("cannot remove the finalizer of %s: %w", ref, err)
	}
	return ctrl.Result{}, nil
}

// terminating returns the condition of a provider configuration that is being deleted.
func terminating(pc config, message string) xpv2.Condition {
	return usage.Terminating().WithMessage(message).WithObservedGeneration(pc.GetGeneration())
}

// inUse returns the condition of a deleted provider configuration with users.
func (r *usageReconciler) inUse(ctx context.Context, ref connection.Ref, pc config, by []users.KindCount) xpv2.Condition {
	crd := r.configs.kind.crd.GroupResource()
	installed, err := r.installationOf(ctx, crd)
	if err != nil {
		return terminating(pc, "resources use this configuration: "+err.Error())
	}
	if installed.Deleted { // undoCommand could not create the configuration again.
		return terminating(pc, fmt.Sprintf("resources use this configuration, and CustomResourceDefinition %s was deleted: "+
			`unless you are uninstalling the provider, follow "The provider was deleted by mistake" in docs/backup.md`, crd))
	}
	message := inUseMessage(ref, by)
	if !namespaceTerminating(ctx, r.reader, pc) { // A terminating namespace does not allow recreating the object.
		message += "; if the configuration was deleted by mistake, restore it with: " + undoCommand(ref)
	}
	return terminating(pc, message)
}

// undoCommand returns a shell command that recreates a deleted provider configuration. The server
// set keeps running if the command completes within closeDelay.
func undoCommand(ref connection.Ref) string {
	object := gate.ClusterProviderConfigs.GroupResource().String() + " " + ref.Name
	file := ref.Name + ".yaml"
	if ref.Namespace != "" {
		object = fmt.Sprintf("%s %s --namespace=%s", gate.ProviderConfigs.GroupResource(), ref.Name, ref.Namespace)
	}
	return fmt.Sprintf(`kubectl get %s --output=yaml > %s && kubectl patch %s --type=merge --patch='{"metadata":{"finalizers":null}}' && kubectl create --filename=%s`,
		object, file, object, file)
}

// inUseMessage describes the remaining users, with counts where known, and gives the command that
// lists them.
func inUseMessage(ref connection.Ref, by []users.KindCount) string {
	who := make([]string, len(by))
	kinds := make([]string, len(by))
	verb := "use"
	where := "--all-namespaces"
	for i, k := range by {
		who[i] = k.Kind + "s"
		kinds[i] = strings.ToLower(k.Kind) + "s"
		switch {
		case k.N == 1:
			who[i] = "1 " + k.Kind
		case k.N > 1:
			who[i] = fmt.Sprintf("%d %ss", k.N, k.Kind)
		}
	}
	if len(by) == 1 && by[0].N == 1 {
		verb = "uses"
	}
	if ref.Namespace != "" {
		where = "--namespace=" + ref.Namespace
	}
	return fmt.Sprintf("%s %s this configuration: delete the resources listed by kubectl get %s %s --field-selector=%s=%s,%s=%s",
		strings.Join(who, " and "), verb, strings.Join(kinds, ","), where, users.FieldConfigKind, ref.Kind, users.FieldConfigName, ref.Name)
}

// report writes the number of users and conditions, if they have changed.
func (r *usageReconciler) report(ctx context.Context, ref connection.Ref, pc config, n int64, conditions ...xpv2.Condition) error {
	before := pc.DeepCopyObject().(config)
	pc.SetUsers(n)
	if pc.GetSpec().DHCP6 == nil {
		kinds := r.usage.Kinds().In(kea.DHCPv6)
		clearDHCP6Status(pc, kinds, r.usage.CountKinds(ref, kinds))
	}
	pc.SetConditions(conditions...)
	for _, c := range conditions {
		if before.GetCondition(c.Type).Status != corev1.ConditionTrue {
			r.recorder.Event(pc, event.Warning(reasonInUse, errors.New(c.Message)))
		}
	}
	return r.configs.patchStatus(ctx, pc, before)
}
