"""Tests that the GitHub action, the GitLab job and the pre-commit hook review the updates of a project."""

import json
import shutil
from pathlib import Path

import pytest
from ci.runners import Action, install_ci_tool, read_example_ci_config, with_ci_runner_environment
from harness import CHECKOUT
from harness.packages import make_sdist, make_wheel

NO_COMMIT = "0" * 40
PRINT_BASE_SCRIPT = """for argument; do
  case $argument in --since=*) echo "base: $(git merge-base HEAD "${argument#*=}" || echo "${argument#*=}")" ;; esac
done"""


@pytest.fixture
def pins(index):
    """Publishes two releases of demo, and returns their requirement lines. The second one adds a file that runs when Python starts."""
    releases = {"1.0": {"demo.py": "value = 1\n"}, "1.1": {"demo.py": "value = 1\n", "hook.pth": "import demo\n"}}
    return [index.publish(make_sdist("demo", version, files) | make_wheel("demo", version, files)) for version, files in releases.items()]


@pytest.fixture
def commits(project, repository, pins):
    """Makes the project a shallow clone of the branch `bot`, and returns the IDs of some commits.

    The branch leaves `main` at `base`, updates demo in `update`, and ends at `head`. Meanwhile, `main` has moved on.
    """
    origin = repository("origin")
    base = origin.write({"requirements.txt": pins[0]}).commit()
    origin.run("git checkout -qb bot")
    update, head = origin.write({"requirements.txt": pins[1]}).commit(), origin.commit()
    origin.run("git checkout -q main")
    origin.write({"README": ""}).commit()
    project.run(f"git clone -q --depth=1 --branch bot {origin.path.as_uri()} .")
    return {"base": base, "update": update, "head": head, "none": NO_COMMIT}


@pytest.fixture
def github_action(shared, project, commits):
    action = Action(shared, project, installed=CHECKOUT)
    action.context["github.event.repository.default_branch"] = "main"
    return action


def test_action_puts_stopped_update_into_job_summary(github_action, commits):
    github_action.context["github.event.pull_request.base.sha"] = commits["base"]
    github_action.review("stopped", code=1)
    assert "hook.pth" in github_action.summary and "asaman-accepted.toml" in github_action.summary
    assert "demo" in Path(github_action.outputs["json"]).read_text()


@pytest.fixture
def merge_commit(github_action, project, repository, commits):
    """Checks out the merge commit of a pull request that changes only a README, as actions/checkout does.

    The event still names `base`, but the first parent is `head`, which has the stopped update.
    """
    origin = repository("origin")
    commits["pull"] = origin.run("git rev-parse main").strip()
    commits["merge"] = origin.run("git checkout -q --detach bot; git merge -q --no-ff --no-edit main; git rev-parse HEAD").strip()
    origin.run("git update-ref refs/pull/1/merge HEAD")
    project.run(f"rm -rf .git ./*; git init -q; git remote add origin {origin.path.as_uri()}")
    project.run("git fetch -q --depth=1 origin refs/pull/1/merge; git checkout -q FETCH_HEAD")
    github_action.context |= {"github.event.pull_request.base.sha": commits["base"], "github.event.pull_request.head.sha": commits["pull"]}
    github_action.env["GITHUB_SHA"] = commits["merge"]


def test_action_leaves_out_updates_that_the_target_branch_gained(github_action, merge_commit):
    assert "hook.pth" not in github_action.review().summary


def test_action_takes_first_parent_only_of_githubs_merge_commit(github_action, project, commits, merge_commit):
    github_action.replace_asaman_with_script('echo "$@"')
    github_action.verify(f"--since={commits['head']}")
    github_action.verify(f"--since={commits['update']}", since=commits["update"])
    assert "--since" not in github_action.verify(since="").log

    # The author has pushed this merge commit to the branch after the event.
    github_action.env["GITHUB_SHA"] = commits["base"]
    github_action.review(f"--since={commits['base']}")

    project.run("git update-ref refs/remotes/pull/1/merge HEAD")
    github_action.env["GITHUB_EVENT_NAME"] = "pull_request_target"
    github_action.review(f"--since={commits['head']}")


