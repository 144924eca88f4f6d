// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
)

func TestSettingWarnings(t *testing.T) {
	t.Parallel()
	type input struct {
		decide.Desired

		host   *kea.Reservation
		subnet kea.ConfiguredSubnet
		class  kea.Class // named "ipxe"
	}
	const fromSubnet, fromClass = "OptionProblem Kea also sends option 67 (boot-file-name) from the subnet", "from a client class"
	pool := kea.Pool{First: ip(100), Last: ip(110)}
	own67 := func(i *input, o kea.OptionData) {
		i.subnet.BootFileOption = true
		i.OptionData = []kea.OptionData{o}
	}
	forClass := func(i *input, class string) {
		i.OptionData = []kea.OptionData{{Name: "domain-name", Data: "a.example", ClientClasses: []string{class}}}
	}
	duid := func(value string) func(*input) {
		return func(i *input) { i.Device = kea.Identifier{Type: kea.TypeDUID, Value: value} }
	}
	// Each case starts with a bootFileName. want is a part of the only warning, or "" for no warning.
	for name, tc := range map[string]struct {
		edit func(*input)
		want string
	}{
		"NoOption": {func(*input) {}, ""},
		"Subnet":   {func(i *input) { i.subnet.BootFileOption = true }, fromSubnet},
		"NoBootFileName": {func(i *input) {
			i.subnet.BootFileOption = true
			i.Texts = nil
		}, ""},
		"InsidePool": {func(i *input) {
			i.subnet.BootFilePools = []kea.Pool{pool}
			i.Addresses = []netip.Addr{ip(100)}
		}, "from the pool"},
		"OutsidePool":       {func(i *input) { i.subnet.BootFilePools = []kea.Pool{pool} }, ""},
		"TestedClass":       {func(i *input) { i.class = kea.Class{BootFileOption: true, Tested: true} }, fromClass},
		"ClassOfOtherHosts": {func(i *input) { i.class.BootFileOption = true }, ""},
		"OwnClass": {func(i *input) {
			i.class.BootFileOption = true
			i.ClientClasses = []string{"ipxe"}
		}, fromClass},
		"AdditionalClass": {func(i *input) {
			i.class.BootFileOption = true
			i.subnet.Additional = []string{"ipxe"}
		}, fromClass},
		"Overridden": {func(i *input) { own67(i, kea.OptionData{Name: "boot-file-name", Data: "a.efi"}) }, ""},
		"Suppressed": {func(i *input) { own67(i, kea.OptionData{Code: 67, NeverSend: new(true)}) }, ""},
		"OverriddenForOneClass": {func(i *input) {
			own67(i, kea.OptionData{Code: 67, Data: "a.efi", ClientClasses: []string{"ipxe"}})
		}, fromSubnet},
		"OverriddenInKea": {func(i *input) {
			i.subnet.BootFileOption = true
			i.host = host(ip(50), withOptions(kea.OptionData{Code: 67, Data: "a.efi"}))
		}, ""},
		"OtherFileInKea": {func(i *input) {
			i.host = host(ip(50), withOptions(kea.OptionData{Code: 67, Data: "b.efi"}))
		}, "from an unmanaged option"},

		"UndefinedClass": {func(i *input) { forClass(i, "typo") }, `UndefinedClass option domain-name names client class "typo"`},
		"DefinedClass":   {func(i *input) { forClass(i, "ipxe") }, ""},
		"BuiltInClass":   {func(i *input) { forClass(i, "KNOWN") }, ""},
		"AssignedClass": {func(i *input) {
			forClass(i, "gold")
			i.ClientClasses = []string{"gold"}
		}, ""},

		"DUID":             {duid("00:03:00:01:02:00:00:00:00:0a"), ""},
		"ClientIDWithDUID": {duid("ff:00:00:00:07:00:03:00:01:02:00:00:00:00:0a"), "with the duid 00:03:00:01:02:00:00:00:00:0a"},
		"ClientIDWithMAC":  {duid("01:02:00:00:00:00:0a"), "with the hwAddress 02:00:00:00:00:0a"},
	} {
		t.Run(name, func(t *testing.T) {
			i := input{Desired: desiredAt(ip(50))}
			i.Texts["boot-file-name"] = new("a.efi")
			tc.edit(&i)
			configured := func(v *decide.View) {
				v.Host = i.host
				v.Settings.Configuration = &kea.Configuration{
					Subnets: map[uint32]kea.ConfiguredSubnet{1: i.subnet},
					Globals: kea.Globals{Classes: map[string]kea.Class{"ipxe": i.class}},
				}
			}
			views := []decide.View{view("memory@kea1"), view("memory@kea2", configured), view("memory@kea3", configured)}
			got := decide.Observe(views, i.Desired, me).Cautions
			if len(got) != min(1, len(tc.want)) || !strings.Contains(fmt.Sprint(got), tc.want) {
				t.Errorf("Observe(...): warnings %+v, want %q", got, tc.want)
			}
			if strings.Contains(fmt.Sprint(got), "a.efi") {
				t.Errorf("Observe(...): warnings %+v show the boot file, whose URL can contain a login", got)
			}
		})
	}
}

