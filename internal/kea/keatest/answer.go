// SPDX-License-Identifier: Apache-2.0

package keatest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
)

// object is a JSON object.
type object = map[string]any

// answer is Kea's response to a command.
type answer struct {
	Arguments any    `json:"arguments,omitempty"`
	Result    int    `json:"result"`
	Text      string `json:"text,omitempty"`
}

// Result codes.
const (
	resultSuccess     = 0
	resultError       = 1
	resultUnsupported = 2
	resultEmpty       = 3
	resultConflict    = 4
)

func success(text string, arguments any) answer {
	return answer{Result: resultSuccess, Text: text, Arguments: arguments}
}

func failure(format string, args ...any) answer {
	return answer{Result: resultError, Text: fmt.Sprintf(format, args...)}
}

func empty(text string, arguments any) answer {
	return answer{Result: resultEmpty, Text: text, Arguments: arguments}
}

// encode encodes a response as Kea does: inside an array, with each byte above 0x7f escaped as a
// separate character. Unlike Kea it also escapes object keys, which decodes to the same result.
func (a answer) encode() []byte {
	a.Arguments = characters(a.Arguments)
	a.Text = charactersOf(a.Text)
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode([]answer{a}); err != nil {
		panic(fmt.Sprintf("keatest: cannot encode an answer: %v", err))
	}
	var out bytes.Buffer
	for _, r := range strings.TrimSpace(b.String()) {
		if r < 0x80 {
			out.WriteRune(r)
		} else {
			fmt.Fprintf(&out, `\u%04x`, r)
		}
	}
	return out.Bytes()
}

// characters converts each byte of every string in v to one character, so that encoding/json does
// not replace invalid UTF-8.
func characters(v any) any {
	switch t := v.(type) {
	case string:
		return charactersOf(t)
	case json.RawMessage:
		return json.RawMessage(charactersOf(string(t)))
	case []string:
		return each(t)
	case []any:
		return each(t)
	case []object:
		return each(t)
	case object:
		out := make(object, len(t))
		for k, v := range t {
			out[charactersOf(k)] = characters(v)
		}
		return out
	default:
		return v
	}
}

func each[T any](in []T) []any {
	out := make([]any, len(in))
	for i, v := range in {
		out[i] = characters(v)
	}
	return out
}

func charactersOf(s string) string {
	out := make([]rune, 0, len(s))
	for _, b := range []byte(s) {
		out = append(out, rune(b))
	}
	return string(out)
}
