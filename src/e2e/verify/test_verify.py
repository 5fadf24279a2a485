"""Tests that `asaman verify` rebuilds published wheels with their real build backends and detects tampering."""

import json
import os
import re

import pytest
from harness import locktools
from harness.checkouts import copy_checkout
from harness.packages import pack_wheel, read_archive
from harness.project import as_user, wrapped_text

# One test runs asaman as another Unix user. That user might not have access to a Python in the developer's home directory.
SYSTEM_PYTHON = "/usr/bin/python3"
SIX_WHEEL = "six-1.16.0-py2.py3-none-any.whl"
PINS = "idna==3.10\nsix==1.16.0\n"
# These PyPI wheels cover flit, hatchling, poetry-core and setuptools. Some were built on Windows, with an old version of `wheel`,
# or without an optional extension module.
REPRODUCIBLE_PINS = [
    "idna==3.10", "click==8.2.1", "attrs==25.3.0", "tomlkit==0.13.3", "six==1.16.0", "boto3==1.39.0", "msal==1.32.3", "frozenlist==1.7.0",
]
# The result for markupsafe is "unknown", because the tests verify only pure-Python wheels and markupsafe publishes none.
EXPECTED_RESULTS = dict.fromkeys(REPRODUCIBLE_PINS, "match") | {"markupsafe==2.0.0": "unknown"}


@pytest.fixture(scope="module")
def directory_with_verify_results(workspace):
    folder = workspace.at("verified")
    folder.run(f"asaman verify --python {SYSTEM_PYTHON} --wheels pure --json result.json --recipes recipes {' '.join(EXPECTED_RESULTS)}")
    return folder


def test_pypi_wheels_from_common_build_backends_match_their_rebuilds(directory_with_verify_results):
    wheels = json.loads(directory_with_verify_results.read("result.json"))["wheels"]
    assert {f"{wheel['name']}=={wheel['version']}": wheel["result"] for wheel in wheels} == EXPECTED_RESULTS


@pytest.mark.heavy
def test_another_user_can_reproduce_wheels_from_saved_rebuild_recipe_files(project, directory_with_verify_results):
    copy_checkout(project.at("program"), built=True)
    project.run(f"cp -R '{directory_with_verify_results}/recipes' .; chmod -R a+rX recipes program")
    other_user = project.at("other", HOME=project.at("other/home"), XDG_CACHE_HOME=None, TZ="Asia/Kathmandu")
    if os.geteuid() == 0:
        other_user.run("chown -R 65534:65534 .")
    other_user.run(f"umask 077; {as_user()} ../program/asaman verify ../recipes/{{idna,six,msal}}* --recipes again --python {SYSTEM_PYTHON}")
    assert other_user.read(f"again/{SIX_WHEEL}.recipe.json") == directory_with_verify_results.read(f"recipes/{SIX_WHEEL}.recipe.json")


def test_verify_shows_line_injected_into_tampered_wheel(shared, project, asaman):
    locktools.download_wheels(shared, project, "six==1.16.0")
    files = read_archive(project / SIX_WHEEL)
    files["six.py"] += b"\n__import__('os').system('id')\n"
    project.write({SIX_WHEEL: pack_wheel(files)})
    asaman(
        f"verify ./{SIX_WHEEL}", wrapped_text("differs six 1.16.0 six.py has a line that is not in the source: __import__('os').system('id')"), code=1
    )


def test_verify_defaults_to_requirements_txt_in_current_directory(project, asaman):
    project.write({"requirements.txt": PINS})
    asaman("verify", "verifying requirements.txt")


def test_verify_detects_code_injected_into_pip_environment_via_pyc_or_pth_file(project, asaman):
    project.write({"requirements.txt": PINS, "other.py": "raise SystemExit\n"})
    project.run(f"{SYSTEM_PYTHON} -m venv environment; environment/bin/pip --python environment install -q -r requirements.txt")
    asaman("verify environment")
    project.run("environment/bin/python -c 'import six'")
    site_packages = project.at(project.find_one("environment/lib/python*/site-packages")).write({"start.pth": "import six\n"})
    overwrite_bytecode = 'import py_compile, sys; py_compile.compile("other.py", cfile=sys.argv[1], dfile="six.py")'
    project.run([SYSTEM_PYTHON, "-c", overwrite_bytecode, site_packages.find_one("__pycache__/six*.pyc")])
    bytecode_finding = re.compile(r"(?m)^differs +six 1.16.0\s+.*is not the bytecode of six.py")
    asaman("verify environment", bytecode_finding, wrapped_text("start.pth belongs to no package"), code=1)
