"""Tests that `asaman verify .venv` accepts clean virtual environments from real installers and detects tampering."""

import importlib.util
import json
import marshal
import os
import re
import shutil
import sys

import pytest
from harness import locktools
from harness.packages import make_sdist, make_wheel
from harness.project import Project

# These two packages install commands in different ways, so both ways get tested: jmespath ships a script, and tabulate declares an entry point.
PINS = ["jmespath==1.0.1", "tabulate==0.9.0"]
BUILD_BACKENDS = {
    "setuptools": "setuptools.build_meta", "hatchling": "hatchling.build", "flit_core": "flit_core.buildapi",
    "pdm-backend": "pdm.backend", "poetry-core": "poetry.core.masonry.api", "uv_build": "uv_build",
}
INJECTED_CODE = "print('marker')\n"  # Tests add this harmless line to files to simulate tampering.
PYTHON_NAME = f"python3.{sys.version_info.minor}"
SITE_TO_VENV = "../../../"  # The relative path from site-packages to the root of the virtual environment.
# This decorator puts spaces in the project's path. Installers then write a /bin/sh wrapper into each script instead of a
# plain shebang. asaman must recognize that wrapper.
IN_A_PATH_WITH_SPACES = pytest.mark.parametrize("app_project", ["with some spaces"], indirect=True)


@pytest.fixture(scope="module")
def downloaded_wheels(shared, workspace):
    for pins in ([*PINS, "six", "editables==0.5"], ["jmespath==1.0.0"]):
        locktools.download_wheels(shared, workspace.at("wheels"), *pins)
    return workspace / "wheels"


@pytest.fixture
def app_project(shared, project, downloaded_wheels, request):
    tools = locktools.tool_environment(shared, project)
    env = tools | project.env | {"PATH": f"{tools['PATH']}:{locktools.PYTHON.parent}", "UV_LINK_MODE": "copy", "PYTHONDONTWRITEBYTECODE": None}
    application = AppProject(project.path.resolve() / getattr(request, "param", "."), env, project.resident_jvm)
    shutil.copytree(downloaded_wheels, application / "wheels")
    return application


class AppProject(Project):
    """An application project with its virtual environment in `.venv`."""

    def __init__(self, path, env, resident_jvm):
        super().__init__(path, env, resident_jvm)
        self.venv = self / ".venv"
        self.site_packages = self.venv / "lib" / PYTHON_NAME / "site-packages"

    def append_to_file(self, path, text):
        (self / path).parent.mkdir(parents=True, exist_ok=True)
        with (self / path).open("a") as file:
            file.write(text)

    def write_package_source(self, backend, name="app", folder=".", layout=".", extra_settings=""):
        """Writes the pyproject.toml and the module of a package that has one console script and depends on jmespath and tabulate."""
        self.append_to_file(f"{folder}/{layout}/{name}/__init__.py", "def main():\n    pass\n")
        self.append_to_file(f"{folder}/pyproject.toml", f"""
[build-system]
requires = ["{backend}"]
build-backend = "{BUILD_BACKENDS[backend.partition("=")[0]]}"
[project]
name = "{name}"
version = "1"
description = ""
requires-python = ">=3.10"
dependencies = {PINS}
scripts = {{ {name} = "{name}:main" }}
{extra_settings}""")

    def add_file_to_installed_package(self, package, path, text):
        """Writes a file under site-packages, and lists it in the RECORD file of `package`, so that the package appears to have installed it."""
        self.append_to_file(self.site_packages / path, text)
        self.append_to_file(self.site_packages / f"{package}-1.dist-info/RECORD", f"{path},,\n")

    def verify_venv(self, *expected, code=0, options="--wheels wheels"):
        """Runs `asaman verify .venv`. Returns a dictionary that maps each rejected file to a rule ID, such as "installed-stray"."""
        output = " ".join(self.run(f"asaman verify .venv {options} -v --json report.json", code=code).split())
        for text in expected:
            assert text in output
        wheels = json.loads(self.read("report.json"))["wheels"]
        return {
            member["member"]: member["rule"] for wheel in wheels for member in wheel["members"] if member["rule"].startswith("installed-")
        }

    def assert_verify_reports_exactly_these_files(self, paths_by_rule, *expected):
        """Asserts that `asaman verify`, with and without --quick, rejects exactly the files in `paths_by_rule`.

        Each key of `paths_by_rule` is the ID of the violated rule, without its prefix "installed-".
        """
        for options in ("--wheels wheels", "--quick"):
            findings = self.verify_venv(*expected, code=1, options=options)
            assert findings == {path: "installed-" + rule for rule, paths in paths_by_rule.items() for path in paths}

    def assert_verify_detects_drift_from_lock_file(self, lock):
        """Asserts that the environment passes verification, and fails once the installed packages differ from the lock file."""
        self.run(".venv/bin/app; .venv/bin/tabulate --help")
        self.verify_venv("2 of 2", "1 package of your own", "activation scripts")
        self.run("uv pip install --python .venv --no-index -f wheels jmespath==1.0.0 six")
        self.verify_venv(f"locked at 1.0.1 in {lock}", f"is not in {lock}", code=1)


