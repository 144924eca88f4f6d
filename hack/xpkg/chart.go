// SPDX-License-Identifier: Apache-2.0

package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"regexp"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/partial"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"
	"golang.org/x/mod/semver"
	"sigs.k8s.io/yaml"
)

// chartName is the chart's name in Chart.yaml.
const chartName = "provider-kea"

// A chart is a packed Helm chart.
type chart struct {
	version  string
	metadata []byte // Chart.yaml, as JSON
	archive  []byte
}

func (c chart) file() string { return chartName + "-" + c.version + ".tgz" }

var (
	versions        = regexp.MustCompile(`(?m)^(version|appVersion): .*$`)
	imageRepository = regexp.MustCompile(`(?m)^image:\n  repository: .*$`)
)

// packChart packs the chart in dir for a version of the provider, and for the repository of its image.
// Unlike `helm package`, it writes no timestamps, so the archive is reproducible.
func packChart(dir fs.FS, appVersion, image string) (chart, error) {
	c := chart{version: chartVersion(appVersion)}
	var archive bytes.Buffer
	zipped := gzip.NewWriter(&archive)
	files := tar.NewWriter(zipped)
	err := fs.WalkDir(dir, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := fs.ReadFile(dir, path)
		if err != nil {
			return err
		}
		if path == "Chart.yaml" {
			content = versions.ReplaceAllFunc(content, func(line []byte) []byte {
				if bytes.HasPrefix(line, []byte("version")) {
					return []byte("version: " + c.version)
				}
				return []byte(`appVersion: "` + appVersion + `"`) // A commit can look like a number.
			})
			if c.metadata, err = yaml.YAMLToJSON(content); err != nil {
				return fmt.Errorf("cannot read %s: %w", path, err)
			}
		}
		if path == "values.yaml" {
			content = imageRepository.ReplaceAllLiteral(content, fmt.Appendf(nil, "image:\n  repository: %q", image))
		}
		if err := files.WriteHeader(&tar.Header{Typeflag: tar.TypeReg, Name: chartName + "/" + path, Mode: 0o644, Size: int64(len(content))}); err != nil {
			return err
		}
		_, err = files.Write(content)
		return err
	})
	if err != nil {
		return chart{}, fmt.Errorf("cannot pack the chart: %w", err)
	}
	if err := files.Close(); err != nil {
		return chart{}, fmt.Errorf("cannot finish the chart's archive: %w", err)
	}
	if err := zipped.Close(); err != nil {
		return chart{}, fmt.Errorf("cannot compress the chart: %w", err)
	}
	c.archive = archive.Bytes()
	return c, nil
}

// chartVersion returns the provider's version without the leading v, as Helm requires. An untagged
// commit sorts before every release.
func chartVersion(appVersion string) string {
	if semver.IsValid(appVersion) {
		return appVersion[1:]
	}
	return "0.0.0-g" + appVersion
}

// pushChart pushes a chart in the format of `helm push`, and returns its reference with the digest.
func pushChart(ctx context.Context, c chart, repository string) (string, error) {
	tag, err := name.NewTag(repository+":"+c.version, name.StrictValidation)
	if err != nil {
		return "", fmt.Errorf("cannot push the chart: %w", err)
	}
	options := []remote.Option{remote.WithContext(ctx), remote.WithAuthFromKeychain(authn.DefaultKeychain)}
	blobs := []v1.Layer{
		static.NewLayer(c.metadata, "application/vnd.cncf.helm.config.v1+json"),
		static.NewLayer(c.archive, "application/vnd.cncf.helm.chart.content.v1.tar+gzip"),
	}
	descriptors := make([]v1.Descriptor, len(blobs))
	for i, b := range blobs {
		if err := remote.WriteLayer(tag.Repository, b, options...); err != nil {
			return "", fmt.Errorf("cannot push the chart to %s: %w", tag, err)
		}
		d, err := partial.Descriptor(b)
		if err != nil {
			return "", fmt.Errorf("cannot describe the chart: %w", err)
		}
		descriptors[i] = *d
	}
	m, err := json.Marshal(v1.Manifest{
		SchemaVersion: 2,
		MediaType:     types.OCIManifestSchema1,
		Config:        descriptors[0],
		Layers:        descriptors[1:],
	})
	if err != nil {
		return "", fmt.Errorf("cannot encode the chart's manifest: %w", err)
	}
	if err := remote.Put(tag, manifest(m), options...); err != nil {
		return "", fmt.Errorf("cannot push the chart to %s: %w", tag, err)
	}
	digest, _, err := v1.SHA256(bytes.NewReader(m))
	if err != nil {
		return "", fmt.Errorf("cannot compute the chart's digest: %w", err)
	}
	return tag.Name() + "@" + digest.String(), nil
}

// A manifest is an OCI image manifest in JSON.
type manifest []byte

func (m manifest) RawManifest() ([]byte, error)        { return m, nil }
func (m manifest) MediaType() (types.MediaType, error) { return types.OCIManifestSchema1, nil }
