"""A module from Clang is proven, and a decision covers only the library that auditwheel added."""

import hashlib
import json

import pytest
from harness.index import Index
from harness.packages import make_sdist, pack_wheel, read_archive
from harness.project import wrapped_text

pytestmark = [pytest.mark.patchelf, pytest.mark.bzip2, pytest.mark.slow, pytest.mark.heavy]
SETUP = """from setuptools import Extension, setup
module = Extension("packer._pack", ["pack.c"], libraries=["bz2"], library_dirs=["/usr/lib/x86_64-linux-gnu"])
setup(name="asaman-packer", version="1.0", packages=["packer"], ext_modules=[module])
"""
MODULE = """#include <Python.h>
const char *BZ2_bzlibVersion(void);
static PyObject *version(PyObject *self, PyObject *none) { return PyUnicode_FromFormat("=%s", BZ2_bzlibVersion()); }
static PyMethodDef methods[] = {{"version", version, METH_NOARGS}, {0}};
static PyModuleDef module = {PyModuleDef_HEAD_INIT, "_pack", 0, 0, methods};
PyMODINIT_FUNC PyInit__pack(void) { return PyModuleDef_Init(&module); }
"""


def test_a_decision_covers_the_bundled_library_alone(project, asaman, shared):
    project.env["XDG_CACHE_HOME"] = shared.conda_cache
    source = make_sdist("asaman_packer", "1.0", {"packer/__init__.py": "", "setup.py": SETUP, "pack.c": MODULE})
    project.write(source).run("asaman build *.tar.gz --toolchain gcc=14.2,clang=18.1 --repair")
    wheel = project.find_one("wheels/*.whl")
    files = read_archive(wheel)
    (library,) = (name for name in files if "libbz2" in name)
    (module,) = (name for name in files if "_pack.c" in name)
    digest = hashlib.sha256(files[library]).hexdigest()

    def changed(name, old, new):
        assert old in files[name]
        return {wheel.name: pack_wheel(files | {name: files[name].replace(old, new)})}

    with Index(html=True) as index:
        verify = f"verify asaman-packer==1.0 --extra-index-url {index.url} --json report.json --machine-code"
        index.publish(source | {wheel.name: pack_wheel(files)})
        finding = wrapped_text(f"{library} is a shared library that was bundled after the build (sha256:{digest})")
        asaman(verify, wrapped_text("its own machine code is proven, but not the library"), finding, code=1)
        asaman(f"{verify} --accept --reason 'a known library'")
        (decision,) = (line for line in project.read("asaman-accepted.toml").splitlines() if "sha256" in line)
        assert digest in decision
        asaman(f"{verify} --require equivalent")
        assert json.loads(project.read("report.json"))["wheels"][0]["result"] == "differs"

        index.publish(changed(module, b"=%s", b"=%d"))
        asaman(f"{verify} --require equivalent", code=1)
        asaman(verify, "machine code of 1 wheel is not proven")

        index.publish(changed(library, b"bzip2", b"marks"))
        asaman(verify, code=1)
