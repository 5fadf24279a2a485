"""A synced project in git: what it commits, what a pull leaves behind, the hook, and the commands that hints suggest."""

import json
import shutil
import sys

import pytest
from ci.runners import ci_tool
from harness import CHECKOUT
from sync.sample_projects import LOCK_FILES, built_from_source, installed_origins, lock_dependencies, set_up_project, suggested_commands

EMPTY_CACHE = "--cache-dir ../empty"
MINOR = "{}.{}".format(*sys.version_info)


@pytest.fixture
def app(shared, project, index):
    set_up_project(shared, project, index, "uv")
    lock_dependencies(project, "uv", ["web==1"])
    project.run("asaman sync --no-install")
    project.commit()
    return project


def clone(app):
    app.run("git clone -q . ../clone")
    return app.at("../clone")


def records(project):
    return sorted(file.name.split("-py3")[0] for file in project.path.glob("wheels/*.build.json"))


def test_a_new_project_commits_no_record_and_its_clone_needs_none(app):
    assert app.run("git ls-files wheels").split() == ["wheels/base-1-py3-none-any.whl", "wheels/web-1-py3-none-any.whl"]
    assert records(app) == ["base-1", "web-1"]
    other = clone(app)
    other.run(f"asaman sync --no-install {EMPTY_CACHE}", "2 kept")
    other.run("asaman verify wheels", "2 of 2")
    other.run("rm wheels/web*; asaman sync --locked --no-install")
    assert records(other) == ["web-1"] and not other.run("git status --porcelain")


def test_a_project_that_commits_its_records_goes_on_doing_so(app):
    app.run("rm wheels/.gitignore")
    app.commit()
    lock_dependencies(app, "uv", ["web==2"])
    app.run("rm -r wheels; asaman sync --no-install; git status --porcelain", "?? wheels/web-2-py3-none-any.whl.build.json")


@pytest.mark.heavy
def test_records_that_a_pull_leaves_behind_cause_no_build_and_are_removed(app):
    other = clone(app)
    lock_dependencies(other, "uv", ["base==1"])
    other.write({"asaman.toml": 'source-date-epoch = "1700000000"\n' + other.read("asaman.toml")})
    assert "replacing" not in other.run("asaman sync --no-install", "1 built")
    other.commit()
    app.run("git pull -q ../clone main; asaman verify wheels --since HEAD; asaman-generate; asaman sbom -o ../sbom.json")
    assert records(app) == ["base-1", "web-1"]
    assert "warning" not in app.run(f"asaman sync {EMPTY_CACHE}", "1 kept")
    assert records(app) == [] and not app.run("git status --porcelain")


def test_ignore_rules_in_the_wheel_folder_hide_nothing_from_a_verification(app):
    app.write({"wheels/.gitignore": "*\n", "wheels/extra-1-py3-none-any.whl": (app / "wheels/base-1-py3-none-any.whl").read_bytes()})
    app.run("asaman verify wheels", "pip or uv could install this unverified file", code=1)


def install_hook(shared, app, repository):
    hooks = repository("hooks")
    shutil.copy(CHECKOUT / ".pre-commit-hooks.yaml", hooks)
    (hooks / "asaman").symlink_to(CHECKOUT / "asaman")  # so that asaman is not built again
    hooks.commit("v1.0")
    config = {"default_install_hook_types": ["post-checkout", "post-merge", "post-rewrite"],
              "repos": [{"repo": str(hooks), "rev": "v1.0", "hooks": [{"id": "asaman-sync"}]}]}
    app.write({".pre-commit-config.yaml": json.dumps(config)}).commit()
    other = clone(app)
    other.run([ci_tool(shared, "pre-commit"), "install"])
    return other


@pytest.mark.heavy
def test_the_hook_syncs_after_a_merge_a_checkout_and_a_rewrite(shared, app, repository):
    other = install_hook(shared, app, repository)
    lock_dependencies(app, "uv", ["web==2"])
    app.run("asaman sync --no-install")
    app.commit()
    other.run("git pull -q --ff-only", "Passed")
    assert installed_origins(other) == built_from_source("app-1", "web-2")
    other.run("git checkout -q HEAD^", "Passed")
    assert installed_origins(other) == built_from_source("app-1", "web-1", "base-1")
    other.run("rm -r .venv; git commit -q --amend -m other", "Passed")
    assert installed_origins(other) == built_from_source("app-1", "web-1", "base-1")
    lock_dependencies(other, "uv", ["lint==1"])
    other.run("git commit -qam unsynced; git checkout -qb next", "Failed", "is not up to date", code=1)


@pytest.mark.heavy
def test_the_hook_passes_on_a_machine_that_the_wheels_do_not_fit(shared, app, repository):
    app.write({name: app.read(name).replace(f'"{MINOR}', '"3.29') for name in ("asaman.toml", "uv.lock.build.toml")})
    other = install_hook(shared, app, repository)
    other.run("git checkout -qb next", "Passed", "warning: skipped the sync", "Python 3.29")
    assert not (other / ".venv").exists()
    other.run("asaman sync --locked", "no matching interpreter", code=2)


def test_a_sync_warns_that_uv_isolated_bypasses_the_environment(app):
    isolated = app.at(UV_ISOLATED="1")
    isolated.run("asaman sync", "warning: `uv run` will not use your wheels")
    isolated.run("uv run python -c 'import web; print(web.ORIGIN)'", "published")


@pytest.mark.heavy
def test_a_project_whose_backend_is_unavailable_gets_a_hint_that_helps(app):
    app.write({"pyproject.toml": app.read("pyproject.toml").replace("requires = []", 'requires = ["absent"]')})
    app.run("asaman sync --locked --no-build", "or pass `--no-install-project`", code=1)
    app.run("asaman sync --locked --no-build --no-install-project")
    assert installed_origins(app) == built_from_source("web-1", "base-1")


@pytest.mark.parametrize("name", [pytest.param(name, marks=[] if name in ("uv", "pip") else pytest.mark.heavy) for name in LOCK_FILES])
def test_the_command_that_updates_a_lock_keeps_its_pins(shared, project, index, name):
    app = set_up_project(shared, project, index, name)
    lock_dependencies(app, name, ["web==1"])
    app.run("asaman sync --no-install; mkdir docs")
    manifest = "Pipfile" if name == "pipenv" else "pyproject.toml"
    app.write({manifest: app.read(manifest).replace('web = "==1"', 'web = "*"\nextra = "*"').replace("'web==1'", "'web', 'extra'")})
    below = app.at("docs")
    below.run(suggested_commands(below.run("asaman sync --locked --no-install", "the lock file is out of date", code=1)))
    assert "out of date" not in app.run("asaman sync --no-install", " + extra==1", "2 kept")


@pytest.mark.heavy
def test_the_summary_names_a_missing_dependency_until_the_suggested_command_adds_it(shared, project, index):
    app = set_up_project(shared, project, index, "pip").write({"requirements.txt": "web==1\n"})
    command = suggested_commands(app.run("asaman sync --no-hash", "required, but not installed: base"))
    assert f"--python-version {MINOR}" in command
    app.run("asaman sync --no-hash", "required, but not installed: base")
    assert "required" not in app.run(f"{command} -q; asaman sync --no-hash")
    assert installed_origins(app) == built_from_source("web-1", "base-1")
