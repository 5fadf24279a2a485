"""The action, the GitLab job and the pre-commit hook verify what a change adds."""

import json
import shutil
from pathlib import Path

import pytest
from ci.runners import Action, ci_tool, on_runner, read_example
from harness import CHECKOUT
from harness.packages import example_pins

NO_SOURCE = "private @ git+https://code.example/team/private\n"


@pytest.fixture
def commits(project, repository):
    """Makes the project a shallow clone of a change that adds idna and loosens a setting."""
    origin = repository("origin")
    base = origin.write({"requirements.txt": example_pins("six"), "asaman.toml": "verify.require = 'match'"}).commit()
    head = origin.write({"requirements.txt": example_pins("six", "idna"), "asaman.toml": ""}).commit()
    project.run(f"git clone -q --depth=1 {origin.path.as_uri()} .")
    return {"base": base, "head": head}


@pytest.fixture
def action(shared, project, commits):
    made = Action(shared, project, installed=CHECKOUT)
    made.context |= {f"github.event.pull_request.{side}.sha": commit for side, commit in commits.items()}
    return made


def verified_names(file):
    return sorted(wheel["name"] for wheel in json.loads(Path(file).read_text())["wheels"])


def test_the_action_verifies_what_a_shallow_clone_adds_and_shows_the_loosened_setting(action):
    assert verified_names(action.verify().outputs["json"]) == ["idna"]
    assert "weaker `require` setting" in action.summary


def test_a_failure_fails_the_action_and_the_summary_names_it(action, project):
    project.write({"other file.txt": NO_SOURCE})
    assert "private" in action.verify(code=1, since="", targets="other file.txt").summary


def test_a_base_that_cannot_be_fetched_fails_the_action(action):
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
def test_a_tag_never_stands_in_for_the_branch_in_since(action, project, commits, tag, fetched, since, code):
    project.run(f"cd $(git remote get-url origin | cut -c8-); git branch trunk {commits['base']}; git tag {tag}")
    if fetched:
        project.run("git fetch -q --tags")
    action.verify("is ambiguous" if code else f"comparing with commit {commits['base']}", code=code, since=since)


@pytest.mark.parametrize("token, shown", [("", "none"), ("secret", "code.example.org=secret")])
def test_the_action_passes_on_a_token_only_for_its_host(action, token, shown):
    action.replace_program('echo "tokens: ${ASAMAN_GIT_TOKENS-none} ${TOKEN-none} $*"')
    assert action.verify(f"tokens: {shown} none", token=token).said.count("secret") <= 1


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
def test_the_action_refuses_a_checkout_that_lacks_the_pull_request(action, project, commits, event, commit, inputs, code):
    project.run(f"git fetch -q --depth=1 origin {commits['base']}")
    commits["merge"] = project.run(f"git commit-tree -m x -p {commits['base']} -p HEAD 'HEAD^{{tree}}'").strip()
    project.run(f"git checkout -q {commits[commit]}")
    action.replace_program("true")
    action.env["GITHUB_EVENT_NAME"] = event
    action.verify(code=code, **inputs)


@pytest.mark.parametrize("name", ["HEAD", "origin/trunk", "trunk"])
def test_a_committed_file_never_stands_in_for_the_revision_in_since(project, commits, name):
    project.write({name: project.read("requirements.txt")}).run("git add -A")
    project.run(f"asaman verify --quick --since {name}", "is ambiguous", code=2)
    project.run(f"asaman verify --quick --since ./{name}", "no new wheel")


def test_both_gitlab_jobs_install_asaman_in_the_same_way(shared):
    assert read_example(shared, "gitlab-verify.yml")["verify"]["before_script"] == read_example(shared, "gitlab-ci.yml")["wheels"]["before_script"]


@pytest.mark.parametrize("since, names", [("base", ["idna"]), (None, ["idna", "six"])])
def test_the_gitlab_job_verifies_what_a_merge_request_adds_or_else_everything(shared, project, commits, since, names):
    job = read_example(shared, "gitlab-verify.yml")["verify"]
    project.at(CI_MERGE_REQUEST_DIFF_BASE_SHA=commits.get(since)).run(["sh", "-ec", "\n".join(job["script"])])
    assert verified_names(project / job["artifacts"]["paths"][0]) == names


def test_the_verify_hook_refuses_only_a_commit_that_adds_a_package_without_source(shared, project, repository, commits):
    hooks = repository("hooks")
    shutil.copy(CHECKOUT / ".pre-commit-hooks.yaml", hooks)
    (hooks / "asaman").symlink_to(CHECKOUT / "asaman")  # so that asaman is not built again
    hooks.commit("v1.0")
    config = {"repos": [{"repo": str(hooks), "rev": "v1.0", "hooks": [{"id": "asaman-verify", "args": ["--since=HEAD"]}]}]}
    clone = on_runner(shared, project).write({".pre-commit-config.yaml": json.dumps(config), "requirements.txt": example_pins("six")})
    clone.run(f"'{ci_tool(shared, 'pre-commit')}' install; git add -A; git commit -qm x", "Passed")
    clone.write({"requirements.txt": example_pins("six") + NO_SOURCE}).run("git commit -qam x", "private", code=1)
