"""`--plat` chooses the published wheels, and its hints work in a hermetic build."""

import re

import pytest
from harness.packages import built_wheel_hashes, make_sdist, make_wheel
from harness.project import wrapped_text

pytestmark = [pytest.mark.x86_64]
SYNC = "asaman sync --no-install"
LOCK = "requirements.build.toml"
# With the headers of glibc 2.25 or later, this module uses a function that manylinux2014 lacks.
MODULE = """#include <Python.h>
static char secret[9];
static PyModuleDef module = {PyModuleDef_HEAD_INIT, "fresh"};
PyMODINIT_FUNC PyInit_fresh(void) {
#if __GLIBC_PREREQ(2, 25)
  explicit_bzero(secret, 9);
#endif
  return PyModule_Create(&module);
}
"""


def publish(index, name, *platforms):
    """A release without an sdist. Returns its requirement."""
    files = {}
    for platform in platforms:
        files |= make_wheel(name, "1.0", {f"{name}.py": ""}, tag=f"py3-none-{platform}")
    return index.publish(files)


def platforms_of(project):
    return sorted(name.removesuffix(".whl").rpartition("-")[2] for name in built_wheel_hashes(project))


@pytest.fixture
def app(project, index):
    pin = publish(index, "demo", "manylinux2014_x86_64", "manylinux_2_24_x86_64")
    settings = f'index-url = "{index.url}"\n[sync."requirements.txt"]\nhermetic = false\n'
    return project.write({"requirements.txt": pin, "asaman.toml": settings})


def test_the_published_wheel_follows_the_tag(app):
    app.run(f"{SYNC} --plat manylinux2014", "`--plat` requires `--repair`", code=2)
    app.run(f"{SYNC} --only-binary demo --repair --plat manylinux2014; asaman verify wheels")
    assert platforms_of(app) == ["manylinux2014_x86_64"]

    lock = app.read(LOCK)
    app.run(f"asaman lock; {SYNC} --plat manylinux_2_17")
    assert app.read(LOCK) == lock

    app.run("sed -i '/^plat/d' asaman.toml")
    app.run(f"{SYNC} --locked", "`plat` has changed", code=1)
    app.run(SYNC)
    assert platforms_of(app) == ["manylinux_2_24_x86_64"]


@pytest.mark.heavy
def test_a_lock_without_the_tag_stays_until_its_wheel_is_too_new(app):
    """Released versions wrote such locks."""
    app.run(f"{SYNC} --only-binary demo --repair")
    lock = app.read(LOCK)
    app.run(f"{SYNC} --plat manylinux_2_28")
    assert app.read(LOCK) == lock

    app.run("sed -i s/manylinux_2_28/manylinux2014/ asaman.toml")
    app.write({LOCK: lock.replace("only-binary = [\n", 'plat = "manylinux_2_17"\nonly-binary = [\n')})
    app.run("asaman verify wheels", wrapped_text("manylinux_2_24_x86_64.whl, which does not fit manylinux_2_17"), code=1)
    app.write({LOCK: lock}).run(SYNC)
    assert platforms_of(app) == ["manylinux2014_x86_64"]


def test_only_a_wheel_that_fits_is_suggested_or_taken(app, index):
    app.write({"requirements.txt": app.read("requirements.txt") + publish(index, "newer", "manylinux_2_24_x86_64")})
    printed = app.run(f"{SYNC} --repair --plat manylinux2014", "newer 1.0 has no compatible published wheel", code=1)
    assert re.findall(r"--only-binary (\S+)", printed) == ["demo", "demo"]  # at the start, and after the errors
    for option in ("--dry-run", ""):
        app.run(f"{SYNC} --only-binary newer {option}", wrapped_text("that fits manylinux_2_17"), code=1)
    assert "newer" not in app.read("asaman.toml")


@pytest.mark.conda
@pytest.mark.slow
@pytest.mark.heavy
def test_a_hermetic_build_needs_no_repair_and_its_hint_helps(project):
    setup = "from setuptools import *\nsetup(name='fresh', version='1.0', ext_modules=[Extension('fresh', ['fresh.c'])])\n"
    project.write(make_sdist("fresh", "1.0", {"setup.py": setup, "fresh.c": MODULE}) | {"requirements.txt": "./fresh-1.0.tar.gz\n"})
    project.run(f"{SYNC} --no-hash --python 3.14 --plat manylinux_2_3", "`asaman sync --plat manylinux_2_28`", code=1)
    printed = project.run(f"{SYNC} --plat manylinux2014", "GLIBC_2.25", code=1)
    project.run(re.search(r"`(asaman sync --toolchain .*)`", printed)[1] + " --no-install")
    assert "manylinux2014_x86_64" in project.find_one("wheels/*.whl").name
