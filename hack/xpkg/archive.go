// SPDX-License-Identifier: Apache-2.0

package main

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"io/fs"
	"os"
	"time"
)

// An archivedFile is a file in an archive or an image.
type archivedFile struct {
	name    string
	mode    fs.FileMode
	content []byte
}

// writeArchive packs a program as provider-kea, with the licenses. The archive for Windows is a ZIP
// file. The files have no time or owner, so the same program results in the same archive.
func writeArchive(ctx context.Context, tree, goos, program, archive string) error {
	code, err := os.ReadFile(program) //nolint:gosec // The Makefile names the file.
	texts, licenseErr := licenses(ctx, tree, goos)
	if err := errors.Join(err, licenseErr); err != nil {
		return err
	}
	name := "provider-kea"
	pack := packTar
	if goos == "windows" {
		name += ".exe"
		pack = packZip
	}
	var out bytes.Buffer
	if err := pack(&out, append(texts, archivedFile{name, 0o755, code})); err != nil {
		return err
	}
	return os.WriteFile(archive, out.Bytes(), 0o644) //nolint:gosec // The archive is public.
}

func packTar(out *bytes.Buffer, files []archivedFile) error {
	compressed := gzip.NewWriter(out)
	w := tar.NewWriter(compressed)
	for _, f := range files {
		if err := w.WriteHeader(&tar.Header{Typeflag: tar.TypeReg, Name: f.name, Mode: int64(f.mode), Size: int64(len(f.content))}); err != nil {
			return err
		}
		if _, err := w.Write(f.content); err != nil {
			return err
		}
	}
	return errors.Join(w.Close(), compressed.Close())
}

func packZip(out *bytes.Buffer, files []archivedFile) error {
	w := zip.NewWriter(out)
	for _, f := range files {
		header := &zip.FileHeader{Name: f.name, Method: zip.Deflate, Modified: time.Date(1980, 1, 1, 0, 0, 0, 0, time.UTC)} // The earliest time in a ZIP file.
		header.SetMode(f.mode)
		file, err := w.CreateHeader(header)
		if err != nil {
			return err
		}
		if _, err := file.Write(f.content); err != nil {
			return err
		}
	}
	return w.Close()
}
