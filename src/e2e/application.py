#!/usr/bin/env python3
"""From the lock of a real tool to an installed and checked environment, with an index on loopback.

Usage: application.py [TEST]...
"""

import functools
import hashlib
import http.server
import json
import os
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
import threading
import traceback
import zipfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import team
from locktools import CHECKOUT, Tools

# A build backend whose wheel says how it was built. The tests also make the published wheels with it.
BACKEND = '''
import base64, hashlib, importlib.metadata, os, re, subprocess, tarfile, zipfile

def wheel(folder, name, version, files, requires=()):
    info = f"{name}-{version}.dist-info"
    files[info + "/METADATA"] = f"Metadata-Version: 2.1\\nName: {name}\\nVersion: {version}\\n" + "".join(f"Requires-Dist: {r}\\n" for r in requires)
    files[info + "/WHEEL"] = "Wheel-Version: 1.0\\nGenerator: own\\nRoot-Is-Purelib: true\\nTag: py3-none-any\\n"
    sums = {path: base64.urlsafe_b64encode(hashlib.sha256(text.encode()).digest()).rstrip(b"=").decode() for path, text in files.items()}
    files[info + "/RECORD"] = "".join(f"{path},sha256={sums[path]},{len(files[path])}\\n" for path in sums) + info + "/RECORD,,\\n"
    with zipfile.ZipFile(f"{folder}/{name}-{version}-py3-none-any.whl", "w") as archive:
        for path, text in files.items():
            archive.writestr(path, text)
    return os.path.basename(archive.filename)

def release():
    stated = dict(re.findall(r'(name|version) = "(.*)"', open("pyproject.toml").read()))
    return stated["name"], stated.get("version") or subprocess.check_output(["git", "describe", "--tags", "--dirty"], text=True).strip("v\\n")

def build_wheel(folder, config_settings=None, metadata_directory=None):
    name, version = release()
    tools = sorted(f"{one.name} {one.version}" for one in importlib.metadata.distributions())
    tracked = subprocess.check_output(["git", "ls-files", "--recurse-submodules"], text=True).split() if name == "cloned" else []
    version += os.environ.get("LABEL", "")
    seen = tools, os.environ.get("MODE"), sorted((config_settings or {}).items()), tracked
    files = {name + ".py": f"ORIGIN = 'ours'\\nSEEN = {seen}\\n", f"{name}-{version}.data/scripts/{name}": "#!python\\npass\\n"}
    return wheel(folder, name, version, files)

def build_editable(folder, config_settings=None, metadata_directory=None):
    return wheel(folder, *release(), {"own.pth": os.getcwd()})

def build_sdist(folder, config_settings=None):
    name, version = release()
    open("PKG-INFO", "w").write(f"Metadata-Version: 2.2\\nName: {name}\\nVersion: {version}\\n")
    with tarfile.open(f"{folder}/{name}-{version}.tar.gz", "w:gz") as archive:
        for file in ("pyproject.toml", "PKG-INFO", "backend.py"):
            archive.add(file, f"{name}-{version}/{file}")
    return os.path.basename(archive.name)
'''
COMMIT = "git init -q && git add -A && git -c user.name=demo -c user.email=demo@example.org commit -qm demo"
POETRY = '[[tool.poetry.source]]\nname = "local"\nurl = "INDEX"\n'
PDM = "[tool.pdm]\ndistribution = false\n"
SETTINGS = """[tool.uv]
build-constraint-dependencies = ["tool<2"]
extra-build-dependencies = { web = [{ requirement = "helper", match-runtime = true }] }
extra-build-variables = { web = { MODE = "small" } }
config-settings = { both = "all", one = "1" }
config-settings-package = { web = { both = "own" } }
no-binary-package = ["web"]
"""


def source(folder, name, requires=(), version='version = "1"', more=""):
    folder.mkdir(parents=True)
    (folder / "backend.py").write_text(BACKEND)
    (folder / "pyproject.toml").write_text(
        f'[build-system]\nrequires = {list(requires)}\nbuild-backend = "backend"\nbackend-path = ["."]\n[project]\nname = "{name}"\n{version}\n{more}'
    )
    return folder


