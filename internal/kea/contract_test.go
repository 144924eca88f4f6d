// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/netip"
	"slices"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// The contract tests verify the Kea behaviour that the provider relies on. They run against keatest
// and a real Kea, each with hosts in memory and in a database (PostgreSQL, and MariaDB for MySQL).
// If a case passes with the real Kea and fails with keatest, keatest is wrong.

// setup customizes a test server. The default has two subnets, the second in a shared network.
type setup struct {
	noSubnets      bool
	notUnique      bool
	missingHooks   []string
	username       string
	password       string
	survivesOutage bool // on-fail: serve-retry-continue
	readOnly       bool // the hosts-database is read-only
	hostBackend    bool // a host backend is loaded even without a database
	hostCache      bool // libdhcp_host_cache
	custom         customization
	tls            *pki // enables HTTPS
	mutualTLS      bool // a client certificate is required
}

// customization is one configuration change, expressed for both keatest and a real Kea.
type customization struct {
	fake func(*keatest.Options)
	real func(*testenv.KeaOptions)
}

// server is a real Kea or a keatest server.
type server struct {
	*kea.Client

	url    string
	target kea.OperationTarget // the store that the tests write hosts to
	other  kea.OperationTarget

	fake            *keatest.Server // nil for a real Kea
	addDHCPv6Hosts  func(n int)     // adds rows of kea-dhcp6 to the database
	restart         func()
	loseDatabase    func()
	restoreDatabase func()
}

// stand creates servers of one kind.
type stand struct {
	name   string
	target kea.OperationTarget
	start  func(t *testing.T, o setup) *server
	// mySQL selects MariaDB, which Kea uses through its MySQL backend, instead of PostgreSQL.
	mySQL bool
}

// databaseType is the type of the database in Kea's configuration.
func (s stand) databaseType() string {
	if s.mySQL {
		return "mysql"
	}
	return "postgresql"
}

const (
	subnetA, subnetB = 1, 2
	unknownSubnet    = 77
)

func stands(t *testing.T) []stand {
	t.Helper()
	first := testenv.StartPostgres(t)
	mysql := testenv.StartMariaDB(t)
	return []stand{
		{"keatest/memory", kea.TargetMemory, func(t *testing.T, o setup) *server { return startFake(t, o, kea.TargetMemory) }, false},
		{"keatest/database", kea.TargetDatabase, func(t *testing.T, o setup) *server { return startFake(t, o, kea.TargetDatabase) }, false},
		{"kea/memory", kea.TargetMemory, func(t *testing.T, o setup) *server { return startReal(t, o, nil) }, false},
		{"kea/postgresql", kea.TargetDatabase, func(t *testing.T, o setup) *server {
			return startReal(t, o, postgres{first.NewDatabase(t)})
		}, false},
		{"kea/mysql", kea.TargetDatabase, func(t *testing.T, o setup) *server {
			mysql.Empty(t)
			return startReal(t, o, mariadb{mysql})
		}, true},
	}
}

func TestContract(t *testing.T) {
	t.Parallel()
	// These cases do not depend on where hosts are stored.
	storeIndependent := []string{
		"Server", "Instance", "LeasesChanged", "MissingHooks", "BasicAuth", "LoginInUTF8", "TLS", "Expired", "ClientCertificate",
		"Subnets", "SubnetsChanged", "SubnetOptions", "OptionBytes", "Leases", "EndLease", "LeasePages",
		"SubnetConfig", "AddSubnet", "OverlappingSubnets", "ClosedSubnet", "UpdateSubnet", "SharedNetwork", "AddSubnets", "SubnetsLost",
		"ClassCommands",
	}
	parts := []struct {
		name string
		run  func(*testing.T, stand)
	}{
		{"Server", contractServer},
		{"Restart", contractRestart},
		{"Instance", contractInstance},
		{"LeasesChanged", contractLeasesChanged},
		{"MissingHooks", contractMissingHooks},
		{"BasicAuth", contractBasicAuth},
		{"LoginInUTF8", contractLoginInUTF8},
		{"TLS", contractTLS},
		{"Expired", contractExpired},
		{"ClientCertificate", contractClientCertificate},
		{"Subnets", contractSubnets},
		{"SubnetsChanged", contractSubnetsChanged},
		{"SubnetContent", contractSubnetContent},
		{"SubnetOptions", contractSubnetOptions},
		{"SubnetConfig", contractSubnetConfig},
		{"AddSubnet", contractAddSubnet},
		{"OverlappingSubnets", contractOverlappingSubnets},
		{"ClosedSubnet", contractClosedSubnet},
		{"UpdateSubnet", contractUpdateSubnet},
		{"DeleteSubnet", contractDeleteSubnet},
		{"SharedNetwork", contractSharedNetwork},
		{"AddSubnets", contractAddSubnets},
		{"SubnetsLost", contractSubnetsLost},
		{"SubnetWithoutLeases", contractSubnetWithoutLeases},
		{"Targets", contractTargets},
		{"ProbeDatabase", contractProbeDatabase},
		{"ReadOnlyDatabase", contractReadOnlyDatabase},
		{"HostCache", contractHostCache},
		{"Probe", contractProbe},
		{"Configuration", contractConfiguration},
		{"ClassCommands", contractClassCommands},
		{"Add", contractAdd},
		{"AddConflict", contractAddConflict},
		{"AddGlobal", contractAddGlobal},
		{"AddRace", contractAddRace},
		{"Identifiers", contractIdentifiers},
		{"Update", contractUpdate},
		{"UpdateLosesHost", contractUpdateLosesHost},
		{"Delete", contractDelete},
		{"Read", contractRead},
		{"NotUnique", contractNotUnique},
		{"RoundTrip", contractRoundTrip},
		{"Options", contractOptions},
		{"OptionBytes", contractOptionBytes},
		{"SentOptions", contractSentOptions},
		{"OpaqueOptions", contractOpaqueOptions},
		{"Text", contractText},
		{"Bytes", contractBytes},
		{"Columns", contractColumns},
		{"ClassNames", contractClassNames},
		{"LongOption", contractLongOption},
		{"Defaults", contractDefaults},
		{"Pages", contractPages},
		{"PageForm", contractPageForm},
		{"PageAfterUpdate", contractPageAfterUpdate},
		{"PageGaps", contractPageGaps},
		{"Reread", contractReread},
		{"Unreadable", contractUnreadable},
		{"Leases", contractLeases},
		{"EndLease", contractEndLease},
		{"LeasePages", contractLeasePages},
	}
	for _, s := range stands(t) {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel() // The tests spend most of their time waiting for servers to start.
			for _, p := range parts {
				if s.target == kea.TargetMemory || !slices.Contains(storeIndependent, p.name) {
					t.Run(p.name, func(t *testing.T) {
						if s.mySQL && p.name == "Reread" { // The case tries every standard option.
							testenv.SkipUnlessAllTests(t)
							testenv.SkipRepetition(t)
						}
						p.run(t, s)
					})
				}
			}
		})
	}
}

