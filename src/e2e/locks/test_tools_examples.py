"""Tests locks that the random projects of test_tools.py do not have, and what each command says about them."""

import itertools
import json
import platform
import re

import pytest
from harness import locktools
from harness.packages import IN_TREE_BACKEND, format_metadata, make_sdist, make_wheel

SYNC = "asaman sync --dry-run --no-install --python 3.15"
OUTDATED = "the lock file is out of date"
PROJECT = '[project]\nname = "app"\nversion = "1"\nrequires-python = ">=3.12"\ndependencies = ["web"]\n'
# Like hatchling, this backend replaces `app[db]` with the requirements of that extra.
FLATTENING_BACKEND = r"""import os
def prepare_metadata_for_build_editable(folder, *_, **__):
    os.mkdir(folder + "/app-1.dist-info")
    requirements = "".join(f"Provides-Extra: {extra}\nRequires-Dist: core; extra == '{extra}'\n" for extra in ("all", "db"))
    open(folder + "/app-1.dist-info/METADATA", "w").write("Metadata-Version: 2.1\nName: app\nVersion: 1\nRequires-Dist: web\n" + requirements)
    return "app-1.dist-info"
"""


@pytest.fixture
def pins(index):
    """Publishes `core` and `web`, whose release N needs core N. Returns the requirement line of each release, such as `web-1`."""
    lines = {}
    for version in "12":
        for name, requirements in {"core": [], "web": [f"core=={version}"]}.items():
            metadata = "".join(f"Requires-Dist: {requirement}\n" for requirement in requirements)
            pyproject = f'[project]\nname = "{name}"\nversion = "{version}"\ndependencies = {requirements}\n'
            sdist = make_sdist(name, version, {"PKG-INFO": format_metadata(name, version, metadata), "pyproject.toml": pyproject})
            lines[f"{name}-{version}"] = index.publish(make_wheel(name, version, {}, metadata) | sdist)
    return lines


@pytest.fixture
def app(shared, project, index, pins):
    project.env = locktools.tool_environment(shared, project, index) | {"PIPENV_VENV_IN_PROJECT": "1"}
    return project


@pytest.mark.parametrize("lock", ["uv.lock", "pylock.toml"])
def test_no_command_calls_a_lock_for_another_system_verified(app, lock):
    app.write({"pyproject.toml": PROJECT + "[tool.uv]\nenvironments = [\"sys_platform == 'darwin'\"]\n"}).run("uv export -o pylock.toml")
    for command in ("sync", "build", "verify --quick"):
        app.run(f"asaman {command} {lock}", "not locked for this system", code=2)
    app.run(f"asaman verify --quick --all-platforms {lock}", "web 2")


def test_setting_that_asaman_cannot_read_is_an_error(app):
    app.write({"pyproject.toml": PROJECT}).run("uv lock")
    app.commit()
    app.write({"pyproject.toml": PROJECT + "[tool.uv]\noverride-dependencies = [{ parent = 'web' }]\n"})
    app.run(SYNC, "cannot tell whether the lock file is up to date", "pyproject.toml:7", code=2)
    app.run("asaman review --since HEAD", "cannot tell whether the lock file is up to date", code=(1, 2))


def test_only_the_project_decides_that_a_cooldown_is_missing_from_the_lock(app):
    personal = app.at(UV_EXCLUDE_NEWER="7 days")
    app.write({"pyproject.toml": PROJECT}).run("uv lock")
    personal.run(f"uv lock --check && exit 9; {SYNC}")
    personal.run(f"uv lock; {SYNC}")
    app.run(f"uv lock --check && exit 9; {SYNC}", OUTDATED, "exclude-newer", code=1)
    app.write({"uv.toml": 'exclude-newer = "P7D"\n'}).run(f"uv lock --check; {SYNC}")


