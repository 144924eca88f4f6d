// SPDX-License-Identifier: Apache-2.0

package v1alpha1_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

const (
	wantAServer       = "at least one server is required, for example servers: [{name: kea1, url: 'https://kea1.example.com:8000'}]"
	wantServerName    = "a server name must consist of lowercase letters, digits, dots and dashes, for example kea1"
	wantNames         = "server names must be unique, for example kea1 and kea2"
	wantURLs          = "server urls must be unique: list each server once"
	wantURL           = "url must be an http:// or https:// URL with a host, a numeric port if any, and no spaces, for example https://kea1.example.com:8000"
	wantNoCredentials = "url must not contain credentials: put the username and password in a Secret and reference it in credentials.secretRef"
	wantUnshared      = "shared requires a hosts-database: set storage to Database or Auto, or shared to false"
	wantSecretRef     = "source: Secret requires secretRef: reference the Secret that contains the username and password, or set source to None"
	wantNoSecretRef   = "source: None does not allow secretRef: set source to Secret, or remove secretRef"
	wantTimeout       = "timeout must be a duration between 100ms and 5m, for example 10s"
	wantInterval      = "snapshotInterval must be a duration between 1s and 1h, for example 30s"
	wantDelay         = "delay must be a duration between 0s and 8760h, for example 1h"
	wantLifetime      = "validLifetime must be a duration of at least 1s, for example 1h"
)

// tryBothKinds tries a spec as a ProviderConfig and as a ClusterProviderConfig.
func tryBothKinds(t *testing.T, spec string, c check) {
	t.Helper()
	for _, kind := range []string{v1alpha1.ProviderConfigKind, v1alpha1.ClusterProviderConfigKind} {
		try(t, fromYAML(t, kind, spec), c)
	}
}

func TestProviderConfigServers(t *testing.T) {
	many := func(n int) string {
		var b strings.Builder
		for i := range n {
			fmt.Fprintf(&b, "{name: kea%d, url: 'http://kea%d:8000'}, ", i, i)
		}
		return b.String()
	}
	cases := map[string]check{
		"One":   {reason: "A single server is accepted.", object: `{name: kea1, url: "http://10.0.0.2:8000"}`},
		"Two":   {reason: "The two servers of an HA pair are accepted.", object: many(2)},
		"Eight": {reason: "Eight servers are accepted.", object: many(8)},
		"Nine":  {reason: "More than eight servers are rejected.", object: many(9), want: "must have at most 8 items"},
		"None":  {reason: "At least one server is required.", object: ``, want: wantAServer, more: true},
		"NoName": {
			reason: "A server needs a name, because conditions refer to servers by name.",
			object: `{url: "http://kea1:8000"}`,
			want:   "servers[0].name: Required value",
		},
		"NoURL": {reason: "A server without a URL is rejected.", object: `{name: kea1}`, want: "servers[0].url: Required value"},
		"DuplicateName": {
			reason: "Server names must be unique, because the status lists servers by name.",
			object: `{name: kea1, url: "http://kea1:8000"}, {name: kea1, url: "http://kea2:8000"}`,
			want:   wantNames,
			more:   true,
		},
		"DuplicateURL": {
			reason: "Two servers with the same URL are rejected.",
			object: `{name: kea1, url: "http://kea1:8000"}, {name: kea2, url: "http://kea1:8000"}`,
			want:   wantURLs,
		},
		"NameDots": {reason: "A DNS name is a valid server name.", object: `{name: kea-1.example.com, url: "http://kea1:8000"}`},
		"NameUpper": {
			reason: "A server name with uppercase letters is rejected.",
			object: `{name: Kea1, url: "http://kea1:8000"}`,
			want:   wantServerName,
		},
		"NameBlank": {
			reason: "A server name with a space is rejected.",
			object: `{name: "kea 1", url: "http://kea1:8000"}`,
			want:   wantServerName,
		},
		"NameDash": {
			reason: "A server name that ends with a hyphen is rejected.",
			object: `{name: kea-, url: "http://kea1:8000"}`,
			want:   wantServerName,
		},
		"NameEmpty": {reason: "An empty server name is rejected.", object: `{name: "", url: "http://kea1:8000"}`, want: wantServerName},
		"NameTooLong": {
			reason: "A server name of more than 63 bytes is rejected.",
			object: `{name: ` + strings.Repeat("a", 64) + `, url: "http://kea1:8000"}`,
			want:   "may not be more than 63 bytes",
		},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) { tryBothKinds(t, "servers: ["+c.object+"]", c) })
	}
	t.Run("LeftOut", func(t *testing.T) {
		tryBothKinds(t, "{}", check{reason: "At least one server is required.", want: "spec.servers: Required value"})
	})
}

