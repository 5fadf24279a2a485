"""Tests how the reusable workflow and GitLab's jobs keep secrets and write access away from builds. These tests do not start asaman."""

import base64
import io
import json
import re
import zipfile

import pytest
from ci.commit_job import (
    EXPECTED_CHANGES,
    NEW_WHEEL,
    OLD_PIN,
    OLD_WHEEL,
    RESULTS,
    SETTINGS,
    SHOW_CHANGES,
    check_out_pull_request,
    commit_results,
    push_files,
)
from ci.runners import parse_yaml
from ci.workflows import ASAMAN_CI, SYSCTL_STEP, WORKFLOW, make_gitlab_api_files, read_guide_examples
from harness import CHECKOUT
from harness.index import Index

# A build could add these files to its results. None of them may reach the repository.
EXTRA_FILES = [".github/workflows/a.yml", ".git/hooks/pre-push", "0/asaman.toml", "0/sitecustomize.py", "0/x-1-py3-none-any.whl", "1/verified.txt"]


@pytest.fixture
def pull_request(project):
    return check_out_pull_request(project)


def test_only_jobs_without_builds_have_secrets_or_write_access(shared):
    workflow = parse_yaml(shared, WORKFLOW.read_text())
    assert "secrets." not in json.dumps(workflow["env"])
    jobs = {
        name: (job["permissions"], set(re.findall(r"secrets\.([a-z-]+)", json.dumps(job))), re.findall(r"asaman-ci (\w+)", json.dumps(job)))
        for name, job in workflow["jobs"].items()
    }
    assert jobs == {
        "fetch": ({"contents": "read"}, {"netrc", "wheelhouse-login"}, ["package", "fetch"]),
        "complete": ({"contents": "read"}, {"netrc"}, ["complete"]),
        "commit": ({"contents": "write"}, {"app-private-key"}, ["commit"]),
        "prove": ({"contents": "read"}, {"netrc"}, ["prove", "scan", "test"]),
        "upload": ({"contents": "read"}, {"wheelhouse-login", "upload-login"}, ["upload"]),
    }
    assert all(SYSCTL_STEP in workflow["jobs"][name]["steps"] for name in ("complete", "prove"))
    steps = [step for job in workflow["jobs"].values() for step in job["steps"]]
    assert not any("${{" in step.get("run", "") for step in steps)
    assert {step["with"]["persist-credentials"] for step in steps if "checkout@" in step.get("uses", "")} == {False}
    assert {step["with"]["retention-days"] for step in steps if "upload-artifact@" in step.get("uses", "")} == {1}


@pytest.mark.parametrize("file", sorted(WORKFLOW.parent.iterdir()), ids=lambda file: file.name)
def test_no_job_has_access_to_the_actions_cache(shared, file):
    workflow = parse_yaml(shared, file.read_text())
    assert {job.get("cache-mode", workflow.get("cache-mode")) for job in workflow["jobs"].values()} == {"none"}


def test_repeated_job_may_replace_its_artifacts(shared):
    jobs = [job for file in WORKFLOW.parent.iterdir() for job in parse_yaml(shared, file.read_text())["jobs"].values()]
    assert {step["with"].get("overwrite") for job in jobs for step in job["steps"] if "upload-artifact@" in step.get("uses", "")} == {True}


def test_caller_has_at_most_20_lines_with_an_app_a_login_a_wheel_and_a_wheelhouse():
    caller, more_inputs = read_guide_examples()[:2]
    assert "merge_group" in caller and len((caller + more_inputs).splitlines()) <= 20


def test_commit_takes_only_generated_files_and_listed_wheels(pull_request):
    pull_request.at("../results").write(RESULTS | dict.fromkeys(EXTRA_FILES, "forged")).run("chmod +x 0/*")
    commit_results(pull_request)
    assert pull_request.run(SHOW_CHANGES) == EXPECTED_CHANGES
    assert "100755" not in pull_request.run("git ls-tree -r HEAD; git log -1", "[dependabot skip]")
    commit_results(pull_request, "up to date")


