"""Tests `asaman sync` in a git repository: which files get committed, cleanup after a pull, and hints."""

import sys

import pytest
from sync.sample_projects import (
    LOCK_FILES,
    all_built_from_source,
    extract_commands_from_hints,
    installed_package_origins,
    lock_dependencies,
    set_up_project_and_index,
)

EMPTY_CACHE_OPTION = "--cache-dir ../empty"
PYTHON_VERSION = "{}.{}".format(*sys.version_info)


@pytest.fixture
def synced_git_project(shared, project, index):
    set_up_project_and_index(shared, project, index, "uv")
    lock_dependencies(project, "uv", ["web==1"])
    project.run("asaman sync --no-install")
    project.commit()
    return project


def clone_project(app):
    app.run("git clone -q . ../clone")
    return app.at("../clone")


def list_build_json_files(project):
    return sorted(file.name.split("-py3")[0] for file in project.path.glob("wheels/*.build.json"))


def test_sync_works_in_git_clone_that_lacks_gitignored_build_json_files(synced_git_project):
    assert synced_git_project.run("git ls-files wheels").split() == ["wheels/base-1-py3-none-any.whl", "wheels/web-1-py3-none-any.whl"]
    assert list_build_json_files(synced_git_project) == ["base-1", "web-1"]
    clone = clone_project(synced_git_project)
    clone.run(f"asaman sync --no-install {EMPTY_CACHE_OPTION}", "2 kept")
    clone.run("asaman verify wheels", "2 of 2")
    clone.run("rm wheels/web*; asaman sync --locked --no-install")
    assert list_build_json_files(clone) == ["web-1"] and not clone.run("git status --porcelain")


def test_sync_does_not_gitignore_build_json_files_if_git_already_tracks_some(synced_git_project):
    synced_git_project.run("rm wheels/.gitignore")
    synced_git_project.commit()
    lock_dependencies(synced_git_project, "uv", ["web==2"])
    synced_git_project.run("rm -r wheels; asaman sync --no-install; git status --porcelain", "?? wheels/web-2-py3-none-any.whl.build.json")


def test_sync_deletes_build_json_files_made_stale_by_git_pull(synced_git_project):
    clone = clone_project(synced_git_project)
    lock_dependencies(clone, "uv", ["base==1"])
    clone.write({"asaman.toml": 'source-date-epoch = "1700000000"\n' + clone.read("asaman.toml")})
    assert "replacing" not in clone.run("asaman sync --no-install", "1 built")
    clone.commit()
    synced_git_project.run("git pull -q ../clone main; asaman verify wheels --since HEAD; asaman-generate; asaman sbom -o ../sbom.json")
    assert list_build_json_files(synced_git_project) == ["base-1", "web-1"]
    assert "warning" not in synced_git_project.run(f"asaman sync {EMPTY_CACHE_OPTION}", "1 kept")
    assert list_build_json_files(synced_git_project) == [] and not synced_git_project.run("git status --porcelain")


def test_verify_rejects_unverified_wheel_hidden_by_gitignore(synced_git_project):
    synced_git_project.write(
        {"wheels/.gitignore": "*\n", "wheels/extra-1-py3-none-any.whl": (synced_git_project / "wheels/base-1-py3-none-any.whl").read_bytes()}
    )
    synced_git_project.run("asaman verify wheels", "pip or uv could install this unverified file", code=1)


def test_sync_warns_that_isolated_mode_of_uv_bypasses_built_wheels(synced_git_project):
    isolated = synced_git_project.at(UV_ISOLATED="1")
    isolated.run("asaman sync", "warning: `uv run` will not use your wheels")
    isolated.run("uv run python -c 'import web; print(web.ORIGIN)'", "published")


@pytest.mark.heavy
def test_sync_suggests_skipping_project_install_when_build_dependency_is_missing(synced_git_project):
    synced_git_project.write({"pyproject.toml": synced_git_project.read("pyproject.toml").replace("requires = []", 'requires = ["absent"]')})
    synced_git_project.run("asaman sync --locked --no-build", "or pass `--no-install-project`", code=1)
    synced_git_project.run("asaman sync --locked --no-build --no-install-project")
    assert installed_package_origins(synced_git_project) == all_built_from_source("web-1", "base-1")


@pytest.mark.parametrize("tool", [pytest.param(tool, marks=[] if tool in ("uv", "pip") else pytest.mark.heavy) for tool in LOCK_FILES])
def test_command_suggested_for_outdated_lock_file_preserves_pinned_versions(shared, project, index, tool):
    app = set_up_project_and_index(shared, project, index, tool)
    lock_dependencies(app, tool, ["web==1"])
    app.run("asaman sync --no-install; mkdir docs")
    manifest = "Pipfile" if tool == "pipenv" else "pyproject.toml"
    app.write({manifest: app.read(manifest).replace('web = "==1"', 'web = "*"\nextra = "*"').replace("'web==1'", "'web', 'extra'")})
    subdirectory = app.at("docs")
    subdirectory.run(extract_commands_from_hints(subdirectory.run("asaman sync --locked --no-install", "the lock file is out of date", code=1)))
    assert "out of date" not in app.run("asaman sync --no-install", "extra  new, 1", "2 kept")


@pytest.mark.heavy
def test_command_suggested_for_missing_dependency_adds_it_to_requirements_txt(shared, project, index):
    app = set_up_project_and_index(shared, project, index, "pip").write({"requirements.txt": "web==1\n"})
    output = app.run("asaman sync --no-hash", "required, but not installed: base")
    command = extract_commands_from_hints(output.partition("dependencies are missing")[2])
    assert f"--python-version {PYTHON_VERSION}" in command
    app.run("asaman sync --no-hash", "required, but not installed: base")
    assert "required" not in app.run(f"{command} -q; asaman sync --no-hash")
    assert installed_package_origins(app) == all_built_from_source("web-1", "base-1")
