"""Tests the build backend asaman.backend with the front ends pip, build and uv."""

import functools
import json
import os

import pytest
from harness.packages import file_hashes, format_url_with_hash
from installation.installations import PYTHON, add_packaging_tools_to_path

pytestmark = pytest.mark.heavy

PROJECT_TABLE = '[project]\nname = "demo"\nversion = "1.0"\ndescription = "A demonstration"\n'
PROJECT_FILES = {"pyproject.toml": PROJECT_TABLE, "demo/__init__.py": "answer = 42\n", "demo/data.txt": "data\n", "README.md": "Demo\n"}
EXTENSION_FILES = {
    "pyproject.toml": PROJECT_TABLE.replace('version = "1.0"', 'dynamic = ["version"]')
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
    "hatchling": ("hatchling==1.33.0", "hatchling.build", {}),
    "flit": ("flit_core==4.2.0", "flit_core.buildapi", {}),
    "poetry": ("poetry-core==2.5.0", "poetry.core.masonry.api", {}),
    "pdm": ("pdm-backend==2.5.0", "pdm.backend", {}),
    "setuptools": ("setuptools==84.2.1", "setuptools.build_meta", {}),
    "extension": ("setuptools==84.2.1", "setuptools.build_meta", EXTENSION_FILES),
}
FRONT_ENDS = {
    "pip": "umask 077; TZ=Asia/Kathmandu python3 -m pip wheel -q --no-deps --no-cache-dir -w ../out .",
    "build": "umask 022; TZ=UTC python3 -m build --installer uv -o ../out .",
    # With -w, `build` skips the sdist. This tests asaman.backend on a source tree that has no PKG-INFO file.
    "build -w": "umask 027; TZ=America/Caracas python3 -m build -w --installer uv -o ../out .",
    "uv": f"umask 002; TZ=Pacific/Honolulu uv build -q --python {PYTHON} -o ../out .",
}


def write_demo_project(folder, backend, shared):
    """Writes a demo project whose build backend is asaman.backend, which delegates to `backend` (such as hatchling).

    The files' modification times depend on the path of `folder`, so tests notice if those times leak into a wheel.
    """
    requirement, module, extra_files = BACKENDS[backend]
    files = PROJECT_FILES | extra_files
    files["pyproject.toml"] += f'[build-system]\nrequires = ["asaman @ {format_url_with_hash(shared.wheel_with_java())}", "{requirement}"]\n'
    files["pyproject.toml"] += f'build-backend = "asaman.backend"\n[tool.asaman]\nbackend = "{module}"\n'
    folder.write(files)
    mtime = 1_600_000_000 + len(str(folder))
    for name in files:
        os.utime(folder / name, (mtime, mtime))
    return folder


@pytest.fixture(scope="module")
def cached_demo_builder(workspace, shared):
    """Returns a cached function that builds the demo project. The function takes a backend and a front end, and returns the output directory."""

    @functools.cache
    def build_demo_project(backend, front_end):
        folder = add_packaging_tools_to_path(shared, workspace).at(f"{front_end}/{backend}/{'deeper/folder' if front_end == 'build' else 'a folder'}")
        write_demo_project(folder, backend, shared).run(FRONT_ENDS[front_end])
        return folder.at(folder.path.with_name("out"))

    return build_demo_project


@pytest.mark.parametrize("backend", BACKENDS)
def test_backend_builds_identical_distributions_with_different_build_frontends(cached_demo_builder, project, shared, backend):
    uv_output, build_output = cached_demo_builder(backend, "uv"), cached_demo_builder(backend, "build")
    add_packaging_tools_to_path(shared, project).run(f"asaman -s {uv_output.find_one('*.tar.gz')} -o out --python {PYTHON}")
    assert file_hashes(uv_output) == file_hashes(build_output) == file_hashes(project / "out")
    assert file_hashes(uv_output, "*.tar.gz") == file_hashes(build_output, "*.tar.gz")


# Only two of the demo projects are built with pip, which is slow because it reinstalls asaman's large wheel for every build.
@pytest.mark.parametrize("backend, front_end", [("hatchling", "pip"), ("extension", "pip"), ("extension", "build -w")])
def test_wheel_built_from_source_tree_matches_wheel_built_from_sdist(cached_demo_builder, backend, front_end):
    assert file_hashes(cached_demo_builder(backend, front_end)) == file_hashes(cached_demo_builder(backend, "uv"))


@pytest.mark.parametrize("backend", ["hatchling", "setuptools"])
def test_verify_reproduces_wheel_made_by_asaman_backend_on_first_attempt(cached_demo_builder, project, shared, backend):
    add_packaging_tools_to_path(shared, project).run(
        f"asaman verify demo==1.0 --find-links {cached_demo_builder(backend, 'uv')} --python {PYTHON} --json report.json"
    )
    (wheel,) = json.loads(project.read("report.json"))["wheels"]
    assert (wheel["result"], wheel["tries"], wheel["times-copied"]) == ("match", 1, False)


def test_editable_install_imports_from_source_directory(project, shared):
    source = write_demo_project(project.at("source"), "hatchling", shared)
    add_packaging_tools_to_path(shared, project).run(f"uv venv -q --python {PYTHON} venv; pip --python venv install -q -e source")
    assert project.run("venv/bin/python -c 'import demo; print(demo.__file__)'").strip() == str(source / "demo/__init__.py")
