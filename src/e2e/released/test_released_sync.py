"""A project that a release synced keeps its files and its exit codes."""

import re
import textwrap

import pytest
from harness.packages import file_hashes
from released.releases import ASSERT_CLEAN_TREE, SAMPLES, synced_index

pytestmark = [pytest.mark.x86_64, pytest.mark.conda]

# This release wrote no table into the settings.
FIRST = SAMPLES / "dfaa0efc/synced"
# For later releases, CI runs the project of test_released_platforms.py.
PROJECTS = [pytest.param(folder, marks=[] if folder == FIRST else pytest.mark.heavy) for folder in sorted(SAMPLES.glob("*/synced"))]


@pytest.fixture(autouse=True, params=PROJECTS, ids=lambda folder: folder.parent.name)
def sample(project, request):
    """The project has the sample's files, committed, with the address of this run's index."""
    with synced_index() as index:
        project.run(f"cp -r '{request.param}'/. .; sed -Ei 's|http://127.0.0.1:[0-9]+|{index.root}|' *.toml uv.lock wheels/*.json")
        project.commit()
        yield request.param


@pytest.mark.heavy
def test_no_command_changes_a_file(project, asaman):
    asaman("sync --locked", "4 wheels for Python 3.11, 3.12: 4 kept\n  not built from source: closed\n")
    project.run(".venv/bin/python -c 'import web, closed, driver'")
    project.run(f"asaman sync; asaman lock; asaman-generate --check; asaman-generate; {ASSERT_CLEAN_TREE}")


def test_its_wheels_are_proved(asaman, sample):
    output = asaman("verify wheels", "3 of 3 wheels match", "published wheels: 1 of 1")
    assert ("run `asaman sync --fix`, or add to" in output) == (sample == FIRST)


@pytest.mark.parametrize("sample", [FIRST], ids=["dfaa0efc"], indirect=True)
def test_the_table_of_the_warning_ends_it_and_changes_no_other_file(project, asaman):
    hint = asaman("sync --no-install", "or add to pyproject.toml:").partition("or add to pyproject.toml:")[2]
    table = re.match(r"(\n(  .*)?)+", hint)[0]
    project.write({"pyproject.toml": project.read("pyproject.toml") + textwrap.dedent(table)}).commit()
    assert "warning" not in project.run(f"asaman sync --no-install; asaman sync --locked --no-install; {ASSERT_CLEAN_TREE}")


def test_its_lock_gives_the_same_wheels(project, asaman, sample):
    project.run("rm -r wheels; asaman sync --locked --no-install; asaman build --locked -o again")
    assert file_hashes(project / "wheels") == file_hashes(project / "again") == file_hashes(sample / "wheels")
