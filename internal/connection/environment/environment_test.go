// SPDX-License-Identifier: Apache-2.0

package environment

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
)

// parse parses assignments that are separated by semicolons.
func parse(assignments string) (Settings, error) { return Parse(getenvOf(assignments)) }

func getenvOf(assignments string) func(string) string {
	values := map[string]string{}
	for a := range strings.SplitSeq(assignments, ";") {
		name, value, _ := strings.Cut(a, "=")
		values[name] = value
	}
	return func(name string) string { return values[name] }
}

func mustParse(t *testing.T, assignments string) Settings {
	t.Helper()
	s, err := parse(assignments)
	if err != nil {
		t.Fatalf("%s: %v", assignments, err)
	}
	return s
}

func TestServerURLs(t *testing.T) {
	for env, want := range map[string]string{
		"":                              "",
		"KEA_URL=;KEA_HOST= ":           "",
		"KEA_URL=http://localhost:8000": "http://localhost:8000",
		"KEA_URL= HTTPS://Kea1/// ":     "https://kea1",
		"KEA_URL=https://proxy/Kea1/;KEA_PORT=8443":  "https://proxy:8443/Kea1",
		"KEA_URL=http://a:1;KEA_PORT=2":              "http://a:1",
		"KEA_URL=a;KEA_BASE_URL=b;KEA_HOST=c":        "http://a",
		"KEA_URL=;KEA_BASE_URL=https://b;KEA_HOST=c": "https://b:8000",
		"KEA_HOST=c":                                                  "http://c:8000",
		"KEA_HOST=c:9000":                                             "http://c:9000",
		"KEA_HOST=2001:db8::1;KEA_PORT=81":                            "http://[2001:db8::1]:81",
		"KEA_URL=http://[2001:db8::1];KEA_PORT=81":                    "http://[2001:db8::1]:81",
		"KEA_HOST=kea;KEA_PORT=tcp://10.96.0.5:67":                    "http://kea:8000",
		"KEA_HOST=c;KEA_TLS_ENABLED=true":                             "https://c:8000",
		"KEA_HOST=c;KEA_TLS_ENABLED=false":                            "http://c:8000",
		"KEA_BASE_URL=b;KEA_TLS_ENABLED=true":                         "https://b:8000",
		"KEA_HOST=c;KEA_TLS_SECRET_NAME=tls;POD_NAMESPACE=pod":        "https://c:8000",
		"KEA_HOST=c;KEA_TLS_CA_FILE=ca":                               "http://c:8000",
		"KEA_HOST=c;KEA_TLS_ENABLED=true;KEA_TLS_CA_FILE=ca":          "https://c:8000",
		"KEA_URL=http://c;KEA_TLS_ENABLED=1;KEA_TLS_CA_FILE=ca":       "http://c",
		"KEA_URL=a;KEA_SECONDARY_URL=https://b;KEA_PORT=8000":         "http://a:8000 https://b:8000",
		"KEA_URL=a;KEA_SECONDARY_URL=b;KEA_SECONDARY_URLS= c,,A/ ,b,": "http://a http://b http://c",
	} {
		if got := strings.Join(mustParse(t, env).Connection.URLs, " "); got != want {
			t.Errorf("%s: got %q, want %q", env, got, want)
		}
	}
}

// TestTLSEnabled checks the scheme of every variable and flag that contains a URL.
func TestTLSEnabled(t *testing.T) {
	const variables = "KEA_URL=a;KEA_SECONDARY_URL=b;KEA_SECONDARY_URLS=c,http://d;KEA_DHCP6_URL=e;KEA_DHCP6_SECONDARY_URLS=f"
	flags := Flags{URLs: []string{"a", "b", "c", "http://d"}, DHCP6URLs: []string{"e", "f"}}
	const secure = "https://a https://b https://c http://d https://e https://f"
	const plain = "http://a http://b http://c http://d http://e http://f"
	for name, tc := range map[string]struct {
		flags     Flags
		env, want string
	}{
		"Variables":           {Flags{}, variables + ";KEA_TLS_ENABLED=true", secure},
		"VariablesWithoutTLS": {Flags{}, variables, plain},
		"VariablesWithCAFlag": {Flags{CAFile: "ca"}, variables, secure},
		"Flags":               {flags, "KEA_TLS_ENABLED=true", secure},
		"FlagsWithoutTLS":     {flags, "", plain},
		"FlagsWithCAVariable": {flags, "KEA_TLS_CA_FILE=ca", secure},
	} {
		t.Run(name, func(t *testing.T) {
			s, err := ParseWithFlags(getenvOf(tc.env), nil, tc.flags)
			if err != nil {
				t.Fatal(err)
			}
			urls := slices.Concat(s.Connection.URLs, s.Connection.DHCP6URLs)
			if got := strings.Join(urls, " "); got != tc.want {
				t.Errorf("got %q, want %q", got, tc.want)
			}
		})
	}
}

