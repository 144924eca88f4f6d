// SPDX-License-Identifier: Apache-2.0

package providerconfig

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// storageNames maps Kea's operation-target values to their names in the API.
var storageNames = map[kea.OperationTarget]v1alpha1.HostStorage{
	kea.TargetMemory:   v1alpha1.HostStorageMemory,
	kea.TargetDatabase: v1alpha1.HostStorageDatabase,
}

// hookUses describes the consequence of each missing hook library.
var hookUses = map[string]string{
	"libdhcp_subnet_cmds.so": "reservations that name their subnet by prefix wait, but reservations with a subnetId work",
	"libdhcp_lease_cmds.so":  "reservations without an ipAddress wait, but reservations with an ipAddress work",
}

// status is the reported part of a provider configuration's status.
type status struct {
	ready, healthy xpv2.Condition
	servers        []v1alpha1.ServerStatus
	serving        string
}

// problem is a problem with a server. There is none if message is empty.
type problem struct {
	server  string
	usable  bool
	state   servers.Health
	since   time.Time
	reason  xpv2.ConditionReason
	message string
}

// statusOf derives the status of a provider configuration from the statuses of all its servers.
func statusOf(family kea.Family, statuses []servers.ServerStatus) status {
	var (
		// Ready reports the problems that hinder the provider. Healthy also reports those that only hinder clients.
		forReady, forHealthy []problem
		usable, serving      int
		out                  status
	)
	for _, st := range statuses {
		p := problemOf(family, st)
		if p.message != "" {
			forReady = append(forReady, p)
		}
		if p.usable && len(st.Problems) > 0 {
			texts := strings.TrimSuffix(strings.Join(st.Problems, "; ")+"; "+p.message, "; ")
			p.reason = v1alpha1.ReasonServersNotServing
			p.message = kea.BreakAfterCommands(kea.Printable(texts))
		}
		if p.message != "" {
			forHealthy = append(forHealthy, p)
		}
		out.servers = append(out.servers, serverStatus(st, p.message))
		if p.usable {
			usable++
		}
		if st.Serves() {
			serving++
		}
	}
	out.serving = servingText(serving, len(statuses))
	anyWithoutProblem := len(forReady) < len(statuses)
	out.ready = readyOf(forReady, usable, anyWithoutProblem)
	out.healthy = healthyOf(forHealthy)
	return out
}

func servingText(serving, of int) string { return fmt.Sprintf("%d/%d", serving, of) }

// readyOf returns the Ready condition. It is True if at least one server has no problem. Otherwise
// the message lists the problems of the usable servers, or of all servers if none is usable.
func readyOf(problems []problem, usable int, anyWithoutProblem bool) xpv2.Condition {
	if anyWithoutProblem {
		c := xpv2.Available()
		c.Reason = v1alpha1.ReasonProbeSucceeded
		return c
	}
	c := xpv2.Unavailable()
	var texts []string
	for _, p := range problems {
		if usable > 0 && !p.usable {
			continue
		}
		if len(texts) == 0 {
			c.Reason = p.reason
		}
		texts = append(texts, fmt.Sprintf("server %s: %s", p.server, p.message))
	}
	return c.WithMessage(strings.Join(texts, "; "))
}

// withAccessNotice returns the Ready condition of a provider configuration. If a ClusterProviderConfig
// is ready and has no spec.access, the message describes what every namespace may do.
func withAccessNotice(ready xpv2.Condition, pc config) xpv2.Condition {
	if ready.Status != corev1.ConditionTrue {
		return ready
	}
	if c, ok := pc.(*v1alpha1.ClusterProviderConfig); ok && len(c.Spec.Access) == 0 {
		return ready.WithMessage(connection.UnrestrictedAccess.String())
	}
	return ready
}

