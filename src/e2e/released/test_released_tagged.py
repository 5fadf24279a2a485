"""Tests projects that earlier releases synced with `build-rules = 3`, automatic build tags and a free-threaded Python.

`fast` has a C extension, so Python 3.14t and 3.11 each have a wheel. `plain` is pure Python, and 3.14t built it for both.
"""

import json
import re

import pytest
from released.releases import ASSERT_CLEAN_TREE, commit_with_build_records, read_sbom, serve_directory
from released.sample_groups import for_distinct_samples

pytestmark = [pytest.mark.x86_64, pytest.mark.conda]
ALL_WHEELS_KEPT = "3 wheels for Python 3.14t, 3.11: 3 kept"
ALL_WHEELS_MATCH = "3 of 3 wheels match"


@pytest.fixture(autouse=True)
def stored_sample(project, request):
    """Commits a stored project with the URL of this run's index, and yields the sample's directory."""
    with serve_directory(request.param / "index") as index:
        project.run(f"cp -r '{request.param}'/project/. .; sed -Ei 's|http://127.0.0.1:[0-9]+|{index.root}|' *.toml uv.lock wheels/*.json")
        commit_with_build_records(project)
        yield request.param


@for_distinct_samples("tagged", "project", "index")
def test_sync_and_verify_accept_released_wheels_with_build_tags(project, asaman):
    asaman("sync --no-install", ALL_WHEELS_KEPT)
    asaman("verify wheels", ALL_WHEELS_MATCH)
    project.run(ASSERT_CLEAN_TREE)


@for_distinct_samples("tagged", "project", "index", "sbom.cdx.json")
def test_sbom_lists_same_components_as_earlier_release(project, asaman, stored_sample):
    asaman("sbom -o sbom.cdx.json")
    assert read_sbom(project) == read_sbom(stored_sample)


@for_distinct_samples("tagged", "project", "index")
def test_sorting_lists_in_settings_changes_no_generated_file(project, asaman):
    settings = re.sub(r'(?<== )\[".*"\]', lambda array: json.dumps(sorted(json.loads(array[0]))), project.read("pyproject.toml"))
    assert '["3.11", "3.14t"]' in settings and '["yaml", "zlib"]' in settings
    project.write({"pyproject.toml": settings}).commit()
    asaman("sync --locked --no-install", ALL_WHEELS_KEPT)
    assert "match" not in asaman("verify wheels --since HEAD~")
    asaman("verify wheels", ALL_WHEELS_MATCH)
    project.run(f"rm wheels/*.whl; asaman sync --no-install; asaman lock; asaman-generate; {ASSERT_CLEAN_TREE}")
