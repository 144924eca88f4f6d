// SPDX-License-Identifier: Apache-2.0

package connection

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"testing"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/types"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

// unavailable is a transport to an unreachable server.
type unavailable struct{}

// RoundTrip implements http.RoundTripper.
func (unavailable) RoundTrip(*http.Request) (*http.Response, error) {
	return nil, errors.New("no answer")
}

// TestKeptSecrets checks which credentials two servers use after their Secrets change or disappear.
// The first server uses the common credentials, and the second has its own.
func TestKeptSecrets(t *testing.T) {
	t.Parallel()
	const first, second = "provider:s3cret", "second:other"
	missing := func(name string) string {
		return "cannot get Secret ns/" + name + ": not found: create the Secret, or correct the reference"
	}
	cases := map[string]struct {
		reason string
		// insecure means that the configuration starts without a CA and skips certificate
		// verification.
		insecure bool
		change   func(*v1alpha1.ProviderConfigSpec, map[string]Secret)
		// uid is the provider configuration's UID after the change, or "" if it was not recreated.
		uid types.UID
		// want contains each server's credentials or error.
		want []string
		// err is the reason for rejecting new reservations, or "" if they are allowed.
		err string
	}{
		"Deleted": {
			reason: "If all Secrets are deleted, the servers keep their credentials and new reservations are rejected.",
			want:   []string{first, second},
			err:    missing("login"),
			change: func(_ *v1alpha1.ProviderConfigSpec, s map[string]Secret) { clear(s) },
		},
		"CommonDeleted": {
			reason: "If only the common Secret is deleted, its credentials are kept and new reservations are allowed.",
			want:   []string{first, second},
			change: func(_ *v1alpha1.ProviderConfigSpec, s map[string]Secret) { delete(s, "login") },
		},
		"OwnDeleted": {
			reason: "If only a server's own Secret is deleted, its credentials are kept and new reservations are allowed.",
			want:   []string{first, second},
			change: func(_ *v1alpha1.ProviderConfigSpec, s map[string]Secret) { delete(s, "login2") },
		},
		"CADeleted": {
			reason: "If the CA Secret of both servers is deleted, new reservations are rejected.",
			want:   []string{first, second},
			err:    missing("ca"),
			change: func(_ *v1alpha1.ProviderConfigSpec, s map[string]Secret) { delete(s, "ca") },
		},
		"CertificateSpoiled": {
			reason: "If the client certificate of both servers becomes invalid, new reservations are rejected.",
			want:   []string{first, second},
			err:    "cannot use the client certificate in Secret ns/client",
			change: func(_ *v1alpha1.ProviderConfigSpec, s map[string]Secret) { s["client"].Data["tls.key"] = []byte("x") },
		},
		"KeyEmptied": {
			reason: "The last valid credentials are kept if the username key is emptied.",
			want:   []string{first, second},
			change: func(_ *v1alpha1.ProviderConfigSpec, s map[string]Secret) { s["login"].Data["username"] = nil },
		},
		"Forbidden": {
			reason: "If reading the Secrets is forbidden, the servers keep their credentials and new reservations are rejected.",
			want:   []string{first, second},
			err:    "cannot get Secret ns/login: forbidden",
			change: func(_ *v1alpha1.ProviderConfigSpec, s map[string]Secret) {
				for name := range s {
					s[name] = Secret{Err: errors.New("forbidden")}
				}
			},
		},
		"ReferenceSpoiled": {
			reason: "The former credentials are dropped when the reference names another Secret.",
			want:   []string{missing("logni"), second},
			change: func(spec *v1alpha1.ProviderConfigSpec, _ map[string]Secret) {
				spec.Credentials.SecretRef.Name = "logni"
			},
		},
		"OtherRotated": {
			reason: "A rotated password is applied even if another server's Secret is deleted.",
			want:   []string{"provider:new", second},
			change: func(_ *v1alpha1.ProviderConfigSpec, s map[string]Secret) {
				delete(s, "login2")
				s["login"].Data["password"] = []byte("new")
			},
		},
		"CADeletedThenRotated": {
			reason: "A rotated password is applied even if the CA Secret is deleted.",
			want:   []string{"provider:new", second},
			err:    missing("ca"),
			change: func(_ *v1alpha1.ProviderConfigSpec, s map[string]Secret) {
				delete(s, "ca")
				s["login"].Data["password"] = []byte("new")
			},
		},
		"CredentialsNone": {
			reason: "Credentials source None is applied even if the CA Secret is deleted.",
			want:   []string{":", second},
			err:    missing("ca"),
			change: func(spec *v1alpha1.ProviderConfigSpec, s map[string]Secret) {
				delete(s, "login")
				delete(s, "ca")
				spec.Credentials = v1alpha1.Credentials{Source: xpv2.CredentialsSourceNone}
			},
		},
		"CANamed": {
			reason:   "Certificate verification is no longer skipped once the spec names a CA, even if its Secret is missing.",
			insecure: true,
			want:     []string{missing("ca"), missing("ca")},
			err:      missing("ca"),
			change: func(spec *v1alpha1.ProviderConfigSpec, s map[string]Secret) {
				delete(s, "ca")
				spec.TLS = specOf("ns").TLS
			},
		},
		"OtherOwner": {
			reason: "A recreated provider configuration does not inherit the credentials of its predecessor.",
			uid:    "other",
			want:   []string{missing("login"), missing("login2")},
			err:    missing("login"),
			change: func(_ *v1alpha1.ProviderConfigSpec, s map[string]Secret) { clear(s) },
		},
		"DeletionUndone": {
			reason: "A recreated provider configuration works if its Secrets exist.",
			uid:    "other",
			want:   []string{first, second},
			change: func(*v1alpha1.ProviderConfigSpec, map[string]Secret) {},
		},
		"SpecEdited": {
			reason: "A spec change is applied even while the Secrets are missing.",
			want:   []string{first + " in 7s", second + " in 7s"},
			err:    missing("login"),
			change: func(spec *v1alpha1.ProviderConfigSpec, s map[string]Secret) {
				clear(s)
				spec.Timeout.Duration = 7 * time.Second
			},
		},
		"ServerRemoved": {
			reason: "A server that is gone for good can be removed, so that deletions do not wait for it.",
			want:   []string{second},
			err:    missing("login2"),
			change: func(spec *v1alpha1.ProviderConfigSpec, s map[string]Secret) {
				clear(s)
				spec.Servers = spec.Servers[1:]
			},
		},
		"Moved": {
			reason: "Kept credentials are not sent to a changed URL.",
			want:   []string{missing("login"), second},
			err:    missing("login"),
			change: func(spec *v1alpha1.ProviderConfigSpec, s map[string]Secret) {
				clear(s)
				spec.Servers[0].URL = "https://elsewhere.example"
			},
		},
		"Added": {
			reason: "A server that is added while the Secrets are missing gets no kept credentials.",
			want:   []string{first, second, missing("login")},
			err:    missing("login"),
			change: func(spec *v1alpha1.ProviderConfigSpec, s map[string]Secret) {
				clear(s)
				spec.Servers = append(spec.Servers, v1alpha1.Server{Name: "kea3", URL: "https://kea3.example"})
			},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx, cancel := context.WithCancel(t.Context())
			sets := NewSets()
			defer sets.Wait()
			defer cancel()
			pristine := secretsIn(t, "ns")
			open := func(uid types.UID, change func(*v1alpha1.ProviderConfigSpec, map[string]Secret)) (any, []string, error) {
				spec := specOf("ns")
				secrets := map[string]Secret{"login2": {Data: map[string][]byte{"username": []byte("second"), "password": []byte("other")}}}
				spec.Servers = append(spec.Servers, v1alpha1.Server{
					Name:        "kea2",
					URL:         "https://kea2.example",
					Credentials: basic("ns", "login2"),
				})
				for n, s := range pristine {
					secrets[n.Name] = Secret{Data: maps.Clone(s.Data)}
				}
				if tc.insecure {
					spec.TLS = &v1alpha1.TLS{InsecureSkipVerify: true}
				}
				change(spec, secrets)
				found := Secrets{}
				for n, s := range secrets {
					found[types.NamespacedName{Namespace: "ns", Name: n}] = s
				}
				cfg, fingerprint := sets.Resolve(ref, uid, spec, found)
				for i := range cfg.Servers {
					cfg.Servers[i].Kea.Transport = unavailable{}
				}
				opened, _, err := sets.Open(ctx, ref, cfg, fingerprint)
				var reached []string
				for _, s := range sets.entries[ref].servers {
					if s.Err != nil {
						reached = append(reached, s.Err.Error())
						continue
					}
					login := s.Kea.Username + ":" + s.Kea.Password
					if s.Kea.Timeout != time.Second {
						login += " in " + s.Kea.Timeout.String()
					}
					reached = append(reached, login)
				}
				return opened, reached, err
			}
			unchanged := func(*v1alpha1.ProviderConfigSpec, map[string]Secret) {}
			before, _, err := open("", unchanged)
			if err != nil {
				t.Fatal(err)
			}
			opened, reached, err := open(tc.uid, tc.change)
			if diff := cmp.Diff(tc.want, reached); diff != "" || opened != before || !hasText(err, tc.err) {
				t.Errorf("%s\nthe set is the same: %t; error %v, want %q; credentials: -want, +got:\n%s",
					tc.reason, opened == before, err, tc.err, diff)
			}
			opened, reached, err = open("", unchanged)
			if diff := cmp.Diff([]string{first, second}, reached); diff != "" || opened != before || err != nil {
				t.Errorf("%s\nthen all is as it was, and the set is the same: %t; error %v; credentials: -want, +got:\n%s",
					tc.reason, opened == before, err, diff)
			}
		})
	}
}
