#!/bin/sh
# Container images: a wheel that was built in one as publishers do it is rebuilt there to the byte, with the image from a
# registry, from `docker save` and from an OCI layout; on this machine its machine code is found to be the same.

. "$(dirname -- "$0")/lib.sh"
. "$checkout/tools/buildbox.sh"
cd "$scratch"
asaman=$checkout/asaman
export XDG_CACHE_HOME="$scratch/cache"

if [ "$(id -u)" != 0 ] || ! command -v mmdebstrap > /dev/null; then
  skip 'wheels in container images' 'needs root and mmdebstrap'
  exit
fi

in_image() {
  chroot image env -i PATH=/usr/local/bin:/usr/bin:/bin HOME=/root "$@"
}

# As cibuildwheel does it: the source in /project, a wheel of pip, and auditwheel.
publish() {
  mkdir -p image/wheels published
  tar -xf "$root" -C image
  python3 -m pip download -q -d image/wheels --only-binary :all: --python-version 3.11 \
    --platform manylinux_2_17_x86_64 --platform manylinux2014_x86_64 auditwheel patchelf setuptools wheel
  python3 -m pip download -q -d image/source --no-binary :all: --no-deps markupsafe==3.0.2
  in_image sh -euc '
    export PIP_NO_INDEX=1 PIP_FIND_LINKS=/wheels PIP_BREAK_SYSTEM_PACKAGES=1
    python3.11 -m pip install -q auditwheel patchelf
    # As in pypa/manylinux: each Python is in /opt/_internal, behind an absolute link.
    prefix=/opt/_internal/cpython-3.11
    mkdir -p /project /opt/python $prefix/bin $prefix/lib $prefix/include
    cp /usr/bin/python3.11 $prefix/bin
    cp -R /usr/lib/python3.11 /usr/lib/python3 $prefix/lib
    cp -R /usr/include/python3.11 $prefix/include
    ln -s python3.11 $prefix/bin/python3
    ln -s python3 $prefix/bin/python
    ln -s $prefix /opt/python/cp311-cp311
    tar -xf /source/*.tar.gz --strip-components 1 -C /project
    cd /project
    /opt/python/cp311-cp311/bin/python -m pip wheel -q --no-deps -w /built .
    auditwheel repair --plat manylinux_2_28_x86_64 -w /repaired /built/*.whl
    # Other publishers use other folders. One twin has a marker: it leaves ">" as it is.
    for folder in io elsewhere marked; do
      mkdir /$folder
      cd /$folder
      tar -xf /source/*.tar.gz --strip-components 1
      [ $folder != marked ] || { cp src/markupsafe/_speedups.c twin.c; sed -i "s/case .>.:/case 63:/" twin.c; sed -i s,src/markupsafe/_speedups.c,twin.c, setup.py; }
      /opt/python/cp311-cp311/bin/python -m pip wheel -q --no-deps -w /built/$folder .
      auditwheel repair --plat manylinux_2_28_x86_64 -w /repaired/$folder /built/$folder/*.whl
      cd /
      rm -r "./$folder"
    done'
  cp -R image/repaired/* published || return
  rm -r image/usr/bin/python3 image/wheels image/source image/project image/built image/repaired
  tar --exclude='*rust*' --exclude='*LLVM*' --exclude=usr/share --exclude=usr/local -cf system.tar -C image etc usr bin lib lib64 sbin
  tar --zstd -cf tools.tar.zst -C image opt usr/local
}

push() {
  crane append --insecure --oci-empty-base -f system.tar -f tools.tar.zst -t "$registry/wheels:new"
  crane mutate --insecure "$registry/wheels:new" --env PATH=/usr/local/bin:/usr/bin:/bin --set-platform linux/amd64 -t "$registry/wheels:1"
}

step 'crane is there, a registry and its client' \
  fetch_program crane 0.21.6 github.com/google/go-containerregistry/cmd/crane
step 'a root is made' \
  root_with build-essential cargo-web libffi-dev libssl-dev pkg-config python3-dev python3-pip rustc-web
step 'a wheel is built and repaired in it as publishers do' publish
registry=127.0.0.1:$(free_port)
crane registry serve --address "$registry" > registry.log 2>&1 &
server=$!
trap 'kill "$server" 2> /dev/null || :; rm -rf "$scratch"' EXIT
await_port "${registry#*:}" "$server" || stop "a registry starts" registry.log
step 'an image with it is pushed' push
digest=$(crane digest --insecure "$registry/wheels:1")

step 'the wheel is rebuilt to the byte in the image of a registry' \
  "$asaman" verify published/*.whl --root "oci://$registry/wheels@$digest" --require match --json match.json
check 'its times too' grep -q '"times-copied" : false' match.json
"$asaman" verify published/*.whl --root "oci://$registry/wheels:1" > log 2>&1 || :
check 'a tag alone is refused, with the address to write' grep -q "write oci://$registry/wheels@$digest" log
step 'docker save gives the same image' sh -c '
  crane pull --insecure "$1/wheels:1" image.tar && "$2" verify published/*.whl --root image.tar --require match' sh "$registry" "$asaman"
step 'so does an OCI layout' sh -c '
  crane pull --insecure --format oci "$1/wheels:1" layout && "$2" verify published/*.whl --root layout --require match' \
  sh "$registry" "$asaman"
in_root() { "$asaman" verify --root "oci://$registry/wheels@$digest" "$@"; }
step 'a wheel that was built in /io matches too' in_root published/io/*.whl --require match
step 'in any other folder, its machine code is proven' in_root published/elsewhere/*.whl --machine-code --require equivalent --json proof.json
check 'with the compiler of the image' grep -q '"toolchain" : "image"' proof.json
in_root published/marked/*.whl --machine-code --json marked.json > log 2>&1 || :
check 'a twin with a marker is not' grep -q '"not-proven"' marked.json
check 'and gets a way forward' grep -q -- 'asaman build --hermetic' log
step 'outside the image the machine code agrees, and no more' \
  "$asaman" verify published/*.whl --json compiled.json
check 'which is called compiled' grep -q '"result" : "compiled"' compiled.json