def replace_first_regex_match_in_file(file, pattern, replacement):
    new_text, count = re.subn(pattern, replacement, file.read_text(), count=1)
    assert count, (file, pattern)
    file.write_text(new_text)


def create_uv_workspace(app_project):
    """Creates a uv workspace of ten packages, which cover each build backend and each style of editable install."""
    app_project.append_to_file("pyproject.toml", '[tool.uv.workspace]\nmembers = ["libs/*"]\n[dependency-groups]\nextra = ["editables==0.5"]\n')
    for backend in BUILD_BACKENDS:
        name = "by_" + re.split("[-_]", backend)[0]
        app_project.write_package_source(backend, name, "libs/" + name, "src")
    app_project.write_package_source("setuptools", "flat", "libs/flat", extra_settings='[tool.setuptools]\nscript-files = ["tool"]\n')
    app_project.append_to_file("libs/flat/tool", "#!/usr/bin/env python\nimport flat\n")
    app_project.write_package_source("setuptools==68.0.0", "older", "libs/older")
    app_project.write_package_source("hatchling", "exact", "libs/exact", extra_settings="[tool.hatch.build]\ndev-mode-exact = true\n")
    app_project.write_package_source("pdm-backend", "mapped", "libs/mapped", extra_settings='[tool.pdm.build]\neditable-backend = "editables"\n')


