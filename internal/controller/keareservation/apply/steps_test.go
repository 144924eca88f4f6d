// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"testing/synctest"
	"time"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/apply"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
)

// step runs one step of a script and returns its output.
func (fx *fixture) step(line string) string {
	words := strings.Fields(line)
	verb := words[0]
	rest := words[1:]
	if verb == "kea" && fx.kea == nil {
		fx.startKeas() // The script sets Kea up before the provider starts.
	}
	steps := map[string]func([]string){
		"config":    fx.stepConfig,
		"start":     func([]string) { fx.start() },
		"provider":  fx.stepProvider,
		"kea":       func(words []string) { fx.stepKea(fx.kea, words) },
		"kea2":      func(words []string) { fx.stepKea(fx.keas[1], words) },
		"want":      fx.stepWant,
		"expect":    fx.stepExpect,
		"delete":    fx.stepDelete,
		"tick":      fx.stepTick,
		"status":    func([]string) { clear(fx.serverStatus) },
		"routine":   fx.stepRoutine,
		"meanwhile": fx.stepMeanwhile,
		"configure": fx.stepConfigure,
		"add":       func([]string) { fx.addServer() },
		"remove":    fx.stepRemove,
		"set":       fx.stepSet,
	}
	run, ok := steps[verb]
	if !ok {
		fx.t.Fatalf("there is no step %q: %s", verb, line)
	}
	run(rest)
	return fx.report()
}

// report returns the output and the changes since the last report.
func (fx *fixture) report() string {
	out := fx.printed
	fx.printed = nil
	if fx.kea == nil {
		return strings.Join(out, "\n")
	}
	for i, server := range fx.keas {
		out = append(out, fx.reportServer(i, server)...)
	}
	for _, name := range fx.names() {
		if state := fx.state(name); state != fx.reported[name] {
			out = append(out, name+" "+state)
			fx.reported[name] = state
		}
	}
	return strings.Join(append(out, fx.changedStatus()...), "\n")
}

// reportServer returns the commands that a server received, and the changes of its reservations.
func (fx *fixture) reportServer(i int, server *keatest.Server) []string {
	sent := "> "
	at := ""
	if fx.servers > 1 {
		sent = fmt.Sprintf("kea%d> ", i+1)
		at = fmt.Sprintf("@kea%d", i+1)
	}
	var out []string
	for _, l := range slices.DeleteFunc(server.Log(), isRoutine) {
		out = append(out, sent+l)
	}
	server.ResetLog()
	for _, place := range []kea.OperationTarget{kea.TargetMemory, kea.TargetDatabase} {
		store := kea.Store{Server: fmt.Sprintf("kea%d", i+1), Place: place}
		now := fx.hosts(i, place)
		for _, h := range fx.observed[store] {
			if !slices.Contains(now, h) {
				out = append(out, fmt.Sprintf("%s%s - %s", place, at, h))
			}
		}
		for _, h := range now {
			if !slices.Contains(fx.observed[store], h) {
				out = append(out, fmt.Sprintf("%s%s + %s", place, at, h))
			}
		}
		fx.observed[store] = now
	}
	return out
}

// changedStatus returns the status of each server whose status has changed since the last report.
func (fx *fixture) changedStatus() []string {
	if fx.set == nil {
		return nil
	}
	var out []string
	for _, st := range fx.set.Servers() {
		now := describeStatus(st)
		if strings.Join(now, "\n") != fx.serverStatus[st.Name] {
			out = append(out, now...)
		}
		fx.serverStatus[st.Name] = strings.Join(now, "\n")
	}
	return out
}

func describeStatus(st servers.ServerStatus) []string {
	out := []string{st.Name + " writes to " + string(st.Storage)}
	if st.Err != nil {
		out[0] = st.Name + " cannot be used: " + st.Err.Error()
	}
	if st.SaveErr != nil {
		out = append(out, st.Name+" not saved: "+st.SaveErr.Error())
	}
	for _, warning := range st.Warnings {
		out = append(out, st.Name+" warning: "+warning)
	}
	return out
}

var routine = []string{"status-get", "list-commands", "version-get", "config-get", "subnet4-list", "subnet4-get", "reservation-get-page", "lease4-get-page", "statistic-get"}

func isRoutineCommand(command string) bool {
	return slices.Contains(routine, strings.Replace(command, "6", "4", 1))
}

