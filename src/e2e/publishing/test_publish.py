"""Tests a package maintainer's workflow with each build backend: build a wheel and an sdist, verify them, upload them."""

import functools
import json
import shutil
import zipfile

import pytest
from harness.packages import read_archive
from publishing.maintainer import (
    BACKENDS,
    COMMIT_TIME,
    PUBLISHING_REQUIREMENTS,
    commit_at_fixed_time,
    hash_non_hidden_files,
    run_pypiserver,
    write_demo_project,
)

pytestmark = [pytest.mark.slow]
# One project locks the build tools of this date, when setuptools-scm wrote a different _version.py.
# A wheel does not record its setuptools-scm version, but `asaman verify` must still reproduce the wheel.
OLD_BUILD_TOOLS_DATE = "2025-04-01T00:00:00Z"
# Without a lock, asaman takes no build tools from before the release of the build's Python, even for an older commit.
PYTHON_RELEASE_DATE = "2026-10-02T00:00:00Z"
BUILD_TOOL_DATES = dict.fromkeys(BACKENDS, COMMIT_TIME) | {"scm": OLD_BUILD_TOOLS_DATE, "hatch": PYTHON_RELEASE_DATE}


@pytest.fixture(scope="module")
def built_project_for_backend(workspace):
    """Returns a function that creates a git-tagged project for a build backend, and runs `asaman build --release` in that project.

    The wheel and the sdist go to dist/. The console output goes to a log in the workspace that is named after the backend, such as flit.log.
    """

    @functools.cache
    def create_and_build_project(kind):
        folder = write_demo_project(workspace.at(f"asaman_sample_{kind}"), kind, f"asaman_sample_{kind}")
        if kind == "scm":
            commit_at_fixed_time(folder, "v1.2")
            folder.run(f"asaman lock . --exclude-newer {OLD_BUILD_TOOLS_DATE}")
        commit_at_fixed_time(folder, "v1.3", OLD_BUILD_TOOLS_DATE if kind == "hatch" else COMMIT_TIME)
        workspace.write({f"{kind}.log": folder.run("asaman build . --release")})
        return folder

    return create_and_build_project


@pytest.fixture(scope="module")
def built_projects_of_all_backends(workspace, built_project_for_backend):
    """Returns one built project per build backend. One extra project uses `uv build` and `asaman canonicalize` instead of `asaman build`."""
    canonicalized = write_demo_project(workspace.at("asaman_sample_rewritten"), "setuptools", "asaman_sample_rewritten")
    commit_at_fixed_time(canonicalized, "v1.3")
    canonicalized.run("uv build --python python3; asaman canonicalize dist/*.whl")
    return [*map(built_project_for_backend, BACKENDS), canonicalized]


@pytest.fixture
def run_verify_with_local_git_host(project, workspace):
    """Returns a function that runs `asaman verify` and returns the wheel entries of the JSON report.

    The test projects declare made-up repository URLs, so git is configured to redirect those URLs to local directories.
    """
    project.write({"asaman.toml": '[verify]\nrepository-hosts = ["code.example"]\n'})
    project.write({"gitconfig": f'[protocol "file"]\nallow = always\n[url "file://{workspace}/"]\ninsteadOf = https://code.example/team/\n'})

    def run_verify(arguments, *expected, code=0):
        project.at(GIT_CONFIG_GLOBAL=project / "gitconfig").run(f"asaman verify {arguments} --json report.json", *expected, code=code)
        return json.loads(project.read("report.json"))["wheels"]

    return run_verify


@pytest.fixture
def dist_directory_with_tampered_wheel(project, built_project_for_backend):
    shutil.copytree(built_project_for_backend("setuptools") / "dist", project / "dist")
    with zipfile.ZipFile(project.find_one("dist/*.whl"), "a") as wheel:
        wheel.writestr("extra.py", "print()\n")


def clone_repository_with_umask_077(folder, project):
    clone = project.at("a clone")
    clone.run(f"git clone -q --depth=1 {folder.path.as_uri()} .", umask=0o077)
    clone.path.chmod(0o700)
    return clone


def list_archive_members_in_dist(folder):
    return {name: set(read_archive(folder / "dist" / name)) for name in hash_non_hidden_files(folder / "dist")}


