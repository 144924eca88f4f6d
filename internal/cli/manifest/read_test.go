// SPDX-License-Identifier: Apache-2.0

package manifest

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/google/go-cmp/cmp"
	"golang.org/x/text/encoding/unicode"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

const header = "apiVersion: kea.crossplane.io/v1alpha1\nkind: KeaReservation\n"

// host returns a KeaReservation of 7 lines, followed by more fields of spec.forProvider.
func host(name string, more ...string) string {
	text := header + "metadata: {name: " + name + "}\nspec:\n  forProvider:\n    subnet: 10.0.0.0/24\n    hwAddress: 02:00:00:00:00:01\n"
	for _, line := range more {
		text += "    " + line + "\n"
	}
	return text
}

func jsonHost(name string) string {
	return `{"apiVersion": "kea.crossplane.io/v1alpha1", "kind": "KeaReservation", "metadata": {"name": "` + name +
		`"}, "spec": {"forProvider": {"subnetId": 1, "hwAddress": "02:00:00:00:00:01"}}}`
}

// listItem indents a document as an item of a YAML list.
func listItem(indent, doc string) string {
	return indent + "- " + strings.ReplaceAll(strings.TrimSpace(doc), "\n", "\n  "+indent) + "\n"
}

// describe returns a line for each object or problem.
func describe(m Manifests, err error) (lines []string) {
	if invalid, ok := errors.AsType[*InvalidError](err); ok {
		for _, p := range invalid.Problems {
			lines = append(lines, p.String())
		}
		return lines
	}
	if err != nil {
		return []string{err.Error()}
	}
	for _, o := range m.Objects {
		lines = append(lines, fmt.Sprint(o.Source, ": ", KeyOf(o.Resource)))
	}
	if len(m.OtherKinds) > 0 {
		lines = append(lines, fmt.Sprint("skipped ", m.OtherKinds))
	}
	return lines
}

