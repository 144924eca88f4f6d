# SPDX-License-Identifier: Apache-2.0
#
# Tests a tag, pushes the signed package and chart, and creates the GitHub release. Required secrets:
# REGISTRY (for example registry.example.com/vitistack), REGISTRY_USERNAME, REGISTRY_PASSWORD and
# COSIGN_PRIVATE_KEY (the content of cosign.key). Set COSIGN_PASSWORD if the key has a password.
name: release
on:
  push: {tags: ["v*"]}
permissions: {}
jobs:
  check:
    uses: ./.github/workflows/check.yaml
    permissions: {contents: read}
  release:
    needs: check
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions: {contents: write} # for the release
    env:
      VERSION: ${{ github.ref_name }}
      REGISTRY: ${{ secrets.REGISTRY }}
      COSIGN_KEY: env://COSIGN_PRIVATE_KEY
    steps:
      - name: Check the secrets
        env:
          REGISTRY_USERNAME: ${{ secrets.REGISTRY_USERNAME }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
          COSIGN_PRIVATE_KEY: ${{ secrets.COSIGN_PRIVATE_KEY }}
        run: |
          status=0
          for name in REGISTRY REGISTRY_USERNAME REGISTRY_PASSWORD COSIGN_PRIVATE_KEY; do
            if [ -z "${!name}" ]; then
              echo "::error::The secret $name is not set. Add it to the repository's Actions secrets and re-run this job."
              status=1
            fi
          done
          exit "$status"
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with: {go-version: "1.26", cache: false}
      - run: make release
      - name: Push the package and the chart
        env:
          REGISTRY_USERNAME: ${{ secrets.REGISTRY_USERNAME }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
          COSIGN_PRIVATE_KEY: ${{ secrets.COSIGN_PRIVATE_KEY }}
          COSIGN_PASSWORD: ${{ secrets.COSIGN_PASSWORD }}
        run: |
          docker login "${REGISTRY%%/*}" --username "$REGISTRY_USERNAME" --password-stdin <<<"$REGISTRY_PASSWORD"
          make push
      - name: Create the GitHub release
        env:
          GH_TOKEN: ${{ github.token }}
          PRERELEASE: ${{ contains(github.ref_name, '-') }} # as in v1.2.3-rc.1
        run: gh release create "$VERSION" --verify-tag --prerelease="$PRERELEASE" --notes-file _output/release/NOTES.md _output/release/*
