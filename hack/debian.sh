# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Unpacks programs from Debian packages into the cache, without root and without installing them.
# Source this file after common.sh; do not run it.

is_debian() {
  command -v apt-get >/dev/null && command -v dpkg-deb >/dev/null && grep -qsx 'ID=debian' /etc/os-release
}

# own_apt runs apt-get with private lists and directories, so it needs no root and does not change
# the system. The empty status file makes `install` download every dependency from the same release.
own_apt() {
  (cd "$WORK/archives" &&
    apt-get -q -o Dir::Etc::sourcelist="$WORK/sources.list" -o Dir::Etc::sourceparts=- \
      -o Dir::State="$WORK/state" -o Dir::State::lists="$WORK/lists" -o Dir::State::status="$WORK/status" \
      -o Dir::Cache="$WORK/cache" -o Dir::Cache::archives="$WORK/archives" -o Dir::Log="$WORK" \
      -o APT::Sandbox::User= -o Acquire::Languages=none "$@") >>"$WORK/log" 2>&1
}

# mirrors prints the mirrors that apt is configured with. `update --print-uris` handles both source
# file formats and works before the first `apt-get update`.
mirrors() {
  apt-get update --print-uris -o Dir::State::lists="$WORK/none" 2>>"$WORK/log" |
    sed -n "s#^'\(.*/\)dists/[^/']*/.*#\1#p" | grep -v -- -security | awk '!seen[$0]++'
}

# use_mirror MIRROR SUITE...: downloads the suites' package lists.
use_mirror() {
  local mirror=$1 suite
  shift
  for suite in "$@"; do
    echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $suite main"
  done >"$WORK/sources.list"
  own_apt update -o APT::Update::Error-Mode=any
}

# unpack_packages FOLDER "SUITE..." COMMAND...: downloads packages with an apt-get COMMAND, such as
# `download NAME` or `install -y --download-only NAME`, and unpacks them into FOLDER. On failure it
# prints a message and returns 1.
unpack_packages() {
  local folder=$1 suites=$2 mirror found deb
  shift 2
  WORK=$folder.work
  rm -rf "$WORK" "$folder"
  mkdir -p "$WORK"/{lists,none,archives,state,cache}/partial "$WORK/root"
  : >"$WORK/status"
  for mirror in $(mirrors); do
    # shellcheck disable=SC2086 # Split the list into one argument per suite.
    use_mirror "$mirror" $suites && found=yes && break
  done
  [ -n "${found:-}" ] || { say "none of the configured apt mirrors provides Debian $suites; see $WORK/log"; return 1; }
  own_apt "$@" || { say "cannot download Debian's packages; see $WORK/log"; return 1; }
  for deb in "$WORK"/archives/*.deb; do
    dpkg-deb -x "$deb" "$WORK/root" || { say "cannot unpack $deb"; return 1; }
  done
  mv "$WORK/root" "$folder"
  rm -rf "$WORK"
}

# wrap FOLDER PROGRAM [LIBRARIES]: replaces an unpacked program with a script that runs it through
# its own release's dynamic loader, because it may need a newer C library than the host's. The
# script takes the program's path, because some programs locate their files relative to it.
wrap() {
  local loader
  loader=$(echo "$1"/usr/lib/*-linux-*/ld-linux-*.so.*)
  mv "$2" "$2.real"
  cat >"$2" <<W
#!/bin/sh
exec "$loader" --argv0 "$2" --library-path "${loader%/*}${3:+:$3}" "$2.real" "\$@"
W
  chmod +x "$2"
}
