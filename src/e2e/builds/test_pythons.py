"""Tests that a C extension builds and imports with each kind of Python installation."""

import re
from pathlib import Path

import pytest
from harness.packages import example_pins, read_archive

pytestmark = pytest.mark.heavy

MULTIPROCESSING_SETUP_PY = """import setuptools, subprocess, sys
subprocess.run([sys.executable, "-c", "import multiprocessing; multiprocessing.Pool(2).map(abs, [-1])"], check=True)
setuptools.setup(name="pooled", version="1.0", py_modules=[])
"""


def build_and_import_c_extension(project, python):
    project.write({"requirements.txt": example_pins("markupsafe")})
    project.run(f"asaman build requirements.txt --exclude-newer 2025-10-01 --python {python} -o wheels --cache-dir cache")
    project.at("unpacked").write(read_archive(project.find_one("wheels/*.whl")))
    project.run(f"PYTHONPATH=unpacked {python} -c 'import markupsafe._speedups'")


@pytest.fixture(scope="module")
def conda_python_prefix(workspace):
    workspace.run("micromamba create -q -y -p $PWD/conda -c conda-forge 'python>=3.14'")
    return workspace / "conda"


def test_builds_c_extension_with_system_python(project):
    build_and_import_c_extension(project, "/usr/bin/python3")


@pytest.mark.pyenv
def test_builds_c_extension_with_newest_pyenv_python(project):
    versions = list(Path(project.run("pyenv root").strip()).glob("versions/3.*"))
    if not versions:
        pytest.skip("needs a Python of pyenv")
    newest = max(versions, key=lambda folder: [int(number) for number in re.findall(r"\d+", folder.name)])
    build_and_import_c_extension(project, newest / "bin/python3")


@pytest.mark.micromamba
def test_builds_c_extension_with_newest_conda_forge_python(project, conda_python_prefix):
    build_and_import_c_extension(project, conda_python_prefix / "bin/python3")


@pytest.mark.micromamba
def test_multiprocessing_pool_works_in_landlock_sandbox_with_newest_python(project, asaman, conda_python_prefix):
    project.write({"pooled/setup.py": MULTIPROCESSING_SETUP_PY})
    asaman(f"build pooled/ --python {conda_python_prefix}/bin/python3 --sandbox landlock")


@pytest.mark.micromamba
@pytest.mark.parametrize("python", ["uv/bin/python3", ".venv/bin/python"])
def test_builds_c_extension_with_uv_style_symlinked_python(project, conda_python_prefix, python):
    """The test recreates uv's directory layout, where a symlink such as `3.14` points to a Python installation such as `3.14.1`.

    uv's Python executables and virtual environments reach the installation through that symlink.
    """
    # Move the Python installation away from its original prefix, because uv's Pythons are relocated too.
    moved_prefix = conda_python_prefix.rename(project.at("uv/python") / "patch")
    try:
        (project / "uv/python/minor").symlink_to(moved_prefix)
        (project.at("uv/bin") / "python3").symlink_to(project / "uv/python/minor/bin/python3")
        project.run("uv venv -q --python uv/python/minor/bin/python3 .venv")
        build_and_import_c_extension(project, python)
    finally:
        moved_prefix.rename(conda_python_prefix)