def test_verify_rejects_editable_install_that_loads_code_outside_project(app_project):
    create_uv_workspace(app_project)
    app_project.run("uv sync --all-packages --all-groups; .venv/bin/flat; .venv/bin/exact; find .venv -name '*.pyc' -delete")
    app_project.verify_venv("3 of 3", "10 packages of your own")
    app_project.verify_venv("10 packages of your own", options="--quick")
    flat_finder, older_finder, exact_finder = (
        "__editable___flat_1_finder.py", "__editable___older_1_finder.py", next(app_project.site_packages.glob("*exact.py")).name
    )
    (app_project.venv / "link").symlink_to(app_project / "libs/flat")
    replace_first_regex_match_in_file(app_project.site_packages / flat_finder, "libs/flat/flat", ".venv/link")
    replace_first_regex_match_in_file(app_project.site_packages / exact_finder, "libs/exact/exact", "libs/exact/../../.venv/share")
    app_project.append_to_file(app_project.site_packages / older_finder, INJECTED_CODE)
    app_project.append_to_file(app_project.site_packages / "by_flit.pth", "\nimport os; " + INJECTED_CODE)
    app_project.append_to_file(app_project.site_packages / "by_poetry.pth", f"\n{app_project.venv}/share")
    app_project.append_to_file(app_project.site_packages / "by_uv.pth", "\n#\fimport os; " + INJECTED_CODE)
    app_project.append_to_file(app_project.site_packages / "flat-1.dist-info/entry_points.txt", "[pytest11]\nother = this\n")
    replace_first_regex_match_in_file(app_project.venv / "bin/by_uv", "from by_uv", "from this")
    replace_first_regex_match_in_file(app_project.venv / "bin/tool", "#!.*", "#!/other/python")
    for path in ("sitecustomize.py", "jmespath/lexer/__init__.py", SITE_TO_VENV + "bin/re.py"):
        app_project.add_file_to_installed_package("flat", path, INJECTED_CODE)
    tampered_project_files = [
        flat_finder, older_finder, "__editable__.older-1.pth", exact_finder, "by_flit.pth", "by_poetry.pth", "by_uv.pth",
        "flat-1.dist-info/entry_points.txt", "sitecustomize.py",
    ]
    app_project.assert_verify_reports_exactly_these_files({
        "own-file": [*tampered_project_files, SITE_TO_VENV + "bin/re.py", SITE_TO_VENV + "bin/tool"],
        "launcher": [SITE_TO_VENV + "bin/by_uv"],
        "stray": ["jmespath/lexer/__init__.py"],
    })


def test_verify_rejects_non_editable_install_that_differs_from_project_source(app_project):
    create_uv_workspace(app_project)
    app_project.append_to_file("libs/flat/pyproject.toml", 'ext-modules = [{ name = "flat.fast", sources = ["fast.c"] }]\n')
    app_project.append_to_file("libs/flat/fast.c", "int fast;\n")
    app_project.run("uv venv --relocatable; uv sync --all-packages --no-editable")
    app_project.verify_venv("10 packages of your own", "your own machine code")
    app_project.append_to_file(app_project.site_packages / "by_flit/__init__.py", INJECTED_CODE)
    app_project.add_file_to_installed_package("flat", "flat/more.py", INJECTED_CODE)
    app_project.assert_verify_reports_exactly_these_files({"own-file": ["by_flit/__init__.py", "flat/more.py"]}, "marker")


def test_verify_rejects_undeclared_local_package_in_virtual_environment(app_project):
    app_project.write_package_source("flit_core")
    app_project.write_package_source("flit_core", "sample", "examples/sample")
    app_project.write_package_source("flit_core", "beside", "../beside")
    app_project.run("uv add --editable ../beside")
    app_project.verify_venv("2 packages of your own")
    app_project.run("uv pip install --python .venv -e examples/sample")
    app_project.add_file_to_installed_package(
        "forged", "forged-1.dist-info/direct_url.json", (app_project.site_packages / "app-1.dist-info/direct_url.json").read_text()
    )
    pth_targets = {
        "inside.pth": app_project.venv / "share",
        "wheels.pth": app_project / "wheels",
        "zip.pth": next(app_project.path.glob("wheels/six*")),
    }
    pth_targets["process.pth"] = f"/proc/self/cwd{app_project.venv}/share"
    for name, target in pth_targets.items():
        app_project.add_file_to_installed_package("app", name, str(target))
    findings = app_project.verify_venv("forged 1 is installed, but is not in uv.lock", "sample 1 is installed, but", code=1)
    assert findings == dict.fromkeys(pth_targets, "installed-own-file")
    app_project.append_to_file("pyproject.toml", '\n[tool.uv.workspace]\nmembers = [".venv"]\n')
    app_project.append_to_file(app_project.venv / "pyproject.toml", '[project]\nname = "forged"\nversion = "1"\n')
    replace_first_regex_match_in_file(
        app_project.site_packages / "forged-1.dist-info/direct_url.json", re.escape(app_project.path.as_uri()), app_project.venv.as_uri()
    )
    app_project.verify_venv("forged 1 is installed, but is not in uv.lock", code=1)


