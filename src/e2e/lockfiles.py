#!/usr/bin/env python3
"""Real tools lock and install projects from an index on loopback. asaman must select exactly what they install.

Usage: lockfiles.py [PROJECT]...
"""

import functools
import hashlib
import http.server
import re
import sys
import tempfile
import threading
import zipfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from locktools import Tools, pins

RELEASES = {
    "web-1": ["core", "win; sys_platform == 'win32'", "posix; os_name == 'posix'", "tls; extra == 'secure'", "docs; extra == 'more'"],
    "win-1": ["winlib"],
    "lint-1": ["web[more]"],
    "speed-1": ["simd"],
    **{name: [] for name in ("core-1", "core-2", "core-3", "winlib-1", "posix-1", "tls-1", "docs-1", "simd-1")},
}
FORKED = '''"web[secure]", "core<2; sys_platform != 'win32'", "core>=2; sys_platform == 'win32'"'''
GROUPS = '[project.optional-dependencies]\nfast = ["speed"]\n[dependency-groups]\ndev = ["lint"]\n'
WORKSPACE = '[tool.uv.workspace]\nmembers = ["libs/*"]\n'
POETRY = '[tool.poetry]\npackage-mode = false\n[[tool.poetry.source]]\nname = "local"\nurl = "INDEX"\n'
POETRY_1 = """[tool.poetry.dependencies]
python = "^3.9"
web = {version = "^1", extras = ["secure"]}
core = [{version = "~1", python = ">=3.10"}, {version = "^2", python = "3.9"}]
speed = {version = "*", optional = true}
winlib = {version = "*", platform = "win32"}
[tool.poetry.extras]
fast = ["speed"]
[tool.poetry.group.dev.dependencies]
lint = "*"
"""
PIPFILE = """[[source]]
name = "local"
url = "INDEX"
verify_ssl = false
[packages]
web = {version = "*", extras = ["secure"]}
winlib = {version = "*", markers = "sys_platform == 'win32'"}
[dev-packages]
lint = "*"
"""
CONFLICTS = """[project.optional-dependencies]
old = ["core==1", "web[secure]"]
new = ["core==2"]
[dependency-groups]
dev = ["core==3", "lint"]
legacy = ["app[old]"]
empty = []
[tool.uv]
conflicts = [[{extra = "old"}, {extra = "new"}, {group = "dev"}], [{group = "legacy"}, {extra = "new"}, {group = "dev"}]]
"""


def project(name, dependencies):
    return f'[project]\nname = "{name}"\nversion = "1"\nrequires-python = ">=3.9"\ndependencies = [{dependencies}]\n'


def uv(root, choices, **members):
    files = {"pyproject.toml": root, **{f"libs/{name}/pyproject.toml": text for name, text in members.items()}}
    sync = "uv sync --frozen --all-packages --no-default-groups --no-install-workspace "
    return files, "uv lock", "uv.lock", {choice: sync + choice for choice in ["", *choices]}


def poetry(tool, text):
    return {"pyproject.toml": text}, f"{tool} lock", "poetry.lock", {"": f"{tool} install --only main", BOTH: f"{tool} install -E fast"}


def pdm(options):
    text = project("app", '"web[secure]"') + GROUPS + "[tool.pdm]\ndistribution = false\n"
    return {"pyproject.toml": text}, "pdm lock -G :all " + options, "pdm.lock", {"": "pdm sync --prod", BOTH: "pdm sync -G fast"}


