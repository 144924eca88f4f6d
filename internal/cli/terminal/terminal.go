// SPDX-License-Identifier: Apache-2.0

// Package terminal prints the commands' reports. In a terminal, it wraps and colors the lines. A
// file or a pipe receives the lines unchanged.
package terminal

import (
	"bufio"
	"io"
	"os"
	"strings"

	"github.com/charmbracelet/x/ansi"
	"golang.org/x/term"
)

// A Style is the appearance of a line in a terminal with colors.
type Style = ansi.Style

// Styles. They use only the basic colors, which the user's theme adapts to its background.
var (
	Plain   Style
	Heading = Style{}.Bold()
	Good    = Style{}.ForegroundColor(ansi.Green)
	Warning = Style{}.ForegroundColor(ansi.Yellow)
	Problem = Style{}.ForegroundColor(ansi.Red).Bold()
)

// Width returns the number of columns of a terminal. It returns 0 for any other destination, and for
// a terminal that does not understand escape sequences.
func Width(to io.Writer) int {
	file, isFile := to.(*os.File)
	if !isFile || os.Getenv("TERM") == "dumb" {
		return 0
	}
	width, _, err := term.GetSize(int(file.Fd())) //nolint:gosec // A file descriptor fits in an int.
	if err != nil {
		return 0
	}
	return width
}

// A Writer prints lines. The caller removes control characters from the text, with kea.Printable.
type Writer struct {
	out   *bufio.Writer
	width int
	color bool
}

// NewWriter returns a buffered Writer. A NO_COLOR that is not empty disables the colors (https://no-color.org).
func NewWriter(to io.Writer) *Writer {
	width := Width(to)
	return &Writer{
		out:   bufio.NewWriter(to),
		width: width,
		color: width > 0 && os.Getenv("NO_COLOR") == "",
	}
}

// IsTerminal reports whether the Writer wraps lines.
func (w *Writer) IsTerminal() bool { return w.width > 0 }

// Line prints a line without wrapping it. Use it for tables, and for text that the user pastes.
func (w *Writer) Line(style Style, text string) {
	if w.color && len(style) > 0 {
		text = style.Styled(text)
	}
	_, _ = w.out.WriteString(text + "\n") // Flush returns the first error.
}

// Blank prints an empty line.
func (w *Writer) Blank() { w.Line(Plain, "") }

// Wrap prints a label followed by a text. In a terminal, the text continues below its first word.
func (w *Writer) Wrap(style Style, label, text string) {
	if !w.IsTerminal() {
		w.Line(style, label+text)
		return
	}
	indent := ansi.StringWidth(label)
	for _, line := range wrap(text, w.width-indent) {
		w.Line(style, label+line)
		label = strings.Repeat(" ", indent)
	}
}

// Flush writes the buffered lines, and returns the first error of any write.
func (w *Writer) Flush() error { return w.out.Flush() }
