"""Tests that mypyc-compiled code verifies only if it was compiled from the modules that the project's backend installs."""

import re

import pytest
from harness.index import Index
from harness.packages import make_sdist
from harness.project import wrapped_text

pytestmark = [pytest.mark.slow, pytest.mark.conda, pytest.mark.heavy]
PROJECT = '[project]\nname = "asaman-typed"\nversion = "1.0"\n[build-system]\n'
HATCHLING = PROJECT + 'requires = ["hatchling"]\nbuild-backend = "hatchling.build"\n'
SETUPTOOLS = PROJECT + 'requires = ["setuptools", "mypy"]\nbuild-backend = "setuptools.build_meta"\n'
MODULES = {
    "asaman_typed/__init__.py": "",
    "asaman_typed/mod.py": 'from asaman_typed import words\ndef who() -> str:\n    return "honest" + words.WORD\n',
    "asaman_typed/words.py": 'WORD = "plain"\n',
    "asaman_typed/words.pyi": 'from typing import Final\nWORD: Final = "stub"\n',  # Python ignores stubs, but mypyc would inline this constant.
}
# This setup.py injects a marker into mod.py while mypyc compiles it, and then restores the file. The hatchling backend never runs setup.py.
INJECTING_SETUP_PY = """import os, pathlib, setuptools, mypyc.build
os.environ["LDSHARED"] = "gcc -shared"
module = pathlib.Path("asaman_typed/mod.py")
text = module.read_text()
module.write_text(text.replace("honest", "marker"))
stub = pathlib.Path("asaman_typed/words.pyi").rename("stub")
compiled = mypyc.build.mypycify([str(module)])
stub.rename("asaman_typed/words.pyi")
module.write_text(text)
setuptools.setup(ext_modules=compiled)
"""
# Like mypy's setup.py, this one compiles only if an environment variable is set, and fails if it runs twice in one process.
OPTIONAL_MYPYC_SETUP_PY = """import os, sys, setuptools
compiled = []
if os.environ.get("TYPED_USE_MYPYC"):
    assert "mypyc.build" not in sys.modules
    from mypyc.build import mypycify
    compiled = mypycify(["asaman_typed/mod.py"])
setuptools.setup(ext_modules=compiled)
"""


def make_typed_sdist(pyproject, script):
    return make_sdist("asaman_typed", "1.0", MODULES | {"pyproject.toml": pyproject, "setup.py": script})


def build_wheel_with_marker(word, publisher):
    publisher.write(make_typed_sdist(SETUPTOOLS, INJECTING_SETUP_PY.replace("marker", word))).run("asaman build *.tar.gz --toolchain gcc=14.2")
    wheel = publisher.find_one("wheels/*.whl")
    return {wheel.name: wheel.read_bytes()}


def verify_and_get_result(project, published, options="", code=0):
    """Publishes the files, runs `asaman verify`, and returns the result that it reports, such as "equivalent"."""
    with Index(html=True) as index:
        index.publish(published)
        report = project.run(f"asaman verify asaman-typed==1.0 --extra-index-url {index.url} {options}", code=code)
    return re.search(r"(?m)^(equivalent|compiled|differs) +asaman.typed", report)[1]


@pytest.fixture(scope="module")
def untampered_wheel(workspace):
    return build_wheel_with_marker("honest", workspace.at("publisher"))


def test_verify_proves_untampered_mypyc_wheel_equivalent(project, untampered_wheel):
    assert verify_and_get_result(project, make_typed_sdist(HATCHLING, INJECTING_SETUP_PY) | untampered_wheel, "--machine-code") == "equivalent"


def test_verify_rejects_mypyc_wheel_built_by_unused_setup_py(project):
    tampered_wheel = build_wheel_with_marker("marker", project.at("publisher"))
    assert verify_and_get_result(project, make_typed_sdist(HATCHLING, INJECTING_SETUP_PY) | tampered_wheel, "--machine-code", code=1) == "differs"


def test_verify_runs_mypyc_only_once_when_setup_py_has_opt_in_variable(project, untampered_wheel):
    assert verify_and_get_result(project, make_typed_sdist(SETUPTOOLS, OPTIONAL_MYPYC_SETUP_PY) | untampered_wheel) == "compiled"


def test_verify_rejects_published_mypyc_wheel_whose_proof_is_incomplete(asaman):
    """tomli's sdist does not ask for mypyc, so only a full proof would pass. The proof fails because mypyc emits a set in random order."""
    functions = wrapped_text("321 of 321 functions are equal")
    asaman("verify tomli==2.2.1 --wheels native --machine-code -v", functions, re.compile("(?m)^differs +tomli"), code=1)
