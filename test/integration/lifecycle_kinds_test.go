// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// A keaObject contains the parts of a reservation or subnet that the life-cycle suite examines.
type keaObject struct {
	// bootFile is set by every resource of the suite, and nextServer by none. DHCPv6 has neither
	// field. A reservation uses its hostname and a client class instead, and a subnet uses its
	// preferred lifetime and a prefix delegation pool.
	bootFile, nextServer string
	options              []kea.OptionData
	userContext          map[string]any
}

// A lifecycleKind adapts a kind of managed resource to the life-cycle suite.
type lifecycleKind struct {
	// name is the kind. variant distinguishes several entries for one kind in the names of the tests.
	name, variant string
	family        kea.Family
	dialect       dialect
	// markerKind is the kind that the ownership marker names, if any.
	markerKind string
	// newResource returns a resource that names the suite's object. newUnrelatedResource names another object.
	newResource, newUnrelatedResource func(fx *fixture, name string) lifecycle.Resource
	// setBootFile and setOptions change the spec.
	setBootFile func(lifecycle.Resource, string)
	setOptions  func(lifecycle.Resource, []v1alpha1.OptionData)
	// observedBootFile returns the boot file in status.atProvider.
	observedBootFile func(lifecycle.Resource) string

	// read, write and remove access the object in Kea directly. write adds or replaces the object.
	read   func(context.Context, *kea.Client) (keaObject, error)
	write  func(context.Context, *kea.Client, keaObject) error
	remove func(context.Context, *kea.Client) error
	// writeCommands are the commands that create and update the object.
	writeCommands []string

	// newDependent returns a resource that needs the object and blocks its deletion, and a function that
	// checks that Kea has the dependent's object. It is nil if nothing depends on the kind.
	newDependent func(*fixture) (lifecycle.Resource, func(context.Context) error)

	// orphans reads the kind's count from the status of a provider configuration.
	orphans func(v1alpha1.ProviderConfigStatus) int64
	// orphanFlags select the kind in the orphans command. orphanHeader and orphanRow are its output
	// after the first two columns.
	orphanFlags             []string
	orphanHeader, orphanRow string
	// The names of the kind's metrics. objectsInEmptyKea is the value of objectsMetric in a new Kea.
	orphansMetric, conditionsMetric, objectsMetric string
	objectsInEmptyKea                              int
}

// sharesCode reports whether another entry of lifecycleKinds tests the same external client.
func (k lifecycleKind) sharesCode() bool { return k.family == kea.DHCPv6 || k.variant != "" }

// runsEveryCase reports whether this run includes all cases of the kind.
func (k lifecycleKind) runsEveryCase() bool {
	if !k.sharesCode() {
		return true
	}
	return testenv.AllTests() && !testenv.SkipsRepetitions()
}

// skipRepetition marks a case that need not run for every kind.
func (k lifecycleKind) skipRepetition(t *testing.T) {
	t.Helper()
	if !k.runsEveryCase() {
		t.Skip("set ALL_TESTS=1 and SKIP_REPETITIONS= to run this case for every kind")
	}
}

// lifecycleKinds lists every kind of managed resource.
var lifecycleKinds = []lifecycleKind{
	reservationKind("", kea.HWAddress(mac), reservationParams{HWAddress: mac, IPAddress: "10.123.0.50"}),
	// The range has one address, so a case fails if a resource's own history blocks the allocation.
	reservationKind("AllocatedByClientID", kea.Identifier{Type: kea.TypeClientID, Value: "010203AA"}, reservationParams{
		Identifier: &v1alpha1.Identifier{Type: v1alpha1.IdentifierTypeClientID, Value: "01:02:03:aa"},
		Allocate:   &v1alpha1.Allocation{First: "10.123.0.50", Last: "10.123.0.50"},
	}),
	reservation6Kind(),
	subnetKind(),
	subnet6Kind(),
}