class Handler(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


def serve(root):
    backend = {}
    exec(BACKEND, backend)
    for release in "web-1 lint-1 closed-1 tool-1 tool-2 helper-1 helper-2 member-9 cloned-9 wrapper-1".split():
        name, version = release.split("-")
        (root / name).mkdir(parents=True, exist_ok=True)
        files = {name + ".py": "ORIGIN = 'published'\n"} | ({"web_old.py": ""} if name == "web" else {})
        backend["wheel"](root / name, name, version, files, ["member"] if name == "wrapper" else [])
    for name, requires in {"web": ["tool"], "lint": [], "helper": [], "user": ["cloned"]}.items():
        (root / name).mkdir(exist_ok=True)
        folder = source(root.parent / "sources" / name, name, requires)
        (folder / "PKG-INFO").write_text(f"Metadata-Version: 2.2\nName: {name}\nVersion: 1\n")
        with tarfile.open(root / name / f"{name}-1.tar.gz", "w:gz") as archive:
            archive.add(folder, f"{name}-1")
    for folder in root.iterdir():
        links = [f'<a href="{file.name}#sha256={hashlib.sha256(file.read_bytes()).hexdigest()}">{file.name}</a>' for file in folder.iterdir()]
        (folder / "index.html").write_text("<!DOCTYPE html>" + "\n".join(links))
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(Handler, directory=root.parent))
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return f"http://127.0.0.1:{server.server_port}/{root.name}"


class Project:
    def __init__(self, folder, environment):
        self.folder, self.environment = folder, dict(environment)
        folder.mkdir()

    def declare(self, dependencies, more=""):
        text = f'[project]\nname = "app"\nversion = "1"\nrequires-python = ">=3.10"\ndependencies = {dependencies}\n{more}'
        (self.folder / "pyproject.toml").write_text(text.replace("INDEX", self.environment["PIP_INDEX_URL"]))

    def run(self, commands, *expected, code=0):
        words = ["sh", "-ec", "exec 2>&1\n" + commands]
        ended = subprocess.run(words, cwd=self.folder, env=self.environment, input="", capture_output=True, text=True)
        missing = [text for text in expected if text not in ended.stdout]
        assert ended.returncode == code and not missing, f"{commands}: {ended.returncode}, {missing}\n{ended.stdout}"
        return ended.stdout

    def module(self, pattern):
        (wheel,) = self.folder.glob(pattern)
        with zipfile.ZipFile(wheel) as archive:
            return archive.read(wheel.name.split("-")[0] + ".py").decode()

    def activate(self):
        self.environment |= {"VIRTUAL_ENV": str(self.folder / ".venv"), "PATH": f"{self.folder}/.venv/bin:{self.environment['PATH']}"}

    def replace_published(self, lock, usual):
        """The printed commands replace the published wheels, and the tool's usual command keeps ours."""
        before = (self.folder / lock).read_bytes()
        printed = self.run(f"asaman build {lock} --only-binary closed", "closed 1 is the published wheel", "lacks 1 file")
        check = printed.partition("To check the environment: ")[2]
        self.run(check, "the published wheel is installed, not the one in wheels", code=1)
        self.run(install_commands(printed), "not built from source: closed 1")
        self.run(f"{usual} python -c 'import web; print(web.ORIGIN)'", "ours")
        self.run(check, "2 of 2 installed packages", "not built by asaman: closed 1")
        assert (self.folder / lock).read_bytes() == before


def install_commands(printed):
    return "\n".join(re.findall(r"(?m)^  (.*)", printed.partition("To install")[2]))


def uv_keeps_our_wheels(app):
    app.declare(["web", "closed"])
    app.run("uv sync")
    app.run("asaman build", "--only-binary closed", "web-1-py3-none-any.whl", code=1)
    app.replace_published("uv.lock", "uv run")
    app.run("asaman evidence wheels", code=1)
    with zipfile.ZipFile(app.folder / "evidence.zip") as archive:
        assert [one["name"] for one in json.loads(archive.read("bom.cdx.json"))["components"] if "asaman:origin" in str(one)] == ["closed"]
    assert "after installation" not in app.run("asaman verify --quick .venv -v", "add --wheels DIR", code=1)
    app.run("sed -i '1c#!/other/python' .venv/bin/web; asaman verify .venv --wheels wheels", "bin/web", code=1)
    app.run("cp -r wheels swapped; rm swapped/web*.json; cp wheels/web*.json swapped/$(cd wheels; ls closed*).build.json")
    app.run("asaman-generate -w swapped -s closed", "has neither a build record nor a hash", code=1)
    app.run("asaman-generate --check; rm -r wheels; asaman-generate --check", "hashes not checked")


