// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/netip"
	"strings"

	"pgregory.net/rapid"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// model simulates the stores of some servers. Its hosts contain everything that Kea stores, which is more
// than Kea returns (see asReturned).
type model struct {
	order  []kea.Store
	stores map[kea.Store]*modelStore
	leases []kea.Lease
}

type hostKey struct {
	subnetID uint32
	hw       kea.Identifier
}

type modelStore struct {
	primary bool
	hosts   map[hostKey]*kea.Reservation
	// The remaining fields are the mirror's records of the device's host.
	tombstone      *kea.Reservation
	normalizedForm *mirror.NormalizedForm
	refusal        *mirror.Refusal
}

func (m *model) clone() *model {
	out := &model{order: m.order, leases: m.leases, stores: map[kea.Store]*modelStore{}}
	for at, st := range m.stores {
		c := *st
		c.hosts = map[hostKey]*kea.Reservation{}
		for k, r := range st.hosts {
			c.hosts[k] = new(r.Clone())
		}
		out.stores[at] = &c
	}
	return out
}

// String lists the hosts of all stores for a failure message.
func (m *model) String() string {
	var b strings.Builder
	for _, at := range m.order {
		for _, r := range m.stores[at].hosts {
			fmt.Fprintf(&b, "%s %+v\n", at, *r)
		}
	}
	return b.String()
}

func (m *model) primaryOf(at kea.Store) kea.Store {
	for other, st := range m.stores {
		if other.Server == at.Server && st.primary {
			return other
		}
	}
	return at
}

// asReturned returns a host as Kea reports it, without the data of option 43.
func asReturned(r *kea.Reservation) *kea.Reservation {
	if r == nil {
		return nil
	}
	out := r.Clone()
	for i, o := range out.OptionData {
		if o.Code == 43 {
			out.OptionData[i].Data = ""
			out.OptionData[i].CSVFormat = new(false)
		}
	}
	return &out
}

// asStored returns a host in the normalized form that Kea stores.
func asStored(r kea.Reservation) *kea.Reservation {
	out := r.Clone()
	out.Hostname = strings.TrimSuffix(out.Hostname, ".")
	for i := range out.OptionData {
		o := &out.OptionData[i]
		o.Space = "dhcp4"
		switch {
		case o.Code == 6 || o.Name == "domain-name-servers":
			o.Code = 6
			o.Name = "domain-name-servers"
		case o.Code == 43:
			o.Name = "vendor-encapsulated-options"
		case o.Code == 125:
			o.Name = "vivso-suboptions"
		}
		if o.CSVFormat == nil {
			o.CSVFormat = new(true)
		}
		if !*o.CSVFormat {
			o.Data = strings.ToUpper(o.Data)
		}
		o.AlwaysSend = new(isTrue(o.AlwaysSend))
		o.NeverSend = new(isTrue(o.NeverSend))
	}
	return &out
}

// execute runs a step as internal/controller/keareservation/apply does, and records Kea's normalized form.
func (m *model) execute(t *rapid.T, step decide.Step, desired decide.Desired) {
	st := m.stores[step.Store]
	k := hostKey{step.Want.SubnetID, step.Want.Identifier}
	_, exists := st.hosts[k]
	switch step.Action {
	case decide.Remove:
		delete(st.hosts, k)
		return
	case decide.Add:
		if exists {
			t.Fatalf("a step adds an existing host: %+v", step)
		}
	case decide.Update:
		if !exists {
			t.Fatalf("a step updates a missing host: %+v", step)
		}
	}
	if step.Want.IPAddress.IsValid() {
		for other, r := range st.hosts {
			if other != k && r.IPAddress == step.Want.IPAddress {
				t.Fatalf("a step writes the address of another host: %+v", step)
			}
		}
	}
	st.hosts[k] = asStored(step.Want)
	got := asReturned(st.hosts[k])
	switch {
	case decide.Same(step.Want, *got):
	case !step.Restore && decide.NotKept(step.Want, *got, desired) != "":
		t.Fatalf("the model keeps every field, but NotKept reports %s: %+v", decide.NotKept(step.Want, *got, desired), got)
	default:
		st.normalizedForm = &mirror.NormalizedForm{Want: step.Want, Got: *got}
	}
}

// views returns the view of every store.
func (m *model) views(desired decide.Desired) []decide.View {
	var out []decide.View
	for _, at := range m.order {
		st := m.stores[at]
		v := view(at.String(), leased(m.leases...), has(asReturned(st.hosts[hostKey{subnet.ID, mac}])))
		v.Primary = st.primary
		v.NormalizedForm = st.normalizedForm
		v.Refusal = st.refusal
		if v.Host == nil && st.primary {
			v.Tombstone = asReturned(st.tombstone)
		}
		out = append(out, v)
	}
	for n := range out {
		for k, r := range m.stores[out[n].Store].hosts {
			if k.hw != mac {
				out[n].Holders = append(out[n].Holders, *asReturned(r))
			}
		}
	}
	return out
}

