"""Provides the sync tests with sample releases that record their origin, and with a project for each package manager."""

import json
import re

from builds.applications import BACKEND, POETRY_SOURCE_TOML
from harness import locktools
from harness.packages import IN_TREE_BACKEND, format_metadata, make_sdist, make_wheel

# Maps each sample release to its dependency. `large` has so many files that a test can kill asaman while it installs them.
DEPENDENCIES = {"web-1": "base", "web-2": "", "lint-1": "base", "lint-2": "extra", "large-1": "", "large-2": "base", "base-1": "", "extra-1": ""}
LOCK_FILES = {"uv": "uv.lock", "poetry": "poetry.lock", "pdm": "pdm.lock", "pipenv": "Pipfile.lock", "pip": "requirements.txt"}
LIST_INSTALLED_SCRIPT = """
import importlib.metadata, json, sys
found = {one.name: one.version for one in importlib.metadata.distributions() if one.name not in ("pip", "setuptools", "wheel", "packaging")}
print("\\nINSTALLED", json.dumps([sys.prefix, {f"{name}-{found[name]}": getattr(__import__(name), "ORIGIN", "ours") for name in found}]))
"""


def make_release(name, version, requirement):
    """Returns a wheel whose ORIGIN is "published", and an sdist that builds a wheel whose ORIGIN is "ours"."""
    extra_metadata = f"Requires-Dist: {requirement}\n" if requirement else ""
    filler_files = {f"{name}/v{version}/part{number}.py": "" for number in range(400 if name == "large" else 1)}
    published, built = (
        make_wheel(name, version, {f"{name}/__init__.py": f"ORIGIN = '{origin}'\n"} | filler_files, extra_metadata)
        for origin in ("published", "ours")
    )
    ((file, content),) = built.items()
    backend = f"import shutil\ndef build_wheel(folder, *_, **__):\n    shutil.copy('built', folder + '/{file}')\n    return '{file}'\n"
    files = {"PKG-INFO": format_metadata(name, version, extra_metadata), "pyproject.toml": IN_TREE_BACKEND, "backend.py": backend, "built": content}
    return published | make_sdist(name, version, files)


def set_up_project(shared, project, index, tool, sync_settings=""):
    """Publishes the sample releases, puts the package managers on PATH, and writes the project's files.

    The settings turn off hermetic builds, so that asaman downloads no Python.
    """
    index.html = True
    for name, requirement in DEPENDENCIES.items():
        index.publish(make_release(*name.split("-"), requirement))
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


def inspect_environment(app, python=".venv/bin/python"):
    """Returns the directory of a virtual environment, and the ORIGIN of each release that is installed in it."""
    return json.loads(app.run(f"{python} -", input=LIST_INSTALLED_SCRIPT).partition("\nINSTALLED")[2].splitlines()[0])


def installed_origins(app, python=".venv/bin/python"):
    """Maps each installed release, such as "web-1", to "published" (a wheel from the index) or "ours" (built from source)."""
    return inspect_environment(app, python)[1]


def built_from_source(*releases):
    """Returns the expected result of `installed_origins` when all of these releases were built from source."""
    return dict.fromkeys(releases, "ours")


def suggested_commands(output):
    """Returns the commands that asaman's hints suggest in `output`, joined into one shell line."""
    return "; ".join(re.findall(r"^hint: (?:first|to) .*:\n  (.*)", output, re.M))
