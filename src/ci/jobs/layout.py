"""Finds a project's lock files, generated files and wheel directories.

It reads only the committed settings. So the jobs that hold a secret need neither asaman nor a build job's word on which files to touch.
The names of the generated files must agree with `BuildLockPaths.pathFor`, `OutputFormat.nameFor` and `OutputFormat.productionFileOf`.
"""

import importlib
import os
import re
import sys
from pathlib import Path
from typing import Any, NamedTuple

import tomllib
from first_sync import suggest_settings
from runner import JobError, get_input, install_pinned


class Lock(NamedTuple):
    """A lock or requirements file that `asaman sync` manages, and its wheel directory. Both are relative to the repository's root."""

    file: Path
    output: Path

    @property
    def build_lock(self) -> Path:
        return self.file.with_name(re.sub(r"(?<=.)\.txt$", "", self.file.name) + ".build.toml")

    @property
    def verified_file(self) -> Path:
        return self.file.with_name("verified-" + re.sub(r"\.(toml|lock)$", ".txt", self.file.name))

    @property
    def production_file(self) -> Path | None:
        """The verified file without dependency groups. It is None for a requirements file, and if another input's verified file has that name."""
        stem = self.file.stem + ".prod"
        if self.file.suffix not in (".lock", ".toml") or any(self.file.with_name(stem + suffix).exists() for suffix in (".txt", ".lock", ".toml")):
            return None
        return self.file.with_name(f"verified-{stem}.txt")


class Project(NamedTuple):
    """A synced project. `declines_update_check` is true if its settings say `check-updates = false`."""

    directory: Path
    locks: list[Lock]
    declines_update_check: bool

    @property
    def outputs(self) -> list[Path]:
        return list(dict.fromkeys(lock.output for lock in self.locks))

    def format_argument(self, path: Path) -> str:
        """Returns a path as an argument for a command that runs in the project's directory."""
        relative_path = os.path.relpath(path, self.directory)
        return f"./{relative_path}" if relative_path.startswith("-") else relative_path


def require_inside_repository(path: Path) -> Path:
    """Returns the normalized path. Fails if writing there could change a workflow, git's own files, or a file outside the repository."""
    path = Path(os.path.normpath(path))
    if path.is_absolute() or {"..", ".git", ".github"} & set(path.parts) or path.resolve() != Path.cwd() / path:
        raise JobError(
            f"cannot use {path} in CI",
            "keep the project and its wheels in ordinary directories of the repository",
            cause="the path is outside the repository, is in .git or .github, or goes through a symbolic link",
        )
    return path


def parse_toml(file: Path) -> dict[str, Any]:
    try:
        text = file.read_text(encoding="utf-8-sig")
        return tomllib.loads(text)
    except UnicodeDecodeError as error:
        raise JobError(f"{file} is not UTF-8", "save it as UTF-8", cause=str(error)) from None
    except tomllib.TOMLDecodeError:
        # asaman reads TOML 1.1, which tomllib does only since Python 3.15.
        sys.path.insert(0, str(install_pinned("tomli.txt")))
    try:
        return dict(importlib.import_module("tomli").loads(text))
    except ValueError as error:
        raise JobError(f"{file} is not valid TOML", "correct the file", cause=str(error)) from None


def read_settings(directory: Path) -> dict[str, Any]:
    if (directory / "asaman.toml").is_file():
        return parse_toml(directory / "asaman.toml")
    if (directory / "pyproject.toml").is_file():
        return dict(parse_toml(directory / "pyproject.toml").get("tool", {}).get("asaman", {}))
    return {}


def read_project() -> Project:
    directory = require_inside_repository(Path(get_input("DIRECTORY")))
    locks, update_checks = [], []
    # As in asaman, the subdirectory `requirements` may have settings of its own.
    for settings_directory in (directory, directory / "requirements"):
        try:
            settings = read_settings(settings_directory)
            for name, table in settings.get("sync", {}).items():
                output = table.get("output", settings.get("output"))
                lock = Lock(settings_directory / name, settings_directory / output if output else directory / "wheels")
                locks += [Lock(*map(require_inside_repository, lock))] if lock.file.is_file() else []
                update_checks += [table.get("check-updates"), settings.get("verify", {}).get("check-updates")]
        except (AttributeError, TypeError, ValueError):
            raise JobError(f"the asaman settings in {settings_directory}/ are invalid", "run `asaman sync` there to see the fault") from None
    if not locks:
        raise JobError(
            f"found no synced project in {directory}/",
            suggest_settings(directory),
            "if your project is elsewhere, set the input `directory`",
            "if this branch is older than the first sync, merge the target branch into it",
            cause="its settings have no `[tool.asaman.sync]` table for an existing lock file",
        )
    return Project(directory, locks, False in update_checks)
