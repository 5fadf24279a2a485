"""Finds the releases that stored identical files, so that a test runs only once for all of them."""

import re

import pytest
from released.releases import SAMPLES


def find_files(folder, patterns):
    """Returns the files that match a glob pattern in `folder`, or are inside a matching directory, as relative paths."""
    matches = [path for pattern in patterns for path in folder.glob(pattern)]
    return sorted({file.relative_to(folder) for path in matches for file in (path, *path.rglob("*")) if file.is_file()})


def group_identical_samples(folders, patterns):
    """Groups the sample directories whose files for `patterns` are equal apart from the port of the mock index.

    A test that reads only these files has the same result for a whole group, so it needs to run only once for each.
    """
    groups = {}
    for folder in sorted(folders):
        files = [(path, re.sub(rb"127\.0\.0\.1(:|%3A)\d+", b"INDEX", (folder / path).read_bytes())) for path in find_files(folder, patterns)]
        groups.setdefault(tuple(files), []).append(folder)
    return list(groups.values())


def format_test_id(group):
    """Returns the releases of a group of sample directories, as in `088a57c9+52afb5f2`."""
    return "+".join(folder.relative_to(SAMPLES).parts[0] for folder in group)


def for_distinct_samples(name, *patterns):
    """Parametrizes the fixture `stored_sample` over the releases' directories `name` that differ in the files for `patterns`."""
    groups = group_identical_samples(SAMPLES.glob(f"*/{name}"), patterns)
    assert groups, f"no release stored {name}"
    return pytest.mark.parametrize("stored_sample", [group[0] for group in groups], ids=list(map(format_test_id, groups)), indirect=True)
