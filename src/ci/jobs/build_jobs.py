"""Implements the steps that run the code of packages: building, proving and testing."""

import os
import subprocess
from pathlib import Path

from artifact import copy_into_repository, list_artifact_wheels, write_artifact
from baseline import find_base
from first_sync import require_unchanged_settings
from layout import Project
from runner import ASAMAN, CHECKOUT, SECRETS, TEMP_DIRECTORY, JobError, Secret, asaman_environment, get_input, list_git_files, run_asaman
from uv_settings import add_to_artifact, find_changed_files, save_originals
from variables import ORIGINALS


def refuse_secrets_of_other_jobs() -> None:
    """GitLab gives a variable to every job unless the user limits its scope, so this mistake is easy to make."""
    for secret in (Secret.PUSH_TOKEN, Secret.WHEELHOUSE_LOGIN, Secret.UPLOAD_LOGIN):
        if SECRETS[secret]:
            raise JobError(
                f"this job runs the code of packages, so it must not get {secret.value}",
                "on GitLab, set the variable's environment scope to `asaman-commit`",
            )


def require_committable_wheels(project: Project) -> None:
    for output in project.outputs:
        if subprocess.run(["git", "check-ignore", "-q", "--", f"./{output}/demo-1-py3-none-any.whl"]).returncode == 0:
            raise JobError(
                f"cannot commit the wheels, because git ignores them in {output}/",
                "remove that rule from .gitignore, or on GitHub set the input `wheelhouse`",
            )


def complete(project: Project, artifact: Path) -> None:
    """Syncs each lock file, and writes the results to the artifact. Without a branch to push to, the generated files must be up to date."""
    refuse_secrets_of_other_jobs()
    options = ["--no-install"] if get_input("BRANCH") else ["--no-install", "--locked"]
    if get_input("WHEELHOUSE"):
        fetched_wheels = TEMP_DIRECTORY / "asaman-fetched"
        fetched_wheels.mkdir(exist_ok=True)
        options.append(f"--wheels-from={fetched_wheels}")
    else:
        require_committable_wheels(project)
    is_first_sync = not all(lock.verified_file.exists() for lock in project.locks)
    originals = save_originals(project, TEMP_DIRECTORY)
    for lock in project.locks:
        run_asaman(project.directory, "sync", project.format_argument(lock.file), *options)
    uv_settings = find_changed_files(originals)
    if is_first_sync:
        require_unchanged_settings(project.directory, uv_settings)
    if get_input("WHEELHOUSE"):
        files = {wheel for output in project.outputs for wheel in output.glob("*.whl")}
    else:
        files = {file for output in project.outputs for file in list_git_files(output, "--others", "--modified", "--exclude-standard")}
    write_artifact(project, artifact, {file for file in files if file.exists()})
    add_to_artifact(project, artifact, uv_settings)


def verify_wheels(project: Project, since: str) -> None:
    """Rebuilds the wheels that are new since a commit, and checks the updates. If `since` is empty, it rebuilds all wheels."""
    command = [str(ASAMAN), "verify", *map(project.format_argument, project.outputs)]
    if since:
        command += [f"--since={since}"] if project.declines_update_check else [f"--since={since}", "--check-updates"]
    # With the Markdown format, the text report still goes to the log.
    with asaman_environment() as environment, open(os.environ.get("GITHUB_STEP_SUMMARY", os.devnull), "a") as summary:
        subprocess.run([*command, "--format=markdown"], cwd=project.directory, env=environment, stdout=summary, check=True)


def prove(project: Project, artifact: Path) -> None:
    """Proves the wheels of the checkout. With a wheelhouse, they come from the artifact."""
    refuse_secrets_of_other_jobs()
    since = base = find_base()
    if get_input("WHEELHOUSE"):
        for lock, wheel in list_artifact_wheels(project, artifact):
            copy_into_repository(wheel, lock.output / wheel.name)
        # The job `upload` follows, except for a fork. So only what the wheelhouse already has may be skipped.
        if get_input("FORK") != "true":
            since = get_input("UPLOADED")
    verify_wheels(project, since)
    if base and not since:
        # A proof of all wheels has no older releases to compare with, so the updates need a run of their own.
        verify_wheels(project, base)
    for lock in project.locks:
        run_asaman(project.directory, "sync", project.format_argument(lock.file), "--locked", "--no-build", "--no-install")


def run_test_command(project: Project, environment: dict[str, str]) -> None:
    environment = environment | ORIGINALS
    # A wheel of asaman installs uv beside asaman, and a compiled checkout has it in .tools.
    directories = [project.directory.resolve() / ".venv/bin", environment["PATH"], ASAMAN.parent, *CHECKOUT.glob(".tools/uv-*")]
    # Without UV_NO_SYNC, `uv run` could replace the proved wheels with published ones.
    settings = {"PATH": os.pathsep.join(map(str, directories)), "UV_NO_SYNC": "1"}
    subprocess.run(["bash", "-eo", "pipefail", "-c", get_input("TEST")], cwd=project.directory, env=environment | settings, check=True)


def install_and_test(project: Project) -> None:
    """Installs the wheels, and runs the user's command. If there are several lock files, that command chooses the one to install."""
    refuse_secrets_of_other_jobs()
    if len(project.locks) == 1:
        run_asaman(project.directory, "sync", project.format_argument(project.locks[0].file), "--locked")
        run_test_command(project, dict(os.environ))
    else:
        with asaman_environment() as environment:
            run_test_command(project, environment)
