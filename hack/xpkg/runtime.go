// SPDX-License-Identifier: Apache-2.0

package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/pem"
	"fmt"
	"io"
	"path"
	"slices"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"golang.org/x/crypto/x509roots/fallback/bundle"
)

const (
	programPath = "provider"

	// rootsPath is the first place where Go looks for the system's CA certificates.
	rootsPath = "etc/ssl/certs/ca-certificates.crt"

	// nobody is numeric because the kubelet cannot verify runAsNonRoot for a user name.
	nobody = "65532:65532"
)

// runtimeImage returns an image that contains only the provider binary, its licenses and the CA certificates. The
// provider writes no files.
func runtimeImage(p v1.Platform, program []byte, licenses []archivedFile, labels map[string]string) (v1.Image, error) {
	var layers []v1.Layer
	// The program comes last, so that the other layers can be reused across provider versions.
	files := []archivedFile{{rootsPath, 0o644, caRoots()}}
	files = append(files, licenses...)
	files = append(files, archivedFile{programPath, 0o755, program})
	for _, f := range files {
		l, err := layer(f.name, int64(f.mode), f.content)
		if err != nil {
			return nil, err
		}
		layers = append(layers, l)
	}
	img, err := mutate.AppendLayers(empty.Image, layers...)
	if err != nil {
		return nil, fmt.Errorf("cannot append the layers: %w", err)
	}
	cfg, err := img.ConfigFile()
	if err != nil {
		return nil, fmt.Errorf("cannot read the image's configuration: %w", err)
	}
	cfg = cfg.DeepCopy()
	cfg.OS = p.OS
	cfg.Architecture = p.Architecture
	cfg.Config = v1.Config{User: nobody, Entrypoint: []string{"/" + programPath}, WorkingDir: "/", Labels: labels}
	img, err = mutate.ConfigFile(img, cfg)
	if err != nil {
		return nil, fmt.Errorf("cannot configure the image: %w", err)
	}
	return img, nil
}

// caRoots returns Mozilla's CA certificates from the module pinned in go.mod, because the host's
// certificates would make the image irreproducible. CAs with trust constraints are omitted, because
// a PEM bundle cannot express the constraints.
func caRoots() []byte {
	var out bytes.Buffer
	for root := range bundle.Roots() {
		if root.Constraint == nil {
			_ = pem.Encode(&out, &pem.Block{Type: "CERTIFICATE", Bytes: root.Certificate}) // Writes to a buffer cannot fail.
		}
	}
	return out.Bytes()
}

// layer returns a layer with one file, owned by root and without timestamps. It includes the parent
// directories, because not every container runtime creates them world-accessible.
func layer(name string, mode int64, content []byte) (v1.Layer, error) {
	var buf bytes.Buffer
	w := tar.NewWriter(&buf)
	headers := []*tar.Header{{Typeflag: tar.TypeReg, Name: name, Mode: mode, Size: int64(len(content))}}
	for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
		headers = slices.Insert(headers, 0, &tar.Header{Typeflag: tar.TypeDir, Name: dir + "/", Mode: 0o755})
	}
	for _, h := range headers {
		if err := w.WriteHeader(h); err != nil {
			return nil, fmt.Errorf("cannot write the header of %s: %w", h.Name, err)
		}
	}
	if _, err := w.Write(content); err != nil {
		return nil, fmt.Errorf("cannot write %s: %w", name, err)
	}
	if err := w.Close(); err != nil {
		return nil, fmt.Errorf("cannot finish the layer of %s: %w", name, err)
	}
	l, err := tarball.LayerFromOpener(
		func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(buf.Bytes())), nil },
		// The layer is large and is read several times.
		tarball.WithCompressedCaching, tarball.WithCompressionLevel(gzip.BestCompression))
	if err != nil {
		return nil, fmt.Errorf("cannot create the layer of %s: %w", name, err)
	}
	return l, nil
}