def test_commit_takes_uv_settings_only_if_nothing_but_the_blocked_packages_changed(pull_request):
    original = '[tool.uv]\nno-binary-package = ["lxml"]\n'
    blocked = '[tool.uv]\nno-binary-package = ["lxml", "web"]\nextra-build-dependencies.web = ["run-asaman-sync-first<0"]\n'
    push_files(pull_request, {"asaman.toml": '[sync."uv.lock"]\n', "uv.lock": "", "verified-uv.txt": OLD_PIN, "pyproject.toml": original})
    results = pull_request.at("../results").write(RESULTS)
    for forged in (blocked + "offline = true\n", blocked + "# forged\n", blocked.replace('"lxml", ', ""), blocked.replace('<0"', '<0", "extra"')):
        results.write({"0/uv-settings.toml": forged})
        commit_results(pull_request, "refusing to commit pyproject.toml", code=2)
    for text in (blocked, original):
        results.write({"0/uv-settings.toml": text})
        commit_results(pull_request)
        assert pull_request.run("git -C ../origin.git show update:pyproject.toml") == text


@pytest.mark.parametrize(
    "committed, results",
    [
        pytest.param({f"wheels/{OLD_WHEEL}": "vendored", "verified-requirements.txt": f"# wheel: {OLD_WHEEL}"}, {}, id="never-listed"),
        pytest.param({"verified-requirements.txt": ""}, {}, id="once-supplied"),
        pytest.param({"requirements.build.toml": f'only-binary = [{{ path = "wheels/{OLD_WHEEL}" }}]'}, {}, id="supplied"),
        pytest.param({"requirements.build.toml": f'only-binary = [{{ path = "{OLD_WHEEL}" }}]'}, {}, id="find-links"),
        pytest.param({"requirements.txt": "new"}, {"0/kept.txt": OLD_WHEEL}, id="kept-by-sync"),
        pytest.param({"requirements.txt": "new"}, {"0/verified.txt": OLD_PIN}, id="still-listed"),
    ],
)
def test_commit_keeps_wheel_that_a_sync_keeps(pull_request, committed, results):
    push_files(pull_request, committed)
    pull_request.at("../results").write(RESULTS | results)
    commit_results(pull_request)
    pull_request.run("git ls-tree -r HEAD", OLD_WHEEL)


def test_commit_adds_and_removes_verified_file_without_groups(pull_request):
    push_files(pull_request, {"asaman.toml": '[sync."uv.lock"]\n', "uv.lock": ""})
    results = pull_request.at("../results").write(RESULTS | {"0/verified.prod.txt": OLD_PIN})
    commit_results(pull_request, "A\tverified-uv.prod.txt")
    assert pull_request.run("git show HEAD:verified-uv.prod.txt") == OLD_PIN
    results.run("rm 0/verified.prod.txt")
    commit_results(pull_request, "D\tverified-uv.prod.txt")


def test_commit_keeps_copies_and_links_of_outdated_wheel(pull_request):
    pull_request.run(f"ln -s {OLD_WHEEL} wheels/link.whl")
    push_files(pull_request, {"wheels/backup": "old", f"wheels/archive/{OLD_WHEEL}": "old"})
    pull_request.at("../results").write(RESULTS)
    commit_results(pull_request)
    assert pull_request.run("git diff --name-status --no-renames HEAD~ HEAD") == EXPECTED_CHANGES


@pytest.mark.parametrize("file, prefix", [("verified-requirements.txt", "# wheel: "), ("requirements.build.toml", "https://example.org/")])
def test_commit_removes_wheel_that_only_an_earlier_commit_lists(pull_request, file, prefix):
    push_files(pull_request, {file: prefix + OLD_WHEEL})
    push_files(pull_request, {"verified-requirements.txt": ""})
    pull_request.at("../results").write(RESULTS)
    commit_results(pull_request)
    assert pull_request.run(SHOW_CHANGES) == EXPECTED_CHANGES


@pytest.mark.parametrize("content, code", [("vendored", 2), ("old", 0), ("new", 0)])
def test_commit_replaces_only_wheel_that_asaman_wrote(pull_request, content, code):
    push_files(pull_request, {f"wheels/{NEW_WHEEL}": content})
    pull_request.at("../results").write(RESULTS)
    assert ("refusing to replace" in commit_results(pull_request, code=code)) == bool(code)


@pytest.mark.parametrize("tracked", [False, True])
def test_commit_takes_build_record_only_if_project_tracks_records(pull_request, tracked):
    if tracked:
        pull_request.write({f"wheels/{OLD_WHEEL}.build.json": "old"}).commit()
        pull_request.run("git push -q ../origin.git HEAD:update")
    pull_request.at("../results").write(RESULTS | {f"0/{NEW_WHEEL}.build.json": "new"})
    commit_results(pull_request)
    assert pull_request.run(SHOW_CHANGES) == EXPECTED_CHANGES + f"A\twheels/{NEW_WHEEL}.build.json\n" * tracked


