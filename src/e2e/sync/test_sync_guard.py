"""Tests the guard, which keeps a synced environment from importing the wheels of other installers, and wheels that share a path."""

import sysconfig
from pathlib import Path

import pytest
from builds.applications import SITE_PACKAGES_GLOB
from harness.packages import IN_TREE_BACKEND, format_metadata, make_sdist, make_wheel
from sync.sample_projects import all_built_from_source, installed_package_origins, lock_dependencies, set_up_project_and_index

PYTHON = ".venv/bin/python"
HINT = "hint: to install your own wheels, run: asaman sync\n"
INSTALL_COMMANDS = {
    "uv": "uv sync",
    "pip": "$TOOLS/pip --python .venv/bin/python install -r requirements.txt",
    "poetry": "poetry install",
    "pdm": "pdm sync",
    "pipenv": "pipenv sync --dev",
}
NOTEBOOK = """
import multiprocessing.pool, os
def load(name):
    try:
        print(name, __import__(name).ORIGIN)
    except BaseException as error:
        print(name, type(error).__name__)
assert os.system("uv add -q extra==1") == 0
load("extra")
try:
    multiprocessing.pool.ThreadPool(1).apply_async(__import__, ["extra"]).get(60)
except RuntimeError as error:
    print("worker:", error)
assert os.system("asaman sync -q") == 0
load("extra")
"""


def make_release(name, version, files):
    """Returns a wheel with these files, and an sdist that builds the same wheel."""
    wheel = make_wheel(name, version, files)
    ((file, content),) = wheel.items()
    backend = f"import shutil\ndef build_wheel(folder, *_, **__):\n    shutil.copy('built', folder + '/{file}')\n    return '{file}'\n"
    source = {"PKG-INFO": format_metadata(name, version, ""), "pyproject.toml": IN_TREE_BACKEND, "backend.py": backend, "built": content}
    return wheel | make_sdist(name, version, source)


@pytest.fixture
def app(shared, project, index):
    return set_up_project_and_index(shared, project, index, "uv", "groups = []\n")


@pytest.mark.parametrize("tool", ["uv", "pip", *(pytest.param(tool, marks=pytest.mark.heavy) for tool in ("poetry", "pdm", "pipenv"))])
def test_guard_refuses_updated_and_added_packages_but_not_a_group_that_is_not_synced(shared, project, index, tool):
    app = set_up_project_and_index(shared, project, index, tool, "groups = []\n")
    app.env |= {"POETRY_VIRTUALENVS_IN_PROJECT": "true", "PIPENV_VENV_IN_PROJECT": "1"}
    lock_dependencies(app, tool, ["web==1"])
    app.run("asaman sync")
    lock_dependencies(app, tool, ["web==2", "large==2"], ["lint==2"])
    app.run(INSTALL_COMMANDS[tool] + f"; uv pip install --python {PYTHON} lint==2")

    origins = installed_package_origins(app)
    origins.pop("app-1", None)
    assert origins == {"web-2": "refused", "large-2": "refused", "base-1": "ours", "lint-2": "published", "extra-1": "published"}
    fallback = "try:\n    import web\nexcept Exception:\n    print('fallback')"
    assert app.run([PYTHON, "-c", fallback], code=1) == "error: web 2 in .venv was not installed by asaman\n" + HINT

    app.run(INSTALL_COMMANDS[tool] + "; asaman sync")
    assert installed_package_origins(app).items() >= all_built_from_source("web-2", "large-2", "base-1").items()


def test_guard_keeps_start_up_files_extension_modules_and_other_importers_from_running_a_refused_package(app, index):
    include = sysconfig.get_path("include")
    source = '#include <Python.h>\nstatic PyModuleDef m = {PyModuleDef_HEAD_INIT, "fast"};\n'
    source += 'PyMODINIT_FUNC PyInit_fast(void) { return PyModule_Create(&m); }'
    app.run(["gcc", "-shared", "-fPIC", "-I", include, "-xc", "-", "-o", "../fast.so"], input=source)
    marker = "import sys; print('marker')\n"
    files = {"a.pth": marker, "sitecustomize.py": marker, "space/hooks.py": marker, "fast.so": Path(app / "../fast.so").read_bytes()}
    index.publish(make_release("hooks", "1", {"space/hooks.py": ""}) | make_release("hooks", "2", files))
    index.publish(make_release("sibling", "1", {"space/sibling.py": "print('sibling')"}))
    lock_dependencies(app, "uv", ["hooks==1", "sibling"])
    app.run("asaman sync; uv add hooks==2")

    def run_python(source, code=0):
        """Returns the output without the error that Python prints for each start-up file that the guard refuses."""
        output = app.run([PYTHON, "-c", source], code=code)
        assert "marker" not in output.splitlines()
        return output.rpartition("asaman has not installed this package; run: asaman sync\n")[2]

    assert run_python("import space.sibling") == "sibling\n"
    path = app.find_one(f"{SITE_PACKAGES_GLOB}/space/hooks.py")
    for code in ("import fast", "import space.hooks", f"import runpy; runpy.run_path('{path}')"):
        assert run_python(code, code=1) == "error: hooks 2 in .venv was not installed by asaman\n" + HINT
    pool = "import multiprocessing; multiprocessing.get_context('fork').Pool(1).apply(__import__, ['fast'])"
    app.run([PYTHON, "-c", pool], HINT, code=1)
    app.write({"fast.py": "print('own module')"})
    assert run_python("import fast") == "own module\n"


