// SPDX-License-Identifier: Apache-2.0

package keatest

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// AddClass adds a client class without a reload, as class-add does.
func (s *Server) AddClass(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	classes := map[string][]kea.OptionData{name: nil}
	maps.Copy(classes, s.options.ClientClasses)
	s.options.ClientClasses = classes
}

func (s *Server) classList(json.RawMessage) answer {
	classes := []object{}
	for _, name := range slices.Sorted(maps.Keys(s.options.ClientClasses)) {
		classes = append(classes, object{memberName: name})
	}
	text := fmt.Sprintf("%d classes found", len(classes))
	if len(classes) == 0 {
		return empty(text, object{"client-classes": classes})
	}
	return success(text, object{"client-classes": classes})
}

func (s *Server) classGet(arguments json.RawMessage) answer {
	var wanted struct{ Name string }
	if err := json.Unmarshal(arguments, &wanted); err != nil {
		return failure("invalid arguments: %v", err)
	}
	for _, class := range s.options.classObjects() {
		if class[memberName] == wanted.Name {
			return success(fmt.Sprintf("Class '%s' definition returned", wanted.Name), object{"client-classes": []object{class}})
		}
	}
	return empty(fmt.Sprintf("Class '%s' not found", wanted.Name), nil)
}
