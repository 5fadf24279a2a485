"""Tests the errors and hints that asaman prints when a command is misused in a project managed by `asaman sync`."""

import pytest
from harness.packages import read_archive, sha256
from harness.scripted import scripted_sdist
from sync.sample_projects import (
    all_built_from_source,
    extract_commands_from_hints,
    installed_package_origins,
    lock_dependencies,
    set_up_project_and_index,
)

PATCH = "--- a/module.py\n+++ b/module.py\n@@ -1 +1 @@\n-safe = False\n+safe = True\n"


@pytest.fixture
def synced_project(shared, project, index):
    set_up_project_and_index(shared, project, index, "uv")
    lock_dependencies(project, "uv", ["web==2"], ["base==1"])
    project.run("uv sync; asaman sync --group :none:")
    return project


def test_following_hint_builds_wheels_for_new_dependency_group(synced_project):
    synced_project.run("asaman verify .venv --wheels wheels", "base 1", "the `groups` or `extras` setting", code=1)
    synced_project.run(
        extract_commands_from_hints(
            synced_project.run("asaman sync --locked --group dev", "a requested group or extra is not in the saved settings", code=1)
        )
    )
    synced_project.run("asaman sync --locked --group dev; asaman verify .venv --wheels wheels")
    assert installed_package_origins(synced_project) == all_built_from_source("app-1", "base-1", "web-2")


def test_sync_with_no_build_option_distinguishes_tampered_wheel_from_missing_wheel(synced_project):
    synced_project.run(
        "cp wheels/web-*.whl changed.zip; echo marker > marker.py; python3 -m zipfile -c changed.zip marker.py; mv changed.zip wheels/web-*.whl"
    )
    output = synced_project.run("asaman sync --locked --no-build", "web-2-py3-none-any.whl exists, but verified-uv.txt lacks its hash", code=1)
    synced_project.run(extract_commands_from_hints(output), "web 2", code=1)
    assert "exists" not in synced_project.run("rm wheels/web-*.whl; asaman sync --locked --no-build --cache-dir ../empty", "missing: web==2", code=1)


def test_build_command_warns_when_writing_to_wheel_directory_managed_by_sync_command(synced_project):
    warning = "which is only for the wheels of `asaman sync`"
    assert warning not in synced_project.run("asaman build; asaman build . -o dist; asaman verify wheels")
    synced_project.run("asaman build .", warning)
    synced_project.run("asaman verify wheels", "app-1", code=1)


def test_evidence_command_exports_patches_and_git_sources_used_to_build_wheels(project, index, repository):
    library = repository("library")
    ((name, content),) = scripted_sdist("library", "FILES = {}").items()
    library.write({name: content}).run(f"tar -xf {name} --strip-components 1; rm {name}")
    requirements = f"library @ git+https://code.example/team/library@{library.commit()}\n"
    requirements += index.publish(scripted_sdist("demo", 'FILES = {"module.py": open("module.py").read()}', {"module.py": "safe = False\n"}))
    settings = 'packages.demo.patches = ["fix.patch"]\n[sync."requirements.txt"]\nhermetic = false\n'
    project.write({"asaman.toml": settings, "requirements.txt": requirements, "fix.patch": PATCH}).run("asaman sync --no-install")

    project.run("asaman evidence requirements.txt", "checking the published wheels", "with `wheels` as its only target", code=(0, 1))
    output = project.run("asaman evidence wheels -o evidence.zip")
    assert "warning" not in output and "published" not in output

    files = read_archive(project / "evidence.zip")
    assert files["patches/demo-1.0/01-fix.patch"].decode() == PATCH
    assert f"{sha256(project / 'fix.patch')}  patches/demo-1.0/01-fix.patch" in files["SHA256SUMS"].decode()
    assert sorted(path.partition("-")[0] for path in files if path.startswith("sources/")) == ["sources/demo", "sources/library"]
