// SPDX-License-Identifier: Apache-2.0

package connection

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
)

// maxFileSize is ample for a CA bundle, and for a kubeconfig with a thousand clusters.
const maxFileSize = 16 << 20

func tooLarge(name string) error {
	return fmt.Errorf("the file %q is larger than %d MiB: check that it is the right file", name, maxFileSize>>20)
}

// ReadFile reads a file or pipe with settings or credentials, unless it is implausibly large.
func ReadFile(name string) ([]byte, error) {
	file, err := os.Open(name) //nolint:gosec // The user names the file.
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()
	data, err := io.ReadAll(io.LimitReader(file, maxFileSize+1))
	if len(data) > maxFileSize {
		return nil, tooLarge(name)
	}
	return data, err
}

// ReadSecretFile is ReadFile for a password or a key. The error omits the file's name, because a user may have given
// the secret instead.
func ReadSecretFile(name string) ([]byte, error) {
	data, err := ReadFile(name)
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		return nil, fmt.Errorf("%w: give the path of a readable file, not its content", failed.Err)
	}
	return data, err
}

// CheckFileSizes applies the limit of ReadFile to files that a library reads. The library reports all other errors.
func CheckFileSizes(names ...string) error {
	for _, name := range names {
		if info, err := os.Stat(name); err == nil && info.Size() > maxFileSize {
			return tooLarge(name)
		}
	}
	return nil
}
