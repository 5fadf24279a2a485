"""Implements the steps of the GitHub Action, action.yml."""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
from pathlib import Path

from baseline import find_action_base, require_pull_request_in_checkout
from runner import ASAMAN, TEMP_DIRECTORY, JobError, get_input, list_git_tokens, run_installer, set_output, start_asaman
from variables import ORIGINALS

# GitHub drops a job summary of more than 1 MiB.
MAX_SUMMARY_BYTES = 1_000_000


def require_valid_switches() -> None:
    """Fails unless each boolean input is true, false or empty, so that a typo cannot silently turn off a check."""
    for name in ("check", "stress", "quick", "repository"):
        if get_input(name.upper()) not in ("true", "false", ""):
            raise JobError(f'the input "{name}" must be true or false')


def get_lines(name: str) -> list[str]:
    return [line for line in get_input(name).split("\n") if line]


def run_and_capture(arguments: list[str]) -> tuple[int, bytes]:
    """Runs asaman, and returns its exit code and its standard output, which also goes to the log."""
    lines = []
    with subprocess.Popen([str(ASAMAN), *arguments], stdout=subprocess.PIPE, env={**os.environ, **list_git_tokens()}) as process:
        for line in process.stdout or ():
            sys.stdout.buffer.write(line)
            sys.stdout.buffer.flush()
            lines.append(line)
    # A shell reports a signal as 128 plus its number.
    return process.returncode if process.returncode >= 0 else 128 - process.returncode, b"".join(lines)


def add_to_summary(markdown: bytes) -> None:
    with open(os.environ["GITHUB_STEP_SUMMARY"], "ab") as summary:
        summary.write(markdown)


def format_as_code(output: bytes) -> bytes:
    """Indents the output, so that Markdown takes it as plain text."""
    markdown = bytearray()
    for line in output.splitlines():
        if len(markdown) + len(line) + 5 > MAX_SUMMARY_BYTES:
            return bytes(markdown) + b"\nThe log of this job has the rest.\n"
        markdown += b"    " + line + b"\n"
    return bytes(markdown)


def install() -> int:
    cache = get_input("CACHE")
    # Skip the cache if one of these variables pointed into the checkout: actions/cache would still use it, and run the pull request's `tar`.
    if cache in ("", "auto", "true") and any(name == "PATH" or name.startswith(("LD_", "DYLD_", "NODE_", "TAR_")) for name in ORIGINALS):
        cache = "false"
    run_installer(mode=get_input("MODE"), version=get_input("VERSION"), wheel=get_input("WHEEL"), cache=cache)
    return 0


def start() -> int:
    start_asaman()
    return 0


def build() -> int:
    """Runs the modes `build` and `sync`."""
    require_valid_switches()
    requirements, output, is_sync = get_input("REQUIREMENTS"), get_input("OUTPUT"), get_input("MODE") == "sync"
    set_output("wheels", os.path.realpath(output).replace("\n", ""))
    if is_sync:
        arguments = ["sync"]
        arguments += ["-o", output] if output != "wheels" else []
        arguments += ["--locked"] if get_input("CHECK") == "true" else []
    else:
        report = str(TEMP_DIRECTORY / "asaman.json")
        set_output("json", report)
        if not requirements and os.path.isfile("requirements.txt"):
            requirements = "requirements.txt"
        arguments = [*(["-r", requirements] if requirements else []), "-o", output, "--json", report]
    if get_input("STRESS") == "true":
        if is_sync:
            raise JobError('the input "stress" is for the mode build')
        arguments.append("--check")

    arguments += get_lines("ARGUMENTS")
    arguments += ["--", requirements] if is_sync and requirements else []
    code, table = run_and_capture(arguments)
    add_to_summary(b"### asaman\n\n" + format_as_code(table))
    if code == 0 and get_input("CHECK") == "true" and not is_sync:
        subprocess.run([f"{ASAMAN}-generate", "--check", "-w", output, *([requirements] if requirements else [])], check=True)
    return code


def verify() -> int:
    """Runs the modes `review` and `verify`."""
    require_valid_switches()
    require_pull_request_in_checkout()
    report = Path(tempfile.mkdtemp(prefix="asaman-verify.", dir=TEMP_DIRECTORY), "asaman.json")
    set_output("json", str(report))
    arguments = [get_input("MODE"), "--format", "markdown", "--json", str(report)]
    if get_input("MODE") == "verify":
        arguments += ["--quick"] if get_input("QUICK") != "false" else []
        arguments += ["--repository"] if get_input("REPOSITORY") == "true" else []
    if base := find_action_base():
        arguments.append(f"--since={base}")

    code, markdown = run_and_capture([*arguments, *get_lines("ARGUMENTS"), "--", *get_lines("TARGETS")])
    add_to_summary(markdown or f"asaman stopped with exit code {code}. See the log of this job.\n".encode())
    return code


STEPS = {"action-install": install, "action-start": start, "action-build": build, "action-verify": verify}