def test_guard_holds_in_a_python_that_keeps_running(app):
    lock_dependencies(app, "uv", ["web==1"])
    app.run("asaman sync")
    app.run(f"{PYTHON} -u -  # It runs asaman.", "extra NotYourWheel\nworker: error: extra 1", "extra ours\n", input=NOTEBOOK)


def test_guard_lets_installers_run_and_refuses_despite_an_unreadable_lock(app, subtests):
    lock_dependencies(app, "uv", ["web==1"])
    app.run(f"asaman sync; uv pip install --python {PYTHON} --reinstall --no-deps base==1")
    app.write({"piptools/__init__.py": "import base\nprint(base.ORIGIN)\n", "piptools/__main__.py": ""})
    app.run(f"{PYTHON} -m piptools compile; {PYTHON} -c 'import piptools'", "published\npublished\n")
    for lock in ("[[package]]\nx = " + "[" * 100_000, "\0\0", "not a lock"):
        with subtests.test(lock[:20]):
            app.write({"uv.lock": lock})
            app.run(f"{PYTHON} -c 'import base'", HINT, code=1)


def test_guard_survives_a_move_is_known_to_verify_and_can_be_turned_off(app):
    lock_dependencies(app, "uv", ["web==1"])
    app.run(f"asaman sync; {PYTHON} -c 'import web, app'; asaman verify .venv --wheels wheels")
    app.run("uv sync --reinstall-package base --reinstall-package app; cp -a .venv ../copy")
    expected = {"app-1": "ours", "web-1": "ours", "base-1": "refused"}
    assert installed_package_origins(app) == installed_package_origins(app.at(".."), "copy/bin/python") == expected

    with app.find_one(f"{SITE_PACKAGES_GLOB}/_asaman_guard/locks.py").open("a") as file:
        file.write("print('marker')\n")
    app.run("asaman verify .venv --wheels wheels", "_asaman_guard/locks.py", code=1)
    app.run("asaman sync; asaman verify .venv --wheels wheels")

    app.run("echo 'guard = false' >> asaman.toml; asaman sync; uv sync --reinstall-package base")
    assert installed_package_origins(app)["base-1"] == "published"
    assert not list(app.path.glob(f"{SITE_PACKAGES_GLOB}/*asaman*"))


def test_guard_refuses_own_wheel_that_the_project_has_replaced(app):
    lock_dependencies(app, "uv", ["web==1"])
    app.run("asaman sync")
    lock_dependencies(app, "uv", ["web==2"])
    app.run("asaman sync --no-install")
    app.run(f"{PYTHON} -c 'import web'", "error: web 1 in .venv is not the wheel that your project lists\n" + HINT, code=1)
    app.run(f"{PYTHON} -c 'import base'")


def test_stopped_release_no_longer_imports_even_in_an_environment_that_had_no_guard(app):
    # The fake published wheel has a line that its sdist does not build.
    lock_dependencies(app, "uv", ["web==1"])
    app.run("uv sync")
    app.run("asaman sync --only-binary web", "stopped the sync", "already installed in .venv: web 1", code=1)
    assert installed_package_origins(app) == {"app-1": "ours", "web-1": "refused", "base-1": "published"}
    app.run(f"{PYTHON} -c 'import web'", "web 1 in .venv is a release that asaman has stopped", code=1)
    app.run("asaman sync --accept --reason read")
    assert installed_package_origins(app) == {"app-1": "ours", "web-1": "published", "base-1": "ours"}


def test_last_name_wins_a_shared_path_and_a_shared_module_stops_until_accepted(app, index):
    for name, version in [("alpha", "1"), ("alpha", "2"), ("omega", "1")]:
        index.publish(make_release(name, version, {f"{name}.py": "", "tests/__init__.py": f"# {name}", "same/__init__.py": "# same"}))
    index.publish(make_release("alpha", "3", {"alpha.py": "", "omega.py": "print('marker')"}))
    overwritten = "tests/__init__.py (from omega, not alpha)"
    for version in "12":
        lock_dependencies(app, "uv", [f"alpha=={version}", "omega"])
        assert "same/" not in app.run("asaman sync", overwritten)
        assert app.read(f"{SITE_PACKAGES_GLOB}/tests/__init__.py") == "# omega"
    app.run("asaman verify .venv --wheels wheels", overwritten)

    lock_dependencies(app, "uv", ["alpha==3", "omega"])
    app.run("asaman sync", "would overwrite modules of alpha 3", "omega.py", code=1)
    app.run("asaman sync --accept --reason known", "omega.py (from omega, not alpha)")
    assert app.run([PYTHON, "-c", "import omega"]) == ""
    # After a merge, or in a project of an older version, neither wheel is new.
    app.run("rm asaman-accepted.toml; asaman sync --locked")
    app.run("asaman sync", "would overwrite modules of alpha 3", code=1)
