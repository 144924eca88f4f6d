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
			reason: "All Secrets are deleted, as by kubectl delete -f.", want: []string{first, second}, err: missing("login"),
			change: func(_ *v1alpha1.ProviderConfigSpec, s map[string]Secret) { clear(s) },
		},
		"CommonDeleted": {
			reason: "The other server's are as good as before.", want: []string{first, second},
			change: func(_ *v1alpha1.ProviderConfigSpec, s map[string]Secret) { delete(s, "login") },
		},
		"OwnDeleted": {
			reason: "So are the common ones.", want: []string{first, second},
			change: func(_ *v1alpha1.ProviderConfigSpec, s map[string]Secret) { delete(s, "login2") },
		},
		"CADeleted": {
			reason: "Both servers need it.", want: []string{first, second}, err: missing("ca"),
			change: func(_ *v1alpha1.ProviderConfigSpec, s map[string]Secret) { delete(s, "ca") },
		},
		"CertificateSpoiled": {
			reason: "So they do the client certificate.", want: []string{first, second}, err: "cannot use the client certificate in Secret ns/client",
			change: func(_ *v1alpha1.ProviderConfigSpec, s map[string]Secret) { s["client"].Data["tls.key"] = []byte("x") },
		},
		"KeyEmptied": {
			reason: "An edit has taken the user's name.", want: []string{first, second},
			change: func(_ *v1alpha1.ProviderConfigSpec, s map[string]Secret) { s["login"].Data["username"] = nil },
		},
		"Forbidden": {
			reason: "The provider may read none any more.", want: []string{first, second}, err: "cannot get Secret ns/login: forbidden",
			change: func(_ *v1alpha1.ProviderConfigSpec, s map[string]Secret) {
				for name := range s {
					s[name] = Secret{Err: errors.New("forbidden")}
				}
			},
		},
		"ReferenceSpoiled": {
			reason: "Other credentials are asked for: the former ones may not be wanted any more.", want: []string{missing("logni"), second},
			change: func(spec *v1alpha1.ProviderConfigSpec, _ map[string]Secret) {
				spec.Credentials.SecretRef.Name = "logni"
			},
		},
		"OtherRotated": {
			reason: "A Secret that can be used is used.", want: []string{"provider:new", second},
			change: func(_ *v1alpha1.ProviderConfigSpec, s map[string]Secret) {
				delete(s, "login2")
				s["login"].Data["password"] = []byte("new")
			},
		},
		"CADeletedThenRotated": {
			reason: "The password goes its own way.", want: []string{"provider:new", second}, err: missing("ca"),
			change: func(_ *v1alpha1.ProviderConfigSpec, s map[string]Secret) {
				delete(s, "ca")
				s["login"].Data["password"] = []byte("new")
			},
		},
		"CredentialsNone": {
			reason: "No credentials are asked for any more, though the CA was deleted with them.", want: []string{":", second}, err: missing("ca"),
			change: func(spec *v1alpha1.ProviderConfigSpec, s map[string]Secret) {
				delete(s, "login")
				delete(s, "ca")
				spec.Credentials = v1alpha1.Credentials{Source: xpv2.CredentialsSourceNone}
			},
		},
		"CANamed": {
			reason: "A server is not to be used without a look at its certificate once a CA is named.", insecure: true, want: []string{missing("ca"), missing("ca")}, err: missing("ca"),
			change: func(spec *v1alpha1.ProviderConfigSpec, s map[string]Secret) {
				delete(s, "ca")
				spec.TLS = specOf("ns").TLS
			},
		},
		"OtherOwner": {
			reason: "A namespace is made again for another team.", uid: "other", want: []string{missing("login"), missing("login2")}, err: missing("login"),
			change: func(_ *v1alpha1.ProviderConfigSpec, s map[string]Secret) { clear(s) },
		},
		"DeletionUndone": {
			reason: "It is made again, and its Secrets are there.", uid: "other", want: []string{first, second},
			change: func(*v1alpha1.ProviderConfigSpec, map[string]Secret) {},
		},
		"SpecEdited": {
			reason: "The rest of the spec takes effect.", want: []string{first + " in 7s", second + " in 7s"}, err: missing("login"),
			change: func(spec *v1alpha1.ProviderConfigSpec, s map[string]Secret) {
				clear(s)
				spec.Timeout.Duration = 7 * time.Second
			},
		},
		"ServerRemoved": {
			reason: "A server that is gone for good can be removed, so that deletions do not wait for it.", want: []string{second}, err: missing("login2"),
			change: func(spec *v1alpha1.ProviderConfigSpec, s map[string]Secret) {
				clear(s)
				spec.Servers = spec.Servers[1:]
			},
		},
		"Moved": {
			reason: "Credentials are not sent to another URL than they were for.", want: []string{missing("login"), second}, err: missing("login"),
			change: func(spec *v1alpha1.ProviderConfigSpec, s map[string]Secret) {
				clear(s)
				spec.Servers[0].URL = "https://elsewhere.example"
			},
		},
		"Added": {
			reason: "A new server has none.", want: []string{first, second, missing("login")}, err: missing("login"),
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
				spec, secrets := specOf("ns"), map[string]Secret{"login2": {Data: map[string][]byte{"username": []byte("second"), "password": []byte("other")}}}
				spec.Servers = append(spec.Servers, v1alpha1.Server{Name: "kea2", URL: "https://kea2.example", Credentials: basic("ns", "login2")})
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
				t.Errorf("%s\nthe set is the same: %t; error %v, want %q; credentials: -want, +got:\n%s", tc.reason, opened == before, err, tc.err, diff)
			}
			opened, reached, err = open("", unchanged)
			if diff := cmp.Diff([]string{first, second}, reached); diff != "" || opened != before || err != nil {
				t.Errorf("%s\nthen all is as it was, and the set is the same: %t; error %v; credentials: -want, +got:\n%s", tc.reason, opened == before, err, diff)
			}
		})
	}
}
