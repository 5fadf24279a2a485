"""Avoids duplicate test runs: if several earlier asaman versions stored identical files, a test runs only once for them."""

import re

import pytest
from released.releases import EARLIER_VERSIONS_DIR


def find_files(folder, patterns):
    """Returns the files that match a glob pattern in `folder`, or are inside a matching directory, as relative paths."""
    matches = [path for pattern in patterns for path in folder.glob(pattern)]
    return sorted({file.relative_to(folder) for path in matches for file in (path, *path.rglob("*")) if file.is_file()})


def group_directories_with_identical_files(folders, patterns):
    """Groups the `folders` that contain identical files. Compares only files that match the glob `patterns`, and ignores port numbers.

    A test that reads only those files has the same result for every directory in a group, so it needs to run only once per group.
    """
    groups = {}
    for folder in sorted(folders):
        files = [(path, re.sub(rb"127\.0\.0\.1(:|%3A)\d+", b"INDEX", (folder / path).read_bytes())) for path in find_files(folder, patterns)]
        groups.setdefault(tuple(files), []).append(folder)
    return list(groups.values())


def format_test_id(group):
    """Returns a pytest ID such as `088a57c9+52afb5f2`: the commits of the asaman versions that wrote the directories in `group`."""
    return "+".join(folder.relative_to(EARLIER_VERSIONS_DIR).parts[0] for folder in group)


def for_each_distinct_stored_project(name, *patterns):
    """Returns a decorator that runs a test once for each directory src/test/released/*/`name`, which earlier asaman versions wrote.

    The glob `patterns` select the files that the test reads. If those files are identical in several directories, the test runs only once.
    The fixture `stored_project_dir` receives the directory.
    """
    groups = group_directories_with_identical_files(EARLIER_VERSIONS_DIR.glob(f"*/{name}"), patterns)
    assert groups, f"no release stored {name}"
    return pytest.mark.parametrize("stored_project_dir", [group[0] for group in groups], ids=list(map(format_test_id, groups)), indirect=True)
