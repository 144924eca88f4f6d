// SPDX-License-Identifier: Apache-2.0

package providerconfig

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/snapshot"
)

func TestProblems(t *testing.T) {
	t.Parallel()
	failing := func(err error) func(*servers.ServerStatus) {
		return func(st *servers.ServerStatus) {
			st.State = servers.Down
			st.Err = err
		}
	}
	cases := map[string]struct {
		reason  string
		change  func(*servers.ServerStatus)
		want    xpv2.ConditionReason
		message string
	}{
		"Unreachable": {
			reason:  "A connection failure is reported as Unreachable.",
			change:  failing(fmt.Errorf("cannot list subnets: %w", &kea.UnreachableError{Reason: "down"})),
			want:    v1alpha1.ReasonUnreachable,
			message: "cannot list subnets: cannot reach Kea: down",
		},
		"Unprobed": {
			reason:  "A server that has not answered yet is reported as Unreachable.",
			change:  func(st *servers.ServerStatus) { st.State = "" },
			want:    v1alpha1.ReasonUnreachable,
			message: "the server has not answered yet: check that kea-dhcp4 is running and not overloaded",
		},
		"Unauthorized": {
			reason:  "Rejected credentials are reported as Unauthorized.",
			change:  failing(&kea.UnauthorizedError{Command: "status-get", Status: 401}),
			want:    v1alpha1.ReasonUnauthorized,
			message: "Kea did not accept the credentials for status-get (HTTP 401): check username and password",
		},
		"Secret": {
			reason:  "A missing Secret is reported as SecretUnusable.",
			change:  failing(secretError()),
			want:    v1alpha1.ReasonSecretUnusable,
			message: "cannot get Secret ns/login: not found: create the Secret, or correct the reference",
		},
		"Unsupported": {
			reason:  "A missing required hook is reported as HookMissing.",
			change:  failing(&kea.UnsupportedError{Command: "reservation-get-page", Hook: "x.so"}),
			want:    v1alpha1.ReasonHookMissing,
			message: "Kea does not support the command reservation-get-page: load x.so in hooks-libraries of kea-dhcp4, or allow the account its commands",
		},
		"NoDatabase": {
			reason:  "A missing hosts database is reported as NoHostDatabase.",
			change:  failing(snapshot.ErrNoDatabase),
			want:    v1alpha1.ReasonNoHostDatabase,
			message: snapshot.ErrNoDatabase.Error(),
		},
		"ReadOnly": {
			reason:  "A read-only hosts database is reported as DatabaseReadOnly.",
			change:  failing(snapshot.ErrDatabaseReadOnly),
			want:    v1alpha1.ReasonDatabaseReadOnly,
			message: snapshot.ErrDatabaseReadOnly.Error(),
		},
		"SubnetsLost": {
			reason:  "A server that is up but has lost its subnets is reported as NoSubnets.",
			change:  func(st *servers.ServerStatus) { st.SubnetsErr = servers.ErrSubnetsLost },
			want:    v1alpha1.ReasonNoSubnets,
			message: servers.ErrSubnetsLost.Error(),
		},
		"Limit": {
			reason:  "An answer that exceeds a limit is reported as LimitExceeded.",
			change:  failing(&kea.LimitError{Command: "c", Reason: "no"}),
			want:    v1alpha1.ReasonLimitExceeded,
			message: "cannot use the answer to c: no",
		},
		"Long": {
			reason:  "A long error message is truncated.",
			change:  failing(errors.New(strings.Repeat("x\n", 5000))),
			want:    v1alpha1.ReasonUnexpectedAnswer,
			message: strings.Repeat("x ", 2046) + "x…",
		},
		"Rejected": {
			reason:  "Any other error is reported as UnexpectedAnswer.",
			change:  failing(&kea.RejectedError{Command: "c", Text: "no"}),
			want:    v1alpha1.ReasonUnexpectedAnswer,
			message: "Kea refused c: no",
		},
		"HooksMissing": {
			reason: "Missing optional hooks are reported in a fixed order.",
			change: func(st *servers.ServerStatus) {
				st.MissingHooks = []string{"libdhcp_subnet_cmds.so", "libdhcp_lease_cmds.so"}
			},
			want: v1alpha1.ReasonHookMissing,
			message: "libdhcp_subnet_cmds.so is not loaded: load libdhcp_subnet_cmds.so in hooks-libraries of kea-dhcp4, or allow the account its commands; until then reservations that name their subnet by prefix wait, but reservations with a subnetId work; " +
				"libdhcp_lease_cmds.so is not loaded: load libdhcp_lease_cmds.so in hooks-libraries of kea-dhcp4, or allow the account its commands; until then reservations without an ipAddress wait, but reservations with an ipAddress work",
		},
		"NotSaved": {
			reason: "A rejected config-write is reported as NotSaved.",
			change: func(st *servers.ServerStatus) { st.SaveErr = &kea.RejectedError{Command: "config-write", Text: "no"} },
			want:   v1alpha1.ReasonNotSaved,
			message: "cannot save changes to Kea's configuration file: Kea refused config-write: no; make the configuration file writable for kea-dhcp4; " +
				"to stop saving, set hosts.persist to Never; reservations and subnets keep working, and are restored after a restart of Kea",
		},
		"NotSavedOnPurpose": {
			reason: "If the provider skipped config-write, the message does not suggest making the file writable.",
			change: func(st *servers.ServerStatus) {
				st.SaveErr = errors.New("config-write would empty option 43 in subnet 10.64.0.0/16: remove it")
			},
			want: v1alpha1.ReasonNotSaved,
			message: "cannot save changes to Kea's configuration file: config-write would empty option 43 in subnet 10.64.0.0/16: remove it; " +
				"to stop saving, set hosts.persist to Never; reservations and subnets keep working, and are restored after a restart of Kea",
		},
		"TheWorstFirst": {
			reason: "A server error hides less severe problems.",
			change: func(st *servers.ServerStatus) {
				st.State = servers.Down
				st.Err = errors.New("bad")
				st.SaveErr = errors.New("worse")
				st.MissingHooks = []string{"libdhcp_lease_cmds.so"}
			},
			want:    v1alpha1.ReasonUnexpectedAnswer,
			message: "bad",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			st := servers.ServerStatus{Name: "kea1", State: servers.Up}
			tc.change(&st)
			got := statusOf(kea.DHCPv4, []servers.ServerStatus{st})
			c := got.ready
			if c.Type != xpv2.TypeReady ||
				c.Status != corev1.ConditionFalse ||
				c.Reason != tc.want ||
				c.Message != "server kea1: "+tc.message {
				t.Errorf("%s\n%s=%s %s %q", tc.reason, c.Type, c.Status, c.Reason, c.Message)
			}
			if message := got.servers[0].Message; message != tc.message {
				t.Errorf("%s\nthe server's message is %q", tc.reason, message)
			}
		})
	}
}

