"""Tests hermetic build locks, which pin the whole build system for one or more Python versions."""

import re

import pytest
from harness.packages import example_pins, sha256
from hermetic.hermetic_projects import DEMO_FILES, HERMETIC_OPTIONS, create_locked_pure_project

pytestmark = [pytest.mark.x86_64, pytest.mark.slow, pytest.mark.conda]
# This setup.py compiles nothing, but tags the wheel for the Python version that builds it.
VERSION_SPECIFIC_SETUP_PY = """import setuptools
class Native(setuptools.Distribution):
    def has_ext_modules(self): return True
setuptools.setup(distclass=Native, py_modules=["two"])
"""


@pytest.fixture
def hermetic_lock(project, shared):
    """Copies a project with a hermetic build lock for six into the test directory, and returns the path of the lock."""
    project.run(f"cp -r {create_locked_pure_project(shared)}/. .")
    return project / "app/requirements.build.toml"


def test_pure_package_needs_no_compiler_and_is_not_affected_by_openssl(hermetic_lock, asaman):
    assert "gcc_impl" not in hermetic_lock.read_text()
    asaman("affected openssl pure")


def test_build_rejects_mix_of_hermetic_and_non_hermetic_inputs(hermetic_lock, project, asaman):
    project.at("demo").write(DEMO_FILES).commit()
    asaman("build app/requirements.txt demo", "only some", code=2)


def test_lock_warns_about_upgrade_of_unknown_package(hermetic_lock, asaman):
    asaman("lock app/requirements.txt -U opnssl", re.compile("opnssl` has no effect\n  cause: .* has no such package"))


def test_asaman_generate_uses_python_version_from_build_lock(hermetic_lock, project):
    project.write({"app/requirements.txt": example_pins("six") + 'absent==1 ; python_version == "3.12"\n'})
    hermetic_lock.write_text(re.sub(r'(?m)(^version = "|python[=-])3\.11', r"\g<1>3.12", hermetic_lock.read_text()))
    project.run("asaman-generate app/requirements.txt -w pure", "wheel of absent", code=1)


def test_build_rejects_hermetic_lock_without_tar(hermetic_lock, asaman):
    hermetic_lock.write_text(re.sub(".*/tar-.*\n", "", hermetic_lock.read_text()))
    asaman("build app/requirements.txt", "the locked toolchain: the program `tar` is missing", code=2)


def test_build_rejects_pin_with_hash_of_another_cached_package(hermetic_lock, asaman):
    size_and_hash = re.search(r'/sed-\S* ([^"]*)', hermetic_lock.read_text())[1]
    hermetic_lock.write_text(re.sub(r'(/grep-\S*) [^"]*', rf"\1 {size_and_hash}", hermetic_lock.read_text()))
    asaman("build app/requirements.txt", re.compile("hash mismatch for .*grep-"), code=1)


@pytest.mark.parametrize("option", ["--sandbox none", "--raw", "--root /"])
def test_hermetic_build_rejects_conflicting_option(hermetic_lock, asaman, option):
    asaman(f"build app/requirements.txt {option}", "cannot be used in a hermetic build", code=2)


def test_build_rejects_python_version_missing_from_lock(hermetic_lock, asaman):
    asaman("build app/requirements.txt --python 3.12", "the build lock is for Python 3.11, not 3.12", code=2)


@pytest.mark.heavy
def test_hermetic_build_with_exclude_newer_writes_build_lock(project, asaman):
    project.write({"requirements.txt": example_pins("six")})
    asaman(f"build requirements.txt {HERMETIC_OPTIONS} --exclude-newer 2025-01-01")
    assert "python=3.11" in project.read("requirements.build.toml")


@pytest.mark.root
@pytest.mark.heavy
def test_release_sync_and_verify_support_two_pythons_in_one_lock(project, asaman):
    pyproject = '[build-system]\nrequires = ["setuptools==80.9.0"]\n[project]\nname = "two"\nversion = "1"\n'
    maintainer = project.at("../two").write({"pyproject.toml": pyproject, "setup.py": VERSION_SPECIFIC_SETUP_PY, "two.py": ""})
    maintainer.run(f"asaman build . --release --hermetic --python 3.12 --python 3.11 -o ../dist; cp ../dist/two* {project}")
    asaman("verify two*cp311*.whl two*cp312*.whl --find-links . --require match --strict")

    pin = f"./two-1.tar.gz --hash=sha256:{sha256(project / 'two-1.tar.gz')}\n"
    project.write({"requirements.txt": example_pins("six") + pin, ".python-version": "3.12\n"})
    asaman("sync --no-install")
    asaman("sync --no-install --python 3.11 --python 3.12", re.compile("3 wheels for Python 3.12, 3.11: 1 [a-z]*, 2 kept"))

    (project / ".python-version").unlink()
    project.run("unshare --net asaman sync --locked --cache-dir ../empty")
    project.run("asaman-generate --check")
    asaman("verify wheels --strict")
