#!/bin/sh
# Installs requirements with hashes into a folder, for the python3 on PATH, which need not have pip.
# Usage: install-pinned.sh REQUIREMENTS FOLDER
# pip comes first, because it follows the user's pip configuration. uv is for a Python that cannot get a pip.
set -eu
unset PIP_CONSTRAINT PIP_REQUIREMENT PIP_REQUIRE_VIRTUALENV
set -- -q --require-hashes --only-binary :all: -r "$1" --target "$2"
spare=$(mktemp -d)
trap 'rm -rf "$spare"' EXIT

if python3 -m pip --version > /dev/null 2>&1; then
  python=python3
elif python3 -I -m venv "$spare" > /dev/null 2>&1; then
  python=$spare/bin/python
else
  for uv in "$(dirname -- "$0")"/../.tools/uv-*/uv uv; do
    command -v "$uv" > /dev/null || continue
    "$uv" pip install --python "$(command -v python3 || echo 3)" --link-mode copy "$@"
    exit
  done
  echo 'found neither pip nor uv; install one of them, for example the package python3-pip' >&2
  exit 1
fi
PIP_ROOT_USER_ACTION=ignore "$python" -m pip install --disable-pip-version-check --no-input --no-user --no-compile "$@"