// subnetKind adapts a KeaSubnet to the suite.
func subnetKind() lifecycleKind {
	return lifecycleKind{
		name:    v1alpha1.KeaSubnetKind,
		dialect: dialect4,
		newResource: func(fx *fixture, name string) lifecycle.Resource {
			return fx.newSubnet(name, v1alpha1.KeaSubnetParameters{})
		},
		newUnrelatedResource: func(fx *fixture, name string) lifecycle.Resource {
			return fx.newSubnet(name, v1alpha1.KeaSubnetParameters{Subnet: "10.64.4.0/24"})
		},
		setBootFile: func(r lifecycle.Resource, name string) { r.(*v1alpha1.KeaSubnet).Spec.ForProvider.BootFileName = &name },
		setOptions: func(r lifecycle.Resource, o []v1alpha1.OptionData) {
			r.(*v1alpha1.KeaSubnet).Spec.ForProvider.OptionData = o
		},
		observedBootFile: func(r lifecycle.Resource) string { return r.(*v1alpha1.KeaSubnet).Status.AtProvider.BootFileName },
		read: func(ctx context.Context, c *kea.Client) (keaObject, error) {
			s, err := c.SubnetConfig(ctx, derivedSubnetID)
			return keaObject{s.BootFileName, s.NextServer, s.OptionData, s.UserContext}, err
		},
		write: func(ctx context.Context, c *kea.Client, o keaObject) error {
			s := kea.SubnetConfig{
				ID:           derivedSubnetID,
				Prefix:       netip.MustParsePrefix("10.64.3.0/24"),
				BootFileName: o.bootFile,
				NextServer:   o.nextServer,
				OptionData:   o.options,
				UserContext:  o.userContext,
			}
			return addOrUpdateSubnet(ctx, c, s)
		},
		remove:        func(ctx context.Context, c *kea.Client) error { return c.DeleteSubnet(ctx, derivedSubnetID) },
		writeCommands: []string{"subnet4-add", "subnet4-update"},
		newDependent: func(fx *fixture) (lifecycle.Resource, func(context.Context) error) {
			machine := fx.newReservation("machine", reservationParams{HWAddress: otherMAC, Subnet: "10.64.3.0/24", IPAddress: "10.64.3.10"})
			return machine, func(ctx context.Context) error {
				_, err := fx.keaClient.Reservation(ctx, kea.TargetMemory, derivedSubnetID, kea.HWAddress(otherMAC))
				return err
			}
		},
		orphans:           func(s v1alpha1.ProviderConfigStatus) int64 { return s.OrphanSubnets },
		orphanFlags:       []string{"--subnets"},
		orphanHeader:      "SUBNET SUBNET-ID SERVER RESERVATIONS LEASES",
		orphanRow:         "10.64.3.0/24 171967360 kea1 1 0",
		orphansMetric:     "provider_kea_orphan_subnets",
		conditionsMetric:  "provider_kea_keasubnet_conditions",
		objectsMetric:     "provider_kea_subnets",
		objectsInEmptyKea: 1,
	}
}

// preferredSeconds contains the preferred lifetime that represents each boot file in a DHCPv6 subnet.
var preferredSeconds = map[string]uint32{firstFile: 3001, secondFile: 3002, handMadeFile: 3003}

// subnet6Kind adapts a KeaSubnet6 to the suite.
func subnet6Kind() lifecycleKind {
	const (
		prefix, id = "2001:db8:64:3::/64", 308421489
		pdPools    = `[{"prefix": "2001:db8:9000::", "prefix-len": 48, "delegated-len": 56}]`
	)
	spec := func(r lifecycle.Resource) *v1alpha1.KeaSubnet6Parameters {
		return &r.(*v1alpha1.KeaSubnet6).Spec.ForProvider
	}
	resourceFor := func(prefix string) func(*fixture, string) lifecycle.Resource {
		return func(fx *fixture, name string) lifecycle.Resource {
			like := fx.newSubnet(name, v1alpha1.KeaSubnetParameters{})
			return &v1alpha1.KeaSubnet6{
				ObjectMeta: like.ObjectMeta,
				Spec: v1alpha1.KeaSubnet6Spec{
					ManagedResourceSpec: like.Spec.ManagedResourceSpec,
					ForProvider:         v1alpha1.KeaSubnet6Parameters{Subnet: prefix},
				},
			}
		}
	}
	bootFileOf := func(seconds uint32) string {
		for name, s := range preferredSeconds {
			if s == seconds {
				return name
			}
		}
		return fmt.Sprint(seconds, "s")
	}
	k := subnetKind()
	k.name = v1alpha1.KeaSubnet6Kind
	k.family = kea.DHCPv6
	k.conditionsMetric = "provider_kea_keasubnet6_conditions"
	k.dialect = dialect6
	k.dialect.bootFileField = "preferred-lifetime"
	k.dialect.bootFileSpec = "preferredLifetime"
	k.dialect.inSpec = func(name string) string { return fmt.Sprint(preferredSeconds[name], "s") }
	k.dialect.inFile = func(name string) string { return fmt.Sprint(`"preferred-lifetime": `, preferredSeconds[name]) }
	k.newResource = resourceFor(prefix)
	k.newUnrelatedResource = resourceFor("2001:db8:64:4::/64")
	k.setBootFile = func(r lifecycle.Resource, name string) {
		spec(r).PreferredLifetime = &metav1.Duration{Duration: time.Duration(preferredSeconds[name]) * time.Second}
	}
	k.setOptions = func(r lifecycle.Resource, o []v1alpha1.OptionData) {
		spec(r).OptionData = convert.Each(o, convert.ToOption6)
	}
	k.observedBootFile = func(r lifecycle.Resource) string {
		return bootFileOf(uint32(cmp.Or(r.(*v1alpha1.KeaSubnet6).Status.AtProvider.PreferredLifetime, &metav1.Duration{}).Seconds()))
	}
	k.read = func(ctx context.Context, c *kea.Client) (keaObject, error) {
		s, err := c.SubnetConfig(ctx, id)
		o := keaObject{options: s.OptionData, userContext: s.UserContext}
		if s.PreferredLifetime != nil {
			o.bootFile = bootFileOf(*s.PreferredLifetime)
		}
		if bytes.Contains(s.Extra["pd-pools"], []byte("2001:db8:9000::")) {
			o.nextServer = handMadeServer
		}
		return o, err
	}
	k.write = func(ctx context.Context, c *kea.Client, o keaObject) error {
		s := kea.SubnetConfig{
			ID:                id,
			Prefix:            netip.MustParsePrefix(prefix),
			PreferredLifetime: new(preferredSeconds[o.bootFile]),
			OptionData:        o.options,
			UserContext:       o.userContext,
		}
		if o.nextServer != "" {
			s.Extra = map[string]json.RawMessage{"pd-pools": json.RawMessage(pdPools)}
		}
		return addOrUpdateSubnet(ctx, c, s)
	}
	k.remove = func(ctx context.Context, c *kea.Client) error { return c.DeleteSubnet(ctx, id) }
	k.writeCommands = []string{"subnet6-add", "subnet6-update"}
	k.newDependent = func(fx *fixture) (lifecycle.Resource, func(context.Context) error) {
		machine := fx.newReservation6("machine", otherMAC, "2001:db8:64:3::10")
		machine.Spec.ForProvider.Subnet = prefix
		return machine, func(ctx context.Context) error {
			_, err := fx.keaClient.Reservation(ctx, kea.TargetMemory, id, kea.HWAddress(otherMAC))
			return err
		}
	}
	k.orphans = func(s v1alpha1.ProviderConfigStatus) int64 { return s.DHCP6.OrphanSubnets }
	k.orphanRow = fmt.Sprintf("%s %d kea1 1 0", prefix, uint32(id))
	return k
}

