#!/bin/sh
# The launcher: the first start, those after it, and what can be in their way.

. "$(dirname -- "$0")/lib.sh"
copy=$scratch/"a ✓ chéckout"
copy_checkout "$copy"
cd "$scratch"

# expect NAME STATUS: the last run ended with that status; what it said is shown when it did not.
expect() {
  if [ "$status" = "$2" ]; then
    ok "$1"
  else
    sed 's/^/  | /' out err
    not_ok "$1 (exit code $status, not $2)"
  fi
}

# run COMMAND...: sets status; leaves out and err.
run() {
  status=0
  "$@" > out 2> err < /dev/null || status=$?
}

is_version() {
  [ "$(wc -l < out)" = 1 ] && grep -q '[0-9]' out
}

is_quiet() {
  [ ! -s err ]
}

one_line() {
  [ "$(wc -l < err)" = 1 ] && grep -q "$1" err
}

# Modules that somebody put where the caller is.
for module in pip zipfile venv socket subprocess asaman; do
  mkdir "$module"
  echo "open('$scratch/imported', 'w')" > "$module/__init__.py"
done
setsid "$copy/asaman" --version > /dev/null 2>&1 &
until [ -d "$copy/.tools/new/source/src" ]; do
  sleep 0.1
done
kill -9 "-$!" 2> /dev/null || :
wait "$!" 2> /dev/null || :
"$copy/asaman" --version > one 2> err-one &
run "$copy/asaman" --version
[ "$status" = 0 ] || stop 'one of two first starts at once, after one that was killed' out err
ok 'one of two first starts at once, after one that was killed'
status=0
wait "$!" || status=$?
expect 'the other one' 0
check 'its standard output is the version alone' is_version
check 'so is that of the other one' cmp one out
check 'one of them says that it builds, in one line' test "$(cat err err-one | grep -c '^asaman: building the program, once')" = 1
check 'one of them fetches uv' test "$(cat err err-one | grep -c '^asaman: fetching uv, once')" = 1
check 'nobody else can hold its lock' test "$(stat -c %a "$copy/.tools/lock")" = 600
check 'uv is there and runs' sh -c '"$1"/.tools/uv-*/uv --version | grep -qF "$(sed -n "s/^uv==//p" "$1/tools/requirements.in")"' sh "$copy"
cp out version
check 'a free port is found' sh -c '. "$1/tools/buildbox.sh" && free_port' sh "$copy"
run env PYTHONPATH=. "$copy/asaman" --version
check 'no Python module of the current folder was imported' test ! -e imported
rm -r pip zipfile venv socket subprocess asaman

run "$copy/asaman" --version
expect 'a later start' 0
check 'it says nothing of its own' is_quiet
check 'it says the same version' cmp out version

run env HOME=/nonexistent XDG_CACHE_HOME=/nonexistent PIP_INDEX_URL=http://127.0.0.1:9/ UV_INDEX_URL=http://127.0.0.1:9/ \
  PATH=/usr/bin:/bin JAVA_HOME=/nonexistent "$copy/asaman" --version
expect 'a later start with another HOME, cache, index, PATH and JAVA_HOME' 0
check 'it says nothing of its own either' is_quiet

if unshare -rn true 2> /dev/null; then
  run unshare -rn "$copy/asaman" --version
  expect 'a later start without a network' 0
else
  skip 'a later start without a network' 'no namespaces here'
fi

run as_nobody "$copy/asaman" --version
expect 'a start by another user' 0
check 'it says nothing' is_quiet

cp -R "$copy" copied
if [ "$(id -u)" != 0 ]; then
  chmod -R a-w copied
fi
run as_nobody copied/asaman --version
expect 'a start of a copy that cannot be written and has new file times' 0
check 'it says nothing as well' is_quiet
chmod -R u+w copied
rm -rf copied

