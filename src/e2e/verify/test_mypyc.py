"""With mypyc, only the modules that a project's own backend installs may give the machine code."""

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
    "asaman_typed/words.pyi": 'from typing import Final\nWORD: Final = "stub"\n',  # Python ignores a stub, but mypyc would copy its constants
}
# The module has another word while mypyc reads it. hatchling ignores this script.
SWAPPING = """import os, pathlib, setuptools, mypyc.build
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
# Like mypy's, this script compiles if a variable asks for it, and cannot do so twice in one process.
SWITCHED = """import os, sys, setuptools
compiled = []
if os.environ.get("TYPED_USE_MYPYC"):
    assert "mypyc.build" not in sys.modules
    from mypyc.build import mypycify
    compiled = mypycify(["asaman_typed/mod.py"])
setuptools.setup(ext_modules=compiled)
"""


def source(pyproject, script):
    return make_sdist("asaman_typed", "1.0", MODULES | {"pyproject.toml": pyproject, "setup.py": script})


def compile_with(word, publisher):
    publisher.write(source(SETUPTOOLS, SWAPPING.replace("marker", word))).run("asaman build *.tar.gz --toolchain gcc=14.2")
    wheel = publisher.find_one("wheels/*.whl")
    return {wheel.name: wheel.read_bytes()}


def verify(project, published, options="", code=0):
    """The result in the report."""
    with Index(html=True) as index:
        index.publish(published)
        report = project.run(f"asaman verify asaman-typed==1.0 --extra-index-url {index.url} {options}", code=code)
    return re.search(r"(?m)^(equivalent|compiled|differs) +asaman.typed", report)[1]


@pytest.fixture(scope="module")
def honest(workspace):
    return compile_with("honest", workspace.at("publisher"))


def test_the_honest_wheel_is_proven(project, honest):
    assert verify(project, source(HATCHLING, SWAPPING) | honest, "--machine-code") == "equivalent"


def test_the_wheel_that_an_unused_setup_script_makes_differs(project):
    swapped = compile_with("marker", project.at("publisher"))
    assert verify(project, source(HATCHLING, SWAPPING) | swapped, "--machine-code", code=1) == "differs"


def test_a_script_with_a_switch_runs_mypyc_once(project, honest):
    assert verify(project, source(SETUPTOOLS, SWITCHED) | honest) == "compiled"


def test_the_modules_that_a_published_library_names_are_compiled_but_differ_without_a_proof(asaman):
    """The source of tomli asks for no machine code, and mypyc orders a set by chance."""
    functions = wrapped_text("321 of 321 functions are equal")
    asaman("verify tomli==2.2.1 --wheels native --machine-code -v", functions, re.compile("(?m)^differs +tomli"), code=1)
