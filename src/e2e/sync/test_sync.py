"""asaman sync in the environments that teams have."""

import json

import pytest
from builds.applications import POETRY, SITE, source_files
from harness.packages import format_metadata, make_wheel
from sync.sample_projects import built_from_source, installed_origins, lock_dependencies, make_release, set_up_project

UV_ADVICE = "set UV_NO_SYNC=1"


@pytest.fixture
def app(shared, project, index):
    return set_up_project(shared, project, index, "uv")


def test_one_set_of_files_serves_a_laptop_production_and_a_layer(app, asaman):
    lock_dependencies(app, "uv", ["web==2"], ["lint==1"])
    assert UV_ADVICE not in app.run("UV_COMPILE_BYTECODE=1 asaman sync --group dev")
    app.find_one(f"{SITE}/web/v2/__pycache__/part0.*.pyc")
    app.commit()
    asaman("sync --locked --no-dev", " - base==1", " - lint==1", UV_ADVICE)
    assert installed_origins(app) == built_from_source("app-1", "web-2")
    app.run("mv backend.py ..; rm -r .venv")
    app.run("UV_NO_SYNC=1 asaman sync --no-dev --no-install-project; mv ../backend.py .; git diff --exit-code")
    assert installed_origins(app) == built_from_source("web-2")


def test_the_variables_and_the_redirect_file_of_uv_count(app, asaman):
    lock_dependencies(app, "uv", ["web==2"], ["lint==1"])
    app.run("uv venv --python python3 ../elsewhere; echo ../elsewhere > .venv; UV_NO_DEV=1 asaman sync --group dev")
    app.run("../elsewhere/bin/python -c 'import web'; ! ../elsewhere/bin/python -c 'import lint'")
    app.run("UV_PYTHON=3.9 asaman sync --locked", "UV_PYTHON requests Python 3.9", "`uv run` would replace", code=2)


@pytest.mark.heavy
def test_a_lock_without_metadata_is_compared_too(app, asaman):
    lock_dependencies(app, "uv", ["web==2"], ["lint==1"])
    assert "metadata" not in app.run("rm uv.lock; uv --preview lock -q; cat uv.lock")
    assert "warning" not in asaman("sync --no-install")
    changes = {"s/web==2/web==1/": "requires of web", "s/'web==2'/&, 'large'/": "requires of large", "s/'web==2'//": "contains web"}
    for change, text in changes.items():
        app.run(f'cp pyproject.toml ..; sed -i "{change}" pyproject.toml')
        asaman("sync --locked --no-install", text, code=1)
        app.run("cp ../pyproject.toml .")


@pytest.mark.heavy
def test_conflicting_members_share_the_files(app, asaman):
    members = '[tool.uv.workspace]\nmembers = ["old", "new"]\n[tool.uv]\nconflicts = [[{ package = "old" }, { package = "new" }]]\n'
    app.write({"pyproject.toml": members})
    for name, version in {"old": 1, "new": 2}.items():
        app.write({f"{name}/pyproject.toml": f'[project]\nname = "{name}"\nversion = "1"\ndependencies = ["web=={version}"]\n'})
    app.run("uv lock")
    assert "built" not in asaman("sync", "pass `--package` with one of: new, old", code=2)
    asaman("sync --package old")
    assert installed_origins(app) == built_from_source("web-1", "base-1")
    app.at("new").run("asaman sync --locked")
    assert installed_origins(app, "uv run --package new python") == built_from_source("web-2")
    asaman("verify wheels", "3 of 3")


@pytest.mark.heavy
def test_behind_a_link_only_what_asaman_installed_goes(app, asaman):
    lock_dependencies(app, "uv", [], ["lint==2"], 'optional-dependencies = { more = ["web==1"] }')
    app.run("uv venv ../shared; ln -s ../shared .venv; uv pip install --python .venv large==1 lint==1")
    asaman("sync --extra more", UV_ADVICE, "outdated in .venv: lint 1\n")
    assert UV_ADVICE not in app.run("asaman sync --no-install --extra :none:; asaman sync --locked --cache-dir ../empty")
    assert installed_origins(app) == built_from_source("app-1", "base-1") | {"large-1": "published", "lint-1": "published"}
    app.run("uv sync --inexact")
    assert "outdated" not in asaman("sync")
    assert "base-1" in installed_origins(app)  # uv had put it there first


def test_a_file_of_direct_dependencies_gets_a_warning(shared, project, index, asaman):
    set_up_project(shared, project, index, "pip").write({"requirements.txt": "web==1\n"})
    asaman("sync --no-hash --no-install", "dependencies are missing", "requirements.txt does not list base\n")


def test_a_tool_stays_with_what_it_needs(shared, project, index, asaman):
    app = set_up_project(shared, project, index, "pip")
    index.publish(make_release("poetry", "1", "large==2\nRequires-Dist: web<2"))
    lock_dependencies(app, "pip", ["web==2"])
    app.write({"requirements-dev.txt": "-r requirements.txt\nlint\n"})
    app.run("uv venv; uv pip install --python .venv poetry lint==2")
    assert " - lint" not in asaman("sync", "packages in .venv have unmet requirements", "poetry 1 needs web<2, but 2 is installed")
    app.run("rm requirements-dev.txt")
    asaman("sync", " - extra==1", " - lint==2")
    assert set(installed_origins(app)) == {"web-2", "poetry-1", "large-2", "base-1"}


