"""The environments of real installers and backends, honest and changed.

No change does more than print a word.
"""

import importlib.util
import json
import marshal
import os
import re
import shutil
import sys

import pytest
from harness import locktools
from harness.project import Project

# jmespath has the script jp.py, and tabulate has an entry point.
PINS = ["jmespath==1.0.1", "tabulate==0.9.0"]
BACKENDS = {
    "setuptools": "setuptools.build_meta", "hatchling": "hatchling.build", "flit_core": "flit_core.buildapi",
    "pdm-backend": "pdm.backend", "poetry-core": "poetry.core.masonry.api", "uv_build": "uv_build",
}
MARKER = "print('marker')\n"
PYTHON = f"python3.{sys.version_info.minor}"
TOP = "../../../"
# Installers write another first line into scripts for such a path.
IN_A_PATH_WITH_SPACES = pytest.mark.parametrize("app", ["with some spaces"], indirect=True)


@pytest.fixture(scope="module")
def wheels(shared, workspace):
    for pins in ([*PINS, "six", "editables==0.5"], ["jmespath==1.0.0"]):
        locktools.download_wheels(shared, workspace.at("wheels"), *pins)
    return workspace / "wheels"


@pytest.fixture
def app(shared, project, wheels, request):
    tools = locktools.tool_environment(shared, project)
    env = tools | project.env | {"PATH": f"{tools['PATH']}:{locktools.PYTHON.parent}", "UV_LINK_MODE": "copy", "PYTHONDONTWRITEBYTECODE": None}
    made = App(project.path.resolve() / getattr(request, "param", "."), env)
    shutil.copytree(wheels, made / "wheels")
    return made


class App(Project):
    def __init__(self, path, env):
        super().__init__(path, env)
        self.venv = self / ".venv"
        self.site = self.venv / "lib" / PYTHON / "site-packages"

    def add(self, path, text):
        (self / path).parent.mkdir(parents=True, exist_ok=True)
        with (self / path).open("a") as file:
            file.write(text)

    def declare(self, backend, name="app", folder=".", layout=".", more=""):
        self.add(f"{folder}/{layout}/{name}/__init__.py", "def main():\n    pass\n")
        self.add(f"{folder}/pyproject.toml", f"""
[build-system]
requires = ["{backend}"]
build-backend = "{BACKENDS[backend.partition("=")[0]]}"
[project]
name = "{name}"
version = "1"
description = ""
requires-python = ">=3.10"
dependencies = {PINS}
scripts = {{ {name} = "{name}:main" }}
{more}""")

    def claim(self, name, path, text):
        """Adds a file, and lists it in the RECORD of a package."""
        self.add(self.site / path, text)
        self.add(self.site / f"{name}-1.dist-info/RECORD", f"{path},,\n")

    def verify(self, *expected, code=0, how="--wheels wheels"):
        """Returns the rule of each finding by its file."""
        words = " ".join(self.run(f"asaman verify .venv {how} -v --json report.json", code=code).split())
        for text in expected:
            assert text in words
        wheels = json.loads(self.read("report.json"))["wheels"]
        return {one["member"]: one["rule"] for wheel in wheels for one in wheel["members"] if one["rule"].startswith("installed-")}

    def finds(self, rules, *expected):
        for how in ("--wheels wheels", "--quick"):
            found = self.verify(*expected, code=1, how=how)
            assert found == {path: "installed-" + rule for rule, paths in rules.items() for path in paths}

    def passes_until_unlocked(self, lock):
        self.run(".venv/bin/app; .venv/bin/tabulate --help")
        self.verify("2 of 2", "1 package of your own", "activation scripts")
        self.run("uv pip install --python .venv --no-index -f wheels jmespath==1.0.0 six")
        self.verify(f"locked at 1.0.1 in {lock}", f"is not in {lock}", code=1)


def replace(file, old, new):
    changed, count = re.subn(old, new, file.read_text(), count=1)
    assert count, (file, old)
    file.write_text(changed)


def declare_workspace(app):
    app.add("pyproject.toml", '[tool.uv.workspace]\nmembers = ["libs/*"]\n[dependency-groups]\nextra = ["editables==0.5"]\n')
    for backend in BACKENDS:
        name = "by_" + re.split("[-_]", backend)[0]
        app.declare(backend, name, "libs/" + name, "src")
    app.declare("setuptools", "flat", "libs/flat", more='[tool.setuptools]\nscript-files = ["tool"]\n')
    app.add("libs/flat/tool", "#!/usr/bin/env python\nimport flat\n")
    app.declare("setuptools==68.0.0", "older", "libs/older")
    app.declare("hatchling", "exact", "libs/exact", more="[tool.hatch.build]\ndev-mode-exact = true\n")
    app.declare("pdm-backend", "mapped", "libs/mapped", more='[tool.pdm.build]\neditable-backend = "editables"\n')


