"""Tests whether asaman can apply upstream security fixes as unedited patches, and prints a table for bench/surveys.md.

    python3 -m bench.sync.security_patches LIST REPOSITORIES FOLDER

LIST is bench/sync/security-patches.txt or bench/sync/security-patches-fresh.txt. Each line has a vulnerable release and the commit that fixes it.
REPOSITORIES must contain a Git clone of each package, in a directory that has the package's name.
The script creates a project in FOLDER for each package, and saves the output of `asaman sync` in that project's file `log`.

A fix counts as applied if `git apply --reverse` can undo the commit in every affected file of the built wheel.
"""

import argparse
import os
import subprocess
import tempfile
import zipfile
from pathlib import Path, PurePosixPath

ASAMAN_LAUNCHER = Path(__file__).resolve().parents[2] / "asaman"
ASAMAN_TOML_TEMPLATE = """\
[sync."requirements.txt"]
hermetic = false

[packages.{name}]
patches = ["fix.patch"]
environment = {{ AIOHTTP_NO_EXTENSIONS = "1" }}
"""


def run_git(repository: Path, *arguments: str) -> bytes:
    return subprocess.check_output(["git", "-C", repository, *arguments])


def find_wheel_entry_matching_repository_path(repository_path: str, wheel_members: list[str]) -> "str | None":
    """Returns the wheel member that corresponds to a repository path, such as a/b.py for src/a/b.py. If several match, the longest wins."""
    return max((member for member in wheel_members if f"/{repository_path}".endswith(f"/{member}")), key=len, default=None)


def is_diff_already_applied_to_file(diff: bytes, path: str, content: bytes) -> bool:
    """Returns True if a file's `content` already includes the changes in `diff`.

    The function tests this by undoing the changes with `git apply --reverse`, which fails if they are absent.
    """
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, path)
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(content)
        command = ["git", "apply", "--reverse", "--check", "-C1"]
        return subprocess.run(command, input=diff, cwd=folder, capture_output=True, check=False).returncode == 0


def check_wheel_contains_security_fix(repository: Path, commit: str, wheel: Path, log: str) -> str:
    """Checks that `wheel` contains the changes of the git commit `commit`.

    Returns four table cells:
    - whether the wheel contains all the changes
    - how many of the commit's files the wheel includes
    - the commit's files that asaman skipped, according to its output in `log`
    - the commit's files that asaman patched, but that the wheel does not include
    """
    skipped, not_in_wheel = [], []
    is_fixed: dict[str, bool] = {}
    with zipfile.ZipFile(wheel) as archive:
        for path in run_git(repository, "show", "--format=", "--name-only", commit).decode().splitlines():
            if name := find_wheel_entry_matching_repository_path(path, archive.namelist()):
                # Some repositories have two copies of a module, such as one for Python 2 and one for Python 3. The wheel contains only one.
                # So the wheel's file counts as fixed if it contains the commit's changes to either copy.
                diff = run_git(repository, "show", "--format=", "--binary", commit, "--", path)
                is_fixed[name] = is_fixed.get(name, False) or is_diff_already_applied_to_file(diff, path, archive.read(name))
            elif f"\n  {path}\n" in log:
                skipped.append(path)
            else:
                not_in_wheel.append(PurePosixPath(path).name)
    result = "applies" if is_fixed and all(is_fixed.values()) else "HALF APPLIED"
    return f"{result} | {len(is_fixed)} | {', '.join(skipped)} | {', '.join(not_in_wheel)}"


def build_package_with_security_patch(name: str, version: str, commit: str, repository: Path, project: Path) -> str:
    """Builds a release with the git commit `commit` applied as a patch. Returns table cells that say whether the wheel contains the fix."""
    project.mkdir(parents=True)
    (project / "fix.patch").write_bytes(run_git(repository, "format-patch", "--stdout", "-1", commit))
    (project / "requirements.txt").write_text(f"{name}=={version}\n")
    (project / "asaman.toml").write_text(ASAMAN_TOML_TEMPLATE.format(name=name))
    command = [os.environ.get("ASAMAN", str(ASAMAN_LAUNCHER)), "sync", "--no-install", "--no-hash"]
    process = subprocess.run(command, cwd=project, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    (project / "log").write_text(process.stdout)
    if process.returncode:
        return "fails | | |"
    return check_wheel_contains_security_fix(repository, commit, next(project.glob("wheels/*.whl")), process.stdout)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(
        prog="python3 -m bench.sync.security_patches", description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    for argument in ("list", "repositories", "folder"):
        parser.add_argument(argument, type=Path)
    options = parser.parse_args()
    print("| release | commit | result | installed files changed | skipped | changed, but not installed |\n| --- | --- | --- | --- | --- | --- |")
    for line in options.list.read_text().splitlines():
        if not line.startswith("#"):
            package, release, fix, _ = line.split()
            cells = build_package_with_security_patch(package, release, fix, options.repositories / package, options.folder / package)
            print(f"| {package} {release} | {fix[:8]} | {cells} |", flush=True)
