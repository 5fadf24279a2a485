#!/bin/sh
# A hermetic lock gives the same wheels in every sandbox, on a second system, from a bundle and on a server.
# A maintainer's hermetic release matches its source elsewhere.

# shellcheck source=src/e2e/lib.sh
. "$(dirname -- "$0")/lib.sh"
# shellcheck source=tools/buildbox.sh
. "$checkout/tools/buildbox.sh"
cd "$scratch"

if [ "$(id -u) $(uname -m)" != '0 x86_64' ] || ! command -v mmdebstrap > /dev/null; then
  skip 'hermetic builds' 'needs x86-64, root and mmdebstrap'
  exit
fi

asaman() {
  "$checkout/asaman" "$@" --cache-dir "$scratch/store"
}

# refused TEXT COMMAND...: the command fails and prints the text.
refused() {
  text=$1
  shift
  ! "$@" > "$scratch/refusal" 2>&1 && cat "$scratch/refusal" && grep -q "$text" "$scratch/refusal"
}

same() {
  [ "$(cd "$1" && sha256sum ./*.whl)" = "$(cd "$2" && sha256sum ./*.whl)" ]
}

# The module links OpenSSL and libyaml, and its build writes down what it sees of the system.
mkdir -p demo/asaman_demo app
cat > demo/pyproject.toml << 'END'
[build-system]
requires = ["setuptools==80.9.0"]
[project]
name = "asaman-demo"
version = "1.0"
[external]
host-requires = ["dep:generic/libyaml", "dep:generic/openssl"]
END
cat > demo/setup.py << 'END'
import ctypes, os, platform, subprocess, sys, tempfile
from setuptools import Extension, setup
with tempfile.NamedTemporaryFile() as file:  # CMake sets times with these calls
    assert ctypes.CDLL(None).utime(file.name.encode(), (ctypes.c_long * 2)(1, 2)) == 0 and os.stat(file.name).st_mtime == 2
    assert ctypes.CDLL(None).utimes(file.name.encode(), (ctypes.c_long * 4)(1, 0, 3, 0)) == 0 and os.stat(file.name).st_mtime == 3
shell = subprocess.check_output("pwd; realpath /bin/sh; readlink /proc/self/exe; ls /usr/bin | cksum", shell=True)
seen = sys.version, sys.base_prefix, platform.libc_ver(), os.path.exists("/etc/debian_version"), os.listdir("/usr/lib"), shell
open("asaman_demo/__init__.py", "w").write(f"SEEN = {seen!r}\n" if os.path.exists("PKG-INFO") else "")
setup(packages=["asaman_demo"], ext_modules=[Extension("asaman_demo.fast", ["fast.cpp"], libraries=["yaml", "crypto"], runtime_library_dirs=[os.getcwd()])])
END
cat > demo/fast.cpp << 'END'
#include <Python.h>
#include <iostream>
#include <openssl/provider.h>
#include <openssl/x509.h>
#include <sstream>
#include <yaml.h>
static PyModuleDef module = {PyModuleDef_HEAD_INIT, "fast"};
PyMODINIT_FUNC PyInit_fast() {
  std::ostringstream text;
  text << yaml_get_version_string()[0] << ' ' << X509_get_default_cert_dir() << ' ' << 1.5 << ' ' << !!OSSL_PROVIDER_load(0, "legacy");
  PyObject *made = PyModule_Create(&module);
  PyModule_AddStringConstant(made, "text", text.str().c_str());
  return made;
}
END
: > demo/asaman_demo/__init__.py
git -C demo init -q && git -C demo add . && git -C demo -c user.name=demo -c user.email=demo@example.org commit -qm demo

