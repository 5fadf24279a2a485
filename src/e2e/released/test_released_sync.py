"""Tests projects that earlier asaman versions synced for two Pythons, with an extra and an `--only-binary` package."""

import re
import textwrap

import pytest
from harness.packages import file_hashes
from released.releases import ASSERT_CLEAN_TREE, EARLIER_VERSIONS_DIR, restore_synced_project, serve_index_for_synced_projects
from released.sample_groups import for_each_distinct_stored_project

pytestmark = [pytest.mark.x86_64, pytest.mark.conda]

# The asaman version that wrote this project saved no `[tool.asaman.sync]` table, so later versions derive one, and a sync saves it.
OLDEST_PROJECT = EARLIER_VERSIONS_DIR / "dfaa0efc/synced"
for_each_stored_project = for_each_distinct_stored_project("synced", "*")


@pytest.fixture(autouse=True)
def stored_project_dir(project, request):
    """Sets up a project that an earlier asaman version synced, with a mock index. Yields the original directory in src/test/released."""
    with serve_index_for_synced_projects() as index:
        restore_synced_project(project, request.param, index)
        yield request.param


@for_each_stored_project
def test_commands_change_no_files_in_project_synced_by_earlier_asaman_version(project, asaman, stored_project_dir):
    asaman("sync --locked", "4 wheels for Python 3.11, 3.12: 4 kept\n  not built from source: closed\n")
    project.run(".venv/bin/python -c 'import web, closed, driver'")
    project.run(f"asaman-generate --check; {ASSERT_CLEAN_TREE}")
    if stored_project_dir == OLDEST_PROJECT:
        project.run("asaman sync; git diff --exit-code -- . ':!pyproject.toml'; grep -F '[tool.asaman.sync.' pyproject.toml")
        # `asaman lock` notes in the build lock that the settings have the table.
        project.run("asaman lock; git diff --exit-code -I '^(created-by|#)' -- . ':!pyproject.toml'")
        project.commit()
    project.run(f"asaman sync; asaman lock; asaman-generate --check; asaman-generate; {ASSERT_CLEAN_TREE}")


@for_each_stored_project
def test_verify_accepts_wheels_synced_by_earlier_asaman_version(asaman, stored_project_dir):
    output = asaman("verify wheels", "3 of 3 wheels match", "published wheels: 1 of 1")
    assert ("run `asaman sync`, or add to" in output) == (stored_project_dir == OLDEST_PROJECT)


@pytest.mark.parametrize("stored_project_dir", [OLDEST_PROJECT], ids=["dfaa0efc"], indirect=True)
def test_adding_suggested_table_to_pyproject_silences_sync_warning(project, asaman):
    hint = asaman("sync --locked --no-install", "or add to pyproject.toml:").partition("or add to pyproject.toml:")[2]
    table = re.match(r"(\n(  .*)?)+", hint)[0]
    project.write({"pyproject.toml": project.read("pyproject.toml") + textwrap.dedent(table)}).commit()
    assert "warning" not in project.run(f"asaman sync --no-install; asaman sync --locked --no-install; {ASSERT_CLEAN_TREE}")


# The test deletes wheels/*.json, so the patterns omit those files.
@for_each_distinct_stored_project("synced", "*.*", "wheels/*.whl")
def test_lock_from_earlier_asaman_version_reproduces_identical_wheels(project, asaman, stored_project_dir):
    project.run("rm -r wheels; asaman sync --locked --no-install; asaman build --locked -o again")
    assert file_hashes(project / "wheels") == file_hashes(project / "again") == file_hashes(stored_project_dir / "wheels")
