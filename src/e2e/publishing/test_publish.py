"""Releases with each build backend, from the build to the upload."""

import functools
import json
import shutil
import zipfile

import pytest
from harness.packages import read_archive
from publishing.maintainer import BACKENDS, COMMIT_TIME, TOOLS, commit_at_fixed_time, run_pypiserver, visible_file_hashes, write_sample_project

pytestmark = [pytest.mark.slow, pytest.mark.heavy]
# The setuptools-scm of this date writes another version file than later ones, and no wheel names its version.
OLD_TOOLS = "2025-04-01T00:00:00Z"
TOOL_DATES = dict.fromkeys(BACKENDS, COMMIT_TIME) | {"scm": OLD_TOOLS, "hatch": OLD_TOOLS}


@pytest.fixture(scope="module")
def release(workspace):
    """release(KIND) is a tagged project with its dist/. What its build printed is in KIND.log beside it."""

    @functools.cache
    def make(kind):
        folder = write_sample_project(workspace.at(f"asaman_sample_{kind}"), kind, f"asaman_sample_{kind}")
        if kind == "scm":
            commit_at_fixed_time(folder, "v1.2")
            folder.run(f"asaman lock . --exclude-newer {OLD_TOOLS}")
        commit_at_fixed_time(folder, "v1.3", OLD_TOOLS if kind == "hatch" else COMMIT_TIME)
        workspace.write({f"{kind}.log": folder.run("asaman build . --release")})
        return folder

    return make


@pytest.fixture(scope="module")
def releases(workspace, release):
    """One for each backend, and one that uv built and asaman made canonical."""
    rewritten = write_sample_project(workspace.at("asaman_sample_rewritten"), "setuptools", "asaman_sample_rewritten")
    commit_at_fixed_time(rewritten, "v1.3")
    rewritten.run("uv build --python python3; asaman canonicalize dist/*.whl")
    return [*map(release, BACKENDS), rewritten]


@pytest.fixture
def verify(project, workspace):
    """Returns the wheels of the report. The workspace is the host of the repositories."""
    project.write({"asaman.toml": '[verify]\nrepository-hosts = ["code.example"]\n'})
    project.write({"gitconfig": f'[protocol "file"]\nallow = always\n[url "file://{workspace}/"]\ninsteadOf = https://code.example/team/\n'})

    def run(line, *expected, code=0):
        project.at(GIT_CONFIG_GLOBAL=project / "gitconfig").run(f"asaman verify {line} --json report.json", *expected, code=code)
        return json.loads(project.read("report.json"))["wheels"]

    return run


@pytest.fixture
def changed_dist(project, release):
    shutil.copytree(release("setuptools") / "dist", project / "dist")
    with zipfile.ZipFile(project.find_one("dist/*.whl"), "a") as wheel:
        wheel.writestr("extra.py", "print()\n")


def clone_of(folder, project):
    clone = project.at("a clone")
    clone.run(f"git clone -q --depth=1 {folder.path.as_uri()} .", umask=0o077)
    clone.path.chmod(0o700)
    return clone


def names_in_dist(folder):
    return {name: set(read_archive(folder / "dist" / name)) for name in visible_file_hashes(folder / "dist")}


@pytest.mark.parametrize("kind", BACKENDS)
def test_a_clean_commit_decides_the_build_tools_and_gets_no_warning(workspace, release, kind):
    assert json.loads(release(kind).read("dist/.records/*.json"))["run"]["as-of"] == TOOL_DATES[kind]
    for warning in ("untracked", "uncommitted", "latest"):
        assert warning not in workspace.read(f"{kind}.log")


@pytest.mark.parametrize("kind", BACKENDS)
def test_another_clone_gives_the_same_bytes(workspace, project, release, kind):
    clone = clone_of(release(kind), project)
    clone.run(f"TZ=Asia/Tokyo asaman build --release --cache-dir '{workspace}/other cache'", umask=0o077)
    assert len(visible_file_hashes(clone / "dist")) == 2
    assert visible_file_hashes(clone / "dist") == visible_file_hashes(release(kind) / "dist")


@pytest.mark.parametrize("kind", BACKENDS)
def test_uv_build_gives_the_same_version_and_files(project, release, kind):
    clone = clone_of(release(kind), project)
    # Without --force-pep517, uv uses its built-in uv_build, whatever the date.
    clone.run(f"uv build --python python3 --force-pep517 --exclude-newer {TOOL_DATES[kind]}")
    assert names_in_dist(clone) == names_in_dist(release(kind))


def test_verify_checks_a_release_before_its_upload(releases, verify):
    folders = " ".join(f"{folder}/dist" for folder in releases)
    assert [wheel["result"] for wheel in verify(f"{folders} --repository", "not published yet")] == ["match"] * len(releases)
    assert [wheel["repository"]["result"] for wheel in verify(f"{folders} --repository --quick")] == ["verified"] * len(releases)


def test_a_downloaded_sdist_does_not_vouch_for_its_wheel(project, release, verify):
    shutil.copytree(release("setuptools") / "dist", project / "downloads")
    assert verify("downloads", code=1)[0]["result"] == "unknown"


@pytest.mark.parametrize("line", ["dist/", "dist/ --quick"])
def test_verify_finds_a_file_that_the_sdist_lacks(changed_dist, verify, line):
    verify(line, "extra.py", code=1)


def test_after_the_upload_each_release_matches_at_the_first_try_and_the_index_decides(shared, project, releases, changed_dist, verify):
    files = " ".join(f"{folder}/dist/*" for folder in releases)
    tools = project.at(PYTHONPATH=shared.install_pinned(TOOLS), TWINE_USERNAME="test", TWINE_PASSWORD="test")
    assert tools.run(f"python3 -m twine check --strict {files}").count("PASSED") == 2 * len(releases)
    with run_pypiserver(shared, project) as url:
        tools.run(f"python3 -m twine upload --repository-url {url}/ {files}")
        pins, there = " ".join(f"{folder.path.name}==1.3" for folder in releases), f"--extra-index-url {url}/simple"
        wheels = verify(f"{pins} {there} --repository --recipes recipes --cache-dir user")
        found = [(wheel["result"], wheel["tries"], wheel["times-copied"], wheel["repository"]["result"]) for wheel in wheels]
        assert found == [("match", 1, False, "verified")] * len(releases)
        assert verify(f"{project.find_one('recipes/*flit*')} {there}")[0]["result"] == "match"
        verify(f"dist {there}", "not the published file", code=1)
