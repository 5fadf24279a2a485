"""Finds out that `asaman sync` or `asaman run` has nothing to sync, without starting a JVM.

After a sync, SyncReplay.java saves in the cache what the run depended on, and what the next run would print.
This module compares that snapshot with the present state. Any difference or doubt leads to a full run.
"""

from __future__ import annotations

import fnmatch
import hashlib
import json
import os
import re
import stat
import sys
import time

TYPE_CHECKING = False
if TYPE_CHECKING:  # The import of typing is slow.
    from typing import Any

CHECKSUM_BYTES = 32
SECONDS_PER_DAY = 86400
BYTECODE_DIRECTORY = "__pycache__"


def hash_values(*values: object) -> str:
    return hashlib.sha256(ascii(values).encode()).hexdigest()


def hash_variables(environment: dict[str, str], name_pattern: str) -> str:
    """Returns the same hash as TrackedEnvironmentVariables.digest in Java."""
    names = sorted(filter(re.compile(name_pattern, re.ASCII).fullmatch, environment))
    return hashlib.sha256("".join(f"{name}={environment[name]}\0" for name in names).encode()).hexdigest()


def describe_type(path: str) -> str:
    """Returns the same answer as FileChangeProbe.FileType in Java."""
    if not os.path.exists(path):
        return "broken link" if os.path.islink(path) else "missing"
    kind = "folder" if os.path.isdir(path) else "program" if os.access(path, os.X_OK) else "file"
    return f"{kind} {os.path.realpath(path)}"


def expand_braces(glob: str) -> list[str]:
    """Turns a glob such as `*.{in,txt}` into globs that fnmatch understands."""
    before, brace, rest = glob.partition("{")
    choices, _, after = rest.partition("}")
    return [before + choice + tail for choice in choices.split(",") for tail in expand_braces(after)] if brace else [glob]


def list_matching(folder: str, glob: str) -> dict[str, str]:
    """Returns the same answer as FileChangeProbe.Listing in Java."""
    try:
        names = os.listdir(folder)
    except OSError:
        return {folder: "unreadable"}
    return {os.path.join(folder, name): "listed" for pattern in expand_braces(glob) for name in fnmatch.filter(names, pattern)}


def is_bytecode(path: str) -> bool:
    return path.endswith(f"/{BYTECODE_DIRECTORY}") or (path.endswith(".pyc") and os.path.dirname(path).endswith(f"/{BYTECODE_DIRECTORY}"))


def is_unchanged(files: dict[str, int], folders: dict[str, int], listings: list[dict[str, Any]], ignores_bytecode: bool) -> bool:
    """Compares the listings and the ctimes of a snapshot. Python writes bytecode whenever it likes, which can be left out."""

    def counts(path: str) -> bool:
        return not (ignores_bytecode and is_bytecode(path))

    def has_same_listing(listing: dict[str, Any]) -> bool:
        return set(filter(counts, list_matching(listing["folder"], listing["glob"]))) == set(filter(counts, listing["entries"]))

    def has_same_entries(folder: str, time_ns: int) -> bool:
        status = os.lstat(folder)
        if status.st_ctime_ns == time_ns or not ignores_bytecode or not stat.S_ISDIR(status.st_mode):
            return status.st_ctime_ns == time_ns
        return all(entry.path in files or entry.path in folders or entry.name == BYTECODE_DIRECTORY for entry in os.scandir(folder))

    return (
        all(map(has_same_listing, listings))
        and all((os.stat(path).st_ctime_ns == time_ns if time_ns else not os.path.exists(path)) for path, time_ns in files.items() if counts(path))
        and all(has_same_entries(path, time_ns) for path, time_ns in folders.items() if counts(path))
    )


def describe_terminal(descriptor: int) -> tuple[object, ...]:
    """Returns what decides the wrapping and the colours of an output stream."""
    if not os.isatty(descriptor):
        return ()
    return os.get_terminal_size(descriptor).columns, os.environ.get("TERM"), os.environ.get("NO_COLOR")


def find_cache_directory(arguments: list[str]) -> str:
    """Returns the cache that the command will use. A wrong guess is harmless, because that cache has no snapshot of the command."""
    for argument, following in zip(arguments, [*arguments[1:], ""]):
        option, equals, value = argument.partition("=")
        if option == "--cache-dir":
            return value if equals else following
    xdg_cache = os.environ.get("XDG_CACHE_HOME", "")
    default = os.path.join(os.environ.get("HOME", ""), "Library/Caches" if sys.platform == "darwin" else ".cache")
    return os.path.join(xdg_cache if os.path.isabs(xdg_cache) else default, "asaman")


def find_cached_value(arguments: list[str], key: str) -> str:
    """Returns the file in which DiskCacheStore.java stores the value of a key."""
    name = hashlib.sha256(key.encode()).hexdigest()
    return os.path.join(find_cache_directory(arguments), "ac", name[:2], name)


