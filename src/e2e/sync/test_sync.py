"""Tests how `asaman sync` installs into the virtual environments of uv, Poetry and pip projects."""

import json

import pytest
from builds.applications import POETRY_SOURCE_TOML, SITE_PACKAGES_GLOB, make_source_files
from harness.packages import format_metadata, make_wheel
from sync.sample_projects import (
    all_built_from_source,
    installed_package_origins,
    lock_dependencies,
    make_fake_wheel_and_sdist,
    set_up_project_and_index,
)


@pytest.fixture
def uv_project(shared, project, index):
    return set_up_project_and_index(shared, project, index, "uv")


def test_switching_between_dev_and_production_installs_leaves_lock_files_unchanged(uv_project, asaman):
    lock_dependencies(uv_project, "uv", ["web==2"], ["lint==1"])
    uv_project.run("UV_COMPILE_BYTECODE=1 asaman sync")
    uv_project.find_one(f"{SITE_PACKAGES_GLOB}/web/v2/__pycache__/part0.*.pyc")
    uv_project.commit()
    asaman("sync --locked --no-dev", " - base==1", " - lint==1")
    assert installed_package_origins(uv_project) == all_built_from_source("app-1", "web-2")
    uv_project.run("mv backend.py ..; rm -r .venv")
    uv_project.run("asaman sync --no-dev --no-install-project; mv ../backend.py .; git diff --exit-code")
    assert installed_package_origins(uv_project) == all_built_from_source("web-2")


def test_first_sync_names_lock_file_to_commit_only_if_git_lacks_it(uv_project, asaman):
    lock_dependencies(uv_project, "uv", ["web==1"])
    uv_project.commit()
    asaman("sync --no-install", "commit these files: asaman.toml, uv.lock.build.toml")
    uv_project.run("git clean -qfd")
    lock_dependencies(uv_project, "uv", ["web==2"])
    asaman("sync --no-install", "commit these files: uv.lock, asaman.toml, uv.lock.build.toml")


def test_sync_honours_uv_settings_for_venv_path_dev_group_and_python_version(uv_project, asaman):
    lock_dependencies(uv_project, "uv", ["web==2"], ["lint==1"])
    uv_project.run("uv venv --python python3 ../elsewhere; echo ../elsewhere > .venv; UV_NO_DEV=1 asaman sync --group dev")
    uv_project.run("../elsewhere/bin/python -c 'import web'; ! ../elsewhere/bin/python -c 'import lint'")
    uv_project.run("UV_PYTHON=3.9 asaman sync --locked", "UV_PYTHON requests Python 3.9", "`uv run` would replace", code=2)


def test_sync_detects_outdated_uv_lock_file_even_without_metadata_tables(uv_project, asaman):
    lock_dependencies(uv_project, "uv", ["web==2"], ["lint==1"])
    assert "package.metadata" not in uv_project.run("rm uv.lock; uv --preview lock -q; cat uv.lock")
    # The test's published wheels differ from their source on purpose, which is the only warning.
    assert asaman("sync --no-install --no-dev", "warning: a built wheel differs from the published wheel").count("warning") == 1
    changes = {"s/web==2/web==1/": "requires of web", "s/'web==2'/&, 'large'/": "requires of large", "s/'web==2'//": "contains web"}
    for sed_script, error in changes.items():
        uv_project.run(f'cp pyproject.toml ..; sed -i "{sed_script}" pyproject.toml')
        asaman("sync --locked --no-install", error, code=1)
        uv_project.run("cp ../pyproject.toml .")


def test_uv_workspace_members_with_conflicting_dependencies_share_one_wheel_directory(uv_project, asaman):
    members = '[tool.uv.workspace]\nmembers = ["old", "new"]\n[tool.uv]\nconflicts = [[{ package = "old" }, { package = "new" }]]\n'
    uv_project.write({"pyproject.toml": members})
    for name, version in {"old": 1, "new": 2}.items():
        uv_project.write({f"{name}/pyproject.toml": f'[project]\nname = "{name}"\nversion = "1"\ndependencies = ["web=={version}"]\n'})
    uv_project.run("uv lock")
    assert "built" not in asaman("sync", "pass `--package` with one of: new, old", code=2)
    asaman("sync --package old")
    assert installed_package_origins(uv_project) == all_built_from_source("web-1", "base-1")
    uv_project.at("new").run("asaman sync --locked")
    assert installed_package_origins(uv_project, "uv run --package new python") == all_built_from_source("web-2")
    asaman("verify wheels", "3 of 3")


def test_sync_keeps_packages_from_other_installers_in_symlinked_venv(uv_project, asaman):
    lock_dependencies(uv_project, "uv", [], ["lint==2"], 'optional-dependencies = { more = ["web==1"] }')
    uv_project.run("uv venv ../shared; ln -s ../shared .venv; uv pip install --python .venv large==1 lint==1")
    asaman("sync --extra more --group :none:", "outdated in .venv: lint 1\n")
    uv_project.run("asaman sync --no-install --extra :none:; asaman sync --locked --cache-dir ../empty")
    assert installed_package_origins(uv_project) == all_built_from_source("app-1", "base-1") | {"large-1": "published", "lint-1": "published"}
    uv_project.run("uv sync --inexact")
    assert "outdated" not in asaman("sync")
    # asaman must keep the package `base`, because `uv sync` installed it.
    assert "base-1" in installed_package_origins(uv_project)