func addOrUpdateSubnet(ctx context.Context, c *kea.Client, s kea.SubnetConfig) error {
	if err := c.UpdateSubnet(ctx, s); !errors.Is(err, kea.ErrNotFound) {
		return err
	}
	return c.AddSubnet(ctx, s)
}

// reservationKind adapts a KeaReservation to the suite. p must reserve 10.123.0.50 for the device.
func reservationKind(variant string, device kea.Identifier, p reservationParams) lifecycleKind {
	return lifecycleKind{
		name:                 v1alpha1.KeaReservationKind,
		variant:              variant,
		dialect:              dialect4,
		newResource:          func(fx *fixture, name string) lifecycle.Resource { return fx.newReservation(name, *p.DeepCopy()) },
		newUnrelatedResource: func(fx *fixture, _ string) lifecycle.Resource { return fx.newNumberedReservation(60) },
		setBootFile: func(r lifecycle.Resource, name string) {
			r.(*v1alpha1.KeaReservation).Spec.ForProvider.BootFileName = &name
		},
		setOptions: func(r lifecycle.Resource, o []v1alpha1.OptionData) {
			r.(*v1alpha1.KeaReservation).Spec.ForProvider.OptionData = o
		},
		observedBootFile: func(r lifecycle.Resource) string {
			return r.(*v1alpha1.KeaReservation).Status.AtProvider.BootFileName
		},
		read: func(ctx context.Context, c *kea.Client) (keaObject, error) {
			r, err := c.Reservation(ctx, kea.TargetMemory, 1, device)
			return keaObject{r.BootFileName, r.NextServer, r.OptionData, r.UserContext}, err
		},
		write: func(ctx context.Context, c *kea.Client, o keaObject) error {
			r := kea.Reservation{
				SubnetID:     1,
				Identifier:   device,
				IPAddress:    addr("10.123.0.50"),
				BootFileName: o.bootFile,
				NextServer:   o.nextServer,
				OptionData:   o.options,
				UserContext:  o.userContext,
			}
			return addOrUpdate(ctx, c, r)
		},
		remove: func(ctx context.Context, c *kea.Client) error {
			return c.DeleteReservation(ctx, kea.TargetMemory, 1, device)
		},
		writeCommands:    []string{"reservation-add", "reservation-update"},
		orphans:          func(s v1alpha1.ProviderConfigStatus) int64 { return s.Orphans },
		orphanHeader:     "HW-ADDRESS ADDRESS SUBNET-ID SERVER STORE",
		orphanRow:        device.ExternalName() + " 10.123.0.50 1 kea1 memory",
		orphansMetric:    "provider_kea_orphans",
		conditionsMetric: "provider_kea_keareservation_conditions",
		objectsMetric:    "provider_kea_reservations",
	}
}