@pytest.mark.parametrize(
    "ref, field, commit, expected",
    [
        ("gh-readonly-queue/main/pr-1", "merge_group.base_sha", "update", "update"),
        ("main", "before", "update", "update"),
        ("main", "before", "none", "base"),
        ("bot", "before", "update", "base"),
    ],
)
def test_action_chooses_base_of_review_by_event(github_action, commits, ref, field, commit, expected):
    github_action.replace_asaman_with_script(PRINT_BASE_SCRIPT)
    github_action.env["GITHUB_REF"] = f"refs/heads/{ref}"
    github_action.context[f"github.event.{field}"] = commits[commit]
    github_action.review(f"base: {commits[expected]}")


@pytest.mark.parametrize(
    "mode, token, expected", [("review", "", "code.example.org=job other.example=own"), ("review", "input", "code.example.org=input"),
                              ("verify", "", "code.example.org=job other.example=own")],
)
def test_action_offers_job_token_only_for_its_host(github_action, mode, token, expected):
    github_action.replace_asaman_with_script('echo "tokens: $ASAMAN_GIT_TOKENS, ${ASAMAN_CI_READ_TOKEN-${ASAMAN_CI_ACTION_TOKEN-none}}"')
    github_action.context["github.token"], github_action.env["ASAMAN_GIT_TOKENS"] = "job", "other.example=own"
    github_action.review(f"tokens: {expected}, none", mode=mode, token=token, since="HEAD")


@pytest.mark.parametrize(
    "variables, code",
    [
        ({"CI_MERGE_REQUEST_DIFF_BASE_SHA": "base", "CI_COMMIT_BEFORE_SHA": "none"}, 1),
        ({"CI_MERGE_REQUEST_TARGET_BRANCH_SHA": "update", "CI_MERGE_REQUEST_DIFF_BASE_SHA": "base"}, 0),
        ({"CI_COMMIT_BEFORE_SHA": "base"}, 1),
        ({"CI_COMMIT_BEFORE_SHA": "none"}, 0),
    ],
    ids=["merge-request", "merged-result", "push", "first-push"],
)
def test_gitlab_job_reviews_updates_since_base(shared, project, commits, variables, code):
    job = read_example_ci_config(shared, "gitlab-review.yml")["review"]
    runner = project.at(CI_SERVER_FQDN="code.example.org", CI_JOB_TOKEN="secret", **{name: commits[commit] for name, commit in variables.items()})
    assert "secret" not in runner.run(["sh", "-ec", "\n".join(job["script"])], code=code)
    assert ("hook.pth" in project.read(job["artifacts"]["paths"][0])) == (code == 1)


def test_guide_shows_the_tested_gitlab_job():
    job = (CHECKOUT / "examples/ci/gitlab-review.yml").read_text().split("\n", 1)[1]
    assert job in (CHECKOUT / "docs/guides/check-in-ci.md").read_text()


def test_pre_commit_hook_rejects_stopped_update(shared, project, repository, pins):
    hooks = repository("hooks")
    shutil.copy(CHECKOUT / ".pre-commit-hooks.yaml", hooks)
    # Link to the already compiled asaman, so that pre-commit's clone of the hook repository does not have to compile it again.
    (hooks / "asaman").symlink_to(CHECKOUT / "asaman")
    hooks.commit("v1.0")
    config = {"repos": [{"repo": str(hooks), "rev": "v1.0", "hooks": [{"id": "asaman-review"}]}]}
    clone = with_ci_runner_environment(shared, project).write({".pre-commit-config.yaml": json.dumps(config), "requirements.txt": pins[0]})
    clone.commit()
    clone.run(f"'{install_ci_tool(shared, 'pre-commit')}' install")
    clone.write({"requirements.txt": pins[1]}).run("git commit -qam x", "hook.pth", code=1)
