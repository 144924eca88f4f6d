# SPDX-License-Identifier: Apache-2.0
#
# Tests a tag, pushes the package and the chart, and creates the GitHub release. Without secrets, it pushes to
# the container registry of the repository's owner. hack/publish describes the optional secrets.
name: release
on:
  push: {tags: ["v*"]}
permissions: {}
jobs:
  version: # refuses a wrong tag before the long check
    runs-on: ubuntu-latest
    permissions: {contents: read}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - run: make version
        env:
          VERSION: ${{ github.ref_name }}
  check:
    needs: version
    uses: ./.github/workflows/check.yaml
    permissions: {contents: read}
  release:
    needs: check
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions: {contents: write, packages: write}
    env:
      VERSION: ${{ github.ref_name }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with: {go-version: "1.27", cache: false}
      - run: make publish
        env:
          REPOSITORY_URL: ${{ github.server_url }}/${{ github.repository }}
          GITHUB_REGISTRY: ghcr.io/${{ github.repository_owner }}
          GITHUB_TOKEN: ${{ github.token }}
          REGISTRY: ${{ secrets.REGISTRY }}
          REGISTRY_USERNAME: ${{ secrets.REGISTRY_USERNAME }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
          COSIGN_PRIVATE_KEY: ${{ secrets.COSIGN_PRIVATE_KEY }}
          COSIGN_PASSWORD: ${{ secrets.COSIGN_PASSWORD }}
      - name: Create the GitHub release
        env:
          GH_TOKEN: ${{ github.token }}
          PRERELEASE: ${{ contains(github.ref_name, '-') }} # as in v1.2.3-rc.1
        run: gh release create "$VERSION" --verify-tag --prerelease="$PRERELEASE" --notes-file _output/release/NOTES.md _output/release/*
