// SPDX-License-Identifier: Apache-2.0

package manifest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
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
	// err is set if the text cannot be delimited.
	err error
}

// split returns the documents of a file. The items of a large List become documents of their own,
// because parsing the List in one piece would need about 30 times its size in memory.
func split(file string, data []byte) []document {
	documents, ok := splitJSON(file, data)
	if !ok {
		documents = splitYAML(file, data)
	}
	var out []document
	for _, d := range documents {
		items := itemsOf(d)
		if len(items) == 0 {
			out = append(out, d)
		}
		for i, item := range items {
			d.source.Item, d.text = i+1, item
			out = append(out, d)
		}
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
	for line, counted := 1, 0; ; {
		start := len(data) - len(bytes.TrimLeft(data[decoder.InputOffset():], " \t\r\n"))
		line, counted = line+bytes.Count(data[counted:start], []byte("\n")), start
		d := document{source: Source{File: file, Document: len(out) + 1, Line: line}, isJSON: true}
		switch err := decoder.Decode(&struct{}{}); {
		case errors.Is(err, io.EOF):
			return out, true
		case err != nil && (len(out) == 0 || len(out) == 1 && data[start] != '{'):
			return nil, false
		case err != nil:
			d.err = fmt.Errorf("invalid JSON: %w", err)
			return append(out, d), true
		}
		d.text = data[start:decoder.InputOffset()]
		out = append(out, d)
	}
}

// splitYAML splits a file at the lines that begin with "---", and drops the empty documents.
func splitYAML(file string, data []byte) (out []document) {
	var current *document
	start, offset, number := 0, 0, 0
	begin := func() {
		out = append(out, document{source: Source{File: file, Document: len(out) + 1, Line: number}})
		current, start = &out[len(out)-1], offset
	}
	for line := range bytes.Lines(data) {
		number++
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
		if offset += len(line); current != nil {
			current.text = data[start:offset]
		}
	}
	return out
}

// isBlank reports whether a line of YAML is empty or a comment.
func isBlank(line []byte) bool {
	line = bytes.TrimSpace(line)
	return len(line) == 0 || line[0] == '#'
}

// largeDocument is the size in bytes from which the items of a List are parsed separately.
const largeDocument = 64 << 10

// itemsOf returns the items of a large List, or nil if the document has to be parsed as a whole.
func itemsOf(d document) [][]byte {
	if d.err != nil || len(d.text) < largeDocument {
		return nil
	}
	if !d.isJSON {
		return yamlItems(d.text)
	}
	var list struct {
		Kind  string            `json:"kind"`
		Items []json.RawMessage `json:"items"`
	}
	if json.Unmarshal(d.text, &list) != nil || list.Kind != listKind {
		return nil
	}
	out := make([][]byte, len(list.Items))
	for i, item := range list.Items {
		out[i] = item
	}
	return out
}

// yamlItems returns the items of a List in the block style that kubectl prints. It returns nil if
// the text may have an anchor, which other items could refer to.
func yamlItems(text []byte) (items [][]byte) {
	if bytes.Contains(text, []byte(": &")) || bytes.Contains(text, []byte("- &")) {
		return nil
	}
	var dash []byte // the indentation of the items, followed by "- "
	isList, inItems := false, false
	for line := range bytes.Lines(text) {
		if inItems && dash == nil && !isBlank(line) {
			dash = append(slices.Clone(line[:len(line)-len(bytes.TrimLeft(line, " "))]), "- "...)
		}
		switch {
		case inItems && dash != nil && bytes.HasPrefix(line, dash):
			item := slices.Clone(line)
			item[len(dash)-2] = ' '
			items = append(items, item)
		case line[0] != ' ' && !isBlank(line):
			key := strings.TrimSpace(string(line))
			isList, inItems = isList || key == "kind: "+listKind, key == "items:"
		case inItems && len(items) > 0:
			items[len(items)-1] = append(items[len(items)-1], line...)
		case inItems && !isBlank(line):
			return nil
		}
	}
	if !isList {
		return nil
	}
	return items
}
