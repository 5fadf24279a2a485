"""The same wheels, whoever builds them, where and how.

It builds one package of every kind, or with --long the whole example. Each run starts with an empty cache.
"""

import os

import pytest
from harness import CHECKOUT
from harness.checkouts import copy_checkout
from harness.packages import example_pins, file_hashes
from harness.project import as_user

pytestmark = [pytest.mark.root, pytest.mark.heavy]
# "alone" is root of a user namespace in which nobody else is mapped, as in rootless containers.
USERS = {"root": "", "nobody": as_user(), "alone": f"{as_user()} unshare --user --map-root-user"}


@pytest.fixture(scope="module")
def build(workspace, pytestconfig):
    kinds = example_pins("six", "zipp", "idna", "iniconfig", "backoff", "markupsafe")
    copy = copy_checkout(workspace.at("program"), built=True)  # other users may not reach the checkout
    copy.write({"requirements.txt": (CHECKOUT / "examples/requirements.txt").read_text() if pytestconfig.option.long else kinds})

    def wheels(parent, user, sandbox, umask, jobs, variables):
        folder = parent.at(f"{user}, {sandbox}, -j{jobs}", XDG_CACHE_HOME=None)
        folder.env["HOME"] = folder.at("home")
        if user != "root":
            for path in (folder, folder / "home"):
                os.chown(path, 65534, 65534)
        options = f"-o wheels -j {jobs} --sandbox {sandbox} --python /usr/bin/python3 --store store"
        folder.run(f"umask {umask}; {USERS[user]} env {variables} {copy}/asaman -r {copy}/requirements.txt {options}")
        return file_hashes(folder / "wheels")

    return wheels


@pytest.fixture(scope="module")
def expected(workspace, build):
    return build(workspace, "root", "bwrap", "022", 1, "TZ=UTC LANG=C.UTF-8")


@pytest.mark.parametrize(
    "user, sandbox, umask, jobs, variables",
    [
        ("root", "unshare", "077", 4, "TZ=Asia/Kathmandu LANG=tr_TR.UTF-8"),
        ("nobody", "bwrap", "077", 1, "TZ=Pacific/Honolulu LC_ALL=C"),
        ("nobody", "unshare", "022", 4, "TZ=Pacific/Auckland LANG=de_DE.UTF-8"),
        ("alone", "bwrap", "022", 2, "TZ=UTC"),
        ("alone", "unshare", "022", 2, "TZ=UTC"),
    ],
)
def test_every_user_gets_the_same_bytes_in_a_deeper_folder(project, build, expected, user, sandbox, umask, jobs, variables):
    assert build(project, user, sandbox, umask, jobs, variables) == expected