// secretError returns the error that Resolve reports for a missing Secret.
func secretError() error {
	cfg, _ := connection.Resolve(specOf("ns"), "", nil)
	return cfg.Servers[0].Err
}

// TestStatusOf checks how the states of the servers determine the Ready and Healthy conditions.
func TestStatusOf(t *testing.T) {
	t.Parallel()
	since := time.Date(2026, 1, 2, 4, 4, 5, 999, time.FixedZone("", 3600))
	const text = "2026-01-02T03:04:05Z"
	server := func(name string, state servers.Health, err error) servers.ServerStatus {
		return servers.ServerStatus{Name: name, State: state, Since: since, Err: err}
	}
	with := func(st servers.ServerStatus, change func(*servers.ServerStatus)) servers.ServerStatus {
		change(&st)
		return st
	}
	unsaved := func(st *servers.ServerStatus) { st.SaveErr = errors.New("no") }
	subnetless := func(st *servers.ServerStatus) { st.SubnetsErr = servers.ErrSubnetsLost }
	const notSavedText = "cannot save changes to Kea's configuration file: no; to stop saving, set hosts.persist to Never; reservations and subnets keep working, and are restored after a restart of Kea"
	down := &kea.UnreachableError{Reason: "down"}
	fine := server("kea1", servers.Up, nil)
	const downText = "cannot reach Kea: down"
	type condition struct {
		status  corev1.ConditionStatus
		reason  xpv2.ConditionReason
		message string
	}
	ready := condition{corev1.ConditionTrue, v1alpha1.ReasonProbeSucceeded, ""}
	healthy := condition{corev1.ConditionTrue, v1alpha1.ReasonAllServersServe, ""}
	no := func(reason xpv2.ConditionReason, message string) condition {
		return condition{corev1.ConditionFalse, reason, message}
	}
	cases := map[string]struct {
		reason   string
		statuses []servers.ServerStatus
		ready    condition
		healthy  condition
		serving  string
	}{
		"One": {
			reason:   "One working server makes the configuration Ready and Healthy.",
			statuses: []servers.ServerStatus{fine},
			ready:    ready,
			healthy:  healthy,
			serving:  "1/1",
		},
		"Two": {
			reason:   "Two working servers make the configuration Ready and Healthy.",
			statuses: []servers.ServerStatus{fine, server("kea2", servers.Up, nil)},
			ready:    ready,
			healthy:  healthy,
			serving:  "2/2",
		},
		"Warnings": {
			reason:   "Warnings do not affect Ready or Healthy.",
			statuses: []servers.ServerStatus{with(fine, func(st *servers.ServerStatus) { st.Warnings = []string{"a", "b"} })},
			ready:    ready,
			healthy:  healthy,
			serving:  "1/1",
		},
		"OneDown": {
			reason:   "One server is enough to be Ready.",
			statuses: []servers.ServerStatus{server("kea1", servers.Down, down), server("kea2", servers.Up, nil)},
			ready:    ready,
			healthy:  no(v1alpha1.ReasonServersNotServing, "server kea1 is Down since "+text+": "+downText),
			serving:  "1/2",
		},
		"Returning": {
			reason:   "A Returning server does not count as serving.",
			statuses: []servers.ServerStatus{fine, server("kea2", servers.Returning, down)},
			ready:    ready,
			healthy:  no(v1alpha1.ReasonServersNotServing, "server kea2 is Returning since "+text+": "+downText),
			serving:  "1/2",
		},
		"Unprobed": {
			reason:   "A server that has never answered does not count as serving.",
			statuses: []servers.ServerStatus{fine, {Name: "kea2"}},
			ready:    ready,
			healthy:  no(v1alpha1.ReasonServersNotServing, "server kea2: the server has not answered yet: check that kea-dhcp4 is running and not overloaded"),
			serving:  "1/2",
		},
		"OnlyDown": {
			reason:   "The configuration is not Ready if no server is serving.",
			statuses: []servers.ServerStatus{server("kea1", servers.Down, down)},
			ready:    no(v1alpha1.ReasonUnreachable, "server kea1: "+downText),
			healthy:  no(v1alpha1.ReasonServersNotServing, "server kea1 is Down since "+text+": "+downText),
			serving:  "0/1",
		},
		"AllDown": {
			reason:   "The message names each server, and the first server determines the reason.",
			statuses: []servers.ServerStatus{server("kea1", servers.Down, snapshot.ErrNoDatabase), server("kea2", servers.Down, down)},
			ready:    no(v1alpha1.ReasonNoHostDatabase, "server kea1: "+snapshot.ErrNoDatabase.Error()+"; server kea2: "+downText),
			healthy:  no(v1alpha1.ReasonServersNotServing, "server kea1 is Down since "+text+": "+snapshot.ErrNoDatabase.Error()+"; server kea2 is Down since "+text+": "+downText),
			serving:  "0/2",
		},
		"OnlyUnsaved": {
			reason:   "The configuration is not Ready if its only server cannot save changes.",
			statuses: []servers.ServerStatus{with(fine, unsaved)},
			ready:    no(v1alpha1.ReasonNotSaved, "server kea1: "+notSavedText),
			healthy:  no(v1alpha1.ReasonNotSaved, "server kea1: "+notSavedText),
			serving:  "1/1",
		},
		"OneUnsaved": {
			reason:   "The configuration is Ready but not Healthy if one of two servers cannot save changes.",
			statuses: []servers.ServerStatus{with(fine, unsaved), server("kea2", servers.Up, nil)},
			ready:    ready,
			healthy:  no(v1alpha1.ReasonNotSaved, "server kea1: "+notSavedText),
			serving:  "2/2",
		},
		"AllWithProblems": {
			reason:   "The configuration is not Ready if every server has a problem.",
			statuses: []servers.ServerStatus{with(fine, subnetless), with(server("kea2", servers.Up, nil), unsaved)},
			ready:    no(v1alpha1.ReasonNoSubnets, "server kea1: "+servers.ErrSubnetsLost.Error()+"; server kea2: "+notSavedText),
			healthy:  no(v1alpha1.ReasonNoSubnets, "server kea1: "+servers.ErrSubnetsLost.Error()+"; server kea2: "+notSavedText),
			serving:  "1/2",
		},
		"DownAndUnsaved": {
			reason:   "Ready reports the problem of the serving server, not of the server that is down.",
			statuses: []servers.ServerStatus{server("kea1", servers.Down, down), with(server("kea2", servers.Up, nil), unsaved)},
			ready:    no(v1alpha1.ReasonNotSaved, "server kea2: "+notSavedText),
			healthy:  no(v1alpha1.ReasonServersNotServing, "server kea1 is Down since "+text+": "+downText+"; server kea2: "+notSavedText),
			serving:  "1/2",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := statusOf(kea.DHCPv4, tc.statuses)
			for _, c := range []struct {
				of   xpv2.ConditionType
				got  xpv2.Condition
				want condition
			}{{xpv2.TypeReady, got.ready, tc.ready}, {v1alpha1.TypeHealthy, got.healthy, tc.healthy}} {
				if diff := cmp.Diff(c.want, condition{c.got.Status, c.got.Reason, c.got.Message}, cmp.AllowUnexported(condition{})); diff != "" || c.got.Type != c.of {
					t.Errorf("%s\n%s: -want +got:\n%s", tc.reason, c.got.Type, diff)
				}
			}
			if got.serving != tc.serving {
				t.Errorf("%s\n%s serve, want %s", tc.reason, got.serving, tc.serving)
			}
		})
	}
}

