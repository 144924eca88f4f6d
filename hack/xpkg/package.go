// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"io/fs"

	"github.com/crossplane/crossplane-runtime/v2/pkg/xpkg"
	"github.com/crossplane/crossplane-runtime/v2/pkg/xpkg/parser"
	"github.com/crossplane/crossplane-runtime/v2/pkg/xpkg/parser/examples"
	"github.com/crossplane/crossplane-runtime/v2/pkg/xpkg/parser/yaml"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/spf13/afero"
)

// pack adds a tree's package YAML and examples to a runtime image, using the same builder and
// linter as `crossplane xpkg build`.
func pack(ctx context.Context, tree afero.Fs, runtime v1.Image) (v1.Image, error) {
	p, err := yaml.New()
	if err != nil {
		return nil, fmt.Errorf("cannot create the package parser: %w", err)
	}
	img, _, err := xpkg.New(yamlIn(tree, "package"), yamlIn(tree, "examples"), p, examples.New()).Build(ctx, xpkg.WithBase(runtime))
	if err != nil {
		return nil, fmt.Errorf("cannot build the package: %w", err)
	}
	return img, nil
}

// yamlIn reads the YAML files below a directory, in path order.
func yamlIn(tree afero.Fs, dir string) parser.Backend {
	return parser.NewFsBackend(tree, parser.FsDir(dir), parser.FsFilters(parser.SkipDirs(), parser.SkipNotYAML(), parser.SkipEmpty(), skipHelmValues))
}

// skipHelmValues omits Helm values, which are not Kubernetes objects.
func skipHelmValues(_ string, info fs.FileInfo) (bool, error) {
	return info.Name() == "values.yaml", nil
}

// indexOf combines per-platform packages into one index with the same digest as `crossplane xpkg
// push` would produce. Crossplane finds the package layer by an annotation. A tarball cannot store
// annotations, so the image carries them as labels until AnnotateLayers restores them.
func indexOf(packages []v1.Image) (v1.ImageIndex, error) {
	adds := make([]mutate.IndexAddendum, 0, len(packages))
	for _, p := range packages {
		img, err := xpkg.AnnotateLayers(p)
		if err != nil {
			return nil, fmt.Errorf("cannot annotate layers: %w", err)
		}
		cfg, err := img.ConfigFile()
		if err != nil {
			return nil, fmt.Errorf("cannot read the package's configuration: %w", err)
		}
		mediaType, err := img.MediaType()
		if err != nil {
			return nil, fmt.Errorf("cannot read the package's media type: %w", err)
		}
		adds = append(adds, mutate.IndexAddendum{
			Add:        img,
			Descriptor: v1.Descriptor{MediaType: mediaType, Platform: &v1.Platform{OS: cfg.OS, Architecture: cfg.Architecture}},
		})
	}
	return mutate.AppendManifests(empty.Index, adds...), nil
}
