# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Downloads a program and verifies its checksum. Source this file after common.sh; do not run it.

# fetch URL: prints a file. It fails within seconds if the server is unreachable or stops sending.
fetch() {
  curl --fail --silent --show-error --location --connect-timeout 5 --speed-limit 1000 --speed-time 10 "$1"
}

# download_program URL FILE: creates FILE only if the download matches the checksum at URL.sha256.
download_program() {
  local url=$1 file=$2 published actual
  if ! published=$(fetch "$url.sha256") || ! fetch "$url" >"$file.part"; then
    say "cannot download $url"
    rm -f "$file.part"
    return 1
  fi
  actual=$(sha256sum <"$file.part")
  if [ "${actual%% *}" != "${published%% *}" ]; then
    say "discarding $url, which does not match its published checksum"
    rm "$file.part"
    return 1
  fi
  chmod +x "$file.part"
  mv "$file.part" "$file"
}
