# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Shared functions for the scripts in hack/: messages, the cache, locking, Go builds, API server
# credentials and background processes. Source this file; do not run it. It is limited to bash 3.2
# for macOS.

# absolute PATH: prints PATH as an absolute path.
absolute() {
  case $1 in
    /*) echo "$1" ;;
    *) echo "$PWD/$1" ;;
  esac
}

CACHE=$(absolute "${PROVIDER_KEA_CACHE:-${XDG_CACHE_HOME:-${HOME:?neither PROVIDER_KEA_CACHE nor HOME is set}/.cache}/provider-kea}")
STATE_DIR=$(absolute "${STATE_DIR:-$CACHE/run}")
ME=hack/$(basename "$0")

# Messages go to stderr, so that stdout contains only results.
say() { echo "$ME: $*" >&2; }
die() {
  say "$*"
  exit 1
}

# usage prints the comment at the top of the script.
usage() {
  sed -n '4,/^$/s/^# \{0,1\}//p' "$0" >&2
  exit 2
}

# alive PID: reports whether a process exists. It also checks /proc, because kill fails for another user's process.
alive() { kill -0 "$1" 2>/dev/null || [ -d "/proc/$1" ]; }

# lock FILE: waits for the lock FILE and takes it. The lock is a symbolic link to the holder's PID,
# which is created atomically on every platform. macOS has no flock.
lock() {
  local holder waited=
  mkdir -p "$(dirname "$1")"
  until ln -s "$$" "$1" 2>/dev/null; do
    holder=$(readlink "$1" || true)
    [ -n "$holder" ] || continue
    alive "$holder" || { break_lock "$1"; continue; }
    [ -n "$waited" ] || say "waiting for process $holder, which holds the lock $1"
    waited=yes
    sleep 0.2
  done
  LOCKED=$1
  trap unlock EXIT
}

# break_lock FILE: removes the lock of a dead holder. The check and the removal are serialized,
# because a slow process could otherwise remove a lock that a faster one has just taken.
break_lock() {
  mkdir "$1.break" 2>/dev/null || { sleep 0.2; return 0; }
  alive "$(readlink "$1" || echo $$)" || rm -f "$1"
  rmdir "$1.break"
}

unlock() {
  [ -z "${LOCKED:-}" ] || rm -f "$LOCKED"
  LOCKED=
}

need_go() { command -v go >/dev/null || die "Go is not on the PATH: install Go, which is needed to build the programs"; }

# required_version FOLDER MODULE: prints the version of MODULE that FOLDER/go.mod requires. Unlike go list -m,
# go mod edit needs no network.
required_version() {
  need_go
  go mod edit -json "$1/go.mod" |
    awk -F '"' -v module="$2" '$2 == "Path" {path = $4} $2 == "Version" && path == module {print $4}' |
    grep . || die "cannot read the version of $2 from $1/go.mod"
}

# go_build FOLDER MODULE LDFLAGS PACKAGE...: builds the packages from the module directory MODULE
# into FOLDER. It uses one go command and the flags of `make build`, so that shared dependencies are
# compiled only once.
go_build() {
  local out=$1 module=$2 ldflags=$3
  shift 3
  mkdir -p "$out.tmp"
  if ! (cd "$module" && CGO_ENABLED=0 go build -trimpath -buildvcs=false -ldflags "-s -w $ldflags" -o "$out.tmp/" "$@") 2>"$out.log"; then
    grep -v 'go: downloading' "$out.log" >&2 || true
    die "cannot build $*: see above"
  fi
  mkdir -p "$out"
  mv "$out.tmp"/* "$out/"
  rm -r "$out.tmp" "$out.log"
}

# make_credentials FOLDER NAMES URL: creates an API server's credentials and an administrator's
# kubeconfig for URL. One self-signed key pair for the comma-separated NAMES serves TLS and signs
# service account tokens. Go's generate_cert.go creates it, so openssl is not required.
make_credentials() {
  local token
  (cd "$1" && umask 077 &&
    CGO_ENABLED=0 go run -trimpath "$(go env GOROOT)/src/crypto/tls/generate_cert.go" --host "$2" --rsa-bits 2048 --ca 2>/dev/null) ||
    die "cannot create a certificate with Go's generate_cert.go"
  token=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
  (umask 077 && echo "$token,admin,admin,system:masters" >"$1/tokens.csv")
  (umask 077 && cat >"$1/kubeconfig") <<C
apiVersion: v1
kind: Config
clusters: [{name: local, cluster: {server: "$3", certificate-authority: "$1/cert.pem"}}]
users: [{name: admin, user: {token: "$token"}}]
contexts: [{name: local, context: {cluster: local, user: admin}}]
current-context: local
C
}

# free_port WANTED: prints WANTED if that port is free, otherwise a random free port.
free_port() {
  local port=$1
  while (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; do
    port=$((20000 + RANDOM % 12000))
  done
  echo "$port"
}

# start DIR NAME COMMAND...: runs COMMAND in the background; its pid and log are in DIR.
start() {
  local dir=$1 name=$2
  shift 2
  nohup "$@" >"$dir/$name.log" 2>&1 </dev/null &
  echo $! >"$dir/$name.pid"
}

# running DIR NAME: reports whether the process that `start` started is running.
running() { [ -f "$1/$2.pid" ] && alive "$(cat "$1/$2.pid")"; }

# stop DIR NAME: sends SIGTERM, then SIGKILL after ten seconds.
stop() {
  local pid
  [ -f "$1/$2.pid" ] || return 0
  pid=$(cat "$1/$2.pid")
  kill "$pid" 2>/dev/null || true
  for _ in $(seq 100); do
    alive "$pid" || break
    sleep 0.1
  done
  kill -9 "$pid" 2>/dev/null || true
  rm -f "$1/$2.pid"
}

# await SECONDS DIR NAME COMMAND...: retries COMMAND until it succeeds. Fails early if NAME exits.
await() {
  local limit=$1 dir=$2 name=$3
  shift 3
  for _ in $(seq "$((limit * 5))"); do
    "$@" >/dev/null 2>&1 && return 0
    running "$dir" "$name" || break
    sleep 0.2
  done
  tail -n 20 "$dir/$name.log" >&2
  die "$name did not become ready within ${limit}s; see $dir/$name.log"
}
