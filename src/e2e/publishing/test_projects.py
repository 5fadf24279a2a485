"""Tests building, locking and stress-testing a local project directory, with and without git."""

import json
import re

import pytest
from harness.packages import read_archive, sha256
from publishing.maintainer import commit_at_fixed_time, hash_visible_files, write_sample_project

pytestmark = [pytest.mark.faketime]
WHEEL, SDIST = "demo-1.3-py3-none-any.whl", "demo-1.3.tar.gz"
LICENSE_IN_WHEEL = "demo-1.3.dist-info/licenses/LICENSE"
CHECKOUT_COMMANDS = {
    "worktree": 'git clone -q "$MAIN" main; git -C main worktree add -q --detach ../other',
    "shared": 'git clone -q --shared "$MAIN" other',
    "submodule": 'git init -q; git -c protocol.file.allow=always submodule add -q "$MAIN" other',
}


@pytest.fixture(scope="module")
def released_subproject(workspace):
    """Returns a released project in a subdirectory of a git repository.

    The project's version comes from the git tag, and the directory still contains a stale egg-info from an older tag.
    """
    repository_root = workspace.at("main").write({"LICENSE": "Use it.\n", ".gitignore": "*.egg-info\n_version.py\n"})
    folder = write_sample_project(repository_root.at("lib"), "scm")
    (folder / "LICENSE").symlink_to("../LICENSE")
    commit_at_fixed_time(repository_root, "v1.2")
    folder.run("uv build --python python3 --sdist -o ../../old")
    commit_at_fixed_time(repository_root, "v1.3")
    folder.run("asaman build . --release")
    return folder


@pytest.mark.heavy
def test_subproject_wheel_has_git_tag_version_and_symlinked_license(released_subproject):
    assert LICENSE_IN_WHEEL in read_archive(released_subproject / "dist" / WHEEL)


@pytest.mark.heavy
def test_setuptools_scm_pretend_version_overrides_git_tag(released_subproject, project):
    released_subproject.run(f"SETUPTOOLS_SCM_PRETEND_VERSION=7 asaman build . -o {project}")
    assert "demo-7-py3-none-any.whl" in hash_visible_files(project)


@pytest.mark.heavy
@pytest.mark.parametrize("kind", CHECKOUT_COMMANDS)
def test_worktree_shared_clone_and_submodule_build_identical_files(released_subproject, project, asaman, kind):
    project.at("outer", MAIN=released_subproject.path.parent).run(CHECKOUT_COMMANDS[kind])
    asaman("build outer/other/lib --release")
    assert hash_visible_files(project / "outer/other/lib/dist") == hash_visible_files(released_subproject / "dist")


@pytest.mark.heavy
@pytest.mark.parametrize("kind", ["setuptools", "hatch"])
def test_sdist_excludes_output_of_earlier_build(project, asaman, kind):
    write_sample_project(project, kind)
    if kind == "hatch":
        commit_at_fixed_time(project, "v1.3")
    asaman("build . --keep-sources")
    first_hash = sha256(project / "wheels" / SDIST)
    asaman("build . --keep-sources -o out")
    assert sha256(project / "out" / SDIST) == first_hash


def test_build_without_git_follows_outside_symlink_only_for_license(project, asaman):
    write_sample_project(project, "setuptools").write({"../LICENSE": "Use it.\n", "../secret": "hidden\n"})
    project.run("ln -s ../LICENSE .; ln -s ../../secret demo/leak.py")
    asaman("build .", "the symlink demo/leak.py\n  cause: it links to")
    files = read_archive(project / "wheels" / WHEEL)
    assert LICENSE_IN_WHEEL in files and "demo/leak.py" not in files


def test_build_hides_git_credentials_and_reports_real_project_paths(project, asaman):
    folder = write_sample_project(project.at("lib"), "setuptools")
    commit_at_fixed_time(folder, "v1.3")
    folder.run("git config http.extraheader 'AUTHORIZATION: hidden'; git remote add origin https://me:hidden@code.example/demo")
    folder.write({"setup.py": "raise SystemExit(repr(open('.git/config').read()))\n"})
    output = folder.run("asaman build .", "code.example/demo", code=1)
    assert "hidden" not in output
    folder.write({"pyproject.toml": "[build-system]\n"})
    output += asaman("build lib", "lib/pyproject.toml:1", code=1)
    assert "project-0" not in output and "project 0" not in output


@pytest.mark.heavy
def test_release_build_warns_about_uncommitted_and_untracked_files(project, asaman):
    commit_at_fixed_time(write_sample_project(project, "flit"), "v1.3")
    project.write(dict.fromkeys(["README.md", "demo/new.py", "notes.txt"], "# new\n"))
    warnings = ["uncommitted changes.*\n  README.md\n", f"{SDIST} contains untracked files.*\n  demo/new.py\n"]
    asaman("build . --release", *map(re.compile, warnings))


@pytest.mark.heavy
def test_build_lock_survives_version_bump_but_not_changed_build_dependencies(project, asaman):
    pyproject = write_sample_project(project, "flit") / "pyproject.toml"
    asaman("build . --locked", "to create it, run:\n  asaman lock .", code=2)
    asaman("lock . --exclude-newer 2024-06-01")
    pyproject.write_text(pyproject.read_text().replace("1.3", "1.4"))
    asaman("build . --locked")
    assert [tool["version"] for tool in json.loads(project.read("wheels/*.json"))["inputs"]["build-requirements"]] == ["3.9.0"]
    asaman("lock", "did not change")
    pyproject.write_text(pyproject.read_text().replace("'flit_core'", "'flit_core>=3.10'"))
    asaman("build .", "then run:\n  asaman lock .", code=2)
    asaman("lock .")
    lock = project.read("pyproject.build.toml")
    assert "flit-core==" in lock and "flit-core==3.9.0" not in lock


@pytest.mark.heavy
def test_stress_checks_that_project_sdist_is_reproducible(project, asaman):
    write_sample_project(project, "setuptools")
    asaman("stress . --vary cpu-count", "1 of 1 source distribution is reproducible")


@pytest.mark.heavy
def test_stress_reports_file_that_varies_only_in_sdist(project, asaman):
    script = "import os, setuptools\nopen('stamp.txt', 'w').write(str(os.cpu_count()))\nsetuptools.setup()\n"
    write_sample_project(project, "setuptools").write({"MANIFEST.in": "include stamp.txt\n", "setup.py": script})
    asaman("stress . --vary cpu-count --html report.html", f"{SDIST}: different", "stamp.txt", "1 of 1 wheel is reproducible", code=1)
