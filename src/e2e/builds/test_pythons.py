"""A package with C code builds with each kind of Python installation, and its wheel works there."""

import re
from pathlib import Path

import pytest
from harness.packages import example_pins, read_archive

pytestmark = pytest.mark.heavy

POOLED = """import setuptools, subprocess, sys
subprocess.run([sys.executable, "-c", "import multiprocessing; multiprocessing.Pool(2).map(abs, [-1])"], check=True)
setuptools.setup(name="pooled", version="1.0", py_modules=[])
"""


def build_and_import(project, python):
    project.write({"requirements.txt": example_pins("markupsafe")})
    project.run(f"asaman build requirements.txt --as-of 2025-10-01 --python {python} -o wheels --cache-dir cache")
    project.at("unpacked").write(read_archive(project.find_one("wheels/*.whl")))
    project.run(f"PYTHONPATH=unpacked {python} -c 'import markupsafe._speedups'")


@pytest.fixture(scope="module")
def conda(workspace):
    workspace.run("micromamba create -q -y -p $PWD/conda -c conda-forge 'python>=3.14'")
    return workspace / "conda"


def test_the_python_of_the_system_builds(project):
    build_and_import(project, "/usr/bin/python3")


@pytest.mark.pyenv
def test_the_newest_python_of_pyenv_builds(project):
    versions = list(Path(project.run("pyenv root").strip()).glob("versions/3.*"))
    if not versions:
        pytest.skip("needs a Python of pyenv")
    newest = max(versions, key=lambda folder: [int(number) for number in re.findall(r"\d+", folder.name)])
    build_and_import(project, newest / "bin/python3")


@pytest.mark.micromamba
def test_the_newest_python_of_conda_forge_builds(project, conda):
    build_and_import(project, conda / "bin/python3")


@pytest.mark.micromamba
def test_the_pool_of_processes_of_the_newest_python_needs_no_socket_in_landlock(project, asaman, conda):
    project.write({"pooled/setup.py": POOLED})
    asaman(f"build pooled/ --python {conda}/bin/python3 --sandbox landlock")


@pytest.mark.micromamba
@pytest.mark.parametrize("python", ["uv/bin/python3", ".venv/bin/python"])
def test_a_python_in_the_layout_of_uv_builds(project, conda, python):
    """uv links the minor version to the patch release, and programs and environments go through that link."""
    moved = conda.rename(project.at("uv/python") / "patch")  # like uv's, it is not where it was made
    try:
        (project / "uv/python/minor").symlink_to(moved)
        (project.at("uv/bin") / "python3").symlink_to(project / "uv/python/minor/bin/python3")
        project.run("uv venv -q --python uv/python/minor/bin/python3 .venv")
        build_and_import(project, python)
    finally:
        moved.rename(conda)
