"""Writes and reads the artifact in which the job `complete` passes its results to the later jobs.

The artifact has a directory for each lock file, named by its index: 0/build-lock.toml, 0/verified.txt, 0/kept.txt and 0/NAME.whl.
It also has 0/uv-settings.toml, and 0/verified.prod.txt if the sync left a verified file without dependency groups.
A build may have taken over that job. So a reader never takes a path from the artifact, and ignores all files that it does not expect.
"""

import hashlib
import re
import shutil
from pathlib import Path
from typing import Iterator

from layout import Lock, Project, require_inside_repository
from runner import JobError
from verified_file import decode_utf8, parse_hashes

BUILD_LOCK, VERIFIED_FILE, PRODUCTION_FILE = "build-lock.toml", "verified.txt", "verified.prod.txt"
# The names of the wheels that are in the wheel directory after the sync. The list is untrusted, so it can only keep a wheel from being deleted.
KEPT_WHEELS = "kept.txt"
RECORD_SUFFIX = ".build.json"
WHEEL_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9_.+!-]{,230}\.whl")
MAX_FILE_BYTES = 1 << 30


def list_locks_with_directories(project: Project, artifact: Path) -> Iterator[tuple[Lock, Path]]:
    return ((lock, artifact / str(index)) for index, lock in enumerate(project.locks))


def require_plain_file(file: Path) -> Path:
    if file.resolve() != file.absolute() or not file.is_file() or file.stat().st_size > MAX_FILE_BYTES:
        raise JobError(
            f"cannot use {file}",
            "read the log of the job `complete`, and run all jobs again",
            cause="the file is missing, is a symbolic link, or is larger than 1 GiB",
        )
    return file


def read_listed_hashes(verified_file: Path) -> set[str]:
    text = decode_utf8(require_plain_file(verified_file).read_bytes())
    if text is None:
        raise JobError(f"cannot read {verified_file}", "save it as UTF-8, without a `coding` comment", cause="the file has another encoding")
    return parse_hashes(text)


def hash_file(file: Path) -> str:
    with require_plain_file(file).open("rb") as content:
        return hashlib.file_digest(content, "sha256").hexdigest()


def find_wheels(directory: Path, hashes: set[str]) -> list[Path]:
    """Returns the wheels in a directory that have one of these hashes."""
    return [file for file in sorted(directory.glob("*.whl")) if WHEEL_NAME.fullmatch(file.name) and hash_file(file) in hashes]


def get_record_path(wheel: Path) -> Path:
    return wheel.with_name(wheel.name + RECORD_SUFFIX)


def copy_into_repository(file: Path, destination: Path) -> Path:
    """Copies a file's content, but not its mode. A symbolic link at the destination is replaced, and not followed."""
    require_plain_file(file)
    require_inside_repository(destination.parent).mkdir(parents=True, exist_ok=True)
    destination.unlink(missing_ok=True)
    return shutil.copyfile(file, destination)


def write_artifact(project: Project, artifact: Path, wanted_files: set[Path]) -> None:
    """Writes the generated files, and those wheels and build records that are among `wanted_files`."""
    for lock, directory in list_locks_with_directories(project, artifact):
        directory.mkdir(parents=True)
        shutil.copyfile(lock.build_lock, directory / BUILD_LOCK)
        shutil.copyfile(lock.verified_file, directory / VERIFIED_FILE)
        if lock.production_file and lock.production_file.exists():
            shutil.copyfile(lock.production_file, directory / PRODUCTION_FILE)
        (directory / KEPT_WHEELS).write_text("".join(f"{wheel.name}\n" for wheel in lock.output.glob("*.whl")), errors="replace")
        for wheel in find_wheels(lock.output, read_listed_hashes(lock.verified_file)):
            for file in wanted_files & {wheel, get_record_path(wheel)}:
                shutil.copyfile(file, directory / file.name)


def read_kept_wheels(project: Project, artifact: Path) -> set[Path]:
    return {
        lock.output / name
        for lock, directory in list_locks_with_directories(project, artifact)
        if (directory / KEPT_WHEELS).exists()
        for name in require_plain_file(directory / KEPT_WHEELS).read_text(errors="replace").splitlines()
    }


def list_artifact_wheels(project: Project, artifact: Path) -> Iterator[tuple[Lock, Path]]:
    """Yields the artifact's wheels whose hashes are in the verified files of the checkout."""
    for lock, directory in list_locks_with_directories(project, artifact):
        for wheel in find_wheels(directory, read_listed_hashes(lock.verified_file)):
            yield lock, wheel