// healthyOf returns the Healthy condition: True if there are no problems.
func healthyOf(problems []problem) xpv2.Condition {
	if len(problems) == 0 {
		return healthy(corev1.ConditionTrue, v1alpha1.ReasonAllServersServe, "")
	}
	reason := problems[0].reason
	texts := make([]string, 0, len(problems))
	for _, p := range problems {
		if !p.usable {
			reason = v1alpha1.ReasonServersNotServing
		}
		texts = append(texts, fmt.Sprintf("server %s%s: %s", p.server, p.sinceText(), p.message))
	}
	return healthy(corev1.ConditionFalse, reason, kea.BreakAfterCommands(strings.Join(texts, "; ")))
}

func healthy(s corev1.ConditionStatus, reason xpv2.ConditionReason, message string) xpv2.Condition {
	return xpv2.Condition{Type: v1alpha1.TypeHealthy, Status: s, LastTransitionTime: metav1.Now(), Reason: reason, Message: message}
}

// sinceText describes since when a server is unusable. It returns "" if the server is usable or the
// time is unknown.
func (p *problem) sinceText() string {
	if p.usable || p.since.IsZero() {
		return ""
	}
	return fmt.Sprintf(" is %s since %s", p.state, p.since.UTC().Format(time.RFC3339))
}

// serverStatus returns the status of a server.
func serverStatus(st servers.ServerStatus, message string) v1alpha1.ServerStatus {
	out := v1alpha1.ServerStatus{
		Name:     st.Name,
		State:    v1alpha1.ServerHealth(st.State),
		Version:  st.Version,
		Storage:  storageNames[st.Storage],
		HAState:  st.HAState,
		Message:  message,
		Warnings: st.Warnings,
	}
	if !st.Since.IsZero() {
		// The API server stores whole seconds, so a fraction would look like a change every time.
		out.Since = &metav1.Time{Time: st.Since.Truncate(time.Second)}
	}
	if !st.LastRead.IsZero() {
		out.Reservations = new(int64(st.Reservations))
		if !isUsable(st) {
			out.LastRead = &metav1.Time{Time: st.LastRead.Truncate(time.Second)}
		}
	}
	if st.SnapshotInterval > 0 {
		out.SnapshotInterval = &metav1.Duration{Duration: st.SnapshotInterval}
	}
	for _, h := range st.HA {
		out.HA = append(out.HA, v1alpha1.HAStatus{
			Mode:       h.Mode,
			ServerName: h.ServerName,
			Role:       h.Role,
			State:      h.State,
			PeerName:   h.PeerName,
			PeerState:  h.PeerState,
		})
	}
	return out
}

// plainLogin is the warning for a server that receives the password unencrypted.
var plainLogin = findings.PlainPassword.String()

// warnOfPlainLogins adds plainLogin to the warnings of the servers that it applies to.
func warnOfPlainLogins(network connection.DialSettings, spec *v1alpha1.ProviderConfigSpec, servers []v1alpha1.ServerStatus) {
	for i := range spec.Servers {
		if s := statusNamed(servers, spec.Servers[i].Name); s != nil && network.SendsPasswordInClear(spec, &spec.Servers[i]) {
			s.Warnings = append(slices.Clone(s.Warnings), plainLogin)
		}
	}
}

// keepFileWarning keeps the warning about adopted reservations that an earlier provider process has reported.
// Only the next restart of Kea shows whether its configuration file still contains the reservations.
func keepFileWarning(family kea.Family, servers []v1alpha1.ServerStatus, statuses []servers.ServerStatus, reported []v1alpha1.ServerStatus) {
	warning := findings.ReservationsReturn(family)
	for i := range servers {
		s := &servers[i]
		last := statusNamed(reported, s.Name)
		if last == nil || statuses[i].Restarts > 0 {
			continue
		}
		if slices.Contains(last.Warnings, warning) && !slices.Contains(s.Warnings, warning) {
			s.Warnings = append(slices.Clone(s.Warnings), warning)
		}
	}
}

// isUsable reports whether a server is usable.
func isUsable(st servers.ServerStatus) bool { return st.State == servers.Up }

// stillUsed is added to the error of a Secret whose former content is still in use.
const stillUsed = "the provider keeps using the previous credentials; to revoke them, change them in Kea"