def test_sync_warns_when_requirements_file_omits_transitive_dependencies(shared, project, index, asaman):
    set_up_project_and_index(shared, project, index, "pip").write({"requirements.txt": "web==1\n"})
    asaman("sync --no-hash --no-install", "dependencies are missing", "requirements.txt does not list base\n")


def test_sync_does_not_uninstall_poetry_or_its_dependencies(shared, project, index, asaman):
    app = set_up_project_and_index(shared, project, index, "pip")
    index.publish(make_fake_wheel_and_sdist("poetry", "1", "large==2\nRequires-Dist: web<2"))
    lock_dependencies(app, "pip", ["web==2"])
    app.write({"requirements-dev.txt": "-r requirements.txt\nlint\n"})
    app.run("uv venv; uv pip install --python .venv poetry lint==2")
    assert " - lint" not in asaman("sync", "packages in .venv have unmet requirements", "poetry 1 needs web<2, but 2 is installed")
    app.run("rm requirements-dev.txt")
    asaman("sync", " - extra==1", " - lint==2")
    assert set(installed_package_origins(app)) == {"web-2", "poetry-1", "large-2", "base-1"}


@pytest.mark.parametrize(
    ("tool", "outside", "inside"),
    [
        ("poetry", "POETRY_VIRTUALENVS_PATH=$HOME/envs", "POETRY_VIRTUALENVS_IN_PROJECT=true"),
        ("pdm", "PDM_VENV_IN_PROJECT=false", "PDM_VENV_IN_PROJECT=true"),
        ("pipenv", "WORKON_HOME=$HOME/envs", "PIPENV_VENV_IN_PROJECT=1"),
    ],
)
def test_dry_run_names_the_environment_that_the_package_manager_will_create(shared, project, index, tool, outside, inside):
    app = set_up_project_and_index(shared, project, index, tool)
    lock_dependencies(app, tool, ["web==2"])
    app.run("rm -rf .venv .pdm-python")
    # Hide the environment that the package manager has created for locking.
    app.env |= {"XDG_DATA_HOME": app.path.parent / "data", "POETRY_CACHE_DIR": app.path.parent / "poetry"}
    app.run(f"{inside} asaman sync --dry-run", "would bring .venv up to date")
    parent = app.run(f"{outside} asaman sync --dry-run").partition(f"that {tool} creates in ")[2].split()[0]
    app.run(f"test ! -e .venv; ! compgen -G '{parent}/*/pyvenv.cfg'")
    assert parent + "/" in app.run(f"{outside} asaman sync").partition("installed and verified in")[2]


def test_sync_recreates_its_venv_only_if_nothing_is_lost(uv_project, asaman):
    lock_dependencies(uv_project, "uv", ["web==2"])
    uv_project.run("asaman sync; ln -sf /missing/python .venv/bin/python; echo mine > .venv/notes.txt")
    asaman("sync", "cannot restore these files: notes.txt", code=2)
    uv_project.run("rm .venv/notes.txt; touch -d '1 minute' .venv/bin/activate .venv/pyvenv.cfg")
    asaman("sync", "cannot restore these files:", "bin/activate", "pyvenv.cfg", code=2)
    uv_project.run("touch -d '1 minute ago' .venv/bin/activate .venv/pyvenv.cfg")
    asaman("sync --dry-run", "would create .venv again")
    assert "commit" not in asaman("sync", "removed .venv, which had Python", "installed and verified")
    uv_project.run(".venv/bin/python -c 'import web'")


def test_sync_rejects_stray_code_in_venv_but_tolerates_stray_data_files(uv_project, asaman):
    lock_dependencies(uv_project, "uv", ["web==1"])
    uv_project.run("uv venv")
    site = uv_project.at(uv_project.find_one(SITE_PACKAGES_GLOB))
    site.write({"app.egg-link": f"{uv_project}\n.", "easy-install.pth": f"{uv_project}\n"})
    asaman("sync --no-install-project", "unchecked: app")
    uv_project.run("asaman sync; asaman verify .venv --wheels wheels", " + app==1")

    # Simulate an interrupted uninstall, which leaves incomplete .dist-info directories.
    site.run("rm base-1.dist-info/* web-1.dist-info/RECORD")
    site.write({"web/plugins.cache": "", "web/table.pickle": "", ".tmpAb12Cd/part.py": ""})
    lock_dependencies(uv_project, "uv", ["web==2"])
    asaman("sync", "data files that belong to no package: web/plugins.cache, web/table.pickle")
    assert installed_package_origins(uv_project) == all_built_from_source("app-1", "web-2")
    assert not (site / "base").exists() and not (site / "web/v1").exists()
    site.write({"web/marker.py": "", "marker.pth": "", "../../../bin/marker": ""})
    site.write(dict.fromkeys(["marker.egg-link", "easy-install.pth"], "import marker\n"))
    asaman("sync", "web/marker.py", "marker.pth", "bin/marker", "easy-install.pth", code=1)


