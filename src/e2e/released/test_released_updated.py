"""Tests projects that earlier asaman versions synced with build rules 4, a checked patch and `check-updates`.

The package `fast` has a C extension. The package `web` has a patch, and its build lock entry records that a sync has checked the patch.
The package `demo` was updated from 1.0 to 1.1. That update adds a .pth file, and a module that its commit lacks.
Both files stop the update, and asaman-accepted.toml accepts them.
"""

import json

import pytest
from harness.packages import file_hashes, read_archive
from released.releases import ASSERT_CLEAN_TREE, commit_including_ignored_files, list_json_fields, run_and_read_json_report, serve_directory_as_index
from released.sample_groups import for_each_distinct_stored_project

pytestmark = [pytest.mark.x86_64, pytest.mark.conda, for_each_distinct_stored_project("updated", "*")]
FILES_THAT_STOP_UPDATE = "demo.pth", "table.py"


@pytest.fixture(autouse=True)
def stored_project_dir(project, request):
    """Sets up a project whose last commit is the update, with a mock index. Yields the original directory in src/test/released."""
    project.run(f"git clone -q --bare '{request.param}/repository.bundle' ../repository")
    with serve_directory_as_index(request.param / "index") as index:
        set_index_url = f"sed -Ei 's|http://127.0.0.1:[0-9]+|{index.root}|' *.toml wheels/*.json"
        project.run(f"cp -r '{request.param}'/{{project,before}}/. .; rm asaman-accepted.toml wheels/demo-*; {set_index_url}")
        commit_including_ignored_files(project)
        project.run(f"cp -r '{request.param}'/project/. .; {set_index_url}")
        commit_including_ignored_files(project)
        yield request.param


def test_lock_with_build_rules_4_reproduces_wheels_of_earlier_asaman_version(project, asaman, stored_project_dir):
    assert "build-rules = 4" in project.read("requirements.build.toml")
    project.run("rm -r wheels")
    asaman("sync --locked --no-install")
    # Under build rules 4, the patched file is the newest, and no other hook has run in the process that builds the wheel.
    assert read_archive(project.find_one("wheels/web-*.whl"))["web.py"].decode() == repr(("safe = True\n", True, []))
    assert file_hashes(project / "wheels") == file_hashes(stored_project_dir / "project/wheels")
    project.run("git diff --exit-code -- . ':!wheels'")


def test_sync_trusts_patch_check_that_earlier_asaman_version_recorded_in_lock(project, asaman):
    """The cache is empty, so only the line `require-patch` in the build lock can tell that the wheel has its patch."""
    assert "require-patch fix.patch except" in project.read("requirements.build.toml")
    output = asaman("sync --locked --no-install --cache-dir ../empty", ": 3 kept")
    assert "cannot confirm that the wheel has its patches" not in output
    project.run(ASSERT_CLEAN_TREE)


def test_sync_passes_update_only_with_decisions_of_earlier_asaman_version(project, asaman, stored_project_dir):
    project.run("git restore --source HEAD~ .; git restore requirements.txt")
    asaman("sync --no-install", *FILES_THAT_STOP_UPDATE, code=1)
    project.run("git restore asaman-accepted.toml")
    asaman("sync --no-install")
    assert "# checked: demo 1.1 repository=" in project.read("verified-requirements.txt")
    if stored_project_dir.parent.name == "c335fefc6":
        # That version wrote no check comment, and its seal had no digest of the tool files.
        project.run("sed -Ei '/# checked: demo/d; /# wheel: demo/s/-[0-9a-f]{16}$//' verified-requirements.txt")
    project.run("git diff --exit-code -- . ':!wheels/*.json'")


def test_verify_passes_update_only_with_decisions_of_earlier_asaman_version(project, asaman, stored_project_dir):
    report = run_and_read_json_report(project, "verify wheels --since HEAD~")
    assert list_json_fields(json.loads((stored_project_dir / "report.json").read_text())) <= list_json_fields(report)
    project.run(f"rm report.json; {ASSERT_CLEAN_TREE}; rm asaman-accepted.toml")
    asaman("verify wheels --since HEAD~", *FILES_THAT_STOP_UPDATE, code=1)