// reservation6Kind adapts a KeaReservation6 with two addresses to the suite.
func reservation6Kind() lifecycleKind {
	device := kea.HWAddress(mac)
	spec := func(r lifecycle.Resource) *reservation6Params { return &r.(*v1alpha1.KeaReservation6).Spec.ForProvider }
	k := reservationKind("", device, reservationParams{})
	k.name = v1alpha1.KeaReservation6Kind
	k.family = kea.DHCPv6
	k.conditionsMetric = "provider_kea_keareservation6_conditions"
	k.dialect = dialect6
	k.markerKind = k.name
	k.newResource = func(fx *fixture, name string) lifecycle.Resource {
		return fx.newReservation6(name, mac, ip6("50"), ip6("40"))
	}
	k.newUnrelatedResource = func(fx *fixture, name string) lifecycle.Resource {
		return fx.newReservation6(name, otherMAC, ip6("60"))
	}
	k.setBootFile = func(r lifecycle.Resource, name string) { spec(r).Hostname = &name }
	k.setOptions = func(r lifecycle.Resource, options []v1alpha1.OptionData) {
		spec(r).OptionData = nil
		for _, o := range options {
			spec(r).OptionData = append(spec(r).OptionData, v1alpha1.OptionData6(o))
		}
	}
	k.observedBootFile = func(r lifecycle.Resource) string { return r.(*v1alpha1.KeaReservation6).Status.AtProvider.Hostname }
	k.read = func(ctx context.Context, c *kea.Client) (keaObject, error) {
		r, err := c.Reservation(ctx, kea.TargetMemory, 1, device)
		o := keaObject{bootFile: r.Hostname, options: r.OptionData, userContext: r.UserContext}
		if slices.Contains(r.ClientClasses, "by-hand") {
			o.nextServer = handMadeServer
		}
		if err == nil && !slices.Equal(r.Addresses(), []netip.Addr{addr(ip6("50")), addr(ip6("40"))}) {
			err = fmt.Errorf("the reservation has the addresses %v", r.Addresses())
		}
		return o, err
	}
	k.write = func(ctx context.Context, c *kea.Client, o keaObject) error {
		r := newHost6(mac, ip6("50"), ip6("40"))
		r.Hostname = o.bootFile
		r.OptionData = o.options
		r.UserContext = o.userContext
		if o.nextServer != "" {
			r.ClientClasses = []string{"by-hand"}
		}
		return addOrUpdate(ctx, c, r)
	}
	k.orphans = func(s v1alpha1.ProviderConfigStatus) int64 { return s.DHCP6.Orphans }
	k.orphanHeader += " KIND"
	k.orphanRow = mac + " " + ip6("50") + " 1 kea1 memory KeaReservation6"
	return k
}

func addOrUpdate(ctx context.Context, c *kea.Client, r kea.Reservation) error {
	if _, err := c.Reservation(ctx, kea.TargetMemory, 1, r.Identifier); errors.Is(err, kea.ErrNotFound) {
		return c.AddReservation(ctx, kea.TargetMemory, r)
	}
	return c.UpdateReservation(ctx, kea.TargetMemory, r)
}

// A dialect contains the values of the suite that depend on the family or the kind.
type dialect struct {
	// bootFileField is Kea's name of keaObject.withBootFile, and bootFileSpec is its name in the spec.
	bootFileField, bootFileSpec string
	// inSpec and inFile return the text of a boot file in the spec and in Kea's configuration file.
	inSpec, inFile func(bootFile string) string
	// refusedOption is refused by Kea with refusalText. Kea does not return the data of opaqueOption.
	refusedOption v1alpha1.OptionData
	opaqueOption  kea.OptionData
}

func verbatim(bootFile string) string { return bootFile }

var (
	dialect4 = dialect{
		bootFileField: "boot-file-name",
		bootFileSpec:  "bootFileName",
		refusedOption: v1alpha1.OptionData{Name: "ntp-servers", Data: refusalText},
		opaqueOption:  kea.OptionData{Code: optionVendor, CSVFormat: new(false), Data: vendorData},
		inSpec:        verbatim,
		inFile:        verbatim,
	}
	dialect6 = dialect{
		bootFileField: "hostname",
		bootFileSpec:  "hostname",
		refusedOption: v1alpha1.OptionData{Name: "dns-servers", Data: refusalText},
		opaqueOption:  kea.OptionData{Code: 94, CSVFormat: new(false), Data: "0102"}, // s46-cont-mape
		inSpec:        verbatim,
		inFile:        verbatim,
	}
)
