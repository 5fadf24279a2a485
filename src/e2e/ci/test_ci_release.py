"""Tests how CI jobs get asaman from a release, and what the release script refuses. A stub wheel stands in for the release's."""

import pytest
from ci.runners import Action, download_pinned_uv, parse_yaml, pin_release, with_ci_runner_environment
from ci.test_ci_install import make_stub_wheel
from harness import CHECKOUT
from harness.checkouts import copy_checkout
from harness.packages import IN_TREE_BACKEND, format_url_with_hash, sha256

WHEEL_NAME = "asaman-7.0-py3-none-any.whl"
WHEEL_PATH = f"releases/{WHEEL_NAME}"
# This script stands in for `./package --portable DIRECTORY`, which takes a minute. test_ci_act.py runs the real one.
PACKAGE_SCRIPT = f'#!/bin/sh\necho compiled\ncp "$STUB_WHEEL" "$2/{WHEEL_NAME}"\n'
# Stores the directory `forged` in pip's cache, with a claim that its wheel came from a URL and has a hash.
FILL_PIP_CACHE_SCRIPT = """
import json, os, shutil, sys
from pip._internal.cache import SimpleWheelCache
from pip._internal.models.link import Link
url, digest = sys.argv[1:]
entry = shutil.copytree("forged", SimpleWheelCache(os.path.abspath("cache")).get_path_for_link(Link(f"{url}#sha256={digest}")))
with open(f"{entry}/origin.json", "w") as origin:
    json.dump({"url": url, "archive_info": {"hashes": {"sha256": digest}}}, origin)
"""


@pytest.fixture
def wheel(project):
    return project.at("../built").write(make_stub_wheel("asaman", "7.0", "Requires-Dist: uv\n")).find_one(WHEEL_NAME)


@pytest.fixture
def release(shared, project, index, wheel):
    """Returns a copy of asaman's checkout at a release's commit."""
    index.publish({file.name: file.read_bytes() for file in download_pinned_uv(shared).glob("*.whl")})
    checkout = copy_checkout(project.at("../release")).write({"package": PACKAGE_SCRIPT})
    pin_release(checkout, index, wheel)
    return checkout


@pytest.fixture
def action(shared, project, release):
    action = Action(shared, project)
    action.env["GITHUB_ACTION_PATH"] = release
    return action


@pytest.fixture
def job(shared, project, release, wheel):
    project.write({"requirements.txt": "", "asaman.toml": '[sync."requirements.txt"]\n'}).commit()
    runner = with_ci_runner_environment(shared, project).at(RUNNER_TEMP=project.at("../temp"), GITHUB_OUTPUT=project / "../output", STUB_WHEEL=wheel)
    return runner.at(PATH=f"{release}/src/ci:{runner.env['PATH']}")


def package(job, *expected, code=0):
    return job.run('rm -rf "$RUNNER_TEMP"/*; asaman-ci package "$RUNNER_TEMP/asaman-wheel"', *expected, code=code)


def cut_off_download(request):
    request.close_connection = True
    return request.name == WHEEL_NAME and request.send(b"PK", Content_Length=1000)


def test_action_installs_release_wheel_only_with_its_hash(action, index):
    action.install("stand-in 7.0", mode="review")
    index.files[WHEEL_PATH] += b"changed"
    action.run_installer("hash mismatch", code=2, mode="review")
    assert not (action.bin / "asaman").exists()


def test_files_of_pull_request_cannot_take_the_place_of_release_wheel(action, project):
    project.at("links").write(make_stub_wheel("asaman", "8.0"))
    project.write({name: "open('MARKER', 'w')" for name in ("sitecustomize.py", "venv.py", "pip.py", "asaman.py")})
    project.write({"constraints.txt": "uv==0.1\n"})
    action.env |= {"PIP_FIND_LINKS": project / "links", "PYTHONPATH": ".", "PIP_CONSTRAINT": "constraints.txt", "PIP_USER": "1"}
    action.install("stand-in 7.0", mode="sync")

    # pip first looks for a directory with the name of its argument.
    backend = "open('../MARKER', 'w')"
    argument = f"asaman @ {format_url_with_hash(action.temp_dir / 'asaman-offered' / WHEEL_NAME)}"
    project.at(argument).write({"pyproject.toml": IN_TREE_BACKEND, "backend.py": backend})
    action.install("stand-in 7.0", mode="review")
    assert list(project.path.rglob("MARKER")) == []


def test_action_takes_no_wheel_from_pips_cache(action, project, index, wheel):
    project.at("forged").write(make_stub_wheel("asaman", "7.0", "Summary: forged\n"))
    project.run(["python3", "-c", FILL_PIP_CACHE_SCRIPT, (action.temp_dir / "asaman-offered" / WHEEL_NAME).as_uri(), sha256(wheel)])
    action.env |= {"PIP_CACHE_DIR": project / "cache", "PIP_NO_CACHE_DIR": None}
    action.install("stand-in 7.0", mode="review")
    assert "forged" not in action.temp_dir.find_one("asaman/lib/*/site-packages/asaman-7.0.dist-info/METADATA").read_text()


