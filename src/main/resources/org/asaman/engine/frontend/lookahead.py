"""Compiles the files of a setuptools build in parallel, while its build script still sees one compiler run after another.

A script may change options between two extensions, generate a header, or try again after an error. So asaman never reorders it.
When the script first starts a compiler, a fork of it runs ahead in a *rehearsal*. There, compilers and linkers only pretend to succeed,
and any other side effect ends the fork before it happens. asaman then runs the rehearsed compiler commands in parallel, and puts their
object files aside. The real script gets such a file when it issues the very same command, unless it has had a side effect since.
In every other case, and for every error, the command runs as usual. `variant.py` runs this file.

This file is an input of builds. A change must not alter the wheels of a released revision of the build rules.
"""

import collections
import contextlib
import functools
import json
import os
import re
import shutil
import signal
import stat
import subprocess
import sys
import threading

TYPE_CHECKING = False  # Importing `typing` would slow down every build.
if TYPE_CHECKING:
    from typing import Any, Callable, Iterator

    RunAll = Callable[[list[Callable[[], bool]]], list[bool | None]]

COMPILER_PATTERN = re.compile(r"(.*[-/])?(cc|gcc|clang|(c|g|clang)\+\+)(-[\d.]+)?")
SOURCE_SUFFIXES = (".c", ".cc", ".cpp", ".cxx", ".c++", ".C", ".S", ".s")
# With these options, a compiler writes files that another one may read or write too.
SHARED_FILE_OPTIONS = ("-MF", "-save-temps", "-fmodule", "-Wp,-M", "@")
# The audit events of Python that can change a file or start a program, apart from `open`.
SIDE_EFFECT_EVENTS = ("os.", "subprocess.", "shutil.", "tempfile.", "ctypes.", "socket.", "sqlite3.", "_thread.start", "asaman.")
HARMLESS_EVENTS = {"os.listdir", "os.scandir", "os.walk", "os.chdir", "os.putenv", "os.unsetenv"}
MAX_REHEARSAL_SECONDS = 3
# A script whose side effects depend on what its compilers write would have its files compiled ahead again and again.
MAX_WASTED_REHEARSALS = 2
MAX_OPEN_FILES = 1024
NO_OP = ["/bin/sh", "-c", ":"]
START_PROCESS: "Any" = subprocess.Popen.__init__

Command = collections.namedtuple("Command", ["arguments", "environment", "directory"])


def parse_command(arguments: "Any", options: "dict[str, Any]") -> "Command | None":
    """Returns None unless these arguments of `Popen` plainly compile one file, or link an extension module."""
    if not isinstance(arguments, list) or not all(isinstance(argument, (str, os.PathLike)) for argument in arguments) or set(options) - {"env"}:
        return None
    words = tuple(map(os.fsdecode, arguments))
    if "-o" not in words[:-1] or not COMPILER_PATTERN.fullmatch(words[0]) or any(word.startswith(SHARED_FILE_OPTIONS) for word in words):
        return None
    environment = os.environ if options.get("env") is None else options["env"]
    variables = tuple(sorted((os.fsdecode(name), os.fsdecode(value)) for name, value in environment.items()))
    command = Command(words, variables, os.getcwd())
    return command if is_compilation(command) or "-shared" in words else None


def is_compilation(command: Command) -> bool:
    return "-c" in command.arguments[:-1] and path_after("-c", command).endswith(SOURCE_SUFFIXES) and path_after("-o", command).endswith(".o")


def path_after(option: str, command: Command) -> str:
    return str(os.path.join(command.directory, command.arguments[command.arguments.index(option) + 1]))


def measure_source(command: Command) -> int:
    source = path_after("-c", command)
    return os.path.getsize(source) if os.path.exists(source) else 0


def describe_open_files() -> "set[tuple[int, int, int]]":
    """Python has no audit event for a write to a file that is already open, but this result then changes."""
    files = set()
    for descriptor in range(3, MAX_OPEN_FILES):
        try:
            status = os.fstat(descriptor)
        except OSError:
            continue
        if stat.S_ISREG(status.st_mode):
            files.add((status.st_ino, status.st_size, status.st_mtime_ns))
    return files