func TestSettings(t *testing.T) {
	const server = "KEA_URL=https://kea;"
	urls := []string{"https://kea"}
	for env, want := range map[string]Settings{
		"KEA_STRICT_DEFAULTS=true": {StrictDefaults: true},
		server + "KEA_TIMEOUT_SECONDS=30;KEA_DISABLE_KEEPALIVES=true;KEA_STRICT_DEFAULTS=false": {
			Connection: connection.Environment{URLs: urls, DisableKeepAlives: true},
			Timeout:    30 * time.Second,
		},
		server + "KEA_BASIC_AUTH_USERNAME=kea;KEA_BASIC_AUTH_PASSWORD= p=w ": {
			Connection: connection.Environment{URLs: urls, Username: "kea", Password: " p=w "},
		},
		server + "KEA_TLS_INSECURE=true;KEA_TLS_ENABLED=false": {
			Connection: connection.Environment{URLs: urls, TLS: &v1alpha1.TLS{InsecureSkipVerify: true}},
		},
		server + "KEA_TLS_ENABLED=true;KEA_TLS_CA_FILE=ca;KEA_TLS_CERT_FILE=crt;KEA_TLS_KEY_FILE=key;KEA_TLS_SERVER_NAME=name": {
			Connection: connection.Environment{
				URLs:     urls,
				CAFile:   "ca",
				CertFile: "crt",
				KeyFile:  "key",
				TLS:      &v1alpha1.TLS{ServerName: "name"},
			},
		},
		server + "KEA_TLS_SECRET_NAME=tls;POD_NAMESPACE=pod": {
			Connection: connection.Environment{URLs: urls, TLSSecret: types.NamespacedName{Namespace: "pod", Name: "tls"}},
		},
		server + "KEA_TLS_SECRET_NAME=tls;KEA_TLS_SECRET_NAMESPACE=other;POD_NAMESPACE=pod": {
			Connection: connection.Environment{URLs: urls, TLSSecret: types.NamespacedName{Namespace: "other", Name: "tls"}},
		},
		server + "KEA_REQUIRE_CLIENT_CLASSES=pxe, uefi,,pxe": {
			Connection:    connection.Environment{URLs: urls},
			ClientClasses: []string{"pxe", "uefi"},
		},
		server + "KEA_PORT=1;KEA_DHCP6_URL=https://kea;KEA_DHCP6_SECONDARY_URLS=b:8006,;KEA_DHCP6_HOSTS_STORAGE=memory;KEA_DHCP6_HOSTS_PERSIST=ConfigWrite": {
			Connection: connection.Environment{URLs: []string{"https://kea:1"}, DHCP6URLs: []string{"https://kea", "http://b:8006"}},
			DHCP6Hosts: Hosts{Storage: v1alpha1.HostStorageMemory, Persist: v1alpha1.HostPersistenceConfigWrite},
		},
		server + "KEA_RELEASE_DELAY=1h30m;KEA_RELEASE_EXPIRE_LEASE=true": {
			Connection: connection.Environment{URLs: urls},
			Release:    Release{Delay: &metav1.Duration{Duration: 90 * time.Minute}, ExpireLease: new(true)},
		},
		server + `KEA_ACCESS=[{"subnets": ["10.64.0.0/16"]}, {adopt: Never}]`: {
			Connection: connection.Environment{URLs: urls},
			Access:     []v1alpha1.Access{{Subnets: []string{"10.64.0.0/16"}}, {Adopt: v1alpha1.TakeoverNever}},
		},
		server + "KEA_SNAPSHOT_INTERVAL=1m;KEA_FORMER_CLUSTER_UIDS=a, b;KEA_SUBNET_TEMPLATE={router: 0, evaluateAdditionalClasses: []}": {
			Connection:        connection.Environment{URLs: urls},
			SnapshotInterval:  time.Minute,
			FormerClusterUIDs: []string{"a", "b"},
			SubnetTemplate:    &v1alpha1.SubnetTemplate{Router: new(int32(0)), EvaluateAdditionalClasses: []string{}},
		},
		server + "KEA_DHCP6_URL=https://kea;KEA_DHCP6_SUBNET_TEMPLATE={}": {
			Connection:          connection.Environment{URLs: urls, DHCP6URLs: urls},
			DHCP6SubnetTemplate: &v1alpha1.SubnetTemplate6{},
		},
		server + "KEA_RELEASE_DELAY=0": {
			Connection: connection.Environment{URLs: urls},
			Release:    Release{Delay: &metav1.Duration{}},
		},
		server + "KEA_REQUIRE_CLIENT_CLASSES=,": {Connection: connection.Environment{URLs: urls}, ClientClasses: []string{}},
		server + "KEA_HOSTS_STORAGE=database;KEA_HOSTS_SHARED=true;KEA_HOSTS_DHCP4_ONLY=false;KEA_HOSTS_PERSIST=ConfigWrite": {
			Connection: connection.Environment{URLs: urls},
			Hosts: Hosts{
				Storage:   v1alpha1.HostStorageDatabase,
				Shared:    new(true),
				DHCP4Only: new(false),
				Persist:   v1alpha1.HostPersistenceConfigWrite,
			},
		},
	} {
		if diff := cmp.Diff(want, mustParse(t, env)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", env, diff)
		}
	}
}

