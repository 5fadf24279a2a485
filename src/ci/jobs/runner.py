"""Gives the steps access to the CI runner: inputs, secrets, outputs, git and asaman."""

from __future__ import annotations

import contextlib
import enum
import hashlib
import os
import subprocess
import tempfile
from pathlib import Path
from typing import Iterator

from variables import without_checkout_paths

from asaman.messages import Hint, Message

CHECKOUT = Path(__file__).resolve().parents[3]
TEMP_DIRECTORY = Path(os.environ["RUNNER_TEMP"])
ASAMAN = TEMP_DIRECTORY / "asaman/bin/asaman"


class JobError(Exception):
    """An error that the user can fix."""

    def __init__(self, summary: str, *hints: str | Hint, cause: str = "") -> None:
        self.message = Message(summary, *(Hint(hint) if isinstance(hint, str) else hint for hint in hints), cause=cause)


class Secret(enum.Enum):
    NETRC = "ASAMAN_CI_NETRC"
    ACTION_TOKEN = "ASAMAN_CI_ACTION_TOKEN"
    READ_TOKEN = "ASAMAN_CI_READ_TOKEN"
    PUSH_TOKEN = "ASAMAN_CI_PUSH_TOKEN"
    WHEELHOUSE_LOGIN = "ASAMAN_CI_WHEELHOUSE_LOGIN"
    UPLOAD_LOGIN = "ASAMAN_CI_UPLOAD_LOGIN"


# The secrets leave the environment, so that a child process gets only those that a step passes to it.
SECRETS = {secret: os.environ.pop(secret.value, "").strip() for secret in Secret}


def get_input(name: str) -> str:
    return os.environ.get(f"ASAMAN_CI_{name}", "")


def set_output(name: str, value: str) -> None:
    if file := os.environ.get("GITHUB_OUTPUT"):
        with open(file, "a") as outputs:
            print(f"{name}={value}", file=outputs)


def run_git(*arguments: str | Path) -> str:
    return subprocess.check_output(["git", "--literal-pathspecs", *arguments], text=True, errors="surrogateescape")


def list_git_files(directory: Path, *options: str) -> set[Path]:
    """Returns the paths that `git ls-files` prints with these options."""
    return {Path(name) for name in run_git("ls-files", "-z", *options, "--", directory).split("\0") if name}


def run_outside_checkout(*command: str | Path, **variables: str) -> None:
    """Runs a command that installs or compiles a tool. It starts in an empty directory, so that no relative path leads to a pull request's file."""
    with tempfile.TemporaryDirectory(dir=TEMP_DIRECTORY) as directory:
        subprocess.run(command, cwd=directory, env={**without_checkout_paths(os.environ), **variables}, check=True)


def install_pinned(requirements: str) -> Path:
    """Installs a requirements file from tools/pins, and returns the directory with its packages."""
    directory = Path(tempfile.mkdtemp(dir=TEMP_DIRECTORY))
    run_outside_checkout("sh", CHECKOUT / "tools/install-pinned.sh", CHECKOUT / "tools/pins" / requirements, directory)
    return directory


def find_asaman_wheel() -> str:
    """Returns the URL and hash of the wheel that the user named, or else of the one that the step `package` chose."""
    pin = get_input("WHEEL_PIN")
    if not pin or "://" in pin:
        return get_input("WHEEL") or pin
    name, _, digest = pin.partition("#sha256=")
    # A build could replace the artifact, but not the pin, which is an output of the first job.
    wheel = TEMP_DIRECTORY / "asaman-wheel" / name
    if not wheel.is_file() or hashlib.sha256(wheel.read_bytes()).hexdigest() != digest:
        raise JobError(
            "the wheel of asaman in this run's artifacts is missing or has changed",
            "if the run is older than a day, run all jobs again; otherwise a package's build may have replaced the wheel",
            cause=f"the first job made {name} with the SHA-256 {digest}",
        )
    return f"{wheel.as_uri()}#sha256={digest}"


def run_installer(*, mode: str, version: str, wheel: str, cache: str) -> None:
    run_outside_checkout("bash", CHECKOUT / "src/ci/install.sh", MODE=mode, VERSION=version, WHEEL=wheel, CACHE=cache, FORK=get_input("FORK"))


def start_asaman() -> None:
    """Compiles asaman if it was installed from source."""
    run_outside_checkout(ASAMAN, "--version")


def install_asaman() -> None:
    """Installs asaman, unless an earlier step has. No cache is used, as a build may have written to it."""
    if not ASAMAN.exists():
        run_installer(mode="verify", version="", wheel=find_asaman_wheel(), cache="false")
        start_asaman()


def list_git_tokens() -> dict[str, str]:
    """Returns the variable that gives asaman a token for the job's own host, if the step has one."""
    github_host = os.environ.get("GITHUB_SERVER_URL", "").partition("://")[2]
    if token := SECRETS[Secret.ACTION_TOKEN]:
        return {"ASAMAN_GIT_TOKENS": f"{github_host}={token}"}
    if token := SECRETS[Secret.READ_TOKEN]:
        entry = f"{github_host}={token}"
    elif token := os.environ.get("CI_JOB_TOKEN", ""):
        entry = f"{os.environ['CI_SERVER_FQDN']}=gitlab-ci-token:{token}"
    else:
        return {}
    # asaman uses the last entry for a host, so the user's own token overrides this one.
    return {"ASAMAN_GIT_TOKENS": f"{entry} {os.environ.get('ASAMAN_GIT_TOKENS', '')}".strip()}


@contextlib.contextmanager
def asaman_environment() -> Iterator[dict[str, str]]:
    """Installs asaman, and yields the environment to run it in. The file with the user's logins exists only inside the `with` block."""
    install_asaman()
    environment = {**os.environ, **list_git_tokens()}
    # GitHub's runners have several Pythons, but only the system's is on PATH.
    if tool_cache := os.environ.get("RUNNER_TOOL_CACHE"):
        environment["PATH"] = os.pathsep.join([os.environ["PATH"], *map(str, sorted(Path(tool_cache).glob("Python/*/x64/bin")))])
    with tempfile.NamedTemporaryFile("w", dir=TEMP_DIRECTORY) as netrc:
        if logins := SECRETS[Secret.NETRC]:
            print(logins, file=netrc, flush=True)
            environment["NETRC"] = netrc.name
        yield environment


def run_asaman(directory: Path, *arguments: str | Path) -> None:
    with asaman_environment() as environment:
        subprocess.run([ASAMAN, *arguments], cwd=directory, env=environment, check=True)
