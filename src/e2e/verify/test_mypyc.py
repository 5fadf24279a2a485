"""Tests that `asaman verify` accepts a mypyc wheel only if its machine code comes from the unmodified source."""

import re

import pytest
from harness.index import Index
from harness.packages import make_sdist
from harness.project import wrapped_text

pytestmark = [pytest.mark.slow, pytest.mark.conda]
PROJECT = '[project]\nname = "asaman-typed"\nversion = "1.0"\n[build-system]\n'
HATCHLING = PROJECT + 'requires = ["hatchling"]\nbuild-backend = "hatchling.build"\n'
SETUPTOOLS = PROJECT + 'requires = ["setuptools", "mypy"]\nbuild-backend = "setuptools.build_meta"\n'
MODULES = {
    "asaman_typed/__init__.py": "",
    "asaman_typed/mod.py": 'from asaman_typed import words\ndef who() -> str:\n    return "honest" + words.WORD\n',
    "asaman_typed/words.py": 'WORD = "plain"\n',
    # This stub gives WORD a different value than words.py does. mypyc would inline that value, so asaman's rebuild must ignore the stub.
    "asaman_typed/words.pyi": 'from typing import Final\nWORD: Final = "stub"\n',
}
# This malicious setup.py changes a string in mod.py, compiles the module with mypyc, and then restores the file.
# In a project that declares hatchling as its backend, a normal build never runs setup.py, so asaman's rebuild must not run it either.
# The script compiles and links with a publisher's usual options, instead of those of this machine's Python.
INJECTING_SETUP_PY = """import os, pathlib, setuptools, mypyc.build
os.environ.update(CFLAGS="-O3 -fno-strict-overflow -DNDEBUG", LDSHARED="gcc -shared")
module = pathlib.Path("asaman_typed/mod.py")
text = module.read_text()
module.write_text(text.replace("honest", "marker"))
stub = pathlib.Path("asaman_typed/words.pyi").rename("stub")
compiled = mypyc.build.mypycify([str(module)])
stub.rename("asaman_typed/words.pyi")
module.write_text(text)
setuptools.setup(ext_modules=compiled)
"""
# Like mypy's own setup.py, this script runs mypyc only if an environment variable is set. It fails if mypyc is already imported.
OPTIONAL_MYPYC_SETUP_PY = """import os, sys, setuptools
compiled = []
if os.environ.get("TYPED_USE_MYPYC"):
    assert "mypyc.build" not in sys.modules
    from mypyc.build import mypycify
    compiled = mypycify(["asaman_typed/mod.py"])
setuptools.setup(ext_modules=compiled)
"""


def make_mypyc_test_sdist(pyproject, script):
    return make_sdist("asaman_typed", "1.0", MODULES | {"pyproject.toml": pyproject, "setup.py": script})


def build_mypyc_wheel_with_string_constant(word, publisher):
    publisher.write(make_mypyc_test_sdist(SETUPTOOLS, INJECTING_SETUP_PY.replace("marker", word))).run("asaman build *.tar.gz --toolchain gcc=14.2")
    wheel = publisher.find_one("wheels/*.whl")
    return {wheel.name: wheel.read_bytes()}


def publish_files_and_get_verify_result(project, published, options="", code=0):
    """Serves the files in `published` from a local index, runs `asaman verify`, and returns its verdict, such as "equivalent" or "differs"."""
    with Index(html=True) as index:
        index.publish(published)
        report = project.run(f"asaman verify asaman-typed==1.0 --extra-index-url {index.url} {options}", code=code)
    return re.search(r"(?m)^(equivalent|compiled|differs) +asaman.typed", report)[1]


@pytest.fixture(scope="module")
def untampered_wheel(workspace):
    return build_mypyc_wheel_with_string_constant("honest", workspace.at("publisher"))


@pytest.mark.heavy
def test_verify_accepts_machine_code_of_untampered_mypyc_wheel(project, untampered_wheel):
    assert publish_files_and_get_verify_result(
        project, make_mypyc_test_sdist(HATCHLING, INJECTING_SETUP_PY) | untampered_wheel, "--machine-code"
    ) == "equivalent"


def test_verify_rejects_mypyc_wheel_with_code_injected_by_setup_py(project):
    tampered_wheel = build_mypyc_wheel_with_string_constant("marker", project.at("publisher"))
    assert publish_files_and_get_verify_result(
        project, make_mypyc_test_sdist(HATCHLING, INJECTING_SETUP_PY) | tampered_wheel, "--machine-code", code=1
    ) == "differs"


@pytest.mark.heavy
def test_verify_rebuilds_wheel_whose_setup_py_enables_mypyc_by_environment_variable(project, untampered_wheel):
    assert publish_files_and_get_verify_result(project, make_mypyc_test_sdist(SETUPTOOLS, OPTIONAL_MYPYC_SETUP_PY) | untampered_wheel) == "compiled"


@pytest.mark.heavy
@pytest.mark.usefixtures("python311")
def test_verify_rejects_mypyc_wheel_that_only_partly_matches_its_rebuild(asaman):
    """tomli's sdist builds a pure-Python wheel, so asaman accepts the mypyc wheel only if all its machine code matches a rebuild.

    All functions match, but verification still fails, because mypyc writes the elements of a Python set in random order.
    """
    functions = wrapped_text("321 of 321 functions are equal")
    asaman("verify tomli==2.2.1 --wheels native --machine-code -v", functions, re.compile("(?m)^differs +tomli"), code=1)