func isRoutine(line string) bool {
	command, _, _ := strings.Cut(line, " ")
	return isRoutineCommand(command) && (strings.HasSuffix(line, "-> 0") || strings.HasSuffix(line, "-> 3"))
}

// stepRoutine: `routine` prints how often each command was sent to each server since the last time.
func (fx *fixture) stepRoutine([]string) {
	for i, k := range fx.keas {
		prefix := ""
		if len(fx.keas) > 1 {
			prefix = fmt.Sprintf("kea%d> ", i+1)
		}
		counts := k.Commands()
		for _, name := range slices.Sorted(maps.Keys(counts)) {
			fx.printf("%s%s: %d", prefix, name, counts[name])
		}
		k.ResetCommands()
	}
}

// stepMeanwhile: `meanwhile COMMAND kea …` runs the kea step just before Kea receives the next COMMAND.
// COMMAND can list alternatives, separated by |.
func (fx *fixture) stepMeanwhile(words []string) { fx.meanwhile[words[0]] = words[2:] }

// stepConfig: `config database readonly second persist storage=Memory interval=10s host-cache
// subnet=ID:PREFIX option-def=CODE in-subnet=false out-of-pool=true pool=FIRST-LAST global=true
// identifiers=client-id without=HOOK`.
func (fx *fixture) stepConfig(words []string) {
	for _, word := range words {
		name, value, _ := strings.Cut(word, "=")
		set := map[string]func(){
			"database":    func() { fx.options.Database = keatest.NewDatabase() },
			"backend":     func() { fx.options.HostBackend = true },
			"readonly":    func() { fx.options.DatabaseReadOnly = true },
			"second":      func() { fx.options.ReadOnlyBehind = true },
			"host-cache":  func() { fx.options.HostCache = true },
			"not-unique":  func() { fx.options.AddressesNotUnique = true },
			"without":     func() { fx.options.MissingHooks = append(fx.options.MissingHooks, value) },
			"forbid":      func() { fx.options.Forbidden = append(fx.options.Forbidden, strings.Split(value, ",")...) },
			"read-only":   func() { fx.options.ReadOnly = true },
			"identifiers": func() { fx.options.Identifiers = strings.Split(value, ",") },
			"in-subnet":   func() { fx.options.Global.ReservationsInSubnet = new(value == "true") },
			"out-of-pool": func() { fx.options.Global.ReservationsOutOfPool = new(value == "true") },
			"global":      func() { fx.options.Global.ReservationsGlobal = new(value == "true") },
			"pool": func() {
				first, last, _ := strings.Cut(value, "-")
				s := &fx.options.Subnets[0]
				s.Pools = append(s.Pools, kea.Pool{First: netip.MustParseAddr(first), Last: netip.MustParseAddr(last)})
			},
			"option-def": func() {
				fx.options.OptionDefs = append(fx.options.OptionDefs, keatest.OptionDef{
					Name: "own",
					Code: uint16(number(value)),
					Type: "string",
				})
			},
			"subnet": func() {
				id, prefix, _ := strings.Cut(value, ":")
				fx.options.Subnets = append(fx.options.Subnets, keatest.SubnetWithPool(number(id), prefix))
			},
			"hidden": func() {
				fx.options.Global.OptionData = append(fx.options.Global.OptionData, fx.option(value))
			},
			"persist": func() { fx.config.Persist = true },
			"servers": func() { fx.servers = int(number(value)) },
			"ids":     func() { fx.ids = true },
			"databases": func() {
				fx.options.Database = keatest.NewDatabase()
				fx.databases = int(number(value))
			},
			"memory2": func() { fx.memory2 = true },
			"balanced": func() {
				fx.servers = 2
				fx.balanced = true
			},
			"shared":     func() { fx.config.Shared = true },
			"dhcp4-only": func() { fx.config.DHCP4Only = true },
			"storage":    func() { fx.config.Storage = servers.Storage(value) },
			"interval":   func() { fx.config.Interval = fx.duration(value) },
		}[name]
		if set == nil {
			fx.t.Fatalf("there is no config %q", word)
		}
		set()
	}
}

// addServer: `add kea2` starts another server, and adds it to the configuration.
func (fx *fixture) addServer() {
	fx.servers++
	fx.addKea(fx.options)
	fx.configure()
}