@pytest.mark.heavy
@pytest.mark.parametrize("kind", BACKENDS)
def test_build_dependencies_are_resolved_as_of_commit_date_or_locked_date(workspace, built_project_for_backend, kind):
    assert json.loads(built_project_for_backend(kind).read("dist/.records/*.json"))["run"]["as-of"] == BUILD_TOOL_DATES[kind]
    for warning in ("untracked", "uncommitted", "latest"):
        assert warning not in workspace.read(f"{kind}.log")


@pytest.mark.heavy
@pytest.mark.parametrize("kind", BACKENDS)
def test_distributions_built_from_another_git_clone_are_byte_identical(workspace, project, built_project_for_backend, kind):
    clone = clone_repository_with_umask_077(built_project_for_backend(kind), project)
    clone.run(f"TZ=Asia/Tokyo asaman build --release --cache-dir '{workspace}/other cache'", umask=0o077)
    assert len(hash_non_hidden_files(clone / "dist")) == 2
    assert hash_non_hidden_files(clone / "dist") == hash_non_hidden_files(built_project_for_backend(kind) / "dist")


@pytest.mark.heavy
@pytest.mark.parametrize("kind", BACKENDS)
def test_asaman_and_uv_put_same_file_names_in_wheel_and_sdist(project, built_project_for_backend, kind):
    clone = clone_repository_with_umask_077(built_project_for_backend(kind), project)
    # Without --force-pep517, uv would use its built-in copy of uv_build and ignore --exclude-newer.
    clone.run(f"uv build --python python3 --force-pep517 --exclude-newer {BUILD_TOOL_DATES[kind]}")
    assert list_archive_members_in_dist(clone) == list_archive_members_in_dist(built_project_for_backend(kind))


@pytest.mark.heavy
def test_verify_checks_unpublished_distributions_against_git_repository(built_projects_of_all_backends, run_verify_with_local_git_host):
    folders = " ".join(f"{folder}/dist" for folder in built_projects_of_all_backends)
    assert [
        wheel["result"] for wheel in run_verify_with_local_git_host(f"{folders} --repository", "not on the index")
    ] == ["match"] * len(built_projects_of_all_backends)
    assert [
        wheel["repository"]["result"] for wheel in run_verify_with_local_git_host(f"{folders} --repository --quick")
    ] == ["verified"] * len(built_projects_of_all_backends)


def test_verify_uses_sdist_of_unpublished_release_in_any_directory(project, built_project_for_backend, run_verify_with_local_git_host):
    shutil.copytree(built_project_for_backend("setuptools") / "dist", project / "downloads")
    assert run_verify_with_local_git_host("downloads --quick")[0]["local-sdist"]["named"] is False


@pytest.mark.parametrize("line", ["dist/", "dist/ --quick"])
def test_verify_detects_extra_file_in_wheel(dist_directory_with_tampered_wheel, run_verify_with_local_git_host, line):
    run_verify_with_local_git_host(line, "extra.py", code=1)


@pytest.mark.heavy
def test_verify_reproduces_uploaded_wheels_on_first_rebuild_attempt(
    shared, project, built_projects_of_all_backends, dist_directory_with_tampered_wheel, run_verify_with_local_git_host
):
    files = " ".join(f"{folder}/dist/*" for folder in built_projects_of_all_backends)
    twine_project = project.at(PYTHONPATH=shared.install_pinned(PUBLISHING_REQUIREMENTS), TWINE_USERNAME="test", TWINE_PASSWORD="test")
    assert twine_project.run(f"python3 -m twine check --strict {files}").count("PASSED") == 2 * len(built_projects_of_all_backends)
    with run_pypiserver(shared, project) as url:
        twine_project.run(f"python3 -m twine upload --repository-url {url}/ {files}")
        pins, index_option = " ".join(f"{folder.path.name}==1.3" for folder in built_projects_of_all_backends), f"--extra-index-url {url}/simple"
        wheels = run_verify_with_local_git_host(f"{pins} {index_option} --repository --recipes recipes --cache-dir user")
        results = [(wheel["result"], wheel["tries"], wheel["times-copied"], wheel["repository"]["result"]) for wheel in wheels]
        assert results == [("match", 1, False, "verified")] * len(built_projects_of_all_backends)
        assert run_verify_with_local_git_host(f"{project.find_one('recipes/*flit*')} {index_option}")[0]["result"] == "match"
        # dist/ contains a tampered copy of a wheel that is now on the index, so verify must report that the two files differ.
        run_verify_with_local_git_host(f"dist {index_option}", "not the published file", code=1)
