#!/bin/sh
# Installs asaman from its source on a machine without a JDK and Maven. It is built only once: uvx reuses the wheel in uv's cache.
# package.sh tests the wheel that a JDK with jlink gives.

# shellcheck source=src/e2e/lib.sh
. "$(dirname -- "$0")/lib.sh"
cd "$scratch" || exit
export UV_CACHE_DIR="$scratch/uv" UV_TOOL_DIR="$scratch/tools" UV_TOOL_BIN_DIR="$scratch/bin"
"$checkout/asaman" --version > version
uv=$(echo "$checkout"/.tools/uv-*/uv)
python=$(python3 -c 'import sys; print(sys.executable)')

# A new repository has the uncommitted changes too, and needs no history.
copy_project "$scratch/source"
git init -q source
git -C source add .
git -C source -c user.name=test -c user.email=test@example.invalid -c commit.gpgsign=false commit -q -m 'Add the source'
url=git+file://$scratch/source

if [ "$(id -u)" != 0 ] || ! unshare -m true 2> /dev/null; then
  skip 'a machine without a JDK and Maven' 'needs root and namespaces'
  exit
fi
maven=$(readlink -f "$(command -v mvn)") || maven=
# without_java COMMAND...: with a home of its own. Java finds Maven's filled repository without HOME.
without_java() {
  # shellcheck disable=SC2016
  unshare -m sh -c 'for folder in /usr/lib/jvm "$1" "$2"; do [ ! -d "$folder" ] || mount -t tmpfs none "$folder"; done; shift 2; exec "$@"' \
    sh "${maven%/*}" "${JAVA_HOME-}" env -u JAVA_HOME -u XDG_CACHE_HOME HOME="$scratch/home" "$@"
}
check 'the machine has no Java and no Maven' without_java sh -c '! command -v java && ! command -v javac && ! command -v mvn'

step 'uv tool install builds it from a git URL' without_java "$uv" tool install -v --python "$python" "$url"
check 'it names the JDK that it downloads' grep 'asaman: downloading openjdk-.* from conda-forge' log
check 'it names the Maven that it downloads' grep 'asaman: downloading apache-maven-.* from Maven Central' log
check 'asaman-generate is installed too' without_java bin/asaman-generate --help
without_java "$python" "$checkout/src/e2e/installed.py" 'from git' "$scratch/bin/asaman" "$uv"
without_java "$python" "$checkout/src/e2e/proxied.py"
check 'the JDKs of macOS and Windows are checked and unpacked' without_java "$python" -B "$checkout/src/e2e/jdks.py"
without_java "$uv" tool run -q --isolated --python "$python" --from "$url" asaman --version > shown || :
check 'uvx --from runs it' cmp version shown

"$uv" venv -q --python "$python" active
grep -A1 '^six==' "$checkout/examples/requirements.txt" > requirements.txt
printf '[global]\nindex-url = file://%s/index-of-active\n' "$scratch" > active/pip.conf
without_java env -u PIP_INDEX_URL -u PIP_CONFIG_FILE VIRTUAL_ENV="$scratch/active" PATH="$scratch/active/bin:$PATH" XDG_CACHE_HOME="$scratch/cache" \
  "$uv" tool run -q --isolated --python "$python" --from "$url" asaman build requirements.txt > shown 2>&1 || :
check 'with uvx it uses the activated environment' grep index-of-active shown

# fails_with PATTERN COMMAND...: one line has the message, and there is no stack trace.
fails_with() {
  pattern=$1
  shift
  ! "$@" > failure 2>&1 && cat failure && [ "$(grep -c "$pattern" failure)" = 1 ] && ! grep -q Traceback failure
}

for old in 3.8 3.9; do
  sed -n '/^requires = /,/^]/s/^  "\(.*\)",$/\1/p' source/pyproject.toml > build.in
  check "Python $old gets its build tools" "$uv" pip compile -q --python "$python" --python-version "$old" build.in
done

"$python" -m venv venv
check 'pip says in one line that the JDK cannot be downloaded' fails_with 'asaman: cannot download openjdk-.* from ASAMAN_CONDA_MIRROR' \
  without_java env HOME="$scratch/empty" ASAMAN_CONDA_MIRROR="file://$scratch/no-mirror" venv/bin/pip install --no-deps ./source

# The launcher's first start where no Python has pip or can get it, as on Debian with only uv installed.
"$uv" venv -q --python "$python" bare
mkdir hidden
for name in pip venv; do
  echo 'raise SystemExit(1)' > "hidden/$name.py"
done
echo 'import sys; sys.modules["venv"] = None' > "$(echo bare/lib/python*/site-packages)/no-venv.pth"
copy_checkout "$scratch/launcher" .tools
rm -r launcher/.tools/uv-*
step 'the launcher starts without any pip and without Java' \
  without_java env HOME="$scratch/empty" PYTHONPATH="$scratch/hidden" PATH="$scratch/bare/bin:${uv%/*}:$PATH" launcher/asaman --version
check 'it has downloaded a JDK too' grep 'asaman: downloading openjdk-' log
