"""Tests the lock files of `--hermetic` builds, which pin every build tool and library, for one or more Python versions."""

import re

import pytest
from builds.applications import BACKEND
from harness.packages import IN_TREE_BACKEND, example_pins, make_sdist, sha256
from hermetic.hermetic_projects import DEMO_FILES, HERMETIC_OPTIONS, create_locked_pure_python_project

pytestmark = [pytest.mark.x86_64, pytest.mark.slow, pytest.mark.conda]
# This setup.py compiles nothing, but tags the wheel for the Python version that builds it.
VERSION_SPECIFIC_SETUP_PY = """import setuptools
class Native(setuptools.Distribution):
    def has_ext_modules(self): return True
setuptools.setup(distclass=Native, py_modules=["two"])
"""


@pytest.fixture
def hermetic_build_lock(project, shared):
    """Copies a `--hermetic` project into the test directory, and returns the path of its build lock. The project requires only six."""
    project.run(f"cp -r {create_locked_pure_python_project(shared)}/. .")
    return project / "app/requirements.build.toml"


def test_pure_python_package_needs_no_compiler_or_openssl(hermetic_build_lock, asaman):
    assert "gcc_impl" not in hermetic_build_lock.read_text()
    asaman("affected openssl pure")


@pytest.mark.parametrize("sandbox", ["unshare", "landlock"])
def test_rebuild_in_another_sandbox_matches_hermetic_wheel(hermetic_build_lock, project, asaman, sandbox):
    asaman(f"stress app/requirements.txt --sandbox {sandbox} --vary jobs --json report.json")
    assert sha256(project.find_one("pure/*.whl")) in project.read("report.json")


def test_build_rejects_mix_of_hermetic_and_non_hermetic_projects(hermetic_build_lock, project, asaman):
    project.at("demo").write(DEMO_FILES).commit()
    asaman("build app/requirements.txt demo", "only some", code=2)


def test_lock_warns_about_upgrade_of_unknown_package(hermetic_build_lock, asaman):
    asaman("lock app/requirements.txt -U opnssl", re.compile("opnssl` has no effect\n  cause: .* has no such package"))


def test_asaman_generate_evaluates_markers_for_python_version_in_build_lock(hermetic_build_lock, project):
    project.write({"app/requirements.txt": example_pins("six") + 'absent==1 ; python_version == "3.12"\n'})
    hermetic_build_lock.write_text(re.sub(r'(?m)(^version = "|python[=-])3\.11', r"\g<1>3.12", hermetic_build_lock.read_text()))
    project.run("asaman-generate app/requirements.txt -w pure", "wheel of absent", code=1)


def test_build_rejects_locked_toolchain_that_lacks_tar_program(hermetic_build_lock, asaman):
    hermetic_build_lock.write_text(re.sub(".*/tar-.*\n", "", hermetic_build_lock.read_text()))
    asaman("build app/requirements.txt", "the locked toolchain: the program `tar` is missing", code=2)


def test_build_fails_if_lock_gives_conda_package_the_hash_of_another_package(hermetic_build_lock, asaman):
    size_and_hash = re.search(r'/sed-\S* ([^"]*)', hermetic_build_lock.read_text())[1]
    hermetic_build_lock.write_text(re.sub(r'(/grep-\S*) [^"]*', rf"\1 {size_and_hash}", hermetic_build_lock.read_text()))
    asaman("build app/requirements.txt", re.compile("hash mismatch for .*grep-"), code=1)


@pytest.mark.parametrize("option", ["--sandbox none", "--raw", "--root /"])
def test_build_rejects_options_incompatible_with_hermetic_mode(hermetic_build_lock, asaman, option):
    asaman(f"build app/requirements.txt {option}", "cannot be used in a hermetic build", code=2)


def test_build_rejects_python_version_missing_from_lock(hermetic_build_lock, asaman):
    asaman("build app/requirements.txt --python 3.12", "the build lock is for Python 3.11, not 3.12", code=2)


@pytest.mark.heavy
def test_temporary_names_of_a_child_python_are_the_same_in_every_build(project, asaman):
    backend = BACKEND + """
def build_wheel(folder, *_, **__):
    child = "import tempfile; print(tempfile.mktemp(), tempfile.mktemp())"
    names = [subprocess.check_output(["python", "-c", child, job], text=True) for job in "ab"]
    assert len(set("".join(names).split())) == 4
    return wheel(folder, "named", "1.0", {"named.py": f"NAMES = {names}"})
"""
    project.write(make_sdist("named", "1.0", {"pyproject.toml": IN_TREE_BACKEND, "backend.py": backend}))
    project.write({"requirements.txt": f"./named-1.0.tar.gz --hash=sha256:{sha256(project / 'named-1.0.tar.gz')}\n"})
    asaman(f"build requirements.txt {HERMETIC_OPTIONS}")
    asaman("verify wheels", "1 of 1 wheel matches")


def test_hermetic_build_writes_lock_file_when_exclude_newer_is_set(project, asaman):
    project.write({"requirements.txt": example_pins("six")})
    asaman(f"build requirements.txt {HERMETIC_OPTIONS} --exclude-newer 2025-01-01")
    assert "python=3.11" in project.read("requirements.build.toml")


@pytest.mark.root
@pytest.mark.heavy
def test_one_build_lock_supports_two_python_versions(project, asaman):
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
