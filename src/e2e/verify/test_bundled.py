"""Tests `asaman verify --machine-code` on a wheel with a Clang-built extension and a shared library that auditwheel added."""

import hashlib
import json

import pytest
from harness.index import Index
from harness.packages import make_sdist, pack_wheel, read_archive
from harness.project import wrapped_text

pytestmark = [pytest.mark.patchelf, pytest.mark.bzip2, pytest.mark.slow]
SETUP_PY = """from setuptools import Extension, setup
module = Extension("packer._pack", ["pack.c"], libraries=["bz2"], library_dirs=["/usr/lib/x86_64-linux-gnu"])
setup(name="asaman-packer", version="1.0", packages=["packer"], ext_modules=[module])
"""
EXTENSION_SOURCE = """#include <Python.h>
const char *BZ2_bzlibVersion(void);
static PyObject *version(PyObject *self, PyObject *none) { return PyUnicode_FromFormat("=%s", BZ2_bzlibVersion()); }
static PyMethodDef methods[] = {{"version", version, METH_NOARGS}, {0}};
static PyModuleDef module = {PyModuleDef_HEAD_INIT, "_pack", 0, 0, methods};
PyMODINIT_FUNC PyInit__pack(void) { return PyModuleDef_Init(&module); }
"""
# Publishers compile with the flags of manylinux's Python. The Python of the tests may have others, as conda-forge's does.
MANYLINUX_FLAGS = '[packages.asaman-packer]\nenvironment.CFLAGS = "-O3 -fno-strict-overflow -DNDEBUG"\n'


def test_verify_detects_tampering_after_user_accepts_library_added_by_auditwheel(project, asaman, shared):
    project.env["XDG_CACHE_HOME"] = shared.conda_cache
    sdist = make_sdist("asaman_packer", "1.0", {"packer/__init__.py": "", "setup.py": SETUP_PY, "pack.c": EXTENSION_SOURCE})
    project.write(sdist | {"asaman.toml": MANYLINUX_FLAGS})
    project.run("asaman build *.tar.gz --toolchain gcc=14.2,clang=18.1 --repair; rm asaman.toml")
    wheel = project.find_one("wheels/*.whl")
    files = read_archive(wheel)
    (library,) = (name for name in files if "libbz2" in name)
    (module,) = (name for name in files if "_pack.c" in name)
    digest = hashlib.sha256(files[library]).hexdigest()

    def make_tampered_wheel(name, old, new):
        assert old in files[name]
        return {wheel.name: pack_wheel(files | {name: files[name].replace(old, new)})}

    with Index(html=True) as index:
        verify_command = f"verify asaman-packer==1.0 --extra-index-url {index.url} --json report.json --machine-code"
        index.publish(sdist | {wheel.name: pack_wheel(files)})
        finding = wrapped_text(f"{library} is a shared library that was bundled after the build (sha256:{digest})")
        asaman(verify_command, wrapped_text("its own machine code is proven, but not the library"), finding, code=1)
        asaman(f"{verify_command} --accept --reason 'a known library'")
        (accepted_entry,) = (line for line in project.read("asaman-accepted.toml").splitlines() if "sha256" in line)
        assert digest in accepted_entry
        asaman(f"{verify_command} --require equivalent")
        assert json.loads(project.read("report.json"))["wheels"][0]["result"] == "differs"

        index.publish(make_tampered_wheel(module, b"=%s", b"=%d"))
        asaman(f"{verify_command} --require equivalent", code=1)
        asaman(verify_command, "machine code of 1 wheel is not proven")

        index.publish(make_tampered_wheel(library, b"bzip2", b"marks"))
        asaman(verify_command, code=1)
