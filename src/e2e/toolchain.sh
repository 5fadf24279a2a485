#!/bin/sh
# A pinned toolchain gives the same wheel from a lock, a bundle, a mirror, a server, and roots with different compilers.

# shellcheck source=src/e2e/lib.sh
. "$(dirname -- "$0")/lib.sh"
# shellcheck source=tools/buildbox.sh
. "$checkout/tools/buildbox.sh"
cd "$scratch"

if [ "$(id -u) $(uname -m)" != '0 x86_64' ] || ! command -v mmdebstrap > /dev/null; then
  skip 'pinned toolchains' 'needs x86-64, root and mmdebstrap'
  exit
fi

cache=store
asaman() {
  "$checkout/asaman" "$@" --python /usr/bin/python3 --cache-dir "$cache"
}

# refused TEXT ARGUMENT...: asaman fails and prints the text.
refused() {
  text=$1
  shift
  ! asaman "$@" > refusal 2>&1 && cat refusal && grep -q "$text" refusal
}

same() {
  cmp "$1"/*.whl "$2"/*.whl
}

# compiled_by FOLDER PATTERN: the module names this compiler, and does not search the toolchain at run time.
compiled_by() {
  python3 -m zipfile -e "$1"/*.whl "$1.files" && readelf -d -p .comment "$1.files"/markupsafe/*.so > elf &&
    grep "$2" elf && ! grep -E 'RPATH|RUNPATH' elf
}

# Debian 12 has GCC 12. The second root gets GCC 11 in its place.
other_root() {
  set -- gcc-11 cpp-11 libgcc-11-dev
  mkdir other && tar -xf "$root" -C other || return
  apt-get download "$@" || { apt-get update && apt-get download "$@"; } || return
  for deb in ./*.deb; do
    dpkg -x "$deb" other || return
  done
  rm -r other/usr/lib/gcc/*/12 && ln -sf gcc-11 other/usr/bin/gcc && ln -sf gcc-11 other/usr/bin/x86_64-linux-gnu-gcc
}

grep -A 1 '^markupsafe==' "$checkout/examples/native/requirements.txt" | tee plain.txt > pinned.txt
check 'a version that does not exist is refused' refused 'choose other versions' build plain.txt --toolchain gcc=3.1
echo 'toolchain = "gcc=14.2,sysroot=2.17"' > asaman.toml
step 'the setting pins a toolchain in the lock' asaman lock pinned.txt
rm asaman.toml
cp pinned.build.toml before.toml
step 'the lock is made again without the setting' asaman lock pinned.txt
check 'and keeps its toolchain' cmp before.toml pinned.build.toml
check 'another toolchain than the locked one is refused' refused 'does not pin' build pinned.txt --toolchain gcc=13
step 'the lock is built' asaman build pinned.txt -o here
check 'with the pinned compiler' compiled_by here 'conda-forge gcc 14\.2'
check 'the module works' env PYTHONPATH=here.files /usr/bin/python3 -c \
  'from markupsafe._speedups import _escape_inner as escape; assert escape("<") == "&lt;"'
check 'the record has the hash of the compiler' grep 'gcc_impl_linux-64-14\.2.* sha256:' here/*.json
check 'the record alone is enough to rebuild the wheel' asaman verify here/*.whl --require match
check 'Landlock gives the same bytes' asaman verify here/*.whl --require match --sandbox landlock

step 'a root is made' root_with gcc libc6-dev libffi-dev pkg-config python3-dev python3-pip
frozen() {
  check "the locks, records and actions of the kind '$1' are unchanged" "$checkout/src/e2e/frozen.py" "$@" --python /usr/bin/python3 --cache-dir "$scratch/store"
}
frozen host
frozen image --root "$root"
frozen compilers --toolchain gcc=14.2,sysroot=2.17
step 'a root with another compiler is made' other_root
step 'it builds without a toolchain' asaman build plain.txt --root other -o system
check 'and then uses its own compiler' compiled_by system 'Debian 11\.'
step 'the first root builds the lock' asaman build pinned.txt --root "$root" -o first
step 'the second root builds the lock' asaman build pinned.txt --root other -o second
check 'both give the same bytes' same first second

step 'the programs of buildbox are fetched' buildbox_install "$checkout/.tools/buildbox"
port=$(free_port)
casd=
trap 'kill "$casd" 2> /dev/null || :; unmount "$scratch/"; rm -rf "$scratch"' EXIT
step 'a build server starts' start_casd "$checkout/.tools/buildbox" "$scratch/casd" "$port" \
  --runner-arg=--ro-bind-mount=/usr:/usr --runner-arg=--ro-bind-mount=/usr/bin:/bin \
  --runner-arg=--ro-bind-mount=/usr/lib:/lib --runner-arg=--ro-bind-mount=/usr/lib64:/lib64
check 'it builds the lock' asaman build pinned.txt --remote "grpc://127.0.0.1:$port" -o there
check 'with the same bytes' same here there
check 'on its worker' grep '"sandbox" : "remote"' there/*.json

step 'a bundle is made' asaman bundle pinned.txt
check 'it builds with an empty cache and no network' \
  unshare --net "$checkout/asaman" build pinned.txt --bundle bundle.tar --python /usr/bin/python3 --cache-dir empty -o offline
step 'and says why it takes long' grep 'unpacking the toolchain' check.log
check 'to the same bytes' same here offline

mkdir -p mirror/linux-64
ln -s linux-64 mirror/noarch
tar -xf bundle.tar -C mirror/linux-64 --strip-components 2 toolchain
cache=mirrored
set -- mirror/linux-64/tzdata-*
echo >> "$1"
check 'a changed package of a mirror is refused' refused 'tzdata.*hash' bundle pinned.txt --toolchain-mirror mirror -o again.tar
truncate -s -1 "$1"
step 'an intact mirror is used' asaman bundle pinned.txt --toolchain-mirror mirror -o again.tar
check 'and gives the same bundle' cmp bundle.tar again.tar
