"""A hermetic lock pins the whole system, for one Python or several."""

import re

import pytest
from harness.packages import example_pins, sha256
from hermetic.hermetic_projects import DEMO, HERMETIC, locked_pure_project

pytestmark = [pytest.mark.x86_64, pytest.mark.slow, pytest.mark.conda]
# This backend compiles nothing, and tags its wheel for the Python that runs it.
TAGGING = """import setuptools
class Native(setuptools.Distribution):
    def has_ext_modules(self): return True
setuptools.setup(distclass=Native, py_modules=["two"])
"""


@pytest.fixture
def lock(project, shared):
    project.run(f"cp -r {locked_pure_project(shared)}/. .")
    return project / "app/requirements.build.toml"


def test_a_pure_package_is_built_without_a_compiler_and_openssl_does_not_affect_it(lock, asaman):
    assert "gcc_impl" not in lock.read_text()
    asaman("affected openssl pure")


def test_a_project_without_such_a_lock_does_not_join_it_unasked(lock, project, asaman):
    project.at("demo").write(DEMO).commit()
    asaman("build app/requirements.txt demo", "only some", code=2)


def test_a_misspelt_upgrade_is_named(lock, asaman):
    asaman("lock app/requirements.txt -U opnssl", re.compile("opnssl` has no effect\n  cause: .* has no such package"))


def test_asaman_generate_takes_the_python_of_the_lock(lock, project):
    project.write({"app/requirements.txt": example_pins("six") + 'absent==1 ; python_version == "3.12"\n'})
    lock.write_text(re.sub(r'(?m)(^version = "|python[=-])3\.11', r"\g<1>3.12", lock.read_text()))
    project.run("asaman-generate app/requirements.txt -w pure", "wheel of absent", code=1)


def test_a_lock_without_tar_is_refused(lock, asaman):
    lock.write_text(re.sub(".*/tar-.*\n", "", lock.read_text()))
    asaman("build app/requirements.txt", "the locked toolchain: the program `tar` is missing", code=2)


def test_a_pin_with_the_hash_of_another_file_in_the_cache_is_refused(lock, asaman):
    size_and_hash = re.search(r'/sed-\S* ([^"]*)', lock.read_text())[1]
    lock.write_text(re.sub(r'(/grep-\S*) [^"]*', rf"\1 {size_and_hash}", lock.read_text()))
    asaman("build app/requirements.txt", re.compile("hash mismatch for .*grep-"), code=1)


@pytest.mark.parametrize("option", ["--sandbox none", "--raw", "--root /"])
def test_an_option_that_contradicts_the_lock_is_refused(lock, asaman, option):
    asaman(f"build app/requirements.txt {option}", "cannot be used in a hermetic build", code=2)


def test_a_python_that_is_not_in_the_lock_is_refused(lock, asaman):
    asaman("build app/requirements.txt --python 3.12", "the build lock is for Python 3.11, not 3.12", code=2)


@pytest.mark.heavy
def test_a_build_writes_its_lock_for_a_date(project, asaman):
    project.write({"requirements.txt": example_pins("six")})
    asaman(f"build requirements.txt {HERMETIC} --exclude-newer 2025-01-01")
    assert "python=3.11" in project.read("requirements.build.toml")


@pytest.mark.root
@pytest.mark.heavy
def test_one_lock_serves_two_pythons_from_the_release_to_a_colleague(project, asaman):
    pyproject = '[build-system]\nrequires = ["setuptools==80.9.0"]\n[project]\nname = "two"\nversion = "1"\n'
    maintainer = project.at("../two").write({"pyproject.toml": pyproject, "setup.py": TAGGING, "two.py": ""})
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