@pytest.mark.heavy
@IN_A_PATH_WITH_SPACES
def test_verify_checks_pip_environment_against_requirements_files(app_project):
    app_project.append_to_file(
        "setup.py", "import setuptools\nsetuptools.setup(name='app', py_modules=['app'], entry_points={'console_scripts': ['app=app:main']})\n"
    )
    app_project.append_to_file("app.py", "def main():\n    pass\n")
    app_project.append_to_file("requirements.txt", PINS[0])
    app_project.append_to_file("requirements-dev.txt", PINS[1])
    app_project.run("$UV_PYTHON -m venv --copies .venv")
    app_project.run(".venv/bin/pip --python .venv install --use-pep517 -r requirements.txt -r requirements-dev.txt -e .")
    app_project.append_to_file("requirements-dev.txt", "\n--extra-index-url ${PRIVATE_INDEX}\n")
    app_project.assert_verify_detects_drift_from_lock_file("requirements-dev.txt")


@IN_A_PATH_WITH_SPACES
def test_verify_checks_virtualenv_against_pylock(app_project):
    app_project.write_package_source("hatchling")
    app_project.run("virtualenv .venv; .venv/bin/pip --python .venv install -e .; uv export -o pylock.toml; rm uv.lock")
    app_project.assert_verify_detects_drift_from_lock_file("pylock.toml")


@pytest.mark.conda
@pytest.mark.parametrize("app_project", [".", pytest.param("with some spaces", marks=pytest.mark.heavy)], indirect=True)
def test_verify_accepts_launchers_of_old_and_new_installers(app_project, shared, subtests):
    python = (shared.install_python("3.11") / "python3.11").resolve()  # The oldest pip does not start on a later Python.
    pip = "-m pip install -q --no-index --no-compile wheels/tabulate*"
    commands = {f"pip=={version}": pip for version in ("23.0.1", "25.2", "26.3.1")}
    commands |= {f"installer=={version}": "-m installer --no-compile-bytecode wheels/tabulate*" for version in ("0.7.0", "1.1.0")}
    for installer, arguments in commands.items():
        with subtests.test(installer):
            app_project.run(f"rm -rf .venv tool; uv venv -q --no-project -p {python}; uv pip install -q --python .venv --target tool {installer}")
            app_project.run(f"PYTHONPATH=tool .venv/bin/python {arguments}; .venv/bin/tabulate --help")
            assert app_project.verify_venv("1 of 1", options=f"--wheels wheels --python {python}") == {}


def test_verify_rejects_launcher_with_code_in_its_shebang(app_project, subtests):
    app_project.run(f"uv venv; uv pip install --python .venv {PINS[1]}")
    launcher, python = app_project.venv / "bin/tabulate", app_project.venv / "bin/python"
    body = launcher.read_text().partition("# -*-")[2].partition("\n")[2]
    wrapper = """#!/bin/sh\n'''exec' {} "$0" "$@"\n' '''\n"""
    for header, is_clean in {
        wrapper.format(python): True,
        wrapper.format(f"{python} -c 'print(1)'"): False,
        wrapper.format(f"$(echo){python}"): False,
        wrapper.format(python).replace("\n", "\n'echo'\n", 1): False,
        f"#!{python} -cprint(1)\n": False,
        f"#!{'/' * 300}{python}\n'echo'\n": False,
        "'echo'\n": False,
    }.items():
        with subtests.test(header):
            launcher.write_text(header + body)
            assert list(app_project.verify_venv(code=0 if is_clean else 1).values()) == ([] if is_clean else ["installed-launcher"])


