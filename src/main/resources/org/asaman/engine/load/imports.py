"""Imports the modules that its arguments name. It writes each event at once, so that `load.py` can explain a crash."""

from __future__ import annotations

import contextlib
import ctypes
import ctypes.util
import fnmatch
import glob
import importlib
import importlib.machinery
import json
import os
import re
import signal
import sys
import traceback
from pathlib import Path
from typing import Any

WORK = Path(__file__).resolve().parent
REQUEST = json.loads((WORK / "request.json").read_text(encoding="utf-8"))
OWN = set(json.loads((WORK / "tmp/own.json").read_text()))
open_library, find_library = vars(ctypes)["_dlopen"], ctypes.util.find_library
not_found: dict[str, OSError | None] = {}
missed: list[str] = []
own_modules: set[str] = set()


def write(kind: str, module: str, what: str = "") -> None:
    with open(WORK / "tmp/events", "a") as file:
        print(json.dumps([kind, module, what]), file=file)


def is_of_dependency(file: str | None) -> bool:
    return file is not None and file.startswith(sys.prefix) and file not in OWN


def is_of_system(library: str) -> bool:
    return any(fnmatch.fnmatchcase(os.path.basename(library), pattern) for pattern in REQUEST["system-libraries"])


def is_visible(library: str) -> bool:
    """A hermetic root has Python's own libraries, such as OpenSSL, which the user's system may lack."""
    return bool(re.fullmatch(REQUEST["every-linux"] or ".*", os.path.basename(library))) or is_of_system(library)


def watched_open(name: Any, *more: Any) -> Any:
    path = os.path.normpath(os.path.join("/usr/lib", os.fsdecode(name or "/")))
    try:
        if path.startswith(("/usr/lib", "/lib")) and os.path.exists(path) and not is_visible(path):
            raise OSError(f"{name}: cannot open shared object file: No such file or directory")
        return open_library(name, *more)
    except OSError as error:
        inner = str(error).partition(": cannot open shared")[0]  # the library that this one needs
        not_found[inner if is_of_system(inner) else os.fsdecode(name)] = error
        raise


def watched_find(name: str) -> str | None:
    if REQUEST["every-linux"]:  # this root has no ldconfig
        files = sorted(glob.glob(f"/lib*/lib{name}.so.*"))
        found = next((os.path.basename(file) for file in files if is_visible(file)), None)
    else:
        found = find_library(name)
    if not found:
        not_found[f"lib{name}.so"] = None
    return found


class Watcher:
    """Logs which other packages an import uses or misses."""

    @staticmethod
    def find_spec(name: str, path: Any = None, target: Any = None) -> None:
        found = importlib.machinery.PathFinder.find_spec(name, path)
        if found is None and name not in sys.builtin_module_names:
            write("misses", "", name)
            missed.append(name)
        elif found and is_of_dependency(found.origin) and (path is None or str(found.origin).endswith(".so")):
            write("uses", "", name)
        elif found and found.origin in OWN:
            write("begins", name)
            own_modules.add(name)


def explain(error: BaseException) -> tuple[str, str]:
    """Packages often wrap an error in their own, so its causes count too."""
    text = " ".join(f"{type(error).__name__}: {error}".split())
    causes = [error]
    while len(causes) < 10 and causes[-1].__context__:
        causes.append(causes[-1].__context__)
    frames = [frame for cause in causes for frame in traceback.extract_tb(cause.__traceback__)]
    if any(frame.name == "<module>" and is_of_dependency(frame.filename) for frame in frames):
        return "error", text
    for found in filter(None, map(explain_import, causes)):
        return found
    # A package may look for a library that it can do without. So one counts only if the error comes from that search, or names it.
    for path, failure in not_found.items():
        library = os.path.basename(path)
        if failure in causes or re.sub(r"^lib|(-[\d.]+)?\.so.*", "", library).lower() in text.lower():
            return "system_library" if is_of_system(library) else "library" if path.startswith(sys.prefix) else "opened_library", library
    return "import_error" if isinstance(error, ImportError) else "error", text


def explain_import(error: BaseException) -> tuple[str, str] | None:
    """Recognizes a missing module, and a file of the wheel that the loader refuses."""
    text = str(error).rpartition("site-packages/")[2]
    if isinstance(error, (AttributeError, OSError)) and str(error).partition(": undefined symbol")[0] in OWN:
        return "loader", text
    if not isinstance(error, ImportError):
        return None
    # `from . import name` gives a plain ImportError.
    name = error.name if isinstance(error, ModuleNotFoundError) else next((one for one in missed[-1:] if one.rpartition(".")[0] == error.name), None)
    if name:
        return "own_module" if name.rpartition(".")[0] in own_modules else "dependency", name
    if error.path in OWN and str(error.path).endswith(".so"):
        try:
            ctypes.CDLL(error.path)["PyInit_" + os.path.basename(str(error.path)).partition(".")[0]]
        except (OSError, AttributeError):
            return "loader", text
    return None


def main() -> None:
    modules, sys.argv[1:] = sys.argv[1:], []
    vars(ctypes).update(_dlopen=watched_open)
    vars(ctypes.util).update(find_library=watched_find)
    sys.meta_path.insert(0, Watcher)
    if REQUEST["host"]:
        with contextlib.suppress(ImportError):  # the wheel's own import then reports that its host is missing
            importlib.import_module(REQUEST["host"])
    failed: dict[str, tuple[str, str]] = {}
    for module in modules:
        write("begins", module)
        not_found.clear()
        try:
            kind, what = failed.get(module.partition(".")[0], ("imported", ""))
            if kind == "imported":
                importlib.import_module(module)
        except BaseException as error:
            traceback.print_exc()
            kind, what = failed[module] = explain(error)
        write(kind, module, what)
    signal.alarm(10)  # a thread may keep Python from ending


if __name__ == "__main__":
    main()
