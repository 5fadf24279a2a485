"""Tests that `asaman verify` rebuilds published wheels with their real build backends and detects tampering."""

import json
import os
import re

import pytest
from harness import locktools
from harness.checkouts import copy_checkout
from harness.packages import pack_wheel, read_archive
from harness.project import as_user, wrapped_text

SYSTEM_PYTHON = "/usr/bin/python3"  # Other users may be unable to run a Python that is installed in a home directory.
SIX_WHEEL = "six-1.16.0-py2.py3-none-any.whl"
PINS = "idna==3.10\nsix==1.16.0\n"
# These releases cover flit, hatchling, poetry-core, setuptools, an old version of `wheel`, a wheel built on Windows,
# and a pure wheel that omits the package's optional extension module.
REPRODUCIBLE_PINS = [
    "idna==3.10", "click==8.2.1", "attrs==25.3.0", "tomlkit==0.13.3", "six==1.16.0", "boto3==1.39.0", "msal==1.32.3", "frozenlist==1.7.0",
]
EXPECTED_RESULTS = dict.fromkeys(REPRODUCIBLE_PINS, "match") | {"markupsafe==2.0.0": "unknown"}  # markupsafe publishes no pure wheel.


@pytest.fixture(scope="module")
def verify_output_directory(workspace):
    folder = workspace.at("verified")
    folder.run(f"asaman verify --python {SYSTEM_PYTHON} --wheels pure --json result.json --recipes recipes {' '.join(EXPECTED_RESULTS)}")
    return folder


def test_published_wheels_of_real_backends_match_their_rebuilds(verify_output_directory):
    wheels = json.loads(verify_output_directory.read("result.json"))["wheels"]
    assert {f"{wheel['name']}=={wheel['version']}": wheel["result"] for wheel in wheels} == EXPECTED_RESULTS


@pytest.mark.heavy
def test_recipes_reproduce_wheels_for_another_user_and_directory(project, verify_output_directory):
    copy_checkout(project.at("program"), built=True)
    project.run(f"cp -R '{verify_output_directory}/recipes' .; chmod -R a+rX recipes program")
    other_user = project.at("other", HOME=project.at("other/home"), XDG_CACHE_HOME=None, TZ="Asia/Kathmandu")
    if os.geteuid() == 0:
        other_user.run("chown -R 65534:65534 .")
    other_user.run(f"umask 077; {as_user()} ../program/asaman verify ../recipes/{{idna,six,msal}}* --recipes again --python {SYSTEM_PYTHON}")
    assert other_user.read(f"again/{SIX_WHEEL}.recipe.json") == verify_output_directory.read(f"recipes/{SIX_WHEEL}.recipe.json")


def test_verify_rejects_tampered_wheel_and_shows_added_line_first(shared, project, asaman):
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


def test_verify_detects_injected_bytecode_and_pth_file_in_pip_environment(project, asaman):
    project.write({"requirements.txt": PINS, "other.py": "raise SystemExit\n"})
    project.run(f"{SYSTEM_PYTHON} -m venv environment; environment/bin/pip --python environment install -q -r requirements.txt")
    asaman("verify environment")
    project.run("environment/bin/python -c 'import six'")
    site_packages = project.at(project.find_one("environment/lib/python*/site-packages")).write({"start.pth": "import six\n"})
    overwrite_bytecode = 'import py_compile, sys; py_compile.compile("other.py", cfile=sys.argv[1], dfile="six.py")'
    project.run([SYSTEM_PYTHON, "-c", overwrite_bytecode, site_packages.find_one("__pycache__/six*.pyc")])
    bytecode_finding = re.compile(r"(?m)^differs +six 1.16.0\s+.*is not the bytecode of six.py")
    asaman("verify environment", bytecode_finding, wrapped_text("start.pth belongs to no package"), code=1)