@pytest.mark.heavy
def test_editable_projects_only_lead_into_themselves(app):
    declare_workspace(app)
    app.run("uv sync --all-packages --all-groups; .venv/bin/flat; .venv/bin/exact; find .venv -name '*.pyc' -delete")
    app.verify("3 of 3", "10 packages of your own")
    app.verify("10 packages of your own", how="--quick")
    finder, older, exact = "__editable___flat_1_finder.py", "__editable___older_1_finder.py", next(app.site.glob("*exact.py")).name
    (app.venv / "link").symlink_to(app / "libs/flat")
    replace(app.site / finder, "libs/flat/flat", ".venv/link")
    replace(app.site / exact, "libs/exact/exact", "libs/exact/../../.venv/share")
    app.add(app.site / older, MARKER)
    app.add(app.site / "by_flit.pth", "\nimport os; " + MARKER)
    app.add(app.site / "by_poetry.pth", f"\n{app.venv}/share")
    app.add(app.site / "by_uv.pth", "\n#\fimport os; " + MARKER)
    app.add(app.site / "flat-1.dist-info/entry_points.txt", "[pytest11]\nother = this\n")
    replace(app.venv / "bin/by_uv", "from by_uv", "from this")
    replace(app.venv / "bin/tool", "#!.*", "#!/other/python")
    for path in ("sitecustomize.py", "jmespath/lexer/__init__.py", TOP + "bin/re.py"):
        app.claim("flat", path, MARKER)
    own = [finder, older, "__editable__.older-1.pth", exact, "by_flit.pth", "by_poetry.pth", "by_uv.pth",
           "flat-1.dist-info/entry_points.txt", "sitecustomize.py"]
    app.finds({"own-file": [*own, TOP + "bin/re.py", TOP + "bin/tool"], "launcher": [TOP + "bin/by_uv"], "stray": ["jmespath/lexer/__init__.py"]})


@pytest.mark.heavy
def test_copies_equal_the_project(app):
    declare_workspace(app)
    app.add("libs/flat/pyproject.toml", 'ext-modules = [{ name = "flat.fast", sources = ["fast.c"] }]\n')
    app.add("libs/flat/fast.c", "int fast;\n")
    app.run("uv venv --relocatable; uv sync --all-packages --no-editable")
    app.verify("10 packages of your own", "your own machine code")
    app.add(app.site / "by_flit/__init__.py", MARKER)
    app.claim("flat", "flat/more.py", MARKER)
    app.finds({"own-file": ["by_flit/__init__.py", "flat/more.py"]}, "marker")


def test_only_project_files_make_a_project(app):
    app.declare("flit_core")
    app.declare("flit_core", "sample", "examples/sample")
    app.declare("flit_core", "beside", "../beside")
    app.run("uv add --editable ../beside")
    app.verify("2 packages of your own")
    app.run("uv pip install --python .venv -e examples/sample")
    app.claim("forged", "forged-1.dist-info/direct_url.json", (app.site / "app-1.dist-info/direct_url.json").read_text())
    places = {"inside.pth": app.venv / "share", "wheels.pth": app / "wheels", "zip.pth": next(app.path.glob("wheels/six*"))}
    places["process.pth"] = f"/proc/self/cwd{app.venv}/share"
    for name, place in places.items():
        app.claim("app", name, str(place))
    found = app.verify("forged 1 is installed, but is not in uv.lock", "sample 1 is installed, but", code=1)
    assert found == dict.fromkeys(places, "installed-own-file")
    app.add("pyproject.toml", '\n[tool.uv.workspace]\nmembers = [".venv"]\n')
    app.add(app.venv / "pyproject.toml", '[project]\nname = "forged"\nversion = "1"\n')
    replace(app.site / "forged-1.dist-info/direct_url.json", re.escape(app.path.as_uri()), app.venv.as_uri())
    app.verify("forged 1 is installed, but is not in uv.lock", code=1)


@pytest.mark.heavy
@IN_A_PATH_WITH_SPACES
def test_a_venv_with_its_pip_must_follow_the_requirements(app):
    app.add("setup.py", "import setuptools\nsetuptools.setup(name='app', py_modules=['app'], entry_points={'console_scripts': ['app=app:main']})\n")
    app.add("app.py", "def main():\n    pass\n")
    app.add("requirements.txt", PINS[0])
    app.add("requirements-dev.txt", PINS[1])
    app.run("$UV_PYTHON -m venv --copies .venv")
    app.run(".venv/bin/pip --python .venv install --use-pep517 -r requirements.txt -r requirements-dev.txt -e .")
    app.add("requirements-dev.txt", "\n--extra-index-url ${PRIVATE_INDEX}\n")
    app.passes_until_unlocked("requirements-dev.txt")


@pytest.mark.heavy
@IN_A_PATH_WITH_SPACES
def test_a_virtualenv_must_follow_the_pylock(app):
    app.declare("hatchling")
    app.run("virtualenv .venv; .venv/bin/pip --python .venv install -e .; uv export -o pylock.toml; rm uv.lock")
    app.passes_until_unlocked("pylock.toml")


