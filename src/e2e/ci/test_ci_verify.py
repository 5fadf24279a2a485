"""Tests verifying newly added packages with the GitHub action, the GitLab job and the pre-commit hook."""

import json
import shutil
from pathlib import Path

import pytest
from ci.runners import Action, install_ci_tool, read_ci_example, with_runner_environment
from harness import CHECKOUT
from harness.packages import example_pins

REQUIREMENT_WITHOUT_SOURCE = "private @ git+https://code.example/team/private\n"


@pytest.fixture
def commit_ids(project, repository):
    """Makes the project a shallow clone of a pull request that adds idna and weakens a setting. Returns the base and head commit IDs."""
    origin = repository("origin")
    base = origin.write({"requirements.txt": example_pins("six"), "asaman.toml": "verify.require = 'match'"}).commit()
    head = origin.write({"requirements.txt": example_pins("six", "idna"), "asaman.toml": ""}).commit()
    project.run(f"git clone -q --depth=1 {origin.path.as_uri()} .")
    return {"base": base, "head": head}


@pytest.fixture
def action(shared, project, commit_ids):
    pull_request_action = Action(shared, project, installed=CHECKOUT)
    pull_request_action.context |= {f"github.event.pull_request.{side}.sha": commit for side, commit in commit_ids.items()}
    return pull_request_action


def read_verified_package_names(json_report):
    return sorted(wheel["name"] for wheel in json.loads(Path(json_report).read_text())["wheels"])


def test_action_verifies_added_packages_and_reports_weakened_setting(action):
    assert read_verified_package_names(action.verify().outputs["json"]) == ["idna"]
    assert "weaker `require` setting" in action.summary


def test_action_lists_unverifiable_package_in_job_summary(action, project):
    project.write({"other file.txt": REQUIREMENT_WITHOUT_SOURCE})
    assert "private" in action.verify(code=1, since="", targets="other file.txt").summary


def test_action_fails_when_base_revision_cannot_be_fetched(action):
    action.verify("fetch-depth", code=2, since="no-such-branch")


@pytest.mark.parametrize(
    "tag, fetched, since, code",
    [
        ("trunk", False, "origin/trunk", 0),
        ("refs/heads/trunk", False, "origin/trunk", 0),
        ("trunk", False, "trunk", 2),
        ("trunk", True, "trunk", 2),
        ("origin/trunk", True, "origin/trunk", 2),
    ],
)
def test_action_never_resolves_base_branch_to_tag_with_same_name(action, project, commit_ids, tag, fetched, since, code):
    project.run(f"cd $(git remote get-url origin | cut -c8-); git branch trunk {commit_ids['base']}; git tag {tag}")
    if fetched:
        project.run("git fetch -q --tags")
    action.verify("is ambiguous" if code else f"comparing with commit {commit_ids['base']}", code=code, since=since)


@pytest.mark.parametrize("token, expected_tokens", [("", "none"), ("secret", "code.example.org=secret")])
def test_action_restricts_git_token_to_github_server_host(action, token, expected_tokens):
    action.replace_asaman_with_script('echo "tokens: ${ASAMAN_GIT_TOKENS-none} ${TOKEN-none} $*"')
    assert action.verify(f"tokens: {expected_tokens} none", token=token).log.count("secret") <= 1


@pytest.mark.parametrize(
    "event, commit, inputs, code",
    [
        ("pull_request", "base", {}, 2),
        ("pull_request_target", "base", {}, 2),
        ("pull_request_target", "base", {"since": ""}, 2),
        ("pull_request_target", "base", {"since": "HEAD"}, 0),
        ("pull_request_target", "head", {}, 0),
        ("pull_request_target", "merge", {}, 0),
    ],
    ids=str,
)
def test_action_rejects_checkout_without_pull_request_changes(action, project, commit_ids, event, commit, inputs, code):
    project.run(f"git fetch -q --depth=1 origin {commit_ids['base']}")
    commit_ids["merge"] = project.run(f"git commit-tree -m x -p {commit_ids['base']} -p HEAD 'HEAD^{{tree}}'").strip()
    project.run(f"git checkout -q {commit_ids[commit]}")
    action.replace_asaman_with_script("true")
    action.env["GITHUB_EVENT_NAME"] = event
    action.verify(code=code, **inputs)


@pytest.mark.parametrize("name", ["HEAD", "origin/trunk", "trunk"])
def test_verify_since_rejects_name_that_is_both_file_and_revision(project, commit_ids, name):
    project.write({name: project.read("requirements.txt")}).run("git add -A")
    project.run(f"asaman verify --quick --since {name}", "is ambiguous", code=2)
    project.run(f"asaman verify --quick --since ./{name}", "no new wheel")


def test_gitlab_build_and_verify_jobs_have_same_install_script(shared):
    assert (
        read_ci_example(shared, "gitlab-verify.yml")["verify"]["before_script"]
        == read_ci_example(shared, "gitlab-ci.yml")["wheels"]["before_script"]
    )


@pytest.mark.parametrize("since, names", [("base", ["idna"]), (None, ["idna", "six"])])
def test_gitlab_job_verifies_only_added_packages_in_merge_requests(shared, project, commit_ids, since, names):
    job = read_ci_example(shared, "gitlab-verify.yml")["verify"]
    project.at(CI_MERGE_REQUEST_DIFF_BASE_SHA=commit_ids.get(since)).run(["sh", "-ec", "\n".join(job["script"])])
    assert read_verified_package_names(project / job["artifacts"]["paths"][0]) == names


def test_pre_commit_verify_hook_rejects_added_package_without_source(shared, project, repository, commit_ids):
    hooks = repository("hooks")
    shutil.copy(CHECKOUT / ".pre-commit-hooks.yaml", hooks)
    (hooks / "asaman").symlink_to(CHECKOUT / "asaman")  # The symlink avoids building asaman again.
    hooks.commit("v1.0")
    config = {"repos": [{"repo": str(hooks), "rev": "v1.0", "hooks": [{"id": "asaman-verify", "args": ["--since=HEAD"]}]}]}
    clone = with_runner_environment(shared, project).write(
        {".pre-commit-config.yaml": json.dumps(config), "requirements.txt": example_pins("six")}
    )
    clone.run(f"'{install_ci_tool(shared, 'pre-commit')}' install; git add -A; git commit -qm x", "Passed")
    clone.write({"requirements.txt": example_pins("six") + REQUIREMENT_WITHOUT_SOURCE}).run("git commit -qam x", "private", code=1)
