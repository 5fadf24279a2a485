#!/bin/sh
# Installs asaman from its source with pip and uv. It is built only once: uvx reuses the wheel in uv's cache.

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

step 'uv tool install builds it from a git URL' "$uv" tool install --python "$python" "$url"
check 'asaman-generate is installed too' bin/asaman-generate --help
"$python" "$checkout/src/e2e/installed.py" 'from git' "$scratch/bin/asaman" "$uv"
"$uv" tool run -q --isolated --python "$python" --from "$url" asaman --version > shown || :
check 'uvx --from runs it' cmp version shown

"$uv" venv -q --python "$python" active
grep -A1 '^six==' "$checkout/examples/requirements.txt" > requirements.txt
printf '[global]\nindex-url = file://%s/index-of-active\n' "$scratch" > active/pip.conf
env -u PIP_INDEX_URL -u PIP_CONFIG_FILE VIRTUAL_ENV="$scratch/active" PATH="$scratch/active/bin:$PATH" XDG_CACHE_HOME="$scratch/cache" \
  "$uv" tool run -q --isolated --python "$python" --from "$url" asaman build requirements.txt > shown 2>&1 || :
check 'with uvx it uses the activated environment' grep index-of-active shown

# fails_with PATTERN COMMAND...: one line has the message, and there is no stack trace.
fails_with() {
  pattern=$1
  shift
  ! "$@" > failure 2>&1 && cat failure && [ "$(grep -c "$pattern" failure)" = 1 ] && ! grep -q Traceback failure
}

"$python" -m venv venv
mkdir path
for name in sh dirname readlink git uname; do
  ln -s "$(command -v "$name")" path
done
check 'pip says that Maven is missing' \
  fails_with 'asaman: building from source needs .*Maven (install' env PATH="$scratch/path" venv/bin/pip install --no-deps "$url"
if unshare -rm mount -t tmpfs none /usr/lib/jvm 2> /dev/null; then
  check 'pip says in one message that the JDK and Maven are missing' fails_with 'needs Java 25 or later .* and Maven' \
    unshare -rm sh -c 'mount -t tmpfs none /usr/lib/jvm && exec "$@"' sh env JAVA_HOME= PATH="$scratch/path" venv/bin/pip install --no-deps ./source
else
  skip 'the JDK is missing' 'no namespaces here'
fi

# The launcher's first start where no Python has pip or can get it, as on Debian with only uv installed.
"$uv" venv -q --python "$python" bare
mkdir hidden
for name in pip venv; do
  echo 'raise SystemExit(1)' > "hidden/$name.py"
done
echo 'import sys; sys.modules["venv"] = None' > "$(echo bare/lib/python*/site-packages)/no-venv.pth"
copy_checkout "$scratch/launcher" .tools
rm -r launcher/.tools/uv-*
check 'the launcher starts without any pip' env PYTHONPATH="$scratch/hidden" PATH="$scratch/bare/bin:${uv%/*}:$PATH" launcher/asaman --version
