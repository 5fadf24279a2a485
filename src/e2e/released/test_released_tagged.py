"""Tests projects that earlier asaman versions synced with automatic wheel build tags and a free-threaded Python.

Their locks have `build-rules = 3`. The package `fast` has a C extension, so it has one wheel for Python 3.14t and one for 3.11.
The package `plain` is pure Python, so both versions use the one wheel that 3.14t built.
"""

import json
import re

import pytest
from released.releases import ASSERT_CLEAN_TREE, read_sbom, restore_synced_project, serve_directory_as_index
from released.sample_groups import for_each_distinct_stored_project

pytestmark = [pytest.mark.x86_64, pytest.mark.conda]
ALL_WHEELS_KEPT = "3 wheels for Python 3.14t, 3.11: 3 kept"
ALL_WHEELS_MATCH = "3 of 3 wheels match"


@pytest.fixture(autouse=True)
def stored_project_dir(project, request):
    """Sets up a project that an earlier asaman version synced, with a mock index. Yields the original directory in src/test/released."""
    with serve_directory_as_index(request.param / "index") as index:
        restore_synced_project(project, request.param / "project", index)
        yield request.param


@for_each_distinct_stored_project("tagged", "project", "index")
def test_wheels_with_build_tags_from_earlier_asaman_version_pass_sync_and_verify(project, asaman):
    asaman("sync --no-install", ALL_WHEELS_KEPT)
    asaman("verify wheels", ALL_WHEELS_MATCH)
    project.run(ASSERT_CLEAN_TREE)


@for_each_distinct_stored_project("tagged", "project", "index", "sbom.cdx.json")
def test_sbom_lists_same_components_as_earlier_asaman_version(project, asaman, stored_project_dir):
    asaman("sbom -o sbom.cdx.json")
    assert read_sbom(project) == read_sbom(stored_project_dir)


@for_each_distinct_stored_project("tagged", "project", "index")
def test_sorting_lists_in_settings_changes_no_generated_file(project, asaman):
    settings = re.sub(r'(?<== )\[".*"\]', lambda array: json.dumps(sorted(json.loads(array[0]))), project.read("pyproject.toml"))
    assert '["3.11", "3.14t"]' in settings and '["yaml", "zlib"]' in settings
    project.write({"pyproject.toml": settings}).commit()
    asaman("sync --locked --no-install", ALL_WHEELS_KEPT)
    assert "match" not in asaman("verify wheels --since HEAD~")
    asaman("verify wheels", ALL_WHEELS_MATCH)
    project.run(f"rm wheels/*.whl; asaman sync --no-install; asaman lock; asaman-generate; {ASSERT_CLEAN_TREE}")
