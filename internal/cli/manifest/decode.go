// SPDX-License-Identifier: Apache-2.0

package manifest

import (
	"bytes"
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	metavalidation "k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/yaml"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

const listKind = "List"

// apiVersion is the API version of the managed resources.
var apiVersion = v1alpha1.SchemeGroupVersion.String()

// A decoder converts documents to resources. Each goroutine has its own.
type decoder struct {
	Options

	schemas  map[string]*schema
	out      Manifests
	problems []Problem
	// origin belongs to the current document.
	origin *origin
}

func (d *decoder) report(source Source, message string) {
	d.problems = append(d.problems, Problem{Source: source, Message: message})
}

func (d *decoder) decode(doc document) {
	d.origin = doc.origin
	doc = doc.asJSON()
	var value any
	err := doc.err
	if err == nil {
		err = json.Unmarshal(doc.text, &value)
	}
	switch {
	case err != nil:
		d.report(doc.source, err.Error())
	case value != nil || doc.source.Item > 0:
		d.decodeValue(doc.source, value)
	}
}

// yamlLine matches the line numbers in the errors of the YAML parser.
var yamlLine = regexp.MustCompile(`\bline \d+:`)

// toJSON converts a YAML document. It rejects duplicate keys, because a forgotten "---" would
// otherwise hide a resource. A document with a merge key may override keys.
func toJSON(doc document) ([]byte, error) {
	convert := yaml.YAMLToJSONStrict
	if bytes.Contains(doc.text, []byte("<<:")) || !bytes.Contains(doc.text, []byte(v1alpha1.Group)) {
		convert = yaml.YAMLToJSON
	}
	text, err := convert(doc.text)
	if err == nil {
		return text, nil
	}
	message := strings.NewReplacer("yaml: ", "", "unmarshal errors:", "").Replace(err.Error())
	message = strings.Join(strings.Fields(message), " ")
	message = yamlLine.ReplaceAllStringFunc(message, func(match string) string {
		n, _ := strconv.Atoi(strings.Trim(match, "line :"))
		return fmt.Sprintf("line %d:", doc.source.Line+n-1)
	})
	return nil, fmt.Errorf("invalid YAML: %s", message)
}

func (d *decoder) decodeValue(source Source, value any) {
	object, ok := value.(map[string]any)
	if !ok {
		d.report(source, fmt.Sprintf("the document is %s: it must be a Kubernetes object with apiVersion and kind", typeName(value)))
		return
	}
	kind, _ := object["kind"].(string)
	version, _ := object["apiVersion"].(string)
	group, _, _ := strings.Cut(version, "/")
	switch {
	case version == "" && isKustomization(source.File):
		d.out.OtherKinds[cmp.Or(kind, "Kustomization")]++ // Kustomize requires neither field.
	case kind == "" || version == "":
		d.report(source, "apiVersion and kind must be set")
	case isList(object, group, kind):
		d.decodeList(source, object, version, strings.TrimSuffix(kind, listKind))
	case d.schemas[kind] != nil && version != apiVersion:
		d.report(source, fmt.Sprintf("unknown apiVersion %q for kind %s: use %s", version, kind, apiVersion))
	case d.schemas[kind] != nil:
		d.decodeResource(source, object, kind)
	case group == v1alpha1.Group && !strings.Contains(kind, v1alpha1.ProviderConfigKind):
		d.report(source, fmt.Sprintf("unknown kind %q in %s: use %s", kind, group, d.Kinds.List("", "or")))
	default:
		d.out.OtherKinds[kind]++
	}
}

func isKustomization(file string) bool {
	name := strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
	return strings.EqualFold(name, "kustomization")
}

// isList reports whether an object is a List or a typed list. In other API groups, the kind of an
// ordinary object may also end in "List".
func isList(object map[string]any, group, kind string) bool {
	if kind == listKind {
		return true
	}
	if !strings.HasSuffix(kind, listKind) {
		return false
	}
	return group == v1alpha1.Group || object["items"] != nil
}

// decodeList decodes the items of a List. The items of a typed list, such as a KeaSubnetList, may
// omit their apiVersion and kind.
func (d *decoder) decodeList(source Source, list map[string]any, version, itemKind string) {
	items, ok := list["items"].([]any)
	if !ok && list["items"] != nil {
		d.report(source, "items: must be a list, not "+typeName(list["items"]))
	}
	for i, item := range items {
		if object, ok := item.(map[string]any); ok && object["kind"] == nil && object["apiVersion"] == nil {
			object["apiVersion"] = version
			object["kind"] = itemKind
		}
		at := source
		at.Item = cmp.Or(source.Item, i+1)
		d.decodeValue(at, item)
	}
}

func (d *decoder) decodeResource(source Source, object map[string]any, kind string) {
	delete(object, "status")
	meta, problems := d.decodeMetadata(object["metadata"])
	stored := d.Stored[Key{kind, meta.Namespace, meta.Name}]
	delete(object, "metadata")
	problems = append(problems, d.schemas[kind].validate(object, stored)...)

	r := d.Kinds.Named(kind).Info().New()
	if len(problems) == 0 {
		object["metadata"] = meta
		text, err := json.Marshal(object)
		if err = cmp.Or(err, json.Unmarshal(text, r)); err != nil {
			problems = append(problems, err.Error())
		}
	}
	if len(problems) == 0 {
		d.out.Objects = append(d.out.Objects, Object{r, source, d.origin})
		return
	}
	slices.Sort(problems)
	for _, p := range slices.Compact(problems) {
		d.problems = append(d.problems, Problem{
			Source:  source,
			Message: strings.TrimSpace(kind+" "+meta.Name) + ": " + p,
			path:    p,
			origin:  d.origin,
		})
	}
}

// unstructured converts a pointer to an API type.
func unstructured(value any) map[string]any {
	out, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(value) // An API type always converts.
	return out
}

// decodeMetadata returns the metadata that a client may set, and its problems.
func (d *decoder) decodeMetadata(value any) (metav1.ObjectMeta, []string) {
	var in metav1.ObjectMeta
	var problems []string
	fields, _ := value.(map[string]any)
	err := runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(fields, &in, true)
	if err != nil && !runtime.IsStrictDecodingError(err) {
		// Only the JSON decoder names the field that has the wrong type.
		text, _ := json.Marshal(fields)
		err = cmp.Or(json.Unmarshal(text, &in), err)
	}
	if err != nil {
		problems = append(problems, "metadata: "+strings.TrimPrefix(strings.TrimPrefix(err.Error(), "strict decoding error: "), "json: "))
	}
	out := metav1.ObjectMeta{
		Name:            in.Name,
		Namespace:       cmp.Or(in.Namespace, d.Namespace, metav1.NamespaceDefault),
		Labels:          in.Labels,
		Annotations:     in.Annotations,
		OwnerReferences: in.OwnerReferences,
	}
	if d.EnforceNamespace && out.Namespace != d.Namespace {
		problems = append(problems, fmt.Sprintf("metadata.namespace is %s, but --namespace is %s: omit one of them",
			out.Namespace, d.Namespace))
	}
	if out.Name == "" {
		return out, append(problems, "metadata.name: required field is missing")
	}
	for _, err := range metavalidation.ValidateObjectMeta(&out, true, metavalidation.NameIsDNSSubdomain, field.NewPath("metadata")) {
		problems = append(problems, err.Error())
	}
	return out, problems
}

func typeName(value any) string {
	switch value.(type) {
	case map[string]any:
		return "an object"
	case []any:
		return "a list"
	case string:
		return "a string"
	case bool:
		return "a boolean"
	case nil:
		return "null"
	default:
		return "a number"
	}
}
