# What the end-to-end tests share; sourced. Every test says one line: ok, not ok or skip, and its name.
# ./check counts those lines.

set -eu
umask 022
checkout=$(CDPATH='' cd -P -- "$(dirname -- "$0")/../.." && pwd -P)
suite=$(basename -- "$0" .sh)
scratch=$(mktemp -d "${TMPDIR:-/tmp}/asaman-$suite.XXXXXX")
chmod 755 "$scratch"
trap 'rm -rf "$scratch"' EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

ok() {
  echo "ok $suite: $1"
}

not_ok() {
  echo "not ok $suite: $1"
}

# stop NAME LOG...: what failed is needed by all that follows.
stop() {
  name=$1
  shift
  sed 's/^/  | /' "$@"
  not_ok "$name"
  exit
}

# step NAME COMMAND...: the command succeeds, as all that follows needs it; what it says is kept in the file log.
step() {
  name=$1
  shift
  "$@" > log 2>&1 || stop "$name" log
  ok "$name"
}

skip() {
  echo "skip $suite: $1 ($2)"
}

# check NAME COMMAND...: the command succeeds; what it says is shown when it does not.
check() {
  name=$1
  shift
  if "$@" > "$scratch/check.log" 2>&1; then
    ok "$name"
  else
    sed 's/^/  | /' "$scratch/check.log"
    not_ok "$name"
  fi
}

# cached_asaman ARGUMENT...: the program, with a cache of this test's own.
cached_asaman() {
  "${ASAMAN:-$checkout/asaman}" "$@" --cache-dir "${CACHE:-$scratch/cache}"
}

# as_nobody COMMAND...: as an ordinary user without a home of its own, whoever runs the tests.
as_nobody() {
  as_user 65534 "$@"
}

# as_user NUMBER COMMAND...: as the user with this number, or as who runs the tests if that is not root.
as_user() {
  number=$1
  shift
  if [ "$(id -u)" = 0 ]; then
    setpriv --reuid "$number" --regid "$number" --clear-groups "$@"
  else
    "$@"
  fi
}

# copy_checkout FOLDER [.tools]: what the program is made of, and if asked for what a first start made of it.
copy_checkout() {
  mkdir -p "$1/src"
  (cd "$checkout" && cp -Rp asaman asaman-generate pom.xml .mvn tools "$1" && cp -Rp src/main src/python "$1/src")
  if [ $# = 2 ]; then
    mkdir "$1/.tools"
    cp -Rp "$checkout"/.tools/current "$checkout"/.tools/app-* "$checkout"/.tools/uv-* "$1/.tools"
  fi
}

# copy_project FOLDER [.tools]: the same, and what the Python package is made of. FOLDER is an absolute path.
copy_project() {
  copy_checkout "$@"
  (cd "$checkout" && cp -Rp .gitignore package pyproject.toml README.md CHANGELOG.md LICENSE "$1")
}

# fetch_program NAME VERSION GO_PACKAGE: puts it on PATH, from conda-forge; where there is no micromamba, Go builds it.
fetch_program() {
  if command -v micromamba > /dev/null; then
    micromamba create -q -y -p "$scratch/programs/$1" -c conda-forge "$1=$2" || return
  else
    GOBIN="$scratch/programs/$1/bin" go install "$3@v$2" || return
  fi
  PATH=$scratch/programs/$1/bin:$PATH
}

# root_with PACKAGE...: sets root to the tar of a root file system with these packages, made once for a checkout.
root_with() {
  root=$checkout/.tools/root-$({ echo "$@"; cat "$checkout/tools/make-root.sh"; } | cksum | tr ' ' '-').tar
  [ -e "$root" ] || "$checkout/tools/make-root.sh" "$root" "$@"
}
