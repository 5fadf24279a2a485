"""Tests building C and Rust wheels in a Debian image, and making them portable with `--repair`, as auditwheel does."""

import re

import pytest
from harness.packages import example_pins, file_hashes, make_sdist, read_archive
from harness.project import as_user
from harness.small_root import create_small_rootfs

pytestmark = [pytest.mark.root, pytest.mark.mmdebstrap, pytest.mark.cargo, pytest.mark.faketime, pytest.mark.slow, pytest.mark.heavy]
# These files form a tiny C extension that links against libffi. It stands in for cffi, which takes much longer to compile.
LIBFFI_PROJECT_FILES = {
    "pyproject.toml": '[build-system]\nrequires = ["setuptools==75.6.0"]\nbuild-backend = "setuptools.build_meta"\n',
    "setup.py": 'from setuptools import *\nsetup(name="linked", version="1.0", ext_modules=[Extension("linked", ["linked.c"], libraries=["ffi"])])\n',
    "linked.c": """#include <Python.h>
#include <ffi.h>
static PyModuleDef module = {PyModuleDef_HEAD_INIT, "linked"};
PyMODINIT_FUNC PyInit_linked(void) { return ffi_type_sint.size ? PyModule_Create(&module) : NULL; }
""",
}
SMOKE_TEST_SCRIPT = """import bcrypt, cffi, markupsafe._speedups
assert bcrypt.checkpw(b"asaman", bcrypt.hashpw(b"asaman", bcrypt.gensalt(4)))
ffi = cffi.FFI()
ffi.cdef("int abs(int);")
assert ffi.dlopen(None).abs(-42) == 42
assert markupsafe._speedups._escape_inner("<") == "&lt;"
"""


def read_pinned_requirements_of_native_examples(*names):
    return example_pins(*names, file="native/requirements.txt")


@pytest.fixture(scope="module")
def small_packages_build_args(workspace, shared):
    """Returns the asaman arguments for building manylinux wheels of two small packages: markupsafe and a tiny C extension that uses libffi."""
    workspace.write(make_sdist("linked", "1.0", LIBFFI_PROJECT_FILES) | {"small.txt": read_pinned_requirements_of_native_examples("markupsafe")})
    return f"-r {workspace}/small.txt -s {workspace}/linked-1.0.tar.gz --root {shared.debian_root('rust')} --repair"


@pytest.fixture(scope="module")
def manylinux_wheels(workspace, small_packages_build_args):
    """Returns a directory of wheels built with `--repair`, which copies the shared libraries that a wheel needs into that wheel.

    The packages are bcrypt, cffi, pycparser, markupsafe and a tiny C extension named `linked`.
    """
    workspace.write({"large.txt": read_pinned_requirements_of_native_examples("bcrypt", "cffi", "pycparser")}).run(
        f"asaman -r large.txt {small_packages_build_args} -o wheels"
    )
    return workspace.at("wheels")


def test_repair_option_tags_every_compiled_wheel_as_manylinux(manylinux_wheels):
    assert len(file_hashes(manylinux_wheels, "*manylinux*.whl")) == 4
    assert not list(manylinux_wheels.path.glob("*-linux_*.whl"))


def test_build_record_lists_debian_package_that_provided_bundled_library(manylinux_wheels):
    assert re.search(r'"grafted" : [^}]*"path" : ".*libffi', manylinux_wheels.read("cffi-*.json"))
    assert '"name" : "libffi8"' in manylinux_wheels.read("cffi-*.json")


def test_build_record_lists_rust_crates_with_checksums(manylinux_wheels):
    assert len(re.findall(r"[\w-]+ [\d.]+ sha256:[0-9a-f]{64}", manylinux_wheels.read("bcrypt-*.json"))) >= 10


def test_manylinux_wheels_are_identical_across_user_umask_locale_and_time_zone(project, small_packages_build_args, manylinux_wheels):
    project.path.chmod(0o777)
    other_user_project = project.at(HOME=project, XDG_CACHE_HOME=None, CARGO_HOME=None, LANG="de_DE.UTF-8", TZ="Asia/Tokyo")
    other_user_project.run(f"{as_user()} asaman {small_packages_build_args} --cache-dir store -o wheels", umask=0o077)
    assert file_hashes(project / "wheels") == file_hashes(manylinux_wheels, "linked-*.whl") | file_hashes(manylinux_wheels, "markupsafe-*.whl")
    assert any("libffi" in name for name in read_archive(project.find_one("wheels/linked-*.whl")))


def test_stress_command_confirms_that_manylinux_wheels_are_reproducible(asaman, small_packages_build_args):
    asaman(f"stress {small_packages_build_args}")


def test_wheel_repair_fails_if_glibc_symbol_is_too_new_for_manylinux_tag(project, asaman, shared):
    project.write({"cffi.txt": read_pinned_requirements_of_native_examples("cffi")})
    expected_error = re.compile("cannot make the wheel portable to manylinux_2_17\n  cause: .* of GLIBC_2.34 from libc.so.6")
    asaman(f"-r cffi.txt --root {shared.debian_root('rust')} --repair --plat manylinux_2_17 -o wheels", expected_error, code=1)
    assert not list(project.path.glob("wheels/*.whl"))


def test_manylinux_wheels_work_on_system_without_libffi(project, shared, manylinux_wheels):
    python = "chroot . env -i PATH=/usr/bin:/bin HOME=/ python3"
    project.run(f"tar -xf {create_small_rootfs(shared)}; cp -r {manylinux_wheels} wheels")
    project.run(f"{python} -m pip install --break-system-packages --no-index --find-links /wheels bcrypt cffi markupsafe")
    project.run(f"rm usr/lib/*/libffi.*; {python} -", input=SMOKE_TEST_SCRIPT)
