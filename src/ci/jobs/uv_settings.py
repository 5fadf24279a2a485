"""Passes the entries that make uv refuse a patched package from the job `complete` to the job `commit`.

`UvInstallBlock` defines the entries, which are in the user's `uv.toml` or `pyproject.toml`.
A build can forge the artifact, so `commit` takes such a file only if nothing else in it has changed.
"""

import json
import re
import shutil
from pathlib import Path
from typing import Any

from artifact import copy_into_repository, list_locks_with_directories, require_plain_file
from layout import Lock, Project, parse_toml
from runner import JobError

REQUIREMENT = "run-asaman-sync-first<0"
UV_SETTINGS = "uv-settings.toml"


def find_settings_file(lock: Lock) -> Path | None:
    """Returns the file in which a sync of this lock keeps its entries, unless that file is a symbolic link."""
    file = next(filter(Path.is_file, map(lock.file.with_name, ("uv.toml", "pyproject.toml"))), None)
    return file if lock.file.name == "uv.lock" and file and not file.is_symlink() else None


def remove_if_empty(table: dict[str, Any], *keys: str) -> None:
    for key in keys:
        if table.get(key) in ([], {}):
            del table[key]


def read_without_entries(file: Path, name: str) -> tuple[str, list[bytes]]:
    """Returns the values and comments of a file, without asaman's entries. `name` is the file's name in the project."""
    document = parse_toml(file)
    document = {"tool": {"uv": document}} if name == "uv.toml" else document
    settings = document.setdefault("tool", {}).setdefault("uv", {})
    extras, no_binary = settings.get("extra-build-dependencies", {}), settings.get("no-binary-package", [])
    for key in [key for key in extras if REQUIREMENT in extras[key]]:
        extras[key].remove(REQUIREMENT)
        package = re.sub(r"[-_.]+", "-", key).lower()
        if package in no_binary:
            no_binary.remove(package)
    no_binary.sort()
    remove_if_empty(extras, *extras)
    remove_if_empty(settings, "extra-build-dependencies", "no-binary-package")
    return json.dumps(document, sort_keys=True, default=lambda date: {"": repr(date)}), re.findall(rb"#[^\r\n]*", file.read_bytes())


def differs_only_in_entries(file: Path, copy: Path) -> bool:
    try:
        return read_without_entries(file, file.name) == read_without_entries(copy, file.name)
    except (AttributeError, TypeError):
        return False  # One of uv's settings has the wrong type.


def save_originals(project: Project, directory: Path) -> dict[Path, Path]:
    """Copies the files that a sync may add entries to into a directory. Returns the copy of each file."""
    files = filter(None, map(find_settings_file, project.locks))
    return {file: shutil.copyfile(file, directory / f"{index}-{UV_SETTINGS}") for index, file in enumerate(files)}


def find_changed_files(originals: dict[Path, Path]) -> set[Path]:
    """Returns the files in which a sync has changed its entries, and nothing else."""
    return {file for file, copy in originals.items() if file.read_bytes() != copy.read_bytes() and differs_only_in_entries(file, copy)}


def add_to_artifact(project: Project, artifact: Path, changed_files: set[Path]) -> None:
    for lock, directory in list_locks_with_directories(project, artifact):
        if (file := find_settings_file(lock)) and file in changed_files:
            shutil.copyfile(file, directory / UV_SETTINGS)


def copy_uv_settings(project: Project, artifact: Path) -> list[Path]:
    copies = []
    for lock, directory in list_locks_with_directories(project, artifact):
        if (file := find_settings_file(lock)) and (directory / UV_SETTINGS).exists():
            if not differs_only_in_entries(file, require_plain_file(directory / UV_SETTINGS)):
                raise JobError(
                    f"refusing to commit {file}",
                    "run `asaman sync` yourself, and commit its files",
                    cause="the job `complete` changed more than the settings that make uv refuse a patched package",
                )
            copies.append(copy_into_repository(directory / UV_SETTINGS, file))
    return copies