func TestRead(t *testing.T) {
	const first, a, b = "<stdin>:1 (document 1): ", "KeaReservation default/a", "KeaReservation default/b"
	line := func(n int) string { return fmt.Sprintf("<stdin>:%d (document 1): ", n) }
	fieldIn := func(n int) string { return line(n) + "KeaReservation a: spec.forProvider." }
	field := fieldIn(8)
	field6 := line(8) + "KeaReservation6 a: spec.forProvider."
	host6 := func(more string) string {
		return strings.NewReplacer("KeaReservation", "KeaReservation6", "10.0.0.0/24", "2001:db8::/64").Replace(host("a", more))
	}
	utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(host("a"))
	if err != nil {
		t.Fatal(err)
	}
	stored := &v1alpha1.KeaReservation{}
	stored.Spec.ForProvider = v1alpha1.KeaReservationParameters{
		Subnet:    "10.0.0.0/24",
		HWAddress: "02:00:00:00:00:02",
		Hostname:  new("not valid"),
	}
	inCluster := Options{Stored: map[Key]lifecycle.Resource{{v1alpha1.KeaReservationKind, "default", "a"}: stored}}
	unchanged := stored.DeepCopy()
	unchanged.Spec.ForProvider.HWAddress = "02:00:00:00:00:01"
	unchanged.Spec.ManagementPolicies = xpv2.ManagementPolicies{xpv2.ManagementActionAll}
	unchanged.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: v1alpha1.ClusterProviderConfigKind, Name: "default"}
	withSameSpec := Options{Stored: map[Key]lifecycle.Resource{{v1alpha1.KeaReservationKind, "default", "a"}: unchanged}}
	cases := map[string]struct {
		input   string
		options Options
		want    []string
	}{
		"Documents": {
			input: "# hosts\n---\n---\n" + host("a") + "--- # next\n\n# only a comment\n---\n" + host("b") + "---\nnull\n---",
			want:  []string{"<stdin>:4 (document 1): " + a, "<stdin>:15 (document 2): " + b},
		},
		"BOMAndCRLF": {
			input: "\uFEFF" + strings.ReplaceAll("---\n"+host("a")+"---\n"+host("b"), "\n", "\r\n"),
			want:  []string{"<stdin>:2 (document 1): " + a, "<stdin>:10 (document 2): " + b},
		},
		"UTF16":         {input: utf16, want: []string{first + a}},
		"JSONStream":    {input: jsonHost("a") + "\n\n" + jsonHost("b"), want: []string{first + a, "<stdin>:3 (document 2): " + b}},
		"JSONDocuments": {input: jsonHost("a") + "\n---\n" + host("b"), want: []string{first + a, "<stdin>:3 (document 2): " + b}},
		"FlowStyle":     {input: strings.Replace(jsonHost("a"), `"kind"`, "kind", 1), want: []string{first + a}},
		"List": {
			input: "apiVersion: v1\nkind: List\nitems:\n" + listItem("", host("a")) + listItem("", "apiVersion: v1\nkind: Secret") + listItem("", host("b")),
			want:  []string{"<stdin>:1 (document 1, item 1): " + a, "<stdin>:1 (document 1, item 3): " + b, "skipped map[Secret:1]"},
		},
		"TypedList": {
			input: "apiVersion: kea.crossplane.io/v1alpha1\nkind: KeaSubnetList\nitems: [{metadata: {name: s}, spec: {forProvider: {subnet: 10.0.0.0/24}}}]",
			want:  []string{"<stdin>:1 (document 1, item 1): KeaSubnet default/s"},
		},
		"OtherKinds": {
			input: "apiVersion: kea.crossplane.io/v1alpha1\nkind: ClusterProviderConfig\n---\napiVersion: example.com/v1\nkind: AllowList\nspec: 1\nspec: 2",
			want:  []string{"skipped map[AllowList:1 ClusterProviderConfig:1]"},
		},
		"NullAndStatus":    {input: host("a", "hostname: null") + "status: {anything: 1}", want: []string{first + a}},
		"MergeKey":         {input: host("a", "hostname: x", "<<: {hostname: z}"), want: []string{first + a}},
		"DefaultNamespace": {input: host("a"), options: Options{Namespace: "dhcp"}, want: []string{first + "KeaReservation dhcp/a"}},
		"OwnNamespace": {
			input:   host("a, namespace: web"),
			options: Options{Namespace: "dhcp"},
			want:    []string{first + "KeaReservation web/a"},
		},

		"Empty": {input: "# nothing\n---\n", want: []string{"the input contains no objects: check the argument of -f"}},
		"OtherNamespace": {
			input:   host("a, namespace: web"),
			options: Options{Namespace: "dhcp", EnforceNamespace: true},
			want:    []string{line(3) + "KeaReservation a: metadata.namespace is web, but --namespace is dhcp: omit one of them"},
		},
		"Syntax": {
			input: host("a") + "---\nkind: x\n\tname: y\n",
			want:  []string{"<stdin>:9 (document 2): invalid YAML: line 10: found a tab character that violates indentation"},
		},
		"DuplicateKey": {
			input: host("a", "subnet: 10.0.1.0/24"),
			want:  []string{first + `invalid YAML: line 8: key "subnet" already set in map`},
		},
		"Separator":  {input: "--- kind: x\n", want: []string{first + "invalid document separator: start a new line after ---"}},
		"BrokenJSON": {input: jsonHost("a") + "\n{\"kind\"", want: []string{"<stdin>:2 (document 2): invalid JSON: unexpected EOF"}},
		"NotAnObject": {
			input: "- a\n- b\n",
			want:  []string{first + "the document is a list: it must be a Kubernetes object with apiVersion and kind"},
		},
		"NoKind": {input: "replicas: 2", want: []string{first + "apiVersion and kind must be set"}},
		"DHCPv6": {
			input: host("a") + "---\n" + host6("ipAddresses: ['2001:DB8::1', '2001:db8::2']"),
			want:  []string{first + a, "<stdin>:9 (document 2): KeaReservation6 default/a"},
		},
		"DHCPv6Field": {input: host6("ipAddress: '2001:db8::1'"), want: []string{field6 + "ipAddress: unknown field: use ipAddresses"}},
		"DHCPv6Spellings": {
			input: host6("ipAddresses: ['2001:db8::1', '2001:DB8:0::01']"),
			want:  []string{field6 + "ipAddresses lists an address twice, possibly in different spellings: remove the duplicate"},
		},
		"MisspelledKind": {
			input: strings.Replace(host("a"), "Reservation", "Reservaton", 1),
			want:  []string{first + `unknown kind "KeaReservaton" in kea.crossplane.io: use KeaReservation, KeaReservation6, KeaSubnet or KeaSubnet6`},
		},
		"OtherVersion": {
			input: strings.Replace(host("a"), "v1alpha1", "v1", 1),
			want:  []string{first + `unknown apiVersion "kea.crossplane.io/v1" for kind KeaReservation: use kea.crossplane.io/v1alpha1`},
		},
		"UnknownFields": {
			input: host("a", "ip-address: 10.0.0.5", "colour: red"),
			want:  []string{fieldIn(9) + "colour: unknown field: check its spelling and indentation", field + "ip-address: unknown field: use ipAddress"},
		},
		"MisspelledFields": {
			input: host("a", "ipAdress: 10.0.0.5", "id: 1"),
			want:  []string{fieldIn(9) + "id: unknown field: use subnetId", field + "ipAdress: unknown field: use ipAddress"},
		},
		"Synonym": {
			input: host("a", "macAddress: x"),
			want:  []string{field + "macAddress: unknown field: use hwAddress"},
		},
		"DeletionPolicy": {
			input: host("a") + "  deletionPolicy: Orphan\n",
			want: []string{strings.TrimSuffix(field, "forProvider.") + "deletionPolicy is not supported: remove it; to keep the object in Kea " +
				"when the resource is deleted, set managementPolicies to [Observe, Create, Update, LateInitialize]"},
		},
		"MisspelledDeletionPolicy": {
			input: host("a") + "  deletion-policy: Orphan\n",
			want: []string{strings.TrimSuffix(field, "forProvider.") + "deletion-policy: unknown field: use managementPolicies; " +
				"the equivalent of Orphan is [Observe, Create, Update, LateInitialize]"},
		},
		"NestedUnknownFields": {
			input: host("a", "optionData: [{code: 6, csv-format: true, a.b: 1}]"),
			want:  []string{field + "optionData[0].a.b: unknown field: check its spelling and indentation", field + "optionData[0].csv-format: unknown field: use csvFormat"},
		},
		"CommaInFlowStyle": {
			input: host("a", "optionData:", "- {code: 3, data: 10.8.0.1}", "- {name: domain-name-servers, data: 10.8.0.2, 10.8.0.3}"),
			want:  []string{fieldIn(10) + "optionData[1].10.8.0.3: unknown field: inside {...}, a comma ends the preceding value: put the whole value in quotes"},
		},
		"FieldOfItem": {
			input: "apiVersion: v1\nkind: List\nitems:\n" + listItem("", host("b")) + listItem("", host("a", "colour: red")),
			want:  []string{"<stdin>:18 (document 1, item 2): KeaReservation a: spec.forProvider.colour: unknown field: check its spelling and indentation"},
		},
		"WrongTypes": {
			input: host("a", "hostname: no", "clientClasses: [a, 1]", "optionData: {code: 6}"),
			want: []string{
				fieldIn(9) + "clientClasses[1]: must be of type string, not integer: put the value in quotes",
				field + "hostname: must be of type string, not boolean: put the value in quotes",
				fieldIn(10) + "optionData: must be of type array, not object",
			},
		},
		"Range": {
			input: host("a", "optionData: [{code: 255}]"),
			want:  []string{field + "optionData[0].code: should be less than or equal to 254"},
		},
		"NoSpec": {input: header + "metadata: {name: a}", want: []string{first + "KeaReservation a: spec: required field is missing"}},
		"Rule": {
			input: host("a", "ipAddress: 10.0.0.255"),
			want:  []string{line(5) + "KeaReservation a: spec.forProvider: ipAddress must not be the broadcast address of the subnet: choose a host address"},
		},
		"NoName":          {input: host(`""`), want: []string{line(3) + "KeaReservation: metadata.name: required field is missing"}},
		"UnknownMetadata": {input: host("a, label: {}"), want: []string{line(3) + `KeaReservation a: metadata: unknown field "label"`}},
		"NumericLabel": {
			input: host("a, labels: {vlan: 12}"),
			want:  []string{line(3) + "KeaReservation a: metadata: cannot unmarshal number into Go struct field ObjectMeta.labels of type string"},
		},
		"DuplicateName": {
			input: host("a") + "---\n" + host("a"),
			want:  []string{"<stdin>:9 (document 2): " + a + " is also defined in <stdin>:1 (document 1): rename or remove one of them"},
		},
		// The unchanged hostname is accepted, although a new resource could not have it.
		"Update": {
			input:   host("a", "hostname: not valid"),
			options: inCluster,
			want:    []string{fieldIn(7) + "hwAddress is immutable: for a different client, create another KeaReservation"},
		},
		"SameSpec": {input: host("a", "hostname: not valid"), options: withSameSpec, want: []string{first + a}},
		"SameSpecWithInvalidMetadata": {
			input:   host("a, label: {}", "hostname: not valid"),
			options: withSameSpec,
			want:    []string{line(3) + `KeaReservation a: metadata: unknown field "label"`},
		},
		"SameSpecWithUnknownField": {
			input:   host("a", "ip: 10.0.0.5", "hostname: not valid"),
			options: withSameSpec,
			want:    []string{field + "ip: unknown field: use ipAddress"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			tc.options.Stdin = strings.NewReader(tc.input)
			if diff := cmp.Diff(tc.want, describe(read([]string{Stdin}, tc.options))); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestDefaultsAndInvalidName(t *testing.T) {
	m, err := read([]string{Stdin}, Options{Stdin: strings.NewReader(host("a", "clientClasses: []"))})
	if err != nil {
		t.Fatal(err)
	}
	spec := m.Objects[0].Resource.(*v1alpha1.KeaReservation).Spec
	if got := fmt.Sprint(spec.ManagementPolicies, *spec.ProviderConfigReference); got != "[*] {ClusterProviderConfig default}" || spec.ForProvider.ClientClasses == nil {
		t.Errorf("want the defaults of the CRD and an empty list of classes, got %s and %#v", got, spec.ForProvider.ClientClasses)
	}
	got := describe(read([]string{Stdin}, Options{Stdin: strings.NewReader(host("VM_1"))}))
	if len(got) != 1 || !strings.Contains(got[0], `metadata.name: Invalid value: "VM_1"`) {
		t.Errorf("want the name rejected, got %q", got)
	}
}

// TestLargeList checks that a List whose items are decoded separately has the same content.
func TestLargeList(t *testing.T) {
	const n = 500
	var flush, indented string
	var inJSON, want []string
	for i := range n {
		doc := host(fmt.Sprint("h", i), "clientClasses:", "- a", "# comment", "- b")
		flush = flush + listItem("", doc)
		indented = indented + listItem("  ", doc) + "\n# comment\n"
		inJSON = append(inJSON, jsonHost(fmt.Sprint("h", i)))
		want = append(want, fmt.Sprintf("<stdin>:1 (document 1, item %d): KeaReservation default/h%d", i+1, i))
	}
	const list = "apiVersion: v1\nkind: List\nitems:\n"
	// withSecond replaces the second item, which begins in line 15.
	second := listItem("", host("h1", "clientClasses:", "- a", "# comment", "- b"))
	withSecond := func(item string) string { return list + strings.Replace(flush, second, item, 1) }
	cases := map[string]struct{ input, problem string }{
		"Kubectl":           {input: "apiVersion: v1\nitems:\n" + flush + "kind: List\nmetadata:\n  resourceVersion: ''\n"},
		"Indented":          {input: "apiVersion: v1\r\nkind: List\r\nitems:\r\n" + indented},
		"JSON":              {input: `{"apiVersion": "v1", "kind": "List", "items": [` + strings.Join(inJSON, ",") + `], "Items": [1]}`},
		"Anchor":            {input: list + strings.Replace(strings.Replace(flush, "- a\n", "- &a a\n", 1), "- a\n", "- *a\n", 1)},
		"DashOnItsOwnLine":  {input: withSecond("-\n " + second[1:])},
		"UnindentedFlowMap": {input: withSecond("- " + strings.ReplaceAll(jsonHost("h1"), ", ", ",\n") + "\n")},
		"Syntax": {
			input:   withSecond("- kind: x\n\tname: y\n"),
			problem: "<stdin>:1 (document 1): invalid YAML: line 16: found a tab character that violates indentation",
		},
		"DuplicateKey": {
			input:   withSecond("- kind: x\n  kind: y\n"),
			problem: `<stdin>:1 (document 1): invalid YAML: line 16: key "kind" already set in map`,
		},
		"EmptyItem": {
			input:   withSecond("-\n"),
			problem: "<stdin>:1 (document 1, item 2): the document is null: it must be a Kubernetes object with apiVersion and kind",
		},
		"NoAPIVersion": {input: "kind: List\nitems:\n" + flush, problem: "<stdin>:1 (document 1): apiVersion and kind must be set"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			want := want
			if tc.problem != "" {
				want = []string{tc.problem}
			} else if got, err := split("f", []byte(tc.input), new(budget(maxBytes))); len(got) != n {
				t.Errorf("want %d documents, got %d: %v", n, len(got), err)
			}
			if diff := cmp.Diff(want, describe(read([]string{Stdin}, Options{Stdin: strings.NewReader(tc.input)}))); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestPaths(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"d/b.yml":      host("b"),
		"d/a.json":     jsonHost("a"),
		"d/notes.txt":  host("notes"),
		"d/sub/c.yaml": host("c"),
		"e/f/g.yaml":   host("g"),
	} {
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Symlink("d", "link"); err != nil {
		t.Fatal(err)
	}
	cases := map[string]struct {
		paths     string
		recursive bool
		want      string
	}{
		"Directory":    {paths: "d", want: "d/a.json d/b.yml"},
		"Link":         {paths: "link", want: "link/a.json link/b.yml"},
		"Recursive":    {paths: "d/", recursive: true, want: "d/a.json d/b.yml d/sub/c.yaml"},
		"AnyExtension": {paths: "d/notes.txt", want: "d/notes.txt"},
		"NamedTwice":   {paths: "./d/b.yml d", want: "./d/b.yml d/a.json"},
		"NoFiles":      {paths: "e", want: "directory e contains no .json, .yaml or .yml file: add -R to read its subdirectories"},
		"Missing":      {paths: "d nothing", want: "cannot read the manifests: stat nothing: no such file or directory"},
		"URL":          {paths: "https://example.com/a.yaml", want: "cannot read a URL: download the file, or pipe it to -f -"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			m, err := read(strings.Fields(tc.paths), Options{Recursive: tc.recursive})
			var got []string
			for _, o := range m.Objects {
				got = append(got, o.Source.File)
			}
			if err != nil {
				got = []string{err.Error()}
			}
			if strings.Join(got, " ") != tc.want {
				t.Errorf("want %s, got %s", tc.want, got)
			}
		})
	}
}

// read is Read for the provider's kinds.
func read(paths []string, o Options) (Manifests, error) {
	o.Kinds = controller.Kinds
	return Read(paths, o)
}

// endless repeats a text forever.
type endless string

func (e endless) Read(p []byte) (n int, _ error) {
	for n+len(e) <= len(p) || n == 0 {
		n += copy(p[n:], e)
	}
	return n, nil
}

func TestLimits(t *testing.T) {
	for name, tc := range map[string]struct {
		input io.Reader
		want  string
	}{
		"Endless":   {endless("# a comment that never ends\n"), "larger than 256 MiB"},
		"Aliases":   {strings.NewReader("a: &a " + strings.Repeat("x", 1<<20) + "\nb: [" + strings.Repeat("*a, ", 3000) + "]"), "counting what YAML aliases repeat"},
		"Documents": {strings.NewReader(strings.Repeat("a\n---\n", maxDocuments+1)), "more than 500000 documents"},
		"Values":    {strings.NewReader("[" + strings.Repeat("1,", maxValues) + "1]"), "more than 5000000 lines or values"},
		"JSONItems": {strings.NewReader(`{"apiVersion": "v1", "kind": "List", "items": [` + strings.Repeat("1,", maxValues) + "1]}"), "more than 5000000 lines or values"},
	} {
		if got := describe(read([]string{Stdin}, Options{Stdin: tc.input})); len(got) != 1 || !strings.Contains(got[0], tc.want) {
			t.Errorf("%s: want one error with %q, got %.200q", name, tc.want, got)
		}
	}
}