func TestProviderConfigServerURL(t *testing.T) {
	cases := map[string]check{
		"HTTP":   {reason: "An http:// URL is accepted.", object: "http://kea1.example.com:8000"},
		"HTTPS":  {reason: "An https:// URL is accepted.", object: "https://kea1.example.com:8000"},
		"NoPort": {reason: "A URL without a port is accepted.", object: "https://kea1.example.com"},
		"Slash":  {reason: "A URL with a trailing slash, as in Kea's manual, is accepted.", object: "http://10.0.0.2:8000/"},
		"Path": {
			reason: "A URL may have a path, because Kea may be behind a reverse proxy.",
			object: "https://proxy.example.com/kea1",
		},
		"IPv6":        {reason: "The host of a URL may be an IPv6 address.", object: "http://[2001:db8::1]:8000"},
		"UpperScheme": {reason: "The URL scheme is case-insensitive (RFC 3986).", object: "HTTPS://kea1.example.com:8000"},
		"FTP":         {reason: "An ftp:// URL is rejected.", object: "ftp://kea1.example.com", want: wantURL},
		"Unix": {
			reason: "A Unix socket URL is rejected, because the provider does not run on Kea's host.",
			object: "unix:///run/kea/kea4-ctrl-socket",
			want:   wantURL,
		},
		"NoScheme":   {reason: "A host and port without a scheme are rejected.", object: "kea1.example.com:8000", want: wantURL},
		"OnlyHost":   {reason: "A hostname without a scheme is rejected.", object: "kea1", want: wantURL},
		"OnlyPath":   {reason: "A relative URL is rejected.", object: "/kea1", want: wantURL},
		"NoHost":     {reason: "A URL without a host is rejected.", object: "https://", want: wantURL},
		"NoHostPort": {reason: "A URL with a port but without a host is rejected.", object: "https://:8000", want: wantURL},
		"NamedPort":  {reason: "A URL with a non-numeric port is rejected.", object: "https://kea1:https", want: wantURL},
		"Blank":      {reason: "A URL with a space is rejected.", object: "http://kea1 :8000", want: wantURL},
		"Empty":      {reason: "An empty URL is rejected.", object: "", want: wantURL},
		"Credentials": {
			reason: "Credentials in a URL are rejected, because anyone who can list the configuration could read them.",
			object: "https://admin:secret@kea1.example.com:8000",
			want:   wantNoCredentials,
		},
		"User": {
			reason: "A URL with a username is rejected even without a password.",
			object: "https://admin@kea1.example.com:8000",
			want:   wantNoCredentials,
		},
		"TooLong": {
			reason: "A URL of more than 512 bytes is rejected.",
			object: "http://kea1/" + strings.Repeat("a", 512),
			want:   "may not be more than 512 bytes",
		},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) { tryBothKinds(t, fmt.Sprintf(`servers: [{name: kea1, url: "%s"}]`, c.object), c) })
	}
}

