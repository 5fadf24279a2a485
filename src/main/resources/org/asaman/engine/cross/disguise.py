"""Makes the Python of x86-64 describe Arm, if `disguise.sh` has started it. It still imports its own extension modules."""

import importlib.machinery
import os
import sys
from collections.abc import Sequence

EMULATOR, PYTHON = "/usr/libexec/asaman/emulator.sh", "/usr/bin/python-of-target"


class ArmModules:
    """A build may start a script that imports what it has compiled. Such a script starts again, in the Python for Arm."""

    @staticmethod
    def find_spec(name: str, path: "Sequence[str] | None" = None, target: object = None) -> None:
        for folder in sys.path if path is None else path:
            for suffix in importlib.machinery.EXTENSION_SUFFIXES:
                if is_for_arm(os.path.join(folder, name.rpartition(".")[2] + suffix)):
                    os.chdir(first_folder)
                    os.execv(EMULATOR, [EMULATOR, "-0", sys.executable, PYTHON, *sys.orig_argv[1:]])


def is_for_arm(file: str) -> bool:
    """Python's own modules are there for both processors."""
    if "/lib-dynload/" in file or not os.path.isfile(file):
        return False
    with open(file, "rb") as content:
        return content.read(20)[18:] == b"\xb7\0"


if "aarch64" in os.environ.get("_PYTHON_SYSCONFIGDATA_NAME", "") and "x86_64" in importlib.machinery.EXTENSION_SUFFIXES[0]:
    machine, first_folder = os.uname_result((*os.uname()[:4], "aarch64")), os.getcwd()
    vars(os).update(uname=lambda: machine)
    vars(sys.implementation).update(_multiarch="aarch64-linux-gnu")
    suffixes = [suffix.replace("x86_64", "aarch64") for suffix in importlib.machinery.EXTENSION_SUFFIXES]
    vars(importlib.machinery).update(EXTENSION_SUFFIXES=suffixes)
    if sys.argv[0] not in ("runner.py", "-", ""):  # neither the build backend nor standard input can start again
        sys.meta_path.insert(sys.meta_path.index(importlib.machinery.PathFinder), ArmModules)