def test_lock_of_project_with_dynamic_version_and_invalid_marker_is_current(app):
    extras = 'optional-dependencies = { db = ["core"], all = ["app[db]"] }\n'
    groups = "[dependency-groups]\ndev = [\"core; python_version < '<3.10'\", \"web; python_full_version <= '3.13.0a6'\"]\n"
    text = PROJECT.replace('version = "1"', 'dynamic = ["version"]') + extras + groups + IN_TREE_BACKEND
    app.write({"pyproject.toml": text, "backend.py": FLATTENING_BACKEND}).run(f"uv lock; uv lock --check; {SYNC}")
    app.write({"pyproject.toml": text.replace('db = ["core"]', 'db = ["core>1"]')}).run(SYNC, OUTDATED, code=1)


LIBRARY = PROJECT.replace("app", "lib")
REQUIRES_LIBRARY = PROJECT.replace('"web"', '"lib"') + "[tool.uv]\nsources.lib.path = 'lib'\n"
CURRENT_UV_PROJECTS = {
    "root-without-project": {
        "pyproject.toml": "[dependency-groups]\ndev = ['lib']\n[tool.uv]\nworkspace.members = ['lib']\nsources.lib.workspace = true\n",
        "lib/pyproject.toml": LIBRARY,
    },
    "replaced-metadata": {
        "pyproject.toml": REQUIRES_LIBRARY + "dependency-metadata = [{ name = 'lib', version = '1', requires-dist = ['core'] }]\n",
        "lib/pyproject.toml": LIBRARY,
    },
    "groups-that-share-a-group": {
        "pyproject.toml": PROJECT + "[dependency-groups]\nbase = ['core']\nnew = [{ include-group = 'base' }]\n"
        "old = [{ include-group = 'base' }]\ndev = [{ include-group = 'new' }, { include-group = 'old' }]\n"
        "[tool.uv.dependency-groups]\nnew.requires-python = '>=3.14'\n",
    },
}


@pytest.mark.parametrize("name", CURRENT_UV_PROJECTS)
def test_fresh_uv_lock_is_current(app, name):
    app.write(CURRENT_UV_PROJECTS[name]).run(f"uv lock; {SYNC}")


def test_change_in_path_dependency_or_its_source_makes_uv_lock_outdated(app):
    app.write({"pyproject.toml": REQUIRES_LIBRARY, "lib/pyproject.toml": LIBRARY}).run(f"uv lock; {SYNC}")
    app.write({"lib/pyproject.toml": LIBRARY.replace('"web"', '"web>1"')}).run(SYNC, OUTDATED, code=1)
    app.write({"lib/pyproject.toml": LIBRARY, "pyproject.toml": REQUIRES_LIBRARY.partition("[tool")[0]}).run(SYNC, "changed sources", code=1)


@pytest.mark.parametrize("marker", ["platform_release >= '0'", "python_version < '<3.10'"])
def test_verification_covers_what_only_uv_installs(app, pins, marker):
    app.write({"pyproject.toml": PROJECT.replace('"web"', "\"core; os_name == 'nt'\"")}).run("uv export -o pylock.toml; rm pyproject.toml")
    files = {name: app.read(name).replace("os_name == 'nt'", marker) for name in ("uv.lock", "pylock.toml")}
    files["pylock.toml"] = files["pylock.toml"].replace('created-by = "uv"', 'created-by = "pip"')
    files["requirements.txt"] = pins["core-2"].replace(" --hash", f"; {marker} --hash", 1)
    for name in app.write(files).path.glob("*.*"):
        app.run(f"asaman verify --quick {name}", "traced  core 2")


def format_uv_lock(edges):
    """Returns a uv.lock whose project has these dependencies. Each is a package without dependencies, whose name is the key."""
    text = 'version = 1\nrevision = 5\nrequires-python = ">=3.12"\n[[package]]\nname = "app"\nversion = "1"\nsource = { virtual = "." }\n'
    text += "dependencies = [" + "".join(f'{{ name = "{name}", marker = {json.dumps(marker)} }},\n' for name, marker in edges.items()) + "]\n"
    for name in edges:
        text += f'[[package]]\nname = "{name}"\nversion = "1"\nsource.registry = "http://127.0.0.1:9"\n'
        text += f'wheels = [{{ url = "http://127.0.0.1:9/{name}-1-py3-none-any.whl", hash = "sha256:{"0" * 64}" }}]\n'
    return text