func TestProviderConfigOtherFields(t *testing.T) {
	cases := map[string]check{
		"HostsEmpty":  {reason: "An empty hosts object is accepted.", object: `hosts: {}`},
		"HostsMemory": {reason: "storage: Memory is accepted without persist.", object: `hosts: {storage: Memory}`},
		"HostsMemoryWritten": {
			reason: "storage: Memory may be combined with persist: ConfigWrite.",
			object: `hosts: {storage: Memory, persist: ConfigWrite}`,
		},
		"HostsAutoWritten": {
			reason: "persist: ConfigWrite is accepted with the default storage, Auto.",
			object: `hosts: {persist: ConfigWrite}`,
		},
		"HostsShared": {
			reason: "storage: Database may be combined with shared: true.",
			object: `hosts: {storage: Database, shared: true}`,
		},
		"HostsAutoShared": {
			reason: "shared: true is accepted with the default storage, Auto, which may be a database.",
			object: `hosts: {shared: true}`,
		},
		"HostsMemoryShared": {
			reason: "Servers cannot share reservations that are stored in memory.",
			object: `hosts: {storage: Memory, shared: true}`,
			want:   wantUnshared,
		},
		"HostsDatabaseWritten": {
			reason: "persist: ConfigWrite is accepted with storage: Database, because a hosts database does not store subnets.",
			object: `hosts: {storage: Database, persist: ConfigWrite}`,
		},
		"HostsUnknownStorage": {
			reason: "An unknown storage value is rejected.",
			object: `hosts: {storage: Redis}`,
			want:   `supported values: "Auto", "Memory", "Database"`,
		},
		"HostsUnknownPersist": {
			reason: "An unknown persist value is rejected.",
			object: `hosts: {persist: Always}`,
			want:   `supported values: "Never", "ConfigWrite"`,
		},
		"CredentialsEmpty": {reason: "An empty credentials object is accepted.", object: `credentials: {}`},
		"CredentialsNone":  {reason: "source: None is accepted without secretRef.", object: `credentials: {source: None}`},
		"CredentialsSecret": {
			reason: "source: Secret is accepted with secretRef.",
			object: `credentials: {source: Secret, secretRef: {namespace: default, name: kea}}`,
		},
		"CredentialsNoRef": {
			reason: "source: Secret requires secretRef.",
			object: `credentials: {source: Secret}`,
			want:   wantSecretRef,
		},
		"CredentialsUnused": {
			reason: "source: None rejects secretRef, because the Secret would be ignored.",
			object: `credentials: {source: None, secretRef: {namespace: default, name: kea}}`,
			want:   wantNoSecretRef,
		},
		"CredentialsNoSource": {
			reason: "secretRef without source is rejected, because the Secret would be ignored.",
			object: `credentials: {secretRef: {namespace: default, name: kea}}`,
			want:   wantNoSecretRef,
		},
		"CredentialsNoName": {
			reason: "secretRef requires a name.",
			object: `credentials: {source: Secret, secretRef: {namespace: default}}`,
			want:   "secretRef.name: Required value",
		},
		"CredentialsEmptyName": {
			reason: "An empty name in secretRef is rejected.",
			object: `credentials: {source: Secret, secretRef: {namespace: default, name: ""}}`,
			want:   "should be at least 1 chars long",
		},
		"CredentialsFilesystem": {
			reason: "source: Filesystem is rejected, although other providers support it.",
			object: `credentials: {source: Filesystem}`,
			want:   `supported values: "None", "Secret", "Environment"`,
		},
		"TLSEmpty": {reason: "An empty tls object is accepted.", object: `tls: {}`},
		"TLS": {
			reason: "A tls object with all fields is accepted.",
			object: `tls: {caSecretRef: {namespace: default, name: ca, key: ca.crt}, clientCertificateSecretRef: {namespace: default, name: client}, serverName: kea, insecureSkipVerify: true}`,
		},
		"TLSNoCAName": {
			reason: "caSecretRef requires a name.",
			object: `tls: {caSecretRef: {namespace: default}}`,
			want:   "caSecretRef.name: Required value",
		},
		"Timeout":             {reason: "A timeout in seconds is accepted.", object: `timeout: 10s`},
		"TimeoutShortest":     {reason: "The minimum timeout of 100ms is accepted.", object: `timeout: 100ms`},
		"TimeoutLongest":      {reason: "The maximum timeout of 5m is accepted in Go's format.", object: `timeout: 5m0s`},
		"TimeoutMilliseconds": {reason: "The maximum timeout of 5m is accepted in milliseconds.", object: `timeout: 300000ms`},
		"TimeoutFraction":     {reason: "A timeout with fractional seconds is accepted.", object: `timeout: 1m1.5s`},
		"TimeoutRubbish":      {reason: "A timeout that is not a duration is rejected.", object: `timeout: abc`, want: wantTimeout},
		"TimeoutNoUnit":       {reason: "A timeout without a unit is rejected.", object: `timeout: "10"`, want: wantTimeout},
		"TimeoutNumber": {
			reason: "A numeric timeout is rejected with a message that shows the format.",
			object: `timeout: 10`,
			want:   wantTimeout,
		},
		"TimeoutEmpty":    {reason: "An empty timeout is rejected.", object: `timeout: ""`, want: wantTimeout},
		"TimeoutZero":     {reason: "A timeout of 0s is rejected.", object: `timeout: 0s`, want: wantTimeout},
		"TimeoutNegative": {reason: "A negative timeout is rejected.", object: `timeout: -10s`, want: wantTimeout},
		"TimeoutTooShort": {reason: "A timeout below 100ms is rejected.", object: `timeout: 99ms`, want: wantTimeout},
		"TimeoutTooLong":  {reason: "A timeout above 5m is rejected.", object: `timeout: 5m1s`, want: wantTimeout},
		"TimeoutHuge": {
			reason: "A timeout that overflows a Go duration is rejected.",
			object: `timeout: 99999999999h`,
			want:   wantTimeout,
		},
		"TimeoutHugeSum": {
			reason: "A timeout whose parts add up to more than the maximum Go duration is rejected.",
			object: `timeout: ` + strings.Repeat("9999h", 300),
			want:   wantTimeout,
		},
		"Interval":         {reason: "A snapshotInterval in seconds is accepted.", object: `snapshotInterval: 10s`},
		"IntervalShortest": {reason: "The minimum snapshotInterval of 1s is accepted.", object: `snapshotInterval: 1s`},
		"IntervalLongest": {
			reason: "The maximum snapshotInterval of 1h is accepted in Go's format.",
			object: `snapshotInterval: 1h0m0s`,
		},
		"IntervalRubbish": {
			reason: "A snapshotInterval that is not a duration is rejected.",
			object: `snapshotInterval: abc`,
			want:   wantInterval,
		},
		"IntervalNoUnit": {
			reason: "A snapshotInterval without a unit is rejected.",
			object: `snapshotInterval: "10"`,
			want:   wantInterval,
		},
		"IntervalNumber": {
			reason: "A numeric snapshotInterval is rejected with a message that shows the format.",
			object: `snapshotInterval: 10`,
			want:   wantInterval,
		},
		"IntervalZero": {reason: "A snapshotInterval of 0s is rejected.", object: `snapshotInterval: 0s`, want: wantInterval},
		"IntervalTooShort": {
			reason: "A snapshotInterval below 1s is rejected.",
			object: `snapshotInterval: 999ms`,
			want:   wantInterval,
		},
		"IntervalTooLong": {reason: "A snapshotInterval above 1h is rejected.", object: `snapshotInterval: 61m`, want: wantInterval},
		"IntervalHuge": {
			reason: "A snapshotInterval that overflows a Go duration is rejected.",
			object: `snapshotInterval: 99999999999h`,
			want:   wantInterval,
		},
		"Delay":         {reason: "Both release settings are accepted.", object: `release: {delay: 1h, expireLease: true}`},
		"DelayZero":     {reason: "0s disables the delay.", object: `release: {delay: 0s}`},
		"DelayLongest":  {reason: "The maximum delay of 8760h is accepted in Go's format.", object: `release: {delay: 8760h0m0s}`},
		"DelayTooLong":  {reason: "The delay exceeds the limit.", object: `release: {delay: 8761h}`, want: wantDelay},
		"DelayNegative": {reason: "The delay must not be negative.", object: `release: {delay: -1h}`, want: wantDelay},
		"DelayInDays":   {reason: "Go cannot parse days.", object: `release: {delay: 1d}`, want: wantDelay},
		"DelayNumber":   {reason: "The delay needs a unit.", object: `release: {delay: 60}`, want: wantDelay},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			tryBothKinds(t, "{servers: [{name: kea1, url: 'http://kea1:8000'}], "+c.object+"}", c)
		})
	}
}