def test_sync_does_not_delete_files_through_symlink_in_site_packages(shared, project, index, asaman):
    app = set_up_project_and_index(shared, project, index, "pip")
    lock_dependencies(app, "pip", ["web==2"])
    app.run("rm pyproject.toml; asaman sync")
    site = app.at(app.find_one(SITE_PACKAGES_GLOB))
    direct_url = json.dumps({"url": app.path.as_uri(), "dir_info": {}})
    record = "other.py,,\nother-1.dist-info/METADATA,,\n"
    site.at("other-1.dist-info").write({"METADATA": format_metadata("other", "1"), "direct_url.json": direct_url, "RECORD": record})
    site.write({"other.py": "MARKER = 1\n"})
    asaman("sync", "unchecked: other")
    site.run(f"mv web {app}/debugged; ln -s {app}/debugged web")
    asaman("sync", "web", code=1)
    assert (app / "debugged/__init__.py").exists()


def test_sync_selects_same_dependency_groups_as_uv_for_workspace_member(uv_project, asaman):
    workspace = '[tool.uv.workspace]\nmembers = ["one"]\n[dependency-groups]\ndev = ["lint==1"]\ndocs = ["extra"]\n'
    member = '[project]\nname = "one"\nversion = "1"\n[dependency-groups]\ndev = ["web==2"]\n'
    uv_project.write({"pyproject.toml": '[project]\nname = "root"\nversion = "1"\n' + workspace, "one/pyproject.toml": member})
    options = "--package one --group dev --group docs"
    uv_project.run(f"uv lock; asaman sync {options}; UV_PROJECT_ENVIRONMENT=../judge uv sync {options}")
    assert (
        installed_package_origins(uv_project) == all_built_from_source(*installed_package_origins(uv_project, "../judge/bin/python"))
        == all_built_from_source("web-2", "extra-1")
    )


def test_sync_reinstalls_local_path_dependency_after_it_gains_a_file(uv_project, asaman):
    common = uv_project.at("../common").write(make_source_files("common"))
    common.write({"backend.py": common.read("backend.py").replace('os.environ.get("MODE")', "sorted(set(os.listdir()) - {'__pycache__'})")})
    lock_dependencies(uv_project, "uv", ["common", "web==2"], extra_toml='[tool.uv.sources]\ncommon = { path = "../common" }')
    asaman("sync")
    common.write({"added.py": ""})
    asaman("sync", " ~ common==1")
    assert "added.py" in uv_project.read(f"{SITE_PACKAGES_GLOB}/common.py")


def test_uv_run_uses_wheels_built_by_asaman_when_uv_stores_venvs_centrally(uv_project, asaman):
    lock_dependencies(uv_project, "uv", ["web==2"], extra_toml='[tool.uv]\npreview-features = ["centralized-project-envs"]')
    uv_project.run("uv venv --no-project --no-config .venv; asaman sync")
    assert installed_package_origins(uv_project, "uv run python") == all_built_from_source("app-1", "web-2")


@pytest.mark.heavy
def test_sync_without_poetry_can_install_dependencies_but_not_the_project_itself(shared, project, index, asaman):
    app = set_up_project_and_index(shared, project, index, "poetry")
    app.at("../common").write(make_source_files("common") | {"common.py": ""})
    tables = '[tool.poetry]\nname = "app"\nversion = "1"\n[tool.poetry.dependencies]\npython = "^3.10"\nweb = "2 || 3"\n'
    tables += 'common = { path = "../common", develop = true }\n' + POETRY_SOURCE_TOML.replace("INDEX", index.url)
    app.write({"pyproject.toml": tables, "poetry.toml": "[virtualenvs]\nin-project = false\n"}).run("uv venv --no-project; poetry lock")
    without_poetry = app.at(PATH=app.env["PATH"].partition(":")[2])
    assert "built" not in without_poetry.run("asaman sync", "only Poetry can install your project", code=2)
    without_poetry.run("asaman sync --no-install-project; asaman verify .venv --wheels wheels", "installed and verified in .venv")
    asaman("sync", " + app==1", " + web==2")
    assert installed_package_origins(app, "poetry run python") == all_built_from_source("app-1", "common-1", "web-2")


@pytest.mark.heavy
def test_sync_works_when_poetry_and_project_share_a_venv_and_a_dependency(shared, project, index):
    app = set_up_project_and_index(shared, project, index, "poetry")
    lock_dependencies(app, "poetry", ["web==2"])
    launcher = f'#!/bin/sh\n{app}/.venv/bin/python -c "import web" && exec "$TOOLS/poetry" "$@"\n'
    wheel_files = {"poetry-1.data/scripts/poetry": launcher, "poetry.py": ""}
    index.publish(make_wheel("poetry", "1", wheel_files, "Requires-Dist: web\n"))
    app.run("uv venv --no-project; uv pip install --python .venv poetry; chmod +x .venv/bin/poetry; . .venv/bin/activate; asaman sync")
    assert installed_package_origins(app) == all_built_from_source("app-1", "poetry-1", "web-2")