@pytest.mark.heavy
@pytest.mark.parametrize(("lock", "backend", "layout", "install"), [
    ("poetry.lock", "poetry-core", ".", "POETRY_VIRTUALENVS_IN_PROJECT=1 poetry install"),
    ("pdm.lock", "pdm-backend", "src", "pdm venv create $UV_PYTHON; pdm install"),
    ("Pipfile.lock", "flit_core", ".", "PIPENV_VENV_IN_PROJECT=1 pipenv install --python $UV_PYTHON -e ."),
], ids=["poetry", "pdm", "pipenv"])
def test_the_environment_of_a_tool_must_follow_its_lock(app, lock, backend, layout, install):
    app.declare(backend, layout=layout)
    app.run(install)
    app.passes_until_unlocked(lock)


@IN_A_PATH_WITH_SPACES
def test_everything_that_runs_has_an_origin(app):
    app.run("uv venv --seed; uv pip install --python .venv " + " ".join(PINS))
    app.add(app.venv / "share/notes.txt", "")
    app.verify("lock file (none found)", "outside sys.path (share/notes.txt)")
    (app.venv / "lib64").unlink()
    strays = ["bin/re.py", "bin/json/__init__.py", "bin/activate.py", "bin/pyvenv.cfg", "bin/python._pth", "bin/git", "lib/libc.so.6",
              f"lib64/{PYTHON}/site-packages/a.pth", f"local/lib/{PYTHON}/dist-packages/a.pth", f"lib/{PYTHON}/dist-packages/a.pth"]
    for path in strays:
        app.add(app.venv / path, MARKER)
    os.mkfifo(app.site / "pipe.pth")
    (app.venv / "bin/python3").unlink()
    app.add(app.venv / "bin/python3", "#!/bin/sh\necho marker\n")
    replace(app.venv / "bin/tabulate", "import sys\n", "import sys\nprint('launcher')\n")
    # The same program, but it starts without the environment.
    for script in ("jp.py", "pip"):
        replace(app.venv / "bin" / script, "(?s)#!(/bin/sh.*?' '''|.*?)\n", f"#!{(app.venv / 'bin/python').resolve()}\n")
    compiled = []
    strays.append("bin/sets.py")
    app.add(app.venv / strays[-1], "print(1 in {1, 2})\n")
    for module, constant, other in (("jmespath/lexer.py", tuple, list), (TOP + strays[-1], frozenset, set)):
        code = retyped(compile((app.site / module).read_bytes(), module, "exec"), constant, other)
        compiled.append(importlib.util.cache_from_source(module))
        (app.site / compiled[-1]).parent.mkdir(exist_ok=True)
        (app.site / compiled[-1]).write_bytes(importlib.util.MAGIC_NUMBER + b"\1" + bytes(11) + marshal.dumps(code))
    rules = {"launcher": ["bin/tabulate", "bin/pip"], "changed": ["bin/jp.py"], "python": ["bin/python3"], "stray": strays}
    rules = {rule: [TOP + path for path in paths] for rule, paths in rules.items()}
    app.finds(rules | {"bytecode": compiled, "stray": [*rules["stray"], "pipe.pth"]}, "print('launcher')")


def retyped(value, constant, other):
    if hasattr(value, "co_consts"):
        return value.replace(co_consts=tuple(retyped(one, constant, other) for one in value.co_consts))
    return other(value) if isinstance(value, constant) else value


def test_a_wheel_extends_the_path(app):
    app.declare("hatchling", more='[tool.hatch.build.force-include]\n"more.pth" = "more.pth"\n')
    app.add("more.pth", f"{TOP}plugins\n{app}/app\n")
    app.run("uv sync --no-install-project; uv build --wheel -o wheels; uv pip install --python .venv wheels/app*")
    app.verify("3 of 3", "what wheels add to sys.path")
    app.add(app.venv / "plugins/sitecustomize.py", MARKER)
    assert app.verify(code=1) == {TOP + "plugins/sitecustomize.py": "installed-stray"}


def test_pyvenv_cfg_leads_to_a_known_python(app):
    app.run("uv venv; uv pip install --python .venv " + PINS[0])
    config = app.venv / "pyvenv.cfg"
    honest = config.read_text()
    replace(config, "include-system-site-packages = false\n", "")
    app.verify("set `include-system-site-packages = false`", code=1, how="--quick")
    config.write_text("HOME = /other\n" + honest)
    app.verify("a duplicate key", code=1)
    # A link to the real program is honest, until another library lies beside its folder.
    app.run("mkdir -p other/bin; ln -s $UV_PYTHON other/bin/python3")
    config.write_text(re.sub("home = .*", f"home = {app}/wheels/../other/bin", honest))
    app.verify()
    app.add(f"other/lib/{PYTHON}/os.py", MARKER)
    app.verify("sets `home` to an unknown Python", code=1)
    # Python reads the text of its link, and would take share/bin for its own folder.
    config.write_text(honest)
    real = (app.venv / "bin/python").resolve()
    app.run(f"mkdir .venv/share; ln -s {real.parent} .venv/share/way; ln -sf ../share/way/../bin/{real.name} .venv/bin/python")
    assert app.verify(code=1)[TOP + "bin/python"] == "installed-python"
