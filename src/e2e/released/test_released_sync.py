"""Tests projects that earlier releases synced for two Python versions, with an extra and an `--only-binary` package."""

import re
import textwrap

import pytest
from harness.packages import file_hashes
from released.releases import ASSERT_CLEAN_TREE, SAMPLES, commit_with_build_records, serve_synced_packages
from released.sample_groups import for_distinct_samples

pytestmark = [pytest.mark.x86_64, pytest.mark.conda]

# Release dfaa0efc did not yet save the sync options in a `[tool.asaman.sync]` table.
OLDEST_SAMPLE = SAMPLES / "dfaa0efc/synced"
for_each_project = for_distinct_samples("synced", "*")


@pytest.fixture(autouse=True)
def stored_sample(project, request):
    """Commits a stored project with the URL of this run's index, and yields the sample's directory."""
    with serve_synced_packages() as index:
        project.run(f"cp -r '{request.param}'/. .; sed -Ei 's|http://127.0.0.1:[0-9]+|{index.root}|' *.toml uv.lock wheels/*.json")
        commit_with_build_records(project)
        yield request.param


@for_each_project
def test_sync_lock_and_generate_leave_released_project_unchanged(project, asaman):
    asaman("sync --locked", "4 wheels for Python 3.11, 3.12: 4 kept\n  not built from source: closed\n")
    project.run(".venv/bin/python -c 'import web, closed, driver'")
    project.run(f"asaman sync; asaman lock; asaman-generate --check; asaman-generate; {ASSERT_CLEAN_TREE}")


@for_each_project
def test_verify_accepts_wheels_synced_by_earlier_release(asaman, stored_sample):
    output = asaman("verify wheels", "3 of 3 wheels match", "published wheels: 1 of 1")
    assert ("run `asaman sync --fix`, or add to" in output) == (stored_sample == OLDEST_SAMPLE)


@pytest.mark.parametrize("stored_sample", [OLDEST_SAMPLE], ids=["dfaa0efc"], indirect=True)
def test_adding_suggested_sync_table_silences_warning_without_changing_files(project, asaman):
    hint = asaman("sync --no-install", "or add to pyproject.toml:").partition("or add to pyproject.toml:")[2]
    table = re.match(r"(\n(  .*)?)+", hint)[0]
    project.write({"pyproject.toml": project.read("pyproject.toml") + textwrap.dedent(table)}).commit()
    assert "warning" not in project.run(f"asaman sync --no-install; asaman sync --locked --no-install; {ASSERT_CLEAN_TREE}")


# The test deletes `wheels`, so the other files in that directory cannot affect it.
@for_distinct_samples("synced", "*.*", "wheels/*.whl")
def test_sync_and_build_reproduce_wheels_from_released_lock(project, asaman, stored_sample):
    project.run("rm -r wheels; asaman sync --locked --no-install; asaman build --locked -o again")
    assert file_hashes(project / "wheels") == file_hashes(project / "again") == file_hashes(stored_sample / "wheels")
