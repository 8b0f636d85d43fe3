# shellcheck shell=bash
# What the scripts in this folder share: installing a server once, and running it in the foreground.
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
cache=${XDG_CACHE_HOME:-$HOME/.cache}/syncer-peers

# cached NAME FUNCTION…: prints the path of NAME in the cache. If it is not there, FUNCTION creates `out` in an empty
# working directory first. Tests run in parallel, so the others wait for the first.
cached() (
  set -e
  target=$cache/$1
  mkdir -p "$(dirname "$target")"
  exec 9>"$target.lock"
  flock 9
  if [ ! -e "$target" ]; then
    work=$(mktemp -d "$target.XXXXXX")
    trap 'rm -rf "$work"' EXIT
    cd "$work"
    "${@:2}" >&2
    mv out "$target"
  fi
  echo "$target"
)

# digest FOLDER: prints a hash of a Maven project, so that a changed project is built again.
digest() {
  (cd "$here/$1" && find pom.xml src -type f | sort | xargs cat | sha256sum | cut -c1-12)
}

# download PACKAGE: for `cached`, installs a package of conda-forge.
download() {
  micromamba create --quiet --yes --always-copy --prefix "$PWD/out" --override-channels --channel conda-forge "$1"
}

pids=()
scratch=
finish() {
  for pid in "${pids[@]}"; do
    kill "$pid" 2>/dev/null || true
    wait "$pid" 2>/dev/null || true
  done
  [ -z "$scratch" ] || rm -rf "$scratch"
}
trap 'exit 0' TERM INT
trap finish EXIT

# make_scratch: sets $scratch to a folder that is removed at the end.
make_scratch() {
  scratch=$(mktemp -d "${TMPDIR:-/tmp}/syncer-server.XXXXXX")
}

# launch COMMAND…: starts a process that ends with this script. The last one started is stopped first.
launch() {
  "$@" &
  pids=("$!" "${pids[@]}")
}

# await_success CHECK…: returns once CHECK succeeds. Exits if the last process started ends before.
await_success() {
  until "$@" >/dev/null 2>&1; do
    kill -0 "${pids[0]}" 2>/dev/null || exit 1
    # Each check starts a process, which takes processor time from the servers that are starting.
    sleep 0.3
  done
}

# serve CHECK…: prints READY once CHECK succeeds, and returns when the last process started ends.
serve() {
  await_success "$@"
  echo READY
  wait "${pids[0]}"
}

# answers PATTERN CURL_ARGUMENTS…: whether the answer to a request contains PATTERN.
answers() {
  [[ $(curl --silent --noproxy '*' "${@:2}") == *$1* ]]
}
