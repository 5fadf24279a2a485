"""Tests which commit the job `prove` trusts in a pull request. These tests do not start asaman."""

import pytest
from ci.workflows import ASAMAN_CI


def format_pins(**digits):
    return "".join(f"{name}==1 \\\n    --hash=sha256:{str(digit) * 64}\n" for name, digit in digits.items())


def commit_pins(project, **digits):
    return project.write({"verified-requirements.txt": format_pins(**digits)}).commit()


def prove(project, base, target="main"):
    """Runs the step with a script in place of asaman, and returns the arguments that it got."""
    temp = project.at("../temp").write({"asaman/bin/asaman": '#!/bin/sh\necho "$@" >&2\n'})
    temp.run("chmod +x asaman/bin/asaman")
    job = project.at(RUNNER_TEMP=temp, ASAMAN_CI_BASE=base, ASAMAN_CI_TARGET_BRANCH=target, ASAMAN_CI_DEFAULT_BRANCH="main")
    return job.run([ASAMAN_CI, "prove"])


@pytest.fixture
def history(project):
    """Returns two commits of `main`, the second of which replaces the wheel of `a`. The checkout is at the first."""
    project.write({"asaman.toml": '[sync."requirements.txt"]\n', "requirements.txt": ""})
    commits = commit_pins(project, a=1, b=2, c=3, d=4), commit_pins(project, a=5, b=2, c=3, d=4)
    project.run("git update-ref refs/remotes/origin/main main; git checkout -qb update main~")
    return commits


@pytest.mark.parametrize("changes", [{"d": 6}, {"a": 6}, {"d": 1}], ids=["clean merge", "conflict", "replaced wheel comes back"])
def test_pull_request_that_is_behind_is_compared_with_tip(project, history, changes):
    commit_pins(project, **{"a": 1, "b": 2, "c": 3, "d": 4} | changes)
    assert f"--since={history[1]}" in prove(project, history[1])


def test_pull_request_to_another_branch_is_compared_with_default_branch(project, history):
    project.run("git merge -q main")
    other_branch = commit_pins(project, a=5, b=2, c=3, d=6)
    project.write({"README.md": ""}).commit()
    assert f"--since={history[1]}" in prove(project, other_branch, target="other")
