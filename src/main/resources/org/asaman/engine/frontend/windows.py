"""Runs `runner.py` on Windows so that a backend writes what it would write on Linux.

Text files get line feeds, and files have permission bits. Windows has none, so this process keeps them in a table. asaman lists
the executable files of the inputs in `executables`. Other programs that a backend starts see plain Windows.
"""

import builtins
import io
import os
import shutil
import stat
import sys
import zipfile
from typing import Any

NATIVE_CODE = 99
NATIVE_BACKENDS = ("maturin", "mesonpy", "scikit_build_core")

plain_open, plain_create, plain_chmod, plain_utime = io.open, os.open, os.chmod, os.utime
plain_stat, plain_fstat, plain_unlink = os.stat, os.fstat, os.unlink

# By the identity of a file, which a rename keeps.
modes: "dict[tuple[int, int], int]" = {}
umask = 0o022


def with_mode(facts: os.stat_result) -> os.stat_result:
    usual = (0o777 if stat.S_ISDIR(facts.st_mode) else 0o666) & ~umask
    mode = stat.S_IFMT(facts.st_mode) | modes.get((facts.st_dev, facts.st_ino), usual)
    named: Any = facts.__reduce__()[1]
    return os.stat_result((mode, *facts[1:]), named[1])


def keep_mode(file: Any, mode: int) -> None:
    facts = plain_stat(file)
    modes[facts.st_dev, facts.st_ino] = stat.S_IMODE(mode)


def open_text(file: Any, mode: str = "r", buffering: int = -1, encoding: Any = None, errors: Any = None, newline: Any = None,
              closefd: bool = True, opener: Any = None) -> Any:
    if newline is None and "b" not in mode and set(mode) & set("wax"):
        newline = "\n"
    return plain_open(file, mode, buffering, encoding, errors, newline, closefd, opener)


class Replacement:
    """Unlike a function, it does not become a method where a class keeps it, as pathlib does before Python 3.11."""

    def __init__(self, function: Any) -> None:
        self.function = function

    def __call__(self, *arguments: Any, **options: Any) -> Any:
        return self.function(*arguments, **options)


def create(path: Any, flags: int, mode: int = 0o777, **options: Any) -> int:
    new = flags & os.O_CREAT and (flags & os.O_EXCL or not os.path.exists(path))
    descriptor = plain_create(path, flags | getattr(os, "O_BINARY", 0), mode | stat.S_IWRITE, **options)
    if new:
        keep_mode(descriptor, mode & ~umask)
    return descriptor


def chmod(path: Any, mode: int, **options: Any) -> None:
    """A file never becomes read-only: Windows would refuse to delete it."""
    if mode & stat.S_IWRITE and not isinstance(path, int):
        plain_chmod(path, stat.S_IWRITE)
    keep_mode(path, mode)


def unlink(path: Any, **options: Any) -> None:
    facts = plain_stat(path, follow_symlinks=False)
    plain_unlink(path, **options)
    if facts.st_nlink < 2:
        modes.pop((facts.st_dev, facts.st_ino), None)


def copy_with_facts(source: Any, target: Any, **options: Any) -> Any:
    """shutil.copy2 would let Windows copy, or ask a folder's listing for the mode."""
    copy = shutil.copy(source, target)
    shutil.copystat(os.fspath(source), copy)
    return copy


def set_umask(new: int) -> int:
    global umask
    old, umask = umask, new
    return old


class Linux:
    """The module sys, but for the name of the platform."""

    platform = "linux"

    def __getattr__(self, name: str) -> Any:
        return getattr(sys, name)


def imitate_linux() -> None:
    vars(builtins)["open"] = vars(io)["open"] = Replacement(open_text)
    vars(zipfile)["sys"] = Linux()
    shutil.copytree.__defaults__ = tuple(copy_with_facts if value is shutil.copy2 else value for value in shutil.copytree.__defaults__ or ())
    vars(shutil)["copy2"] = copy_with_facts
    functions = {
        "open": create,
        "chmod": chmod,
        "fchmod": chmod,
        "unlink": unlink,
        "remove": unlink,
        "umask": set_umask,
        "stat": lambda *arguments, **options: with_mode(plain_stat(*arguments, **options)),
        "lstat": lambda path, **options: with_mode(plain_stat(path, follow_symlinks=False)),
        "fstat": lambda descriptor: with_mode(plain_fstat(descriptor)),
        "utime": lambda *arguments, follow_symlinks=True, **options: plain_utime(*arguments, **options),
    }
    vars(os).update({name: Replacement(function) for name, function in functions.items()}, linesep="\n")


def refuse_native_code() -> None:
    """Some projects would catch an exception, and go on without their extension modules."""
    sys.stdout.flush()
    os._exit(NATIVE_CODE)


def watch_setuptools() -> None:
    kind = sys.modules["setuptools.dist"].Distribution
    run_command = kind.run_command

    def run_unless_native(self: Any, command: str) -> Any:
        if command in ("bdist_wheel", "build_ext") and (self.ext_modules or getattr(self, "rust_extensions", None)):
            refuse_native_code()
        return run_command(self, command)

    kind.run_command = run_unless_native


def main() -> None:
    work = os.path.dirname(os.path.abspath(__file__))
    with open(os.path.join(work, "executables"), encoding="utf-8") as listed:
        executables = {os.path.normpath(os.path.join(work, line)) for line in listed.read().splitlines()}
    runner: "dict[str, Any]" = {"__name__": "runner", "__file__": os.path.join(work, "runner.py")}
    with open(runner["__file__"], encoding="utf-8") as file:
        exec(compile(file.read(), file.name, "exec"), runner)
    copy_file, load_backend = runner["copy_file"], runner["load_backend"]

    def load_pure_backend(name: str, paths: "list[str]") -> Any:
        if name.startswith(NATIVE_BACKENDS):
            refuse_native_code()
        backend = load_backend(name, paths)
        if "setuptools.dist" in sys.modules:
            watch_setuptools()
        return backend

    runner["load_backend"] = load_pure_backend
    runner["copy_file"] = lambda source, target, _: copy_file(source, target, 0o777 if source in executables else 0o666)
    imitate_linux()
    runner["main"]()
    runner["end"]()


if __name__ == "__main__":
    main()
