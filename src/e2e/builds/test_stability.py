"""Tests that wheels are byte-identical regardless of user, directory, sandbox, umask, locale and parallelism.

CI builds three packages, the heavy tests six, and `./check --long` all of examples/requirements.txt. Each build starts with an empty cache.
"""

import functools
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
# These three have the backends setuptools and flit, and markupsafe has a C extension.
FEW_PACKAGES = ("six", "idna", "markupsafe")
MORE_PACKAGES = (*FEW_PACKAGES, "zipp", "iniconfig", "backoff")


@pytest.fixture(scope="module")
def wheel_builder(workspace, pytestconfig):
    """Returns a function that builds packages with a given user, sandbox, umask and so on, and returns the wheels' hashes."""
    # Run asaman from a copy of its repository, because the unprivileged users in these tests may be unable to read the original.
    checkout_copy = copy_checkout(workspace.at("program"), built=True)
    all_pins = (CHECKOUT / "examples/requirements.txt").read_text()

    def build_and_hash_wheels(parent, packages, user, sandbox, umask, jobs, variables):
        checkout_copy.write({"requirements.txt": all_pins if pytestconfig.option.long else example_pins(*packages)})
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
def baseline_builder(workspace, wheel_builder):
    """Returns a function that gives the hashes of these packages' wheels when root builds them."""
    return functools.cache(
        lambda packages: wheel_builder(workspace.at("+".join(packages)), packages, "root", "bwrap", "022", 1, "TZ=UTC LANG=C.UTF-8")
    )


@pytest.mark.parametrize(
    "packages, user, sandbox, umask, jobs, variables",
    [
        # CI runs only this first case, so it differs from the baseline build in every parameter.
        (FEW_PACKAGES, "nobody", "unshare", "077", 4, "TZ=Pacific/Auckland LANG=de_DE.UTF-8"),
        pytest.param(MORE_PACKAGES, "root", "unshare", "077", 4, "TZ=Asia/Kathmandu LANG=tr_TR.UTF-8", marks=pytest.mark.heavy),
        pytest.param(MORE_PACKAGES, "nobody", "bwrap", "077", 1, "TZ=Pacific/Honolulu LC_ALL=C", marks=pytest.mark.heavy),
        pytest.param(MORE_PACKAGES, "alone", "bwrap", "022", 2, "TZ=UTC", marks=pytest.mark.heavy),
        pytest.param(MORE_PACKAGES, "alone", "unshare", "022", 2, "TZ=UTC", marks=pytest.mark.heavy),
    ],
)
def test_wheels_are_identical_across_users_sandboxes_and_directories(
    project, wheel_builder, baseline_builder, packages, user, sandbox, umask, jobs, variables
):
    assert wheel_builder(project, packages, user, sandbox, umask, jobs, variables) == baseline_builder(packages)
