"""Tests a synced project under git: committed files, leftovers after a pull, the pre-commit hook, and suggested commands."""

import json
import shutil
import sys

import pytest
from ci.runners import install_ci_tool
from harness import CHECKOUT
from sync.sample_projects import LOCK_FILES, built_from_source, installed_origins, lock_dependencies, set_up_project, suggested_commands

EMPTY_CACHE_OPTION = "--cache-dir ../empty"
PYTHON_VERSION = "{}.{}".format(*sys.version_info)


@pytest.fixture
def committed_project(shared, project, index):
    set_up_project(shared, project, index, "uv")
    lock_dependencies(project, "uv", ["web==1"])
    project.run("asaman sync --no-install")
    project.commit()
    return project


def clone_project(app):
    app.run("git clone -q . ../clone")
    return app.at("../clone")


def list_build_records(project):
    return sorted(file.name.split("-py3")[0] for file in project.path.glob("wheels/*.build.json"))


def test_new_project_gitignores_build_records_and_clone_syncs_without_them(committed_project):
    assert committed_project.run("git ls-files wheels").split() == ["wheels/base-1-py3-none-any.whl", "wheels/web-1-py3-none-any.whl"]
    assert list_build_records(committed_project) == ["base-1", "web-1"]
    clone = clone_project(committed_project)
    clone.run(f"asaman sync --no-install {EMPTY_CACHE_OPTION}", "2 kept")
    clone.run("asaman verify wheels", "2 of 2")
    clone.run("rm wheels/web*; asaman sync --locked --no-install")
    assert list_build_records(clone) == ["web-1"] and not clone.run("git status --porcelain")


def test_sync_does_not_gitignore_build_records_when_project_already_commits_them(committed_project):
    committed_project.run("rm wheels/.gitignore")
    committed_project.commit()
    lock_dependencies(committed_project, "uv", ["web==2"])
    committed_project.run("rm -r wheels; asaman sync --no-install; git status --porcelain", "?? wheels/web-2-py3-none-any.whl.build.json")


def test_sync_removes_stale_build_records_after_git_pull_without_rebuilding(committed_project):
    clone = clone_project(committed_project)
    lock_dependencies(clone, "uv", ["base==1"])
    clone.write({"asaman.toml": 'source-date-epoch = "1700000000"\n' + clone.read("asaman.toml")})
    assert "replacing" not in clone.run("asaman sync --no-install", "1 built")
    clone.commit()
    committed_project.run("git pull -q ../clone main; asaman verify wheels --since HEAD; asaman-generate; asaman sbom -o ../sbom.json")
    assert list_build_records(committed_project) == ["base-1", "web-1"]
    assert "warning" not in committed_project.run(f"asaman sync {EMPTY_CACHE_OPTION}", "1 kept")
    assert list_build_records(committed_project) == [] and not committed_project.run("git status --porcelain")


def test_verify_rejects_unverified_wheel_hidden_by_gitignore(committed_project):
    committed_project.write(
        {"wheels/.gitignore": "*\n", "wheels/extra-1-py3-none-any.whl": (committed_project / "wheels/base-1-py3-none-any.whl").read_bytes()}
    )
    committed_project.run("asaman verify wheels", "pip or uv could install this unverified file", code=1)


def clone_with_sync_hook(shared, app, repository):
    hooks = repository("hooks")
    shutil.copy(CHECKOUT / ".pre-commit-hooks.yaml", hooks)
    (hooks / "asaman").symlink_to(CHECKOUT / "asaman")  # The symlink avoids building asaman again.
    hooks.commit("v1.0")
    config = {"default_install_hook_types": ["post-checkout", "post-merge", "post-rewrite"],
              "repos": [{"repo": str(hooks), "rev": "v1.0", "hooks": [{"id": "asaman-sync"}]}]}
    app.write({".pre-commit-config.yaml": json.dumps(config)}).commit()
    clone = clone_project(app)
    clone.run([install_ci_tool(shared, "pre-commit"), "install"])
    return clone


