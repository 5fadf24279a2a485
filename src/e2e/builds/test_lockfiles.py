"""Tests that asaman reads lock files the same way as uv, pip, Poetry, PDM and Pipenv."""

import pytest
from harness import locktools
from harness.packages import make_wheel

DEPENDENCIES_BY_PACKAGE_VERSION = {
    "web-1": ["core", "win; sys_platform == 'win32'", "posix; os_name == 'posix'", "tls; extra == 'secure'", "docs; extra == 'more'"],
    "win-1": ["winlib"],
    "lint-1": ["web[more]"],
    "speed-1": ["simd"],
    **{name: [] for name in ("core-1", "core-2", "core-3", "winlib-1", "posix-1", "tls-1", "docs-1", "simd-1")},
}
PER_PLATFORM_DEPENDENCIES = '''"web[secure]", "core<2; sys_platform != 'win32'", "core>=2; sys_platform == 'win32'"'''
EXTRAS_AND_GROUPS = '[project.optional-dependencies]\nfast = ["speed"]\n[dependency-groups]\ndev = ["lint"]\n'
UV_WORKSPACE = '[tool.uv.workspace]\nmembers = ["libs/*"]\n'
POETRY_SETTINGS = '[tool.poetry]\npackage-mode = false\n[[tool.poetry.source]]\nname = "local"\nurl = "INDEX"\n'
POETRY_1_DEPENDENCIES = """[tool.poetry.dependencies]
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
CONFLICTING_GROUPS = """[project.optional-dependencies]
old = ["core==1", "web[secure]"]
new = ["core==2"]
[dependency-groups]
dev = ["core==3", "lint"]
legacy = ["app[old]"]
empty = []
[tool.uv]
conflicts = [[{extra = "old"}, {extra = "new"}, {group = "dev"}], [{group = "legacy"}, {extra = "new"}, {group = "dev"}]]
"""


def format_pyproject_toml(name, dependencies):
    return f'[project]\nname = "{name}"\nversion = "1"\nrequires-python = ">=3.9"\ndependencies = [{dependencies}]\n'


def make_uv_lock_test_case(root_pyproject, selections, **members):
    files = {"pyproject.toml": root_pyproject, **{f"libs/{name}/pyproject.toml": text for name, text in members.items()}}
    sync = "uv sync --frozen --all-packages --no-default-groups --no-install-workspace "
    return files, "uv lock", "uv.lock", {selection: sync + selection for selection in ["", *selections]}


def make_poetry_lock_test_case(text):
    return {"pyproject.toml": text}, "poetry lock", "poetry.lock", {"": "poetry install --only main", GROUP_AND_EXTRA: "poetry install -E fast"}


def make_pdm_lock_test_case(options):
    text = format_pyproject_toml("app", '"web[secure]"') + EXTRAS_AND_GROUPS + "[tool.pdm]\ndistribution = false\n"
    return {"pyproject.toml": text}, "pdm lock -G :all " + options, "pdm.lock", {"": "pdm sync --prod", GROUP_AND_EXTRA: "pdm sync -G fast"}


PIP = '"$TOOLS/pip" --python .venv'
GROUP_AND_EXTRA = "--group dev --extra fast"
APP_PYPROJECT = format_pyproject_toml("app", PER_PLATFORM_DEPENDENCIES) + EXTRAS_AND_GROUPS
# Each test case is a tuple: (project files, command that writes the lock file, lock file name, install commands).
# The install commands map asaman's options, such as `--group dev`, to the package manager's equivalent, such as `pipenv sync --dev`.
LOCK_CASES = {
    "pipenv": ({"Pipfile": PIPFILE}, "pipenv lock", "Pipfile.lock", {"": "pipenv sync", "--group dev": "pipenv sync --dev"}),
    "poetry-1": make_poetry_lock_test_case(POETRY_SETTINGS + POETRY_1_DEPENDENCIES),
    "poetry-2": make_poetry_lock_test_case(APP_PYPROJECT + POETRY_SETTINGS),
    "pdm": make_pdm_lock_test_case(""),
    "pdm-without-markers": make_pdm_lock_test_case("-S no_inherit_metadata"),
    "pip": ({}, f"{PIP} lock 'web[secure]'", "pylock.toml", {"": f"{PIP} install -r pylock.toml"}),
    "uv": make_uv_lock_test_case(APP_PYPROJECT, ["--group dev", "--extra fast"]),
    "uv-conflicts": make_uv_lock_test_case(
        format_pyproject_toml("app", '"web"') + CONFLICTING_GROUPS, ["--extra old", "--extra new", "--group dev", "--group legacy", "--group empty"]
    ),
    "uv-workspace": make_uv_lock_test_case(format_pyproject_toml("root", '"simd"') + UV_WORKSPACE, [GROUP_AND_EXTRA], app=APP_PYPROJECT),
    "uv-rootless": make_uv_lock_test_case(
        UV_WORKSPACE + '[dependency-groups]\ndev = ["core", "web[more]"]\n',
        [GROUP_AND_EXTRA],
        app=APP_PYPROJECT,
        b=format_pyproject_toml("b", '"simd"'),
    ),
    "uv-one-member": make_uv_lock_test_case(UV_WORKSPACE, [GROUP_AND_EXTRA], app=APP_PYPROJECT),
    "uv-only-groups": make_uv_lock_test_case(UV_WORKSPACE + f"[dependency-groups]\ndev = [{PER_PLATFORM_DEPENDENCIES}]\n", ["--group dev"]),
    "uv-empty": make_uv_lock_test_case(UV_WORKSPACE, []),
    "uv-export": ({"pyproject.toml": APP_PYPROJECT}, "uv export -o pylock.toml", "pylock.toml", {"": "uv pip sync --python .venv pylock.toml"}),
}

# These cases are slow, and CI runs the usual lock format of the same package manager.
HEAVY_CASES = {"poetry-1", "pdm-without-markers"}


@pytest.mark.parametrize("name", [pytest.param(name, marks=pytest.mark.heavy if name in HEAVY_CASES else []) for name in LOCK_CASES])
def test_asaman_and_package_manager_select_same_packages_from_lock_file(shared, project, index, name):
    files, lock_command, lock_file, install_commands = LOCK_CASES[name]
    index.html = True
    for release, dependencies in DEPENDENCIES_BY_PACKAGE_VERSION.items():
        metadata = "Provides-Extra: secure\nProvides-Extra: more\n" + "".join(f"Requires-Dist: {dependency}\n" for dependency in dependencies)
        index.publish(make_wheel(*release.split("-"), {}, metadata))
    project.env = locktools.tool_environment(shared, project, index)
    if name == "poetry-1":
        project.env["PATH"] = f"{locktools.install_programs(shared, name, ['poetry==1.8.5'])}:{project.env['PATH']}"
    project.write({file: text.replace("INDEX", index.url) for file, text in files.items()}).run(f"uv venv --no-project; {lock_command}")

    installed = {}
    for selection, command in install_commands.items():
        project.run(command)
        installed[selection] = locktools.normalize_pins(info.stem.split("-") for info in project.path.glob(".venv/lib/*/site-packages/*.dist-info"))
    installed["--all"] = set().union(*installed.values())
    asaman_results = locktools.select_from_locks(shared, project, [(project / lock_file, selection) for selection in installed])
    for selection, asaman_result in zip(installed, asaman_results, strict=True):
        assert sorted(asaman_result["packages"]) == sorted(installed[selection]), selection
