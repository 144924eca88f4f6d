# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Installs programs from conda-forge into the cache. Source this file after common.sh; do not run it.

MICROMAMBA=${MICROMAMBA-micromamba}

has_micromamba() { [ -n "$MICROMAMBA" ] && command -v "$MICROMAMBA" >/dev/null; }

# conda_install FOLDER "PROGRAM ARGS..." PACKAGE=VERSION...: installs the packages into FOLDER/env, and
# checks that PROGRAM runs. The output is in FOLDER/log. The temporary root prefix keeps the downloads
# out of the user's own package cache.
conda_install() {
  local folder=$1 check=$2 status=0
  shift 2
  [ ! -f "$folder/done" ] || return 0
  say "getting $* from conda-forge"
  rm -rf "$folder/env"
  mkdir -p "$folder"
  {
    # shellcheck disable=SC2086 # Split the command into the program and its arguments.
    "$MICROMAMBA" create --yes --root-prefix "$folder/root" --prefix "$folder/env" --override-channels -c conda-forge "$@" &&
      "$folder/env/bin/"$check && touch "$folder/done"
  } >"$folder/log" 2>&1 </dev/null || status=$?
  rm -rf "$folder/root"
  return "$status"
}
