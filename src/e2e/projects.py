#!/usr/bin/env python3
"""Builds, locks and stresses project folders as they lie on a maintainer's disk.

Usage: projects.py [PROGRAM]
"""

import json
import os
import tempfile

from maintainer import asaman, begin, commit, contents, members, project, run, say, uv_build

WHEEL = "demo-1.3-py3-none-any.whl"
SDIST = "demo-1.3.tar.gz"


def versions_from_git(top):
    lib = project(top / "main/lib", "scm")
    main = lib.parent
    (main / "LICENSE").write_text("Use it.\n")
    (main / ".gitignore").write_text("*.egg-info\n_version.py\n")
    (lib / "LICENSE").symlink_to("../LICENSE")
    commit(main, "v1.2")
    uv_build(lib, "--sdist", "-o", top / "old")
    commit(main, "v1.3")
    asaman(lib, "build", ".", "--release")
    say(
        "demo-1.3.dist-info/licenses/LICENSE" in members(lib / "dist").get(WHEEL, ()),
        "a subfolder gets the tag's version, not an old egg-info's, and its linked licence",
    )
    asaman(lib, "build", ".", "-o", top / "named", env=dict(os.environ, SETUPTOOLS_SCM_PRETEND_VERSION="7"))
    say("demo-7-py3-none-any.whl" in contents(top / "named"), "a variable can name the version")
    run(main, "git", "worktree", "add", "-q", "--detach", top / "linked")
    run(top, "git", "clone", "-q", "--shared", "main", "shared")
    run(top, "git", "init", "-q", "outer")
    run(top / "outer", "git", "submodule", "add", "-q", main, "submodule")
    for place in ("linked", "shared", "outer/submodule"):
        asaman(top, "build", f"{place}/lib", "--release")
        say(contents(top / place / "lib/dist") == contents(lib / "dist"), f"the {place} checkout gives the same bytes")


def own_results(top):
    for kind in ("setuptools", "hatch"):
        folder = project(top / kind, kind)
        if kind == "hatch":
            commit(folder, "v1.3")
        asaman(folder, "build", ".", "--keep-sources")
        first = contents(folder / "wheels")
        asaman(folder, "build", ".", "--keep-sources", "-o", "out")
        say(first[SDIST] == contents(folder / "out")[SDIST], f"{kind}: earlier results are no source")


def private_files(top):
    folder = project(top / "lib", "setuptools")
    (top / "LICENSE").write_text("Use it.\n")
    (top / "secret").write_text("hidden\n")
    (folder / "LICENSE").symlink_to("../LICENSE")
    (folder / "demo/leak.py").symlink_to("../../secret")
    said = asaman(folder, "build", ".")
    files = members(folder / "wheels")[WHEEL]
    say(
        "demo-1.3.dist-info/licenses/LICENSE" in files and "demo/leak.py" not in files and "demo/leak.py links to" in said,
        "without git, only a shared licence is followed",
        said,
    )
    commit(folder, "v1.3")
    run(folder, "git", "config", "http.extraheader", "AUTHORIZATION: hidden")
    run(folder, "git", "remote", "add", "origin", "https://me:hidden@code.example/demo")
    (folder / "setup.py").write_text("raise SystemExit(repr(open('.git/config').read()))\n")
    said = asaman(folder, "build", ".", code=1)
    say("code.example/demo" in said and "hidden" not in said, "a build sees no login of git", said)
    (folder / "pyproject.toml").write_text("[build-system]\n")
    said += asaman(top, "build", "lib", code=1)
    say("lib/pyproject.toml:1" in said and "project-0" not in said and "project 0" not in said, "messages name the project's own files", said)


def local_changes(top):
    folder = project(top, "flit")
    commit(folder, "v1.3")
    for name in ("README.md", "demo/new.py", "notes.txt"):
        (folder / name).write_text("# new\n")
    said = asaman(folder, "build", ".", "--release")
    say(
        "uncommitted changes: README.md;" in said and f"untracked files in {SDIST}: demo/new.py;" in said,
        "a release names what the commit lacks",
        said,
    )


def locks(top):
    folder = project(top, "flit")
    settings, lock = folder / "pyproject.toml", folder / "pyproject.build.toml"
    say("make it with asaman lock ." in asaman(folder, "build", ".", "--locked", code=2), "--locked needs the lock")
    asaman(folder, "lock", ".", "--exclude-newer", "2024-06-01")
    settings.write_text(settings.read_text().replace("1.3", "1.4"))
    asaman(folder, "build", ".", "--locked")
    tools = json.loads(next(folder.glob("wheels/*.json")).read_text())["inputs"]["build-requirements"]
    say([tool["version"] for tool in tools] == ["3.9.0"], "the lock holds for the next version", tools)
    say("did not change" in asaman(folder, "lock"), "locking again keeps the pins")
    settings.write_text(settings.read_text().replace("'flit_core'", "'flit_core>=3.10'"))
    say("then run asaman lock ." in asaman(folder, "build", ".", code=2), "other requirements outdate the lock")
    asaman(folder, "lock", ".")
    say("flit-core==3.9.0" not in lock.read_text() and "flit-core==" in lock.read_text(), "and that command renews it")


def stress(top):
    folder = project(top, "setuptools")
    say("1 of 1 source distribution is reproducible" in asaman(folder, "stress", ".", "--vary", "cpu-count"), "stress tests the sdist")
    (folder / "MANIFEST.in").write_text("include stamp.txt\n")
    (folder / "setup.py").write_text("import os, setuptools\nopen('stamp.txt', 'w').write(str(os.cpu_count()))\nsetuptools.setup()\n")
    said = asaman(folder, "stress", ".", "--vary", "cpu-count", "--html", "report.html", code=1)
    say(
        f"{SDIST}: different" in said and "stamp.txt" in said and "1 of 1 wheel is reproducible" in said,
        "and names what changes only the sdist",
        said,
    )


if __name__ == "__main__":
    with tempfile.TemporaryDirectory(prefix="asaman-projects-") as temporary:
        scratch = begin(temporary)
        for case in (versions_from_git, own_results, private_files, local_changes, locks, stress):
            try:
                case(scratch / case.__name__)
            except RuntimeError as error:
                say(False, case.__name__, error)