// TestSecretErrors checks that a server with an unusable Secret reports the error, and still counts as
// serving if it is up.
func TestSecretErrors(t *testing.T) {
	t.Parallel()
	const text = "cannot get Secret ns/login: not found: create the Secret, or correct the reference"
	down := &kea.UnreachableError{Reason: "down"}
	cases := map[string]struct {
		reason           string
		kept             bool
		serverStatus     servers.ServerStatus
		message, serving string
		healthy          xpv2.ConditionReason
	}{
		"Serves": {
			reason:       "A server whose Secret is missing keeps serving with its previous credentials.",
			kept:         true,
			serverStatus: servers.ServerStatus{State: servers.Up},
			message:      text + "; " + stillUsed,
			serving:      "2/2",
			healthy:      v1alpha1.ReasonSecretUnusable,
		},
		"Down": {
			reason:       "A server that is down and whose Secret is missing reports both errors.",
			kept:         true,
			serverStatus: servers.ServerStatus{State: servers.Down, Err: down},
			message:      text + "; " + stillUsed + "; " + down.Error(),
			serving:      "1/2",
			healthy:      v1alpha1.ReasonServersNotServing,
		},
		"HadNone": {
			reason:       "A server that is down because its Secret is missing reports the error once.",
			serverStatus: servers.ServerStatus{State: servers.Down, Err: secretError()},
			message:      text,
			serving:      "1/2",
			healthy:      v1alpha1.ReasonServersNotServing,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tc.serverStatus.Name = "kea2"
			statuses := []servers.ServerStatus{{Name: "kea1", State: servers.Up}, tc.serverStatus}
			addSecretErrors(statuses, []servers.ServerConfig{{Name: "kea1"}, {Name: "kea2", Err: lostSecret(tc.kept)}})
			got := statusOf(kea.DHCPv4, statuses)
			if got.ready.Status != corev1.ConditionTrue ||
				got.healthy.Reason != tc.healthy ||
				got.serving != tc.serving ||
				got.servers[1].Message != tc.message {
				t.Errorf("%s\nReady is %s, Healthy %s, %s serve, and the server says %q",
					tc.reason, got.ready.Status, got.healthy.Reason, got.serving, got.servers[1].Message)
			}
		})
	}
}

