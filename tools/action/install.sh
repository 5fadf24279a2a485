#!/bin/bash
# The first step of action.yml: puts asaman into $RUNNER_TEMP/asaman/bin, from a wheel or from this checkout.
# On the package index the name asaman belongs to someone else, so pip never looks for it there.
# It keeps to what macOS has: bash 3.2, and no GNU tools.
set -euo pipefail
home=$(cd -- "$GITHUB_ACTION_PATH" && pwd -P)
target=$RUNNER_TEMP/asaman
offered=$RUNNER_TEMP/asaman-offered

refuse() {
  echo "error: $1" >&2
  exit 2
}

venv_python() {
  [ -d "$target" ] || python3 -I -m venv "$target" || refuse 'python3 cannot make a virtual environment'
  PIP_DISABLE_PIP_VERSION_CHECK=1 "$target/bin/python" -I "$@"
}

# take_offered SPECIFIER: gets the wheel from pip's links, such as PIP_FIND_LINKS.
take_offered() {
  venv_python -m pip download --quiet --no-index --no-deps --only-binary :all: -d "$offered" "asaman$1" 2> /dev/null
}

# checkout_fits SPECIFIER
checkout_fits() {
  venv_python - "$1" "$home/pom.xml" << 'PYTHON'
import sys
from xml.etree import ElementTree
from pip._vendor.packaging.specifiers import InvalidSpecifier, SpecifierSet
try:
    sys.exit(ElementTree.parse(sys.argv[2]).findtext("{*}version") not in SpecifierSet(sys.argv[1], prereleases=True))
except InvalidSpecifier:
    sys.exit(1)
PYTHON
}

# Other jobs can write to the cache. So by default it serves no job whose wheels may be shipped, and no fork:
# its author could plant a program for the pull request with one commit, and then take that commit back.
use_cache() {
  case ${CACHE:-auto} in
    true) ;;
    auto) [ "$MODE" = verify ] && [ "${GITHUB_REF_TYPE-}" != tag ] && [ "${FORK-}" = false ] ;;
    *) false ;;
  esac
}

has_build_tools() {
  command -v mvn > /dev/null \
    && python3 -I -c 'import sys; sys.path.insert(0, sys.argv[1]); from asaman import java; sys.exit(not java.find("javac"))' "$home/src/python"
}

# The program is built at its first start.
link_checkout() {
  rm -rf "$target"
  mkdir -p "$target/bin"
  ln -s "$home/asaman" "$home/asaman-generate" "$target/bin"
  [ ! -e "$home/.tools/current" ] || return 0
  if use_cache; then
    sum=(sha256sum)
    command -v sha256sum > /dev/null || sum=(shasum -a 256)
    content=$(cd "$home" && find pom.xml .mvn src/main src/python tools -type f ! -name '*.pyc' -exec "${sum[@]}" {} + | LC_ALL=C sort | "${sum[@]}")
    printf '%s\n' "key=program-asaman-$(uname -s)-$(uname -m)-${content%% *}" "path=$home/.tools" >> "$GITHUB_OUTPUT"
  fi
}

[ "${RUNNER_OS-}" != Windows ] || refuse 'this action does not run on Windows; use a Linux runner, or install a wheel of asaman with pip'
[[ $MODE =~ ^(sync|verify|build|install)$ ]] || refuse 'the input "mode" must be sync, verify, build or install'
[[ ${CACHE:-auto} =~ ^(auto|true|false)$ ]] || refuse 'the input "cache" must be auto, true or false'
[[ $VERSION =~ ^\ *([\<\>=~!]|$) ]] || VERSION="==$VERSION"
rm -rf "$target" "$offered"

if [ -n "${WHEEL-}" ]; then
  [ -z "$VERSION" ] || refuse 'give the input "wheel" or "version", not both'
  [[ $WHEEL =~ ^[a-z]+://[^\ #]+\.whl#sha256=[0-9a-f]{64}$ ]] \
    || refuse 'the input "wheel" must be an address that ends with .whl#sha256=HASH'
  venv_python -m pip install --quiet "asaman @ $WHEEL"
elif { [ -n "$VERSION" ] || { [ "$MODE" != verify ] && { [ -n "${PIP_FIND_LINKS-}" ] || ! has_build_tools; }; }; } \
  && take_offered "${VERSION:->=1}"; then
  venv_python -m pip install --quiet "$offered"/*.whl
elif [ -z "$VERSION" ] || checkout_fits "$VERSION"; then
  link_checkout
else
  refuse 'neither PIP_FIND_LINKS nor this action has the asaman that the input "version" asks for; it is never taken from an index'
fi
