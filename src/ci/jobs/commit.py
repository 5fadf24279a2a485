"""Commits the results of the job `complete`, and pushes them to the pull request.

This step has write access, so it runs neither asaman nor anything from the artifact. The job `prove` checks the content of what it commits.
"""

import subprocess
from pathlib import Path

from artifact import (
    BUILD_LOCK,
    PRODUCTION_FILE,
    RECORD_SUFFIX,
    VERIFIED_FILE,
    copy_into_repository,
    find_wheels,
    get_record_path,
    hash_file,
    list_locks_with_directories,
    read_kept_wheels,
    read_listed_hashes,
)
from large_files import warn_of_large_files
from layout import Project
from ownership import find_own_wheels
from remote import push_to_branch
from runner import JobError, get_input, list_git_files, run_git, set_output
from signing import create_signed_copy
from uv_settings import copy_uv_settings

from asaman.messages import Hint, Message

# Dependabot stops updating a pull request that has other people's commits, unless their messages have this mark.
MESSAGE = "Run asaman sync [dependabot skip]"
UNSIGNED_AUTHOR_EMAIL = "asaman@example.org"
AUTHOR = ("-c", "user.name=asaman", "-c", f"user.email={UNSIGNED_AUTHOR_EMAIL}")
RENOVATE_FILES = ("*renovate*.json*", ".renovaterc", "package.json")


def copy_generated_files(project: Project, artifact: Path) -> list[Path]:
    return [
        copy_into_repository(directory / name, destination)
        for lock, directory in list_locks_with_directories(project, artifact)
        for name, destination in ((BUILD_LOCK, lock.build_lock), (VERIFIED_FILE, lock.verified_file))
    ]


def update_production_files(project: Project, artifact: Path) -> list[Path]:
    """Copies the verified files without dependency groups, and returns the copies. Removes those that the sync has removed."""
    copies = []
    for lock, directory in list_locks_with_directories(project, artifact):
        if lock.production_file and (directory / PRODUCTION_FILE).exists():
            copies.append(copy_into_repository(directory / PRODUCTION_FILE, lock.production_file))
        elif lock.production_file:
            run_git("rm", "--quiet", "--force", "--ignore-unmatch", "--", lock.production_file)
    return copies


def copy_new_wheels(project: Project, artifact: Path, own_wheels: set[Path]) -> list[Path]:
    """Copies the wheels that the verified files list, and their build records if the project commits those."""
    copies = []
    for lock, directory in list_locks_with_directories(project, artifact):
        tracks_records = any(file.name.endswith(RECORD_SUFFIX) for file in list_git_files(lock.output))
        for wheel in find_wheels(directory, read_listed_hashes(lock.verified_file)):
            old_wheel = lock.output / wheel.name
            if old_wheel.exists() and old_wheel not in own_wheels and hash_file(old_wheel) != hash_file(wheel):
                raise JobError(f"refusing to replace {old_wheel}, which asaman did not write", "run `asaman sync` yourself, and commit its files")
            files = [wheel, get_record_path(wheel)] if tracks_records and get_record_path(wheel).exists() else [wheel]
            copies += [copy_into_repository(file, lock.output / file.name) for file in files]
    return copies


def list_outdated_files(project: Project, artifact: Path, own_wheels: set[Path]) -> set[Path]:
    """Returns those of asaman's wheels that the sync removed and no verified file lists any more, with their build records."""
    kept_wheels = read_kept_wheels(project, artifact)
    outdated_files = set()
    for output in project.outputs:
        hashes = {digest for lock in project.locks if lock.output == output for digest in read_listed_hashes(lock.verified_file)}
        for wheel in own_wheels - kept_wheels:
            if wheel.parent == output and hash_file(wheel) not in hashes:
                outdated_files |= {wheel, get_record_path(wheel)} & list_git_files(output)
    return outdated_files


def renovate_expects_unsigned_author() -> bool:
    """Returns whether Renovate's settings allow the author of asaman's unsigned commits.

    A signed commit has the token's address instead, and Renovate stops updating a pull request that has an unknown author.
    """
    return subprocess.run(["git", "grep", "-qF", UNSIGNED_AUTHOR_EMAIL, "HEAD", "--", *RENOVATE_FILES]).returncode == 0


def sign_if_possible(commit: str) -> str:
    """Returns the commit to push."""
    if not get_input("GITHUB_API"):
        return commit
    if renovate_expects_unsigned_author():
        hint = Hint("to have GitHub sign it, replace that address with the bot's own, as in asaman's guide to CI")
        print(Message(f"the commit is not signed, because Renovate's settings name {UNSIGNED_AUTHOR_EMAIL}", hint).format("note"), flush=True)
        return commit
    return create_signed_copy(commit, MESSAGE)


def commit_and_push(project: Project, artifact: Path) -> None:
    tip = parent = run_git("rev-parse", "HEAD").strip()
    own_wheels = find_own_wheels(project)
    files = copy_generated_files(project, artifact) + update_production_files(project, artifact) + copy_uv_settings(project, artifact)
    if not get_input("WHEELHOUSE"):
        files += copy_new_wheels(project, artifact, own_wheels)
        if outdated_files := list_outdated_files(project, artifact, own_wheels):
            run_git("rm", "--quiet", "--force", "--", *outdated_files)
    run_git("add", "--", *files)
    if changes := run_git("diff", "--cached", "--name-status", "--no-renames"):
        print(changes, end="", flush=True)
        run_git(*AUTHOR, "commit", "--quiet", "--message", MESSAGE)
        warn_of_large_files("HEAD")
        tip = sign_if_possible(run_git("rev-parse", "HEAD").strip())
        push_to_branch(tip, parent)
        print(run_git("log", "-1", "--format=pushed %H, whose author is %ae", tip), end="")
    else:
        print("the generated files are up to date")
    set_output("sha", tip)
