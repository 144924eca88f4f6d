// SPDX-License-Identifier: Apache-2.0

// Command xpkg builds and pushes provider-kea's Crossplane package and Helm chart without Docker.
// It takes the provider binaries from _output/xpkg. The Makefile runs it.
//
//	xpkg build TREE VERSION REVISION ARCH...        build one package per architecture, and their index
//	xpkg push TREE REF                              push the built packages and print REF with its digest
//	xpkg chart TREE VERSION IMAGE FOLDER            pack TREE's chart, which runs IMAGE:VERSION, into FOLDER
//	xpkg push-chart TREE VERSION IMAGE REPOSITORY   push that chart and print its reference and digest
//	xpkg archive TREE GOOS PROGRAM ARCHIVE          pack a program for download as a .tar.gz or .zip file
//	xpkg schemas TREE FOLDER                        write the JSON schemas of the kinds into FOLDER
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/signal"
	"path/filepath"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := run(ctx, os.Stdout, os.Args[1:])
	stop()
	if err != nil {
		_, _ = fmt.Fprintln(os.Stderr, "xpkg:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, out io.Writer, args []string) error {
	switch {
	case len(args) > 4 && args[0] == "build":
		return build(ctx, out, args[1], labels(args[2], args[3]), args[4:])
	case len(args) == 3 && args[0] == "push":
		ref, err := push(ctx, layoutIn(outputIn(args[1])), args[2])
		if err != nil {
			return err
		}
		_, err = fmt.Fprintln(out, ref)
		return err
	case len(args) == 5 && args[0] == "archive":
		return writeArchive(ctx, args[1], args[2], args[3], args[4])
	case len(args) == 3 && args[0] == "schemas":
		return writeSchemas(args[1], args[2])
	case len(args) == 5 && args[0] == "chart":
		c, err := packChart(chartIn(args[1]), args[2], args[3])
		if err != nil {
			return err
		}
		return os.WriteFile(filepath.Join(args[4], c.file()), c.archive, 0o644) //nolint:gosec // The chart is public.
	case len(args) == 5 && args[0] == "push-chart":
		c, err := packChart(chartIn(args[1]), args[2], args[3])
		if err != nil {
			return err
		}
		ref, err := pushChart(ctx, c, args[4])
		if err != nil {
			return err
		}
		_, err = fmt.Fprintln(out, ref)
		return err
	}
	return errors.New("usage: xpkg build TREE VERSION REVISION ARCH..., xpkg push TREE REF, xpkg chart TREE VERSION IMAGE FOLDER, " +
		"xpkg push-chart TREE VERSION IMAGE REPOSITORY, xpkg archive TREE GOOS PROGRAM ARCHIVE, or xpkg schemas TREE FOLDER")
}

func outputIn(tree string) string   { return filepath.Join(tree, "_output", "xpkg") }
func layoutIn(output string) string { return filepath.Join(output, "index") }
func chartIn(tree string) fs.FS     { return os.DirFS(filepath.Join(tree, "charts", chartName)) }

// labels returns the standard OCI image labels. The creation time is omitted so that identical
// builds have the same digest.
func labels(version, revision string) map[string]string {
	return map[string]string{
		"org.opencontainers.image.title":       "provider-kea",
		"org.opencontainers.image.description": "A Crossplane provider for host reservations and subnets in ISC Kea",
		"org.opencontainers.image.source":      "https://github.com/vitistack/provider-kea",
		"org.opencontainers.image.licenses":    "Apache-2.0",
		"org.opencontainers.image.version":     version,
		"org.opencontainers.image.revision":    revision,
	}
}