def test_no_odd_marker_hides_a_package_that_uv_installs(shared, app):
    variables = "python_version python_full_version implementation_version extra os_name platform_release platform_version".split()
    literals = [*"3 3.15 3.15.0 3.015 3.* 3.15.1.* 9.*.1 9+local 1!3.15 3.15rc1 =3.9 3.14,3.15 posix posi\\x78".split(), "", "3.14 3.15"]
    markers = ["os_name == sys_platform", "'a' == 'b'"]
    for variable, operator, literal in itertools.product(variables, ["==", "!=", "<", "<=", ">", ">=", "~=", "in", "not in"], literals):
        markers += [f"{variable} {operator} '{literal}'", f"'{literal}' {operator} {variable}"]
    # uv drops an invalid comparison. That makes it true if it stands alone, and false after `or`.
    markers += [f"os_name == 'nt' or {marker}" for marker in markers]
    edges = {f"p{number}": marker for number, marker in enumerate(markers)}
    output = app.write({"pyproject.toml": PROJECT, "uv.lock": format_uv_lock(edges)}).run("uv sync --frozen --dry-run")
    installed = set(re.findall(r"\+ (p\d+)==1", output))
    (answer,) = locktools.select_from_locks(shared, app, [(app / "uv.lock", "")])
    selected = {pin.removesuffix("==1") for pin in answer["packages"]}
    assert sorted(edges[name] for name in installed - selected) == []
    # asaman also takes a package that uv skips, for a few markers such as `extra != '3.*'`.
    assert len(selected - installed) < len(installed) / 20


def test_verification_covers_an_extra_that_the_lock_spells_differently(app, index):
    metadata = "Provides-Extra: db\nRequires-Dist: core; extra == 'db'\n"
    index.publish(make_wheel("orm", "1", {}, metadata))
    app.write({"pyproject.toml": PROJECT.replace('"web"', '"orm[db]"')}).run("uv lock")
    app.write({"uv.lock": app.read("uv.lock").replace('extra = ["db"]', 'extra = ["DB"]')})
    app.run("uv sync --locked --dry-run", "+ core==2")
    app.run("asaman verify --quick", "core 2", code=(0, 1))


@pytest.mark.parametrize("marker", ["", "os_name == 'posix'"])
def test_lock_that_records_a_requirement_without_locking_it_is_outdated(app, marker):
    text = PROJECT.replace('"web"', '"core"')
    app.write({"pyproject.toml": text}).run("uv lock")
    requirement, record = (f"web; {marker}", f'{{ name = "web", marker = "{marker}" }}') if marker else ("web", '{ name = "web" }')
    lock = app.read("uv.lock").replace("requires-dist = [", f"requires-dist = [{record}, ")
    app.write({"pyproject.toml": text.replace('"core"', f'"core", "{requirement}"').replace('"1"', '"2"'), "uv.lock": lock})
    app.run("uv sync --dry-run", "+ web==2")
    app.run(SYNC, OUTDATED, "requires of web", code=1)


@pytest.mark.parametrize(
    "marker", ["'x86' in platform_machine and platform_machine != 'x86'", "platform_release > '6.8.0-' and platform_release < '6.8.0.'"]
)
def test_marker_that_holds_only_between_the_values_that_it_names_differs_from_a_false_one(app, marker):
    text = PROJECT.replace('"web"', "\"core; python_version < '3'\"")
    app.write({"pyproject.toml": text}).run(f"uv lock; {SYNC}")
    app.write({"pyproject.toml": text.replace("python_version < '3'", marker)}).run(f"uv lock --check && exit 9; {SYNC}", OUTDATED, code=1)