// TestIgnored checks that each variable without an effect is reported exactly once.
func TestIgnored(t *testing.T) {
	const server = "KEA_URL=https://kea;"
	for env, want := range map[string]string{
		"KEA_PORT=tcp://10.96.0.5:8000":                                    "",
		server + "KEA_PORT=udp://10.96.0.5:67":                             "KEA_PORT",
		"KEA_PORT=8000;KEA_SECONDARY_URL=b;KEA_BASIC_AUTH_PASSWORD=s3cret": "KEA_PORT KEA_SECONDARY_URL KEA_BASIC_AUTH_PASSWORD",
		"KEA_PIN_RESERVATIONS=off;LOG_COLORIZE=true;DEVELOPMENT=true":      "KEA_PIN_RESERVATIONS LOG_COLORIZE DEVELOPMENT",
		"KEA_DHCP6_URL=a": "KEA_DHCP6_URL",
		"KEA_SNAPSHOT_INTERVAL=1m;KEA_SUBNET_TEMPLATE={};KEA_FORMER_CLUSTER_UIDS=a":                      "KEA_SNAPSHOT_INTERVAL KEA_SUBNET_TEMPLATE KEA_FORMER_CLUSTER_UIDS",
		server + "KEA_DHCP6_SUBNET_TEMPLATE={}":                                                          "KEA_DHCP6_SUBNET_TEMPLATE",
		server + "KEA_DHCP6_SECONDARY_URLS=b;KEA_DHCP6_HOSTS_SHARED=true":                                "KEA_DHCP6_SECONDARY_URLS KEA_DHCP6_HOSTS_SHARED",
		"KEA_URL=http://a;KEA_DHCP6_URL=https://a;KEA_TLS_ENABLED=true;KEA_TLS_CA_FILE=ca":               "",
		server + "KEA_BASE_URL=b;KEA_HOST=c":                                                             "KEA_BASE_URL KEA_HOST",
		server + "KEA_BASIC_AUTH_PASSWORD=s3cret":                                                        "KEA_BASIC_AUTH_PASSWORD",
		server + "KEA_TLS_SECRET_NAMESPACE=ns":                                                           "KEA_TLS_SECRET_NAMESPACE",
		"KEA_URL=http://kea;KEA_TLS_CA_FILE=ca;KEA_TLS_SERVER_NAME=n":                                    "KEA_TLS_CA_FILE KEA_TLS_SERVER_NAME",
		"KEA_URL=http://kea;KEA_TLS_ENABLED=true;KEA_TLS_CA_FILE=ca":                                     "KEA_TLS_CA_FILE KEA_TLS_ENABLED",
		"KEA_URL=http://kea;KEA_TLS_ENABLED=false;KEA_TLS_INSECURE=false":                                "",
		"KEA_URL=kea;KEA_TLS_INSECURE=true":                                                              "KEA_TLS_INSECURE",
		"KEA_URL=kea;KEA_TLS_ENABLED=true;KEA_TLS_INSECURE=true;KEA_TLS_SERVER_NAME=n":                   "",
		server + "KEA_TLS_ENABLED=true;KEA_TLS_CERT_FILE=c;KEA_TLS_KEY_FILE=k;KEA_BASIC_AUTH_USERNAME=u": "KEA_BASIC_AUTH_USERNAME",
	} {
		var names []string
		for _, ignored := range mustParse(t, env).Ignored {
			names = append(names, ignored.Name)
			if ignored.Reason == "" || strings.Contains(ignored.Reason, "s3cret") {
				t.Errorf("%s: the reason for %s is %q", env, ignored.Name, ignored.Reason)
			}
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("%s: ignored %q, want %q", env, got, want)
		}
	}
}

