"""What the tests of sync's environments share: releases that say where they come from, and a project for each tool."""

import json
import re

from builds.applications import BACKEND, POETRY
from harness import locktools
from harness.packages import IN_TREE_BACKEND, format_metadata, make_sdist, make_wheel

# Each release with what it needs. `large` has enough files for a kill to hit its installation.
DEPENDENCIES = {"web-1": "base", "web-2": "", "lint-1": "base", "lint-2": "extra", "large-1": "", "large-2": "base", "base-1": "", "extra-1": ""}
LOCK_FILES = {"uv": "uv.lock", "poetry": "poetry.lock", "pdm": "pdm.lock", "pipenv": "Pipfile.lock", "pip": "requirements.txt"}
LISTING = """
import importlib.metadata, json, sys
found = {one.name: one.version for one in importlib.metadata.distributions() if one.name not in ("pip", "setuptools", "wheel", "packaging")}
print("\\nINSTALLED", json.dumps([sys.prefix, {f"{name}-{found[name]}": getattr(__import__(name), "ORIGIN", "ours") for name in found}]))
"""


def make_release(name, version, needs):
    """A published wheel, and an sdist whose backend writes another."""
    more = f"Requires-Dist: {needs}\n" if needs else ""
    others = {f"{name}/v{version}/part{number}.py": "" for number in range(400 if name == "large" else 1)}
    published, ours = (make_wheel(name, version, {f"{name}/__init__.py": f"ORIGIN = '{who}'\n"} | others, more) for who in ("published", "ours"))
    ((file, content),) = ours.items()
    backend = f"import shutil\ndef build_wheel(folder, *_, **__):\n    shutil.copy('built', folder + '/{file}')\n    return '{file}'\n"
    files = {"PKG-INFO": format_metadata(name, version, more), "pyproject.toml": IN_TREE_BACKEND, "backend.py": backend, "built": content}
    return published | make_sdist(name, version, files)


def set_up_project(shared, project, index, tool, table=""):
    """Fills the index, and gives the project the tools. Its lock is not hermetic, so it downloads no Python."""
    index.html = True
    for name, needs in DEPENDENCIES.items():
        index.publish(make_release(*name.split("-"), needs))
    project.env = locktools.tool_environment(shared, project, index) | {"VIRTUALENV_NO_SEED": "1"}
    settings = f'[sync."{LOCK_FILES[tool]}"]\nhermetic = false\n{table}'
    return project.write({"asaman.toml": settings, "app.py": "", "backend.py": BACKEND, ".gitignore": ".venv\n.pdm-*\n__pycache__\n"})


def lock_dependencies(app, tool, main, dev=(), more=""):
    """Writes the dependencies, such as "web==1", and lets the tool lock them."""
    url = app.env["PIP_INDEX_URL"]
    if tool == "pipenv":
        main, dev = ("".join(one.replace("==", ' = "==') + '"\n' for one in group) for group in (main, dev))
        app.write({"Pipfile": f'[[source]]\nname = "local"\nurl = "{url}"\nverify_ssl = true\n[packages]\n{main}[dev-packages]\n{dev}'})
    else:
        project = f'[project]\nname = "app"\nversion = "1"\nrequires-python = ">=3.10"\ndependencies = {list(main)}\n{more}\n'
        groups = f"[dependency-groups]\ndev = {list(dev)}\n"
        app.write({"pyproject.toml": project + groups + IN_TREE_BACKEND + (POETRY.replace("INDEX", url) if tool == "poetry" else "")})
    app.run({"pdm": "pdm lock --dev", "pip": "uv pip compile pyproject.toml --generate-hashes -o requirements.txt"}.get(tool, f"{tool} lock"))


def inspect_environment(app, python=".venv/bin/python"):
    """The folder of an environment, and the origin of each release there."""
    return json.loads(app.run(f"{python} -", input=LISTING).partition("\nINSTALLED")[2].splitlines()[0])


def installed_origins(app, python=".venv/bin/python"):
    return inspect_environment(app, python)[1]


def built_from_source(*releases):
    return dict.fromkeys(releases, "ours")


def suggested_commands(output):
    """The commands that the hints in this output suggest."""
    return "; ".join(re.findall(r"^hint: (?:first|to) .*:\n  (.*)", output, re.M))
