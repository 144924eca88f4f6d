// SPDX-License-Identifier: Apache-2.0

package terminal

import (
	"regexp"
	"strings"

	"github.com/charmbracelet/x/ansi"
)

// minColumns keeps a text readable after a long label in a narrow terminal.
const minColumns = 20

// hyphenMask replaces the hyphens during wrapping, because ansi.Wordwrap would otherwise split flags
// and resource names. Unicode reserves this noncharacter for a program's internal use.
const hyphenMask = "\uFDD0"

// commandStart matches the start of a shell command inside a message, but not a sentence about the program.
var commandStart = regexp.MustCompile(`\b(curl -|(provider|kubectl kea) lease delete |kubectl (-|annotate |apply |delete |get |patch ))`)

// wrap splits a text at spaces. A word that exceeds the columns stays whole. Nothing marks the end of
// a shell command inside a message, so the command and the rest of the text stay on one line.
func wrap(text string, columns int) []string {
	columns = max(columns, minColumns)
	if ansi.StringWidth(text) <= columns {
		return []string{text}
	}
	command := commandStart.FindStringIndex(text)
	if command == nil {
		return wrapWords(text, columns)
	}
	var lines []string
	if prose := strings.TrimRight(text[:command[0]], " "); prose != "" {
		lines = wrapWords(prose, columns)
	}
	return append(lines, text[command[0]:])
}

func wrapWords(text string, columns int) []string {
	masked := strings.ReplaceAll(text, "-", hyphenMask)
	wrapped := ansi.Wordwrap(masked, columns, "")
	return strings.Split(strings.ReplaceAll(wrapped, hyphenMask, "-"), "\n")
}
