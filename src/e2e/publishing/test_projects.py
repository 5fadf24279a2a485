"""Tests `asaman build`, `asaman lock` and `asaman stress` on a local project directory, with and without git."""

import json
import re

import pytest
from harness.packages import read_archive, sha256
from publishing.maintainer import commit_at_fixed_time, hash_non_hidden_files, write_demo_project

pytestmark = [pytest.mark.faketime]
WHEEL, SDIST = "demo-1.3-py3-none-any.whl", "demo-1.3.tar.gz"
LICENSE_IN_WHEEL = "demo-1.3.dist-info/licenses/LICENSE"
CHECKOUT_COMMANDS = {
    "worktree": 'git clone -q "$MAIN" main; git -C main worktree add -q --detach ../other',
    "shared": 'git clone -q --shared "$MAIN" other',
    "submodule": 'git init -q; git -c protocol.file.allow=always submodule add -q "$MAIN" other',
}


@pytest.fixture(scope="module")
def built_project_in_git_subdirectory(workspace):
    """Builds a project in a subdirectory of a git repository, and returns the project. The wheel and the sdist are in dist/.

    An earlier build of v1.2 leaves a stale egg-info directory. asaman must ignore it and take the version from the git tag v1.3.
    """
    repository_root = workspace.at("main").write({"LICENSE": "Use it.\n", ".gitignore": "*.egg-info\n_version.py\n"})
    folder = write_demo_project(repository_root.at("lib"), "scm")
    (folder / "LICENSE").symlink_to("../LICENSE")
    commit_at_fixed_time(repository_root, "v1.2")
    folder.run("uv build --python python3 --sdist -o ../../old")
    commit_at_fixed_time(repository_root, "v1.3")
    folder.run("asaman build . --release")
    return folder


@pytest.mark.heavy
def test_wheel_built_in_git_subdirectory_includes_symlinked_license(built_project_in_git_subdirectory):
    assert LICENSE_IN_WHEEL in read_archive(built_project_in_git_subdirectory / "dist" / WHEEL)


@pytest.mark.heavy
def test_setuptools_scm_pretend_version_overrides_git_tag(built_project_in_git_subdirectory, project):
    built_project_in_git_subdirectory.run(f"SETUPTOOLS_SCM_PRETEND_VERSION=7 asaman build . -o {project}")
    assert "demo-7-py3-none-any.whl" in hash_non_hidden_files(project)


@pytest.mark.heavy
@pytest.mark.parametrize("kind", CHECKOUT_COMMANDS)
def test_build_output_is_identical_in_git_worktree_or_shared_clone_or_submodule(built_project_in_git_subdirectory, project, asaman, kind):
    project.at("outer", MAIN=built_project_in_git_subdirectory.path.parent).run(CHECKOUT_COMMANDS[kind])
    asaman("build outer/other/lib --release")
    assert hash_non_hidden_files(project / "outer/other/lib/dist") == hash_non_hidden_files(built_project_in_git_subdirectory / "dist")


@pytest.mark.heavy
@pytest.mark.parametrize("kind", ["setuptools", "hatch"])
def test_sdist_excludes_output_of_earlier_build(project, asaman, kind):
    write_demo_project(project, kind)
    if kind == "hatch":
        commit_at_fixed_time(project, "v1.3")
    asaman("build . --keep-sources")
    first_hash = sha256(project / "wheels" / SDIST)
    asaman("build . --keep-sources -o out")
    assert sha256(project / "out" / SDIST) == first_hash


def test_build_without_git_skips_external_symlinks_but_keeps_license(project, asaman):
    write_demo_project(project, "setuptools").write({"../LICENSE": "Use it.\n", "../secret": "hidden\n"})
    project.run("ln -s ../LICENSE .; ln -s ../../secret demo/leak.py")
    asaman("build .", "the symlink demo/leak.py\n  cause: it links to")
    files = read_archive(project / "wheels" / WHEEL)
    assert LICENSE_IN_WHEEL in files and "demo/leak.py" not in files


def test_build_script_cannot_read_credentials_from_git_config(project, asaman):
    folder = write_demo_project(project.at("lib"), "setuptools")
    commit_at_fixed_time(folder, "v1.3")
    folder.run("git config http.extraheader 'AUTHORIZATION: hidden'; git remote add origin https://me:hidden@code.example/demo")
    folder.write({"setup.py": "raise SystemExit(repr(open('.git/config').read()))\n"})
    output = folder.run("asaman build .", "code.example/demo", code=1)
    assert "hidden" not in output
    folder.write({"pyproject.toml": "[build-system]\n"})
    output += asaman("build lib", "lib/pyproject.toml:1", code=1)
    assert "project-0" not in output and "project 0" not in output


@pytest.mark.heavy
def test_build_with_release_option_refuses_untracked_files_and_warns_about_changed_ones(project, asaman):
    commit_at_fixed_time(write_demo_project(project, "flit"), "v1.3")
    project.write(dict.fromkeys(["README.md", "demo/new.py", "notes.txt"], "# new\n"))
    asaman("build . --release", f"{SDIST} would contain files", "demo/new.py: git does not track it", code=2)
    (project / "demo/new.py").unlink()
    asaman("build . --release", re.compile("uncommitted changes.*\n  README.md\n"))


@pytest.mark.heavy
def test_lock_file_becomes_outdated_only_when_build_requirements_change(project, asaman):
    pyproject = write_demo_project(project, "flit") / "pyproject.toml"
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
    assert "flit_core-" in lock and "flit_core-3.9.0-" not in lock


@pytest.mark.heavy
def test_stress_command_checks_that_sdist_of_local_project_is_reproducible(project, asaman):
    write_demo_project(project, "setuptools")
    asaman("stress . --vary cpu-count", "1 of 1 source distribution is reproducible")


@pytest.mark.heavy
def test_stress_command_reports_nondeterministic_file_in_sdist(project, asaman):
    script = "import os, setuptools\nopen('stamp.txt', 'w').write(str(os.cpu_count()))\nsetuptools.setup()\n"
    write_demo_project(project, "setuptools").write({"MANIFEST.in": "include stamp.txt\n", "setup.py": script})
    asaman("stress . --vary cpu-count --html report.html", f"{SDIST}: different", "stamp.txt", "1 of 1 wheel is reproducible", code=1)
