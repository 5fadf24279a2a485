"""asaman selects from the locks of uv, pip, Poetry, PDM and Pipenv exactly what they install."""

import pytest
from harness import locktools
from harness.packages import make_wheel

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


def pyproject(name, dependencies):
    return f'[project]\nname = "{name}"\nversion = "1"\nrequires-python = ">=3.9"\ndependencies = [{dependencies}]\n'


def uv(root, choices, **members):
    files = {"pyproject.toml": root, **{f"libs/{name}/pyproject.toml": text for name, text in members.items()}}
    sync = "uv sync --frozen --all-packages --no-default-groups --no-install-workspace "
    return files, "uv lock", "uv.lock", {choice: sync + choice for choice in ["", *choices]}


def poetry(text):
    return {"pyproject.toml": text}, "poetry lock", "poetry.lock", {"": "poetry install --only main", BOTH: "poetry install -E fast"}


def pdm(options):
    text = pyproject("app", '"web[secure]"') + GROUPS + "[tool.pdm]\ndistribution = false\n"
    return {"pyproject.toml": text}, "pdm lock -G :all " + options, "pdm.lock", {"": "pdm sync --prod", BOTH: "pdm sync -G fast"}


PIP = '"$TOOLS/pip" --python .venv'
BOTH = "--group dev --extra fast"
APP = pyproject("app", FORKED) + GROUPS
# The files, the command that locks, the lock, and the command that installs for each choice.
PROJECTS = {
    "pipenv": ({"Pipfile": PIPFILE}, "pipenv lock", "Pipfile.lock", {"": "pipenv sync", "--group dev": "pipenv sync --dev"}),
    "poetry-1": poetry(POETRY + POETRY_1),
    "poetry-2": poetry(APP + POETRY),
    "pdm": pdm(""),
    "pdm-without-markers": pdm("-S no_inherit_metadata"),
    "pip": ({}, f"{PIP} lock 'web[secure]'", "pylock.toml", {"": f"{PIP} install -r pylock.toml"}),
    "uv": uv(APP, ["--group dev", "--extra fast"]),
    "uv-conflicts": uv(pyproject("app", '"web"') + CONFLICTS, ["--extra old", "--extra new", "--group dev", "--group legacy", "--group empty"]),
    "uv-workspace": uv(pyproject("root", '"simd"') + WORKSPACE, [BOTH], app=APP),
    "uv-rootless": uv(WORKSPACE + '[dependency-groups]\ndev = ["core", "web[more]"]\n', [BOTH], app=APP, b=pyproject("b", '"simd"')),
    "uv-one-member": uv(WORKSPACE, [BOTH], app=APP),
    "uv-only-groups": uv(WORKSPACE + f"[dependency-groups]\ndev = [{FORKED}]\n", ["--group dev"]),
    "uv-empty": uv(WORKSPACE, []),
    "uv-export": ({"pyproject.toml": APP}, "uv export -o pylock.toml", "pylock.toml", {"": "uv pip sync --python .venv pylock.toml"}),
}


@pytest.mark.parametrize("name", PROJECTS)
def test_asaman_selects_what_the_tool_installs(shared, project, index, name):
    files, locking, lock, choices = PROJECTS[name]
    index.html = True
    for release, needs in RELEASES.items():
        fields = "Provides-Extra: secure\nProvides-Extra: more\n" + "".join(f"Requires-Dist: {need}\n" for need in needs)
        index.publish(make_wheel(*release.split("-"), {}, fields))
    project.env = locktools.tool_environment(shared, project, index)
    if name == "poetry-1":
        project.env["PATH"] = f"{locktools.install_programs(shared, name, ['poetry==1.8.5'])}:{project.env['PATH']}"
    project.write({file: text.replace("INDEX", index.url) for file, text in files.items()}).run(f"uv venv --no-project; {locking}")

    installed = {}
    for choice, command in choices.items():
        project.run(command)
        installed[choice] = locktools.normalize_pins(info.stem.split("-") for info in project.path.glob(".venv/lib/*/site-packages/*.dist-info"))
    installed["--all"] = set().union(*installed.values())
    answers = locktools.select_from_locks(shared, project, [(project / lock, choice) for choice in installed])
    for choice, answer in zip(installed, answers, strict=True):
        assert sorted(answer["packages"]) == sorted(installed[choice]), choice
