#!/bin/sh
# A publisher compiles with Clang, and auditwheel adds a library. The module is proven, and a decision covers the library alone.

# shellcheck source=src/e2e/lib.sh
. "$(dirname -- "$0")/lib.sh"
cd "$scratch"

# verify CODE ARGUMENT...: it ends with this exit code.
verify() {
  expected=$1
  shift
  code=0
  cached_asaman verify asaman-packer==1.0 --extra-index-url "file://$scratch/index" --json report.json "$@" > output 2>&1 || code=$?
  cat output
  [ "$code" = "$expected" ]
}

# publish PATTERN OLD NEW: the index gets the wheel, with these bytes replaced in the file that matches.
publish() {
  python3 - wheels/*.whl "$@" << 'END'
import base64, hashlib, pathlib, sys, zipfile
wheel, pattern, old, new = pathlib.Path(sys.argv[1]), *sys.argv[2:]
folder = pathlib.Path("index/asaman-packer")
with zipfile.ZipFile(wheel) as built, zipfile.ZipFile(folder / wheel.name, "w") as published:
    files = {member: built.read(member) for member in built.infolist()}
    (changed,) = (member for member in files if pattern in member.filename and not member.is_dir())
    assert old.encode() in files[changed]
    contents = files[changed], files[changed].replace(old.encode(), new.encode())
    digests = [base64.urlsafe_b64encode(hashlib.sha256(content).digest()).rstrip(b"=") for content in contents]
    for member, content in files.items():
        published.writestr(member, contents[1] if member is changed else content.replace(*digests))
links = (f'<a href="{file.name}#sha256={hashlib.sha256(file.read_bytes()).hexdigest()}">{file.name}</a>' for file in folder.glob("asaman*"))
(folder / "index.html").write_text("\n".join(links))
END
}

mkdir -p asaman_packer-1.0/packer index/asaman-packer
printf 'Metadata-Version: 2.1\nName: asaman-packer\nVersion: 1.0\n' > asaman_packer-1.0/PKG-INFO
: > asaman_packer-1.0/packer/__init__.py
cat > asaman_packer-1.0/setup.py << 'END'
from setuptools import Extension, setup
module = Extension("packer._pack", ["pack.c"], libraries=["bz2"], library_dirs=["/usr/lib/x86_64-linux-gnu"])
setup(name="asaman-packer", version="1.0", packages=["packer"], ext_modules=[module])
END
cat > asaman_packer-1.0/pack.c << 'END'
#include <Python.h>
const char *BZ2_bzlibVersion(void);
static PyObject *version(PyObject *self, PyObject *none) { return PyUnicode_FromFormat("=%s", BZ2_bzlibVersion()); }
static PyMethodDef methods[] = {{"version", version, METH_NOARGS}, {0}};
static PyModuleDef module = {PyModuleDef_HEAD_INIT, "_pack", 0, 0, methods};
PyMODINIT_FUNC PyInit__pack(void) { return PyModuleDef_Init(&module); }
END
tar -czf index/asaman-packer/asaman_packer-1.0.tar.gz asaman_packer-1.0
step 'Clang builds a wheel, and auditwheel repairs it' \
  cached_asaman build index/asaman-packer/*.tar.gz --toolchain gcc=14.2,clang=18.1 --repair

publish libbz2 bzip2 bzip2
check 'it differs' verify 1 --machine-code
check 'only by its library' grep 'its own machine code is proven, but not the library' output
digest=$(python3 -c 'import hashlib, sys, zipfile as z; w = z.ZipFile(sys.argv[1])
print(*(hashlib.sha256(w.read(name)).hexdigest() for name in w.namelist() if "libbz2" in name))' wheels/*.whl)
check 'which is named with its digest' grep "libbz2.*sha256:$digest" output
check 'the library can be accepted' verify 0 --machine-code --accept --reason 'a known library'
check 'that is the only decision' test "$(grep -c sha256 asaman-accepted.toml) $(grep -c "$digest" asaman-accepted.toml)" = '1 1'
check 'then it passes' verify 0 --machine-code --require equivalent
check 'but is not called equivalent' python3 -c 'import json; assert json.load(open("report.json"))["wheels"][0]["result"] == "differs"'

publish _pack.c '=%s' '=%d'
check 'a changed module fails beside the accepted library' verify 1 --machine-code --require equivalent
check 'without the requirement it passes' verify 0 --machine-code
check 'and is counted as not proven' grep 'machine code of 1 wheel is not proven' output
publish libbz2 bzip2 marks
check 'a changed library fails' verify 1 --machine-code
