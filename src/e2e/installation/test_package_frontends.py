"""asaman.backend under pip, build and uv."""

import functools
import json
import os

import pytest
from harness.packages import file_hashes
from installation.installations import PYTHON, url_with_hash, with_front_ends

pytestmark = pytest.mark.heavy

PROJECT = '[project]\nname = "demo"\nversion = "1.0"\ndescription = "A demonstration"\n'
FILES = {"pyproject.toml": PROJECT, "demo/__init__.py": "answer = 42\n", "demo/data.txt": "data\n", "README.md": "Demo\n"}
EXTENSION = {
    "pyproject.toml": PROJECT.replace('version = "1.0"', 'dynamic = ["version"]')
    + '[tool.setuptools]\npackages = ["demo"]\next-modules = [{name = "demo.native", sources = ["native.c"]}]\n'
    + '[tool.setuptools.dynamic]\nversion = {file = "version.txt"}\n',
    "native.c": """
#include <Python.h>
#include <assert.h>
static struct PyModuleDef module = {PyModuleDef_HEAD_INIT, "native", __FILE__, -1};
PyMODINIT_FUNC PyInit_native(void) { assert(module.m_size < 0); return PyModule_Create(&module); }
""",
    "version.txt": "1.0\n",
    "MANIFEST.in": "include version.txt\n",
}
BACKENDS = {
    "hatchling": ("hatchling==1.27.0", "hatchling.build", {}),
    "flit": ("flit_core==3.12.0", "flit_core.buildapi", {}),
    "poetry": ("poetry-core==2.1.3", "poetry.core.masonry.api", {}),
    "pdm": ("pdm-backend==2.4.5", "pdm.backend", {}),
    "setuptools": ("setuptools==80.9.0", "setuptools.build_meta", {}),
    "extension": ("setuptools==80.9.0", "setuptools.build_meta", EXTENSION),
}
FRONT_ENDS = {
    "pip": "umask 077; TZ=Asia/Kathmandu python3 -m pip wheel -q --no-deps --no-cache-dir -w ../out .",
    "build": "umask 022; TZ=UTC python3 -m build --installer uv -o ../out .",
    # Without an sdist between, only the backend itself knows the version.
    "build -w": "umask 027; TZ=America/Caracas python3 -m build -w --installer uv -o ../out .",
    "uv": f"umask 002; TZ=Pacific/Honolulu uv build -q --python {PYTHON} -o ../out .",
}


def write_source(folder, backend, shared):
    """The age of the files depends on the folder."""
    requirement, module, more = BACKENDS[backend]
    files = FILES | more
    files["pyproject.toml"] += f'[build-system]\nrequires = ["asaman @ {url_with_hash(shared.wheel_with_java())}", "{requirement}"]\n'
    files["pyproject.toml"] += f'build-backend = "asaman.backend"\n[tool.asaman]\nbackend = "{module}"\n'
    folder.write(files)
    moment = 1_600_000_000 + len(str(folder))
    for name in files:
        os.utime(folder / name, (moment, moment))
    return folder


@pytest.fixture(scope="module")
def built(workspace, shared):
    """built(BACKEND, FRONT_END) is the folder with what that front end made."""

    @functools.cache
    def build(backend, front_end):
        folder = with_front_ends(shared, workspace).at(f"{front_end}/{backend}/{'deeper/folder' if front_end == 'build' else 'a folder'}")
        write_source(folder, backend, shared).run(FRONT_ENDS[front_end])
        return folder.at(folder.path.with_name("out"))

    return build


@pytest.mark.parametrize("backend", BACKENDS)
def test_build_uv_and_asaman_give_the_same_bytes(built, project, shared, backend):
    by_uv, by_build = built(backend, "uv"), built(backend, "build")
    with_front_ends(shared, project).run(f"asaman -s {by_uv.find_one('*.tar.gz')} -o out --python {PYTHON}")
    assert file_hashes(by_uv) == file_hashes(by_build) == file_hashes(project / "out")
    assert file_hashes(by_uv, "*.tar.gz") == file_hashes(by_build, "*.tar.gz")


# pip takes long, as it unpacks asaman again for each project.
@pytest.mark.parametrize("backend, front_end", [("hatchling", "pip"), ("extension", "pip"), ("extension", "build -w")])
def test_a_wheel_straight_from_the_folder_has_these_bytes_too(built, backend, front_end):
    assert file_hashes(built(backend, front_end)) == file_hashes(built(backend, "uv"))


@pytest.mark.parametrize("backend", ["hatchling", "setuptools"])
def test_the_wheel_matches_at_the_first_try(built, project, shared, backend):
    with_front_ends(shared, project).run(f"asaman verify demo==1.0 --find-links {built(backend, 'uv')} --python {PYTHON} --json report.json")
    (wheel,) = json.loads(project.read("report.json"))["wheels"]
    assert (wheel["result"], wheel["tries"], wheel["times-copied"]) == ("match", 1, False)


def test_an_editable_install_is_the_source_itself(project, shared):
    source = write_source(project.at("source"), "hatchling", shared)
    with_front_ends(shared, project).run(f"uv venv -q --python {PYTHON} venv; pip --python venv install -q -e source")
    assert project.run("venv/bin/python -c 'import demo; print(demo.__file__)'").strip() == str(source / "demo/__init__.py")