// lostSecret returns the error that Sets.Resolve reports for a missing Secret. kept means that the
// previous credentials are still in use.
func lostSecret(kept bool) error {
	secret, _ := errors.AsType[*connection.SecretError](secretError())
	secret.Kept = kept
	return secret
}

// TestAddProblem checks that Ready reports that existing resources keep working only if a server is
// usable.
func TestAddProblem(t *testing.T) {
	t.Parallel()
	const secret = "cannot get Secret ns/login: not found: create the Secret, or correct the reference"
	refused := &kea.UnauthorizedError{Command: "status-get", Status: 401}
	cases := map[string]struct {
		reason       string
		serverStatus servers.ServerStatus
		err          error
		why          xpv2.ConditionReason
		want         string
	}{
		"Serves": {
			reason:       "If only the Secret is missing, Ready reports that existing resources keep working.",
			serverStatus: servers.ServerStatus{State: servers.Up},
			err:          lostSecret(true),
			why:          v1alpha1.ReasonSecretUnusable,
			want:         secret + setContinues,
		},
		"PasswordChanged": {
			reason:       "If Kea rejects the previous password, Ready reports both the missing Secret and the rejection.",
			serverStatus: servers.ServerStatus{State: servers.Down, Err: refused},
			err:          lostSecret(true),
			why:          v1alpha1.ReasonSecretUnusable,
			want:         "server kea1: " + secret + "; " + stillUsed + "; " + refused.Error(),
		},
		"Moved": {
			reason:       "If the previous credentials were not kept, Ready reports only the missing Secret.",
			serverStatus: servers.ServerStatus{State: servers.Down, Err: lostSecret(false)},
			err:          lostSecret(false),
			why:          v1alpha1.ReasonSecretUnusable,
			want:         "server kea1: " + secret,
		},
		"NoPermission": {
			reason:       "A missing permission is reported before the servers' errors.",
			serverStatus: servers.ServerStatus{State: servers.Down, Err: refused},
			err:          errors.New("no permission"),
			why:          v1alpha1.ReasonNoPermission,
			want:         "no permission; server kea1: " + refused.Error(),
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tc.serverStatus.Name = "kea1"
			statuses := []servers.ServerStatus{tc.serverStatus}
			addSecretErrors(statuses, []servers.ServerConfig{{Name: "kea1", Err: tc.err}})
			got := statusOf(kea.DHCPv4, statuses)
			got.addProblem(tc.why, tc.err, isUsable(tc.serverStatus))
			if got.ready.Status != corev1.ConditionFalse || got.ready.Reason != tc.why || got.ready.Message != tc.want {
				t.Errorf("%s\nReady is %s %s %q, want %q", tc.reason, got.ready.Status, got.ready.Reason, got.ready.Message, tc.want)
			}
		})
	}
}