def test_review_cannot_tell_whether_a_lock_without_metadata_has_replaced_metadata(app):
    text = PROJECT + "[tool.uv]\npreview-features = ['lock-without-metadata']\n"
    app.write({"pyproject.toml": text}).run("uv lock")
    app.commit()
    app.write({"pyproject.toml": text + "dependency-metadata = [{ name = 'core', version = '2', requires-dist = ['other'] }]\n"})
    app.run("asaman review --since HEAD --strict", "the declared dependencies changed", code=1)


def test_sync_selects_what_uv_does_under_a_marker_on_the_version_of_the_kernel(app):
    marker = f"'{platform.version()}' in platform_version"
    app.write({"pyproject.toml": PROJECT.replace('"web"', f'"core; {marker}"')}).run("uv sync --dry-run", "+ core==2")
    app.run(f"uv lock; {SYNC}", "+ core==2")


def test_markers_that_are_too_complex_to_compare_are_an_error(app):
    variables = ["platform_machine", "implementation_name", "platform_version", "platform_python_implementation"]
    marker = " or ".join(f"{variable} == '{number}'" for variable in variables for number in range(30))
    app.write({"pyproject.toml": PROJECT}).run("uv lock")
    app.write({"pyproject.toml": PROJECT.replace('"web"', f'"web; {marker}"')}).run(SYNC, "too complex to compare", code=2)


@pytest.mark.parametrize("setting", ["", "resolution.lock_inputs = true"])
def test_change_in_member_of_pdm_workspace_makes_the_lock_outdated(app, setting):
    root = PROJECT + f'[tool.pdm]\ndistribution = false\nworkspace.members = ["parts/*"]\n{setting}\n'
    member = PROJECT.replace("app", "part")
    app.write({"pyproject.toml": root, "parts/one/pyproject.toml": member}).run(f"uv venv -q --no-project; pdm lock; {SYNC}")
    app.write({"parts/one/pyproject.toml": member.replace('"web"', '"web", "core"')}).run(f"pdm lock --check && exit 9; {SYNC}", OUTDATED, code=1)


def test_pipenv_project_without_pipfile_keeps_its_index_and_follows_its_hash(app, index, repository):
    backend = FLATTENING_BACKEND.replace("_editable", "_wheel").replace("app", "tool")
    repository("tool").write({"pyproject.toml": PROJECT.replace("app", "tool") + IN_TREE_BACKEND, "backend.py": backend}).commit("v1")
    source = f'[[tool.pipenv.source]]\nname = "own"\nurl = "{index.url}"\nverify_ssl = false\n'
    text = PROJECT.replace('"web"', '"web", "tool @ git+https://code.example/team/tool@v1"') + source
    app.write({"pyproject.toml": text}).run(f"uv venv -q --no-project; pipenv lock; {SYNC}")
    app.write({"pyproject.toml": text.replace('"web"', '"web", "core"')})
    app.run(f"pipenv verify && exit 9; {SYNC}", OUTDATED, "pipenv upgrade --dev", code=1)
    app.run(f"pipenv upgrade --dev; {SYNC}")
    without_variables = app.at(PIP_INDEX_URL=None, PIPENV_PYPI_MIRROR=None, UV_DEFAULT_INDEX=None)
    without_variables.run("asaman verify --quick", "2 of 3 wheels traced", "does not come from an index", code=1)


@pytest.mark.parametrize(
    ("update", "via", "remark"),
    [
        (["core-1", "web-2"], "", "web 2 requires core==2, but you pin 1"),
        (["core-2", "web-1"], "", "web 1 requires core==1, but you pin 2"),
        (["core-2", "web-1"], "    # via web\n", "web 1 requires core==1, but you pin 2"),
        (["core-2", "web-2"], "", None),
    ],
)
def test_review_says_if_an_update_contradicts_another_pin(project, asaman, pins, update, via, remark):
    project.write({"requirements.txt": pins["core-1"] + via + pins["web-1"]}).commit()
    project.write({"requirements.txt": pins[update[0]] + via + pins[update[1]]})
    output = asaman("review --since HEAD", "1 -> 2")
    assert f"conflict, because {remark}" in output if remark else "conflict" not in output
