"""Project folders as they lie on a maintainer's disk."""

import json
import re

import pytest
from harness.packages import read_archive, sha256
from publishing.maintainer import commit_at_fixed_time, visible_file_hashes, write_sample_project

pytestmark = [pytest.mark.faketime, pytest.mark.heavy]
WHEEL, SDIST = "demo-1.3-py3-none-any.whl", "demo-1.3.tar.gz"
LICENCE = "demo-1.3.dist-info/licenses/LICENSE"
CHECKOUTS = {
    "worktree": 'git clone -q "$MAIN" main; git -C main worktree add -q --detach ../other',
    "shared": 'git clone -q --shared "$MAIN" other',
    "submodule": 'git init -q; git -c protocol.file.allow=always submodule add -q "$MAIN" other',
}


@pytest.fixture(scope="module")
def lib(workspace):
    """A released subfolder of a repository. It takes its version from git, and has the egg-info of an older tag."""
    main = workspace.at("main").write({"LICENSE": "Use it.\n", ".gitignore": "*.egg-info\n_version.py\n"})
    folder = write_sample_project(main.at("lib"), "scm")
    (folder / "LICENSE").symlink_to("../LICENSE")
    commit_at_fixed_time(main, "v1.2")
    folder.run("uv build --python python3 --sdist -o ../../old")
    commit_at_fixed_time(main, "v1.3")
    folder.run("asaman build . --release")
    return folder


def test_a_subfolder_gets_the_version_of_the_tag_and_its_linked_licence(lib):
    assert LICENCE in read_archive(lib / "dist" / WHEEL)


def test_a_variable_can_name_the_version(lib, project):
    lib.run(f"SETUPTOOLS_SCM_PRETEND_VERSION=7 asaman build . -o {project}")
    assert "demo-7-py3-none-any.whl" in visible_file_hashes(project)


@pytest.mark.parametrize("kind", CHECKOUTS)
def test_another_kind_of_checkout_gives_the_same_bytes(lib, project, asaman, kind):
    project.at("outer", MAIN=lib.path.parent).run(CHECKOUTS[kind])
    asaman("build outer/other/lib --release")
    assert visible_file_hashes(project / "outer/other/lib/dist") == visible_file_hashes(lib / "dist")


@pytest.mark.parametrize("kind", ["setuptools", "hatch"])
def test_earlier_results_are_no_source(project, asaman, kind):
    write_sample_project(project, kind)
    if kind == "hatch":
        commit_at_fixed_time(project, "v1.3")
    asaman("build . --keep-sources")
    first = sha256(project / "wheels" / SDIST)
    asaman("build . --keep-sources -o out")
    assert sha256(project / "out" / SDIST) == first


def test_without_git_only_a_link_to_a_shared_licence_is_followed(project, asaman):
    write_sample_project(project, "setuptools").write({"../LICENSE": "Use it.\n", "../secret": "hidden\n"})
    project.run("ln -s ../LICENSE .; ln -s ../../secret demo/leak.py")
    asaman("build .", "the symlink demo/leak.py\n  cause: it links to")
    files = read_archive(project / "wheels" / WHEEL)
    assert LICENCE in files and "demo/leak.py" not in files


def test_a_build_sees_no_login_of_git_and_messages_name_the_files_of_the_project(project, asaman):
    folder = write_sample_project(project.at("lib"), "setuptools")
    commit_at_fixed_time(folder, "v1.3")
    folder.run("git config http.extraheader 'AUTHORIZATION: hidden'; git remote add origin https://me:hidden@code.example/demo")
    folder.write({"setup.py": "raise SystemExit(repr(open('.git/config').read()))\n"})
    said = folder.run("asaman build .", "code.example/demo", code=1)
    assert "hidden" not in said
    folder.write({"pyproject.toml": "[build-system]\n"})
    said += asaman("build lib", "lib/pyproject.toml:1", code=1)
    assert "project-0" not in said and "project 0" not in said


def test_a_release_names_what_the_commit_lacks(project, asaman):
    commit_at_fixed_time(write_sample_project(project, "flit"), "v1.3")
    project.write(dict.fromkeys(["README.md", "demo/new.py", "notes.txt"], "# new\n"))
    warnings = ["uncommitted changes.*\n  README.md\n", f"{SDIST} contains untracked files.*\n  demo/new.py\n"]
    asaman("build . --release", *map(re.compile, warnings))


def test_a_lock_holds_for_the_next_version_until_the_requirements_change(project, asaman):
    settings = write_sample_project(project, "flit") / "pyproject.toml"
    asaman("build . --locked", "to create it, run:\n  asaman lock .", code=2)
    asaman("lock . --exclude-newer 2024-06-01")
    settings.write_text(settings.read_text().replace("1.3", "1.4"))
    asaman("build . --locked")
    assert [tool["version"] for tool in json.loads(project.read("wheels/*.json"))["inputs"]["build-requirements"]] == ["3.9.0"]
    asaman("lock", "did not change")
    settings.write_text(settings.read_text().replace("'flit_core'", "'flit_core>=3.10'"))
    asaman("build .", "then run:\n  asaman lock .", code=2)
    asaman("lock .")
    lock = project.read("pyproject.build.toml")
    assert "flit-core==" in lock and "flit-core==3.9.0" not in lock


def test_stress_tests_the_sdist(project, asaman):
    write_sample_project(project, "setuptools")
    asaman("stress . --vary cpu-count", "1 of 1 source distribution is reproducible")


def test_stress_names_what_changes_only_the_sdist(project, asaman):
    script = "import os, setuptools\nopen('stamp.txt', 'w').write(str(os.cpu_count()))\nsetuptools.setup()\n"
    write_sample_project(project, "setuptools").write({"MANIFEST.in": "include stamp.txt\n", "setup.py": script})
    asaman("stress . --vary cpu-count --html report.html", f"{SDIST}: different", "stamp.txt", "1 of 1 wheel is reproducible", code=1)