// TestEnvironmentCredentials checks that only a ClusterProviderConfig can use the provider's environment.
func TestEnvironmentCredentials(t *testing.T) {
	for name, spec := range map[string]string{
		"Common": "{servers: [{name: kea1, url: 'http://kea1:8000'}], credentials: {source: Environment}}",
		"Server": "{servers: [{name: kea1, url: 'http://kea1:8000', credentials: {source: Environment}}]}",
	} {
		t.Run(name, func(t *testing.T) {
			try(t, fromYAML(t, v1alpha1.ClusterProviderConfigKind, spec), check{reason: "A ClusterProviderConfig may use credentials from the provider's environment."})
			try(t, fromYAML(t, v1alpha1.ProviderConfigKind, spec), check{
				reason: "A ProviderConfig may not use credentials from the provider's environment.",
				want:   "a ProviderConfig cannot use the provider's environment: set credentials.source to Secret",
			})
		})
	}
	t.Run("SecretRef", func(t *testing.T) {
		spec := "{servers: [{name: kea1, url: 'http://kea1:8000'}], credentials: {source: Environment, secretRef: {namespace: default, name: kea}}}"
		try(t, fromYAML(t, v1alpha1.ClusterProviderConfigKind, spec), check{
			reason: "source: Environment rejects secretRef, because the Secret would be ignored.",
			want:   "source: Environment does not allow secretRef: set source to Secret, or remove secretRef",
		})
	})
}