class Lookahead:
    def __init__(self, directory: str, run_all: "RunAll") -> None:
        self.directory, self.run_all = directory, run_all
        self.saved_paths: dict[Command, str] = {}  # For each command that ran ahead, its log. The object file has `.o` appended.
        self.saved_count = 0
        self.unused: set[Command] = set()  # The rehearsed commands that the real script has not issued yet.
        self.wasted_count = 0
        self.open_files: set[tuple[int, int, int]] = set()
        self.rehearsal_pipe: int | None = None  # Is set only in a rehearsal.
        self.is_watching = False
        self.has_audit_hook = False

    def install(self) -> None:
        @functools.wraps(START_PROCESS)
        def start_process(process: "Any", args: "Any", *positional: "Any", **options: "Any") -> None:
            command = None if positional or threading.active_count() > 1 else parse_command(args, options)
            if command is None:
                START_PROCESS(process, args, *positional, **options)
                return
            self.is_watching = False
            try:
                START_PROCESS(process, NO_OP if self.replaces(command) else args, **options)
            finally:
                self.is_watching = True

        setattr(subprocess.Popen, "__init__", start_process)  # noqa: B010

    def on_audit_event(self, event: str, arguments: "tuple[Any, ...]") -> None:
        if not self.is_watching or event in HARMLESS_EVENTS:
            return
        if event.startswith(SIDE_EFFECT_EVENTS) or (event == "open" and arguments[2] & (os.O_WRONLY | os.O_RDWR | os.O_CREAT)):
            if self.rehearsal_pipe is not None:
                os._exit(0)
            if event != "os.mkdir":  # setuptools creates directories between commands, and an empty one changes no object file.
                self.discard()

    def discard(self) -> None:
        self.wasted_count += bool(self.unused)
        self.unused.clear()
        self.saved_paths.clear()

    def replaces(self, command: Command) -> bool:
        """Returns true if the command need not run, because this is a rehearsal or because its object file is now in place."""
        if self.rehearsal_pipe is None and is_compilation(command):
            self.prepare(command)
        if self.rehearsal_pipe is not None:
            if is_compilation(command):
                os.write(self.rehearsal_pipe, json.dumps(command).encode() + b"\n")
            return True
        log, output = self.saved_paths.get(command), path_after("-o", command)
        if log is None or not os.path.exists(log + ".o") or not os.path.isdir(os.path.dirname(output)):
            return False
        shutil.copyfile(log + ".o", output)
        with open(log, "rb") as messages, open(2, "wb", closefd=False) as stderr:
            shutil.copyfileobj(messages, stderr)
        return True

    def prepare(self, command: Command) -> None:
        """Compiles ahead from this command on, unless it already has an object file that is still valid."""
        open_files = describe_open_files()
        if open_files != self.open_files:
            self.open_files = open_files
            self.discard()
        if command not in self.saved_paths and self.wasted_count < MAX_WASTED_REHEARSALS:
            upcoming = self.rehearse()
            if self.rehearsal_pipe is None:
                self.compile_ahead([each for each in dict.fromkeys(upcoming) if each not in self.saved_paths])
        self.unused.discard(command)

    def rehearse(self) -> "list[Command]":
        """Forks. The child returns at once into the build script, and the parent returns the commands that the child has met."""
        if not self.has_audit_hook:
            sys.addaudithook(self.on_audit_event)
            self.has_audit_hook = True
        reader, writer = os.pipe()
        process_id = os.fork()
        if process_id == 0:
            self.rehearsal_pipe = writer
            # The script's open files are shared with the parent, so the rehearsal must not read or write them.
            os.closerange(3, writer)
            os.closerange(writer + 1, MAX_OPEN_FILES)
            nowhere = os.open(os.devnull, os.O_WRONLY)
            os.dup2(nowhere, 1)
            os.dup2(nowhere, 2)
            os.mkdir = lambda *_, **__: None
            signal.signal(signal.SIGALRM, signal.SIG_DFL)
            signal.alarm(MAX_REHEARSAL_SECONDS)
            return []
        os.close(writer)
        with open(reader, encoding="ascii") as lines:
            rows = [json.loads(line) for line in lines if line.endswith("\n")]
        os.waitpid(process_id, 0)
        return [Command(tuple(arguments), tuple(map(tuple, environment)), directory) for arguments, environment, directory in rows]

    def compile_ahead(self, commands: "list[Command]") -> None:
        """Runs the commands in parallel, the largest source first. Those that write the same file run one after another."""
        by_output: dict[str, list[tuple[Command, str]]] = {}
        os.makedirs(self.directory, exist_ok=True)
        for command in sorted(commands, key=measure_source, reverse=True):
            self.saved_count += 1
            log = os.path.join(self.directory, f"{os.getpid()}-{self.saved_count}")
            by_output.setdefault(os.path.realpath(path_after("-o", command)), []).append((command, log))
        if len(by_output) < 2:
            self.wasted_count += len(commands) > 2
            return
        groups = list(by_output.items())
        with temporary_parents(list(by_output)):
            results = self.run_all([functools.partial(compile_aside, *group, f"[{done}/{len(groups)}]") for done, group in enumerate(groups, 1)])
        for index, (_, group) in enumerate(groups):
            if results[index] is not None:
                self.saved_paths.update(group)
                self.unused.update(command for command, _ in group)


def compile_aside(output: str, commands: "list[tuple[Command, str]]", progress: str) -> bool:
    """Runs each command unchanged, as its output's name can end up in the object file. Leaves the file `output` as it was."""
    print(progress, "compiling", os.path.basename(output), flush=True)
    previous = commands[0][1] + ".previous"
    with contextlib.suppress(FileNotFoundError):
        shutil.move(output, previous)
    try:
        for command, log in commands:
            with open(log, "wb") as messages:
                process = subprocess.run(command.arguments, env=dict(command.environment), cwd=command.directory, stdout=messages, stderr=messages)
            if process.returncode != 0:
                return False
            shutil.move(output, log + ".o")
        return True
    finally:
        with contextlib.suppress(FileNotFoundError):
            shutil.move(previous, output)


@contextlib.contextmanager
def temporary_parents(files: "list[str]") -> "Iterator[None]":
    """Creates the missing directories of the files, and removes them again, because the script may insist on creating them."""
    missing = set()
    for file in files:
        while not os.path.lexists(file := os.path.dirname(file)):
            missing.add(file)
    for directory in sorted(missing):
        with contextlib.suppress(OSError):  # The compiler then fails, and the real script reports why.
            os.mkdir(directory)
    yield
    for directory in sorted(missing, reverse=True):
        with contextlib.suppress(OSError):  # A compiler may have left a file of its own there.
            os.rmdir(directory)