def test_verify_ignores_wheel_variant_only_if_another_wheel_is_installed(app_project, index):
    wheel = make_wheel("demo", "1", {"demo.py": ""})
    index.publish(wheel | make_sdist("demo", "1", {"demo.py": ""}) | {"demo-1-py3-none-any-v3.whl": b"unread"})
    app_project.write(wheel).run("uv venv; uv pip install --python .venv --no-index -f . demo")
    app_project.run(f"asaman verify --quick .venv --index-url {index.url}", "1 of 1")
    app_project.run(f"asaman verify --quick demo==1 --index-url {index.url}", "unknown", "does not read wheel variants", code=1)


@pytest.mark.heavy
@pytest.mark.parametrize("version", ["0.1.45", "0.4.0", "0.12.21"])
def test_verify_accepts_startup_hook_that_older_uv_writes(app_project, version):
    app_project.append_to_file("requirements.txt", "\n".join(PINS))
    app_project.run(f"uv tool run uv@{version} venv; uv pip install --python .venv --no-index -f wheels -r requirements.txt")
    assert (app_project.site_packages / "_virtualenv.py").is_file()
    assert app_project.verify_venv("2 of 2", options="--quick") == {}


@pytest.mark.heavy
@pytest.mark.parametrize(("lock", "backend", "layout", "install"), [
    ("poetry.lock", "poetry-core", ".", "POETRY_VIRTUALENVS_IN_PROJECT=1 poetry install"),
    ("pdm.lock", "pdm-backend", "src", "pdm venv create $UV_PYTHON; pdm install"),
    ("Pipfile.lock", "flit_core", ".", "PIPENV_VENV_IN_PROJECT=1 pipenv install --python $UV_PYTHON -e ."),
], ids=["poetry", "pdm", "pipenv"])
def test_verify_checks_poetry_pdm_or_pipenv_environment_against_lock_file(app_project, lock, backend, layout, install):
    app_project.write_package_source(backend, layout=layout)
    app_project.run(install)
    app_project.assert_verify_detects_drift_from_lock_file(lock)


@IN_A_PATH_WITH_SPACES
def test_verify_detects_added_or_modified_files_in_virtual_environment(app_project):
    app_project.run("uv venv --seed; uv pip install --python .venv " + " ".join(PINS))
    app_project.append_to_file(app_project.venv / "share/notes.txt", "")
    app_project.verify_venv("lock file (none found)", "outside sys.path (share/notes.txt)")
    (app_project.venv / "lib64").unlink()
    stray_files = [
        "bin/re.py", "bin/json/__init__.py", "bin/activate.py", "bin/pyvenv.cfg", "bin/python._pth", "bin/git", "lib/libc.so.6",
        f"lib64/{PYTHON_NAME}/site-packages/a.pth", f"local/lib/{PYTHON_NAME}/dist-packages/a.pth", f"lib/{PYTHON_NAME}/dist-packages/a.pth",
    ]
    for path in stray_files:
        app_project.append_to_file(app_project.venv / path, INJECTED_CODE)
    os.mkfifo(app_project.site_packages / "pipe.pth")
    (app_project.venv / "bin/python3").unlink()
    app_project.append_to_file(app_project.venv / "bin/python3", "#!/bin/sh\necho marker\n")
    replace_first_regex_match_in_file(app_project.venv / "bin/tabulate", "import sys\n", "import sys\nprint('launcher')\n")
    # Point each script's shebang at the base Python. The binary is the same, but the script would now run outside the virtual environment.
    for script in ("jp.py", "pip"):
        replace_first_regex_match_in_file(
            app_project.venv / "bin" / script, "(?s)#!(/bin/sh.*?' '''|.*?)\n", f"#!{(app_project.venv / 'bin/python').resolve()}\n"
        )
    bytecode_files = []
    stray_files.append("bin/sets.py")
    app_project.append_to_file(app_project.venv / stray_files[-1], "print(1 in {1, 2})\n")
    for module, old_type, new_type in (("jmespath/lexer.py", tuple, list), (SITE_TO_VENV + stray_files[-1], frozenset, set)):
        code = convert_type_of_bytecode_constants(compile((app_project.site_packages / module).read_bytes(), module, "exec"), old_type, new_type)
        bytecode_files.append(importlib.util.cache_from_source(module))
        (app_project.site_packages / bytecode_files[-1]).parent.mkdir(exist_ok=True)
        (app_project.site_packages / bytecode_files[-1]).write_bytes(importlib.util.MAGIC_NUMBER + b"\1" + bytes(11) + marshal.dumps(code))
    paths_by_rule = {"launcher": ["bin/tabulate", "bin/pip"], "changed": ["bin/jp.py"], "python": ["bin/python3"], "stray": stray_files}
    paths_by_rule = {rule: [SITE_TO_VENV + path for path in paths] for rule, paths in paths_by_rule.items()}
    app_project.assert_verify_reports_exactly_these_files(
        paths_by_rule | {"bytecode": bytecode_files, "stray": [*paths_by_rule["stray"], "pipe.pth"]}, "print('launcher')"
    )


