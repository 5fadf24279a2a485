"""Finishes `asaman run`: waits for the sync in RunCommand.java, and then replaces this process with the user's command."""

from __future__ import annotations

import json
import os
import signal
import sys

from asaman.launcher import CannotStart
from asaman.messages import Hint


def sync_in_child(command_line: list[str], environment: dict[str, str]) -> tuple[int, bytes]:
    """Runs the JVM, and returns its exit code and its stdout. A signal that ends a process is passed on, and makes the exit code non-zero."""
    import subprocess  # This import is slow, and a run without a JVM does not need it.

    # stdin belongs to the command, even if it is a terminal: the live progress display would read what the user has typed ahead.
    if os.name == "nt":
        from asaman import windows

        result = windows.run_jvm(command_line, environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE)
        return result.returncode, result.stdout
    jvm = subprocess.Popen(command_line, env=environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE)
    received: list[int] = []

    def forward(number: int, _frame: object) -> None:
        received.append(number)
        jvm.send_signal(number)

    # A signal that the caller ignores, as nohup does, must stay ignored for the command.
    numbers = [number for number in (signal.SIGHUP, signal.SIGINT, signal.SIGTERM) if signal.getsignal(number) != signal.SIG_IGN]
    for number in numbers:
        signal.signal(number, forward)
    output = jvm.communicate()[0]
    for number in numbers:
        signal.signal(number, signal.SIG_DFL)
    if received or jvm.returncode < 0:
        return 128 + (received[0] if received else -jvm.returncode), output
    return jvm.returncode, output


def finish(arguments: list[str], exit_code: int, output: bytes) -> None:
    """Starts the command if the JVM has printed a RunCommand.Launch. Exits if the sync has failed, or if the JVM has printed the help."""
    if exit_code != 0:
        sys.exit(exit_code)
    if not output.startswith(b"{") and not {"-h", "--help", "--help-all", "-V", "--version"}.isdisjoint(arguments):
        sys.stdout.buffer.write(output)
        sys.exit(0)
    launch = json.loads(output)
    exec_command(arguments[-launch["commandLength"] :], launch["environment"])


def read_caller_variables() -> dict[str, str]:
    """Returns the environment variables that this process started with. os.environ can differ: in the C locale, Python adds LC_CTYPE."""
    try:
        with open("/proc/self/environ", "rb") as file:
            return dict(entry.split("=", 1) for entry in os.fsdecode(file.read()).split("\0") if "=" in entry)
    except OSError:
        return dict(os.environ)


def exec_command(command: list[str], venv: str) -> None:
    """Replaces this process with the command, in the virtual environment, as `uv run` sets it up. On Windows, the command is a child process."""
    scripts = os.path.join(venv, "Scripts" if os.name == "nt" else "bin")
    variables = read_caller_variables()
    search_path = [scripts, *(directory for directory in os.get_exec_path(variables) if directory != scripts)]
    variables.update(VIRTUAL_ENV=venv, PATH=os.pathsep.join(search_path))
    if command[0].lower().endswith((".py", ".pyc")) and os.path.isfile(command[0]):
        command = ["python", *command]
    try:
        if os.name == "nt":
            from asaman import windows

            sys.exit(windows.run_command(command, variables))
        # Python ignores these signals, and the command would inherit that.
        for number in (signal.SIGPIPE, signal.SIGXFSZ):
            signal.signal(number, signal.SIG_DFL)
        os.execvpe(command[0], command, variables)
    except (FileNotFoundError, ValueError):  # The latter is for an empty name.
        is_path = bool(os.path.dirname(command[0])) or command[0].endswith(".py")
        hints = [] if is_path else [Hint("if a package provides it, add that package to your dependencies, or to a group that you sync")]
        cause = "the file, or the interpreter in its first line, was not found" if is_path else f"it was not found in {scripts} or on PATH"
        raise CannotStart(f"cannot run '{command[0]}'", Hint("check its spelling"), *hints, cause=cause) from None
    except OSError as error:
        hint = Hint("check that it is an executable file, and that a script starts with a `#!` line")
        raise CannotStart(f"cannot run '{command[0]}'", hint, cause=error.strerror or str(error)) from None
