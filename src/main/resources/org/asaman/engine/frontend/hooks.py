"""Gives each hook of a build backend a process of its own, as pip and uv do. `variant.py` runs this file.

A build calls two hooks. The one that returns the build requirements runs in a child process. So the runner's own process has run
nothing of the package when it calls the hook that builds.

This file is an input of builds. A change must not alter the wheels of a released revision of the build rules.
"""

import atexit
import contextlib
import gc
import io
import itertools
import json
import os
import sys
import tempfile

TYPE_CHECKING = False  # Importing `typing` would slow down every build.
if TYPE_CHECKING:
    from typing import Any, Callable

WORK_DIRECTORY = os.path.dirname(os.path.abspath(__file__))
ANSWER_FILE = os.path.join(WORK_DIRECTORY, "hook.json")
# These backends learn nothing about the package while they are imported. So one import before the fork serves both hooks, which
# saves time. Each value lists further modules that both hooks of that backend would import.
SHARED_IMPORTS = {
    "setuptools.build_meta": ["setuptools.command.egg_info"],
    "hatchling.build": ["hatchling.builders.wheel"],
    "flit_core.buildapi": [],
    "poetry.core.masonry.api": [],
    "pdm.backend": ["pdm.backend.wheel"],
}


class IsolatedBackend:
    """Stands in for a build backend. It imports the real one only in the process that calls a hook."""

    def __init__(self, load_backend: "Callable[[str, list[str]], Any]", name: str, paths: "list[str]") -> None:
        self.load_backend, self.name, self.paths = load_backend, name, paths
        module = name.partition(":")[0]
        if module in SHARED_IMPORTS and not paths and sys.platform == "linux":
            load_backend(name, paths)
            for shared_module in SHARED_IMPORTS[module]:
                with contextlib.suppress(ImportError):
                    __import__(shared_module)

    def get_requires_for_build_wheel(self, settings: "Any") -> "list[str]":
        return self.query_requirements("get_requires_for_build_wheel", settings)

    def get_requires_for_build_sdist(self, settings: "Any") -> "list[str]":
        return self.query_requirements("get_requires_for_build_sdist", settings)

    def build_wheel(self, directory: str, settings: "Any") -> "Any":
        """Passes `metadata_directory` as pip and uv do, unless the hook has no such parameter."""
        hook = self.load_backend(self.name, self.paths).build_wheel
        parameter_count = hook.__code__.co_argcount - hasattr(hook, "__self__") if hasattr(hook, "__code__") else 0
        return hook(directory, settings, None) if parameter_count > 2 else hook(directory, settings)

    def build_sdist(self, directory: str, settings: "Any") -> "Any":
        return self.load_backend(self.name, self.paths).build_sdist(directory, settings)

    def query_requirements(self, hook: str, settings: "Any") -> "list[str]":
        """Calls the hook in a child process. If the hook gives no answer, the runner exits with the child's exit code."""
        sys.stdout.flush()
        sys.stderr.flush()
        exit_code = self.call_in_fork(hook, settings) if sys.platform == "linux" else self.call_in_new_python(hook, settings)
        if exit_code != 0 or not os.path.exists(ANSWER_FILE):
            os._exit(min(exit_code, 255) if exit_code >= 0 else 128 - exit_code)  # A negative code is the number of a signal.
        with open(ANSWER_FILE, encoding="utf-8") as file:
            requirements, next_temporary_name = json.load(file)
        os.remove(ANSWER_FILE)
        if has_numbered_temporary_names() and next_temporary_name is not None:
            # Continue the child's numbering, because the name of a temporary directory can end up in a wheel.
            vars(tempfile)["_name_sequence"] = map("%08d".__mod__, itertools.count(int(next_temporary_name)))
        return list(requirements)

    def call_in_fork(self, hook: str, settings: "Any") -> int:
        child = os.fork()
        if child == 0:
            if hasattr(gc, "freeze"):
                gc.freeze()  # This hides the parent's objects from the garbage collector, and so from the search for open files.
            write_answer(self.load_backend(self.name, self.paths), hook, settings)
            exit_quickly()
        status = os.waitpid(child, 0)[1]
        return -os.WTERMSIG(status) if os.WIFSIGNALED(status) else os.WEXITSTATUS(status)

    def call_in_new_python(self, hook: str, settings: "Any") -> int:
        """Starts this file as a program, because Windows has no `fork`, and the libraries of macOS can crash after one."""
        import subprocess

        return subprocess.call([sys.executable, os.path.join(WORK_DIRECTORY, "hooks.py"), json.dumps([self.name, self.paths, hook, settings])])


def has_numbered_temporary_names() -> bool:
    return isinstance(vars(tempfile)["_name_sequence"], map)


def write_answer(backend: "Any", hook: str, settings: "Any") -> None:
    requirements = [str(requirement) for requirement in getattr(backend, hook)(settings)] if hasattr(backend, hook) else []
    next_temporary_name = next(vars(tempfile)["_name_sequence"]) if has_numbered_temporary_names() else None
    with open(ANSWER_FILE, "w", encoding="utf-8") as file:
        json.dump([requirements, next_temporary_name], file)


def exit_quickly() -> None:
    """Does what a build script can notice of a regular exit. Freeing all modules would take as long as many a hook."""
    if "threading" in sys.modules:
        sys.modules["threading"]._shutdown()
    atexit._run_exitfuncs()
    for stream in [value for value in gc.get_objects() if issubclass(type(value), io.IOBase)] + [sys.stdout, sys.stderr]:
        with contextlib.suppress(Exception):
            stream.flush()
    os._exit(0)


def main() -> None:
    import runner  # type: ignore[import-not-found, unused-ignore]

    name, paths, hook, settings = json.loads(sys.argv.pop())
    runner.Build(None, None, None).prepare()
    if sys.platform == "win32":
        import windows  # type: ignore[import-not-found, unused-ignore]

        if name.startswith(windows.NATIVE_BACKENDS):
            windows.refuse_native_code()
        windows.imitate_linux()
    # The package must not find asaman's scripts in place of its own modules.
    sys.path[:] = [path for path in sys.path if os.path.abspath(path) != WORK_DIRECTORY]
    for script in ("runner", "windows"):
        sys.modules.pop(script, None)
    write_answer(runner.load_backend(name, paths), hook, settings)


if __name__ == "__main__":
    main()