// stepRemove: `remove kea2` takes a server out of the configuration.
func (fx *fixture) stepRemove(words []string) {
	fx.config.Servers = slices.DeleteFunc(slices.Clone(fx.config.Servers), func(s servers.ServerConfig) bool { return s.Name == words[0] })
	fx.configure()
}

// stepSet: `set dhcp4-only` changes the provider configuration.
func (fx *fixture) stepSet(words []string) {
	fx.stepConfig(words)
	fx.configure()
}

func number(s string) uint32 {
	var n uint32
	_, _ = fmt.Sscan(s, &n)
	return n
}

func (fx *fixture) duration(s string) time.Duration {
	d, err := time.ParseDuration(s)
	if err != nil {
		fx.t.Fatal(err)
	}
	return d
}

// stepConfigure: `configure no-hidden` changes Kea's configuration, for the next reload.
func (fx *fixture) stepConfigure([]string) {
	fx.kea.Configure(func(o *keatest.Options) { o.Global.OptionData = nil })
}

// stepProvider: `provider restart` restarts the provider.
func (fx *fixture) stepProvider([]string) {
	fx.stop()
	fx.start()
}

// stepExpect: `expect NAME MAC` prints the address that a new resource would get.
func (fx *fixture) stepExpect(words []string) {
	fx.printf("%s would get %s", words[0], apply.ExpectedAddress(fx.set, fx.desired(words[0], words[1])))
}

// grant reads PREFIX|all|none[:never|unmarked|any].
func (fx *fixture) grant(s string) ownership.Grant {
	prefix, take, _ := strings.Cut(s, ":")
	g := ownership.Grant{Limited: true}
	if prefix == "none" {
		return g
	}
	rule := ownership.Rule{Takeover: map[string]ownership.Takeover{
		"never":    ownership.TakeNothing,
		"":         ownership.TakeUnmarked,
		"unmarked": ownership.TakeUnmarked,
		"any":      ownership.TakeAny,
	}[take]}
	if prefix != "all" {
		rule.Prefixes = []netip.Prefix{netip.MustParsePrefix(prefix)}
	}
	g.Rules = []ownership.Rule{rule}
	return g
}

// option reads CODE|NAME:DATA[,always][,never][,hex], with semicolons for the commas of the data.
func (fx *fixture) option(s string) kea.OptionData {
	code, rest, _ := strings.Cut(s, ":")
	parts := strings.Split(rest, ",")
	o := kea.OptionData{Data: strings.ReplaceAll(parts[0], ";", ",")}
	if fx.family == kea.DHCPv6 {
		o.Space = fx.family.Space()
	}
	o.Code = uint16(number(code))
	if o.Code == 0 {
		o.Name = code
	}
	for _, flag := range parts[1:] {
		switch flag {
		case "always":
			o.AlwaysSend = new(true)
		case "never":
			o.NeverSend = new(true)
		case "hex":
			o.CSVFormat = new(false)
		default:
			o.ClientClasses = append(o.ClientClasses, flag)
		}
	}
	return o
}

// stepTick: `tick 30s` advances the clock.
func (fx *fixture) stepTick(words []string) { fx.tick(fx.duration(words[0])) }

// stepKea: `kea …` changes Kea without the provider.
func (fx *fixture) stepKea(k *keatest.Server, words []string) {
	verb := words[0]
	rest := words[1:]
	switch verb {
	case "restart":
		k.Restart()
	case "reload":
		k.Reload()
	case "dhcp6", "dhcp4":
		k.Configure(func(o *keatest.Options) { o.DHCPv6 = verb == "dhcp6" })
		k.Restart()
	case "load-hooks":
		k.Configure(func(o *keatest.Options) { o.MissingHooks = nil })
		k.Restart()
	case "put":
		k.PutReservation(kea.OperationTarget(rest[0]), fx.host(rest[1:]))
	case "save":
		k.KeepInFile()
	case "keep": // The reservation survives a restart.
		k.PutReservation(kea.OperationTarget(rest[0]), fx.host(rest[1:]))
		k.KeepInFile()
	case "refuse":
		k.PutRefused(fx.host(rest))
	case "garble":
		k.PutUnreadable(kea.OperationTarget(rest[0]), fx.host(rest[1:]))
	case "del":
		k.DropReservation(kea.OperationTarget(rest[0]), fx.host(rest[1:]))
	case "lease":
		l := fx.lease(rest)
		l.CLTT = l.CLTT.Add(time.Until(k.Now()))
		k.AddLease(l)
	case "clock":
		k.MoveClock(fx.duration(rest[0]))
	case "release":
		k.RemoveLease(netip.MustParseAddr(rest[0]))
	case "subnets":
		fx.setSubnets(k, rest)
	case "fail":
		times := 0
		if len(rest) > 2 {
			times = int(number(rest[2]))
		}
		k.Fail(keatest.Fault{Command: strings.TrimPrefix(rest[0], "any"), Kind: keatest.FaultKind(rest[1]), Times: times})
	case "heal":
		k.ClearFaults()
		synctest.Wait() // Commands that hung have ended.
	case "lose-database":
		k.LoseDatabase()
	case "restore-database":
		k.RestoreDatabase()
	case "dhcpv6":
		fx.options.Database.AddDHCPv6Hosts(int(number(rest[0])))
	default:
		fx.t.Fatalf("there is no step kea %q", verb)
	}
}

