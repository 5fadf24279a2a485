"""Tests that a new version number alone changes no wheel and no generated file, by running this program under a second number."""

import json
import sys

import pytest
from harness.checkouts import find_built_program
from released.releases import ASSERT_CLEAN_TREE, commit_including_ignored_files
from sync.sample_projects import lock_dependencies, set_up_project_and_index

OTHER_VERSION = "0.9.9"


@pytest.fixture
def other_version(project):
    """Returns the command that starts this program as OTHER_VERSION, with a version.properties that hides the one in the jar."""
    program = find_built_program()
    resources = project.at("../resources").write({"org/asaman/cli/terminal/version.properties": f"version={OTHER_VERSION}\n"})
    options = ["-XX:TieredStopAtLevel=1", "--enable-native-access=ALL-UNNAMED", f"-Dasaman.uv={program.uv}", f"-Dasaman.python={sys.executable}"]
    return [f"{program.jdk}/bin/java", *options, "-cp", f"{resources}:{program.class_path}", "org.asaman.cli.Main"]


def read_synced_files(project):
    """Returns the content of the files that a sync writes, without the build records, which name the version that built each wheel."""
    files = [*project.path.glob("*.build.toml"), *project.path.glob("verified-*.txt"), *project.path.glob("wheels/*.whl")]
    return {file.name: file.read_bytes() for file in files}


def read_build_record(project):
    return json.loads(project.read("wheels/web-*.build.json"))


def test_another_version_number_changes_no_wheel_and_no_generated_file(shared, project, index, asaman, other_version):
    set_up_project_and_index(shared, project, index, "uv")
    lock_dependencies(project, "uv", ["web==1"])
    # With a cache of its own, the other version cannot pass its wheels on to the fresh sync below.
    project.run([*other_version, "sync", "--cache-dir", project / "../other-cache"])
    commit_including_ignored_files(project)
    other_files, other_record = read_synced_files(project), read_build_record(project)
    assert len(other_files) == 4
    assert other_record["run"]["program"] == f"asaman {OTHER_VERSION}"

    asaman("sync", ": 2 kept")
    asaman("sync --locked", ": 2 kept")
    asaman("verify wheels --require match", "2 of 2 wheels match")
    project.run(ASSERT_CLEAN_TREE)

    # A committed build record stays as it is, even if its wheel is built again.
    project.run(f"rm wheels/web-*.whl; asaman sync; {ASSERT_CLEAN_TREE}")

    project.run("rm -r wheels *.build.toml verified-*.txt; asaman sync")
    assert read_synced_files(project) == other_files
    fresh_record = read_build_record(project)
    assert fresh_record["run"]["program"] != other_record["run"]["program"]
    assert (fresh_record["wheel"], fresh_record["inputs"]) == (other_record["wheel"], other_record["inputs"])