// drawModel draws servers and the content of their stores.
func drawModel(t *rapid.T) *model {
	m := &model{stores: map[kea.Store]*modelStore{}}
	for _, server := range []string{"kea1", "kea2"}[:rapid.IntRange(1, 2).Draw(t, "servers")] {
		for _, name := range rapid.SampledFrom([][]string{
			{"memory"},
			{"memory", "database"},
			{"database", "memory"},
		}).Draw(t, "stores, the primary one first") {
			at := kea.Store{Server: server, Place: kea.OperationTarget(name)}
			m.stores[at] = &modelStore{
				primary: len(m.order) == 0 || m.order[len(m.order)-1].Server != server,
				hosts:   map[hostKey]*kea.Reservation{},
			}
			m.order = append(m.order, at)
			m.drawHosts(t, at)
		}
	}
	if rapid.Bool().Draw(t, "leased") {
		m.leases = []kea.Lease{lease(drawAddress(t, "lease"), noon)}
	}
	return m
}

// drawHosts draws the hosts of a store: the device's hosts in the subnet and in another subnet, and the hosts
// of other devices.
func (m *model) drawHosts(t *rapid.T, at kea.Store) {
	st := m.stores[at]
	used := map[netip.Addr]bool{}
	put := func(r *kea.Reservation) {
		if used[r.IPAddress] {
			return
		}
		used[r.IPAddress] = r.IPAddress.IsValid()
		st.hosts[hostKey{r.SubnetID, r.Identifier}] = asStored(*r)
	}
	if rapid.Bool().Draw(t, at.String()+" has the device") {
		put(drawHost(t, at.String()))
	} else if st.primary && rapid.Bool().Draw(t, at.String()+" has lost the device") {
		r := drawHost(t, at.String())
		r.UserContext = maps.Clone(r.UserContext)
		if r.UserContext == nil {
			r.UserContext = map[string]any{}
		}
		r.UserContext["crossplane"] = marked(me)["crossplane"]
		st.tombstone = asStored(*r)
	}
	for n := range rapid.IntRange(0, 2).Draw(t, at.String()+" other hosts") {
		r := drawHost(t, at.String())
		r.Identifier = kea.HWAddress(fmt.Sprintf("00:00:00:00:00:%02x", n))
		put(r)
	}
	if rapid.Bool().Draw(t, at.String()+" has the device in another subnet") {
		r := drawHost(t, at.String())
		r.SubnetID = 2
		r.IPAddress = netip.MustParseAddr("10.124.0.50")
		st.hosts[hostKey{2, mac}] = asStored(*r)
	}
}

// drawHost draws a host of the device.
func drawHost(t *rapid.T, label string) *kea.Reservation {
	r := host(none)
	if rapid.IntRange(0, 4).Draw(t, label+" address set") > 0 {
		r.IPAddress = drawAddress(t, label+" address")
	}
	r.Hostname = rapid.SampledFrom([]string{"", "a", "theirs"}).Draw(t, label+" hostname")
	r.BootFileName = rapid.SampledFrom([]string{"", "x.efi", "caf\xe9"}).Draw(t, label+" boot file")
	r.ClientClasses = rapid.SampledFrom([][]string{nil, {"gold"}, {"silver"}}).Draw(t, label+" classes")
	for _, o := range []kea.OptionData{
		{Code: 3, Name: "routers", Data: "10.123.0.1"},
		{Code: 6, Data: "10.0.0.2"},
		{Code: 6, Data: "10.0.0.3", ClientClasses: []string{"gold"}},
		{Code: 43, Data: "01FF", CSVFormat: new(false)},
		{Code: 125, Data: "2234"},
		{Code: 125, Data: "9"},
		{Code: 222, Data: "cafe", CSVFormat: new(false), AlwaysSend: new(true)},
	} {
		if rapid.IntRange(0, 4).Draw(t, label+" option") == 0 {
			r.OptionData = append(r.OptionData, o)
		}
	}
	switch rapid.IntRange(0, 4).Draw(t, label+" mark") {
	case 0:
		r.UserContext = marked(me, drawManages(t, label)...)
	case 1:
		r.UserContext = marked(vm02, drawManages(t, label)...)
	case 2:
		r.UserContext = map[string]any{"note": "keep"}
	case 3:
		r.UserContext = map[string]any{"note": "keep", "crossplane": marked(me)["crossplane"]}
	}
	if rapid.IntRange(0, 3).Draw(t, label+" extra") == 0 {
		r.Extra = map[string]json.RawMessage{"new-member": json.RawMessage(`1`)}
	}
	return r
}

func drawManages(t *rapid.T, label string) []any {
	var out []any
	for _, f := range []string{
		"hostname", "boot-file-name", "client-classes", "option-data/dhcp4/6", "option-data/dhcp4/domain-name-servers", "option-data/dhcp4/125",
	} {
		if rapid.IntRange(0, 3).Draw(t, label+" manages") == 0 {
			out = append(out, f)
		}
	}
	return out
}