// setSubnets: `kea subnets none`, or `kea subnets 1:10.64.0.0/16 …`.
func (fx *fixture) setSubnets(k *keatest.Server, words []string) {
	var subnets []keatest.SubnetConfig
	for _, word := range words {
		if id, prefix, ok := strings.Cut(word, ":"); ok {
			subnets = append(subnets, keatest.SubnetWithPool(number(id), prefix))
		}
	}
	k.SetSubnets(subnets...)
}

// host reads MAC [IP] [hostname=…] [boot=…] [class=…] [option=…] [owner=[CLUSTER:][NAMESPACE/]NAME] [site=…]
// [subnet=ID] [prefix=DELEGATED].
func (fx *fixture) host(words []string) kea.Reservation {
	r := kea.Reservation{SubnetID: 1, Identifier: kea.HWAddress(words[0])}
	for _, word := range words[1:] {
		name, value, _ := strings.Cut(word, "=")
		switch name {
		case "hostname":
			r.Hostname = value
		case "boot":
			r.BootFileName = value
		case "class":
			r.ClientClasses = append(r.ClientClasses, value)
		case "option":
			r.OptionData = append(r.OptionData, fx.option(value))
		case "subnet":
			r.SubnetID = number(value)
		case "owner":
			owner, name, ok := strings.Cut(value, ":")
			if !ok {
				owner = cluster
				name = value
			}
			if !strings.Contains(name, "/") {
				name = "ns/" + name
			}
			r.UserContext = ownership.WithMark(r.UserContext, ownership.Owner{
				Cluster:  owner,
				Resource: name,
				Kind:     ownership.KindOf(fx.family),
			}, nil)
		case "prefix":
			r.SetDelegatedPrefixes([]kea.DelegatedPrefix{{Prefix: value}})
		case "site":
			fx.setContext(&r, "site", value)
		default:
			r.SetAddresses(append(r.Addresses(), netip.MustParseAddr(word))...)
		}
	}
	return r
}

func (fx *fixture) setContext(r *kea.Reservation, name string, v any) {
	if r.UserContext == nil {
		r.UserContext = map[string]any{}
	}
	raw, err := json.Marshal(v)
	if err != nil {
		fx.t.Fatal(err)
	}
	var plain any
	if err := json.Unmarshal(raw, &plain); err != nil {
		fx.t.Fatal(err)
	}
	r.UserContext[name] = plain
}

// lease reads MAC IP [client-id=…] [declined] [valid=DURATION].
func (fx *fixture) lease(words []string) kea.Lease {
	ip := netip.MustParseAddr(words[1])
	l := kea.Lease{
		HWAddress:     kea.HWAddress(words[0]),
		IPAddress:     ip,
		SubnetID:      1,
		CLTT:          time.Now().Truncate(time.Second),
		ValidLifetime: time.Hour,
	}
	if ip.Is6() {
		l.DUID = "00:03:00:01:" + words[0]
	}
	for _, word := range words[2:] {
		name, value, _ := strings.Cut(word, "=")
		switch name {
		case "client-id":
			l.ClientID = value
		case "declined":
			l.State = kea.LeaseStateDeclined
			l.HWAddress = kea.Identifier{}
		case "valid":
			l.ValidLifetime = fx.duration(value)
		}
	}
	return l
}