grep -A 1 '^six==' "$checkout/examples/requirements.txt" > app/requirements.txt
step 'a pure package is locked' asaman lock app/requirements.txt --hermetic --python 3.11
check 'without a compiler' sh -c '! grep gcc_impl app/requirements.build.toml'
step 'and built without the option' asaman build app/requirements.txt -o pure
check 'a project without such a lock does not join it unasked' refused 'only some' asaman build app/requirements.txt demo
check 'a misspelt upgrade is named' sh -c "'$checkout/asaman' lock app/requirements.txt -U opnssl --cache-dir store 2>&1 | grep 'opnssl: .* nothing of this name'"
cp -r app other && echo 'absent==1 ; python_version == "3.12"' >> other/requirements.txt
sed -i 's/^version = "3\.11\./version = "3.12./; s/\(python[=-]3\.\)11/\112/' other/requirements.build.toml
check "asaman-generate takes the lock's Python" refused 'wheel of absent' "$checkout/asaman-generate" other/requirements.txt -w pure
cp app/* other && sed -i '/\/tar-/d' other/requirements.build.toml
check 'a lock without tar is refused' refused 'lock: has no program tar' asaman build other/requirements.txt
mkdir dated && cp app/requirements.txt dated
check 'a build writes its lock for a date' asaman build dated/requirements.txt --hermetic --python 3.11 --exclude-newer 2025-01-01 -o dated/wheels
for options in '--sandbox none' '--raw' '--root /' '--python 3.12'; do
  # shellcheck disable=SC2086
  check "$options is refused" refused 'hermetic' asaman build app/requirements.txt $options
done

step 'a release is built, with a new lock' asaman build demo --release --hermetic --python 3.11 -o dist
check 'its source has the pins' sh -c 'tar -xOf dist/*.tar.gz --wildcards "*/pyproject.build.toml" | grep /yaml-'
check 'its wheel asks for glibc 2.28 at most' sh -c 'ls dist | grep -E "manylinux_2_(17|2[4-8])_x86_64.whl"'
python3 -m zipfile -e dist/*.whl files
check "it works in Debian's Python, beside that system's libstdc++, with its certificates" env PYTHONPATH=files /usr/bin/python3 -c \
  'import ctypes; ctypes.CDLL("libstdc++.so.6"); from asaman_demo.fast import text; assert text == "0 /etc/ssl/certs 1.5 1", text'
check 'and looks for no library in the folder of its build' sh -c '! readelf -d files/asaman_demo/*.so | grep /tmp'
check 'affected lists it for OpenSSL' refused 'bundled library openssl 3' "$checkout/asaman" affected openssl dist
check 'and not the pure wheel' "$checkout/asaman" affected openssl pure
check 'its record is enough to rebuild it' asaman verify dist --require match

mkdir published && cp dist/*.whl dist/*.tar.gz published
verified() {
  asaman verify published/*.whl --find-links published --require match --strict -v --recipes recipes > report
}
check 'it matches without its record' verified
check 'and the report shows the pins' grep 'yaml 0\.' report
check 'its recipe is followed' asaman verify recipes/*.json --find-links published --require match
sed 's|/yaml-0|/yaml-1|' recipes/*.json > other.recipe.json
check 'but not with other pins than the source' refused 'other hermetic pins' asaman verify other.recipe.json --find-links published
step 'its evidence is written' asaman evidence published/*.whl --find-links published -o evidence.zip
python3 -m zipfile -e evidence.zip evidence
check 'and names the bundled library' grep -r 'pkg:conda/yaml@0\.' evidence
check 'with its licence' grep -r '"name" : "Apache-2.0"' evidence

check 'its locks, records and actions are unchanged' "$checkout/src/e2e/frozen.py" hermetic --hermetic --python 3.11 --cache-dir "$scratch/store"

"$checkout/src/e2e/shipping.py" "$scratch/store" || not_ok 'the tests of the second build rules ran to their end'

# One lock for two Pythons. This backend compiles nothing, and tags its wheel for the Python that runs it.
mkdir two && cd two
cat > pyproject.toml << 'END'
[build-system]
requires = ["setuptools==80.9.0"]
[project]
name = "two"
version = "1"
END
echo 'import setuptools
class Native(setuptools.Distribution):
    def has_ext_modules(self): return True
setuptools.setup(distclass=Native, py_modules=["two"])' > setup.py
: > two.py
step 'a release is built for two Pythons' asaman build . --release --hermetic --python 3.12 --python 3.11 -o ../two-dist
mkdir ../team && cd ../team && cp ../two-dist/two* .
check 'and each wheel matches' asaman verify two*cp311*.whl two*cp312*.whl --find-links . --require match --strict
{ cat ../app/requirements.txt; echo "./two-1.tar.gz --hash=sha256:$(sha256sum < two-1.tar.gz | cut -c-64)"; } > requirements.txt
echo 3.12 > .python-version
step "sync locks for the project's Python" asaman sync --no-install
step 'and takes a second one' asaman sync --no-install --python 3.11 --python 3.12
check 'without a change to the wheels of the first' grep '3 wheels for Python 3.12, 3.11: 1 [a-z]*, 2 kept' log
rm .python-version
check 'a colleague installs them without a network or a cache' unshare --net "$checkout/asaman" sync --locked --cache-dir ../empty
check 'asaman-generate agrees' "$checkout/asaman-generate" --check
check 'and all three match the lock' asaman verify wheels --strict
cd ..

# What 58ef1363 locked and released. Its wheel with libyaml is stored as a hash and a record.
cp -r "$checkout/src/test/released/58ef1363/hermetic" old
cd old
mv wheels records
step 'a released lock is built' asaman build --locked
check 'with a note on the newer rules' grep 'older build rules.*--upgrade' log
check 'to the same bytes' sha256sum -c wheels.sha256
cp records/* wheels
check 'its wheel matches that lock, with its settings and its released record' asaman verify wheels --strict
cp requirements.build.toml honest.toml
sed -i 's|/openssl-3|/openssl-4|' requirements.build.toml
check 'a new OpenSSL outdates the wheel' refused 'conda package openssl' "$checkout/asaman-generate"
perl=$(grep /perl- ../demo/pyproject.build.toml)
for list in packages toolchain; do
  sed "/^$list = /a $perl" honest.toml > requirements.build.toml
  check "a package in '$list' that nothing needs is refused" refused "leads to conda-forge's perl" asaman build
done
sed '/^toolchain = /i switches = ["USE_EXTENSIONS"]' honest.toml > requirements.build.toml
check 'a switch that the source lacks is refused' refused 'no switch USE_EXTENSIONS' asaman build
check 'a released hermetic release still matches' asaman verify release/*.whl --find-links release --require match --strict
cp "$checkout/src/test/frozen/second-rules.toml" requirements.build.toml
step 'a lock with the second build rules is built' asaman build --locked
check 'to the bytes that these rules give' sha256sum -c "$checkout/src/test/frozen/second-rules.sha256"
cd ..

# One word of the module changes, and the wheel loses its canonical form.
mkdir changed && cp dist/*.tar.gz changed
python3 - dist/*.whl << 'END'
import base64, hashlib, sys, zipfile
def line(content):
    return base64.urlsafe_b64encode(hashlib.sha256(content).digest()).rstrip(b"=")
with zipfile.ZipFile(sys.argv[1]) as old, zipfile.ZipFile(sys.argv[1].replace("dist/", "changed/"), "w") as new:
    module = old.read(next(name for name in old.namelist() if "/fast." in name))
    changed = module.replace(b"legacy\0", b"marker\0")
    assert changed != module
    for entry in old.infolist():
        new.writestr(entry, old.read(entry).replace(module, changed).replace(line(module), line(changed)))
END
check 'a changed module fails' refused 'differs .*asaman-demo' asaman verify changed/*.whl --find-links changed

cp dist/*.tar.gz app/demo.tar.gz
cp app/requirements.build.toml before.toml
echo "./app/demo.tar.gz --hash=sha256:$(sha256sum < app/demo.tar.gz | cut -c-64)" >> app/requirements.txt
step 'a native package joins the lock' asaman lock app/requirements.txt
check 'which loses no line' sh -c '! diff before.toml app/requirements.build.toml | grep "^<"'
step 'it is built' asaman build app/requirements.txt -o here
check 'the other wheel stays' cmp here/six*.whl pure/six*.whl
check 'unshare gives the same bytes, also with another clock' asaman stress app/requirements.txt --sandbox unshare

step 'a bundle is made' asaman bundle app/requirements.txt -o bundle.tar
mkdir second && cp -r app bundle.tar second
step 'a bare Debian 13 is made' "$checkout/tools/bare-debian.sh" "$scratch/debian" "$scratch/second" --version
check 'it builds the bundle as an ordinary user, without namespaces or a network' \
  unshare --net "$checkout/tools/bare-debian.sh" "$scratch/debian" "$scratch/second" build app/requirements.txt --bundle bundle.tar --json result.json
check 'with the same bytes' same here second/wheels
check 'in Landlock' grep '"sandbox" : "landlock"' second/wheels/asaman_demo*.json
check 'which also tries the wheel' grep '"status" : "loads"' second/result.json

step 'the programs of buildbox are fetched' buildbox_install "$checkout/.tools/buildbox"
port=$(free_port)
casd=
trap 'kill "$casd" 2> /dev/null || :; unmount "$scratch/"; rm -rf "$scratch"' EXIT
step 'a build server starts' start_casd "$checkout/.tools/buildbox" "$scratch/casd" "$port"
check 'it gives the same bytes' asaman stress app/requirements.txt --remote "grpc://127.0.0.1:$port"

printf '[packages.asaman-demo]\nlibraries = ["!yaml"]\n' > app/asaman.toml
check 'other libraries need a new lock' refused 'added libraries' asaman build app/requirements.txt
step 'which is made' asaman lock app/requirements.txt
check 'a missing header gives the line to add' refused 'libraries = \["yaml"\]' asaman build app/requirements.txt
printf '[packages.asaman-demo]\nlibraries = ["no-such-library"]\n' > app/asaman.toml
check 'an unknown library is refused' refused 'no-such-library' asaman lock app/requirements.txt
rm app/asaman.toml

# The cache has this file, but conda-forge has it under another name.
other=$(grep -o '/sed-[^ ]* [^"]*' before.toml | cut -d' ' -f2-)
sed "s|\(/grep-[^ ]*\) [^\"]*|\1 $other|" before.toml > app/requirements.build.toml
sed -i '$d' app/requirements.txt
check 'a pin with the hash of another file is refused' refused 'grep-.*hash mismatch' asaman build app/requirements.txt
