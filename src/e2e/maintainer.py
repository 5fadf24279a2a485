"""Small projects for each build backend, and the commands that their maintainer types."""

import os
import subprocess
import sys
import tarfile
import zipfile
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
PROGRAM = Path(sys.argv[1]).resolve() if sys.argv[1:] else CHECKOUT / "asaman"
STATIC, DYNAMIC = 'version = "1.3"\n', 'dynamic = ["version"]\n'
BACKENDS = {
    "setuptools": (["setuptools"], "setuptools.build_meta", STATIC),
    "scm": (
        ["setuptools", "setuptools-scm"],
        "setuptools.build_meta",
        DYNAMIC + '[tool.setuptools_scm]\nsearch_parent_directories = true\nversion_file = "NAME/_version.py"\n',
    ),
    "hatch": (
        ["hatchling", "hatch-vcs"],
        "hatchling.build",
        DYNAMIC + '[tool.hatch.version]\nsource = "vcs"\n[tool.hatch.build.hooks.vcs]\nversion-file = "NAME/_version.py"\n',
    ),
    "flit": (["flit_core"], "flit_core.buildapi", STATIC),
    "poetry": (["poetry-core"], "poetry.core.masonry.api", STATIC),
    "pdm": (["pdm-backend"], "pdm.backend", DYNAMIC + '[tool.pdm.version]\nsource = "scm"\n'),
    "uv": (["uv_build"], "uv_build", STATIC + '[tool.uv.build-backend]\nmodule-root = ""\n'),
}
COMMIT_TIME = "2026-12-01T12:00:00Z"


def say(good, name, detail=""):
    print(f"{'ok' if good else 'not ok'} {Path(sys.argv[0]).stem}: {name}", flush=True)
    if not good:
        print(detail, flush=True)


def run(folder, *command, code=0, **options):
    ended = subprocess.run(command, cwd=folder, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, **options)
    if ended.returncode != code:
        raise RuntimeError(f"{command} in {folder} ended with {ended.returncode}:\n{ended.stdout}")
    return ended.stdout


def begin(scratch):
    run(scratch, PROGRAM, "--version")
    os.environ.update(
        XDG_CACHE_HOME=f"{scratch}/cache", GIT_CONFIG_GLOBAL=f"{scratch}/gitconfig", GIT_COMMITTER_DATE=COMMIT_TIME, GIT_AUTHOR_DATE=COMMIT_TIME
    )
    Path(scratch, "gitconfig").write_text(
        f'[user]\nname = test\nemail = test@example.org\n[protocol "file"]\nallow = always\n'
        f'[url "file://{scratch}/"]\ninsteadOf = https://code.example/team/\n'
    )
    return Path(scratch)


def asaman(folder, *words, **options):
    return run(folder, PROGRAM, *words, **options)


def uv_build(folder, *words):
    return run(folder, next(CHECKOUT.glob(".tools/uv-*/uv")), "build", "--python", sys.executable, *words)


def project(folder, kind, name="demo"):
    requires, backend, rest = BACKENDS[kind]
    (folder / name).mkdir(parents=True)
    (folder / name / "__init__.py").write_text("answer = 42\n")
    (folder / "README.md").write_text("# Demo\n")
    (folder / "pyproject.toml").write_text(
        f'[build-system]\nrequires = {requires}\nbuild-backend = "{backend}"\n[project]\nname = "{name}"\ndescription = "A demo"\n'
        f'readme = "README.md"\nurls.Source = "https://code.example/team/{name}"\n' + rest.replace("NAME", name)
    )
    return folder


def commit(folder, tag, time=COMMIT_TIME):
    for line in ("init -q", "add .", "commit -q --allow-empty -m release", f"tag {tag}"):
        run(folder, "git", *line.split(), env=dict(os.environ, GIT_COMMITTER_DATE=time))


def contents(folder):
    return {file.name: file.read_bytes() for file in folder.glob("[!.]*")}


def members(folder):
    """The files in each wheel and source distribution of a folder."""
    found = {}
    for file in folder.glob("*.whl"):
        with zipfile.ZipFile(file) as archive:
            found[file.name] = {name for name in archive.namelist() if not name.endswith("/")}
    for file in folder.glob("*.tar.gz"):
        with tarfile.open(file) as archive:
            found[file.name] = {member.name for member in archive if not member.isdir()}
    return found