// TestRouterWarnings gives a reservation its own routing options.
func TestRouterWarnings(t *testing.T) {
	t.Parallel()
	routers := func(data string) kea.OptionData { return kea.OptionData{Name: "routers", Data: data} }
	routes := func(data string, classes ...string) kea.OptionData {
		return kea.OptionData{Name: "classless-static-route", Data: data, ClientClasses: classes}
	}
	subnetWith := func(all ...kea.OptionData) map[uint32]kea.ConfiguredSubnet {
		return map[uint32]kea.ConfiguredSubnet{subnet.ID: {Prefix: subnet.Prefix, Routes: kea.RoutingOf(all)}}
	}
	const onLink, defaultRoute = "10.123.0.0/24 - 0.0.0.0", "0.0.0.0/0 - 10.123.0.1"
	router := routers("10.123.0.1")
	withoutGateway := subnetWith(routes(onLink))
	for name, tc := range map[string]struct {
		subnets map[uint32]kea.ConfiguredSubnet
		options []kea.OptionData
		// want is a part of the only warning, or "" for no warning.
		want string
	}{
		"SubnetWithoutGateway":   {withoutGateway, []kea.OptionData{router}, "copy the subnet's routes to spec.forProvider.optionData, and add the route " + defaultRoute},
		"OwnDefaultRoute":        {withoutGateway, []kea.OptionData{router, routes(onLink + ", " + defaultRoute)}, ""},
		"OwnIncompleteRoutes":    {withoutGateway, []kea.OptionData{router, routes(onLink)}, "or set the option routers to 0.0.0.0"},
		"UnspecifiedRouter":      {withoutGateway, []kea.OptionData{routers("0.0.0.0")}, ""},
		"NoRouter":               {withoutGateway, nil, ""},
		"SubnetWithDefaultRoute": {subnetWith(routes(defaultRoute)), []kea.OptionData{router}, ""},
		"RoutesOfOneClass":       {subnetWith(routes(onLink, "lab")), []kea.OptionData{router}, ""},
		"RouterOutside":          {subnetWith(), []kea.OptionData{routers("10.9.0.1")}, "router 10.9.0.1 is outside 10.123.0.0/24"},
		"SubnetNotReadYet":       {nil, []kea.OptionData{router}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			v := view("memory@kea1")
			v.Settings.Configuration = &kea.Configuration{Subnets: tc.subnets}
			got := decide.Observe([]decide.View{v}, desiredAt(ip(50), options(tc.options...)), me).Cautions
			if len(got) != min(1, len(tc.want)) || !strings.Contains(fmt.Sprint(got), tc.want) {
				t.Errorf("Observe(...): warnings %+v, want %q", got, tc.want)
			}
		})
	}
}
