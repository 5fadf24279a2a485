"""Tests that the GitHub action, the GitLab job and the pre-commit hook verify a project's new dependencies."""

import json
import shutil
from pathlib import Path

import pytest
from ci.runners import Action, install_ci_tool, read_example_ci_config, with_ci_runner_environment
from harness import CHECKOUT
from harness.packages import example_pins

pytestmark = pytest.mark.empty_cache
REQUIREMENT_WITHOUT_SOURCE = "private @ git+https://code.example/team/private\n"


@pytest.fixture
def pr_commit_ids(project, repository):
    """Makes the project a shallow clone of a pull request, and returns the pull request's base and head commit IDs.

    The pull request adds the package idna, and makes verification less strict by removing the setting `verify.require`.
    """
    origin = repository("origin")
    base = origin.write({"requirements.txt": example_pins("six"), "asaman.toml": "verify.require = 'match'"}).commit()
    head = origin.write({"requirements.txt": example_pins("six", "idna"), "asaman.toml": ""}).commit()
    project.run(f"git clone -q --depth=1 {origin.path.as_uri()} .")
    return {"base": base, "head": head}


@pytest.fixture
def github_action(shared, project, pr_commit_ids):
    pull_request_action = Action(shared, project, installed=CHECKOUT)
    pull_request_action.context |= {f"github.event.pull_request.{side}.sha": commit for side, commit in pr_commit_ids.items()}
    return pull_request_action


def read_package_names_from_json_report(json_report):
    return sorted(wheel["name"] for wheel in json.loads(Path(json_report).read_text())["wheels"])


def test_action_verifies_only_packages_added_by_pull_request(github_action):
    assert read_package_names_from_json_report(github_action.verify().outputs["json"]) == ["idna"]
    # The pull request also makes verification less strict in asaman.toml, and the job summary must point that out.
    assert "weaker `require` setting" in github_action.summary


def test_action_lists_unverifiable_package_in_job_summary(github_action, project):
    project.write({"other file.txt": REQUIREMENT_WITHOUT_SOURCE})
    assert "private" in github_action.verify(code=1, since="", targets="other file.txt").summary


def test_action_fails_when_base_revision_cannot_be_fetched(github_action):
    github_action.verify("fetch-depth", code=2, since="no-such-branch")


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
def test_action_never_resolves_base_branch_to_tag_with_same_name(github_action, project, pr_commit_ids, tag, fetched, since, code):
    project.run(f"cd $(git remote get-url origin | cut -c8-); git branch trunk {pr_commit_ids['base']}; git tag {tag}")
    if fetched:
        project.run("git fetch -q --tags")
    github_action.verify("is ambiguous" if code else f"comparing with commit {pr_commit_ids['base']}", code=code, since=since)


@pytest.mark.parametrize("token, expected_tokens", [("", "none"), ("secret", "code.example.org=secret")])
def test_action_allows_git_token_only_for_the_github_host(github_action, token, expected_tokens):
    github_action.replace_asaman_with_script('echo "tokens: ${ASAMAN_GIT_TOKENS-none} ${ASAMAN_CI_ACTION_TOKEN-none} $*"')
    assert github_action.verify(f"tokens: {expected_tokens} none", token=token).log.count("secret") <= 1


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
def test_action_fails_if_checked_out_commit_lacks_the_pull_request_changes(github_action, project, pr_commit_ids, event, commit, inputs, code):
    project.run(f"git fetch -q --depth=1 origin {pr_commit_ids['base']}")
    pr_commit_ids["merge"] = project.run(f"git commit-tree -m x -p {pr_commit_ids['base']} -p HEAD 'HEAD^{{tree}}'").strip()
    project.run(f"git checkout -q {pr_commit_ids[commit]}")
    github_action.replace_asaman_with_script("true")
    github_action.env["GITHUB_EVENT_NAME"] = event
    github_action.verify(code=code, **inputs)


@pytest.mark.parametrize("name", ["HEAD", "origin/trunk", "trunk"])
def test_verify_rejects_since_argument_that_is_both_a_file_name_and_a_git_revision(project, pr_commit_ids, name):
    project.write({name: project.read("requirements.txt")}).run("git add -A")
    project.run(f"asaman verify --quick --since {name}", "is ambiguous", code=2)
    project.run(f"asaman verify --quick --since ./{name}", "no new wheel")


def test_all_example_gitlab_jobs_install_asaman_with_same_script(shared):
    assert (
        read_example_ci_config(shared, "gitlab-verify.yml")["verify"]["before_script"]
        == read_example_ci_config(shared, "gitlab-review.yml")["review"]["before_script"]
        == read_example_ci_config(shared, "gitlab-ci.yml")["wheels"]["before_script"]
    )


@pytest.mark.parametrize("since, target, names", [("base", None, ["idna"]), ("base", "head", []), (None, None, ["idna", "six"])])
def test_gitlab_job_verifies_only_added_packages_in_merge_requests(shared, project, pr_commit_ids, since, target, names):
    job = read_example_ci_config(shared, "gitlab-verify.yml")["verify"]
    runner = project.at(CI_MERGE_REQUEST_DIFF_BASE_SHA=pr_commit_ids.get(since), CI_MERGE_REQUEST_TARGET_BRANCH_SHA=pr_commit_ids.get(target, ""))
    runner.run(["sh", "-ec", "\n".join(job["script"])])
    assert read_package_names_from_json_report(project / job["artifacts"]["paths"][0]) == names


def test_pre_commit_hook_rejects_added_package_whose_source_is_unavailable(shared, project, repository, pr_commit_ids):
    hooks = repository("hooks")
    shutil.copy(CHECKOUT / ".pre-commit-hooks.yaml", hooks)
    # Link to the already compiled asaman, so that pre-commit's clone of the hook repository does not have to compile it again.
    (hooks / "asaman").symlink_to(CHECKOUT / "asaman")
    hooks.commit("v1.0")
    config = {"repos": [{"repo": str(hooks), "rev": "v1.0", "hooks": [{"id": "asaman-verify", "args": ["--since=HEAD"]}]}]}
    clone = with_ci_runner_environment(shared, project).write(
        {".pre-commit-config.yaml": json.dumps(config), "requirements.txt": example_pins("six")}
    )
    clone.run(f"'{install_ci_tool(shared, 'pre-commit')}' install; git add -A; git commit -qm x", "Passed")
    clone.write({"requirements.txt": example_pins("six") + REQUIREMENT_WITHOUT_SOURCE}).run("git commit -qam x", "private", code=1)
