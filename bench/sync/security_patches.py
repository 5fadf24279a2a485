#!/usr/bin/env python3
"""Applies upstream security commits, unedited, to the release before each, and prints a table for docs/reference/survey.md.

    security_patches.py LIST REPOSITORIES FOLDER

LIST is security-patches.txt or security-patches-fresh.txt. REPOSITORIES has a clone of each package, under its name.
Each package gets a project in FOLDER, which keeps the output of `asaman sync` in the file `log`.

Git judges the result: it must be able to undo the commit in each file of the wheel that the commit changes.
"""

import argparse
import os
import subprocess
import tempfile
import zipfile
from pathlib import Path, PurePosixPath

ASAMAN = Path(__file__).resolve().parent.parent / "asaman"
SETTINGS = """\
[sync."requirements.txt"]
hermetic = false

[packages.{name}]
patches = ["fix.patch"]
environment = {{ AIOHTTP_NO_EXTENSIONS = "1" }}
"""


def git(repository: Path, *arguments: str) -> bytes:
    return subprocess.check_output(["git", "-C", repository, *arguments])


def installed_as(path: str, names: list[str]) -> "str | None":
    """Returns the wheel's longest file name that ends this path of the repository."""
    return max((name for name in names if f"/{path}".endswith(f"/{name}")), key=len, default=None)


def can_undo(diff: bytes, path: str, content: bytes) -> bool:
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, path)
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(content)
        command = ["git", "apply", "--reverse", "--check", "-C1"]
        return subprocess.run(command, input=diff, cwd=folder, capture_output=True, check=False).returncode == 0


def judge(repository: Path, commit: str, wheel: Path, log: str) -> str:
    skipped, absent = [], []
    is_fixed: dict[str, bool] = {}
    with zipfile.ZipFile(wheel) as archive:
        for path in git(repository, "show", "--format=", "--name-only", commit).decode().splitlines():
            if name := installed_as(path, archive.namelist()):
                # A repository may have a module twice, as for Python 2 and 3. The wheel has one of them.
                diff = git(repository, "show", "--format=", "--binary", commit, "--", path)
                is_fixed[name] = is_fixed.get(name, False) or can_undo(diff, path, archive.read(name))
            elif f"\n  {path}\n" in log:
                skipped.append(path)
            else:
                absent.append(PurePosixPath(path).name)
    result = "applies" if is_fixed and all(is_fixed.values()) else "HALF APPLIED"
    return f"{result} | {len(is_fixed)} | {', '.join(skipped)} | {', '.join(absent)}"


def run(name: str, version: str, commit: str, repository: Path, project: Path) -> str:
    project.mkdir(parents=True)
    (project / "fix.patch").write_bytes(git(repository, "format-patch", "--stdout", "-1", commit))
    (project / "requirements.txt").write_text(f"{name}=={version}\n")
    (project / "asaman.toml").write_text(SETTINGS.format(name=name))
    command = [os.environ.get("ASAMAN", str(ASAMAN)), "sync", "--no-install", "--no-hash"]
    process = subprocess.run(command, cwd=project, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    (project / "log").write_text(process.stdout)
    if process.returncode:
        return "fails | | |"
    return judge(repository, commit, next(project.glob("wheels/*.whl")), process.stdout)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    for argument in ("list", "repositories", "folder"):
        parser.add_argument(argument, type=Path)
    options = parser.parse_args()
    print("| release | commit | result | installed files changed | skipped | changed, but not installed |\n| --- | --- | --- | --- | --- | --- |")
    for line in options.list.read_text().splitlines():
        if not line.startswith("#"):
            package, release, fix, _ = line.split()
            cells = run(package, release, fix, options.repositories / package, options.folder / package)
            print(f"| {package} {release} | {fix[:8]} | {cells} |", flush=True)
