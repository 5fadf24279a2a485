"""Tests `asaman sync` for several Python versions, including free-threaded ones, and sharing abi3 wheels between them."""

import pytest
from harness.packages import example_pins, file_hashes, make_sdist

pytestmark = [pytest.mark.conda, pytest.mark.micromamba, pytest.mark.x86_64]
CHECK_MARKUPSAFE_SCRIPT = 'from markupsafe._speedups import _escape_inner as escape; assert escape("<") == "&lt;"'
STABLE_ABI_SETUP_PY = """from setuptools import Extension, setup
module = Extension("stable", ["stable.c"], py_limited_api=True)
setup(name="stable", version="1.0", ext_modules=[module], options={"bdist_wheel": {"py_limited_api": "cp310"}})
"""
STABLE_ABI_C_SOURCE = """#define Py_LIMITED_API 0x030A0000
#include <Python.h>
static PyModuleDef definition = {PyModuleDef_HEAD_INIT, "stable"};
#if NEEDS_NEWER
PyObject *PyDict_GetItemRef();
void *newer = PyDict_GetItemRef;
#endif
PyMODINIT_FUNC PyInit_stable(void) { return PyModuleDef_Init(&definition); }
"""


def add_pythons_to_path(shared, project, *versions):
    project.env["PATH"] = ":".join([*(str(shared.install_python(version)) for version in versions), project.env["PATH"]])


def write_stable_abi_project(project, needs_newer):
    """Writes a project that depends on a C extension for Python's stable ABI (abi3).

    `needs_newer` is a C preprocessor condition. If it is true, the extension uses a function that was added in Python 3.13.
    """
    files = {"setup.py": STABLE_ABI_SETUP_PY, "stable.c": STABLE_ABI_C_SOURCE.replace("NEEDS_NEWER", needs_newer)}
    project.write(make_sdist("stable", "1.0", files) | {"requirements.txt": "./stable-1.0.tar.gz\n"})


@pytest.mark.heavy
@pytest.mark.parametrize("version", ["3.10", "3.14", "3.14t", "3.15"])
def test_sync_installs_working_c_extension_on_each_python_version(shared, project, asaman, version):
    add_pythons_to_path(shared, project, version)
    project.write({"requirements.txt": example_pins("markupsafe"), ".python-version": version})
    assert "warning" not in asaman("sync", f"1 wheel for Python {version}: ", "installed and verified in .venv")
    project.run([project.find_one(f".venv/bin/python{version}"), "-c", CHECK_MARKUPSAFE_SCRIPT])
    asaman("verify wheels --require match", "1 of 1 ")
    asaman("verify .venv --wheels wheels", "1 of 1 ")


def test_one_project_syncs_for_both_standard_and_free_threaded_python(shared, project, asaman):
    add_pythons_to_path(shared, project, "3.14", "3.14t")
    project.write({"requirements.txt": "markupsafe==3.0.4\nsix==1.17.0\n"})
    asaman("sync --no-install --no-hash --python 3.14t --python 3.14", "3 wheels for Python 3.14, 3.14t: ")
    project.run("asaman-generate --check")
    for version in ("3.14", "3.14t"):
        project.run(f"rm -rf .venv; asaman sync --locked --python {version}; uv venv --seed --python {version} pip{version}")
        project.run(f"pip{version}/bin/pip install --no-index --find-links wheels --require-hashes -r verified-requirements.txt")
        for environment in (".venv", f"pip{version}"):
            project.run([f"{environment}/bin/python{version}", "-c", CHECK_MARKUPSAFE_SCRIPT])
    asaman("sync --locked --python 3.14", "removed .venv, which had Python 3.14t")

    standard_wheel, free_threaded_wheel = (project.find_one(f"wheels/*-{abi}-many*.whl") for abi in ("cp314", "cp314t"))
    project.commit()
    free_threaded_wheel.write_bytes(standard_wheel.read_bytes())
    asaman("verify wheels", code=1)
    project.run("git checkout wheels")
    asaman("verify wheels --require match", "3 of 3 ")

    asaman("sync --only-binary markupsafe:3.14t", "1 downloaded, 2 kept", "no environment marker tells these Python versions apart")
    asaman("verify wheels", "an index could give Python 3.14 the published wheel of markupsafe for 3.14t")
    project.find_one("wheels/*-cp314-many*.whl.build.json")
    asaman("sync --only-binary six:3.14t", "also matches other Pythons", code=2)
    asaman("sync --locked")


@pytest.mark.heavy
@pytest.mark.parametrize(("first_python", "needs_newer"), [("3.15", "0"), ("3.14", "PY_MINOR_VERSION > 12")], ids=["file-name", "symbol"])
def test_adding_older_python_rebuilds_abi3_wheel_that_is_incompatible_with_it(shared, project, asaman, first_python, needs_newer):
    add_pythons_to_path(shared, project, "3.10")
    write_stable_abi_project(project, needs_newer)
    asaman(f"sync --no-install --no-hash --python {first_python}")
    asaman(f"sync --no-install --python {first_python} --python 3.10", "the oldest one builds first", f"1 wheel for Python 3.10, {first_python}")
    project.run("asaman sync --locked --python 3.10; .venv/bin/python -c 'import stable'")
    asaman("verify wheels --require match")


@pytest.mark.heavy
def test_adding_older_python_reuses_compatible_abi3_wheel(project, asaman):
    write_stable_abi_project(project, "0")
    asaman("sync --no-install --no-hash --python 3.14")
    original_hashes = file_hashes(project / "wheels")
    asaman("sync --no-install --python 3.14 --python 3.10", "1 wheel for Python 3.14, 3.10: 1 kept")
    assert file_hashes(project / "wheels") == original_hashes


@pytest.mark.heavy
@pytest.mark.root
@pytest.mark.parametrize("version", ["3.9", "3.14t"])
def test_sync_suggests_installing_cpython_when_only_old_or_free_threaded_python_exists(shared, project, version):
    python_bin = shared.install_python(version).parent / "env/bin"
    project.write({"requirements.txt": "six==1.16.0\n", "sync.sh": f"""
        find /usr/bin /usr/local/bin -maxdepth 1 -name 'python3.[1-9][0-9]' -exec mount --bind /dev/null {{}} ';'
        PATH={python_bin}:/usr/bin:/bin "$CHECKOUT/asaman" sync --no-hash --no-install --python 3.12 --cache-dir cache
    """})
    project.run("unshare -m sh -e sync.sh", "install CPython 3.10 or newer", code=1)