def describe_jvm_start(command_line: list[str], java_home: str) -> str:
    """Returns a hash of what decides whether the JVM starts: its options, its files and the limits of this process."""
    import resource

    paths = [path for word in command_line for path in word.split(os.pathsep) if os.path.isabs(path)]
    paths += [os.path.join(java_home, "lib", name) for name in ("", "modules", "server", "server/libjvm.so")]
    change_times = [os.stat(path).st_ctime_ns if os.path.exists(path) else 0 for path in paths]
    kinds = (resource.RLIMIT_AS, resource.RLIMIT_DATA, resource.RLIMIT_STACK, resource.RLIMIT_NOFILE, resource.RLIMIT_NPROC)
    return hash_values("start", command_line, change_times, [resource.getrlimit(kind) for kind in kinds], tuple(os.uname()))


def is_private(path: str) -> bool:
    status = os.stat(path)
    return status.st_uid == os.getuid() and not status.st_mode & 0o022


class SyncReplay:
    """The snapshots of the last successful sync with one list of options in one directory."""

    def __init__(self, options: list[str], environment: dict[str, str], program_file: str) -> None:
        """`environment` has the variables that the JVM would get. `program_file` is a file that each installation of asaman writes."""
        self.options, self.environment = options, environment
        program = os.stat(program_file)
        self.sync_key = hash_values("sync", os.getcwd(), options, describe_terminal(1), describe_terminal(2))
        # `asaman run` repeats no output, so neither the terminal nor the day matters.
        self.run_options = [option for option in options if option not in ("-q", "--quiet")]
        self.run_key = hash_values("run", os.getcwd(), self.run_options)
        # Markers can test the kernel's version.
        self.machine = hash_values(tuple(os.uname()), os.getuid(), sys.executable, program_file, program.st_ino, program.st_ctime_ns)
        # The warnings about a cooldown such as `exclude-newer = "7 days"` count from the start of the day in UTC.
        self.context = f"{self.machine}:{time.time() // SECONDS_PER_DAY}"

    def jvm_options(self, is_run: bool) -> list[str]:
        """Returns the options that make a full run save new snapshots. That of a sync serves `asaman run` too."""
        options = [f"-Dasaman.replay.run={self.run_key}", f"-Dasaman.replay.context={self.context}"]
        return options if is_run else [*options, f"-Dasaman.replay.key={self.sync_key}"]

    def read_snapshot(self, key: str) -> bytes:
        """Reads the snapshot as DiskCacheStore.java stores a value. Raises ValueError if it is corrupt, or if another user could have written it."""
        with open(find_cached_value(self.options, key), "rb") as file:
            checksum, snapshot = file.read(CHECKSUM_BYTES), file.read()
            is_trusted = is_private(find_cache_directory(self.options)) and os.fstat(file.fileno()).st_uid == os.getuid()
        if not is_trusted or checksum != hashlib.sha256(snapshot).digest():
            raise ValueError("the snapshot cannot be trusted")
        return snapshot

    def find_snapshot(self, key: str) -> dict[str, Any] | None:
        """Returns the snapshot for this caller's variables, or None if the sync must run."""
        try:
            hashes = [hash_variables(self.environment, pattern) for pattern in self.read_snapshot(key).decode().split("\n")]
        except (OSError, ValueError, re.error):
            return None
        results = (self.read_current(key + variables, is_run=key != self.sync_key) for variables in dict.fromkeys(hashes))
        return next(filter(None, results), None)

    def read_current(self, key: str, is_run: bool) -> dict[str, Any] | None:
        try:
            snapshot: dict[str, Any] = json.loads(self.read_snapshot(key))
            is_current = (
                snapshot["context"].startswith(self.machine if is_run else self.context)
                and snapshot["variableHash"] == hash_variables(self.environment, snapshot["variablePattern"])
                and all(describe_type(path) == kind for path, kind in snapshot["types"].items())
                and is_unchanged(snapshot["fileTimes"], snapshot["folderTimes"], snapshot["listings"], ignores_bytecode=is_run)
            )
            return snapshot if is_current else None
        except (OSError, ValueError, LookupError, TypeError, re.error):
            return None

    def find_launch(self) -> dict[str, str] | None:
        """Returns the RunCommand.Launch of the last run, or None if the sync must run."""
        snapshot = self.find_snapshot(self.run_key)
        if not snapshot and "--locked" in self.run_options:
            # That option changes nothing after a sync without it that has left the environment exact.
            others = [option for option in self.run_options if option != "--locked"]
            snapshot = self.find_snapshot(hash_values("run", os.getcwd(), others))
            snapshot = snapshot if snapshot and snapshot["isExact"] else None
        return snapshot["launch"] if snapshot else None

    def repeat_output(self) -> bool:
        """Prints the output of a sync that has nothing to do, and returns true. Returns false if the sync must run."""
        snapshot = self.find_snapshot(self.sync_key)
        if snapshot is None:
            return False
        for descriptor, text in ((2, snapshot["stderr"]), (1, snapshot["stdout"])):
            try:
                with open(descriptor, "wb", closefd=False) as stream:
                    stream.write(text.encode())
            except OSError:
                pass  # Like the JVM, ignore a closed stream.
        return True
