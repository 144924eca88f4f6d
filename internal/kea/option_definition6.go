// SPDX-License-Identifier: Apache-2.0

package kea

import "slices"

// standardOptions6 are the options built into kea-dhcp6 (Kea ARM, "Standard DHCPv6 Options"). The
// contract test TestContractDHCPv6 compares this table with a real Kea.
var standardOptions6 = inSpace(DHCPv6.Space(), slices.Concat(
	define(OptionDefinition{form: textForm, MaxValues: 1}, `41 new-posix-timezone 42 new-tzdb-timezone 59 bootfile-url
		103 v6-captive-portal`),
	define(OptionDefinition{form: valueForm, MaxValues: 1}, `4 ia-ta 7 preference 8 elapsed-time 12 unicast 17 vendor-opts
		19 reconf-msg 32 information-refresh-time 46 clt-time 51 v6-lost 57 v6-access-domain 64 aftr-name
		65 erp-local-domain-name 67 pd-exclude 80 link-address 82 solmax-rt 83 inf-max-rt 135 relay-source-port`),
	define(OptionDefinition{form: valueForm, MaxValues: 2}, `13 status-code 37 remote-id 39 client-fqdn 44 lq-query
		47 lq-relay-data`),
	define(OptionDefinition{form: valueForm, MaxValues: 3}, `3 ia-na 5 iaaddr 25 ia-pd 36 geoconf-civic 62 nii`),
	define(OptionDefinition{form: valueForm, MaxValues: 4}, `26 iaprefix`),
	define(OptionDefinition{form: valueForm}, `16 vendor-class`),
	define(OptionDefinition{form: listForm}, `6 oro 43 ero 61 client-arch-type 74 rdnss-selection`),
	define(OptionDefinition{form: domainListForm}, `21 sip-server-dns 24 domain-search 29 nis-domain-name
		30 nisp-domain-name 33 bcmcs-server-dns 58 sip-ua-cs-list`),
	define(OptionDefinition{form: addressListForm}, `22 sip-server-addr 23 dns-servers 27 nis-servers 28 nisp-servers
		31 sntp-servers 34 bcmcs-server-addr 40 pana-agent 48 lq-client-link 52 capwap-ac-v6 88 dhcp4o6-server-addr
		143 ipv6-address-andsf`),
	define(OptionDefinition{MaxValues: 1}, `1 clientid 2 serverid 9 relay-msg 11 auth 15 user-class 18 interface-id
		38 subscriber-id 53 relay-id 79 client-linklayer-addr 87 dhcpv4-message`),
	define(OptionDefinition{}, `60 bootfile-param 136 v6-sztp-redirect 144 v6-dnr`),
	define(OptionDefinition{Container: true}, `14 rapid-commit 20 reconf-accept 45 client-data 148 addr-reg-enable`),
	define(OptionDefinition{Container: true, Encapsulates: "v6-ntp-server-suboptions"}, `56 ntp-server`),
	define(OptionDefinition{Container: true, Encapsulates: "rsoo-opts"}, `66 rsoo`),
	define(OptionDefinition{Container: true, Encapsulates: "s46-cont-mape-options"}, `94 s46-cont-mape`),
	define(OptionDefinition{Container: true, Encapsulates: "s46-cont-mapt-options"}, `95 s46-cont-mapt`),
	define(OptionDefinition{Container: true, Encapsulates: "s46-cont-lw-options"}, `96 s46-cont-lw`),
))

// inSpace moves definitions into an option space.
func inSpace(space string, definitions []OptionDefinition) []OptionDefinition {
	for i := range definitions {
		definitions[i].Space = space
	}
	return definitions
}