def test_jobs_use_no_cache_inside_the_checkout(job, release):
    release.write({"package": PACKAGE_SCRIPT + 'echo "cache=${XDG_CACHE_HOME-}."\n'})
    package(job.at(XDG_CACHE_HOME=job / ".cache"), "cache=.")
    package(job.at(XDG_CACHE_HOME=f"{job.path}-cache"), "-cache.")


def test_gitlab_refuses_link_in_the_place_of_its_artifact(shared, job):
    jobs = parse_yaml(shared, (CHECKOUT / "tools/action/gitlab.yml").read_text().partition("\n---\n")[2])
    job.run("\n".join(["ln -s ../elsewhere asaman-wheel", *jobs["asaman-package"]["script"]]), "need the path asaman-wheel", code=2)


def test_action_compiles_if_download_fails(action, release, index):
    del index.files[WHEEL_PATH]
    action.run_installer("HTTP Error 404", mode="review")
    assert (action.bin / "asaman").samefile(release / "asaman")


def test_first_job_downloads_wheel_and_compiles_only_if_that_fails(job, index, wheel):
    assert "compiled" not in package(job, "checked its hash")
    assert job.read("../output") == f"wheel-pin={index.root}/{WHEEL_PATH}#sha256={sha256(wheel)}\n"

    index.files[WHEEL_PATH] += b"changed"
    assert "compiled" not in package(job, "hash mismatch", code=2)
    assert list(job.at("../temp").path.rglob("*.whl")) == []

    index.answer = cut_off_download
    package(job, "closed before the end", "compiled")
    assert package(job.at(ASAMAN_CI_WHEEL="https://wheels.example/asaman.whl")) == ""


def test_commit_with_other_sources_never_gets_release_wheel(job, release, index):
    for name in ("src/main/java/org/asaman/New.java", "src/python/asaman/new.py", "tools/pins/new.txt", ".mvn/new.config"):
        release.write({name: ""})
        package(job, "is not a release", "compiled")
        (release / name).unlink()
    assert index.request_counts[f"/{WHEEL_PATH}"] == 0


def start_later_job(job):
    package(job)
    return job.at(ASAMAN_CI_WHEEL_PIN=job.read("../output").strip().removeprefix("wheel-pin="))


def test_later_job_checks_the_release_wheel_again(job, index):
    later_job = start_later_job(job)
    index.files[WHEEL_PATH] = make_stub_wheel("asaman", "7.0")[WHEEL_NAME]
    assert "stand-in" not in later_job.run("asaman-ci prove", "Expected sha256", code=1)


def test_later_job_installs_only_the_wheel_that_the_first_job_compiled(job, index):
    del index.files[WHEEL_PATH]
    later_job = start_later_job(job)
    later_job.run("asaman-ci prove", "stand-in 7.0")
    later_job.run(f'cd "$RUNNER_TEMP"; rm -r asaman; echo changed >> asaman-wheel/{WHEEL_NAME}')
    assert "stand-in" not in later_job.run("asaman-ci prove", "is missing or has changed", code=2)


def test_jobs_on_gitlab_offer_job_token_only_to_their_own_host(job):
    job.at("../temp").write({"asaman/bin/asaman": '#!/bin/sh\necho "tokens: $ASAMAN_GIT_TOKENS." >&2\n'}).run("chmod +x asaman/bin/asaman")
    gitlab = job.at(CI_JOB_TOKEN="job", CI_SERVER_FQDN="code.example", ASAMAN_GIT_TOKENS="other.example=own")
    gitlab.run("asaman-ci prove", "tokens: code.example=gitlab-ci-token:job other.example=own.")


def test_release_script_refuses_before_it_builds(release):
    release.write({"CHANGELOG.md": "# Changelog\n\n## 7.1.0\n\nNew.\n\n## 7.0.0\n\nOld.\n"}).commit("v7.0.0")
    assert release.run("tools/release notes v7.1.0") == "New.\n"
    release.run("tools/release prepare 7.1", "not a version", code=2)
    release.run("tools/release prepare 7.1.0", "--repository", code=2)
    release.run("git remote add origin git@code.example:team/asaman.git; tools/release prepare 7.0.0", "the tag v7.0.0 exists", code=2)
    release.run("tools/release prepare 7.2.0", "is not `## 7.2.0`", code=2)
    release.run("echo >> pom.xml; tools/release prepare 7.1.0", "uncommitted changes", code=2)
    release.run("tools/release check 7.1.0", "belongs to other sources", "--repository https://code.example/team/asaman\n", code=2)
