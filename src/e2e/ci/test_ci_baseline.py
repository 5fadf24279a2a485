"""Tests which commit the job `prove` trusts. These tests do not start asaman."""

import pytest
from ci.workflows import ASAMAN_CI


def format_pins(**digits):
    return "".join(f"{name}==1 \\\n    --hash=sha256:{str(digit) * 64}\n" for name, digit in digits.items())


def commit_pins(project, **digits):
    return project.write({"verified-requirements.txt": format_pins(**digits)}).commit()


def prepare_job(project, **environment):
    """Puts a script in place of asaman, which prints the arguments that it gets."""
    temp = project.at("../temp").write({"asaman/bin/asaman": '#!/bin/sh\necho "$@" >&2\n'})
    temp.run("chmod +x asaman/bin/asaman")
    return project.at(RUNNER_TEMP=temp, **environment)


def prove(project, base, target="main"):
    job = prepare_job(project, ASAMAN_CI_BASE=base, ASAMAN_CI_TARGET_BRANCH=target, ASAMAN_CI_DEFAULT_BRANCH="main")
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


@pytest.mark.parametrize(
    "content",
    [format_pins(a=6).encode("utf-16"), format_pins(a=6).encode("utf-32"), "# coding: utf-7\n" + format_pins(a=6).replace("sha", "+AHM-ha")],
    ids=["utf-16", "utf-32", "utf-7"],
)
def test_encoding_cannot_hide_that_wheelhouse_lacks_a_wheel(project, history, index, tmp_path, content):
    pushed = project.write({"verified-requirements.txt": content}).commit()
    outputs = tmp_path / "outputs"
    job = prepare_job(project, GITHUB_OUTPUT=outputs, ASAMAN_CI_WHEELHOUSE=index.url, ASAMAN_CI_PUSHED=pushed)
    job.run([ASAMAN_CI, "fetch", tmp_path / "wheels"])
    assert "uploaded=" in outputs.read_text().splitlines()
