"""Published wheels against rebuilds with the real backends, honest and changed."""

import json
import os
import re

import pytest
from harness import locktools
from harness.checkouts import copy_checkout
from harness.packages import pack_wheel, read_archive
from harness.project import as_user, wrapped_text

PYTHON = "/usr/bin/python3"  # one in a home may be closed to another user
SIX = "six-1.16.0-py2.py3-none-any.whl"
PINS = "idna==3.10\nsix==1.16.0\n"
# These cover flit, hatchling, poetry-core, setuptools, an old `wheel`, a wheel from Windows, and one that leaves out its extension module.
MATCHING = ["idna==3.10", "click==8.2.1", "attrs==25.3.0", "tomlkit==0.13.3", "six==1.16.0", "boto3==1.39.0", "msal==1.32.3", "frozenlist==1.7.0"]
RESULTS = dict.fromkeys(MATCHING, "match") | {"markupsafe==2.0.0": "unknown"}  # it has no pure wheel


@pytest.fixture(scope="module")
def verified(workspace):
    folder = workspace.at("verified")
    folder.run(f"asaman verify --python {PYTHON} --wheels pure --json result.json --recipes recipes {' '.join(RESULTS)}")
    return folder


def test_the_wheels_of_real_backends_match(verified):
    wheels = json.loads(verified.read("result.json"))["wheels"]
    assert {f"{wheel['name']}=={wheel['version']}": wheel["result"] for wheel in wheels} == RESULTS


@pytest.mark.heavy
def test_recipes_give_the_same_wheels_to_another_user_in_another_place(project, verified):
    copy_checkout(project.at("program"), built=True)
    project.run(f"cp -R '{verified}/recipes' .; chmod -R a+rX recipes program")
    other = project.at("other", HOME=project.at("other/home"), XDG_CACHE_HOME=None, TZ="Asia/Kathmandu")
    if os.geteuid() == 0:
        other.run("chown -R 65534:65534 .")
    other.run(f"umask 077; {as_user()} ../program/asaman verify ../recipes/{{idna,six,msal}}* --recipes again --python {PYTHON}")
    assert other.read(f"again/{SIX}.recipe.json") == verified.read(f"recipes/{SIX}.recipe.json")


def test_a_tampered_wheel_fails_and_what_was_added_comes_first(shared, project, asaman):
    locktools.download_wheels(shared, project, "six==1.16.0")
    files = read_archive(project / SIX)
    files["six.py"] += b"\n__import__('os').system('id')\n"
    project.write({SIX: pack_wheel(files)})
    asaman(f"verify ./{SIX}", wrapped_text("differs six 1.16.0 six.py has a line that is not in the source: __import__('os').system('id')"), code=1)


def test_the_requirements_file_of_the_folder_is_taken(project, asaman):
    project.write({"requirements.txt": PINS})
    asaman("verify", "verifying requirements.txt")


@pytest.mark.heavy
def test_an_environment_of_pip_passes_until_something_is_planted(project, asaman):
    project.write({"requirements.txt": PINS, "other.py": "raise SystemExit\n"})
    project.run(f"{PYTHON} -m venv environment; environment/bin/pip --python environment install -q -r requirements.txt")
    asaman("verify environment")
    project.run("environment/bin/python -c 'import six'")
    site = project.at(project.find_one("environment/lib/python*/site-packages")).write({"start.pth": "import six\n"})
    plant = 'import py_compile, sys; py_compile.compile("other.py", cfile=sys.argv[1], dfile="six.py")'
    project.run([PYTHON, "-c", plant, site.find_one("__pycache__/six*.pyc")])
    bytecode = re.compile(r"(?m)^differs +six 1.16.0\s+.*is not the bytecode of six.py")
    asaman("verify environment", bytecode, wrapped_text("start.pth belongs to no package"), code=1)