// addSecretErrors adds Secret errors to the server statuses. A server with such an error may still
// serve with former Secrets.
func addSecretErrors(statuses []servers.ServerStatus, configured []servers.ServerConfig) {
	var secret *connection.SecretError
	for _, s := range configured {
		i := slices.IndexFunc(statuses, func(st servers.ServerStatus) bool { return st.Name == s.Name })
		if i < 0 || !errors.As(s.Err, &secret) {
			continue
		}
		if _, alreadyReported := errors.AsType[*connection.SecretError](statuses[i].Err); alreadyReported {
			continue
		}
		if secret.Kept {
			s.Err = fmt.Errorf("%w; %s", s.Err, stillUsed)
		}
		if statuses[i].Err != nil {
			s.Err = fmt.Errorf("%w; %w", s.Err, statuses[i].Err)
		}
		statuses[i].Err = s.Err
	}
}

// unprobedDelay is how long the status waits for the other servers once the first server is usable,
// so that a server that hangs cannot delay the status indefinitely.
const unprobedDelay = 5 * time.Second

// untilReport returns the remainder of unprobedDelay, and whether any server is usable.
func untilReport(statuses []servers.ServerStatus, now time.Time) (time.Duration, bool) {
	var first time.Time
	found := false
	for _, st := range statuses {
		if !isUsable(st) {
			continue
		}
		if !found || st.Since.Before(first) {
			first = st.Since
			found = true
		}
	}
	return max(0, first.Add(unprobedDelay).Sub(now)), found
}

// problemOf returns the worst problem of a server.
func problemOf(family kea.Family, st servers.ServerStatus) problem {
	p := problem{server: st.Name, usable: isUsable(st), state: st.State, since: st.Since}
	p.reason, p.message = reasonAndMessage(family, st, p.usable)
	p.message = kea.Printable(p.message)
	return p
}

// reasonAndMessage returns the worst problem of a server; "" if there is none.
func reasonAndMessage(family kea.Family, st servers.ServerStatus, usable bool) (xpv2.ConditionReason, string) {
	if st.Err != nil {
		return cmp.Or(connection.ReasonOf(st.Err), v1alpha1.ReasonUnexpectedAnswer), connection.ErrorWithURL(st).Error()
	}
	if !usable {
		return v1alpha1.ReasonUnreachable, "the server has not answered yet: check that " + family.Daemon() + " is running and not overloaded"
	}
	if len(st.MissingHooks) > 0 {
		texts := make([]string, 0, len(st.MissingHooks))
		for _, h := range st.MissingHooks {
			uses := hookUses[h]
			if family == kea.DHCPv6 {
				uses = strings.ReplaceAll(uses, "an ipAddress", "ipAddresses")
			}
			texts = append(texts, fmt.Sprintf("%s is not loaded: %s; until then %s", h, family.LoadHook(h, st.Version), uses))
		}
		return v1alpha1.ReasonHookMissing, strings.Join(texts, "; ")
	}
	if st.SubnetsErr != nil {
		return v1alpha1.ReasonNoSubnets, st.SubnetsErr.Error()
	}
	if st.LimitErr != nil {
		const effect = "the provider allocates no address, does not save Kea's file, and cannot check reservations against Kea's global settings"
		return v1alpha1.ReasonLimitExceeded, fmt.Sprintf("%v; until then %s", st.LimitErr, effect)
	}
	if st.SaveErr != nil {
		return v1alpha1.ReasonNotSaved, notSaved(family, st.SaveErr)
	}
	return "", ""
}

// notSaved returns the message for a failed save. It adds a remedy to a refusal, because Kea's text
// has none when the file is not writable.
func notSaved(family kea.Family, err error) string {
	if errors.Is(err, kea.ErrFileTruncated) {
		return "cannot save changes to Kea's configuration file: " + err.Error() // To stop saving would keep the damage.
	}
	var remedy string
	if rejected := (*kea.RejectedError)(nil); errors.As(err, &rejected) {
		remedy = "make the configuration file writable for " + family.Daemon() + "; "
	}
	field := "hosts.persist"
	if family == kea.DHCPv6 {
		field = "dhcp6.hosts.persist"
	}
	return fmt.Sprintf("cannot save changes to Kea's configuration file: %s; %sto stop saving, set %s to Never; "+
		"reservations and subnets keep working, and are restored after a restart of Kea", err, remedy, field)
}

