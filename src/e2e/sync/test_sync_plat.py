"""Tests `asaman sync --plat`, which sets the manylinux platform that downloaded and built wheels must support."""

import re

import pytest
from harness.packages import built_wheel_hashes, make_sdist, make_wheel
from harness.project import wrapped_text

pytestmark = [pytest.mark.x86_64]
SYNC_NO_INSTALL = "asaman sync --no-install"
BUILD_LOCK = "requirements.build.toml"
# When compiled against glibc 2.25 or later, this C module calls explicit_bzero, which makes its wheel too new for manylinux2014.
C_MODULE_SOURCE = """#include <Python.h>
static char secret[9];
static PyModuleDef module = {PyModuleDef_HEAD_INIT, "fresh"};
PyMODINIT_FUNC PyInit_fresh(void) {
#if __GLIBC_PREREQ(2, 25)
  explicit_bzero(secret, 9);
#endif
  return PyModule_Create(&module);
}
"""


def publish_platform_wheels(index, name, *platforms):
    """Publishes one wheel for each platform and no sdist. Returns the pinned requirement."""
    files = {}
    for platform in platforms:
        files |= make_wheel(name, "1.0", {f"{name}.py": ""}, tag=f"py3-none-{platform}")
    return index.publish(files)


def list_platform_tags_of_wheels(project):
    return sorted(name.removesuffix(".whl").rpartition("-")[2] for name in built_wheel_hashes(project))


@pytest.fixture
def manylinux_project(project, index):
    pin = publish_platform_wheels(index, "demo", "manylinux2014_x86_64", "manylinux_2_24_x86_64")
    settings = f'index-url = "{index.url}"\n[sync."requirements.txt"]\nhermetic = false\n'
    return project.write({"requirements.txt": pin, "asaman.toml": settings})


def test_plat_option_selects_published_wheel_with_compatible_tag(manylinux_project):
    manylinux_project.run(f"{SYNC_NO_INSTALL} --plat manylinux2014", "`--plat` requires `--repair`", code=2)
    manylinux_project.run(f"{SYNC_NO_INSTALL} --only-binary demo --repair --plat manylinux2014; asaman verify wheels")
    assert list_platform_tags_of_wheels(manylinux_project) == ["manylinux2014_x86_64"]

    original_lock = manylinux_project.read(BUILD_LOCK)
    manylinux_project.run(f"asaman lock; {SYNC_NO_INSTALL} --plat manylinux_2_17")
    assert manylinux_project.read(BUILD_LOCK) == original_lock

    manylinux_project.run("sed -i '/^plat/d' asaman.toml")
    manylinux_project.run(f"{SYNC_NO_INSTALL} --locked", "`plat` has changed", code=1)
    manylinux_project.run(SYNC_NO_INSTALL)
    assert list_platform_tags_of_wheels(manylinux_project) == ["manylinux_2_24_x86_64"]


def test_adding_plat_option_changes_lock_file_only_if_locked_wheel_is_incompatible(manylinux_project):
    """Earlier asaman versions wrote requirements.build.toml without a `plat` key. Such a file must not be rewritten needlessly."""
    manylinux_project.run(f"{SYNC_NO_INSTALL} --only-binary demo --repair")
    original_lock = manylinux_project.read(BUILD_LOCK)
    manylinux_project.run(f"{SYNC_NO_INSTALL} --plat manylinux_2_28")
    assert manylinux_project.read(BUILD_LOCK) == original_lock

    manylinux_project.run("sed -i s/manylinux_2_28/manylinux2014/ asaman.toml")
    manylinux_project.write({BUILD_LOCK: original_lock.replace("only-binary = [\n", 'plat = "manylinux_2_17"\nonly-binary = [\n')})
    manylinux_project.run("asaman verify wheels", wrapped_text("manylinux_2_24_x86_64.whl, which does not fit manylinux_2_17"), code=1)
    manylinux_project.write({BUILD_LOCK: original_lock}).run(SYNC_NO_INSTALL)
    assert list_platform_tags_of_wheels(manylinux_project) == ["manylinux2014_x86_64"]


def test_sync_suggests_published_wheel_only_if_it_fits_requested_platform(manylinux_project, index):
    manylinux_project.write(
        {"requirements.txt": manylinux_project.read("requirements.txt") + publish_platform_wheels(index, "newer", "manylinux_2_24_x86_64")}
    )
    output = manylinux_project.run(f"{SYNC_NO_INSTALL} --repair --plat manylinux2014", "newer 1.0 has no compatible published wheel", code=1)
    # asaman must suggest --only-binary only for the package `demo`.
    assert re.findall(r"--only-binary (\S+)", output) == ["demo"]
    for option in ("--dry-run", ""):
        manylinux_project.run(f"{SYNC_NO_INSTALL} --only-binary newer {option}", wrapped_text("that fits manylinux_2_17"), code=1)
    assert "newer" not in manylinux_project.read("asaman.toml")


@pytest.mark.conda
@pytest.mark.slow
@pytest.mark.heavy
def test_following_toolchain_hint_builds_wheel_with_requested_manylinux_tag(project):
    setup = "from setuptools import *\nsetup(name='fresh', version='1.0', ext_modules=[Extension('fresh', ['fresh.c'])])\n"
    project.write(make_sdist("fresh", "1.0", {"setup.py": setup, "fresh.c": C_MODULE_SOURCE}) | {"requirements.txt": "./fresh-1.0.tar.gz\n"})
    project.run(f"{SYNC_NO_INSTALL} --no-hash --python 3.14 --plat manylinux_2_3", "`asaman sync --plat manylinux_2_28`", code=1)
    output = project.run(f"{SYNC_NO_INSTALL} --plat manylinux2014", "GLIBC_2.25", code=1)
    project.run(re.search(r"`(asaman sync --toolchain .*)`", output)[1] + " --no-install")
    assert "manylinux2014_x86_64" in project.find_one("wheels/*.whl").name
