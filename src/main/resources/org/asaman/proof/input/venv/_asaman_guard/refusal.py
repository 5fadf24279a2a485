"""Keeps the code of refused packages from running.

An audit hook sees each module just before it runs, whichever importer has loaded it. An import hook would miss pytest's plugins.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Iterator
from types import FrameType, TracebackType
from typing import Any

from . import INSTALLERS, SITE, Sync, check_packages, is_installed_by_asaman, locks, read, split_release


class NotYourWheel(BaseException):
    """Ends the program. It is no `Exception`, because a fallback for a failed import would hide it."""


def describe_environment() -> str:
    folder = os.path.join(os.path.realpath(sys.prefix), "")
    try:
        project = os.path.join(os.getcwd(), "")
    except OSError:
        project = folder
    return (folder[len(project) :] if folder.startswith(project) and folder != project else folder).rstrip(os.sep)


def explain(info: str, syncs: list[Sync]) -> str | None:
    """Returns why the package in this .dist-info directory is refused, or None if no sync is responsible for it."""
    name, version = split_release(info)
    subject = f"error: {ascii(f'{name} {version}')[1:-1]} in {describe_environment()}"
    if any(f"{name}=={version}" in sync.stopped for sync in syncs):
        return f"{subject} is a release that asaman has stopped\nhint: to see why, and what you can do, run: asaman sync"
    is_from_folder = b'"dir_info"' in read(info + "/direct_url.json")
    if is_from_folder or not any(locks.is_synced(sync, name) for sync in syncs):
        return None
    problem = "is not the wheel that your project lists" if is_installed_by_asaman(info) else "was not installed by asaman"
    return f"{subject} {problem}\nhint: to install your own wheels, run: asaman sync"


def list_running_modules() -> Iterator[str]:
    """Yields the name of each module on this thread's stack."""
    frame: FrameType | None = sys._getframe()
    while frame:
        yield str(frame.f_globals.get("__name__"))
        frame = frame.f_back


def is_python_starting() -> bool:
    return "site" in list_running_modules()


def is_installer_running() -> bool:
    """An installer that lives in this environment needs its dependencies, however it was started."""
    folder, program = os.path.split(sys.argv[0] if sys.argv else "")
    name = os.path.basename(folder) if program == "__main__.py" else program
    names = {name.rstrip("0123456789."), *(module.partition(".")[0] for module in list_running_modules())}
    return not names.isdisjoint({*INSTALLERS, "pip-compile", "pip-sync", "piptools"})


def is_in_worker() -> bool:
    threading, process = sys.modules.get("threading"), sys.modules.get("multiprocessing.process")
    return bool((threading and threading.current_thread() is not threading.main_thread()) or (process and process.parent_process()))


class Refusal:
    def __init__(self) -> None:
        self.messages: dict[str, str] = {}  # The keys are the paths of refused files.
        self.startup_lines: set[bytes] = set()
        self.is_auditing = False

    def update(self, syncs: list[Sync], suspects: list[str]) -> None:
        messages = {}
        for info in suspects:
            message = explain(info, syncs)
            if message is None:
                continue
            for path in (row.rsplit(",", 2)[0].strip('"') for row in read(info + "/RECORD").decode(errors="replace").splitlines()):
                messages[os.path.normpath(os.path.join(SITE, path))] = message
                if path.endswith(".pth"):
                    self.startup_lines.update(line.strip() for line in read(path).decode("utf-8-sig", "replace").encode().splitlines())
        self.messages = messages
        if messages and not self.is_auditing:
            self.is_auditing = True
            sys.addaudithook(self.audit)

    def audit(self, event: str, arguments: tuple[Any, ...]) -> None:
        __tracebackhide__ = True  # pytest then shows only the failed import.
        if event == "exec":
            self.refuse_module(getattr(arguments[0], "co_filename", None))
        elif event == "import":  # This event names the file of an extension module.
            self.refuse_module(arguments[1])
        elif event == "open" and isinstance(arguments[0], str) and arguments[0].endswith(".pth"):
            if arguments[0] in self.messages and is_python_starting():
                raise PermissionError("Python skips a start-up file that it cannot open")
        elif event == "compile" and isinstance(arguments[0], bytes) and arguments[0] in self.startup_lines and is_python_starting():
            # Python 3.15 has read all start-up files before it runs the guard's.
            raise ImportError("asaman has not installed this package; run: asaman sync")

    def refuse_module(self, path: str | None) -> None:
        __tracebackhide__ = True
        if path is None or path not in self.messages or is_installer_running():
            return
        if is_python_starting():
            # Python must still start, or no installer could mend the environment. It ignores this error for `sitecustomize`.
            raise ImportError(self.messages[path], name=os.path.basename(path).partition(".")[0])
        check_packages(False)  # A sync may have finished meanwhile.
        message = self.messages.get(path)
        if message is None:
            return
        if is_in_worker():
            raise RuntimeError(message)  # A pool would wait forever for a worker that has ended.
        print_traceback = sys.excepthook

        def print_error(kind: type[BaseException], error: BaseException, traceback: TracebackType | None) -> None:
            if isinstance(error, NotYourWheel):
                print(error, file=sys.stderr)
            else:
                print_traceback(kind, error, traceback)

        sys.excepthook = print_error
        raise NotYourWheel(message)


REFUSAL = Refusal()
