"""Tests that wheels are byte-identical regardless of user, directory, sandbox, umask, locale and parallelism.

The tests build six packages by default, and all of examples/requirements.txt with `./check --long`. Each build starts with an empty cache.
"""

import os

import pytest
from harness import CHECKOUT
from harness.checkouts import copy_checkout
from harness.packages import example_pins, file_hashes
from harness.project import as_user

pytestmark = pytest.mark.root
# Each value is a command prefix that runs a build as one kind of user. The key "alone" simulates a rootless container:
# the build runs as root in a user namespace that maps no other user.
USER_COMMAND_PREFIXES = {"root": "", "nobody": as_user(), "alone": f"{as_user()} unshare --user --map-root-user"}


@pytest.fixture(scope="module")
def wheel_builder(workspace, pytestconfig):
    """Returns a function that builds a fixed list of packages with a given user, sandbox, umask and so on, and returns the wheels' hashes."""
    default_pins = example_pins("six", "zipp", "idna", "iniconfig", "backoff", "markupsafe")
    # Run asaman from a copy of its repository, because the unprivileged users in these tests may be unable to read the original.
    checkout_copy = copy_checkout(workspace.at("program"), built=True)
    checkout_copy.write({"requirements.txt": (CHECKOUT / "examples/requirements.txt").read_text() if pytestconfig.option.long else default_pins})

    def build_and_hash_wheels(parent, user, sandbox, umask, jobs, variables):
        folder = parent.at(f"{user}, {sandbox}, -j{jobs}", XDG_CACHE_HOME=None)
        folder.env["HOME"] = folder.at("home")
        if user != "root":
            for path in (folder, folder / "home"):
                os.chown(path, 65534, 65534)
        options = f"-o wheels -j {jobs} --sandbox {sandbox} --python /usr/bin/python3 --cache-dir store"
        folder.run(
            f"umask {umask}; {USER_COMMAND_PREFIXES[user]} env {variables} {checkout_copy}/asaman -r {checkout_copy}/requirements.txt {options}"
        )
        return file_hashes(folder / "wheels")

    return build_and_hash_wheels


@pytest.fixture(scope="module")
def baseline_wheel_hashes(workspace, wheel_builder):
    return wheel_builder(workspace, "root", "bwrap", "022", 1, "TZ=UTC LANG=C.UTF-8")


@pytest.mark.parametrize(
    "user, sandbox, umask, jobs, variables",
    [
        # CI runs only this first case, so it differs from the baseline build in every parameter.
        ("nobody", "unshare", "077", 4, "TZ=Pacific/Auckland LANG=de_DE.UTF-8"),
        pytest.param("root", "unshare", "077", 4, "TZ=Asia/Kathmandu LANG=tr_TR.UTF-8", marks=pytest.mark.heavy),
        pytest.param("nobody", "bwrap", "077", 1, "TZ=Pacific/Honolulu LC_ALL=C", marks=pytest.mark.heavy),
        pytest.param("alone", "bwrap", "022", 2, "TZ=UTC", marks=pytest.mark.heavy),
        pytest.param("alone", "unshare", "022", 2, "TZ=UTC", marks=pytest.mark.heavy),
    ],
)
def test_wheels_are_identical_across_users_sandboxes_and_directories(
    project, wheel_builder, baseline_wheel_hashes, user, sandbox, umask, jobs, variables
):
    assert wheel_builder(project, user, sandbox, umask, jobs, variables) == baseline_wheel_hashes