@pytest.mark.heavy
def test_git_hook_syncs_after_merge_checkout_and_amend(shared, committed_project, repository):
    clone = clone_with_sync_hook(shared, committed_project, repository)
    lock_dependencies(committed_project, "uv", ["web==2"])
    committed_project.run("asaman sync --no-install")
    committed_project.commit()
    clone.run("git pull -q --ff-only", "Passed")
    assert installed_origins(clone) == built_from_source("app-1", "web-2")
    clone.run("git checkout -q HEAD^", "Passed")
    assert installed_origins(clone) == built_from_source("app-1", "web-1", "base-1")
    clone.run("rm -r .venv; git commit -q --amend -m other", "Passed")
    assert installed_origins(clone) == built_from_source("app-1", "web-1", "base-1")
    lock_dependencies(clone, "uv", ["lint==1"])
    clone.run("git commit -qam unsynced; git checkout -qb next", "Failed", "is not up to date", code=1)


@pytest.mark.heavy
def test_git_hook_skips_sync_with_warning_when_locked_python_is_missing(shared, committed_project, repository):
    committed_project.write(
        {name: committed_project.read(name).replace(f'"{PYTHON_VERSION}', '"3.29') for name in ("asaman.toml", "uv.lock.build.toml")}
    )
    clone = clone_with_sync_hook(shared, committed_project, repository)
    clone.run("git checkout -qb next", "Passed", "warning: skipped the sync", "Python 3.29")
    assert not (clone / ".venv").exists()
    clone.run("asaman sync --locked", "no matching interpreter", code=2)


def test_sync_warns_that_uv_isolated_bypasses_synced_environment(committed_project):
    isolated = committed_project.at(UV_ISOLATED="1")
    isolated.run("asaman sync", "warning: `uv run` will not use your wheels")
    isolated.run("uv run python -c 'import web; print(web.ORIGIN)'", "published")


@pytest.mark.heavy
def test_sync_suggests_no_install_project_when_build_dependency_is_unavailable(committed_project):
    committed_project.write({"pyproject.toml": committed_project.read("pyproject.toml").replace("requires = []", 'requires = ["absent"]')})
    committed_project.run("asaman sync --locked --no-build", "or pass `--no-install-project`", code=1)
    committed_project.run("asaman sync --locked --no-build --no-install-project")
    assert installed_origins(committed_project) == built_from_source("web-1", "base-1")


@pytest.mark.parametrize("tool", [pytest.param(tool, marks=[] if tool in ("uv", "pip") else pytest.mark.heavy) for tool in LOCK_FILES])
def test_suggested_relock_command_preserves_existing_pins(shared, project, index, tool):
    app = set_up_project(shared, project, index, tool)
    lock_dependencies(app, tool, ["web==1"])
    app.run("asaman sync --no-install; mkdir docs")
    manifest = "Pipfile" if tool == "pipenv" else "pyproject.toml"
    app.write({manifest: app.read(manifest).replace('web = "==1"', 'web = "*"\nextra = "*"').replace("'web==1'", "'web', 'extra'")})
    subdirectory = app.at("docs")
    subdirectory.run(suggested_commands(subdirectory.run("asaman sync --locked --no-install", "the lock file is out of date", code=1)))
    assert "out of date" not in app.run("asaman sync --no-install", " + extra==1", "2 kept")


@pytest.mark.heavy
def test_sync_reports_missing_dependency_until_suggested_command_adds_it(shared, project, index):
    app = set_up_project(shared, project, index, "pip").write({"requirements.txt": "web==1\n"})
    command = suggested_commands(app.run("asaman sync --no-hash", "required, but not installed: base"))
    assert f"--python-version {PYTHON_VERSION}" in command
    app.run("asaman sync --no-hash", "required, but not installed: base")
    assert "required" not in app.run(f"{command} -q; asaman sync --no-hash")
    assert installed_origins(app) == built_from_source("web-1", "base-1")