BOTH = "--group dev --extra fast"
APP = project("app", FORKED) + GROUPS
# The files, the command that locks, the lock, and the command that installs for each choice.
PROJECTS = {
    "pipenv": ({"Pipfile": PIPFILE}, "pipenv lock", "Pipfile.lock", {"": "pipenv sync", "--group dev": "pipenv sync --dev"}),
    "poetry-1": poetry("poetry1", POETRY + POETRY_1),
    "poetry-2": poetry("poetry", APP + POETRY),
    "pdm": pdm(""),
    "pdm-without-markers": pdm("-S no_inherit_metadata"),
    "pip": ({}, "pip lock web[secure]", "pylock.toml", {"": "pip --python .venv install -r pylock.toml"}),
    "uv": uv(APP, ["--group dev", "--extra fast"]),
    "uv-conflicts": uv(project("app", '"web"') + CONFLICTS, ["--extra old", "--extra new", "--group dev", "--group legacy", "--group empty"]),
    "uv-workspace": uv(project("root", '"simd"') + WORKSPACE, [BOTH], app=APP),
    "uv-rootless": uv(WORKSPACE + '[dependency-groups]\ndev = ["core", "web[more]"]\n', [BOTH], app=APP, b=project("b", '"simd"')),
    "uv-one-member": uv(WORKSPACE, [BOTH], app=APP),
    "uv-only-groups": uv(WORKSPACE + f"[dependency-groups]\ndev = [{FORKED}]\n", ["--group dev"]),
    "uv-empty": uv(WORKSPACE, []),
    "uv-export": ({"pyproject.toml": APP}, "uv export -o pylock.toml", "pylock.toml", {"": "uv pip sync -p .venv pylock.toml"}),
}


class Handler(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


def serve(folder):
    for release, needs in RELEASES.items():
        name, version = release.split("-")
        path = folder / name / f"{release}-py3-none-any.whl"
        path.parent.mkdir(parents=True, exist_ok=True)
        head = f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\nProvides-Extra: secure\nProvides-Extra: more\n"
        with zipfile.ZipFile(path, "w") as wheel:
            wheel.writestr(f"{release}.dist-info/METADATA", head + "".join(f"Requires-Dist: {need}\n" for need in needs))
            wheel.writestr(f"{release}.dist-info/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")
            wheel.writestr(f"{release}.dist-info/RECORD", "".join(f"{release}.dist-info/{file},,\n" for file in ("METADATA", "WHEEL", "RECORD")))
        with path.with_name("index.html").open("a") as page:
            page.write(f'<a href="{path.name}#sha256={hashlib.sha256(path.read_bytes()).hexdigest()}">{path.name}</a>\n')
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(Handler, directory=folder.parent))
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return f"http://127.0.0.1:{server.server_port}/simple"


def install(tools, url, folder):
    files, locking, lock, choices = PROJECTS[folder.name]
    folder.mkdir()
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text.replace("INDEX", url))
    tools.run(folder, "uv venv --no-project")
    tools.run(folder, locking)
    cases = []
    for choice, command in choices.items():
        tools.run(folder, command)
        installed = pins(info.stem.split("-") for info in folder.glob(".venv/lib/*/site-packages/*.dist-info"))
        query = tools.query(folder / lock, re.findall(r"--group (\w+)", choice), re.findall(r"--extra (\w+)", choice))
        cases.append((f"{folder.name} {choice}".strip(), query, installed))
    union = set().union(*(installed for _, _, installed in cases))
    return [*cases, (f"{folder.name} --all-groups --all-extras", tools.query(folder / lock, everything=True), union)]


def main(scratch):
    tools, url, cases = Tools(scratch), serve(scratch / "simple"), []
    tools.environment.update(dict.fromkeys(["UV_DEFAULT_INDEX", "PIP_INDEX_URL", "PDM_PYPI_URL", "PIPENV_PYPI_MIRROR"], url))
    with ThreadPoolExecutor(3) as pool:
        for job in [pool.submit(install, tools, url, scratch / name) for name in sys.argv[1:] or PROJECTS]:
            try:
                cases += job.result()
            except RuntimeError as error:
                print(f"not ok lockfiles: {error}")
    for (name, _, installed), answer in zip(cases, tools.select(query for _, query, _ in cases), strict=True):
        if sorted(answer["packages"]) == sorted(installed):
            print(f"ok lockfiles: {name}: {len(installed)} packages")
        else:
            print(f"not ok lockfiles: {name}: installed {sorted(installed)}, selected {answer['packages']}")


with tempfile.TemporaryDirectory(prefix="asaman-lockfiles-") as temporary:
    main(Path(temporary))
