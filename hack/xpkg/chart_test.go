// SPDX-License-Identifier: Apache-2.0

package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"io"
	"log"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"sigs.k8s.io/yaml"
)

const image = "registry.example.org:5000/team/provider-kea"

func TestPackChart(t *testing.T) {
	cases := map[string]struct {
		appVersion string
		want       string
	}{
		"Release":     {"v1.2.3", "1.2.3"},
		"AfterATag":   {"v1.2.3-4-g0123456", "1.2.3-4-g0123456"},
		"Commit":      {"0123456", "0.0.0-g0123456"},
		"Uncommitted": {"0123456-dirty", "0.0.0-g0123456-dirty"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			c, err := packChart(chartIn("../.."), tc.appVersion, image)
			if err != nil {
				t.Fatal(err)
			}
			var got struct{ Name, Version, AppVersion string }
			if err := json.Unmarshal(c.metadata, &got); err != nil {
				t.Fatal(err)
			}
			if got.Name != chartName || got.Version != tc.want || got.AppVersion != tc.appVersion {
				t.Errorf("packChart(..., %q): want version %s, got %+v", tc.appVersion, tc.want, got)
			}
		})
	}
}

func TestPackedChartNamesImage(t *testing.T) {
	c, err := packChart(chartIn("../.."), "v1.2.3", image)
	if err != nil {
		t.Fatal(err)
	}
	unzipped, err := gzip.NewReader(bytes.NewReader(c.archive))
	if err != nil {
		t.Fatal(err)
	}
	files := tar.NewReader(unzipped)
	for {
		header, err := files.Next()
		if err != nil {
			t.Fatalf("cannot find values.yaml: %v", err)
		}
		if header.Name == chartName+"/values.yaml" {
			break
		}
	}
	text, err := io.ReadAll(files)
	if err != nil {
		t.Fatal(err)
	}
	var values struct{ Image struct{ Repository string } }
	if err := yaml.Unmarshal(text, &values); err != nil || values.Image.Repository != image {
		t.Errorf("image.repository is %q, want %q: %v", values.Image.Repository, image, err)
	}
}

// The end-to-end test installs the pushed chart with Helm.
func TestPushChart(t *testing.T) {
	srv := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	defer srv.Close()
	repository := strings.TrimPrefix(srv.URL, "http://") + "/vitistack/charts/" + chartName
	var pushed []string
	for range 2 {
		c, err := packChart(chartIn("../.."), "v1.2.3", image)
		if err != nil {
			t.Fatal(err)
		}
		ref, err := pushChart(t.Context(), c, repository)
		if err != nil {
			t.Fatal(err)
		}
		pushed = append(pushed, ref)
	}
	if !strings.HasPrefix(pushed[0], repository+":1.2.3@sha256:") || pushed[0] != pushed[1] {
		t.Errorf("the same chart was pushed as %s", pushed)
	}
	ref, err := name.ParseReference(pushed[0])
	if err != nil {
		t.Fatal(err)
	}
	there, err := remote.Image(ref)
	if err != nil {
		t.Fatal(err)
	}
	layers, err := there.Layers()
	if err != nil {
		t.Fatal(err)
	}
	content, err := layers[0].Compressed()
	if err != nil {
		t.Fatal(err)
	}
	archive, err := io.ReadAll(content)
	if err != nil {
		t.Fatal(err)
	}
	if c, err := packChart(chartIn("../.."), "v1.2.3", image); err != nil || !bytes.Equal(archive, c.archive) {
		t.Errorf("the registry has another archive than was packed: %v", err)
	}
}
