"""Tests that a patch of a Cython source reaches the wheel, although the sdist has the C file that was generated from the old source."""

import pytest
from harness.locktools import install_programs
from harness.packages import make_sdist

CYTHON = "cython==3.1.4"
SOURCE = 'include "limit.pxi"\n\ndef half():\n    cdef int limit = LIMIT\n    return limit / 2\n'
PATCH = "--- a/limit.pxi\n+++ b/limit.pxi\n@@ -1 +1 @@\n-LIMIT = 1\n+LIMIT = 5\n"
COMPILE_ONLY = 'import setuptools\nsetuptools.setup(name="demo", version="1.0", ext_modules=[setuptools.Extension("demo", ["demo.c"])])\n'
CYTHONIZE = 'import Cython.Build\nCython.Build.cythonize("demo.pyx", compiler_directives={"language_level": 2, "embedsignature": True})\n'
SETTINGS = """\
[sync."requirements.txt"]
hermetic = false

[packages.demo]
patches = [{ path = "fix.patch", fixes = ["CVE-2099-0001"] }]
environment = { CFLAGS = "-O0" }
"""


@pytest.fixture
def upstream(shared, project):
    """Returns the package's repository, with Cython on its PATH. Python saves Cython's bytecode, so only the first test compiles it."""
    tools = install_programs(shared, "cython", [CYTHON, "setuptools"])
    repository = project.at(project.path.with_name("upstream"), PATH=f"{tools}:{project.env['PATH']}", PYTHONDONTWRITEBYTECODE=None)
    return repository.write({"demo.pyx": SOURCE, "limit.pxi": "LIMIT = 1\n", "generate.py": CYTHONIZE})


def write_project(project, upstream, setup_script, patch=PATCH):
    files = {name: upstream.read(name) for name in ("demo.pyx", "limit.pxi", "demo.c")}
    files["setup.py"] = setup_script
    files["pyproject.toml"] = '[build-system]\nrequires = ["setuptools"]\nbuild-backend = "setuptools.build_meta"\n'
    project.write(make_sdist("demo", "1.0", files) | {"requirements.txt": "./demo-1.0.tar.gz\n", "asaman.toml": SETTINGS, "fix.patch": patch})


def test_sync_runs_cython_with_the_language_level_of_the_old_c_file(project, upstream):
    upstream.run("cython -2 demo.pyx")
    write_project(project, upstream, COMPILE_ONLY)
    project.write({"verified-requirements.txt": ""})  # A first sync would apply the fix by itself.
    project.run("asaman sync --no-hash", "limit.pxi: the build compiles the old demo.c instead", "--fix", code=1)
    project.run("asaman sync --no-hash --fix", CYTHON)
    project.run(".venv/bin/python -c 'import demo; assert demo.half() == 2'")


def test_build_script_runs_cython_if_only_it_knows_the_directives(project, upstream):
    upstream.run("python generate.py")
    write_project(project, upstream, f"import os\nif not os.path.exists('demo.c'):\n    exec({CYTHONIZE!r})\n{COMPILE_ONLY}")
    project.run("asaman sync --no-hash", CYTHON)
    project.run(""".venv/bin/python -c 'import demo; assert (demo.half(), demo.half.__doc__) == (2, "half()")'""")


def test_patch_may_bring_its_own_c_file_if_that_is_up_to_date(project, upstream):
    upstream.run("cython -3 demo.pyx")
    upstream.commit()
    write_project(project, upstream, COMPILE_ONLY)
    upstream.run(f"echo 'LIMIT = 5' > limit.pxi; cython -3 demo.pyx; git diff > {project}/fix.patch")
    assert "extra-build-requires" not in project.run("asaman sync --no-hash")
    project.run(".venv/bin/python -c 'import demo; assert demo.half() == 2.5'")

    upstream.run(f"echo 'LIMIT = 7' > limit.pxi; git diff > {project}/fix.patch")
    project.run("asaman sync --no-hash", "the wheel lacks changes of 'fix.patch'", "limit.pxi", code=1)
