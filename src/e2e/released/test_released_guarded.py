"""Tests projects that earlier asaman versions synced for Python 3.15, with build rules 5, the guard, a `.prod.txt` and uv's block of a patch.

The package `fast` has a C extension, `plain` is in the group `dev`, and `web` has a patch and the build tool `maker`.
"""

import zlib

import pytest
from harness.packages import file_hashes, read_archive
from released.releases import ASSERT_CLEAN_TREE, restore_synced_project, serve_index_for_guarded_project
from released.sample_groups import for_each_distinct_stored_project

pytestmark = [pytest.mark.x86_64, pytest.mark.conda, for_each_distinct_stored_project("guarded", "*")]


@pytest.fixture(autouse=True)
def stored_project_dir(project, request):
    """Sets up a project that an earlier asaman version synced, with a mock index. Yields the original directory in src/test/released."""
    with serve_index_for_guarded_project(request.param / "index") as index:
        restore_synced_project(project, request.param / "project", index)
        yield request.param


def test_lock_with_build_rules_5_reproduces_wheels_and_generated_files(project, asaman, stored_project_dir):
    assert "build-rules = 5" in project.read("uv.lock.build.toml")
    asaman("sync --no-install", ": 3 kept")
    asaman("verify wheels --require match", "3 of 3 wheels match")
    project.run(f"{ASSERT_CLEAN_TREE}; rm wheels/*.whl verified-uv.prod.txt; asaman sync --no-install; {ASSERT_CLEAN_TREE}")
    assert file_hashes(project / "wheels") == file_hashes(stored_project_dir / "project/wheels")
    # A new lock would take maker 2.0, which is older than Python 3.15.
    assert read_archive(project.find_one("wheels/web-*.whl"))["web.py"] == b"safe = True\nmaker = 1"


def test_environment_with_guard_of_earlier_asaman_version_is_up_to_date_and_stays_guarded(project, asaman, stored_project_dir):
    project.run(f"uv venv --python 3.15; tar --no-same-owner -xf '{stored_project_dir}/venv.tar.gz' -C .venv")
    # The guard knows the lock by its checksum, and the lock now has the port of this test's index.
    state = project.find_one(".venv/lib/*/site-packages/_asaman_guard/state.txt")
    old, new = (zlib.crc32((folder / "uv.lock").read_bytes()) for folder in (stored_project_dir / "project", project))
    state.write_text(state.read_text().replace(f"checksum\t{old}", f"checksum\t{new}"))
    asaman("status")
    asaman("verify .venv --wheels wheels")
    assert "updated .venv" not in asaman("sync --locked", ": 3 kept")
    project.run(".venv/bin/python -c 'import fast, plain, web; assert web.safe'")
    project.run(["uv", "pip", "install", "--no-config", "--python", ".venv", "--reinstall", stored_project_dir / "index/web-1.0-py3-none-any.whl"])
    project.run(".venv/bin/python -c 'import web'", "was not installed by asaman", code=1)


def test_sync_removes_block_of_earlier_asaman_version_with_the_patch(project, asaman):
    project.run("uv sync --python 3.15", "run-asaman-sync-first", code=1)
    project.run("sed -i '/^\\[tool.asaman.packages.web/d; /^patches/d' pyproject.toml")
    asaman("sync --no-install", "removed the settings")
    assert "run-asaman-sync-first" not in project.read("pyproject.toml")
