// SPDX-License-Identifier: Apache-2.0

package manifest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	kjson "k8s.io/apimachinery/pkg/util/json"
)

// A Source is the place of an object in the input.
type Source struct {
	File string `json:"file"`
	// Document counts the non-empty documents of the file from 1. Line is the document's first line.
	Document int `json:"document"`
	Line     int `json:"line"`
	// Item counts the items of a List from 1. It is 0 for an object outside a List.
	Item int `json:"item,omitempty"`
}

// String returns for example "hosts.yaml:12 (document 2)".
func (s Source) String() string {
	if s.Item > 0 {
		return fmt.Sprintf("%s:%d (document %d, item %d)", s.File, s.Line, s.Document, s.Item)
	}
	return fmt.Sprintf("%s:%d (document %d)", s.File, s.Line, s.Document)
}

// A document is the text of one object.
type document struct {
	source Source
	text   []byte
	isJSON bool
	origin *origin
	// err is set if the text cannot be delimited or parsed.
	err error
}

// asJSON returns the document with its text in JSON.
func (d document) asJSON() document {
	if d.err == nil && !d.isJSON {
		d.text, d.err = toJSON(d)
		d.isJSON = true
	}
	return d
}

// split returns the documents of a file. The items of a large List become documents of their own,
// so that they are validated in parallel and are not all in memory as maps at once.
func split(file string, data []byte, left *budget) (out []document, _ error) {
	documents, ok := splitJSON(file, data)
	if !ok {
		if hidesDocument(data) {
			return nil, fmt.Errorf("%s has line ends other than LF or CRLF, so kubectl would skip documents: convert the line ends to LF", file)
		}
		documents = splitYAML(file, data)
	}
	for _, d := range documents {
		d.origin = &origin{text: d.text}
		if err := left.admitYAML(d); err != nil {
			return nil, err
		}
		for _, part := range d.parts() {
			if err := checkValues(part); err != nil {
				return nil, err
			}
			out = append(out, part)
			if len(out) > maxDocuments {
				return nil, errTooMany
			}
		}
	}
	return out, nil
}

// parts returns the items of a large List, or else the document itself.
func (d document) parts() (out []document) {
	if len(d.text) >= largeDocument {
		d = d.asJSON()
		for i, item := range itemsOf(d) {
			part := d
			part.source.Item = i + 1
			part.text = item
			out = append(out, part)
		}
	}
	if out == nil {
		return []document{d}
	}
	return out
}

// splitJSON splits a stream of JSON objects. It returns false if the file does not begin with one,
// because YAML in flow style also begins with a brace.
func splitJSON(file string, data []byte) (out []document, ok bool) {
	if !bytes.HasPrefix(bytes.TrimSpace(data), []byte("{")) {
		return nil, false
	}
	decoder := json.NewDecoder(bytes.NewReader(data))
	line := 1
	counted := 0 // The line breaks before this offset are included in line.
	for len(out) <= maxDocuments {
		start := len(data) - len(bytes.TrimLeft(data[decoder.InputOffset():], " \t\r\n"))
		line += bytes.Count(data[counted:start], []byte("\n"))
		counted = start
		d := document{source: Source{File: file, Document: len(out) + 1, Line: line}, isJSON: true}
		err := decoder.Decode(&struct{}{})
		switch {
		case errors.Is(err, io.EOF):
			return out, true
		case err != nil && mayBeYAML(len(out), data[start:]):
			return nil, false
		case err != nil:
			d.err = fmt.Errorf("invalid JSON: %w", err)
			return append(out, d), true
		}
		d.text = data[start:decoder.InputOffset()]
		out = append(out, d)
	}
	return out, true
}

// mayBeYAML reports whether a file may be YAML, given the number of JSON objects at its start and the
// rest, which is invalid JSON. The first document of a YAML file may be a JSON object.
func mayBeYAML(objects int, rest []byte) bool {
	if objects == 0 {
		return true
	}
	return objects == 1 && rest[0] != '{'
}

// splitYAML splits a file at the lines that begin with "---", and drops the empty documents.
// kubectl also splits at these lines before it calls the parser.
func splitYAML(file string, data []byte) (out []document) {
	var current *document
	start := 0
	offset := 0
	number := 0
	begin := func() {
		out = append(out, document{source: Source{File: file, Document: len(out) + 1, Line: number}})
		current = &out[len(out)-1]
		start = offset
	}
	for line := range bytes.Lines(data) {
		number++
		if len(out) > maxDocuments {
			break
		}
		rest, separates := bytes.CutPrefix(line, []byte("---"))
		switch {
		case separates && isBlank(rest):
			current = nil
		case separates:
			begin()
			current.err = errors.New("invalid document separator: start a new line after ---")
		case current == nil && !isBlank(line):
			begin()
		}
		offset += len(line)
		if current != nil {
			current.text = data[start:offset]
		}
	}
	return out
}

// hidesDocument reports whether a separator follows a line break that only the YAML parser recognizes.
func hidesDocument(data []byte) bool {
	return slices.ContainsFunc([]string{"\r", "\u0085", "\u2028", "\u2029"}, func(lineBreak string) bool {
		return bytes.Contains(data, []byte(lineBreak+"---"))
	})
}

// isBlank reports whether a line of YAML is empty or a comment.
func isBlank(line []byte) bool {
	line = bytes.TrimSpace(line)
	if len(line) == 0 {
		return true
	}
	// The YAML parser ends a comment at a carriage return.
	return line[0] == '#' && !bytes.ContainsRune(line, '\r')
}

// largeDocument is the size in bytes from which the items of a List are decoded separately.
const largeDocument = 64 << 10

// itemsOf returns the items of a List in JSON, or nil if the document is not a valid List.
func itemsOf(d document) []json.RawMessage {
	if d.err != nil {
		return nil
	}
	hasTinyItems := bytes.Count(d.text, []byte(",")) > len(d.text)/8
	if hasTinyItems {
		return nil // The List is not split, so that checkValues refuses it.
	}
	var list struct {
		APIVersion string            `json:"apiVersion"`
		Kind       string            `json:"kind"`
		Items      []json.RawMessage `json:"items"`
	}
	// Unlike encoding/json, this decoder does not take "Items" for "items".
	err := kjson.Unmarshal(d.text, &list)
	if err != nil || list.APIVersion == "" || list.Kind != listKind {
		return nil
	}
	return list.Items
}