def test_sync_repairs_and_names_data_but_fails_on_stray_code(app, asaman):
    lock_dependencies(app, "uv", ["web==1"])
    app.run("uv venv")
    site = app.at(app.find_one(SITE))
    site.write({"app.egg-link": f"{app}\n.", "easy-install.pth": f"{app}\n"})
    asaman("sync --no-install-project", "unchecked: app")
    app.run("asaman sync; asaman verify .venv --wheels wheels", " + app==1")

    # As after a removal that was stopped.
    site.run("rm base-1.dist-info/* web-1.dist-info/RECORD")
    site.write({"web/plugins.cache": "", "web/table.pickle": "", ".tmpAb12Cd/part.py": ""})
    lock_dependencies(app, "uv", ["web==2"])
    asaman("sync", "data files that belong to no package: web/plugins.cache, web/table.pickle")
    assert installed_origins(app) == built_from_source("app-1", "web-2")
    assert not (site / "base").exists() and not (site / "web/v1").exists()
    site.write({"web/marker.py": "", "marker.pth": "", "../../../bin/marker": ""})
    site.write(dict.fromkeys(["marker.egg-link", "easy-install.pth"], "import marker\n"))
    asaman("sync", "web/marker.py", "marker.pth", "bin/marker", "easy-install.pth", code=1)


def test_nothing_is_deleted_behind_a_link_and_a_false_project_is_named(shared, project, index, asaman):
    app = set_up_project(shared, project, index, "pip")
    lock_dependencies(app, "pip", ["web==2"])
    app.run("rm pyproject.toml; asaman sync")
    site = app.at(app.find_one(SITE))
    note = json.dumps({"url": app.path.as_uri(), "dir_info": {}})
    record = "other.py,,\nother-1.dist-info/METADATA,,\n"
    site.at("other-1.dist-info").write({"METADATA": format_metadata("other", "1"), "direct_url.json": note, "RECORD": record})
    site.write({"other.py": "MARKER = 1\n"})
    asaman("sync", "unchecked: other")
    site.run(f"mv web {app}/debugged; ln -s {app}/debugged web")
    asaman("sync", "web", code=1)
    assert (app / "debugged/__init__.py").exists()


def test_a_member_gets_the_groups_that_uv_gives_it(app, asaman):
    workspace = '[tool.uv.workspace]\nmembers = ["one"]\n[dependency-groups]\ndev = ["lint==1"]\ndocs = ["extra"]\n'
    member = '[project]\nname = "one"\nversion = "1"\n[dependency-groups]\ndev = ["web==2"]\n'
    app.write({"pyproject.toml": '[project]\nname = "root"\nversion = "1"\n' + workspace, "one/pyproject.toml": member})
    options = "--package one --group dev --group docs"
    app.run(f"uv lock; asaman sync {options}; UV_PROJECT_ENVIRONMENT=../judge uv sync {options}")
    assert installed_origins(app) == built_from_source(*installed_origins(app, "../judge/bin/python")) == built_from_source("web-2", "extra-1")


def test_a_copy_of_a_folder_follows_its_files(app, asaman):
    common = app.at("../common").write(source_files("common"))
    common.write({"backend.py": common.read("backend.py").replace('os.environ.get("MODE")', "sorted(set(os.listdir()) - {'__pycache__'})")})
    lock_dependencies(app, "uv", ["common", "web==2"], more='[tool.uv.sources]\ncommon = { path = "../common" }')
    asaman("sync")
    common.write({"added.py": ""})
    asaman("sync", " ~ common==1")
    assert "added.py" in app.read(f"{SITE}/common.py")


def test_uv_keeps_its_central_environment(app, asaman):
    lock_dependencies(app, "uv", ["web==2"], more='[tool.uv]\npreview-features = ["centralized-project-envs"]')
    app.run("uv venv --no-project --no-config .venv; asaman sync")
    assert installed_origins(app, "uv run python") == built_from_source("app-1", "web-2")


@pytest.mark.heavy
def test_poetry_decides_where_and_is_asked_for_only_if_it_is_needed(shared, project, index, asaman):
    app = set_up_project(shared, project, index, "poetry")
    app.at("../common").write(source_files("common") | {"common.py": ""})
    tables = '[tool.poetry]\nname = "app"\nversion = "1"\n[tool.poetry.dependencies]\npython = "^3.10"\nweb = "2 || 3"\n'
    tables += 'common = { path = "../common", develop = true }\n' + POETRY.replace("INDEX", index.url)
    app.write({"pyproject.toml": tables, "poetry.toml": "[virtualenvs]\nin-project = false\n"}).run("uv venv --no-project; poetry lock")
    without = app.at(PATH=app.env["PATH"].partition(":")[2])
    assert "built" not in without.run("asaman sync", "only Poetry can install your project", code=2)
    without.run("asaman sync --no-install-project; asaman verify .venv --wheels wheels", "installed and verified in .venv")
    asaman("sync", " + app==1", " + web==2")
    assert installed_origins(app, "poetry run python") == built_from_source("app-1", "common-1", "web-2")


@pytest.mark.heavy
def test_a_poetry_in_the_environment_keeps_the_wheels_that_it_needs(shared, project, index):
    app = set_up_project(shared, project, index, "poetry")
    lock_dependencies(app, "poetry", ["web==2"])
    launcher = f'#!/bin/sh\n{app}/.venv/bin/python -c "import web" && exec "$TOOLS/poetry" "$@"\n'
    script = {"poetry-1.data/scripts/poetry": launcher, "poetry.py": ""}
    index.publish(make_wheel("poetry", "1", script, "Requires-Dist: web\n"))
    app.run("uv venv --no-project; uv pip install --python .venv poetry; chmod +x .venv/bin/poetry; . .venv/bin/activate; asaman sync")
    assert installed_origins(app) == built_from_source("app-1", "poetry-1", "web-2")
