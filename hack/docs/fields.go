// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

// A schema is the part of a CRD's OpenAPI schema that the tables show.
type schema struct {
	Type        string            `json:"type"`
	Description string            `json:"description"`
	Default     any               `json:"default"`
	Enum        []string          `json:"enum"`
	Required    []string          `json:"required"`
	Properties  map[string]schema `json:"properties"`
	Items       *schema           `json:"items"`
}

// readSchemas returns the schemas of the CRDs in a directory, by kind.
func readSchemas(dir string) (map[string]schema, error) {
	files, err := filepath.Glob(filepath.Join(dir, "*.yaml"))
	if err != nil {
		return nil, err
	}
	out := map[string]schema{}
	for _, file := range files {
		text, err := os.ReadFile(file) //nolint:gosec // The CRD belongs to this checkout.
		if err != nil {
			return nil, err
		}
		var crd struct {
			Spec struct {
				Names    struct{ Kind string }
				Versions []struct {
					Schema struct{ OpenAPIV3Schema schema }
				}
			}
		}
		if err := yaml.Unmarshal(text, &crd); err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		for _, version := range crd.Spec.Versions {
			out[crd.Spec.Names.Kind] = version.Schema.OpenAPIV3Schema
		}
	}
	return out, nil
}

// fields returns the table of an object's fields, including nested fields. The subject is a kind and
// a path, such as "KeaSubnet spec.forProvider". The table only names the fields that another table describes.
func (s *source) fields(subject string) table {
	kind, path, _ := strings.Cut(subject, " ")
	rows := s.allFields(kind, path)
	if path == "status.atProvider" {
		spec := s.allFields(kind, "spec.forProvider")
		rows = summarize(rows, "The spec's fields", "Kea's values of", func(row []string) bool { return mirrorsSpec(row, spec) })
	}
	if ipv4Kind, isIPv6 := strings.CutSuffix(kind, "6"); isIPv6 {
		ipv4 := s.allFields(ipv4Kind, path)
		rows = summarize(rows, "Other fields", "As in a "+ipv4Kind+":", func(row []string) bool {
			return slices.ContainsFunc(ipv4, func(other []string) bool { return slices.Equal(row, other) })
		})
	}
	return rows
}

// mirrorsSpec reports whether a status field only reports the value of the spec's field with the same name.
// A description with a second sentence adds something.
func mirrorsSpec(row []string, spec table) bool {
	if strings.Contains(row[len(row)-1], ". ") {
		return false
	}
	return slices.ContainsFunc(spec, func(field []string) bool { return field[0] == row[0] })
}

// summarize replaces the selected rows with one last row that names their fields.
func summarize(rows table, title, introduction string, selects func(row []string) bool) table {
	out := rows[:1:1]
	var names []string
	for _, row := range rows[1:] {
		if selects(row) {
			names = append(names, row[0])
		} else {
			out = append(out, row)
		}
	}
	if names == nil {
		return out
	}
	last := make([]string, len(rows[0]))
	last[0] = title
	last[len(last)-1] = introduction + " " + strings.Join(names, ", ") + "."
	return append(out, last)
}

func (s *source) allFields(kind, path string) table {
	object := s.schemas[kind]
	for name := range strings.SplitSeq(path, ".") {
		object = object.Properties[name]
	}
	w := fieldWalker{rows: table{{"Field", "Type", "Required", "Default", "Description"}}}
	// Most tables contain the same DHCP options, which only the table of a reservation describes.
	for _, owner := range []string{"KeaReservation", "KeaReservation6"} {
		for _, part := range [][2]string{{"spec", "forProvider"}, {"status", "atProvider"}} {
			ownerPath := part[0] + "." + part[1]
			options := s.schemas[owner].Properties[part[0]].Properties[part[1]].Properties["optionData"].Items
			describesOptions := strings.HasPrefix(kind, "KeaReservation") && path == ownerPath
			if options != nil && !describesOptions {
				w.listed = append(w.listed, listedObject{owner + "." + ownerPath + ".optionData[]", *options})
			}
		}
	}
	w.walk("", object)
	if strings.HasPrefix(path, "status") {
		// Users do not set status fields, so "Required" and "Default" do not apply.
		for i, row := range w.rows {
			w.rows[i] = slices.Delete(row, 2, 4)
		}
	}
	return w.rows
}

// A fieldWalker collects the rows of one table.
type fieldWalker struct {
	rows table
	// listed contains the objects whose fields already have rows.
	listed []listedObject
}

type listedObject struct {
	path   string
	object schema
}

// walk adds a row for each field of an object: first the required fields, then the optional fields.
func (w *fieldWalker) walk(prefix string, object schema) {
	var required, optional []string
	for _, name := range slices.Sorted(maps.Keys(object.Properties)) {
		if slices.Contains(object.Required, name) {
			required = append(required, name)
		} else {
			optional = append(optional, name)
		}
	}
	for _, name := range required {
		w.add(prefix+name, object.Properties[name], "yes")
	}
	for _, name := range optional {
		w.add(prefix+name, object.Properties[name], "no")
	}
}

// add adds the row of a field, followed by the rows of its nested fields. If the table already lists
// identical nested fields, the row refers to them instead.
func (w *fieldWalker) add(path string, field schema, required string) {
	row := []string{code(path), field.typeName(), required, field.defaultValue(), prose(field.Description)}
	w.rows = append(w.rows, row)
	if path == "conditions" {
		return // Conditions have their own page.
	}
	if field.Items != nil {
		path += "[]"
		field = *field.Items
	}
	if len(field.Properties) == 0 {
		return
	}
	for _, other := range w.listed {
		if reflect.DeepEqual(other.object.Properties, field.Properties) {
			row[len(row)-1] += " Has the same fields as " + code(other.path) + "."
			return
		}
	}
	w.listed = append(w.listed, listedObject{path, field})
	w.walk(path+".", field)
}

func (s schema) typeName() string {
	switch {
	case s.Items != nil:
		return "list of " + s.Items.typeName()
	case len(s.Enum) > 0:
		return code(s.Enum...)
	default:
		// Durations and option data have no type in the schema, so that a validation rule can
		// explain why it rejects a number.
		return cmp.Or(s.Type, "string")
	}
}

// defaultValue returns a field's default. The default of an object appears in the rows of its fields.
func (s schema) defaultValue() string {
	if s.Default == nil || s.Type == "object" {
		return ""
	}
	return code(fmt.Sprint(s.Default))
}