func (s *server) version(t *testing.T) string {
	t.Helper()
	capabilities, err := s.Probe(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return capabilities.Version
}

// isAtLeast reports whether the server belongs to a release series of Kea, or to a later series.
func (s *server) isAtLeast(t *testing.T, major, minor int) bool {
	t.Helper()
	return kea.IsAtLeast(s.version(t), major, minor)
}

// raw sends a command with literal JSON arguments and returns the result code.
func (s *server) raw(t *testing.T, command, arguments string) int {
	t.Helper()
	result, text, _ := s.answer(t, command, arguments)
	t.Logf("%s %s: %d %s", command, arguments, result, text)
	return result
}

// answer sends a command with literal JSON arguments and returns the whole response.
func (s *server) answer(t *testing.T, command, arguments string) (result int, text string, args json.RawMessage) {
	t.Helper()
	body := `{"command": "` + command + `", "arguments": ` + arguments + `}`
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, s.url, bytes.NewReader([]byte(body)))
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Content-Type", "application/json")
	req.Close = true // After a restart, the next command could be sent on a connection that has just been closed.
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = resp.Body.Close() }()
	raw, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	var answers []struct {
		Result    int             `json:"result"`
		Text      string          `json:"text"`
		Arguments json.RawMessage `json:"arguments"`
	}
	if err := json.Unmarshal(raw, &answers); err != nil || len(answers) != 1 {
		t.Fatalf("%s: cannot read the answer %s: %v", command, raw, err)
	}
	return answers[0].Result, answers[0].Text, answers[0].Arguments
}

// class returns a one-word category of an error, for test tables.
func class(err error) string {
	var (
		rejected     *kea.RejectedError
		unsupported  *kea.UnsupportedError
		unauthorized *kea.UnauthorizedError
		unreachable  *kea.UnreachableError
		malformed    *kea.MalformedError
		limit        *kea.LimitError
	)
	switch {
	case err == nil:
		return "ok"
	case errors.Is(err, kea.ErrNotFound):
		return "not found"
	case errors.As(err, &rejected):
		return "rejected"
	case errors.As(err, &unsupported):
		return "unsupported"
	case errors.As(err, &unauthorized):
		return "unauthorized"
	case errors.As(err, &unreachable):
		return "unreachable"
	case errors.As(err, &malformed):
		return "malformed"
	case errors.As(err, &limit):
		return "limit"
	default:
		return "other"
	}
}

func wantClass(t *testing.T, what string, err error, want string) {
	t.Helper()
	if got := class(err); got != want {
		t.Errorf("%s: got %s (%v), want %s", what, got, err, want)
	}
}

// mustAdd adds hosts that the case starts from.
func (s *server) mustAdd(t *testing.T, target kea.OperationTarget, hosts ...kea.Reservation) {
	t.Helper()
	for _, r := range hosts {
		if err := s.AddReservation(t.Context(), target, r); err != nil {
			t.Fatalf("cannot add %v to %s: %v", r, target, err)
		}
	}
}

// host returns a reservation in subnet A, without an address if ip is empty.
func host(hw kea.Identifier, ip string) kea.Reservation {
	return hostIn(subnetA, hw, ip)
}

func hostIn(subnetID uint32, hw kea.Identifier, ip string) kea.Reservation {
	r := kea.Reservation{SubnetID: subnetID, Identifier: hw}
	if ip != "" {
		r.IPAddress = netip.MustParseAddr(ip)
	}
	return r
}
