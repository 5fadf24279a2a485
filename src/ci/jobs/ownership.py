"""Decides from the repository alone which committed wheels asaman wrote. The job `commit` removes or replaces no others.

A sync decides the same in `WheelOwnership`. A build can forge the artifact, so nothing in it counts here.
"""

import re
from pathlib import Path

from artifact import WHEEL_NAME, hash_file
from layout import Lock, Project
from runner import list_git_files, run_git


def read_text(file: Path) -> str:
    return file.read_text(errors="replace") if file.is_file() else ""


def has_ever_matched(file: Path, pattern: str) -> bool:
    return bool(run_git("log", "-1", "--full-history", "--format=%H", f"-G{pattern}", "HEAD", "--", file))


def list_supplied_wheels(lock: Lock) -> set[Path]:
    """Returns the wheels that the build lock takes from a local path, and whose only known copy is in the wheel directory."""
    # The lock may have merge conflicts, so it is not parsed as TOML.
    sources = [lock.file.parent / path for path in re.findall(r'\bpath = "([^"\0]+)"', read_text(lock.build_lock))]
    return {lock.output / file.name for file in sources if not file.is_file() or file.resolve().parent == lock.output.resolve()}


def was_written_for(lock: Lock, wheel: Path, digest: str) -> bool:
    if digest in read_text(lock.verified_file):
        return True
    # After a merge, only an earlier commit may list the wheel as built or downloaded.
    name = re.sub(r"[^\w-]", ".", wheel.name)
    return has_ever_matched(lock.verified_file, digest) and (
        has_ever_matched(lock.verified_file, f"# wheel: {name}") or has_ever_matched(lock.build_lock, f"https?://.*/{name}")
    )


def find_own_wheels(project: Project) -> set[Path]:
    """Returns the committed wheels that asaman wrote. It reads the generated files, so call it before they are replaced."""
    supplied_files = {file for lock in project.locks for file in list_supplied_wheels(lock)}
    wheels = set()
    for lock in project.locks:
        for file in list_git_files(lock.output):
            if WHEEL_NAME.fullmatch(file.name) and not file.is_symlink() and file not in supplied_files:
                if was_written_for(lock, file, hash_file(file)):
                    wheels.add(file)
    return wheels
