// SPDX-License-Identifier: Apache-2.0

package manifest

import (
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/yaml"
)

// A blockParser parses plain block-style YAML, with one key or item per line, about ten times as
// fast as the YAML library. It gives up on anything else, including every error, and the caller then
// uses the library. FuzzBlockParser checks that both have the same result.
type blockParser struct {
	lines []blockLine
	// scalars caches the values that only the library can parse, such as ["*"].
	scalars map[string]any
}

type blockLine struct {
	indent int
	text   string
}

// maxScalars bounds the cache of values.
const maxScalars = 1000

// parse returns the object in a document, or false if the library has to parse the document.
func (p *blockParser) parse(document []byte) (map[string]any, bool) {
	p.lines = make([]blockLine, 0, 32)
	for line := range strings.Lines(string(document)) {
		line = strings.TrimSuffix(strings.TrimSuffix(line, "\n"), "\r")
		if strings.ContainsFunc(line, func(r rune) bool { return r < ' ' || r > '~' }) {
			return nil, false
		}
		if text := strings.TrimLeft(line, " "); text != "" && text[0] != '#' {
			p.lines = append(p.lines, blockLine{len(line) - len(text), strings.TrimRight(text, " ")})
		}
	}
	if len(p.lines) == 0 {
		return nil, false
	}
	object, ok := p.mapping(p.lines[0].indent)
	return object, ok && len(p.lines) == 0
}

// at reports whether the next line has an indentation, and whether it is an item of a list.
func (p *blockParser) at(indent int) (ok, isItem bool) {
	ok = len(p.lines) > 0 && p.lines[0].indent == indent
	return ok, ok && strings.HasPrefix(p.lines[0].text, "- ")
}

func (p *blockParser) mapping(indent int) (map[string]any, bool) {
	object := map[string]any{}
	for more, _ := p.at(indent); more; more, _ = p.at(indent) {
		key, text, ok := cutKey(p.lines[0].text)
		if _, duplicate := object[key]; !ok || duplicate {
			return nil, false
		}
		p.lines = p.lines[1:]
		if text != "" {
			object[key], ok = p.scalar(text)
		} else {
			object[key], ok = p.nested(indent)
		}
		if !ok {
			return nil, false
		}
	}
	return object, true
}

// nested parses the value below a key. A list may have the same indentation as its key.
func (p *blockParser) nested(keyIndent int) (any, bool) {
	if len(p.lines) == 0 {
		return nil, true
	}
	indent := p.lines[0].indent
	switch _, isItem := p.at(indent); {
	case isItem && indent >= keyIndent:
		return p.sequence(indent)
	case indent > keyIndent:
		return p.mapping(indent)
	default:
		return nil, true
	}
}

func (p *blockParser) sequence(indent int) (list []any, ok bool) {
	for _, more := p.at(indent); more; _, more = p.at(indent) {
		var item any
		text := strings.TrimLeft(p.lines[0].text[1:], " ")
		if _, _, isMapping := cutKey(text); isMapping {
			p.lines[0] = blockLine{indent + len(p.lines[0].text) - len(text), text}
			item, ok = p.mapping(p.lines[0].indent)
		} else {
			p.lines = p.lines[1:]
			item, ok = p.scalar(text)
		}
		if !ok {
			return nil, false
		}
		list = append(list, item)
	}
	return list, true
}

func cutKey(line string) (key, value string, ok bool) {
	key, value, ok = strings.Cut(line, ":")
	return key, strings.TrimLeft(value, " "), ok && isWord(key) && (value == "" || value[0] == ' ')
}

// isWord reports whether an unquoted text is a name that YAML reads as a string.
func isWord(text string) bool {
	const letters, maxKey = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ", 1000
	if text == "" || len(text) > maxKey || strings.IndexByte(letters, text[0]) < 0 || strings.Trim(text, letters+"0123456789._/-") != "" {
		return false
	}
	if len(text) > len("false") {
		return true
	}
	switch strings.ToLower(text) {
	case "y", "n", "yes", "no", "on", "off", "true", "false", "null":
		return false
	}
	return true
}

// scalar parses a value that ends with its line.
func (p *blockParser) scalar(text string) (value any, ok bool) {
	last := len(text) - 1
	isAddress := strings.Count(text, ".") == 3 && text[0] != '.' && strings.Trim(text, "0123456789./") == ""
	switch {
	case isWord(text) || isAddress:
		return text, true
	case text[0] == '"' && last > 0 && text[last] == '"' && !strings.ContainsAny(text[1:last], `"\`):
		return text[1:last], true
	case strings.IndexByte("|>&!*#", text[0]) >= 0:
		return nil, false // The value may continue on other lines, or refer to them.
	}
	value, cached := p.scalars[text]
	if !cached {
		var object map[string]any
		converted, err := yaml.YAMLToJSONStrict([]byte("v: " + text))
		if err != nil || json.Unmarshal(converted, &object) != nil {
			return nil, false
		}
		if value = object["v"]; p.scalars == nil || len(p.scalars) >= maxScalars {
			p.scalars = map[string]any{}
		}
		p.scalars[text] = value
	}
	return runtime.DeepCopyJSONValue(value), true
}
