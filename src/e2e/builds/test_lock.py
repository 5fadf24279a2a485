"""Tests that asaman can lock build dependencies, build them from source, and work offline."""

import os
import re

import pytest
from harness import CHECKOUT
from harness.packages import example_pins, file_hashes, make_sdist, read_archive

pytestmark = [pytest.mark.slow, pytest.mark.heavy]
EXPECTED_WHEEL_HASHES = {name: digest for digest, name in map(str.split, (CHECKOUT / "examples/wheels.sha256").read_text().splitlines())}
# A command with this prefix has no network access, not even to localhost.
WITHOUT_NETWORK = "unshare -n" if os.geteuid() == 0 else "unshare -rn"


@pytest.fixture(scope="module")
def project_with_example_wheels(workspace):
    """Builds the packages in examples/requirements.txt and returns the project. The build dependencies are not locked."""
    folder = workspace.at("built")
    folder.run('cp "$CHECKOUT/examples/requirements.txt" .; asaman -r requirements.txt')
    return folder


def test_pure_python_example_wheels_have_expected_hashes(project_with_example_wheels):
    assert file_hashes(project_with_example_wheels / "wheels", "*-any.whl") == EXPECTED_WHEEL_HASHES


def test_offline_build_from_archived_downloads_matches_online_build(project, asaman, project_with_example_wheels):
    project.write({"requirements.txt": project_with_example_wheels.read("requirements.txt")})
    asaman("lock requirements.txt")
    lock = project.read("requirements.build.toml")
    asaman("lock requirements.txt")
    assert project.read("requirements.build.toml") == lock
    asaman("bundle requirements.txt -o bundle.tar")
    project.run(f"{WITHOUT_NETWORK} asaman -r requirements.txt --locked --bundle bundle.tar --cache-dir bundled")
    assert file_hashes(project / "wheels") == file_hashes(project_with_example_wheels / "wheels")


def test_uv_installs_from_generated_pylock_file_only_if_hashes_match(project, project_with_example_wheels):
    project.run(["cp", "-R", project_with_example_wheels / "requirements.txt", project_with_example_wheels / "wheels", "."])
    project.run("asaman-generate --format pylock -w wheels requirements.txt")
    install_command = "python3 -m venv --clear --without-pip new; uv pip sync --python new/bin/python --no-index --offline --no-cache"
    project.run(f"{install_command} pylock.verified.toml; new/bin/python -c 'import attr, jinja2, msgpack, propcache, six'")
    project.write({"pylock.wrong.toml": re.sub('sha256 = ".{8}', 'sha256 = "00000000', project.read("pylock.verified.toml"), count=1)})
    project.run(f"{install_command} pylock.wrong.toml", "Hash mismatch", code=1)


@pytest.mark.usefixtures("python311")
def test_seed_option_breaks_build_dependency_cycle_with_prebuilt_wheel(project, asaman):
    """On Python 3.11, the package `six` needs two old build tools, and each tool needs the other to build.

    One of the tools is named `wheel`. The option `--seed wheel` downloads it prebuilt, which breaks the cycle.
    """
    project.write({"cycle.txt": example_pins("six")})
    asaman("lock --build-deps=source cycle.txt", "to be built\nhint: to break the cycle with a published wheel", 'seed = ["wheel"]', code=1)
    asaman("lock --build-deps=source --seed wheel cycle.txt")
    asaman("-r cycle.txt --build-deps=source --cache-dir chain", re.compile(r"(?m)used as prebuilt wheels: wheel [\d.]+ \(seed\)$"))
    project.write({"unlocked.txt": example_pins("six")})
    asaman("-r unlocked.txt -o prebuilt")
    assert list(file_hashes(project / "wheels")) == ["six-1.16.0-py2.py3-none-any.whl"]
    assert file_hashes(project / "wheels") == file_hashes(project / "prebuilt")


@pytest.mark.cold_jvm
def test_wheels_are_identical_whether_build_dependencies_are_prebuilt_or_built_from_source(project, asaman):
    """The test builds only a few packages, chosen to cover different build backends.

    Building all of examples/requirements.txt would take minutes, because Cython would have to be built from source.
    """
    project.write({"chain.txt": example_pins("six", "pluggy", "packaging", "attrs", "poetry-core", "fastapi")})
    asaman("-r chain.txt --exclude-newer 2025-06-01 -o dated")
    asaman("lock --build-deps=source --exclude-newer 2025-06-01 chain.txt")
    asaman("-r chain.txt --build-deps=source --cache-dir chain -o source", "used as prebuilt wheels: none\n")
    assert len(file_hashes(project / "source")) == 6
    assert file_hashes(project / "source") == file_hashes(project / "dated")
    records = "".join(file.read_text() for file in project.path.glob("source/*.json"))
    assert '"from" : "index"' not in records
    source_built_tools = set(re.findall(r'"name" : "([^"]+)"[^{}]*"from" : "source"', records))
    assert source_built_tools >= {"flit-core", "setuptools", "hatchling", "pdm-backend", "setuptools-scm"}


@pytest.mark.usefixtures("python311")
def test_two_packages_can_build_with_conflicting_setuptools_versions(project, asaman):
    for name, requires in {"old": ["setuptools==59.8.0", "wheel==0.37.1"], "new": ["setuptools>=75"]}.items():
        pyproject = f'[build-system]\nrequires = {requires}\nbuild-backend = "setuptools.build_meta"\n'
        setup_py = f'from setuptools import setup\nsetup(name="{name}", version="1.0", py_modules=[])\n'
        project.write(make_sdist(name, "1.0", {"pyproject.toml": pyproject, "setup.py": setup_py}))
    project.write({"both.txt": "".join(f"./{file} --hash=sha256:{digest}\n" for file, digest in file_hashes(project, "*.tar.gz").items())})
    asaman("lock both.txt")
    asaman("-r both.txt --locked")
    assert b"bdist_wheel (0.37.1)" in read_archive(project / "wheels/old-1.0-py3-none-any.whl")["old-1.0.dist-info/WHEEL"]
    assert b"setuptools (" in read_archive(project / "wheels/new-1.0-py3-none-any.whl")["new-1.0.dist-info/WHEEL"]
