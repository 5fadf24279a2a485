"""Tests that the job `commit` gets its commit signed by GitHub, and how it reports large wheels. These tests do not start asaman."""

import hashlib
import re

import pytest
from ci.commit_job import EXPECTED_CHANGES, NEW_WHEEL, RESULTS, SHOW_CHANGES, check_out_pull_request, commit_results, push_files
from ci.github_api import BOT_EMAIL, REQUIRE_SIGNATURES, GitHubApi
from harness.index import Index, Request

MEBIBYTE = 1 << 20


@pytest.fixture
def origin(project):
    return project.at("../origin.git")


@pytest.fixture
def api(origin):
    with GitHubApi(origin) as server:
        yield server


@pytest.fixture
def job(project, api):
    """Returns the checkout of the job `commit` on GitHub, with the results of `complete` beside it."""
    pull_request = check_out_pull_request(project)
    pull_request.at("../results").write(RESULTS)
    return pull_request.at(ASAMAN_CI_GITHUB_API=f"{api.url}/repos/team/app", GITHUB_OUTPUT=pull_request / "../outputs", GITHUB_ACTIONS=None)


def install_hook(origin, script):
    origin.write({"hooks/pre-receive": script}).run("chmod +x hooks/pre-receive")


def write_wheel_of_size(job, size):
    content = bytes(size)
    job.at("../results").write({f"0/{NEW_WHEEL}": content, "0/verified.txt": f"web==2 --hash=sha256:{hashlib.sha256(content).hexdigest()}\n"})


def test_commit_passes_rule_that_requires_signatures(job, origin, api):
    install_hook(origin, REQUIRE_SIGNATURES)
    commit_results(job, f"whose author is {BOT_EMAIL}")
    assert job.run(SHOW_CHANGES) == EXPECTED_CHANGES
    assert job.read("../outputs") == "sha=" + origin.run("git rev-parse update")
    assert origin.run("git for-each-ref --format='%(refname)'").split() == ["refs/heads/main", "refs/heads/update"]
    origin.run("git log -1 update", "[dependabot skip]")
    assert api.authorizations == ["Bearer made-up"]


def test_commit_goes_out_unsigned_if_github_refuses_the_temporary_ref(job, origin, api):
    install_hook(origin, "#!/bin/sh\n! grep -q refs/asaman/\n")
    commit_results(job, "warning: the commit is not signed")
    assert job.run(SHOW_CHANGES) == EXPECTED_CHANGES and api.authorizations == []


def test_commit_goes_out_unsigned_if_github_serves_no_commit_without_a_ref(job, origin, api):
    # With version 0 of git's protocol, a server refuses to send a commit that no ref has.
    commit_results(job.at(GIT_CONFIG_COUNT="1", GIT_CONFIG_KEY_0="protocol.version", GIT_CONFIG_VALUE_0="0"), "git cannot fetch GitHub's signed copy")
    assert job.run(SHOW_CHANGES) == EXPECTED_CHANGES and api.authorizations == ["Bearer made-up"]
    assert origin.run("git for-each-ref --format='%(refname)'").split() == ["refs/heads/main", "refs/heads/update"]


@pytest.mark.parametrize("change", ["-D update", "-f update main", "-f update $(git commit-tree -m other -p update main^{tree})"])
def test_signed_commit_leaves_branch_that_changed_meanwhile(job, origin, change):
    push_files(job, {"requirements.txt": "new"})
    refs = origin.run(f"git branch {change} > /dev/null; git show-ref")
    commit_results(job, "use that commit's run", code=2)
    assert origin.run("git show-ref") == refs


@pytest.mark.parametrize(
    "overrides, error",
    [({"tree": "4b825dc642cb6eb9a060e54bf8d69288fbee4904"}, "other files"), ({"parents": []}, "another parent"), ({"tree": "1" * 40}, "422")],
    ids=["empty tree", "no parent", "refused"],
)
def test_commit_changes_no_ref_if_github_does_not_create_the_requested_commit(job, origin, api, overrides, error):
    api.overrides = overrides
    refs = origin.run("git show-ref")
    commit_results(job, error, code=2)
    assert origin.run("git show-ref") == refs


def test_commit_warns_if_github_does_not_sign(job, api):
    api.overrides = {"author": {}}
    commit_results(job.at(GITHUB_ACTIONS="true"), "::warning::GitHub did not sign the commit%0Ahint: ")
    assert job.run(SHOW_CHANGES) == EXPECTED_CHANGES


def test_token_does_not_follow_redirect_of_api(job, monkeypatch):
    def redirect(request):
        tokens.append(request.headers["Authorization"])
        request.rfile.read(int(request.headers.get("Content-Length", 0)))
        return request.command == "POST" and request.send(status=302, Location="/elsewhere")

    tokens = []
    monkeypatch.setattr(Request, "do_POST", Request.do_GET, raising=False)
    with Index(answer=redirect) as server:
        commit_results(job.at(ASAMAN_CI_GITHUB_API=server.root), "404", code=2)
    assert tokens == ["Bearer made-up", None]


@pytest.mark.parametrize("file, email", [(".github/renovate.json5", "asaman@example.org"), ("renovate.json", BOT_EMAIL)])
def test_commit_has_the_author_that_renovate_ignores(job, origin, file, email):
    push_files(job, {file: f'{{"gitIgnoredAuthors": ["{email}"]}}'})
    assert ("the commit is not signed" in commit_results(job.at(GIT_AUTHOR_EMAIL=None))) == (email != BOT_EMAIL)
    assert origin.run("git log -1 --format=%ae update") == email + "\n"


def test_commit_warns_of_wheel_over_50_mebibytes(job):
    write_wheel_of_size(job, 50 * MEBIBYTE + 1)
    commit_results(job, f"warning: wheels/{NEW_WHEEL} is 51 MiB", "pushed ")


@pytest.mark.parametrize("variables", [{}, {"ASAMAN_CI_GITHUB_API": None}], ids=["github", "plain git"])
def test_refused_push_names_size_of_wheel_over_100_mebibytes(job, origin, variables):
    write_wheel_of_size(job, 100 * MEBIBYTE + 1)
    install_hook(origin, "#!/bin/sh\nexit 1\n")
    assert "token" not in commit_results(job.at(**variables), re.compile(f"error: .*wheels/{NEW_WHEEL} is 101 MiB"), "Git LFS", code=2)


@pytest.mark.micromamba
@pytest.mark.heavy
def test_signed_commit_stores_wheel_in_git_lfs(shared, job, origin):
    git_lfs = shared.install_program("git-lfs", "3.7.1", go_package=None)
    job = job.at(PATH=f"{git_lfs.parent}:{job.env['PATH']}", ASAMAN_CI_REMOTE=origin.path.resolve().as_uri())
    push_files(job, {".gitattributes": f"{NEW_WHEEL} filter=lfs -text\n"})
    job.run("git lfs install --local")
    install_hook(origin, REQUIRE_SIGNATURES)
    write_wheel_of_size(job, 50 * MEBIBYTE + 1)
    assert "MiB" not in commit_results(job)
    stored_wheel = origin.find_one("lfs/objects/*/*/*")
    assert stored_wheel.stat().st_size == 50 * MEBIBYTE + 1
    origin.run(f"git show update:wheels/{NEW_WHEEL}", f"oid sha256:{stored_wheel.name}")
