"""Provides fake packages and sample projects for the `asaman sync` tests. Each package manager has one sample project."""

import json
import re

from builds.applications import BACKEND, POETRY_SOURCE_TOML
from harness import locktools
from harness.packages import IN_TREE_BACKEND, format_metadata, make_sdist, make_wheel

# Maps each fake package ("name-version") to the package that it depends on, if any.
# The package `large` has many files, so that a test has time to kill asaman during its installation.
DEPENDENCIES = {"web-1": "base", "web-2": "", "lint-1": "base", "lint-2": "extra", "large-1": "", "large-2": "base", "base-1": "", "extra-1": ""}
LOCK_FILES = {"uv": "uv.lock", "poetry": "poetry.lock", "pdm": "pdm.lock", "pipenv": "Pipfile.lock", "pip": "requirements.txt"}
LIST_INSTALLED_SCRIPT = """
import importlib.metadata, json, sys
def find_origin(name):
    try:
        return getattr(__import__(name), "ORIGIN", "ours")
    except BaseException as error:
        if "run: asaman sync" not in str(error):
            raise
        return "refused"
found = {one.name: one.version for one in importlib.metadata.distributions() if one.name not in ("pip", "setuptools", "wheel", "packaging")}
print("\\nINSTALLED", json.dumps([sys.prefix, {f"{name}-{found[name]}": find_origin(name) for name in found}]))
"""


def make_fake_wheel_and_sdist(name, version, requirement, extra_metadata=""):
    """Returns the wheel and the sdist of a fake package, as a dict from file name to content.

    The package defines the variable ORIGIN, which shows tests how the package was installed.
    ORIGIN is "published" in the returned wheel, and "ours" in a wheel built from the sdist.
    """
    extra_metadata += f"Requires-Dist: {requirement}\n" if requirement else ""
    filler_files = {f"{name}/v{version}/part{number}.py": "" for number in range(400 if name == "large" else 1)}
    published, built = (
        make_wheel(name, version, {f"{name}/__init__.py": f"ORIGIN = '{origin}'\n"} | filler_files, extra_metadata)
        for origin in ("published", "ours")
    )
    ((file, content),) = built.items()
    backend = f"import shutil\ndef build_wheel(folder, *_, **__):\n    shutil.copy('built', folder + '/{file}')\n    return '{file}'\n"
    files = {"PKG-INFO": format_metadata(name, version, extra_metadata), "pyproject.toml": IN_TREE_BACKEND, "backend.py": backend, "built": content}
    return published | make_sdist(name, version, files)


def set_up_project_and_index(shared, project, index, tool, sync_settings=""):
    """Publishes the fake packages on the mock index, puts the package managers on PATH, and writes the project's files.

    asaman.toml sets `hermetic = false`, so that asaman builds with the machine's Python instead of downloading one.
    """
    index.html = True
    for name, requirement in DEPENDENCIES.items():
        index.publish(make_fake_wheel_and_sdist(*name.split("-"), requirement))
    project.env = locktools.tool_environment(shared, project, index) | {"VIRTUALENV_NO_SEED": "1"}
    settings = f'[sync."{LOCK_FILES[tool]}"]\nhermetic = false\n{sync_settings}'
    return project.write({"asaman.toml": settings, "app.py": "", "backend.py": BACKEND, ".gitignore": ".venv\n.pdm-*\n__pycache__\n"})


def lock_dependencies(app, tool, main, dev=(), extra_toml=""):
    """Writes dependencies such as "web==1" to pyproject.toml or Pipfile, and locks them with the package manager `tool`."""
    url = app.env["PIP_INDEX_URL"]
    if tool == "pipenv":
        main, dev = ("".join(pin.replace("==", ' = "==') + '"\n' for pin in group) for group in (main, dev))
        app.write({"Pipfile": f'[[source]]\nname = "local"\nurl = "{url}"\nverify_ssl = true\n[packages]\n{main}[dev-packages]\n{dev}'})
    else:
        project_table = f'[project]\nname = "app"\nversion = "1"\nrequires-python = ">=3.10"\ndependencies = {list(main)}\n{extra_toml}\n'
        groups = f"[dependency-groups]\ndev = {list(dev)}\n"
        poetry_source = POETRY_SOURCE_TOML.replace("INDEX", url) if tool == "poetry" else ""
        app.write({"pyproject.toml": project_table + groups + IN_TREE_BACKEND + poetry_source})
    app.run({"pdm": "pdm lock --dev", "pip": "uv pip compile pyproject.toml --generate-hashes -o requirements.txt"}.get(tool, f"{tool} lock"))


def read_venv_path_and_packages(app, python=".venv/bin/python"):
    """Returns the path of the virtual environment that `python` runs in, and a dict of the fake packages installed there.

    The dict maps a package such as "web-1" to "published" (a wheel from the index), "ours" (built from source) or "refused" (by the guard).
    """
    return json.loads(app.run(f"{python} -", input=LIST_INSTALLED_SCRIPT).partition("\nINSTALLED")[2].splitlines()[0])


def installed_package_origins(app, python=".venv/bin/python"):
    """Maps each installed package, such as "web-1", to "published", "ours" or "refused"."""
    return read_venv_path_and_packages(app, python)[1]


def all_built_from_source(*releases):
    """Maps each given package, such as "web-1", to "ours", which is how the tests label a package that was built from source."""
    return dict.fromkeys(releases, "ours")


def extract_commands_from_hints(output):
    """Returns the commands that asaman's hints suggest in `output`, joined into one shell line."""
    return "; ".join(re.findall(r"^hint: (?:first|to) .*:\n  (.*)", output, re.M))
