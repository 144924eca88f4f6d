// SPDX-License-Identifier: Apache-2.0

package manifest

import (
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Stdin is the path that stands for standard input.
const Stdin = "-"

// extensions are the files that kubectl reads from a directory.
var extensions = []string{".json", ".yaml", ".yml"}

// expand returns the files that a path names. A file that is named directly may have any extension.
func expand(path string, recursive bool) ([]string, error) {
	if path == Stdin {
		return []string{path}, nil
	}
	if strings.HasPrefix(path, "http://") || strings.HasPrefix(path, "https://") {
		return nil, fmt.Errorf("cannot read a URL: download the file, or pipe it to -f %s", Stdin)
	}
	info, err := os.Stat(path)
	if err != nil {
		return nil, fmt.Errorf("cannot read the manifests: %w", err)
	}
	if !info.IsDir() {
		return []string{path}, nil
	}
	var files []string
	root := path + string(filepath.Separator) // With the separator, WalkDir follows a link to a directory.
	err = filepath.WalkDir(root, func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && name != root && !recursive:
			return filepath.SkipDir
		case !entry.IsDir() && slices.Contains(extensions, filepath.Ext(name)):
			files = append(files, name)
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("cannot read the manifests: %w", err)
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("directory %s contains no .json, .yaml or .yml file: add -R to read its subdirectories", path)
	}
	return files, nil
}

// readFile returns the content of a file as UTF-8. A byte order mark selects UTF-16, which Windows
// PowerShell writes when it redirects output.
func readFile(path string, in io.Reader, left *budget) ([]byte, error) {
	if path != Stdin {
		file, err := os.Open(path) //nolint:gosec // The user names the file.
		if err != nil {
			return nil, fmt.Errorf("cannot read the manifests: %w", err)
		}
		defer func() { _ = file.Close() }()
		in = file
	}
	data, err := io.ReadAll(io.LimitReader(in, int64(*left)+1))
	if err := left.spend(len(data)); err != nil {
		return nil, err
	}
	if err == nil {
		data, _, err = transform.Bytes(unicode.BOMOverride(transform.Nop), data)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read the manifests: %w", err)
	}
	return data, nil
}
