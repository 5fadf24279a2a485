#!/bin/bash
# Installs asaman into $RUNNER_TEMP/asaman/bin, from a wheel or from this checkout.
# jobs/runner.py runs it, with the inputs MODE, VERSION, WHEEL, CACHE and FORK as variables.
# The script never asks a package index for asaman, because that name belongs to an unrelated project on PyPI.
# The script must also run on macOS, which has bash 3.2 and no GNU tools.
set -euo pipefail
checkout=$(cd -- "$(dirname -- "$0")/../.." && pwd -P)
install_directory=$RUNNER_TEMP/asaman
download_directory=$RUNNER_TEMP/asaman-offered
export PIP_DISABLE_PIP_VERSION_CHECK=1
# These variables are for the user's project. `pip --python` starts a Python without -I.
unset PYTHONPATH PIP_CONSTRAINT PIP_REQUIREMENT

exit_with_error() {
  echo "error: $1" >&2
  exit 2
}

# Succeeds if python3 has a pip that can install into another environment. That saves the seconds that copying pip takes.
has_pip_with_python_option() {
  python3 -I -c 'import pip, sys; sys.exit([int(part) for part in pip.__version__.split(".")[:2]] < [22, 3])' 2> /dev/null
}

create_venv() {
  [ -d "$install_directory" ] || python3 -I -m venv "$@" "$install_directory" || exit_with_error 'python3 cannot make a virtual environment'
}

run_python_with_pip() {
  if has_pip_with_python_option; then
    python3 -I "$@"
  else
    create_venv
    "$install_directory/bin/python" -I "$@"
  fi
}

run_venv_pip() {
  if has_pip_with_python_option; then
    create_venv --without-pip
    set -- --python "$install_directory/bin/python" "$@"
  fi
  run_python_with_pip -m pip "$@"
}

# The portable wheel has no Java. If the machine has none either, this downloads the JDK that this checkout pins by hash.
download_java_if_missing() {
  python3 -BI - "$checkout/src/python" << 'PYTHON'
import sys
sys.path.insert(0, sys.argv[1])
from asaman import java, launcher
if not java.find_java_home():
    import build_tools
    with launcher.StartupErrorHandler("asaman"):
        build_tools.JavaBuildTools(print).jdk()
PYTHON
}

# Makes the installed commands start Python with -I. Otherwise a pull request's package `asaman` on PYTHONPATH would run instead.
isolate_commands() {
  mkdir "$install_directory/libexec"
  for command in "$install_directory"/bin/asaman*; do
    script=$install_directory/libexec/${command##*/}
    mv "$command" "$script"
    printf '#!/bin/bash\nexec %q -I %q "$@"\n' "$install_directory/bin/python" "$script" > "$command"
    chmod +x "$command"
  done
}

# Installs the wheel at $1, a URL that ends with its hash, and the dependencies that this checkout pins by hash.
# pip does not hash a wheel that it finds in its cache.
install_asaman_wheel_with_pinned_dependencies() {
  pins=(-r "$checkout/tools/pins/uv.txt")
  python3 -I -c 'import sys; sys.exit(sys.version_info < (3, 11))' || pins+=(-r "$checkout/tools/pins/tomli.txt")
  run_venv_pip install --quiet --no-cache-dir --no-user --no-deps --require-hashes --only-binary :all: "${pins[@]}" "asaman @ $1"
  run_venv_pip check >&2 \
    || exit_with_error 'this wheel of asaman needs other dependencies than the action pins; use a wheel of the same commit'
  isolate_commands
  [[ $1 != *-any.whl* ]] || download_java_if_missing
}

# Downloads an asaman wheel from pip's find-links locations, such as PIP_FIND_LINKS. $1 is a version specifier.
download_asaman_wheel_from_pip_find_links() {
  run_venv_pip download --quiet --no-cache-dir --no-index --no-deps --only-binary :all: -d "$download_directory" "asaman$1" 2> /dev/null
}

print_url_with_hash() {
  python3 -I -c 'import hashlib, pathlib, sys
file = pathlib.Path(sys.argv[1]).resolve()
print(f"{file.as_uri()}#sha256={hashlib.sha256(file.read_bytes()).hexdigest()}")' "$1"
}

# Succeeds if the asaman version in this checkout's pom.xml matches the version specifier $1.
does_checked_out_asaman_match_version_specifier() {
  run_python_with_pip - "$1" "$checkout/pom.xml" << 'PYTHON'
import sys
from xml.etree import ElementTree
from pip._vendor.packaging.specifiers import InvalidSpecifier, SpecifierSet
try:
    sys.exit(ElementTree.parse(sys.argv[2]).findtext("{*}version") not in SpecifierSet(sys.argv[1], prereleases=True))
except InvalidSpecifier:
    sys.exit(1)
PYTHON
}

is_checking_published_wheels() {
  [ "$MODE" = review ] || [ "$MODE" = verify ]
}

# Succeeds if this job should keep the compiled asaman in the GitHub Actions cache. By default, two kinds of job avoid that cache:
# - A job that might publish wheels avoids it, because another job could have tampered with the cached asaman.
# - A pull request from a fork avoids it, because the author could poison the cache with one commit and then hide that commit from reviewers.
should_use_github_actions_cache() {
  case ${CACHE:-auto} in
    true) ;;
    auto) is_checking_published_wheels && [ "${GITHUB_REF_TYPE-}" != tag ] && [ "${FORK-}" = false ] ;;
    *) false ;;
  esac
}