mkdir -p bin/elsewhere
ln -s "$copy/asaman" bin/asaman
ln -s ../asaman bin/elsewhere/again
run bin/elsewhere/again --version
expect 'a start by a symbolic link to a symbolic link' 0
run env PATH="$scratch/bin:$PATH" asaman --version
expect 'a start by a symbolic link on PATH' 0

run "$copy/asaman-generate" --help
expect 'asaman-generate --help' 0
check 'it names itself' grep -q asaman-generate out

run "$copy/asaman" --no-such-option
expect 'the exit code of a wrong option' 2

run env JAVA_TOOL_OPTIONS=-Dx=y JDK_JAVA_OPTIONS=-Dx=y _JAVA_OPTIONS=-Dx=y "$copy/asaman" --version
expect 'Java options in the environment' 0
check 'they are not taken' is_quiet

run sh -c 'ulimit -v 1000000 && exec "$1" --version' sh "$copy/asaman"
expect 'too little address space' 2
check 'the JVM says so' one_line 'Could not reserve enough space'
check 'and standard output is empty' test ! -s out

if [ "$(id -u)" = 0 ]; then
  # A user without other processes, so that the launcher starts and the JVM does not.
  run setpriv --reuid 54321 --regid 54321 --clear-groups prlimit --nproc=4 env PATH=/usr/bin:/bin "$copy/asaman" --version
  expect 'too few threads' 2
  check 'the JVM says that too' grep -q 'Failed to start' err
else
  skip 'too few threads' 'needs root'
fi

jar=$copy/.tools/$(head -n 1 "$copy/.tools/current")/asaman.jar
mv "$jar" whole.jar
head -c 1000 whole.jar > "$jar"
run "$copy/asaman" --version
expect 'a damaged program' 2
check 'one line names the cause' one_line 'Could not find or load main class'
mv whole.jar "$jar"

run env LC_ALL=C LANG=C "$copy/asaman" -r 'fehlt-ü-✓.txt'
check 'a non-ASCII path under LC_ALL=C is named as it is' grep -q 'fehlt-ü-✓.txt' err
expect 'a missing requirements file' 2

# becomes_java PROCESS: within ten seconds.
becomes_java() {
  tries=0
  until readlink "/proc/$1/exe" | grep -q '/bin/java$'; do
    tries=$((tries + 1))
    [ "$tries" -lt 100 ] || return 1
    sleep 0.1
  done
}

# It waits for what it is to verify.
mkfifo input
"$copy/asaman" verify - < input > out 2>&1 &
launcher=$!
exec 3> input
check 'the launcher becomes the JVM' becomes_java "$launcher"
kill "$launcher"
exec 3>&-
wait "$launcher" || :

touch "$copy/src/main/java/org/asaman/apps/cli/Main.java"
run "$copy/asaman" --version
check 'a touched source is not built again' is_quiet
echo '// changed' >> "$copy/src/main/java/org/asaman/apps/cli/Main.java"
run "$copy/asaman" --version
expect 'a changed source' 0
check 'it is built again' grep -q 'building the program' err

echo 'no Java' >> "$copy/src/main/java/org/asaman/apps/cli/Main.java"
run "$copy/asaman" --version
expect 'a source that does not compile' 2
check 'the end of the log and its path are shown' grep -q 'the whole log: .*/build.log' err
cp "$checkout/src/main/java/org/asaman/apps/cli/Main.java" "$copy/src/main/java/org/asaman/apps/cli/Main.java"

if unshare -rm sh -c 'mount -t tmpfs none /usr/lib/jvm' 2> /dev/null; then
  rm -rf "$copy/.tools"
  run unshare -rm sh -c 'mount -t tmpfs none /usr/lib/jvm; exec "$@"' sh \
    env JAVA_HOME= HOME="$scratch" XDG_CACHE_HOME= ASAMAN_CONDA_MIRROR="file://$scratch/no-mirror" "$copy/asaman" --version
  expect 'no Java, and none to download' 2
  check 'the last line says so' sh -c 'tail -n 1 err | grep "^asaman: cannot download openjdk-"'
else
  skip 'no Java' 'no namespaces here'
fi