// setContinues is added to the error of a configuration whose set is still running.
const setContinues = "; until then, existing resources keep working but nothing new is created in Kea"

// addProblem reports the error that keeps a running set from creating anything. If no server is
// usable, the message also contains the servers' problems, which already include Secret errors.
func (s *status) addProblem(reason xpv2.ConditionReason, err error, serving bool) {
	switch {
	case serving:
		s.ready, s.healthy = notReady(reason, err.Error()+setContinues)
	case reason != v1alpha1.ReasonSecretUnusable:
		s.ready, s.healthy = notReady(reason, err.Error()+"; "+s.ready.Message)
	}
}

// unusable returns the status of a configuration that has no running set.
func unusable(spec *v1alpha1.ProviderConfigSpec, reported []v1alpha1.ServerStatus, reason xpv2.ConditionReason, err error) status {
	ready, healthy := notReady(reason, err.Error())
	return status{
		ready:   ready,
		healthy: healthy,
		servers: lastKnown(spec, reported),
		serving: servingText(0, len(spec.Servers)),
	}
}

// notReady returns both conditions for a problem of the whole configuration.
func notReady(reason xpv2.ConditionReason, message string) (ready, unhealthy xpv2.Condition) {
	ready = xpv2.Unavailable()
	ready.Reason = reason
	return ready.WithMessage(message), healthy(corev1.ConditionFalse, reason, message)
}

// asReported returns server statuses in which State and Since carry over from the last reported
// status, so that a restart of the provider does not look like a change of a server.
func asReported(statuses []servers.ServerStatus, reported []v1alpha1.ServerStatus) []servers.ServerStatus {
	out := slices.Clone(statuses)
	for i := range out {
		st := &out[i]
		last := statusNamed(reported, st.Name)
		hasReportedState := last != nil && last.State != "" && last.Since != nil
		if !st.Initial || !hasReportedState {
			continue
		}
		isProbed := st.State != ""
		isUp := st.State == servers.Up
		wasUp := last.State == v1alpha1.ServerUp
		switch {
		case !isProbed && !wasUp:
			st.State = servers.Down
			st.Since = last.Since.Time
		case isProbed && isUp == wasUp && last.Since.Time.Before(st.Since):
			st.Since = last.Since.Time
		}
	}
	return out
}

// keepLastKnown copies details from the previous status for the servers that have not answered
// since the provider started.
func keepLastKnown(servers []v1alpha1.ServerStatus, statuses []servers.ServerStatus, reported []v1alpha1.ServerStatus) {
	for i := range servers {
		s := &servers[i]
		r := statusNamed(reported, s.Name)
		neverAnswered := statuses[i].Initial && statuses[i].Version == ""
		if r == nil || !neverAnswered {
			continue
		}
		s.Version = r.Version
		s.Storage = r.Storage
		s.HAState = r.HAState
		s.HA = r.HA
		s.Reservations = r.Reservations
		s.LastRead = r.LastRead
	}
}

// statusNamed returns the status of the named server, or nil.
func statusNamed(all []v1alpha1.ServerStatus, name string) *v1alpha1.ServerStatus {
	i := slices.IndexFunc(all, func(s v1alpha1.ServerStatus) bool { return s.Name == name })
	if i < 0 {
		return nil
	}
	return &all[i]
}

// lastKnown returns the last status of the servers that are still configured, without their state
// and problems.
func lastKnown(spec *v1alpha1.ProviderConfigSpec, servers []v1alpha1.ServerStatus) []v1alpha1.ServerStatus {
	var out []v1alpha1.ServerStatus
	for _, s := range servers {
		if slices.ContainsFunc(spec.Servers, func(c v1alpha1.Server) bool { return c.Name == s.Name }) {
			s.Message = ""
			s.State = ""
			s.Since = nil
			out = append(out, s)
		}
	}
	return out
}