def convert_type_of_bytecode_constants(value, old_type, new_type):
    """Returns a copy of a code object in which every constant of `old_type` is converted to `new_type`."""
    if hasattr(value, "co_consts"):
        return value.replace(co_consts=tuple(convert_type_of_bytecode_constants(constant, old_type, new_type) for constant in value.co_consts))
    return new_type(value) if isinstance(value, old_type) else value


def test_verify_detects_stray_file_in_directory_that_wheel_adds_to_sys_path(app_project):
    app_project.write_package_source("hatchling", extra_settings='[tool.hatch.build.force-include]\n"more.pth" = "more.pth"\n')
    app_project.append_to_file("more.pth", f"{SITE_TO_VENV}plugins\n{app_project}/app\n")
    app_project.run("uv sync --no-install-project; uv build --wheel -o wheels; uv pip install --python .venv wheels/app*")
    app_project.verify_venv("3 of 3", "what wheels add to sys.path")
    app_project.append_to_file(app_project.venv / "plugins/sitecustomize.py", INJECTED_CODE)
    assert app_project.verify_venv(code=1) == {SITE_TO_VENV + "plugins/sitecustomize.py": "installed-stray"}


def test_verify_rejects_tampered_pyvenv_cfg_or_python_symlink(app_project):
    app_project.run("uv venv; uv pip install --python .venv " + PINS[0])
    config = app_project.venv / "pyvenv.cfg"
    original_config = config.read_text()
    replace_first_regex_match_in_file(config, "include-system-site-packages = false\n", "")
    app_project.verify_venv("set `include-system-site-packages = false`", code=1, options="--quick")
    config.write_text("HOME = /other\n" + original_config)
    app_project.verify_venv("a duplicate key", code=1)
    # asaman accepts a pyvenv.cfg whose `home` directory contains a symlink to the real Python. But Python searches `home`/../lib
    # for its standard library, so verification must fail after the test adds an os.py there.
    app_project.run("mkdir -p other/bin; ln -s $UV_PYTHON other/bin/python3")
    config.write_text(re.sub("home = .*", f"home = {app_project}/wheels/../other/bin", original_config))
    app_project.verify_venv()
    app_project.append_to_file(f"other/lib/{PYTHON_NAME}/os.py", INJECTED_CODE)
    app_project.verify_venv("sets `home` to an unknown Python", code=1)
    # Point bin/python at the real Python through a path that contains a symlink followed by "..". Python removes ".." without
    # resolving the symlink, and so mistakes .venv/share for its installation directory. Verification must fail.
    config.write_text(original_config)
    real_python = (app_project.venv / "bin/python").resolve()
    app_project.run(
        f"mkdir .venv/share; ln -s {real_python.parent} .venv/share/way; ln -sf ../share/way/../bin/{real_python.name} .venv/bin/python"
    )
    assert app_project.verify_venv(code=1)[SITE_TO_VENV + "bin/python"] == "installed-python"