def poetry_keeps_our_wheels(app):
    app.declare(["web", "closed"], POETRY)
    app.run("touch app.py; python3 -m venv .venv; poetry install")
    app.run("cd .venv/lib/*/site-packages; touch pip-1.virtualenv")  # as in an environment that Poetry makes
    app.replace_published("poetry.lock", "poetry install; poetry run")


def pdm_keeps_our_wheels(app):
    app.declare(["web", "closed"], PDM)
    app.run("uv venv --no-project; pdm install")
    app.replace_published("pdm.lock", "pdm sync; pdm run")


def pip_keeps_our_wheels(app):
    app.run("printf 'web\\nclosed\\n' | uv pip compile - --generate-hashes -o requirements.txt; python3 -m venv .venv")
    app.activate()
    app.run("pip install -r requirements.txt")
    app.replace_published("requirements.txt", "pip install -r requirements.txt;")
    dockerfile = (CHECKOUT / "docs/application.md").read_text().partition("```dockerfile")[2].partition("```")[0]
    app.run("\n".join(re.findall(r"(?m)^RUN (.*)", dockerfile)).replace("/opt/venv", "image"))
    app.run("asaman verify image --wheels wheels", "2 of 2")
    app.run("echo '# marker' >> $(ls image/lib/*/site-packages/pip/__init__.py); asaman verify image --wheels wheels", "pip", code=1)


def uvs_settings_give_uvs_build(app):
    app.declare(["web", "helper==1"], SETTINGS)
    app.run("uv sync")
    by_uv = next(app.folder.glob(".venv/lib/*/site-packages/web.py")).read_text()
    app.run(install_commands(app.run("asaman lock; asaman build")))
    assert app.module("wheels/web*.whl") == by_uv and "['helper 1', 'tool 1'], 'small'" in by_uv, by_uv
    assert "Installed" not in app.run("uv sync")
    app.run("asaman verify wheels --require match")
    app.declare(["web", "helper==1"])
    app.run("asaman verify wheels", "extra settings", code=1)


def groups_are_built_on_request(app):
    app.declare(["helper==1"], '[project.optional-dependencies]\nmore = ["web"]\n[dependency-groups]\ndev = ["lint"]\n')
    app.run("uv lock; asaman lock --all-groups --all-extras", "3 packages")
    app.run("asaman build", "1 package in groups (dev), and uv sync installs dev", "in extras (web 1)")
    app.run(install_commands(app.run("asaman bundle --group dev; asaman build --group dev --bundle bundle.tar")), "+ lint==1")
    app.run("mkdir below; git init; cd below; asaman verify ../wheels", "inputs of 2 wheels: from your lock ../uv.lock.build.toml")
    app.run("asaman stress uv.lock --extra more --vary nothing", "web", "in groups (dev)")


def git_gives_its_locked_commit(app):
    repository = source(app.folder / "repository/sub", "cloned", version='dynamic = ["version"]').parent
    server = app.environment["PIP_INDEX_URL"]
    address = server + "/repository"
    app.environment |= {"GIT_CONFIG_GLOBAL": str(app.folder / "git.conf"), "POETRY_SYSTEM_GIT_CLIENT": "true"}
    app.run(f"git config --global url.{app.folder.as_uri()}.insteadOf {server}; git config --global protocol.file.allow always")
    app.run(f"mkdir data; cd data; touch table; {COMMIT}; cd ../repository; git init; git submodule add {server}/data sub/data")
    commit = app.run(f"cd repository; {COMMIT}; git tag v3; git rev-parse HEAD").strip()
    app.run(f"cd repository; touch sub/later; {COMMIT}")
    line = f"cloned @ git+{address}@{commit}#subdirectory=sub"
    app.declare([line, "user"], POETRY + PDM)
    (app.folder / "requirements.txt").write_text(line)
    app.run("uv venv --no-project; uv export -o pylock.toml; poetry lock; pdm lock")
    for lock in ("uv.lock", "pylock.toml", "poetry.lock", "pdm.lock", "requirements.txt"):
        app.run(f"asaman build {lock} -o of-{lock}; cmp of-uv.lock/cloned-3-*.whl of-{lock}/cloned-3-*.whl")
    assert "['backend.py', 'data/table', 'pyproject.toml']" in app.module("of-uv.lock/cloned*.whl")
    assert "cloned 3" in app.module("of-uv.lock/user*.whl")
    app.run("asaman lock; asaman bundle --cache-dir second")
    app.run("asaman verify of-uv.lock --cache-dir second", "inputs of 2 wheels: from your lock")
    app.run("asaman sync -o of-uv.lock", " + cloned==3")
    assert "cloned" not in app.run("uv sync; poetry install --no-root")
    app.run("uv venv --clear")
    shutil.rmtree(repository)
    app.run(install_commands(app.run("asaman build --bundle bundle.tar --cache-dir third", "--no-sync")), "+ cloned==3")


