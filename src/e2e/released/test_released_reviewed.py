"""Tests projects in which earlier asaman versions reviewed, accepted and recorded updates. sample_updates.py describes the packages.

The update check may reword its output, and may call an update `unchecked` that an earlier version passed or stopped.
So these tests assert only exit codes, unchanged files and JSON fields, and that an update with new foreign code needs its decision.
"""

import json
import re
import shutil

import pytest
from harness.packages import file_hashes
from released.releases import (
    ASSERT_CLEAN_TREE,
    commit_including_ignored_files,
    list_json_fields,
    pause_outage,
    run_and_read_json_report,
    run_review_case,
    serve_index_and_code_hosts,
)
from released.sample_groups import for_each_distinct_stored_project

pytestmark = [pytest.mark.x86_64, pytest.mark.conda, for_each_distinct_stored_project("reviewed", "*")]
DECISIONS, VERIFIED_FILE = "asaman-accepted.toml", "verified-requirements.txt"
# `generated` has a decision too, but its old release had the same kind of file, so the update need not stop.
# Nor does `moved`, whose new repository has the same owner.
NEED_DECISION = {"added", "edited", "hooked", "padded", "patterned", "scripted", "tripped"}


@pytest.fixture(autouse=True)
def stored_project_dir(project, request):
    """Sets up a project whose last commit has the synced updates. Yields the original directory in src/test/released."""
    with serve_index_and_code_hosts(project, request.param) as index:
        for state in ("before", "project"):
            project.run(f"rm -rf wheels; cp -r '{request.param}/{state}'/. .")
            project.run(f"sed -Ei 's|http://127.0.0.1:[0-9]+|{index.root}|' *.toml wheels/*.json")
            commit_including_ignored_files(project)
        yield request.param


def go_back_to_before_sync(project):
    """Makes the state before the updates the last commit, and leaves only the new requirements.txt in the working tree."""
    project.run("git reset -q --hard HEAD~; git restore --source ORIG_HEAD requirements.txt")


def list_stopped_updates(report):
    return {update["name"] for update in report["updates"] if update["result"] == "stopped"}


def list_seals(folder):
    return re.findall(r"# wheel: .*", (folder / VERIFIED_FILE).read_text())


def test_review_keeps_exit_codes_and_json_fields_of_earlier_asaman_version(project, stored_project_dir):
    go_back_to_before_sync(project)
    for name, case in json.loads((stored_project_dir / "review/cases.json").read_text()).items():
        # Versions up to 1.2.0 let a review pass while a code host was down.
        report = run_review_case(project, stored_project_dir, case | ({"code": 1} if name == "unreachable" else {}))
        assert list_json_fields(case["report"]) <= list_json_fields(report), name
        assert report["schema"] == case["report"]["schema"], name


def test_review_passes_updates_only_with_decisions_of_earlier_asaman_version(project, asaman, stored_project_dir):
    go_back_to_before_sync(project)
    project.run("rm ../host/outage")
    assert list_stopped_updates(run_and_read_json_report(project, "review --since HEAD", code=1)) >= NEED_DECISION
    shutil.copy(stored_project_dir / "review" / DECISIONS, project)
    if stored_project_dir.parent.name == "af89204cf":
        # That version asked for no decision on a package's first repository, nor on the build script of an sdist.
        report = run_and_read_json_report(project, "review --since HEAD", code=1)
        assert list_stopped_updates(report) == {"settled", "scripted"}
        reasons = {(update["name"], file["path"]): file["reason"] for update in report["updates"] for file in update["files"]}
        assert (reasons["scripted", "scripted/table.py"], reasons["scripted", "build.py"]) == ("accepted", "unexplained")
    else:
        asaman("review --since HEAD")
    assert project.read(DECISIONS) == (stored_project_dir / "review" / DECISIONS).read_text()


def test_sync_passes_updates_with_decisions_of_earlier_asaman_version_and_writes_same_seals(project, asaman, stored_project_dir):
    go_back_to_before_sync(project)
    asaman("sync --no-install", code=1)
    shutil.copy(stored_project_dir / "project" / DECISIONS, project)
    asaman("sync --no-install")
    assert project.read(DECISIONS) == (stored_project_dir / "project" / DECISIONS).read_text()
    assert file_hashes(project / "wheels") == file_hashes(stored_project_dir / "project/wheels")
    assert list_seals(project) == list_seals(stored_project_dir / "project")


def test_sync_keeps_record_and_seals_of_earlier_asaman_version(project, asaman):
    """With an empty cache and no index, only its seal can show that a wheel is current."""
    assert re.search(r"# wheel: honest-.* [0-9a-f]{16}-[0-9a-f]{16}\n", project.read(VERIFIED_FILE))
    asaman("sync --locked --no-install --no-index --cache-dir ../empty")
    asaman("sync --no-install")
    project.run(ASSERT_CLEAN_TREE)


def test_verify_confirms_record_only_with_decisions_of_earlier_asaman_version(project, asaman):
    with pause_outage(project):
        asaman("verify wheels --since HEAD~")
    project.run(f"{ASSERT_CLEAN_TREE}; rm {DECISIONS}")
    assert list_stopped_updates(run_and_read_json_report(project, "verify wheels --since HEAD~", code=1)) >= NEED_DECISION


def test_sync_completes_check_that_earlier_asaman_version_left_open(project, asaman):
    """The code host of `unreachable` now answers. The sync must check that update, and leave the other comments as they are."""
    assert "# unchecked: unreachable 1.1 reason=unreachable" in project.read(VERIFIED_FILE)
    project.run("rm ../host/outage")
    asaman("sync --no-install")
    assert "# checked: unreachable 1.1 " in project.read(VERIFIED_FILE)
    project.run("git diff --exit-code --ignore-matching-lines '# [a-z]*: unreachable '")