@pytest.mark.parametrize("name", ["0", *RESULTS])
def test_commit_rejects_symbolic_link_in_results(pull_request, name):
    pull_request.at("../results").write(RESULTS).run(f"mv {name} ../elsewhere; ln -s $PWD/../elsewhere {name}")
    commit_results(pull_request, "symbolic link", code=2)
    assert pull_request.run(SHOW_CHANGES) == ""


def test_commit_does_not_write_through_committed_symbolic_link(pull_request):
    pull_request.at("../results").write(RESULTS)
    pull_request.run("ln -sf .git/config requirements.build.toml; git commit -qam link; git push -q ../origin.git HEAD:update")
    commit_results(pull_request)
    assert pull_request.run(SHOW_CHANGES) == EXPECTED_CHANGES


@pytest.mark.parametrize("output", ["../outside", ".github/workflows", ".git/hooks", "link/hooks"])
def test_commit_rejects_wheel_directory_that_is_not_an_ordinary_part_of_the_repository(pull_request, output):
    pull_request.write({"asaman.toml": f'{SETTINGS}output = "{output}"\n'}).run("ln -s .git link")
    commit_results(pull_request, f"cannot use {output} in CI", code=2)


@pytest.mark.parametrize("change", ["git branch -D update", "git branch -f update $(git commit-tree -m other main^{tree})"])
def test_commit_leaves_branch_that_changed_meanwhile(pull_request, change):
    pull_request.at("../results").write(RESULTS)
    branches = pull_request.at("../origin.git").run(f"{change} > /dev/null; git show-ref")
    commit_results(pull_request, "use that commit's run", code=2)
    assert pull_request.at("../origin.git").run("git show-ref") == branches


def test_commit_sends_token_only_as_header(pull_request):
    pull_request.at("../results").write(RESULTS)
    headers = []
    with Index(answer=lambda request: headers.append(request.headers["Authorization"])) as server:
        assert "made-up" not in commit_results(pull_request.at(ASAMAN_CI_REMOTE=f"{server.root}/team/app.git"), code=2)
    assert headers == ["Basic " + base64.b64encode(b"x-access-token:made-up").decode()]


@pytest.mark.parametrize("step", ["complete", "prove", "test"])
def test_step_that_runs_builds_refuses_push_token(pull_request, step):
    pull_request.run([ASAMAN_CI, step], "must not get ASAMAN_CI_PUSH_TOKEN", code=2)


def test_workflow_refuses_pull_request_target(pull_request):
    pull_request.at(GITHUB_EVENT_NAME="pull_request_target").run([ASAMAN_CI, "fetch"], "use the event `pull_request`", code=2)


def test_workflow_names_what_a_project_lacks(pull_request):
    checkout = pull_request.at(ASAMAN_CI_PUSH_TOKEN=None)
    checkout.write({".gitignore": "*.whl\n"}).run([ASAMAN_CI, "complete"], "git ignores them in wheels/", code=2)
    checkout.write({"asaman.toml": ""}).run([ASAMAN_CI, "prove"], "found no synced project", "merge the target branch", code=2)


def test_gitlab_commits_artifact_without_unpacking_it_into_the_checkout(shared, pull_request):
    jobs = parse_yaml(shared, (CHECKOUT / "tools/action/gitlab.yml").read_text().partition("\n---\n")[2])
    assert [name for name, job in jobs.items() if "environment" in job] == ["asaman-commit"]
    unpacked = {(name, need["job"]) for name, job in jobs.items() for need in job.get("needs", []) if need["artifacts"]}
    assert unpacked == {("asaman-complete", "asaman-package"), ("asaman-prove", "asaman-package")}
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as archive:
        for name, text in (RESULTS | dict.fromkeys([*EXTRA_FILES, "../.git/config", "0/../../../../project/asaman.toml"], "forged")).items():
            archive.writestr(f"asaman-synced/{name}", text)
    with Index(answer=lambda request: request.headers["PRIVATE-TOKEN"] != "made-up" and request.send(status=401)) as api:
        api.files |= make_gitlab_api_files(content.getvalue())
        job = pull_request.at(CI_API_V4_URL=api.root, CI_PROJECT_ID=1, CI_PIPELINE_ID=2)
        job.at(ASAMAN_CI_PUSH_TOKEN="wrong").run([ASAMAN_CI, "commit-on-gitlab"], "401", "read_api", code=2)
        job.run([ASAMAN_CI, "commit-on-gitlab"])
    assert pull_request.run(f"{SHOW_CHANGES}; git status --short") == EXPECTED_CHANGES
