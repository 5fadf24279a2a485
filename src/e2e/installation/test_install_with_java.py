"""Tests `uv tool install .` on a machine that has a JDK. The installation then bundles a Java runtime with asaman."""

import os

import pytest
from harness.checkouts import copy_checkout
from harness.packages import example_pins, file_hashes, pack_wheel, read_archive, sha256
from installation.installations import INSTALLED_ASAMAN, PYTHON

pytestmark = [pytest.mark.root, pytest.mark.x86_64, pytest.mark.slow, pytest.mark.conda]
BACKEND_PYPROJECT = """
[project]
name = "demo"
version = "1.0"
description = "A demonstration"
[build-system]
requires = []
build-backend = "asaman.backend"
[tool.asaman]
backend = "flit_core.buildapi"
"""


@pytest.fixture(scope="module")
def synced_project(workspace):
    """Installs asaman from source, and returns a small project after running `asaman sync` in it. The sync cannot see the machine's JDKs."""
    installation = workspace.at(UV_TOOL_DIR=workspace / "tools", UV_TOOL_BIN_DIR=workspace / "bin")
    copy_checkout(installation.at("source", UV_CACHE_DIR=workspace / "uv")).run(f"uv tool install --python {PYTHON} .")
    if not (workspace / "tools/asaman/lib/asaman/bin/java").exists():
        pytest.skip("needs a JDK whose jlink works")
    project = installation.at("app").write({"requirements.txt": example_pins("idna")})
    project.run(f"{INSTALLED_ASAMAN} sync", "installed and verified in .venv")
    return project


def test_asaman_with_bundled_java_runtime_builds_wheels_that_pass_verify(synced_project):
    synced_project.run([".venv/bin/python", "-c", "import idna; assert idna.encode('ö.example') == b'xn--nda.example'"])
    synced_project.run(f"{INSTALLED_ASAMAN} verify wheels", "1 of 1 wheel matches")


def test_asaman_with_bundled_java_runtime_rejects_tampered_wheel(synced_project, project):
    project.run(f"cp -r {synced_project}/* .")
    wheel = project.find_one("wheels/*.whl")
    original_hash = sha256(wheel)
    wheel.write_bytes(pack_wheel(read_archive(wheel) | {"idna/marker.py": "MARKER = 1\n"}))
    project.run(f"rm wheels/*.json; sed -i s/{original_hash}/{sha256(wheel)}/ verified-requirements.txt")
    synced_project.at(project).run(f"{INSTALLED_ASAMAN} verify wheels", "idna/marker.py", code=1)


def test_asaman_backend_builds_same_files_despite_other_umask_and_file_times(synced_project, workspace, project):
    python = workspace / "tools/asaman/bin/python"
    project.run(f"uv pip install -q --python {python} --target backend flit_core==3.12.0")
    for name, umask, mtime in [("one", "022", 1_600_000_000), ("other", "077", 1_700_000_000)]:
        source = project.at(name, PYTHONPATH=project / "backend").write({"pyproject.toml": BACKEND_PYPROJECT, "demo.py": "answer = 42\n"})
        os.utime(source / "demo.py", (mtime, mtime))
        source.run(f"umask {umask}; uv build -q --no-build-isolation --python {python}")
    for pattern in ("*.whl", "*.tar.gz"):
        assert file_hashes(project / "one/dist", pattern) == file_hashes(project / "other/dist", pattern)