// TestInvalid checks that the error names the last variable of each case, and reveals no password.
func TestInvalid(t *testing.T) {
	for _, env := range []string{
		"KEA_URL=ftp://kea", "KEA_URL=https://", "KEA_URL=http://kea:port", "KEA_URL=http://kea:", "KEA_URL=http://kea:70000", "KEA_URL=http://kea 1",
		`KEA_URL="http://kea"`, `KEA_URL='kea'`, "KEA_URL=http://a,http://b", "KEA_URL=http:/kea", "KEA_URL=http//kea", "KEA_URL=http://kea/" + strings.Repeat("a", maxURLLength),
		"KEA_URL=https://admin:s3cret@kea", "KEA_URL=https://admin:s3cret/%@kea", "KEA_SECONDARY_URL=admin:s3cret@kea", "KEA_SECONDARY_URLS=a,b,c,d,e,f,g,h",
		"KEA_URL=;KEA_HOST=/run/kea.sock", "KEA_PORT=http", "KEA_PORT=0", "KEA_PORT=65536",
		"KEA_DHCP6_URL=https://admin:s3cret@kea", "KEA_DHCP6_URL=a;KEA_DHCP6_SECONDARY_URLS=b,c,d,e,f,g,h,i", "KEA_DHCP6_URL=a;KEA_DHCP6_HOSTS_STORAGE=Memory;KEA_DHCP6_HOSTS_SHARED=true",
		"KEA_TIMEOUT_SECONDS=10s", "KEA_TIMEOUT_SECONDS=0", "KEA_TIMEOUT_SECONDS=-1", "KEA_TIMEOUT_SECONDS=301",
		"KEA_DISABLE_KEEPALIVES=maybe", "KEA_TLS_ENABLED=on", "KEA_TLS_INSECURE=no!", "KEA_URL=;KEA_STRICT_DEFAULTS=2",
		"KEA_TLS_ENABLED=true;KEA_TLS_CERT_FILE=crt", "KEA_TLS_ENABLED=true;KEA_TLS_KEY_FILE=key",
		"POD_NAMESPACE=ns;KEA_TLS_SECRET_NAME=ns/tls", "KEA_TLS_SECRET_NAME=tls;KEA_TLS_SECRET_NAMESPACE=",
		"KEA_REQUIRE_CLIENT_CLASSES=" + strings.Repeat("a", maxClassLength+1),
		"KEA_RELEASE_DELAY=60", "KEA_RELEASE_DELAY=1d", "KEA_RELEASE_DELAY=-1h", "KEA_RELEASE_DELAY=8761h", "KEA_RELEASE_EXPIRE_LEASE=maybe",
		"KEA_ACCESS=[]", "KEA_ACCESS={adopt: Never}", "KEA_ACCESS=[{namespace: {matchLabels: {team: web}}}]",
		"KEA_SNAPSHOT_INTERVAL=30", "KEA_SNAPSHOT_INTERVAL=0s", "KEA_SNAPSHOT_INTERVAL=2h",
		"KEA_SUBNET_TEMPLATE={pools: []}", "KEA_SUBNET_TEMPLATE={pool: {first: 100}}", "KEA_SUBNET_TEMPLATE={optionData: [{code: 224, data: 010}]}",
		"KEA_REQUIRE_CLIENT_CLASSES=a;KEA_SUBNET_TEMPLATE={evaluateAdditionalClasses: []}", "KEA_DHCP6_URL=a;KEA_DHCP6_SUBNET_TEMPLATE={router: 1}",
		"KEA_HOSTS_STORAGE=Redis", "KEA_HOSTS_PERSIST=Always", "KEA_HOSTS_STORAGE=Memory;KEA_HOSTS_SHARED=true",
	} {
		name, _, _ := strings.Cut(env[strings.LastIndex(env, ";")+1:], "=")
		if _, err := parse("KEA_URL=https://kea;" + env); err == nil || !strings.Contains(err.Error(), name) || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%s: got the error %v", env, err)
		}
	}
}
