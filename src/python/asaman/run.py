"""Implements `asaman run`: waits for the sync in RunCommand.java, and then replaces this process with the user's command."""

from __future__ import annotations

import json
import os
import signal
import sys
from collections.abc import Callable

from asaman.launcher import PACKAGE_DIRECTORY, CannotStart, create_jvm_environment
from asaman.messages import Hint
from asaman.run_arguments import RunArguments, change_directory

PRINT_VARIABLES = "import json, sys; sys.path.append(sys.argv[1]); from asaman import run; print(json.dumps(run.read_caller_variables()))"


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


def main(
    arguments: list[str], program_file: str, find_uv: Callable[[], str], sync: Callable[[list[str], list[str]], tuple[int, bytes]]
) -> None:
    """`sync` takes asaman's arguments and the JVM's options, and returns the exit code and the RunCommand.Launch that the JVM has printed."""
    variables = read_caller_variables()
    request = RunArguments(arguments)
    variables = {**read_env_files(request.env_files, variables, find_uv), **variables}
    directory = os.getcwd()
    change_directory(request.project or directory)
    launch, jvm_options = None, [f"-Dasaman.terminal={os.ttyname(0)}"] if os.name != "nt" and os.isatty(0) else []  # A sync may ask there.
    if os.name != "nt" and request.command:  # Windows has no ctimes.
        from asaman.replay import SyncReplay

        replay = SyncReplay(request.sync_options, create_jvm_environment(), program_file)
        launch = replay.find_launch()
        jvm_options += replay.jvm_options(is_run=True)
    if launch is None:
        exit_code, output = sync(["run", *request.sync_options, *(["--", request.command[0]] if request.command else [])], jvm_options)
        if exit_code != 0 or not output.startswith(b"{"):  # It may have printed the help.
            sys.stdout.buffer.write(output)
            sys.exit(exit_code)
        launch = json.loads(output)
    if launch["notice"] and not request.is_quiet and sys.stderr:
        print(launch["notice"], file=sys.stderr, flush=True)
    change_directory(directory)
    exec_command(request.command, launch["environment"], variables)


def read_env_files(files: list[str], variables: dict[str, str], find_uv: Callable[[], str]) -> dict[str, str]:
    """Has uv read the files, so that they mean the same as under `uv run`."""
    if not files:
        return {}
    import subprocess

    options = ["--no-project", "--no-config", "--no-cache", "--offline", "--python", sys.executable, *(f"--env-file={file}" for file in files)]
    given = {name: value for name, value in variables.items() if not name.startswith("UV_")}
    command = [find_uv(), "run", *options, sys.executable, "-I", "-S", "-c", PRINT_VARIABLES, os.path.dirname(PACKAGE_DIRECTORY)]
    result = subprocess.run(command, env=given, stdin=subprocess.DEVNULL, capture_output=True)
    errors = result.stderr.decode(errors="replace")
    if result.returncode != 0:
        raise CannotStart("cannot read the environment file", Hint("check `--env-file` and UV_ENV_FILE, or pass `--no-env-file`"), output=errors)
    sys.stderr.write(errors)
    loaded: dict[str, str] = json.loads(result.stdout)
    return {name: value for name, value in loaded.items() if name not in (*given, "UV", "UV_RUN_RECURSION_DEPTH")}


def read_caller_variables() -> dict[str, str]:
    """Returns the environment variables that this process started with. os.environ can differ: in the C locale, Python adds LC_CTYPE."""
    try:
        with open("/proc/self/environ", "rb") as file:
            return dict(entry.split("=", 1) for entry in os.fsdecode(file.read()).split("\0") if "=" in entry)
    except OSError:
        return dict(os.environ)


def exec_command(command: list[str], venv: str, variables: dict[str, str]) -> None:
    """Replaces this process with the command, in the virtual environment, as `uv run` sets it up. On Windows, the command is a child process."""
    scripts = os.path.join(venv, "Scripts" if os.name == "nt" else "bin")
    search_path = [scripts, *(directory for directory in os.get_exec_path(variables) if directory != scripts)]
    variables.update(VIRTUAL_ENV=venv, PATH=os.pathsep.join(search_path))
    try:
        if os.name == "nt":
            from asaman import windows

            sys.exit(windows.run_command(command, variables))
        # Python ignores these signals, and the command would inherit that.
        for number in (signal.SIGPIPE, signal.SIGXFSZ):
            signal.signal(number, signal.SIG_DFL)
        # A search of PATH would pass over a broken command of the environment, and start another program of that name.
        own = os.path.join(scripts, command[0])
        os.execvpe(own if os.sep not in command[0] and os.path.lexists(own) and not os.path.isdir(own) else command[0], command, variables)
    except (FileNotFoundError, ValueError):  # The latter is for an empty name.
        is_path = bool(os.path.dirname(command[0])) or command[0].endswith(".py")
        hints = [] if is_path else [Hint("if a package provides it, add that package to your dependencies, or to a group that you sync")]
        cause = "the file, or the interpreter in its first line, was not found" if is_path else f"it was not found in {scripts} or on PATH"
        raise CannotStart(f"cannot run '{command[0]}'", Hint("check its spelling"), *hints, cause=cause) from None
    except OSError as error:
        hint = Hint("check that it is an executable file, and that a script starts with a `#!` line")
        raise CannotStart(f"cannot run '{command[0]}'", hint, cause=error.strerror or str(error)) from None