def a_member_never_comes_from_the_index(app):
    (app.folder / "pyproject.toml").write_text('[tool.uv.workspace]\nmembers = ["libs/**"]\n[tool.uv]\nbuild-constraint-dependencies = ["tool<2"]\n')
    source(app.folder / "outer", "outer", ["cloned<9"], more='[tool.uv.sources]\ncloned = { path = "../inner" }\n')
    source(app.folder / "inner", "cloned")
    source(app.folder / "libs/deep/member", "member", ["outer"], more='[tool.uv.sources]\nouter = { path = "../../../outer" }\n')
    source(app.folder / "libs/direct", "direct", ["member", "tool"], more="[tool.uv.sources]\nmember = { workspace = true }\n")
    source(app.folder / "libs/indirect", "indirect", ["wrapper"])
    source(app.folder / "libs/unpinned", "unpinned", ["lint"], more='[tool.uv.sources]\nlint = { git = "file:///nowhere" }\n')
    app.run(f"{COMMIT}; asaman lock libs/direct; asaman build libs/direct --release -o dist; asaman build libs/indirect")
    assert "['member 1', 'tool 1']" in app.module("dist/direct*.whl")
    assert "member 1" in app.module("wheels/indirect*.whl")
    app.run("cd libs/direct; asaman build . --keep-sources; asaman verify wheels", "from your lock pyproject.build.toml")
    app.run("cd libs/direct; sed -i s/ours/marker/ backend.py; asaman verify wheels --find-links wheels", "differs", code=1)
    app.run("asaman build libs/unpinned", "[tool.uv.sources] says that lint is not from an index", code=1)


def no_binary_counts_where_every_installer_obeys(app):
    app.run("echo --no-binary web > limits.txt")
    for options, code in {"--no-binary web": 0, "--only-binary web\n--no-binary :all:": 1, "-c limits.txt": 1}.items():
        (app.folder / "requirements.txt").write_text(options + "\nweb==1\n")
        app.run("asaman verify --quick", code=code)
    settings = '[tool.uv]\nno-binary-package = ["web"]\n'
    app.declare(["web"], settings)
    app.run(f"uv lock; {COMMIT}; asaman verify --quick", "your installer builds the sdist: web 1")
    app.declare(["web"], settings + 'compile-bytecode = "wrong"')
    app.run("asaman verify --quick", "unexplained", code=1)
    app.declare(["web"])
    app.run("asaman verify --quick --since HEAD", "unexplained", code=1)


TESTS = [
    *team.TESTS,
    git_gives_its_locked_commit, pip_keeps_our_wheels, uv_keeps_our_wheels, poetry_keeps_our_wheels, pdm_keeps_our_wheels,
    uvs_settings_give_uvs_build, groups_are_built_on_request, a_member_never_comes_from_the_index, no_binary_counts_where_every_installer_obeys,
]


def main(scratch):
    tools, url = Tools(scratch), serve(scratch / "simple")
    (scratch / "bin").mkdir()
    for name in ("uv", "poetry", "pdm", "pipenv"):
        (scratch / "bin" / name).symlink_to(tools.programs[name])
    environment = tools.environment | dict.fromkeys(["UV_DEFAULT_INDEX", "PIP_INDEX_URL", "PDM_PYPI_URL"], url)
    environment["PATH"] = f"{scratch}/bin:{CHECKOUT}:{os.environ['PATH']}"

    def attempt(test):
        try:
            test(Project(scratch / test.__name__, environment))
            return f"ok application: {test.__name__}"
        except AssertionError:
            return traceback.format_exc().replace("\n", "\n  | ") + f"\nnot ok application: {test.__name__}"

    with ThreadPoolExecutor(2) as pool:
        print(*pool.map(attempt, [test for test in TESTS if test.__name__ in (sys.argv[1:] or [test.__name__])]), sep="\n")


with tempfile.TemporaryDirectory(prefix="asaman-application-") as temporary:
    main(Path(temporary))