has_maven_and_jdk() {
  command -v mvn > /dev/null \
    && python3 -I -c 'import sys; sys.path.insert(0, sys.argv[1]); from asaman import java; sys.exit(not java.find_java_home("javac"))' \
      "$checkout/src/python"
}

# Installs asaman as symlinks to this checkout's launcher scripts, which compile asaman on their first run.
# If asaman is not compiled yet and caching is on, this function also writes a cache key and a cache path to $GITHUB_OUTPUT.
install_asaman_as_symlinks_to_git_checkout() {
  rm -rf "$install_directory"
  mkdir -p "$install_directory/bin"
  ln -s "$checkout/asaman" "$checkout/asaman-generate" "$install_directory/bin"
  [ ! -e "$checkout/.tools/current" ] || return 0
  if should_use_github_actions_cache; then
    sources_hash=$(python3 -BI "$checkout/src/ci/release_wheel.py" hash-sources)
    printf '%s\n' "key=program-asaman-$(uname -s)-$(uname -m)-$sources_hash" "path=$checkout/.tools" >> "$GITHUB_OUTPUT"
  fi
}

# Downloads the wheel of this checkout's release, and prints its URL. Prints nothing if there is none, or if the checkout is already compiled.
download_release_wheel() {
  [ -e "$checkout/.tools/current" ] || python3 -BI "$checkout/src/ci/release_wheel.py" download "$download_directory"
}

[[ $MODE =~ ^(review|sync|verify|build|install)$ ]] || exit_with_error 'the input "mode" must be review, sync, verify, build or install'
[[ ${CACHE:-auto} =~ ^(auto|true|false)$ ]] || exit_with_error 'the input "cache" must be auto, true or false'
[[ $VERSION =~ ^\ *([\<\>=~!]|$) ]] || VERSION="==$VERSION"
rm -rf "$install_directory" "$download_directory"

if [ -n "${WHEEL-}" ]; then
  [ -z "$VERSION" ] || exit_with_error 'give the input "wheel" or "version", not both'
  [[ $WHEEL =~ ^[a-z]+://[^\ #]+\.whl#sha256=[0-9a-f]{64}$ ]] \
    || exit_with_error 'the input "wheel" must be an address that ends with .whl#sha256=HASH'
  install_asaman_wheel_with_pinned_dependencies "$WHEEL"
  exit
fi

has_requested_version=true
[ -z "$VERSION" ] || does_checked_out_asaman_match_version_specifier "$VERSION" || has_requested_version=false
release_wheel=
[ "$has_requested_version" = false ] || release_wheel=$(download_release_wheel)

if [ -n "$release_wheel" ]; then
  install_asaman_wheel_with_pinned_dependencies "$release_wheel"
elif { [ -n "$VERSION" ] || { ! is_checking_published_wheels && { [ -n "${PIP_FIND_LINKS-}" ] || ! has_maven_and_jdk; }; }; } \
  && download_asaman_wheel_from_pip_find_links "${VERSION:->=1}"; then
  install_asaman_wheel_with_pinned_dependencies "$(print_url_with_hash "$download_directory"/*.whl)"
elif [ "$has_requested_version" = true ]; then
  install_asaman_as_symlinks_to_git_checkout
else
  exit_with_error 'neither PIP_FIND_LINKS nor this action has the asaman that the input "version" asks for; it is never taken from an index'
fi