// TestSubnetTemplate checks the validation of spec.subnetTemplate, whose fields are all optional.
func TestSubnetTemplate(t *testing.T) {
	cases := map[string]check{
		"Empty": {reason: "An empty subnetTemplate is accepted.", object: `{}`},
		"Everything": {
			reason: "A subnetTemplate with a lifetime, a pool, a router, classes and options is accepted.",
			object: `{validLifetime: 1h, pool: {first: 100, last: -2}, router: -1, evaluateAdditionalClasses: [pxe], optionData: [{name: domain-name-servers, data: 10.0.0.2}]}`,
		},
		"None": {
			reason: "router: 0 and an empty class list are accepted, so that the defaults can be disabled.",
			object: `{router: 0, evaluateAdditionalClasses: []}`,
		},
		"LifetimeSeconds": {
			reason: "A lifetime in seconds, the unit that kea-operator uses, is accepted.",
			object: `{validLifetime: 4000s}`,
		},
		"LifetimeInfinite":     {reason: "Kea's value for a lease that never expires is accepted.", object: `{validLifetime: 4294967295s}`},
		"LifetimeInfiniteByGo": {reason: "Go writes the infinite lifetime in hours.", object: `{validLifetime: 1193046h28m15s}`},
		"LifetimeTooLong":      {reason: "A KeaSubnet would reject the value.", object: `{validLifetime: 4294967296s}`, want: wantLifetime},
		"LifetimeOverflow": {
			reason: "The Go type cannot decode the value.",
			object: `{validLifetime: 9999999999h}`,
			want:   wantLifetime,
		},
		"LifetimeNoUnit": {reason: "A lifetime without a unit is rejected.", object: `{validLifetime: "100"}`, want: wantLifetime},
		"LifetimeNumber": {
			reason: "A numeric lifetime is rejected with a message that shows the format.",
			object: `{validLifetime: 4000}`,
			want:   wantLifetime,
		},
		"LifetimeZero": {reason: "A lifetime of 0s is rejected.", object: `{validLifetime: 0s}`, want: wantLifetime},
		"LifetimeRubbish": {
			reason: "A lifetime that is not a duration is rejected.",
			object: `{validLifetime: long}`,
			want:   wantLifetime,
		},
		"PoolHalf": {
			reason: "A pool with first but without last is rejected.",
			object: `{pool: {first: 100}}`,
			want:   "subnetTemplate.pool.last: Required value",
		},
		"PoolAddress": {
			reason: "Pool bounds must be offsets, not addresses, because the template applies to every network.",
			object: `{pool: {first: 10.0.0.100, last: 10.0.0.200}}`,
			want:   `subnetTemplate.pool.first in body must be of type integer: "string"`,
			more:   true,
		},
		"RouterOption": {
			reason: "The option routers is rejected, because each network has a different router.",
			object: `{optionData: [{name: routers, data: 10.0.0.1}]}`,
			want:   "optionData must not contain the option routers: set router, which is an offset in each network",
		},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			try(t, fromYAML(t, v1alpha1.ClusterProviderConfigKind, "{servers: [{name: kea1, url: 'http://kea1:8000'}], subnetTemplate: "+c.object+"}"), c)
		})
	}
}

