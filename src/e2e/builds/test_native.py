"""C and Rust are built in a root file system, repaired, and used in a system that lacks their libraries."""

import re

import pytest
from harness.packages import example_pins, file_hashes, make_sdist, read_archive
from harness.project import as_user
from harness.small_root import small_root

pytestmark = [pytest.mark.root, pytest.mark.mmdebstrap, pytest.mark.cargo, pytest.mark.faketime, pytest.mark.slow, pytest.mark.heavy]
# Like cffi it needs libffi, but it compiles at once.
LINKED = {
    "pyproject.toml": '[build-system]\nrequires = ["setuptools==75.6.0"]\nbuild-backend = "setuptools.build_meta"\n',
    "setup.py": 'from setuptools import *\nsetup(name="linked", version="1.0", ext_modules=[Extension("linked", ["linked.c"], libraries=["ffi"])])\n',
    "linked.c": """#include <Python.h>
#include <ffi.h>
static PyModuleDef module = {PyModuleDef_HEAD_INIT, "linked"};
PyMODINIT_FUNC PyInit_linked(void) { return ffi_type_sint.size ? PyModule_Create(&module) : NULL; }
""",
}
USE = """import bcrypt, cffi, markupsafe._speedups
assert bcrypt.checkpw(b"asaman", bcrypt.hashpw(b"asaman", bcrypt.gensalt(4)))
ffi = cffi.FFI()
ffi.cdef("int abs(int);")
assert ffi.dlopen(None).abs(-42) == 42
assert markupsafe._speedups._escape_inner("<") == "&lt;"
"""


def pins(*names):
    return example_pins(*names, file="native/requirements.txt")


@pytest.fixture(scope="module")
def small(workspace, shared):
    """The arguments for two small packages, of which one gets a library grafted."""
    workspace.write(make_sdist("linked", "1.0", LINKED) | {"small.txt": pins("markupsafe")})
    return f"-r {workspace}/small.txt -s {workspace}/linked-1.0.tar.gz --root {shared.debian_root('rust')} --repair"


@pytest.fixture(scope="module")
def wheels(workspace, small):
    workspace.write({"large.txt": pins("bcrypt", "cffi", "pycparser")}).run(f"asaman -r large.txt {small} -o wheels")
    return workspace.at("wheels")


def test_every_platform_wheel_has_a_manylinux_tag(wheels):
    assert len(file_hashes(wheels, "*manylinux*.whl")) == 4
    assert not list(wheels.path.glob("*-linux_*.whl"))


def test_the_record_says_which_package_each_grafted_library_is_from(wheels):
    assert re.search(r'"grafted" : [^}]*"path" : ".*libffi', wheels.read("cffi-*.json"))
    assert '"name" : "libffi8"' in wheels.read("cffi-*.json")


def test_the_record_names_every_crate_with_its_checksum(wheels):
    assert len(re.findall(r"[\w-]+ [\d.]+ sha256:[0-9a-f]{64}", wheels.read("bcrypt-*.json"))) >= 10


def test_another_user_with_another_umask_locale_and_time_zone_gets_the_same_wheels(project, small, wheels):
    project.path.chmod(0o777)
    other = project.at(HOME=project, XDG_CACHE_HOME=None, CARGO_HOME=None, LANG="de_DE.UTF-8", TZ="Asia/Tokyo")
    other.run(f"{as_user()} asaman {small} --store store -o wheels", umask=0o077)
    assert file_hashes(project / "wheels") == file_hashes(wheels, "linked-*.whl") | file_hashes(wheels, "markupsafe-*.whl")
    assert any("libffi" in name for name in read_archive(project.find_one("wheels/linked-*.whl")))


def test_repaired_wheels_are_reproducible(asaman, small):
    asaman(f"stress {small}")


def test_a_tag_that_cannot_be_reached_is_refused_with_the_symbol_and_its_library(project, asaman, shared):
    project.write({"cffi.txt": pins("cffi")})
    reason = re.compile("cannot make the wheel portable to manylinux_2_17\n  cause: .* of GLIBC_2.34 from libc.so.6")
    asaman(f"-r cffi.txt --root {shared.debian_root('rust')} --repair --plat manylinux_2_17 -o wheels", reason, code=1)
    assert not list(project.path.glob("wheels/*.whl"))


def test_the_wheels_work_in_another_system_without_its_libraries(project, shared, wheels):
    python = "chroot . env -i PATH=/usr/bin:/bin HOME=/ python3"
    project.run(f"tar -xf {small_root(shared)}; cp -r {wheels} wheels")
    project.run(f"{python} -m pip install --break-system-packages --no-index --find-links /wheels bcrypt cffi markupsafe")
    project.run(f"rm usr/lib/*/libffi.*; {python} -", input=USE)