// TestServerStatus checks the fields of a server's status. lastRead is omitted for a serving server,
// because the value changes constantly.
func TestServerStatus(t *testing.T) {
	t.Parallel()
	since := time.Date(2026, 1, 2, 3, 4, 5, 999, time.UTC)
	read := time.Date(2026, 1, 2, 3, 4, 0, 999, time.UTC)
	got := statusOf(kea.DHCPv4, []servers.ServerStatus{{
		Name:     "kea1",
		State:    servers.Up,
		Since:    since,
		Version:  "3.0.3",
		Storage:  kea.TargetDatabase,
		HAState:  "hot-standby",
		Warnings: []string{"a", "b"},
		HA: []kea.HAStatus{
			{Mode: "hot-standby", ServerName: "hub1", Role: "primary", State: "hot-standby", PeerName: "branch1", PeerState: "hot-standby"},
			{Mode: "hot-standby", ServerName: "hub2", Role: "standby", State: "partner-down", PeerName: "branch2", PeerInterrupted: true},
		},
		LastRead:     read,
		Reservations: 312,
	}, {
		Name:     "kea2",
		State:    servers.Down,
		Since:    since,
		Err:      errors.New("down"),
		LastRead: read,
	}, {
		Name: "kea3",
	}}).servers
	want := []v1alpha1.ServerStatus{{
		Name:     "kea1",
		State:    v1alpha1.ServerUp,
		Since:    &metav1.Time{Time: since.Truncate(time.Second)},
		Version:  "3.0.3",
		Storage:  v1alpha1.HostStorageDatabase,
		HAState:  "hot-standby",
		Warnings: []string{"a", "b"},
		HA: []v1alpha1.HAStatus{
			{Mode: "hot-standby", ServerName: "hub1", Role: "primary", State: "hot-standby", PeerName: "branch1", PeerState: "hot-standby"},
			{Mode: "hot-standby", ServerName: "hub2", Role: "standby", State: "partner-down", PeerName: "branch2"},
		},
		Reservations: new(int64(312)),
	}, {
		Name:         "kea2",
		State:        v1alpha1.ServerDown,
		Since:        &metav1.Time{Time: since.Truncate(time.Second)},
		Message:      "down",
		Reservations: new(int64(0)),
		LastRead:     &metav1.Time{Time: read.Truncate(time.Second)},
	}, {
		Name:    "kea3",
		Message: "the server has not answered yet: check that kea-dhcp4 is running and not overloaded",
	}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

// TestUntilReport checks that a server that never answers delays the status only briefly, provided that
// another server is usable.
func TestUntilReport(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	server := func(state servers.Health, ago time.Duration) servers.ServerStatus {
		return servers.ServerStatus{State: state, Since: now.Add(-ago)}
	}
	cases := map[string]struct {
		reason    string
		statuses  []servers.ServerStatus
		wait      time.Duration
		anyUsable bool
	}{
		"None": {reason: "The status is not reported early while no server has answered.", statuses: []servers.ServerStatus{{}, {}}},
		"OneDown": {
			reason:   "The status is not reported early while one server is down and the other has not answered.",
			statuses: []servers.ServerStatus{server(servers.Down, time.Hour), {}},
		},
		"JustNow": {
			reason:    "After the first server starts serving, the status waits briefly for the other server.",
			statuses:  []servers.ServerStatus{{}, server(servers.Up, time.Second)},
			wait:      unprobedDelay - time.Second,
			anyUsable: true,
		},
		"LongAgo": {
			reason:    "A new server that hangs does not delay the status if another server has been serving for long.",
			statuses:  []servers.ServerStatus{server(servers.Up, time.Second), server(servers.Up, time.Hour), {}},
			anyUsable: true,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			wait, anyUsable := untilReport(tc.statuses, now)
			wrongWait := anyUsable && wait != tc.wait
			if anyUsable != tc.anyUsable || wrongWait {
				t.Errorf("%s\nthe status waits for %s, a server is usable: %t", tc.reason, wait, anyUsable)
			}
		})
	}
}

// TestWarnOfPlainLogins checks that an unencrypted password is added to its server's other warnings.
func TestWarnOfPlainLogins(t *testing.T) {
	t.Parallel()
	spec := &v1alpha1.ProviderConfigSpec{
		Servers:     []v1alpha1.Server{{Name: "a", URL: "http://a.example.com:8000"}, {Name: "b", URL: "https://b.example.com:8000"}},
		Credentials: v1alpha1.Credentials{Source: xpv2.CredentialsSourceSecret, SecretRef: &v1alpha1.SecretReference{Name: "login"}},
	}
	servers := []v1alpha1.ServerStatus{{Name: "a", Warnings: []string{"other"}}, {Name: "b"}}
	warnOfPlainLogins(connection.DialSettings{}, spec, servers)
	want := []v1alpha1.ServerStatus{{Name: "a", Warnings: []string{"other", plainLogin}}, {Name: "b"}}
	if diff := cmp.Diff(want, servers); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

// TestAsReported checks that a restart of the provider is not reported as a change of a server's state.
func TestAsReported(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	earlier := now.Add(-time.Hour)
	found := func(state servers.Health) servers.ServerStatus {
		return servers.ServerStatus{Name: "kea1", State: state, Since: now, Initial: true}
	}
	was := func(state v1alpha1.ServerHealth, since time.Time) []v1alpha1.ServerStatus {
		return []v1alpha1.ServerStatus{{Name: "kea2"}, {Name: "kea1", State: state, Since: &metav1.Time{Time: since}}}
	}
	unprobed := servers.ServerStatus{Name: "kea1", Initial: true}
	seen := func(state servers.Health) servers.ServerStatus {
		return servers.ServerStatus{Name: "kea1", State: state, Since: now}
	}
	cases := map[string]struct {
		reason   string
		found    servers.ServerStatus
		reported []v1alpha1.ServerStatus
		state    servers.Health
		since    time.Time
	}{
		"Up":            {"A server that is still up after a provider restart keeps its since time.", found(servers.Up), was(v1alpha1.ServerUp, earlier), servers.Up, earlier},
		"Down":          {"A server that is still down after a provider restart keeps its since time.", found(servers.Down), was(v1alpha1.ServerDown, earlier), servers.Down, earlier},
		"Returns":       {"A server that was Down and is Returning after a provider restart keeps its since time.", found(servers.Returning), was(v1alpha1.ServerDown, earlier), servers.Returning, earlier},
		"DownAgain":     {"A server that was Returning and is Down after a provider restart keeps its since time.", found(servers.Down), was(v1alpha1.ServerReturning, earlier), servers.Down, earlier},
		"Ceased":        {"A server that went down during a provider restart gets a new since time.", found(servers.Down), was(v1alpha1.ServerUp, earlier), servers.Down, now},
		"Began":         {"A server that came up during a provider restart gets a new since time.", found(servers.Up), was(v1alpha1.ServerDown, earlier), servers.Up, now},
		"Changed":       {"A server whose state changed after the provider started gets a new since time.", seen(servers.Up), was(v1alpha1.ServerUp, earlier), servers.Up, now},
		"HangsAsBefore": {"A server that was Down and has not answered since the provider started stays Down.", unprobed, was(v1alpha1.ServerDown, earlier), servers.Down, earlier},
		"Hangs":         {"A server that was Up and has not answered since the provider started has no state yet.", unprobed, was(v1alpha1.ServerUp, earlier), "", time.Time{}},
		"New":           {"A server without a previous status gets a new since time.", found(servers.Up), nil, servers.Up, now},
		"Unknown":       {"A server whose previous status has no since time gets a new since time.", found(servers.Up), []v1alpha1.ServerStatus{{Name: "kea1", State: v1alpha1.ServerUp}}, servers.Up, now},
		"Future":        {"A previous since time in the future is ignored.", found(servers.Up), was(v1alpha1.ServerUp, now.Add(time.Hour)), servers.Up, now},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			statuses := []servers.ServerStatus{tc.found}
			got := asReported(statuses, tc.reported)[0]
			if got.State != tc.state || !got.Since.Equal(tc.since) {
				t.Errorf("%s\nit is %q since %s, want %q since %s", tc.reason, got.State, got.Since, tc.state, tc.since)
			}
			if diff := cmp.Diff(tc.found, statuses[0]); diff != "" {
				t.Errorf("the server statuses have changed: -before, +after:\n%s", diff)
			}
		})
	}
}