// TestProviderConfigServerSettings checks that a server's own credentials and TLS settings are validated
// like the common settings.
func TestProviderConfigServerSettings(t *testing.T) {
	cases := map[string]check{
		"CredentialsEmpty": {reason: "A server may have an empty credentials object.", object: `credentials: {}`},
		"CredentialsNone": {
			reason: "A server may override the common credentials with source: None.",
			object: `credentials: {source: None}`,
		},
		"CredentialsSecret": {
			reason: "A server may have its own credentials Secret.",
			object: `credentials: {source: Secret, secretRef: {namespace: default, name: kea1}}`,
		},
		"CredentialsNoRef": {
			reason: "A server's source: Secret requires secretRef.",
			object: `credentials: {source: Secret}`,
			want:   wantSecretRef,
		},
		"CredentialsUnused": {
			reason: "A server's source: None rejects secretRef, because the Secret would be ignored.",
			object: `credentials: {source: None, secretRef: {namespace: default, name: kea1}}`,
			want:   wantNoSecretRef,
		},
		"CredentialsNoName": {
			reason: "A server's secretRef requires a name.",
			object: `credentials: {source: Secret, secretRef: {namespace: default}}`,
			want:   "secretRef.name: Required value",
		},
		"CredentialsOtherKind": {
			reason: "A server's source: Filesystem is rejected, although other providers support it.",
			object: `credentials: {source: Filesystem}`,
			want:   `supported values: "None", "Secret", "Environment"`,
		},
		"TLSEmpty": {reason: "A server may have an empty tls object.", object: `tls: {}`},
		"TLS": {
			reason: "A server may set all tls fields.",
			object: `tls: {caSecretRef: {namespace: default, name: ca}, clientCertificateSecretRef: {namespace: default, name: client}, serverName: kea1, insecureSkipVerify: true}`,
		},
		"TLSNoCAName": {
			reason: "A server's caSecretRef requires a name.",
			object: `tls: {caSecretRef: {namespace: default}}`,
			want:   "caSecretRef.name: Required value",
		},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			common := `credentials: {source: Secret, secretRef: {namespace: default, name: kea}}, tls: {serverName: kea}`
			tryBothKinds(t, "{servers: [{name: kea1, url: 'http://kea1:8000', "+c.object+"}, {name: kea2, url: 'http://kea2:8000'}], "+common+"}", c)
		})
	}
	t.Run("Eight", func(t *testing.T) {
		own := "credentials: {source: Secret, secretRef: {namespace: default, name: kea}}, tls: {caSecretRef: {namespace: default, name: ca}}"
		var servers []string
		for i := range 8 {
			servers = append(servers, fmt.Sprintf("{name: kea%d, url: 'http://kea%d:8000', %s}", i, i, own))
		}
		tryBothKinds(t, "servers: ["+strings.Join(servers, ", ")+"]", check{reason: "Eight servers may each have their own credentials and TLS settings."})
	})
}

// A ProviderConfig reads Secrets from its own namespace. A ClusterProviderConfig has no namespace, so
// its references must name one.
func TestProviderConfigSecretNamespace(t *testing.T) {
	refs := map[string]string{
		"credentials.secretRef":          `credentials: {source: Secret, secretRef: {name: kea%s}}`,
		"tls.caSecretRef":                `tls: {caSecretRef: {name: kea%s}}`,
		"tls.clientCertificateSecretRef": `tls: {clientCertificateSecretRef: {name: kea%s}}`,
	}
	specs := map[string]string{
		"":           "{servers: [{name: kea1, url: 'http://kea1:8000'}], %s}",
		"servers[].": "{servers: [{name: kea1, url: 'http://kea1:8000'}, {name: kea2, url: 'http://kea2:8000', %s}]}",
	}
	for field, ref := range refs {
		for of, format := range specs {
			for what, namespace := range map[string]string{"left out": "", "empty": `, namespace: ""`} {
				t.Run(of+field+" "+what, func(t *testing.T) {
					spec := fmt.Sprintf(format, fmt.Sprintf(ref, namespace))
					try(t, fromYAML(t, v1alpha1.ProviderConfigKind, spec), check{reason: "A Secret reference in a ProviderConfig needs no namespace."})
					try(t, fromYAML(t, v1alpha1.ClusterProviderConfigKind, spec), check{
						reason: "A Secret reference in a ClusterProviderConfig needs a namespace.",
						want:   of + field + " needs a namespace, because a ClusterProviderConfig is cluster-scoped",
					})
				})
			}
		}
	}
}
