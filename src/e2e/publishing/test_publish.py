"""Tests building, verifying and uploading a release with each build backend."""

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
    hash_visible_files,
    run_pypiserver,
    write_sample_project,
)

pytestmark = [pytest.mark.slow]
# At this date, setuptools-scm wrote a different _version.py than it does now. A wheel does not record which setuptools-scm built it.
OLD_BUILD_TOOLS_DATE = "2025-04-01T00:00:00Z"
BUILD_TOOL_DATES = dict.fromkeys(BACKENDS, COMMIT_TIME) | {"scm": OLD_BUILD_TOOLS_DATE, "hatch": OLD_BUILD_TOOLS_DATE}


@pytest.fixture(scope="module")
def released_project_for_backend(workspace):
    """Returns a function that creates and tags a project for a build backend, and builds its release into dist/.

    The build's output is saved in the workspace as KIND.log, where KIND is the key in BACKENDS.
    """

    @functools.cache
    def build_release(kind):
        folder = write_sample_project(workspace.at(f"asaman_sample_{kind}"), kind, f"asaman_sample_{kind}")
        if kind == "scm":
            commit_at_fixed_time(folder, "v1.2")
            folder.run(f"asaman lock . --exclude-newer {OLD_BUILD_TOOLS_DATE}")
        commit_at_fixed_time(folder, "v1.3", OLD_BUILD_TOOLS_DATE if kind == "hatch" else COMMIT_TIME)
        workspace.write({f"{kind}.log": folder.run("asaman build . --release")})
        return folder

    return build_release


@pytest.fixture(scope="module")
def all_released_projects(workspace, released_project_for_backend):
    """Returns one released project for each build backend, plus one whose wheel was built by uv and canonicalized by asaman."""
    canonicalized = write_sample_project(workspace.at("asaman_sample_rewritten"), "setuptools", "asaman_sample_rewritten")
    commit_at_fixed_time(canonicalized, "v1.3")
    canonicalized.run("uv build --python python3; asaman canonicalize dist/*.whl")
    return [*map(released_project_for_backend, BACKENDS), canonicalized]


@pytest.fixture
def verify_runner(project, workspace):
    """Returns a function that runs `asaman verify` and returns the wheel entries of the JSON report.

    Git is configured to redirect the projects' repository URLs to the workspace.
    """
    project.write({"asaman.toml": '[verify]\nrepository-hosts = ["code.example"]\n'})
    project.write({"gitconfig": f'[protocol "file"]\nallow = always\n[url "file://{workspace}/"]\ninsteadOf = https://code.example/team/\n'})

    def run_verify(arguments, *expected, code=0):
        project.at(GIT_CONFIG_GLOBAL=project / "gitconfig").run(f"asaman verify {arguments} --json report.json", *expected, code=code)
        return json.loads(project.read("report.json"))["wheels"]

    return run_verify


@pytest.fixture
def dist_with_tampered_wheel(project, released_project_for_backend):
    shutil.copytree(released_project_for_backend("setuptools") / "dist", project / "dist")
    with zipfile.ZipFile(project.find_one("dist/*.whl"), "a") as wheel:
        wheel.writestr("extra.py", "print()\n")


def clone_with_private_permissions(folder, project):
    clone = project.at("a clone")
    clone.run(f"git clone -q --depth=1 {folder.path.as_uri()} .", umask=0o077)
    clone.path.chmod(0o700)
    return clone


def list_archive_members_in_dist(folder):
    return {name: set(read_archive(folder / "dist" / name)) for name in hash_visible_files(folder / "dist")}


@pytest.mark.heavy
@pytest.mark.parametrize("kind", BACKENDS)
def test_clean_release_resolves_build_tools_at_commit_or_lock_date_without_warning(workspace, released_project_for_backend, kind):
    assert json.loads(released_project_for_backend(kind).read("dist/.records/*.json"))["run"]["as-of"] == BUILD_TOOL_DATES[kind]
    for warning in ("untracked", "uncommitted", "latest"):
        assert warning not in workspace.read(f"{kind}.log")


@pytest.mark.heavy
@pytest.mark.parametrize("kind", BACKENDS)
def test_release_built_from_another_clone_is_byte_identical(workspace, project, released_project_for_backend, kind):
    clone = clone_with_private_permissions(released_project_for_backend(kind), project)
    clone.run(f"TZ=Asia/Tokyo asaman build --release --cache-dir '{workspace}/other cache'", umask=0o077)
    assert len(hash_visible_files(clone / "dist")) == 2
    assert hash_visible_files(clone / "dist") == hash_visible_files(released_project_for_backend(kind) / "dist")


@pytest.mark.heavy
@pytest.mark.parametrize("kind", BACKENDS)
def test_release_has_same_version_and_file_names_as_uv_build(project, released_project_for_backend, kind):
    clone = clone_with_private_permissions(released_project_for_backend(kind), project)
    # Without --force-pep517, uv would use its built-in copy of uv_build and ignore --exclude-newer.
    clone.run(f"uv build --python python3 --force-pep517 --exclude-newer {BUILD_TOOL_DATES[kind]}")
    assert list_archive_members_in_dist(clone) == list_archive_members_in_dist(released_project_for_backend(kind))


@pytest.mark.heavy
def test_verify_checks_unpublished_release_against_repository(all_released_projects, verify_runner):
    folders = " ".join(f"{folder}/dist" for folder in all_released_projects)
    assert [
        wheel["result"] for wheel in verify_runner(f"{folders} --repository", "not published yet")
    ] == ["match"] * len(all_released_projects)
    assert [
        wheel["repository"]["result"] for wheel in verify_runner(f"{folders} --repository --quick")
    ] == ["verified"] * len(all_released_projects)


def test_verify_does_not_trust_sdist_next_to_downloaded_wheel(project, released_project_for_backend, verify_runner):
    shutil.copytree(released_project_for_backend("setuptools") / "dist", project / "downloads")
    assert verify_runner("downloads", code=1)[0]["result"] == "unknown"


@pytest.mark.heavy
@pytest.mark.parametrize("line", ["dist/", "dist/ --quick"])
def test_verify_detects_wheel_file_missing_from_sdist(dist_with_tampered_wheel, verify_runner, line):
    verify_runner(line, "extra.py", code=1)


@pytest.mark.heavy
def test_uploaded_releases_match_on_first_rebuild_attempt(
    shared, project, all_released_projects, dist_with_tampered_wheel, verify_runner
):
    files = " ".join(f"{folder}/dist/*" for folder in all_released_projects)
    twine_project = project.at(PYTHONPATH=shared.install_pinned(PUBLISHING_REQUIREMENTS), TWINE_USERNAME="test", TWINE_PASSWORD="test")
    assert twine_project.run(f"python3 -m twine check --strict {files}").count("PASSED") == 2 * len(all_released_projects)
    with run_pypiserver(shared, project) as url:
        twine_project.run(f"python3 -m twine upload --repository-url {url}/ {files}")
        pins, index_option = " ".join(f"{folder.path.name}==1.3" for folder in all_released_projects), f"--extra-index-url {url}/simple"
        wheels = verify_runner(f"{pins} {index_option} --repository --recipes recipes --cache-dir user")
        results = [(wheel["result"], wheel["tries"], wheel["times-copied"], wheel["repository"]["result"]) for wheel in wheels]
        assert results == [("match", 1, False, "verified")] * len(all_released_projects)
        assert verify_runner(f"{project.find_one('recipes/*flit*')} {index_option}")[0]["result"] == "match"
        # After the upload, a local wheel must be identical to the file on the index.
        verify_runner(f"dist {index_option}", "not the published file", code=1)