// TestKeepLastKnown checks that the status keeps the last known details of a server that has not answered
// since the provider started.
func TestKeepLastKnown(t *testing.T) {
	t.Parallel()
	known := v1alpha1.ServerStatus{
		Name:         "kea1",
		State:        v1alpha1.ServerDown,
		Message:      "down",
		Version:      "3.0.3",
		Storage:      v1alpha1.HostStorageMemory,
		HAState:      "hot-standby",
		HA:           []v1alpha1.HAStatus{{Mode: "hot-standby"}},
		Reservations: new(int64(7)),
		LastRead:     &metav1.Time{Time: time.Unix(1, 0)},
	}
	fresh := v1alpha1.ServerStatus{Name: "kea1", State: v1alpha1.ServerDown, Message: "down"}
	cases := map[string]struct {
		reason       string
		serverStatus servers.ServerStatus
		want         v1alpha1.ServerStatus
	}{
		"Down":     {"A server that has not answered since the provider started keeps its last known details.", servers.ServerStatus{Initial: true}, known},
		"Answered": {"A server that has answered does not keep its last known details.", servers.ServerStatus{Initial: true, Version: "3.0.3"}, fresh},
		"Added":    {"A server whose URL changed does not keep its last known details.", servers.ServerStatus{}, fresh},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := []v1alpha1.ServerStatus{fresh}
			keepLastKnown(got, []servers.ServerStatus{tc.serverStatus}, []v1alpha1.ServerStatus{known})
			if diff := cmp.Diff(tc.want, got[0]); diff != "" {
				t.Errorf("%s\n-want +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestLastKnown(t *testing.T) {
	t.Parallel()
	spec := &v1alpha1.ProviderConfigSpec{Servers: []v1alpha1.Server{{Name: "kea1"}, {Name: "kea3"}}}
	got := lastKnown(spec, []v1alpha1.ServerStatus{
		{
			Name:     "kea1",
			Version:  "3.0.3",
			State:    v1alpha1.ServerDown,
			Since:    &metav1.Time{},
			Message:  "down",
			Warnings: []string{"a"},
		}, {Name: "kea2", Version: "3.0.2"},
	})
	if diff := cmp.Diff([]v1alpha1.ServerStatus{{Name: "kea1", Version: "3.0.3", Warnings: []string{"a"}}}, got); diff != "" {
		t.Errorf("What is known of the servers there still are stays, what was wrong does not: -want +got:\n%s", diff)
	}
}

func TestAccessNotice(t *testing.T) {
	restricted := &v1alpha1.ClusterProviderConfig{Spec: v1alpha1.ClusterProviderConfigSpec{Access: []v1alpha1.Access{{}}}}
	unreachable, _ := notReady(v1alpha1.ReasonUnreachable, "no answer")
	cases := map[string]struct {
		pc    config
		ready xpv2.Condition
		want  string
	}{
		"Unrestricted": {&v1alpha1.ClusterProviderConfig{}, xpv2.Available(), connection.UnrestrictedAccess.String()},
		"NotReady":     {&v1alpha1.ClusterProviderConfig{}, unreachable, "no answer"},
		"Restricted":   {restricted, xpv2.Available(), ""},
		"Namespaced":   {&v1alpha1.ProviderConfig{}, xpv2.Available(), ""},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.ready.WithMessage(tc.want), withAccessNotice(tc.ready, tc.pc)); diff != "" {
				t.Errorf("Ready: -want, +got:\n%s", diff)
			}
		})
	}
}

func TestCommandsEndTheirLines(t *testing.T) {
	t.Parallel()
	takeover := kea.ManualCommand{Name: "ha-maintenance-start"}.Shell()
	enable := kea.ManualCommand{Name: "dhcp-enable"}.Shell()
	got := statusOf(kea.DHCPv4, []servers.ServerStatus{
		{Name: "kea1", State: servers.Up, Problems: []string{"enable: " + enable, "take over: " + takeover}},
		{Name: "kea2", State: servers.Down, Err: errors.New("down")},
	})
	want := []string{"server kea1: enable: " + enable, "take over: " + takeover, "server kea2: down"}
	if diff := cmp.Diff(want, strings.Split(got.healthy.Message, "\n")); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
