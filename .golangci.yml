# SPDX-License-Identifier: Apache-2.0
#
# golangci-lint's standard set, and the linters that have found real faults here. There is no limit on the
# length or complexity of a function, because such a limit splits code that belongs together.
version: "2"

run:
  timeout: 30m # On a new machine everything that is linted is compiled first.

linters:
  default: standard
  enable: [bodyclose, errorlint, forbidigo, gosec, misspell, noctx, revive, unparam]
  settings:
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: \.Condition\.Reason$
          pkg: crossplane
          msg: reasons are output; ask the kind's Past
    gosec:
      excludes:
        # Tests start the programs in hack/ with computed arguments.
        - G204
    revive:
      rules:
        - name: exported
  exclusions:
    generated: strict
    rules:
      # An error text may begin with the name of a product.
      - linters: [staticcheck]
        text: "error strings should not be capitalized"
      # Tests use only the programs and servers that they start.
      - path: _test\.go|internal/testenv/
        linters: [gosec, noctx, errcheck, unparam, forbidigo]
      # These files derive the past, or set, display or count reasons.
      - path: /(past|past_legacy|conditions|status|metrics|failure_log|tracked_client)\.go$|internal/cli/plan/|/providerconfig/|(^|/)test/
        linters: [forbidigo]

formatters:
  enable: [gofmt, gci]
  settings:
    gci:
      sections: [standard, default, prefix(github.com/vitistack/provider-kea)]

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
